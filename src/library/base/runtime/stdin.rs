//! Lets `std::io::stdin()` ask the user, as [`crate::ask::input`] does, so that programs from books
//! run unchanged.
//!
//! The standard library calls the C library's `read`, and finds this function first.

use crate::ask::ask;
use crate::{display, fault};
use pillars_core::interrupt;
use pillars_ipc::Answer;
use std::ffi::{c_int, c_void};
use std::sync::{Mutex, PoisonError};

/// The part of the user's answers that has not been read yet.
static REST: Mutex<Vec<u8>> = Mutex::new(Vec::new());

/// Reads from a file, or from the user's answers if the file is standard input.
///
/// # Safety
/// As for read(2): it writes up to `length` bytes from `buffer` on.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn read(file: c_int, buffer: *mut c_void, length: usize) -> isize {
    let buffer = buffer.cast::<u8>();
    if file != 0 || length == 0 || !display::in_a_cell() {
        // SAFETY: as the caller promises.
        return unsafe { pillars_unix::read(file, buffer, length) };
    }
    let mut rest = REST.lock().unwrap_or_else(PoisonError::into_inner);
    if rest.is_empty() && !interrupt::is_raised() {
        match ask("", false) {
            Answer::Line(line) => *rest = (line + "\n").into_bytes(),
            Answer::Interrupted => interrupt::raise(),
            Answer::Refused(reason) => fault::end_for_input(reason),
        }
    }
    let count = length.min(rest.len());
    // SAFETY: the buffer has room for `length` bytes, and is no part of `rest`.
    unsafe { buffer.copy_from_nonoverlapping(rest.as_ptr(), count) };
    rest.drain(..count);
    isize::try_from(count).unwrap_or(isize::MAX)
}

/// Discards the input that an earlier cell has not read.
pub(crate) fn begin_cell() {
    REST.lock().unwrap_or_else(PoisonError::into_inner).clear();
}
