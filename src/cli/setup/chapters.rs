//! Finds the chapters from which copies are made.

use std::path::PathBuf;

use anyhow::{Result, bail};
use pillars_prebuild::source_root;

/// The folder with the chapters of this installation.
pub fn originals() -> Result<PathBuf> {
    let folder = source_root()?.join("notebooks");
    if !folder.is_dir() {
        bail!(
            "there is no folder {}: run `git checkout -- notebooks` to get the chapters back",
            folder.display()
        );
    }
    Ok(folder)
}
