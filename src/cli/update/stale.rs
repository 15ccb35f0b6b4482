//! Chooses the outputs of a merged notebook, and marks those that may no longer be right.
//!
//! An output is known to be right if all the code down to its cell, and the files that this code reads, are as they were
//! when the output was made.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::cell::{by_id, id, source, text_hash};

const WARNING: &str =
    "This output may be stale: an update has changed code that it depends on. Run the cell again.";

/// The output that stands in front of stale ones. Running the cell removes it, in any front end.
pub fn mark() -> Value {
    json!({
        "output_type": "display_data",
        "data": { "text/markdown": format!("⚠ *{WARNING}*"), "text/plain": WARNING },
        "metadata": { "pillars": { "stale": true } },
    })
}

/// A set of files, as the code of a cell would name them.
#[derive(Default)]
pub struct Inputs(BTreeSet<String>);

impl Inputs {
    pub fn add(&mut self, path: &str) {
        let mut parts = path.rsplit('/');
        let name = parts.next().unwrap_or(path);
        if name.ends_with(".md") {
            return;
        }
        self.0.insert(name.to_owned());
        // Chapters put the names of their data files together at run time.
        if let (Some(folder), Some("data")) = (parts.next(), parts.next()) {
            self.0.insert(format!("data/{folder}"));
        }
    }

    pub fn named_in<'a>(&'a self, code: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().map(String::as_str).filter(move |name| code.contains(name))
    }

    pub fn is_read_by(&self, code: &str) -> bool {
        self.named_in(code).next().is_some()
    }
}

/// The files beside a notebook that differ between the two sides.
#[derive(Default)]
pub struct Surroundings {
    /// Files that this update replaces.
    pub updated: Inputs,
    /// Files in which the user's changes stay.
    pub edited: Inputs,
}

pub fn is_code(cell: &Value) -> bool {
    cell["cell_type"] == "code" && !source(cell).trim().is_empty()
}

fn outputs(cell: &Value) -> &[Value] {
    cell["outputs"].as_array().map_or(&[], Vec::as_slice)
}

/// Gives each code cell the outputs that are most likely right, and returns how many it has marked as stale.
pub fn choose_outputs(
    merged: &mut [Value],
    (ours, theirs): (&[Value], &[Value]),
    around: &Surroundings,
    is_same_library: bool,
) -> usize {
    let has_results = theirs.iter().any(|cell| !outputs(cell).is_empty());
    let as_theirs = if has_results { same_start(merged, theirs, &around.edited) } else { 0 };
    let as_ours = if is_same_library { same_start(merged, ours, &around.updated) } else { 0 };

    let (mine, offered) = (by_id(ours), by_id(theirs));
    let mut marked = 0;
    for (at, cell) in merged.iter_mut().filter(|cell| is_code(cell)).enumerate() {
        // The user's own outputs show what they have solved, so they are kept wherever theirs may be wrong too.
        let before =
            mine.get(id(cell)).filter(|it| at >= as_theirs && text_hash(it) == text_hash(cell));
        match (before, offered.get(id(cell))) {
            (Some(before), _) => take_run(cell, before),
            (None, Some(new)) if text_hash(new) == text_hash(cell) => take_run(cell, new),
            _ => {}
        }
        let is_right = at < as_theirs || (before.is_some() && at < as_ours);
        let is_unmarked =
            outputs(cell).first().is_some_and(|it| it["metadata"] != mark()["metadata"]);
        if let Some(outputs) = cell["outputs"].as_array_mut().filter(|_| !is_right && is_unmarked) {
            outputs.insert(0, mark());
            marked += 1;
        }
    }
    marked
}

/// Copies all that a run leaves in a cell. In `execution`, our extension notes what the outputs were made from.
fn take_run(cell: &mut Value, from: &Value) {
    cell["outputs"] = from["outputs"].clone();
    cell["execution_count"] = from["execution_count"].clone();
    match (from["metadata"].get("execution"), cell["metadata"].as_object_mut()) {
        (Some(note), Some(metadata)) => _ = metadata.insert("execution".to_owned(), note.clone()),
        (None, Some(metadata)) => _ = metadata.remove("execution"),
        _ => {}
    }
}

/// How many code cells at the start are the same in both notebooks, and read none of the differing files.
fn same_start(merged: &[Value], other: &[Value], differing: &Inputs) -> usize {
    let pairs = merged.iter().filter(|it| is_code(it)).zip(other.iter().filter(|it| is_code(it)));
    let is_same = |(one, other): &(&Value, &Value)| {
        text_hash(one) == text_hash(other) && !differing.is_read_by(source(one))
    };
    pairs.take_while(is_same).count()
}
