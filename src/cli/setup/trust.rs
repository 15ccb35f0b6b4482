//! Signs notebooks, so that JupyterLab plays their saved pictures. A signed notebook may run scripts in the page, so a
//! notebook is signed only if each of its outputs is this build's, or comes from a backup that the user had trusted.
//!
//! This module finds the files. `trust/notary.py` compares them and signs, in the Python of the user's Jupyter.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use walkdir::{DirEntry, WalkDir};

use crate::files::is_visible;
use crate::notebook::session::RuntimeDir;
use crate::setup::chapters;
use crate::setup::jupyterlab;
use crate::update::folder::BACKUPS;
use crate::update::stale;

/// What `sha256sum notebooks/*.ipynb` prints. In a checkout, readers edit those very files.
const DIGESTS: &str = include_str!("chapters.sha256");

const NOTARY: &str = include_str!("trust/notary.py");

/// How many levels of subfolders are searched. There is a limit because `pillars lab` may open a whole home folder.
const DEPTH: usize = 4;

/// Signs with the user's Jupyter, if there is one. Nothing is installed.
pub fn sign_if_possible(folder: &Path) -> Result<()> {
    jupyterlab::installed()?.map_or(Ok(()), |jupyter| sign(folder, jupyter))
}

/// Signs those notebooks in the folder and its subfolders whose outputs are all known.
pub fn sign(folder: &Path, mut jupyter: Command) -> Result<()> {
    let folder =
        folder.canonicalize().with_context(|| format!("cannot read {}", folder.display()))?;
    let found = notebooks_in(&folder, DEPTH);
    let notebooks: BTreeMap<_, _> =
        found.iter().filter_map(|path| Some((path.to_str()?, backups_of(path, &folder)))).collect();
    if notebooks.is_empty() {
        return Ok(());
    }

    let originals = std::path::absolute(chapters::originals()?)?;
    let chapters: BTreeMap<_, _> = DIGESTS
        .lines()
        .filter_map(|line| line.split_once("  notebooks/"))
        .map(|(digest, name)| (originals.join(name).to_string_lossy().into_owned(), digest))
        .collect();
    let job = json!({"notebooks": notebooks, "chapters": chapters, "stale_mark": stale::mark()});
    let private = RuntimeDir::create()?;
    let script = std::path::absolute(private.0.join("notary.py"))?;
    fs::write(&script, NOTARY)?;
    fs::write(private.0.join("job.json"), job.to_string())?;

    // No notebook is named here, so nothing is signed if Jupyter fails to load the script. Python imports modules from
    // its current folder, which therefore must not be one that an archive has filled.
    jupyter.args(["trust", "--config"]).arg(script).current_dir(&private.0).stdin(Stdio::null());
    let ended = jupyter.output().context("cannot start `jupyter trust`")?;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(
        ended.status.success(),
        "{}",
        said.lines().last().unwrap_or("`jupyter trust` has failed")
    );
    Ok(())
}

/// The notebooks down to `depth` levels of subfolders. Hidden names, and so the backups, are left out, as are links to
/// folders.
fn notebooks_in(folder: &Path, depth: usize) -> Vec<PathBuf> {
    let walk = WalkDir::new(folder).min_depth(1).max_depth(depth + 1);
    let paths = walk.into_iter().filter_entry(is_visible).flatten().map(DirEntry::into_path);
    paths
        .filter(|path| path.extension().is_some_and(|it| it == "ipynb") && path.is_file())
        .collect()
}

/// The versions of a notebook that updates have saved. A course keeps them in the parent of its folder `notebooks`.
fn backups_of(notebook: &Path, folder: &Path) -> Vec<String> {
    let top = folder.parent().unwrap_or(folder);
    let mut backups = vec![];
    for root in notebook.ancestors().skip(1).take_while(|root| root.starts_with(top)) {
        let name = notebook.strip_prefix(root).unwrap_or(notebook);
        let updates = fs::read_dir(root.join(BACKUPS)).into_iter().flatten().flatten();
        let files = updates.map(|update| update.path().join("old").join(name));
        backups.extend(files.filter(|it| it.is_file()).filter_map(|it| Some(it.to_str()?.into())));
    }
    backups
}
