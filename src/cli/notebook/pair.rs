//! A lecture in a text file, and the notebook with its outputs, which `pillars accept` keeps beside it.
//!
//! The notebook's metadata has a hash of each file as they were when they last agreed. That tells which one was edited.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use serde_json::{Value, json};

use crate::files::hash;
use crate::notebook::document::{Document, LINE};
use crate::notebook::{jupytext, ties, typed};

/// The key in the notebook's metadata. `public_file.py` withholds the text by it.
const RECORD: &str = "pillars_text";

/// The notebook that belongs to a text, if there is one yet, and otherwise the path itself.
pub fn notebook_of(path: &Path) -> PathBuf {
    let notebook = path.with_extension("ipynb");
    let is_made_from_it =
        || Document::open(&notebook).is_ok_and(|it| text_of(&it).as_deref() == Some(path));
    if jupytext::is_text(path) && is_made_from_it() { notebook } else { path.to_owned() }
}

/// The text from which a notebook was made, unless that has been deleted.
pub fn text_of(notebook: &Document) -> Option<PathBuf> {
    let ending = notebook.root()["metadata"][RECORD]["ending"].as_str()?;
    let is_known = jupytext::ENDINGS.contains(&ending);
    is_known.then(|| notebook.path.with_extension(ending)).filter(|text| text.is_file())
}

/// Covers all that a new conversion of the text would overwrite, but not a reader's moves or collapsed cells.
fn hash_of_cells(cells: &[Value]) -> String {
    let own = |cell: &Value| {
        let metadata = &cell["metadata"];
        let tags = metadata["tags"].as_array().cloned().unwrap_or_default();
        json!([cell["cell_type"], cell["source"], tags, metadata["slideshow"]["slide_type"]])
    };
    format!("{:016x}", hash(&cells.iter().map(own).collect::<Value>().to_string()))
}

/// Records that the notebook agrees with these cells, which were read from the text.
fn record(notebook: &mut Document, text: &Document) {
    let ending = text.path.extension().unwrap_or_default().to_string_lossy();
    let record = json!({"cells": hash_of_cells(notebook.cells()), "ending": ending, "text": hash_of_cells(text.cells())});
    notebook.root_mut()["metadata"][RECORD] = record;
}

/// Whether a notebook was made from a text and is as `pillars accept` left it.
fn is_unedited(notebook: &Document) -> bool {
    notebook.root()["metadata"][RECORD]["cells"] == hash_of_cells(notebook.cells())
}

/// Keeps the record true when we ourselves have changed the cells of an unedited notebook.
pub fn renew_record(before: &Document, now: &mut Document) {
    if is_unedited(before) {
        now.root_mut()["metadata"][RECORD]["cells"] = json!(hash_of_cells(now.cells()));
    }
}

/// The text of a notebook, if it has changed since the notebook was made. Fails if the notebook was edited too.
fn newer_text(notebook: &Document) -> Result<Option<Document>> {
    let Some(path) = text_of(notebook) else { return Ok(None) };
    let text = jupytext::read(&path)?;
    let is_newer = notebook.root()["metadata"][RECORD]["text"] != hash_of_cells(text.cells());
    let (name, text_name) = (notebook.path.display(), path.display());
    ensure!(
        !is_newer || is_unedited(notebook),
        "both {text_name} and {name} were edited, so neither is changed: copy what you want to keep into one of them, and delete the other"
    );
    if !is_unedited(notebook) {
        told!("{name}: it was edited, and is used in place of {text_name}; delete one of the two");
    }
    Ok(is_newer.then_some(text))
}

/// The notebook that `pillars accept` is to run and save, with the outputs that were saved for its cells.
pub fn to_accept(path: &Path) -> Result<Document> {
    let notebook = notebook_of(path);
    if jupytext::is_text(&notebook) {
        return first_notebook(&jupytext::read(path)?);
    }
    let saved = Document::open(&notebook)?;
    if let Some(text) = newer_text(&saved)? {
        return remade(&saved, &text);
    }
    let mut notebook = typed::converted(&saved, &[])?;
    add_lines(&mut notebook)?;
    Ok(notebook)
}

/// Lets messages name the lines of the text, if the notebook agrees with one.
pub fn add_lines(notebook: &mut Document) -> Result<()> {
    if let Some(text) = text_of(notebook).filter(|_| is_unedited(notebook)) {
        let typed = typed::converted(&jupytext::read(&text)?, notebook.cells())?;
        for (cell, typed) in notebook.cells_mut().iter_mut().zip(typed.cells()) {
            cell[LINE] = typed[LINE].clone();
        }
    }
    Ok(())
}

fn first_notebook(text: &Document) -> Result<Document> {
    let path = text.path.with_extension("ipynb");
    ensure!(
        path.symlink_metadata().is_err(),
        "{} was not made from {} by this command, so neither is changed: move one of them away",
        path.display(),
        text.path.display()
    );
    let kernel = json!({"display_name": "Rust (Pillars)", "language": "rust", "name": "pillars"});
    let empty = json!({"cells": [], "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 5});
    remade(&Document::parse(&path, &empty.to_string())?, text)
}

fn remade(saved: &Document, text: &Document) -> Result<Document> {
    let converted = typed::converted(text, saved.cells())?;
    let mut notebook = saved.with_cells(converted.cells().to_vec());

    // The outputs and the tied numbers stay for now, so that `pillars accept` can tell what has changed.
    for cell in notebook.cells_mut() {
        let is_same = |it: &&Value| it["id"] == cell["id"] && it["cell_type"] == cell["cell_type"];
        match saved.cells().iter().find(is_same) {
            Some(earlier) if cell["cell_type"] == "code" => {
                cell["outputs"] = earlier["outputs"].clone()
            }
            Some(earlier) => ties::carry_over(earlier, cell, converted.cells()),
            None => {}
        }
    }
    record(&mut notebook, text);
    Ok(notebook)
}

/// Fails if `pillars accept` would change the cells of a saved notebook.
pub fn refuse_outdated(notebook: &Document) -> Result<()> {
    let name = notebook.path.display();
    if let Some(text) = newer_text(notebook)? {
        bail!(
            "{0} has changed since {name} was made: run `pillars accept {0}`",
            text.path.display()
        );
    }
    ensure!(
        typed::converted(notebook, &[])?.cells() == notebook.cells(),
        "{name} has cell options, choices, a diff or a solution that are not converted yet: run `pillars accept {name}`"
    );
    Ok(())
}

/// The arguments of a command that publishes saved notebooks, with each text replaced by its notebook.
pub fn for_export(arguments: Vec<OsString>) -> Result<Vec<OsString>> {
    let is_text = |path: &Path| jupytext::is_text(path) && path.is_file();
    let mut named = vec![];
    // A course's script lists its notebooks before it accepts them.
    let reads_outputs = !arguments.iter().any(|it| it == "--list");
    for argument in arguments {
        let path = notebook_of(Path::new(&argument));
        ensure!(
            !is_text(&path),
            "{0} has no outputs yet: run `pillars accept {0}`",
            path.display()
        );

        let inside = fs::read_dir(&path).into_iter().flatten().flatten().map(|it| it.path());
        inside
            .chain([path.clone()])
            .filter(|_| reads_outputs)
            .try_for_each(|it| refuse_outdated_text(&it))?;
        named.push(path.into());
    }
    Ok(named)
}

/// Fails if the file is a notebook with a text that has changed. The exporters report a file that is no notebook.
pub fn refuse_outdated_text(file: &Path) -> Result<()> {
    let has_text = || jupytext::ENDINGS.iter().any(|it| file.with_extension(it).is_file());
    let is_paired = file.extension().is_some_and(|it| it == "ipynb") && has_text();
    match is_paired.then(|| Document::open(file)) {
        Some(Ok(notebook)) => refuse_outdated(&notebook),
        _ => Ok(()),
    }
}

/// The content of a lecture's text and of its notebook, for a copy in the folder above.
pub fn moved_up(text: &Path) -> Result<(String, Vec<u8>)> {
    let moved = |content: String| content.replace("](../", "](");
    let path = text.with_extension("ipynb");
    let mut notebook = Document::parse(&path, &moved(fs::read_to_string(&path)?))?;
    let content = moved(fs::read_to_string(text)?);
    record(&mut notebook, &jupytext::parse(text, &content)?);
    Ok((content, notebook.bytes()?))
}
