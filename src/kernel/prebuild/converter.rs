//! The program that writes and reads the Parquet files of sweeps in parts. Few people need it, so it is built on demand.

use crate::error::LibraryError;
use crate::folder::Shelf;
use crate::goal::Goal;
use crate::make::{make, wanted};
use crate::places::source_root;
use crate::toolchain::Toolchain;
use std::path::PathBuf;

const SHELF: Shelf = Shelf("converter");
const SOURCES: [&str; 1] = ["src/library/parquet"];

/// The path of the converter, which is built if it is missing.
///
/// # Errors
///
/// If cargo fails.
pub fn converter() -> Result<PathBuf, LibraryError> {
    let (root, goal) = (source_root()?, Goal::converter());
    let toolchain = Toolchain::find(&root)?;
    let (folder, _) = SHELF.open(&wanted(&root, &toolchain, &goal, &SOURCES)?).or_else(|_| {
        SHELF.open(&make(&SHELF, &goal, &SOURCES, &toolchain, &|_| Ok(vec![]), &mut |_| {})?)
    })?;
    Ok(folder.join(goal.file))
}
