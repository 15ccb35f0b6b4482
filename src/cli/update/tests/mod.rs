//! Tests of the merge and of the history. `tests/clients/publishing/test_update.py` tests the command.

mod authors;
mod examples;
mod histories;
mod shipped;
mod texts;

use pillars_lecture::document::Document;
use serde_json::{Value, json};

use super::cell::{id, source};
use super::cells::Purpose;
use super::finding::{Event, Finding};
use super::notebook::{self, Uncertain};
use super::stale::Surroundings;

fn prose(id: &str, text: &str) -> Value {
    json!({ "cell_type": "markdown", "id": id, "metadata": {}, "source": text })
}

/// A code cell whose output says which side has run it.
fn code(id: &str, text: &str, side: &str) -> Value {
    let output = json!({ "output_type": "stream", "name": "stdout", "text": side });
    json!({ "cell_type": "code", "id": id, "metadata": {}, "source": text, "execution_count": null, "outputs": [output] })
}

fn answer(id: &str, text: &str) -> Value {
    let mut cell = code(id, text, "");
    cell["metadata"]["tags"] = json!(["exercise"]);
    cell
}

fn document(cells: &[Value]) -> Document {
    let root = json!({ "cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5 });
    notebook::parse("test.ipynb", root.to_string().as_bytes()).unwrap()
}

/// The merged cells, and what the report says about the cells that need attention.
type Merged = (Vec<Value>, Vec<(Event, String)>);

fn merge_for(purpose: Purpose, [base, ours, theirs]: [&[Value]; 3]) -> Result<Merged, Uncertain> {
    let base = notebook::version(&document(base));
    let (merged, findings) = notebook::merge(
        &base,
        &document(ours),
        &document(theirs),
        &Surroundings::default(),
        purpose,
    )?;
    let named = findings.into_iter().filter_map(|finding| match finding {
        Finding::Cell(event, named) if event > Event::Moved => Some((event, named.id?)),
        _ => None,
    });
    Ok((merged.cells().to_vec(), named.collect()))
}

fn merge(base: &[Value], ours: &[Value], theirs: &[Value]) -> Merged {
    merge_for(Purpose::Student, [base, ours, theirs]).unwrap()
}

fn ids(cells: &[Value]) -> String {
    cells.iter().map(id).collect::<Vec<_>>().join(" ")
}

fn sources(cells: &[Value]) -> Vec<&str> {
    cells.iter().map(source).collect()
}
