//! How values are written, as the commands `:fmt` and `:types` have chosen. The engine calls these functions in a cell.

use std::fmt::Debug;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

/// A call of `format!` with the user's format.
type Format = fn(&dyn Debug) -> String;

static FORMAT: Mutex<Option<Format>> = Mutex::new(None);
static SHOWS_TYPES: AtomicBool = AtomicBool::new(false);

/// Sets the format of values that are shown with `Debug`. `None` is the usual one.
pub fn set_format(format: Option<Format>) {
    *FORMAT.lock().unwrap_or_else(PoisonError::into_inner) = format;
}

/// Starts or stops showing the type of each result.
pub fn toggle_types() {
    SHOWS_TYPES.fetch_not(Ordering::Relaxed);
}

/// The value in the user's format, if there is one.
pub(crate) fn formatted(value: &dyn Debug) -> Option<String> {
    let format = *FORMAT.lock().unwrap_or_else(PoisonError::into_inner);
    format.map(|format| format(value))
}

/// What precedes a result of this type, if types are shown.
pub(crate) fn label(type_name: &str) -> Option<String> {
    SHOWS_TYPES.load(Ordering::Relaxed).then(|| format!(": {} = ", without_paths(type_name)))
}

/// Turns `alloc::vec::Vec<u8>` into `Vec<u8>`.
fn without_paths(type_name: &str) -> String {
    let in_name = |c: char| c.is_alphanumeric() || c == '_';
    type_name
        .split("::")
        .fold(String::new(), |short, part| format!("{}{part}", short.trim_end_matches(in_name)))
}
