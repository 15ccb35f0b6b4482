//! Reads a lecturer's files, and finds where their paths lead.

use std::fs;
use std::path::{Component, Path, PathBuf};

use pillars_parse::utf8;

use crate::{Refusal, Result};

/// The text of a file, with the line ends of Unix.
pub fn text_in(file: &Path) -> Result<String> {
    let name = file.display();
    let content = fs::read(file)
        .map_err(|error| Refusal(format!("cannot read {name}: {error}; check the path")))?;
    match decoded(&content) {
        Some(text) => Ok(utf8::without_mark(&text).replace("\r\n", "\n")),
        None => refuse!("{name} is not in UTF-8: save it again with that encoding"),
    }
}

/// Windows PowerShell saves text in UTF-16.
fn decoded(content: &[u8]) -> Option<String> {
    match content {
        [0xff, 0xfe, rest @ ..] => String::from_utf16le(rest).ok(),
        [0xfe, 0xff, rest @ ..] => String::from_utf16be(rest).ok(),
        _ => String::from_utf8(content.to_vec()).ok(),
    }
}

/// As much of any file as is text. Our marks are ASCII, so they are found in an older encoding too.
pub fn readable(content: &[u8]) -> String {
    let text = decoded(content).unwrap_or_else(|| String::from_utf8_lossy(content).into_owned());
    utf8::without_mark(&text).to_owned()
}

/// The path that a text in `folder` means by `path`, without `.` and `..`.
pub fn joined(folder: &Path, path: impl AsRef<Path>) -> PathBuf {
    let mut joined = PathBuf::new();
    for part in folder.join(path).components() {
        match part {
            Component::ParentDir => _ = joined.pop(),
            Component::CurDir => {}
            other => joined.push(other),
        }
    }
    joined
}

pub fn absolute(path: &Path) -> PathBuf {
    joined(&std::env::current_dir().unwrap_or_default(), path)
}

/// The path without symbolic links. The file need not exist.
pub fn real(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| match path.parent().zip(path.file_name()) {
        Some((folder, name)) => real(folder).join(name),
        None => path.to_owned(),
    })
}

pub fn folder_of(file: &Path) -> &Path {
    file.parent().unwrap_or(Path::new(""))
}

pub fn name_of(file: &Path) -> &str {
    file.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

pub fn stem_of(file: &Path) -> &str {
    file.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default()
}

/// The ending of a file's name, in lower case.
pub fn ending_of(file: &Path) -> String {
    file.extension().unwrap_or_default().to_string_lossy().to_lowercase()
}

/// The entries of a folder, in the order of their names.
pub fn entries_of(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).map_err(|error| unreadable(folder, &error))?;
    let mut paths = Vec::from_iter(entries.flatten().map(|entry| entry.path()));
    paths.sort();
    Ok(paths)
}

pub fn unreadable(path: &Path, error: &std::io::Error) -> Refusal {
    Refusal(format!(
        "cannot read {} ({error}): make it readable, or list it in .pillarsignore",
        path.display()
    ))
}
