//! Opens a notebook or a text for a command that publishes nothing, and saves a notebook.

use std::fs;
use std::path::Path;

use anyhow::{Result, anyhow, bail};
use pillars_lecture::document::Document;
use pillars_lecture::private::VERIFIED;
use pillars_lecture::{Concern, Lecture, pair, text};

use super::ties;
use crate::files::{hint, unused_name, write_whole};

/// Reads a notebook in any form. The prose of a text may have any notation, but code that will not run as it is meant gets a
/// warning.
pub fn open(path: &Path) -> Result<Document> {
    if !text::is_text(path) {
        return Ok(Document::open(path)?);
    }
    let converted = text::open(path)?;
    for fault in converted.faults.iter().filter(|fault| fault.concern == Concern::Code) {
        told!("{}: warning: {fault}", path.display());
    }
    Ok(converted.notebook)
}

/// Refuses texts, for a command that would write to them.
pub fn refuse_texts(paths: &[impl AsRef<Path>], why: &str) -> Result<()> {
    match paths.iter().map(AsRef::as_ref).find(|path| text::is_text(path) && !path.is_dir()) {
        Some(path) => {
            bail!("{0} {why}, or convert it with `jupytext --to ipynb {0}`", path.display())
        }
        None => Ok(()),
    }
}

/// Brings all that depends on the outputs up to date, before `pillars accept` saves a notebook.
pub fn finish(notebook: &mut Document) {
    ties::update(notebook);
    pair::renew_record(notebook);
    match Lecture::of(notebook).evidence() {
        Some(evidence) => notebook.root_mut()["metadata"][VERIFIED] = evidence,
        None => notebook.forget(VERIFIED),
    }
}

/// Writes the notebook to `path`: whole, or not at all. If the file there was changed since it was read, it is kept, and the
/// notebook is written beside it. Returns whether the notebook is at `path`.
pub fn save(notebook: &Document, path: &Path) -> Result<bool> {
    let bytes = notebook.bytes();
    // The same file may have two paths, such as `./x.ipynb` and `x.ipynb`.
    let is_same = || fs::canonicalize(path).ok() == fs::canonicalize(&notebook.path).ok();
    let is_other =
        |text: String| text != notebook.text_as_read() && text.as_bytes() != bytes && is_same();
    if fs::read_to_string(path).is_ok_and(is_other) {
        let beside = unused_name(path, "ran");
        told!(
            "{}: not overwritten, because the file was changed during the run; the executed notebook is in {}",
            path.display(),
            beside.display()
        );
        return save(notebook, &beside).map(|_| false);
    }
    let kept = if path.exists() { "; the file is unchanged" } else { "" };
    write_whole(path, &bytes)
        .map(|()| true)
        .map_err(|error| anyhow!("cannot write {}: {error}{}{kept}", path.display(), hint(&error)))
}

/// The values, or else one error with the sentences of all that have failed.
pub fn all_or_refusals<T>(results: impl IntoIterator<Item = Result<T>>) -> Result<Vec<T>> {
    let (mut values, mut refusals) = (vec![], vec![]);
    for result in results {
        match result {
            Ok(value) => values.push(value),
            Err(error) => refusals.push(format!("{error:#}")),
        }
    }
    if refusals.is_empty() { Ok(values) } else { bail!("{}", refusals.join("\n")) }
}

/// A sentence for each lecture's text in these folders that has no notebook.
pub fn never_accepted(paths: &[impl AsRef<Path>]) -> Result<Vec<String>> {
    let mut sentences = vec![];
    for folder in paths.iter().map(AsRef::as_ref).filter(|path| path.is_dir()) {
        sentences.extend(pillars_lecture::course::never_accepted(folder)?.iter().map(|text| {
            let name = text.display();
            format!("{name} has never been accepted: run `pillars accept {name}`, or list it in .pillarsignore if it is no lecture or not ready")
        }));
    }
    Ok(sentences)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn what_was_changed_while_it_ran_stays() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("below")).unwrap();
        let text = json!({"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5});
        let document = Document::parse(&folder.path().join("x.ipynb"), &text.to_string()).unwrap();
        // The test uses `..` to get a second path to the same file, because `Path` ignores a `.` inside a path.
        for (name, is_written) in
            [("x.ipynb", false), ("below/../x.ipynb", false), ("other.ipynb", true)]
        {
            let path = folder.path().join(name);
            fs::write(&path, "changed").unwrap();
            assert_eq!(save(&document, &path).unwrap(), is_written, "{name}");
            assert_eq!(fs::read_to_string(&path).unwrap() != "changed", is_written, "{name}");
        }
    }
}
