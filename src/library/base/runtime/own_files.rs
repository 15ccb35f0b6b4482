//! The kernel's own use of files, which is neither an effect nor an input of a cell.

use std::cell::Cell;

thread_local! {
    static IN_USE: Cell<bool> = const { Cell::new(false) };
}

/// Whether this thread is using a file of the kernel's own.
#[cfg(target_os = "linux")]
pub(crate) fn are_in_use() -> bool {
    IN_USE.get()
}

/// Uses files on which no result of a cell depends.
pub(crate) fn unnoticed<T>(work: impl FnOnce() -> T) -> T {
    let before = IN_USE.replace(true);
    let result = work();
    IN_USE.set(before);
    result
}
