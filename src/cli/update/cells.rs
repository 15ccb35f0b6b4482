//! Merges two lists of cells by their ids.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use similar::{Algorithm, DiffOp, capture_diff_slices};

use super::fingerprint::{Fingerprint, Version, id, source, text_hash};
use super::report::Finding;
use super::settings;
use crate::notebook::document::has_tag;

/// The tag of a cell that shows the new version of a cell which both sides have changed.
const NEW_VERSION: &str = "new-version";

pub type ById<'a, T> = BTreeMap<&'a str, &'a T>;

pub fn by_id(cells: &[Value]) -> ById<'_, Value> {
    cells.iter().map(|cell| (id(cell), cell)).collect()
}

pub fn base_by_id(base: &Version) -> ById<'_, Fingerprint> {
    base.cells().iter().map(|print| (print.id.as_str(), print)).collect()
}

/// Whether the cell has something of the user's.
pub fn is_edited(base: Option<&Fingerprint>, cell: &Value) -> bool {
    base.is_none_or(|base| {
        !base.has_text_of(cell) || settings::is_edited(&base.settings, &cell["metadata"])
    })
}

/// Some editors drop or replace ids, and so does cutting and pasting. A cell that still has the text of a missing cell
/// gets that cell's id back, and any other cell without an id gets a new one.
pub fn restore_ids(base: &Version, ours: &mut [Value], theirs: &[Value]) {
    let offered: Vec<Fingerprint> = theirs.iter().map(Fingerprint::of_cell).collect();
    let known = || base.cells().iter().chain(&offered);
    let known_ids: BTreeSet<&str> = known().map(|print| print.id.as_str()).collect();
    let mut taken: BTreeSet<String> = ours.iter().map(|cell| id(cell).to_owned()).collect();

    let mut missing: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for print in known().filter(|print| !taken.contains(&print.id)) {
        print.texts.iter().for_each(|text| missing.entry(text).or_default().push(&print.id));
    }

    for cell in ours.iter_mut().filter(|cell| !known_ids.contains(id(cell))) {
        let hash = text_hash(cell);
        let candidates = missing.get(hash.as_str()).filter(|_| !source(cell).trim().is_empty());
        if let Some(id) = candidates.into_iter().flatten().find(|id| taken.insert(id.to_string())) {
            cell["id"] = json!(id);
        } else if id(cell).is_empty() {
            cell["id"] = json!(free_id(&format!("own-{hash}"), &mut taken));
        }
    }
}

/// An id that begins with `wanted` and is not taken yet. Jupyter allows 64 characters.
pub fn free_id(wanted: &str, taken: &mut BTreeSet<String>) -> String {
    let stem: String = wanted.chars().take(56).collect();
    let numbered = (2..).map(|number| format!("{stem}-{number}"));
    let mut candidates = [stem.clone()].into_iter().chain(numbered);
    candidates.find(|id| taken.insert(id.clone())).unwrap_or_default()
}

/// The merged cells. Where both sides have changed a cell, it is ours, and a finding says so.
pub fn merge(
    base: &Version,
    ours: &[Value],
    theirs: &[Value],
    findings: &mut Vec<Finding>,
) -> Vec<Value> {
    let (old, mine, offered) = (base_by_id(base), by_id(ours), by_id(theirs));

    // First decide which cells there are, and what is in them.
    let mut kept: BTreeMap<&str, Value> = BTreeMap::new();
    for new in theirs {
        match (old.get(id(new)), mine.get(id(new))) {
            (None, None) => _ = kept.insert(id(new), new.clone()),
            (Some(old), None) if old.has_text_of(new) => {}
            (Some(_), None) => findings.push(Finding::Deleted(id(new).to_owned())),
            (old, Some(cell)) => {
                _ = kept.insert(id(new), merge_cell(old.copied(), cell, new, findings))
            }
        }
    }
    for cell in ours.iter().filter(|cell| !offered.contains_key(id(cell))) {
        let old = old.get(id(cell)).copied();
        if is_edited(old, cell) {
            kept.insert(id(cell), cell.clone());
            findings.extend(old.map(|_| Finding::Removed(id(cell).to_owned())));
        }
    }

    // The newer version gives the order, except for the cells that the user has placed. Each of those follows the cell
    // that it follows now.
    let moved = moved_ids(base, ours);
    let is_placed = |id: &str| moved.contains(id) || !offered.contains_key(id);
    let mut followers: BTreeMap<Option<&str>, Vec<&str>> = BTreeMap::new();
    let mut anchor = None;
    for id in ours.iter().map(id).filter(|id| kept.contains_key(id)) {
        if is_placed(id) {
            followers.entry(anchor).or_default().push(id);
        } else {
            anchor = Some(id);
        }
    }
    let mut order = followers.remove(&None).unwrap_or_default();
    for id in theirs.iter().map(id).filter(|id| !is_placed(id)) {
        order.push(id);
        order.extend(followers.remove(&Some(id)).unwrap_or_default());
    }
    order.into_iter().filter_map(|id| kept.remove(id)).collect()
}

fn merge_cell(
    base: Option<&Fingerprint>,
    ours: &Value,
    theirs: &Value,
    findings: &mut Vec<Finding>,
) -> Value {
    let is_as_base = |cell: &Value| base.is_some_and(|base| base.has_text_of(cell));
    let takes_theirs = is_as_base(ours) || text_hash(ours) == text_hash(theirs);
    let mut merged = if takes_theirs { theirs.clone() } else { ours.clone() };

    let settings = base.map_or(&[][..], |base| &base.settings);
    let (metadata, is_conflict) = settings::merge(settings, &ours["metadata"], &theirs["metadata"]);
    merged["metadata"] = metadata;

    if !takes_theirs && !is_as_base(theirs) {
        findings.push(Finding::Conflict(id(ours).to_owned()));
    } else if is_conflict {
        findings.push(Finding::Settings(id(ours).to_owned()));
    }
    merged
}

/// The fewest cells that the user must have moved to get from the order of the base to the present one.
fn moved_ids<'a>(base: &Version, ours: &'a [Value]) -> BTreeSet<&'a str> {
    let (old, mine) = (base_by_id(base), by_id(ours));
    let before = base.cells().iter().map(|print| print.id.as_str());
    let before: Vec<&str> = before.filter(|id| mine.contains_key(id)).collect();
    let now: Vec<&str> = ours.iter().map(id).filter(|id| old.contains_key(id)).collect();
    let changes = capture_diff_slices(Algorithm::Myers, &before, &now);
    let changes = changes.iter().filter(|change| !matches!(change, DiffOp::Equal { .. }));
    changes.flat_map(|change| now[change.new_range()].iter().copied()).collect()
}

/// Puts the new version of each cell in conflict below that cell, in place of the one from an earlier update.
pub fn show_new_versions(cells: Vec<Value>, theirs: &[Value], findings: &[Finding]) -> Vec<Value> {
    let offered = by_id(theirs);
    let is_conflict = |id: &str| findings.contains(&Finding::Conflict(id.to_owned()));
    let is_current =
        |cell: &&Value| offered.get(id(cell)).is_some_and(|it| text_hash(it) == text_hash(cell));
    let current: BTreeSet<String> =
        cells.iter().filter(is_current).map(|it| id(it).to_owned()).collect();
    let is_superseded = |cell: &Value| {
        let note = &cell["metadata"]["pillars"]["new_version"];
        let of = note["of"].as_str().unwrap_or_default();
        let is_untouched = has_tag(cell, NEW_VERSION) && note["text"] == text_hash(cell);
        is_untouched && !offered.contains_key(id(cell)) && (is_conflict(of) || current.contains(of))
    };

    let cells: Vec<Value> = cells.into_iter().filter(|cell| !is_superseded(cell)).collect();
    let mut taken: BTreeSet<String> =
        cells.iter().chain(theirs).map(|it| id(it).to_owned()).collect();
    let mut shown = vec![];
    for cell in cells {
        let new = offered.get(id(&cell)).filter(|_| is_conflict(id(&cell)));
        let below = new.map(|new| new_version(new, &cell, &mut taken));
        shown.extend([cell].into_iter().chain(below));
    }
    shown
}

/// A Markdown cell, so that it never runs, and a private one, so that it is never published.
fn new_version(cell: &Value, ours: &Value, taken: &mut BTreeSet<String>) -> Value {
    let longest = source(cell).split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    let language = if cell["cell_type"] == "code" { "rust" } else { "markdown" };
    let mut text = format!(
        "**The cell above has a new version.** You had changed that cell, so your text is still in effect. Copy what you \
         want from the new version, and then delete this cell.\n\n{fence}{language}\n{}\n{fence}",
        source(cell)
    );

    // In a long cell, one corrected sentence is hard to find.
    let sentences = source(cell).lines().flat_map(|line| line.split_inclusive(". ")).map(str::trim);
    let (same, differing): (Vec<&str>, Vec<&str>) =
        sentences.filter(|it| !it.is_empty()).partition(|it| source(ours).contains(it));
    if !differing.is_empty() && differing.len() <= same.len() {
        let lines = differing.join("\n");
        text += &format!(
            "\n\nOf this, your cell does not have:\n\n{fence}{language}\n{lines}\n{fence}"
        );
    }

    let id = free_id(&format!("new-version-of-{}", id(cell)), taken);
    let mut shown = json!({ "cell_type": "markdown", "id": id, "source": text });
    let note = json!({ "of": cell["id"], "text": text_hash(&shown) });
    shown["metadata"] =
        json!({ "tags": ["private", NEW_VERSION], "pillars": { "new_version": note } });
    shown
}
