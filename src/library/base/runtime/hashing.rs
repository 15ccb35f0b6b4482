//! Gives hash maps the same order in every run, so that a cell prints the same text each time.
//!
//! Rust's hash maps have random keys in each process, and therefore a random order. The standard library gets these
//! keys from `getrandom`, and is the only caller that passes the flag for insecure randomness. It looks up the symbol
//! in the loaded libraries before it makes a system call, so this module can override the function. All other calls
//! still get real random bytes.

use std::ffi::c_uint;

/// Returns random bytes from the system, but always the same ones for the keys of hash maps.
///
/// # Safety
/// As for getrandom(2): it writes `length` bytes from `buffer` on.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn getrandom(buffer: *mut u8, length: usize, flags: c_uint) -> isize {
    if flags & pillars_unix::NOT_FOR_SECRETS == 0 {
        crate::effects::draws();
        // SAFETY: as the caller promises.
        return unsafe { pillars_unix::random(buffer, length, flags) };
    }
    // SAFETY: as the caller promises.
    unsafe { buffer.write_bytes(0x50, length) };
    isize::try_from(length).unwrap_or(isize::MAX)
}
