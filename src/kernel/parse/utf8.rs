//! The text of a source file or a notebook. Editors on Windows may begin it with a byte order mark.

use std::path::Path;

/// Reads a file in UTF-8, without its byte order mark.
///
/// # Errors
/// Those of [`std::fs::read_to_string`].
pub fn read(path: &Path) -> std::io::Result<String> {
    Ok(without_mark(&std::fs::read_to_string(path)?).to_owned())
}

/// The text of a file without its byte order mark.
pub fn without_mark(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}
