//! The two files of a saved run: its text, which `pillars judge --replay` reads, and a page.

use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail};

use crate::files::{hint, write_whole};
use crate::shell::for_shell;

/// How the text and the page begin. A file that begins otherwise is not replaced.
const STARTS: [&str; 2] =
    ["A run of lab ", "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>A run"];

pub struct RunFiles([PathBuf; 2]);

impl RunFiles {
    /// Checks before the judge begins that the files can be written.
    pub fn new(name: &Path) -> Result<Self> {
        let paths = ["txt", "html"].map(|ending| with_ending(name, ending));
        for (path, start) in paths.iter().zip(STARTS) {
            let folder = path.parent().filter(|it| !it.as_os_str().is_empty());
            if let Some(folder) = folder.filter(|it| !it.is_dir()) {
                bail!("there is no folder {} for the saved run", folder.display());
            }
            if path.exists()
                && !std::fs::read(path).is_ok_and(|old| old.starts_with(start.as_bytes()))
            {
                bail!("{} exists and is not a saved run; give --save another name", path.display());
            }
        }
        Ok(Self(paths))
    }

    pub fn write(&self, text: &str, page: &str) -> Result<()> {
        for (path, content) in self.0.iter().zip([text, page]) {
            write_whole(path, content.as_bytes()).map_err(|error| {
                anyhow!("cannot write {}: {error}{}", path.display(), hint(&error))
            })?;
        }
        let [text, page] = self.0.each_ref().map(|path| path.display());
        told!(
            "pillars: wrote {text} and {page}; after an edit, `--replay {}` takes the same steps",
            for_shell(&self.0[0])
        );
        Ok(())
    }
}

/// The text of the run with this name.
pub fn read(name: &Path) -> Result<String> {
    let is_text = name.is_file() && name.extension().is_none_or(|it| it != "html");
    let path = if is_text { name.to_owned() } else { with_ending(name, "txt") };
    std::fs::read_to_string(&path).map_err(|error| {
        anyhow!("cannot read {}: {error}; `pillars judge --save` writes a run", path.display())
    })
}

/// `run`, `run.txt` and `run.html` name the same run.
fn with_ending(name: &Path, ending: &str) -> PathBuf {
    match name.extension().is_some_and(|it| it == "txt" || it == "html") {
        true => name.with_extension(ending),
        false => name.with_added_extension(ending),
    }
}
