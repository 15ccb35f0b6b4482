//! What a cell's text takes from outside: the files that the compiler includes, and the environment variables that it names.
//! The saved points of a sweep must not outlive a change in these. The library itself notices the files that a cell reads.

use crate::compiler::uses_files_or_env;
use crate::parse::Joined;
use crate::parse::files::{included_files, named_variables};
use sha2::{Digest as _, Sha256};
use std::path::Path;

/// A digest of their contents, which is empty for most cells. The paths in `code` are absolute.
pub fn inputs(code: &str) -> String {
    if !uses_files_or_env(code) && !code.contains("var") {
        return String::new();
    }
    let with_modules = Joined::of_cell(code, String::new(), Path::new(""));
    let code = with_modules.as_ref().map_or(code, Joined::text);

    let files = included_files(code).into_iter().map(|file| std::fs::read(file).ok());
    let values = named_variables(code)
        .into_iter()
        .map(|name| Some(std::env::var_os(name)?.into_encoded_bytes()));
    let digest = |content: Option<Vec<u8>>| {
        content.map_or("-".to_owned(), |it| hex::encode(Sha256::digest(it)))
    };
    files.chain(values).map(digest).collect()
}
