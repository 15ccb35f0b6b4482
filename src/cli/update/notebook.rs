//! Merges two versions of a notebook.

use std::path::Path;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::fingerprint::{Version, id, source, text_hash};
use super::report::Finding;
use super::stale::{self, Surroundings};
use super::{cells, exercises, settings};
use crate::notebook::document::{Document, ENVIRONMENT, WITH_IDS};

pub fn is_notebook(path: &str) -> bool {
    path.ends_with(".ipynb")
}

pub fn parse(path: &str, bytes: &[u8]) -> Result<Document> {
    let text = str::from_utf8(bytes).ok();
    let text = text.with_context(|| format!("{path} is not UTF-8: save it again as UTF-8"))?;
    Document::parse_for_any_kernel(Path::new(path), text.trim_start_matches('\u{feff}'))
}

pub fn version(notebook: &Document) -> Version {
    Version::of_cells(&notebook.root()["metadata"], notebook.cells())
}

/// The merged notebook, and what the user should know about it.
pub fn merge(
    base: &Version,
    ours: &Document,
    theirs: &Document,
    around: &Surroundings,
) -> (Document, Vec<Finding>) {
    let mut findings = vec![];
    let mut before = ours.cells().to_vec();
    cells::restore_ids(base, &mut before, theirs.cells());

    let mut staying = before.clone();
    let aside = exercises::set_aside(base, &mut staying, theirs.cells(), &mut findings);
    let merged = cells::merge(&base.without(&aside.freed), &staying, theirs.cells(), &mut findings);
    let mut merged = cells::show_new_versions(merged, theirs.cells(), &findings);
    merged.extend(aside.cells);

    let (our_metadata, their_metadata) = (&ours.root()["metadata"], &theirs.root()["metadata"]);
    let is_same_library = our_metadata[ENVIRONMENT] == their_metadata[ENVIRONMENT];
    findings.extend(check_outputs(&mut merged, (&before, theirs.cells()), around, is_same_library));

    let mut root = theirs.root().clone();
    root["cells"] = json!(merged);
    root["nbformat_minor"] = json!(root["nbformat_minor"].as_i64().max(Some(WITH_IDS)));
    root["metadata"] = settings::merge(base.settings(), our_metadata, their_metadata).0;
    // These say how the outputs were made, and most outputs are now theirs.
    for name in [ENVIRONMENT, "language_info"] {
        if let Some(value) = their_metadata.get(name) {
            root["metadata"][name] = value.clone();
        }
    }
    (ours.with_root(root), findings)
}

/// A notebook of the user's own has no newer version, but it may read files that have one.
pub fn check_own(ours: &Document, around: &Surroundings) -> (Document, Vec<Finding>) {
    let mut checked = ours.cells().to_vec();
    let findings = check_outputs(&mut checked, (ours.cells(), &[]), around, true);
    (ours.with_cells(checked), findings)
}

fn check_outputs(
    merged: &mut [Value],
    (ours, theirs): (&[Value], &[Value]),
    around: &Surroundings,
    is_same_library: bool,
) -> Vec<Finding> {
    let marked = stale::choose_outputs(merged, (ours, theirs), around, is_same_library);

    let offered = cells::by_id(theirs);
    let (mut files, mut edited) = (vec![], vec![]);
    for (at, cell) in merged.iter().enumerate().filter(|(_, cell)| stale::is_code(cell)) {
        files.extend(around.updated.named_in(source(cell)).map(str::to_owned));
        let is_theirs = offered.get(id(cell)).is_some_and(|it| text_hash(it) == text_hash(cell));
        if !files.is_empty() && !is_theirs {
            edited.push(cell["id"].as_str().map_or_else(|| (at + 1).to_string(), str::to_owned));
        }
    }
    files.sort();
    files.dedup();

    let shared = (!edited.is_empty()).then_some(Finding::SharedCode { cells: edited, files });
    shared.into_iter().chain((marked > 0).then_some(Finding::Stale(marked))).collect()
}
