//! Reads a prediction from its task list, and hides its result and the text that explains the result.

use serde_json::{Value, json};

use super::blocks::{Block, Item, below, blocks};
use super::figures;
use crate::cell::Cell;
use crate::markdown::portable::footnotes;
use crate::markdown::{replaced, without_comments};
use crate::numbers::Placeholder;
use crate::private::notes;
use crate::role::{EXPLAINED_ANSWER, Role};
use crate::{Concern, Fault};

pub fn read(cells: &mut [Cell], faults: &mut Vec<Fault>) {
    for at in 0..cells.len() {
        let [cell, after @ ..] = &mut cells[at..] else { continue };
        if !take_questions(cell, faults) {
            continue;
        }

        let is_empty =
            |cell: &Cell| cell.is_markdown() && without_comments(&cell.source).trim().is_empty();
        let mut after = after.iter_mut().filter(|cell| !is_empty(cell));
        let Some(result) = after.next().filter(|it| it.is_code()) else {
            faults.push(Fault::at(
                Concern::Prose,
                cell,
                0,
                "the prediction has no result: put its experiment directly below it",
            ));
            continue;
        };
        result.add_tag("result");
        result.fold_code();
        result.add_tag("hide-output");
        result.set("jupyter", "outputs_hidden", true);
        result.metadata["collapsed"] = json!(true);

        after
            .find(|it| it.is_markdown() && !figures::is_caption(it))
            .into_iter()
            .for_each(fold_explanation);
    }
}

/// Moves the choices from the text into the metadata, since the tick gives the answer away. Returns whether there were any.
fn take_questions(cell: &mut Cell, faults: &mut Vec<Fault>) -> bool {
    // The metadata of a cell is public, so a list in a private note stays in that note.
    let text = cell.markdown();
    let public = &text[..notes::in_prose(text).unwrap_or(text.len())];
    let (mut questions, mut lists) = (vec![], vec![]);

    for (block, place) in
        below(Role::Prediction, public).into_iter().filter(|(block, _)| block.has_choices())
    {
        let Block::List(items) = block else { continue };
        match question(&items) {
            Ok(question) => {
                questions.push(question);
                lists.push((place, String::new()));
            }
            Err((start, sentence)) => faults.push(Fault::at(Concern::Prose, cell, start, sentence)),
        }
    }

    let has_questions = !questions.is_empty();
    if has_questions {
        cell.source = replaced(&cell.source, lists).trim_end().to_owned();
        cell.set_own("questions", questions);
    }
    has_questions
}

fn question(items: &[Item]) -> Result<Value, (usize, String)> {
    if let Some(item) = items.iter().find(|item| item.is_ticked.is_none()) {
        return Err((item.start, "this choice of the prediction has no box: begin it with `- [ ]`, or `- [x]` if it is right".into()));
    }
    let is_unfit = |words: &str| {
        !Placeholder::all(words).is_empty()
            || !footnotes(words).is_empty()
            || notes::in_code(words).is_some()
    };
    if let Some(item) = items.iter().find(|item| is_unfit(&item.words)) {
        return Err((item.start, "a choice cannot have a tied number, a footnote or a note: move that into the explanation".into()));
    }

    let ticked = Vec::from_iter(items.iter().filter(|item| item.is_ticked == Some(true)));
    match ticked[..] {
        [right] if items.len() > 1 => Ok(
            json!({"answer": right.words, "choices": Vec::from_iter(items.iter().map(|it| &it.words))}),
        ),
        _ => {
            let (ticked, all) = (ticked.len(), items.len());
            Err((
                items[0].start,
                format!(
                    "the prediction has {ticked} of its {all} choices ticked: give it several choices, and tick the right one with [x]"
                ),
            ))
        }
    }
}

/// Folds the text up to the next heading, invitation or private note, unless it begins with a fold of the author's own.
fn fold_explanation(cell: &mut Cell) {
    let text = &cell.source;
    let next_topic = blocks(text)
        .into_iter()
        .find(|(block, _)| block.begins_topic())
        .map(|(_, place)| place.start);
    let (explanation, rest) = text
        .split_at(next_topic.into_iter().chain(notes::in_prose(text)).min().unwrap_or(text.len()));

    let shown = without_comments(explanation);
    if !shown.trim().is_empty() && !shown.trim_start().starts_with("<details") {
        let whole = format!(
            "<details><summary>{EXPLAINED_ANSWER}</summary>\n\n{}\n\n</details>\n\n{rest}",
            explanation.trim_end()
        );
        cell.source = whole.trim_end().to_owned();
    }
}
