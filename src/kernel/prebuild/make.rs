//! Builds a library from the current sources and installs it in the folder that cells are compiled against.

use crate::cargo;
use crate::error::{LibraryError, file_error};
use crate::fingerprint;
use crate::folder::{self, Finish, Shelf};
use crate::goal::Goal;
use crate::places::{self, source_root};
use crate::progress::Progress;
use crate::toolchain::Toolchain;
use std::fs;
use std::path::Path;

/// Builds a goal from the current `sources`, installs it in `shelf`, and returns its fingerprint.
pub fn make(
    shelf: &Shelf,
    goal: &Goal,
    sources: &[&str],
    toolchain: &Toolchain,
    finish: Finish,
    report: &mut dyn FnMut(Progress),
) -> Result<String, LibraryError> {
    toolchain.check_version()?;
    let root = source_root()?;
    let inputs = wanted(&root, toolchain, goal, sources)?;
    // Cargo compares only modification times, and a copied checkout may have changed files with old times.
    let latest = places::build_dir(&root)?.join(format!("{}-{}", goal.package, goal.profile));
    fingerprint::renew(&root, sources, &latest)?;
    let built = cargo::build(goal, &root, toolchain, report)?;
    if !built.files.iter().any(|file| file.ends_with(&goal.file)) {
        return Err(LibraryError::Cargo(format!("no error, but it did not create {}", goal.file)));
    }
    if wanted(&root, toolchain, goal, sources)? != inputs {
        return Err(LibraryError::Changed);
    }
    let built_from = fingerprint::of_each(&root, sources)?;
    fs::write(&latest, built_from).map_err(file_error("write", &latest))?;
    report(Progress::installing(built.crates));
    folder::install(shelf, &inputs, &toolchain.version, built, finish)?;
    folder::prune(shelf, &inputs);
    Ok(inputs)
}

pub fn wanted(
    root: &Path,
    toolchain: &Toolchain,
    goal: &Goal,
    sources: &[&str],
) -> Result<String, LibraryError> {
    // The other profiles inherit from `dev`.
    fingerprint::of(root, toolchain, goal.package, &["dev", goal.profile], sources)
}
