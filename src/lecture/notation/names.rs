//! Gives ids to the cells without a label. Decks and links rely on a cell keeping its id.

use std::collections::BTreeSet;

use super::blocks::blocks;
use crate::align::{Evidence, Features, Kind, align, is_made_up};
use crate::cell::Cell;
use crate::markdown::without_comments;
use crate::private::parts::note_in;
use crate::role::EXPLAINED_ANSWER;
use crate::{Concern, Fault, ties};

const WORDS_IN_NAME: usize = 3;
const LONGEST_NAME: usize = 40;

/// Gives the `typed` cells the ids of the `earlier` cells that they continue. `draft` is a conversion of the typed cells.
pub fn inherit(typed: &mut [Cell], draft: &[Cell], earlier: &[Cell]) {
    let is_typed = |cell: &&Cell| cell.own("figure").is_null() && cell.own("solves").is_null();
    let (old, new) = (
        Vec::from_iter(earlier.iter().filter(is_typed)),
        Vec::from_iter(draft.iter().filter(is_typed)),
    );
    let [old_texts, new_texts] =
        [&old, &new].map(|cells| Vec::from_iter(cells.iter().map(|cell| [own_words(cell)])));

    let predecessors = if old_texts == new_texts {
        (0..new.len()).map(Some).collect()
    } else {
        let found = align(&features(&old, &old_texts), &features(&new, &new_texts), &[]);
        let is_recognised = |old: &usize| {
            found.successors[*old].is_some_and(|(_, evidence)| evidence != Evidence::Place)
        };
        Vec::from_iter(found.predecessors.iter().map(|old| old.filter(is_recognised)))
    };

    let mut taken = BTreeSet::from_iter(typed.iter().map(|cell| cell.id.clone()));
    for (cell, predecessor) in new.iter().zip(predecessors) {
        let Some(old) = predecessor.map(|at| old[at]).filter(|old| old.cell_type == cell.cell_type)
        else {
            continue;
        };
        // nbstripout numbers the cells by their places.
        if typed[cell.index].id.is_empty() && !is_made_up(&old.id) && taken.insert(old.id.clone()) {
            typed[cell.index].id.clone_from(&old.id);
        }
    }
}

fn features<'a>(cells: &[&'a Cell], texts: &'a [[String; 1]]) -> Vec<Features<'a>> {
    let of_cell = |(cell, text): (&&'a Cell, &'a [String; 1])| Features {
        id: if cell.own("labelled") == true || cell.own("role").is_null() { &cell.id } else { "" },
        is_id_generated: false,
        kind: match (cell.is_code(), cell.has_tag("exercise")) {
            (false, _) => Kind::Markdown,
            (true, true) => Kind::Answer,
            (true, false) => Kind::Other,
        },
        hashes: text,
        text: &text[0],
    };
    cells.iter().zip(texts).map(of_cell).collect()
}

/// The text of a converted cell with its choices, and without the ids, the numbers and the markup that we have put into it.
fn own_words(cell: &Cell) -> String {
    if cell.is_code() {
        return cell.source.clone();
    }
    let text = ties::as_words(&cell.source).replace(EXPLAINED_ANSWER, "");
    let text = regex!(r"<sup>.*?</sup>|\[Figure \d+\]\(#cell-id=|</?(details|summary|span)>")
        .replace_all(&text, " ");
    cell.stated("questions")
        .iter()
        .fold(text.into_owned(), |text, question| format!("{text} {}", question["choices"]))
}

/// Names the cells that have no id yet. None gets the id of an `earlier` cell that was removed.
pub fn give(cells: &mut [Cell], earlier: &[Cell], faults: &mut Vec<Fault>) {
    let mut taken = BTreeSet::new();
    for cell in cells.iter_mut().filter(|cell| !cell.id.is_empty()) {
        if !taken.insert(cell.id.clone()) {
            faults.push(Fault::at(
                Concern::Prose,
                cell,
                0,
                format!("two cells have the label `{}`: rename one", cell.id),
            ));
            cell.id.clear();
        }
    }
    taken.extend(earlier.iter().map(|cell| cell.id.clone()));

    let mut previous = "start".to_owned();
    for cell in cells {
        // Another cell may be named after one of these. Tags or a comment could make any other one private.
        let has_label = cell.own("labelled") == true || !cell.id.is_empty() && earlier.is_empty();
        let is_landmark = cell.metadata["tags"].is_null() && (!cell.is_code() || has_label);
        if cell.id.is_empty() {
            let mut name = if may_tell(cell) {
                format!("after-{}", previous.trim_start_matches("after-"))
            } else {
                first_words(cell)
            };
            name.truncate(LONGEST_NAME);
            cell.id = free(&name, |id| taken.insert(id.to_owned()));
        }
        if is_landmark {
            previous.clone_from(&cell.id);
        }
    }
}

/// The name itself, or else with the first number that makes it free.
pub fn free(name: &str, mut is_free: impl FnMut(&str) -> bool) -> String {
    let numbered = (2..).map(|number| format!("{}-{number}", &name[..name.len().min(60)]));
    [name.to_owned()].into_iter().chain(numbered).find(|id| is_free(id)).unwrap_or_default()
}

/// Whether the first words of a cell could give away a result or withheld code, since an id is public.
fn may_tell(cell: &Cell) -> bool {
    match cell.is_code() {
        true => cell.has_any_tag(&["claims", "remove-input"]),
        false => !blocks(&cell.source).first().is_some_and(|(block, _)| block.begins_topic()),
    }
}

/// A name from the first line only, because a solution may follow it.
fn first_words(cell: &Cell) -> String {
    let before_note =
        &cell.source[..note_in(cell).filter(|start| *start > 0).unwrap_or(cell.source.len())];
    let text = if cell.is_code() { before_note.to_owned() } else { without_comments(before_note) };
    let line = text.trim_start_matches('\n').lines().next().unwrap_or_default().to_lowercase();

    let words = line.split(|c: char| !c.is_ascii_alphabetic()).filter(|word| !word.is_empty());
    let name = Vec::from_iter(words.take(WORDS_IN_NAME)).join("-");
    if name.is_empty() { "text".to_owned() } else { name }
}
