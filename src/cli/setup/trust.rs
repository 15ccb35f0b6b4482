//! Signs the chapters, so that JupyterLab plays their saved pictures. A signed notebook may run scripts in the page, so
//! only the contents that this program was built with are signed.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use pillars_prebuild::hex;
use sha2::{Digest as _, Sha256};

use crate::commands::chapters::{self, with_results};
use crate::notebook::session::RuntimeDir;
use crate::setup::jupyterlab;

/// What `sha256sum notebooks/*.ipynb` prints. In a checkout, readers edit those very files.
const DIGESTS: &str = include_str!("chapters.sha256");

/// Signs with the user's Jupyter, if there is one. Nothing is installed.
pub fn sign_if_possible(folder: &Path) -> Result<()> {
    jupyterlab::installed()?.map_or(Ok(()), |jupyter| sign(folder, jupyter))
}

/// Runs `jupyter trust` for the chapters in the folder that are unchanged.
pub fn sign(folder: &Path, mut jupyter: Command) -> Result<()> {
    let (originals, private, mut files) = (chapters::originals()?, RuntimeDir::create()?, vec![]);
    for (digest, name) in DIGESTS.lines().filter_map(|line| line.split_once("  notebooks/")) {
        let Ok(found) = fs::read(folder.join(name)) else { continue };
        let is_shipped = |bytes: &[u8]| hex(&Sha256::digest(bytes)) == digest;
        let is_copy = || {
            let original = fs::read_to_string(originals.join(name)).unwrap_or_default();
            is_shipped(original.as_bytes())
                && with_results(Path::new(name), &original).is_ok_and(|copy| copy == found)
        };
        // A signature belongs to the content, and the reader's file could change before Jupyter reads it.
        if is_shipped(&found) || is_copy() {
            fs::write(private.0.join(name), found)?;
            files.push(name);
        }
    }
    if files.is_empty() {
        return Ok(());
    }

    jupyter.arg("trust").args(files.iter().map(|name| private.0.join(name))).stdin(Stdio::null());
    let ended = jupyter.output().context("cannot start `jupyter trust`")?;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(
        ended.status.success(),
        "{}",
        said.lines().last().unwrap_or("`jupyter trust` has failed")
    );
    Ok(())
}
