//! A lecture in a text file, and the notebook with its outputs, which `pillars accept` keeps beside it.
//!
//! The two agree if converting the text gives the notebook's cells. If they do not, the notebook's record tells which of them
//! was edited: it has a hash of each cell as `pillars accept` left it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::cell::{Cell, VIEW};
use crate::document::{DECK, Document, KERNEL, LINES, STAMP};
use crate::files::{entries_of, folder_of, text_in};
use crate::role::Role;
use crate::similarity::hash;
use crate::{Result, text, ties};

/// The field of the notebook's metadata that has the record.
pub const RECORD: &str = "pillars_text";
const VERSION: u64 = 2;

/// The file that counts if the two disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    Text,
    Notebook,
}

/// The notebook that was made from a text, if there is one, and otherwise the path itself.
///
/// # Errors
/// There is a notebook of that name, but it cannot be read.
pub fn notebook_of(path: &Path) -> Result<PathBuf> {
    let notebook = path.with_extension("ipynb");
    let is_paired = text::is_text(path)
        && notebook.is_file()
        && recorded_text(&Document::open_for_any_kernel(&notebook)?).as_deref() == Some(path);
    Ok(if is_paired { notebook } else { path.to_owned() })
}

/// The text from which a notebook was made, even if that has since been moved.
pub(crate) fn recorded_text(notebook: &Document) -> Option<PathBuf> {
    let ending = notebook.metadata()[RECORD]["ending"]
        .as_str()
        .filter(|it| it.chars().all(char::is_alphabetic))?;
    Some(notebook.path.with_extension(ending)).filter(|text| text::is_text(text))
}

pub fn text_of(notebook: &Document) -> Option<PathBuf> {
    recorded_text(notebook).filter(|text| text.is_file())
}

/// The texts with the name of a notebook, whether we or jupytext keep them in step with it.
pub(crate) fn texts_beside(notebook: &Path) -> Vec<PathBuf> {
    let folder =
        Some(folder_of(notebook)).filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut files = entries_of(folder).unwrap_or_default();
    files.retain(|file| file.file_stem() == notebook.file_stem() && text::is_text(file));
    files
}

/// Fails unless a notebook that was made from a text is what that text gives. Returns the text's cells, with their lines.
pub fn require_agreement(notebook: &Document) -> Result<Option<Document>> {
    let Some(path) = required_text(notebook)? else { return Ok(None) };
    let made = remade(notebook, &path)?;
    if agree(&Cell::all(made.cells()), &Cell::all(notebook.cells())) {
        return Ok(Some(made));
    }
    refuse_edits(notebook, &made, &path)?;
    let (text, name) = (path.display(), notebook.path.display());
    refuse!(
        "{text} has changed since {name} was made, or is read differently now: run `pillars accept {text}`"
    )
}

/// Lets messages name the lines of the text, which has given the cells of `made`.
pub fn add_lines(notebook: &mut Document, made: &Document) {
    let written = notebook
        .cells_mut()
        .iter_mut()
        .filter(|cell| cell["source"].as_str().is_some_and(|it| !it.trim().is_empty()));
    let typed = made
        .cells()
        .iter()
        .filter(|cell| cell["source"].as_str().is_some_and(|it| !it.trim().is_empty()));
    written
        .zip(typed)
        .filter(|(_, typed)| typed[LINES].is_array())
        .for_each(|(cell, typed)| cell[LINES] = typed[LINES].clone());
}

/// A notebook whose text is gone may be the leftover of a lecture that was renamed or held back. A student's copy has no text.
fn required_text(notebook: &Document) -> Result<Option<PathBuf>> {
    match recorded_text(notebook) {
        Some(text) if text.is_file() => Ok(Some(text)),
        Some(text) if notebook.metadata()[STAMP].is_null() => {
            let (text, name) = (text.display(), notebook.path.display());
            refuse!(
                "{name} was made from {text}, which is missing: if you have renamed or moved the text, do the same with the notebook; to go on with the notebook alone, run `pillars accept --keep notebook {name}`"
            )
        }
        _ => Ok(None),
    }
}

/// The notebook that `pillars accept` is to run and save, with the outputs that were saved for its cells.
pub fn to_accept(path: &Path, keep: Option<Keep>) -> Result<Document> {
    let path = &notebook_of(path)?;
    if text::is_text(path) {
        return first_notebook(path);
    }

    let mut saved = Document::open(path)?;
    if keep == Some(Keep::Notebook) {
        if let Some(text) = text_of(&saved) {
            refuse!(
                "{} would be left behind: delete it or move it away, and run this command again",
                text.display()
            );
        }
        saved.forget(RECORD);
    }
    let Some(text) = required_text(&saved)? else { return crate::notation::converted(&saved) };

    let made = remade(&saved, &text)?;
    if keep != Some(Keep::Text) && !agree(&Cell::all(made.cells()), &Cell::all(saved.cells())) {
        refuse_edits(&saved, &made, &text)?;
    }
    Ok(recorded(made, &text))
}

fn first_notebook(text: &Path) -> Result<Document> {
    let path = text.with_extension("ipynb");
    if path.symlink_metadata().is_ok() {
        refuse!(
            "{} was not made from {} by this command, so neither is changed: move one of them away",
            path.display(),
            text.display()
        );
    }
    let kernel = json!({"display_name": "Rust (Pillars)", "language": "rust", "name": KERNEL});
    Ok(recorded(remade(&Document::empty(&path, json!({"kernelspec": kernel})), text)?, text))
}

/// The notebook with the cells of the text. The outputs, the tied numbers and a reader's moves stay with their cells.
fn remade(saved: &Document, text: &Path) -> Result<Document> {
    let text = text::convert(text, &text_in(text)?, saved.cells())?.strictly()?;
    let (earlier, mut cells) = (Cell::all(saved.cells()), Cell::all(text.cells()));
    let ids = BTreeSet::from_iter(cells.iter().map(|cell| cell.id.clone()));

    for cell in &mut cells {
        let Some(earlier) =
            earlier.iter().find(|it| it.id == cell.id && it.cell_type == cell.cell_type)
        else {
            continue;
        };
        cell.outputs.clone_from(&earlier.outputs);
        if cell.is_markdown() {
            cell.source = ties::carried_over(&earlier.source, &cell.source, |id| ids.contains(id));
        }
        // The text says what is folded, and `pillars accept` records no times.
        for name in
            VIEW.into_iter().filter(|name| !["jupyter", "collapsed", "execution"].contains(name))
        {
            if let Some(value) =
                earlier.metadata.get(name).filter(|_| cell.metadata[name].is_null())
            {
                cell.metadata[name] = value.clone();
            }
        }
    }

    let mut notebook = saved.with_typed_cells(&cells);
    if let Some(deck) = text.metadata().get(DECK) {
        notebook.root_mut()["metadata"][DECK] = deck.clone();
    }
    Ok(notebook)
}

fn recorded(mut notebook: Document, text: &Path) -> Document {
    notebook.root_mut()["metadata"][RECORD] =
        json!({"ending": text.extension().unwrap_or_default().to_string_lossy()});
    renew_record(&mut notebook);
    notebook
}

/// Records the cells of a notebook that agrees with its text.
pub fn renew_record(notebook: &mut Document) {
    if text_of(notebook).is_some() {
        let hashes =
            Vec::from_iter(hashes(&Cell::all(notebook.cells())).into_iter().map(|(hash, _)| hash))
                .join(" ");
        let record = &mut notebook.root_mut()["metadata"][RECORD];
        *record = json!({"cells": hashes, "ending": record["ending"], "version": VERSION});
    }
}

/// All that an author can type into a cell. Running, folding and playing leave it as it is.
fn authored(cell: &Cell) -> Value {
    let mut cell = Cell { outputs: vec![], ..cell.clone() };
    VIEW.into_iter().chain(["ExecuteTime"]).for_each(|name| cell.forget(name));
    ["role", "labelled"].into_iter().for_each(|name| _ = cell.take_own(name));

    // JupyterLab's inspector writes an empty slide type and an empty list of tags.
    let is_empty =
        |value: &Value| [json!([]), json!({}), json!({"slide_type": ""})].contains(value);
    cell.metadata
        .as_object_mut()
        .into_iter()
        .for_each(|fields| fields.retain(|_, value| !is_empty(value)));
    let pictures = cell.other.get("attachments").filter(|it| !is_empty(it));
    let mut authored =
        json!([cell.cell_type.name(), cell.source.trim_end(), cell.metadata, pictures]);
    authored.sort_all_objects();
    authored
}

/// The hash of each cell but the empty ones, since Shift+Enter on the last cell adds one.
fn hashes(cells: &[Cell]) -> Vec<(String, &Cell)> {
    let written = cells.iter().filter(|cell| !cell.source.trim().is_empty());
    written.map(|cell| (format!("{:08x}", hash(&authored(cell).to_string()) >> 32), cell)).collect()
}

fn agree(made: &[Cell], saved: &[Cell]) -> bool {
    // nbstripout numbers the cells, which does no harm unless something refers to one of them.
    let is_referred_to = |id: &str| {
        let in_prose = [format!("#cell-id={id}"), format!("; in {id}")];
        let refers = |cell: &Cell| {
            let fields = ["edits", "figure", "slides", "solves"].map(|it| cell.own(it).to_string());
            fields.iter().any(|field| field.contains(&format!("\"{id}\"")))
                || in_prose.iter().any(|mention| cell.markdown().contains(mention))
        };
        made.iter().any(refers)
    };
    let has_its_id = |made: &Cell, saved: &Cell| {
        made.id == saved.id || made.own("labelled") != true && !is_referred_to(&made.id)
    };

    let (made, saved) = (hashes(made), hashes(saved));
    made.len() == saved.len()
        && made.iter().zip(&saved).all(|(made, saved)| {
            authored(made.1) == authored(saved.1) && has_its_id(made.1, saved.1)
        })
}

/// Fails if something was done to the notebook that a new conversion of its text would undo.
fn refuse_edits(notebook: &Document, made: &Document, text: &Path) -> Result<()> {
    let (saved, made) = (Cell::all(notebook.cells()), Cell::all(made.cells()));
    let record = &notebook.metadata()[RECORD];
    let edit = match record["version"].as_u64() {
        Some(VERSION) => edit_since(record["cells"].as_str().unwrap_or_default(), &saved, &made),
        None => edit_since_version_1(&record["cells"], &saved, &made),
        Some(_) => {
            refuse!("{} was made by a newer Pillars: install that version", notebook.path.display())
        }
    };

    let (text, name) = (text.display(), notebook.path.display());
    match edit {
        Some(edit) => refuse!(
            "{name} was edited, and {text} lacks that edit ({edit}): copy it into the text, or discard it with `pillars accept --keep text {text}`"
        ),
        None => Ok(()),
    }
}

fn edit_since(recorded: &str, saved: &[Cell], made: &[Cell]) -> Option<String> {
    let (recorded, saved, made) =
        (Vec::from_iter(recorded.split(' ')), hashes(saved), hashes(made));
    let count =
        |cells: &[(String, &Cell)], hash: &str| cells.iter().filter(|it| it.0 == hash).count();
    let recorded_count = |hash: &str| recorded.iter().filter(|it| **it == hash).count();

    // An edit that has been copied into the text is in both.
    let is_new = |hash: &str| count(&saved, hash) > recorded_count(hash).max(count(&made, hash));
    if let Some((_, cell)) = saved.iter().find(|(hash, _)| is_new(hash)) {
        return Some(format!("{} is new, or has other text or metadata", cell.name()));
    }
    let is_deleted =
        |hash: &str| count(&saved, hash) < recorded_count(hash).min(count(&made, hash));
    if let Some((_, cell)) = made.iter().find(|(hash, _)| is_deleted(hash)) {
        return Some(format!("{} was deleted", cell.name()));
    }

    let is_kept = |hash: &str| count(&saved, hash) == recorded_count(hash);
    let mut pairs =
        saved.iter().filter(|it| is_kept(&it.0)).zip(recorded.iter().filter(|it| is_kept(it)));
    pairs
        .find(|((hash, _), recorded)| hash != *recorded)
        .map(|((_, cell), _)| format!("{} was moved", cell.name()))
}

/// The first record had one hash of all sources, tags and slide types. Other metadata was typed by hand unless a conversion
/// could have made it.
fn edit_since_version_1(recorded: &Value, saved: &[Cell], made: &[Cell]) -> Option<String> {
    let covered = |cell: &Cell| {
        let slide_type = Some(&cell.metadata["slideshow"]["slide_type"]).filter(|it| *it != "");
        json!([cell.cell_type.name(), cell.source, Value::from_iter(cell.tags()), slide_type])
    };
    let written =
        saved.iter().rposition(|cell| !cell.source.trim().is_empty()).map_or(0, |last| last + 1);
    let is_recorded = |length: usize| {
        *recorded
            == format!(
                "{:016x}",
                hash(&Value::from_iter(saved[..length].iter().map(covered)).to_string())
            )
    };

    let in_text = BTreeSet::from_iter(hashes(made).into_iter().map(|(hash, _)| hash));
    let mut differing =
        hashes(saved).into_iter().filter(|(hash, _)| !in_text.contains(hash)).map(|(_, cell)| cell);
    if !(written..=saved.len()).any(is_recorded) {
        return Some(differing.next().map_or("cells were deleted or moved".into(), |cell| {
            format!("{} differs", cell.name())
        }));
    }
    differing
        .find(|cell| has_own_metadata(cell))
        .map(|cell| format!("{} has other metadata", cell.name()))
}

fn has_own_metadata(cell: &Cell) -> bool {
    let mut rest = Cell { source: String::new(), ..cell.clone() };
    let is_prediction = Role::of_cell(cell) == Role::Prediction;
    if is_prediction
        && cell
            .stated("questions")
            .iter()
            .all(|it| it["choices"].is_array() && it["name"].is_null())
    {
        rest.take_own("questions");
    }
    if cell.stated("edits").iter().all(|edit| edit["typed"] == true && edit["label"].is_null()) {
        rest.take_own("edits");
    }
    ["continues", "figure", "solves"].into_iter().for_each(|name| _ = rest.take_own(name));
    ["tags", "slideshow"].into_iter().for_each(|name| rest.forget(name));
    authored(&rest) != authored(&Cell::new(cell.cell_type, ""))
}

/// The content of a lecture's text and of its notebook, for a copy in the folder above.
pub fn moved_up(text: &Path) -> Result<(String, Vec<u8>)> {
    let moved = |content: String| content.replace("](../", "](");
    let path = text.with_extension("ipynb");
    let notebook = Document::parse(&path, &moved(text_in(&path)?))?;
    Ok((moved(text_in(text)?), recorded(notebook, text).bytes()))
}
