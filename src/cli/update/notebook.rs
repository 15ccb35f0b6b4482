//! Merges two versions of a notebook.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context as _, Result};
use pillars_lecture::document::{Document, ENVIRONMENT, WITH_IDS};
use serde_json::{Value, json};

use super::bases::STAMP;
use super::cell::{by_id, id, source, text_hash};
use super::cells::{self, Purpose};
use super::exercises::is_solution;
use super::finding::{Event, Finding, opening};
use super::fingerprint::{self, Kind, Version};
use super::sections::Sections;
use super::sides::Sides;
use super::stale::{self, Surroundings};
use super::{aside, new_versions, settings};

pub fn is_notebook(path: &str) -> bool {
    path.ends_with(".ipynb")
}

pub fn parse(path: &str, bytes: &[u8]) -> Result<Document> {
    let text = str::from_utf8(bytes).ok();
    let text = text.with_context(|| format!("{path} is not UTF-8: save it again as UTF-8"))?;
    Ok(Document::parse_for_any_kernel(Path::new(path), text)?)
}

pub fn version(notebook: &Document) -> Version {
    Version::of_cells(&notebook.root()["metadata"], notebook.cells())
}

/// Why a notebook is not merged: it is not certain below which task the user's cell with these first words belongs.
#[derive(Debug)]
pub struct Uncertain(pub String);

/// The merged notebook, and what the user should know about it. The ids of `theirs` must be unique.
pub fn merge(
    base: &Version,
    ours: &Document,
    theirs: &Document,
    around: &Surroundings,
    purpose: Purpose,
) -> Result<(Document, Vec<Finding>), Uncertain> {
    let (mut old, mut mine, mut findings) = (base.cells().to_vec(), ours.cells().to_vec(), vec![]);
    let known = match purpose {
        Purpose::Undo => set_aside_or_brought_back(base, theirs.cells()),
        _ => aside::bring_back(&mut old, &mut mine, theirs.cells(), &mut findings),
    };
    let mut sides = Sides::new(old, mine, theirs.cells(), &known);
    if let Some(text) = &sides.uncertain {
        return Err(Uncertain(opening(text)));
    }

    let before = sides.ours.clone();
    let withheld =
        if purpose == Purpose::Lecturer { solutions_to_withhold(&sides) } else { BTreeSet::new() };
    let aside = aside::set_aside(&mut sides, &mut findings);
    let mut merged = cells::merge(&sides, purpose, &mut findings);
    for cell in merged.iter_mut().filter(|cell| withheld.contains(id(cell))) {
        let tags = cell["metadata"]["tags"].as_array().into_iter().flatten().cloned();
        cell["metadata"]["tags"] = tags.chain([json!("private")]).collect();
        findings.push(Finding::of(Event::Withheld, cell));
    }
    let mut merged = new_versions::show(merged, theirs.cells(), &findings);
    merged.extend(aside);

    let (our_metadata, their_metadata) = (&ours.root()["metadata"], &theirs.root()["metadata"]);
    let is_same_library = our_metadata[ENVIRONMENT] == their_metadata[ENVIRONMENT];
    findings.extend(check_outputs(&mut merged, (&before, theirs.cells()), around, is_same_library));

    let mut metadata = settings::merge(base.settings(), our_metadata, their_metadata).0;
    metadata.as_object_mut().map(|fields| fields.remove(STAMP));
    // The first two say how the outputs were made, and most outputs are now theirs.
    for name in [ENVIRONMENT, "language_info", STAMP] {
        if let Some(value) = their_metadata.get(name) {
            metadata[name] = value.clone();
        }
    }
    let minor = theirs.root()["nbformat_minor"].as_i64().max(Some(WITH_IDS));
    let root = json!({ "cells": Value::Array(merged), "metadata": metadata, "nbformat": 4, "nbformat_minor": minor });
    Ok((ours.with_root(root), findings))
}

/// The cells that an update has set aside or brought back, by their indexes after the update and before it. They have
/// another id and another type, but the same text.
fn set_aside_or_brought_back(written: &Version, before: &[Value]) -> Vec<(usize, usize)> {
    let (after, earlier) = (written.cells().iter().enumerate(), before.iter().enumerate());
    let after = after.map(|(at, it)| (at, it.id.starts_with("earlier-"), it.text()));
    let earlier = earlier.map(|(at, it)| (at, id(it).starts_with("earlier-"), source(it)));

    // For each text, the cells that are aside and those that are not, in both versions.
    let mut places = BTreeMap::<&str, [[Vec<usize>; 2]; 2]>::new();
    for (side, (at, is_aside, text)) in after.map(|it| (0, it)).chain(earlier.map(|it| (1, it))) {
        places.entry(text).or_default()[side][usize::from(is_aside)].push(at);
    }
    let changed = places.into_iter().filter_map(|(text, [after, earlier])| {
        match (&after[0][..], &after[1][..], &earlier[0][..], &earlier[1][..]) {
            _ if text.is_empty() => None,
            (_, &[new], &[old], []) | (&[new], [], _, &[old]) => Some((new, old)),
            _ => None,
        }
    });
    changed.collect()
}

/// The new solutions to exercises that the lecturer has edited or added to. She may have set these for credit.
fn solutions_to_withhold(sides: &Sides<'_>) -> BTreeSet<String> {
    let old = fingerprint::by_id(&sides.base);
    let (mut edited, mut latest) = (BTreeSet::new(), None);
    for cell in sides.ours.iter().filter(|cell| Kind::of(cell) != Kind::Note) {
        let print = old.get(id(cell));
        latest = print.map(|print| &print.id).or(latest);
        edited.extend(latest.filter(|_| print.is_none_or(|print| print.is_edited_in(cell))));
    }

    let (mine, sections) = (by_id(&sides.ours), Sections::of(&sides.offered));
    let new = sides
        .offered
        .iter()
        .enumerate()
        .filter(|(_, it)| is_solution(it) && !mine.contains_key(&*it.id));
    let withheld = new.filter(|(at, _)| {
        let exercise = sections.enclosing(*at).next().unwrap_or(0..*at);
        sides.offered[exercise].iter().any(|print| edited.contains(&print.id))
    });
    withheld.map(|(_, print)| print.id.clone()).collect()
}

/// A notebook of the user's own has no newer version, but it may read files that have one.
pub fn check_own(ours: &Document, around: &Surroundings) -> (Document, Vec<Finding>) {
    // Its cells need not have ids, so they go by their numbers here.
    let mut numbered = ours.cells().to_vec();
    for (at, cell) in numbered.iter_mut().enumerate() {
        cell["id"] = json!((at + 1).to_string());
    }
    let mut checked = numbered.clone();
    let findings = check_outputs(&mut checked, (&numbered, &[]), around, true);

    let mut cells = ours.cells().to_vec();
    for (cell, checked) in
        cells.iter_mut().zip(&mut checked).filter(|(cell, _)| stale::is_code(cell))
    {
        cell["outputs"] = checked["outputs"].take();
    }
    (ours.with_cells(cells), findings)
}

fn check_outputs(
    merged: &mut [Value],
    (ours, theirs): (&[Value], &[Value]),
    around: &Surroundings,
    is_same_library: bool,
) -> Vec<Finding> {
    let marked = stale::choose_outputs(merged, (ours, theirs), around, is_same_library);

    let offered = by_id(theirs);
    let (mut files, mut edited) = (BTreeSet::new(), vec![]);
    for cell in merged.iter().filter(|cell| stale::is_code(cell)) {
        files.extend(around.updated.named_in(source(cell)).map(str::to_owned));
        if !files.is_empty()
            && offered.get(id(cell)).is_none_or(|it| text_hash(it) != text_hash(cell))
        {
            edited.push(id(cell).to_owned());
        }
    }

    let files = files.into_iter().collect();
    let shared = (!edited.is_empty()).then_some(Finding::SharedCode { cells: edited, files });
    shared.into_iter().chain((marked > 0).then_some(Finding::Stale(marked))).collect()
}
