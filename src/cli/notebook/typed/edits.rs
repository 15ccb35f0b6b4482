//! Reads the edit of a "Break it" from the diff below its paragraph.

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use super::blocks::{Block, below, has_invitation};
use super::{figures, id, is_code, place, source};
use crate::notebook::document::has_tag;

pub fn read(cells: &mut [Value]) -> Result<()> {
    for at in 0..cells.len() {
        if !has_invitation(&cells[at]) {
            continue;
        }
        let mut edits = vec![];
        for (block, _) in below(&Block::BreakIt, source(&cells[at])) {
            let Block::Diff(diff) = block else { continue };
            edits.push(edit(&diff, cells, at).with_context(|| place(&cells[at]))?);
        }
        cells[at]["metadata"]["pillars"]["edits"] = json!(edits);
    }
    Ok(())
}

/// The edit changes the nearest cell above that has its old lines.
fn edit(diff: &str, cells: &[Value], at: usize) -> Result<Value> {
    let (old, new) = (side(diff, '+'), side(diff, '-'));
    ensure!(
        old != new,
        "the diff changes nothing; begin the old lines with - and the new ones with +"
    );
    ensure!(!old.is_empty(), "the diff only adds lines; put an unchanged line before them");

    let has_old = |cell: &Value| is_code(cell) && source(cell).contains(&old);
    let Some(changed) = cells[..at].iter().rposition(has_old) else {
        bail!("no code above the diff has {old:?}; copy the old lines exactly");
    };
    let (name, count) = (id(&cells[changed]), source(&cells[changed]).matches(&old).count());
    ensure!(count == 1, "the cell `{name}` has {old:?} {count} times; add an unchanged line");

    // The reader looks at the figures that the paragraph names, or else at the last experiment above it.
    let named = figures::references(source(&cells[at])).into_iter().map(|(_, label)| label);
    let is_affected =
        |label: &&str| cells[changed..].iter().any(|it| is_code(it) && id(it) == *label);
    let mut runs = Vec::from_iter(named.filter(is_affected));
    runs.dedup();
    if runs.is_empty() {
        let is_shown =
            |it: &&Value| is_code(it) && !has_tag(it, "claims") && !has_tag(it, "exercise");
        runs.push(cells[changed..at].iter().rfind(is_shown).map_or(name, id));
    }
    Ok(json!({"cell": name, "new": new, "old": old, "runs": runs, "typed": true}))
}

/// One side of a diff: the lines that do not begin with the `other` side's sign, without their first column.
fn side(diff: &str, other: char) -> String {
    let lines = diff.lines().filter(|line| !line.starts_with(other));
    let lines = lines.map(|line| line.strip_prefix(['+', '-', ' ']).unwrap_or(line));
    Vec::from_iter(lines).join("\n").trim().to_owned()
}
