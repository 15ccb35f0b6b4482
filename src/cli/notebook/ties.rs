//! Keeps the numbers in a notebook's prose up to date with its outputs.

use pillars_lecture::cell::Cell;
use pillars_lecture::document::{Document, cell_name};
use pillars_lecture::text;
use pillars_lecture::ties::{Prose, Run, Tie, may_have_ties};

/// Tells which tied numbers disagree with the saved outputs, and returns these sentences, which fail the check.
pub fn check(notebook: &Document) -> Vec<String> {
    let mut failures = Vec::new();
    for (index, Prose { changes, mistakes, .. }) in prose_of(notebook) {
        let cell = cell_name(index, &notebook.cells()[index]);
        let changes = changes.iter().map(|it| format!("{it}; run `pillars accept`"));
        failures.extend(changes.chain(mistakes).map(|it| format!("{cell}: {it}")));
    }

    for sentence in &failures {
        told!("{}: {sentence}", notebook.path.display());
    }
    failures
}

/// Writes the numbers of the outputs into the prose, and tells each change.
///
/// A tie that has lost its source is only named, like a lost slide, and fails the next check.
pub fn update(notebook: &mut Document) {
    let name = notebook.path.display().to_string();
    for (index, Prose { source, changes, mistakes }) in prose_of(notebook) {
        let cell = &mut notebook.cells_mut()[index];
        cell["source"] = source.into();
        for sentence in changes.iter().chain(&mistakes) {
            told!("{name}: {}: {sentence}", cell_name(index, cell));
        }
    }
}

/// Each Markdown cell with ties, by its index. A text has no outputs from which they could take their numbers.
fn prose_of(notebook: &Document) -> Vec<(usize, Prose)> {
    let cells = if text::is_text(&notebook.path) { vec![] } else { Cell::all(notebook.cells()) };
    let (run, tied) = (
        Run::of(&cells),
        cells.iter().filter(|cell| cell.is_markdown() && may_have_ties(&cell.source)),
    );
    tied.map(|cell| (cell.index, run.updated(&cell.source, Tie::as_stored))).collect()
}
