//! Reads the sources.

use std::path::{Path, PathBuf};
use walkdir::WalkDir;

/// The folders of `pillars-models` and of its parts.
pub const MODELS: [&str; 5] = [
    "src/library/core",
    "src/library/history",
    "src/library/models",
    "src/library/protocol",
    "src/library/stores",
];

pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).canonicalize().unwrap()
}

/// All Rust sources below a folder, as paths from the root, with their text.
pub fn sources(folder: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for entry in WalkDir::new(root().join(folder)) {
        let path = entry.unwrap().into_path();
        if path.extension().is_some_and(|extension| extension == "rs") {
            let name = path.strip_prefix(root()).unwrap().to_str().unwrap().to_owned();
            found.push((name, std::fs::read_to_string(&path).unwrap()));
        }
    }
    assert!(!found.is_empty(), "nothing in {folder}");
    found.sort();
    found
}

/// The code of a source: without comments and without what follows its unit tests.
pub fn code(text: &str) -> String {
    let code = text.split("#[cfg(test)]").next().unwrap();
    code.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n")
}

pub fn uses(text: &str, crate_name: &str) -> bool {
    let code = code(text);
    code.match_indices(crate_name).any(|(at, _)| {
        let before = code[..at].chars().next_back();
        let word = |c: Option<char>| {
            c.is_some_and(|c| c.is_alphanumeric() || c == '_' || c == '-' || c == ':')
        };
        !word(before) && code[at + crate_name.len()..].starts_with("::")
    })
}
