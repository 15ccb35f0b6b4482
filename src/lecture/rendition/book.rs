//! A page of the book. Its Markdown cells are cut wherever the book folds something, or adds a form or a switch.
//!
//! In the metadata of each part, `pillars` has:
//!
//! | field | content |
//! |---|---|
//! | `role` | the role of the part's last paragraph |
//! | `fold` | `result` or `answer`, if the part is folded with its neighbours |
//! | `questions` | those that are asked below the part, each with its choices as Markdown in `shown` |
//! | `switches` | the edits that are offered below the part, each with the `record` of its outputs |
//! | `edits` | all edits of the cell, in its first part |
//! | `recorded` | the records of the edits that replace its board by a run |
//! | `loads` | the files that its code loads |
//! | `plays` | `board` or `view`, if its code shows a board or a live view |

use serde_json::{Value, json};

use super::{portable, prepare};
use crate::cell::Cell;
use crate::document::DECK;
use crate::edits::{Record, record_of};
use crate::markdown::paragraphs::{Fold, heading};
use crate::markdown::portable::without_html;
use crate::outputs::placeholder_of;
use crate::role::{EXPLAINED_ANSWER, Passage, Prediction, Role};
use crate::{Public, references};

/// The parts, the page's title in Markdown, and the notebook that it offers for download.
pub fn book_page(public: &Public) -> Value {
    let for_students = public.cells_for_students();
    let cells = portable(public.run.with_numbers(for_students.clone(), &mut vec![]));
    let first = cells
        .iter()
        .find(|cell| cell.is_markdown())
        .and_then(|cell| heading(cell.source.trim_start()));
    let title = first.filter(|(level, _)| *level == 1).map(|(_, words)| words);

    // Nothing is left of a cell whose code is removed.
    let without_outputs = for_students
        .into_iter()
        .filter(|cell| !cell.has_tag("remove-input"))
        .map(|cell| Cell { outputs: vec![], ..cell });
    let mut download = public.notebook(&Vec::from_iter(without_outputs));
    download.forget(DECK);

    json!({
        "title": title,
        "language": public.metadata["language_info"],
        "cells": Value::from_iter(parts(&cells, &public.records).iter().map(Cell::to_json)),
        "download": String::from_utf8_lossy(&download.bytes()),
        "warnings": public.lost_ties,
    })
}

fn parts(cells: &[Cell], records: &[Record]) -> Vec<Cell> {
    let passages = Passage::all(cells);
    let mut folds = vec![None; passages.len()];
    for Prediction { result, answer, end } in Prediction::all(&passages) {
        folds[result].fill(Some("result"));
        // Unless its fold has the explanation, the text after the answer explains it, and is folded with it.
        if let Some(answer) = answer.filter(|at| !passages[*at].text().contains(EXPLAINED_ANSWER)) {
            folds[answer..end].fill(Some("answer"));
        }
    }

    let (mut parts, folded) = (vec![], Vec::from_iter(passages.iter().zip(folds)));
    for of_cell in folded.chunk_by(|one, next| std::ptr::eq(one.0.cell, next.0.cell)) {
        let stay_together = |one: &(&Passage, _), next: &(&Passage, _)| {
            one.1 == next.1
                && !matches!(one.0.role, Role::Prediction | Role::Edit | Role::Answer)
                && next.0.role != Role::Answer
        };
        let mut own = Vec::from_iter(of_cell.chunk_by(stay_together).map(part));
        add_invitations(of_cell[0].0.cell, &mut own, records);
        parts.extend(own);
    }
    parts
}

fn part(passages: &[(&Passage, Option<&str>)]) -> Cell {
    let (&(first, fold), (last, _)) = (&passages[0], passages[passages.len() - 1]);
    let text = &first.cell.source[first.range.start..last.range.end];
    let text = Fold::whole(text)
        .filter(|_| last.role == Role::Answer && fold.is_some())
        .map_or(text, |answer| answer.content);

    let mut part =
        Cell { id: String::new(), source: text.to_owned(), role: last.role, ..first.cell.clone() };
    part.metadata["pillars"] = json!({ "role": last.role.name(), "fold": fold });
    if part.is_code() {
        part.set_own("loads", references::loaded(&first.cell.source));
        part.set_own("plays", part.outputs.iter().find_map(placeholder_of));
        part.outputs.retain(|output| placeholder_of(output).is_none());
    }
    prepare(&mut part);
    part
}

/// What has no paragraph of its own stands at the end of its cell.
fn add_invitations(cell: &Cell, parts: &mut [Cell], records: &[Record]) {
    let place = |role: Role, nth: usize| {
        let own = parts.iter().enumerate().filter(|(_, part)| part.role == role).nth(nth);
        own.map_or(parts.len() - 1, |(at, _)| at)
    };
    let has_switch = |edit: &&Value| {
        edit["runs"].as_array().is_some_and(|it| !it.is_empty()) && edit["record"] != true
    };
    let switches = cell.stated("edits").iter().filter(has_switch).enumerate();
    let switches = Vec::from_iter(switches.map(|(number, edit)| {
        (
            place(Role::Edit, number),
            json!({"edit": edit, "number": number, "record": record_of(edit, records)}),
        )
    }));
    let asked_at = place(Role::Prediction, 0);

    let with_markdown = |question: &Value| {
        let mut question = question.clone();
        if let Some(choices) = question["choices"].as_array() {
            question["shown"] =
                choices.iter().map(|choice| without_html(&crate::yaml::scalar(choice))).collect();
        }
        question
    };
    parts[asked_at]
        .set_own("questions", Value::from_iter(cell.stated("questions").iter().map(with_markdown)));
    for (at, part) in parts.iter_mut().enumerate() {
        part.set_own(
            "switches",
            Value::from_iter(switches.iter().filter(|it| it.0 == at).map(|it| it.1.clone())),
        );
    }
    parts[0].id.clone_from(&cell.id);
    parts[0].set_own("edits", cell.stated("edits"));

    let replacements = cell.stated("edits").iter().filter(|edit| edit["record"] == true);
    let recorded = replacements.filter_map(|edit| record_of(edit, records)).cloned();
    parts[0].set_own("recorded", Value::from_iter(recorded));
}
