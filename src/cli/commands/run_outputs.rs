//! Tells the notebooks that `pillars run --output-dir` has written from a user's own notebooks of the same name.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, ensure};
use pillars_lecture::document::Document;
use pillars_lecture::similarity::hash;
use serde_json::{Value, json};

use crate::files::{hint, write_whole};

/// Beside the outputs, this folder has a file for each of them, with the hash of its text.
const RECORDS: &str = ".pillars-run";

/// Fails if saving `new` as `target` would lose anything but outputs, unless an earlier run has written that.
pub fn check_replaceable(target: &Path, new: &Document) -> Result<()> {
    if target.symlink_metadata().is_err() {
        return Ok(());
    }
    let recorded = fs::read_to_string(record_of(target)).unwrap_or_default();
    let there = Document::open(target).map(|it| hash_of_text(&it));
    ensure!(
        there.is_ok_and(|there| there == recorded || there == hash_of_text(new)),
        "{} is not replaced, because this command did not write it or it was edited since: move it away, or choose another --output-dir",
        target.display()
    );
    Ok(())
}

/// Records that `target` was written from this notebook.
pub fn record(target: &Path, written: &Document) -> Result<()> {
    let file = record_of(target);
    fs::create_dir_all(file.with_file_name(""))
        .and_then(|()| write_whole(&file, hash_of_text(written).as_bytes()))
        .map_err(|error| anyhow!("cannot write {}: {error}{}", file.display(), hint(&error)))
}

fn record_of(target: &Path) -> PathBuf {
    let name = target.file_name().unwrap_or_default();
    target.with_file_name(RECORDS).join(name).with_extension("hash")
}

/// Covers what a user can put into a notebook: the text of the cells, and her moves and answers.
fn hash_of_text(notebook: &Document) -> String {
    let own = |cell: &Value| json!([cell["source"], cell["metadata"]["pillars_state"]]);
    format!("{:016x}", hash(&notebook.cells().iter().map(own).collect::<Value>().to_string()))
}
