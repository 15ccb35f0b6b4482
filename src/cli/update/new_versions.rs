//! The cells that show the new version of a cell which both sides have changed.

use std::collections::BTreeSet;

use pillars_lecture::document::has_tag;
use serde_json::{Value, json};

use super::cell::{NEW_VERSION, by_id, free_id, id, source, text_hash};
use super::finding::{Event, Finding};

/// Puts the new version of each cell in conflict below that cell, in place of the one from an earlier update.
pub fn show(cells: Vec<Value>, theirs: &[Value], findings: &[Finding]) -> Vec<Value> {
    let offered = by_id(theirs);
    let conflicts = BTreeSet::from_iter(findings.iter().filter_map(|finding| match finding {
        Finding::Cell(Event::Conflict, named) => named.id.as_deref(),
        _ => None,
    }));
    let is_conflict = |id: &str| conflicts.contains(id);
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
