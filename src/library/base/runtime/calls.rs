//! The call stack of a panic or a crash, as positions in the libraries of compiled cells. The
//! engine, which has their line tables, turns them into line numbers.

use crate::display::MARK;
use pillars_unix::{DEPTH, calls, write_in_signal_handler as write};
use std::ffi::CStr;
use std::sync::atomic::{AtomicBool, Ordering};

/// The addresses of a call stack.
pub(crate) struct Calls(Vec<usize>);

impl Calls {
    /// Records the current call stack. This takes microseconds; the addresses are looked up later.
    pub(crate) fn here() -> Self {
        Self(calls(&mut [0; DEPTH]).to_vec())
    }

    /// The library and the offset of each call in a compiled cell.
    pub(crate) fn places(&self) -> Vec<(String, usize)> {
        let places = self.0.iter().filter_map(|address| place(*address));
        places.map(|(file, offset)| (file.to_string_lossy().into_owned(), offset)).collect()
    }
}

fn library_of(address: usize) -> Option<(&'static CStr, usize)> {
    // SAFETY: the process that runs cells never unloads a library.
    unsafe { pillars_unix::library_of(address) }
}

/// The library and the offset of an address in a compiled cell, whose file name consists of 24
/// hexadecimal digits.
fn place(address: usize) -> Option<(&'static CStr, usize)> {
    // A return address points just after the call, so step back into the call instruction.
    let (file, offset) = library_of(address.checked_sub(1)?)?;
    let name = file.to_bytes().rsplit(|byte| *byte == b'/').next()?;
    let is_cell = name.len() > 24 && name[..24].iter().all(u8::is_ascii_hexdigit);
    is_cell.then_some((file, offset))
}

/// Reports the call stack whenever the process crashes or exits.
///
/// # Safety
/// Must be called once, before any thread is started.
pub(crate) unsafe fn watch_crashes() {
    // SAFETY: as the caller promises; `tell` does not allocate. It calls `dladdr`, which takes the loader's lock:
    // if another thread holds that lock for ever, the alarm of `on_crash` ends the process.
    unsafe { pillars_unix::on_crash(tell) };
    pillars_unix::on_exit(tell);
}

/// Whether a thread has started to report a crash.
static TELLS: AtomicBool = AtomicBool::new(false);

/// Writes a [`pillars_ipc::Message::Crash`]. Nothing here allocates, and the stack is small.
fn tell() {
    if TELLS.swap(true, Ordering::Relaxed) {
        // Another thread is already reporting. Wait, so that this thread does not end the process in the middle of that
        // report.
        return std::thread::sleep(std::time::Duration::from_secs(1));
    }
    write(MARK.as_bytes());
    let mut room = [0; DEPTH];
    let frames = calls(&mut room);
    write(b"{\"kind\":\"crash\",\"lent\":");
    write(if is_lent(frames) { b"true" } else { b"false" });
    write(b",\"first\":");
    write(if pillars_unix::is_first_thread() { b"true" } else { b"false" });
    write(b",\"calls\":[");
    let places = frames.iter().filter_map(|frame| place(*frame));
    for (at, (file, offset)) in places.enumerate() {
        write(if at == 0 { b"[\"" } else { b",[\"" });
        write(file.to_bytes());
        write(b"\",");
        let mut digits = [0; 20];
        write(decimal(offset, &mut digits));
        write(b"]");
    }
    write(b"]}\n");
}

/// Whether this library called the outermost cell code on this thread. That code is then a user's closure in a
/// simulation, and not a thread that the user spawned. A truncated stack counts as `true`.
fn is_lent(frames: &[usize]) -> bool {
    if frames.len() == DEPTH {
        return true;
    }
    let file = |address: usize| library_of(address.checked_sub(1)?).map(|(file, _)| file);
    let library = library_of(is_lent as *const () as usize).map(|(file, _)| file);
    let first = frames.iter().rposition(|frame| place(*frame).is_some());
    // Outside of the standard library's frames, there is only the stand-in that has started the thread.
    let standard = library_of(std::thread::sleep as *const () as usize).map(|(file, _)| file);
    let start = frames.iter().rposition(|frame| file(*frame) == standard).unwrap_or(frames.len());
    first.is_some_and(|at| frames[..start].iter().skip(at).any(|frame| file(*frame) == library))
}

fn decimal(mut number: usize, digits: &mut [u8; 20]) -> &[u8] {
    let mut at = digits.len();
    loop {
        at -= 1;
        digits[at] = b'0' + (number % 10) as u8;
        number /= 10;
        if number == 0 {
            return &digits[at..];
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_written_without_memory_of_their_own() {
        for number in [0, 7, 10, 1234567890, usize::MAX] {
            assert_eq!(decimal(number, &mut [0; 20]), number.to_string().as_bytes());
        }
    }

    #[test]
    fn calls_are_found_and_none_of_them_is_a_cells() {
        let calls = Calls::here();
        assert!(calls.0.len() > 3);
        assert!(calls.places().is_empty());
    }
}
