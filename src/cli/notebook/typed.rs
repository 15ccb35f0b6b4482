//! Turns what a lecturer has typed in her cells into the metadata and the extra cells that all other tools read.
//!
//! Cell options are those of Quarto, a prediction is a task list, an edit is a diff, and a solution is marked as in
//! nbgrader. Converting the result again changes nothing, except that figures are renumbered and diffs are read anew.

mod blocks;
mod edits;
mod exercises;
mod figures;
mod names;
pub mod options;
mod predictions;
#[cfg(test)]
mod tests;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

pub use self::exercises::solutions;
use crate::notebook::document::{Document, LINE, WITH_IDS, has_tag};

/// The notebook with everything converted. Cells without a label take their ids from the `earlier` cells that they resemble.
pub fn converted(notebook: &Document, earlier: &[Value]) -> Result<Document> {
    let is_text = super::jupytext::is_text(&notebook.path);
    if !is_text && !has_notation(notebook.cells()) {
        return Ok(notebook.again());
    }

    let cells = convert(notebook.cells(), earlier, is_text)
        .with_context(|| notebook.path.display().to_string())?;
    let mut converted = notebook.with_cells(cells);
    let minor = &mut converted.root_mut()["nbformat_minor"];
    *minor = json!(minor.as_i64().unwrap_or_default().max(WITH_IDS));
    Ok(converted)
}

fn has_notation(cells: &[Value]) -> bool {
    let is_typed = |cell: &Value| match is_code(cell) {
        true => options::are_typed(source(cell)) || exercises::is_typed(cell),
        false => blocks::has_invitation(cell) || figures::is_caption(cell),
    };
    !exercises::is_assignment(cells) && cells.iter().any(is_typed)
}

fn convert(typed: &[Value], earlier: &[Value], is_text: bool) -> Result<Vec<Value>> {
    let mut cells = vec![];
    for cell in typed {
        match is_code(cell) {
            true => cells.push(options::applied(cell, is_text).with_context(|| place(cell))?),
            false if is_text || blocks::has_invitation(cell) => cells.extend(blocks::split(cell)),
            false => cells.push(cell.clone()),
        }
    }
    // In a text, a section is what a cell is in a notebook: a private note lasts until its end.
    for cell in cells.iter_mut().filter(|cell| is_text && !blocks::begins_section(cell)) {
        cell["metadata"]["pillars"]["continues"] = json!(true);
    }

    names::give(&mut cells, earlier)?;
    exercises::separate(&mut cells)?;
    figures::add_captions(&mut cells);
    figures::number(&mut cells)?;
    predictions::read(&mut cells)?;
    edits::read(&mut cells)?;
    Ok(cells)
}

fn source(cell: &Value) -> &str {
    cell["source"].as_str().unwrap_or_default()
}

fn id(cell: &Value) -> &str {
    cell["id"].as_str().unwrap_or_default()
}

/// Where the lecturer finds a cell that has a mistake.
fn place(cell: &Value) -> String {
    match cell[LINE].as_u64() {
        Some(line) => format!("line {line}"),
        None => format!("the cell `{}`", id(cell)),
    }
}

fn is_code(cell: &Value) -> bool {
    cell["cell_type"] == "code"
}

fn add_tag(cell: &mut Value, tag: &str) {
    if !has_tag(cell, tag) {
        let mut tags = cell["metadata"]["tags"].as_array().cloned().unwrap_or_default();
        tags.push(json!(tag));
        cell["metadata"]["tags"] = Value::Array(tags);
    }
}

/// Collapses the code, in JupyterLab and for the book tools.
fn fold_code(cell: &mut Value) {
    cell["metadata"]["jupyter"]["source_hidden"] = json!(true);
    add_tag(cell, "hide-input");
    add_tag(cell, "hide-code");
}

/// A Markdown cell that was cut out of `whole`, and is therefore private if that is.
fn part_of(whole: &Value, text: &str) -> Value {
    let mut part = json!({"cell_type": "markdown", "metadata": {"pillars": {"continues": true}}, "source": text});
    let tags = whole["metadata"]["tags"].as_array().into_iter().flatten().filter_map(Value::as_str);
    // The other tags say how code is shown and run.
    let is_about_code = |tag: &&str| {
        let prefixes = ["hide-", "remove-input", "remove-output", "remove-std", "raises-", "skip-"];
        let roles = ["exercise", "result", "claims"];
        is_code(whole) && (roles.contains(tag) || prefixes.iter().any(|it| tag.starts_with(it)))
    };
    tags.filter(|tag| !is_about_code(tag)).for_each(|tag| add_tag(&mut part, tag));
    part
}

/// Puts a cell that is made from the one at `at` directly below it, in place of an earlier version.
fn put_below(cells: &mut Vec<Value>, at: usize, made: Value) {
    match cells.iter().position(|cell| cell["id"] == made["id"]) {
        Some(earlier) => cells[earlier] = made,
        None => cells.insert(at + 1, made),
    }
}
