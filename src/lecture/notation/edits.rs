//! Reads the edit of a "Break it" from the diff below its paragraph.

use serde_json::{Value, json};

use super::blocks::{Block, below, has_typed_edits};
use super::figures;
use crate::cell::Cell;
use crate::role::Role;
use crate::{Concern, Fault, Result};

pub fn read(cells: &mut [Cell], faults: &mut Vec<Fault>) {
    for at in 0..cells.len() {
        if !has_typed_edits(&cells[at]) {
            continue;
        }
        let mut edits = vec![];
        for (block, place) in below(Role::Edit, &cells[at].source) {
            let Block::Diff(diff) = block else { continue };
            match edit(&diff, cells, at) {
                Ok(edit) => edits.push(edit),
                Err(why) => faults.push(Fault::at(Concern::Prose, &cells[at], place.start, why.0)),
            }
        }
        cells[at].set_own("edits", edits);
    }
}

/// Whether a text has the diff with these two sides.
pub fn has_diff(text: &str, old: &str, new: &str) -> bool {
    let is_it = |(block, _): &(Block, _)| matches!(block, Block::Diff(diff) if side(diff, '+') == old && side(diff, '-') == new);
    below(Role::Edit, text).iter().any(is_it)
}

/// The edit changes the nearest cell above that has its old lines.
fn edit(diff: &str, cells: &[Cell], at: usize) -> Result<Value> {
    let (old, new) = (side(diff, '+'), side(diff, '-'));
    if old == new {
        refuse!("the diff changes nothing; begin the old lines with - and the new ones with +");
    } else if old.is_empty() {
        refuse!("the diff only adds lines; put an unchanged line before them");
    }

    let Some(changed) =
        cells[..at].iter().rposition(|cell| cell.is_code() && cell.source.contains(&old))
    else {
        refuse!("no code above the diff has {old:?}; copy the old lines exactly");
    };
    let (name, count) = (&cells[changed].id, cells[changed].source.matches(&old).count());
    if count != 1 {
        refuse!("the cell `{name}` has {old:?} {count} times; add an unchanged line");
    }

    // The reader looks at the figures that the paragraph names, or else at the last experiment above it.
    let named = figures::references(&cells[at].source).into_iter().map(|(_, label)| label);
    let is_affected =
        |label: &&str| cells[changed..].iter().any(|it| it.is_code() && it.id == *label);
    let mut runs = Vec::from_iter(named.filter(is_affected));
    runs.dedup();
    if runs.is_empty() {
        let is_shown = |it: &&Cell| it.is_code() && !it.has_any_tag(&["claims", "exercise"]);
        runs.push(cells[changed..at].iter().rfind(is_shown).map_or(name, |cell| &cell.id));
    }
    Ok(json!({"cell": name, "new": new, "old": old, "runs": runs, "typed": true}))
}

/// One side of a diff: the lines that do not begin with the `other` side's sign, without their first column.
fn side(diff: &str, other: char) -> String {
    let lines = diff.lines().filter(|line| !line.starts_with(other));
    let lines = lines.map(|line| line.trim_prefix(['+', '-', ' ']));
    Vec::from_iter(lines).join("\n").trim().to_owned()
}
