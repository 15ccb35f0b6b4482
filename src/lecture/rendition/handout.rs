//! What a lecture has on paper: no folded code, nothing that needs a kernel, and the answers and solutions at the end.

use std::collections::BTreeSet;

use super::{Rendition, warnings, with_choices};
use crate::cell::Cell;
use crate::document::Document;
use crate::markdown::paragraphs::{Fold, heading, headings, places};
use crate::markdown::replaced;
use crate::outputs::{is_board, results};
use crate::private::tags::SOLUTION;
use crate::role::{Passage, Prediction, Role, label};
use crate::{Lecture, Public, Result};

/// This replaces the tag `solution`, which would make the cell private.
const RELEASED: &str = "x-released";
const NEW_PAGE: &str = "<div class=\"pillars-new-page\"></div>";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Solutions {
    /// Neither the solutions nor the answers to predictions are printed.
    Omit,
    /// Those in folds are printed on the last pages.
    End,
    /// So are the cells with the tag `solution`. This handout is only for the lecturer.
    All,
}

pub fn handout(notebook: &Document, solutions: Solutions) -> Result<Rendition> {
    let public = if solutions == Solutions::All {
        with_solutions(notebook)?
    } else {
        Lecture::of(notebook).public()?
    };
    let cells = with_choices(&public);
    let results = results_of_predictions(&cells);

    let mut paper = Paper {
        has_answers: solutions != Solutions::Omit,
        label: "Introduction".into(),
        ..Paper::default()
    };
    let mut is_for_notebook = false;
    for (at, cell) in cells.into_iter().enumerate() {
        // The code below a heading that is only for the notebook, such as an answer sheet, goes with it.
        if cell.is_markdown() {
            is_for_notebook = cell.has_tag("notebook-only") && !headings(&cell.source).is_empty();
        }
        if !is_for_notebook && !cell.has_tag("notebook-only") {
            paper.add(cell, results.contains(&at));
        }
    }
    Ok(Rendition::of(paper.into_cells(), warnings(&public)))
}

fn with_solutions(notebook: &Document) -> Result<Public> {
    let mut cells = Cell::all(
        crate::notation::converted(notebook).unwrap_or_else(|_| notebook.again()).cells(),
    );
    for cell in cells.iter_mut().filter(|cell| cell.has_tag(SOLUTION)) {
        cell.metadata["tags"] = cell
            .tags()
            .map(|tag| if tag.eq_ignore_ascii_case(SOLUTION) { RELEASED } else { tag })
            .collect();
    }
    Ok(Public::of(&Lecture::of(&notebook.with_typed_cells(&cells))))
}

/// The indexes of the cells whose outputs answer a prediction.
fn results_of_predictions(cells: &[Cell]) -> BTreeSet<usize> {
    let passages = Passage::all(cells);
    let below_questions = Prediction::all(&passages)
        .into_iter()
        .flat_map(|it| &passages[it.result])
        .map(|it| it.cell);
    let shown = below_questions.filter(|cell| !results(&cell.outputs).is_empty());
    shown
        .chain(cells.iter().filter(|cell| cell.role == Role::Result))
        .filter_map(|cell| cells.element_offset(cell))
        .collect()
}

#[derive(Default)]
struct Paper {
    has_answers: bool,
    body: Vec<Cell>,
    hints: Vec<Cell>,
    answers: Vec<Cell>,
    solutions: Vec<Cell>,
    /// The label of the present problem, or else the heading above it.
    label: String,
    /// The number of answers so far, and whether the present prediction is one of them.
    answered: usize,
    is_answered: bool,
    /// Whether the cell above was the result of a prediction, so that a caption would give the answer away.
    follows_result: bool,
}

impl Paper {
    fn add(&mut self, mut cell: Cell, is_result: bool) {
        let follows_result = std::mem::replace(&mut self.follows_result, is_result);
        let needs_screen = cell.outputs.iter().any(is_board) && cell.role != Role::Exercise;
        if cell.is_markdown() {
            cell.source = regex!(r#"(?s)<span class="on-screen">.*?</span>"#)
                .replace_all(&cell.source, "")
                .into_owned();
        } else if cell.is_code() {
            cell.outputs =
                if cell.role == Role::Exercise { vec![] } else { results(&cell.outputs) };
            if cell.source.is_empty()
                || (cell.is_folded() || cell.has_tag("claims")) && !cell.has_tag(RELEASED)
            {
                cell.source.clear();
                cell.set("transient", "remove_source", true);
            }
        }

        // A solution in a fold is unfolded below, as every other fold is.
        if cell.has_tag(RELEASED) && !cell.source.starts_with("<details") {
            self.solutions.extend([Cell::prose(format!("### {}", self.label)), cell]);
            return;
        }
        if cell.is_markdown() {
            self.take_from(&mut cell, follows_result);
        }

        let line = needs_screen
            .then(|| Cell::prose("*This experiment is interactive: try it in the notebook.*"));
        let printed = (!cell.source.trim().is_empty() || !cell.outputs.is_empty()).then_some(cell);
        if is_result {
            let pointer = self.begin_answer();
            self.body.extend(pointer.map(Cell::prose));
            self.answers.extend(printed.into_iter().chain(line));
        } else {
            self.body.extend(printed.into_iter().chain(line));
        }
    }

    /// Returns the line that takes the place of the answer, unless the present prediction has one already.
    fn begin_answer(&mut self) -> Option<String> {
        if std::mem::replace(&mut self.is_answered, true) {
            return None;
        }
        self.answered += 1;
        self.answers.push(Cell::prose(format!("### Prediction {}", self.answered)));
        Some(match self.has_answers {
            true => format!(
                "*Check your prediction in the notebook, or under prediction {} on the last pages.*",
                self.answered
            ),
            false => "*Run this experiment in the notebook to check your prediction.*".to_owned(),
        })
    }

    /// Moves the folds of a Markdown cell to the end, and the caption of a result too.
    fn take_from(&mut self, cell: &mut Cell, follows_result: bool) {
        let (text, mut replacements) = (cell.source.clone(), vec![]);
        for (nth, place) in places(&text).into_iter().enumerate() {
            let (paragraph, role) =
                (&text[place.clone()], Role::of_paragraph(&text[place.clone()]));
            self.is_answered &= !matches!(role, Role::Prediction | Role::Heading);
            if let Some(name) = heading(paragraph)
                .map(|it| it.1)
                .or(label(paragraph).filter(|_| role != Role::Caption))
            {
                self.label = name.trim_end_matches('.').to_owned();
            }

            if role == Role::Caption && nth == 0 && follows_result {
                self.answers.push(caption(cell.excerpt(paragraph)));
                let whereabouts =
                    if self.has_answers { "On the last pages" } else { "Not printed" };
                replacements.push((
                    place,
                    format!("**{}** *{whereabouts}.*", label(paragraph).unwrap_or_default()),
                ));
                continue;
            } else if role == Role::Caption && nth == 0 {
                *cell = caption(std::mem::take(cell));
            }
            for fold in Fold::all(paragraph) {
                replacements.push((
                    place.start + fold.range.start..place.start + fold.range.end,
                    self.take_fold(&fold, cell),
                ));
            }
        }
        cell.source = replaced(&text, replacements);
    }

    /// Returns what stays in the place of the fold.
    fn take_fold(&mut self, fold: &Fold, cell: &Cell) -> String {
        let (role, content) = (Role::of_fold(fold.summary), fold.content.trim());
        if role == Role::Answer {
            let pointer = self.begin_answer();
            let gap = if content.starts_with(char::is_alphanumeric) { " " } else { "\n\n" };
            self.answers.push(cell.excerpt(&format!("**The answer.**{gap}{content}")));
            return pointer.unwrap_or_default();
        }

        let moved = cell.excerpt(&format!("### {}\n\n{content}", self.label));
        if role == Role::Hint { &mut self.hints } else { &mut self.solutions }.push(moved);
        if fold.summary.ends_with('?') { fold.summary.to_owned() } else { String::new() }
    }

    fn into_cells(mut self) -> Vec<Cell> {
        let appendices = [
            ("## Hints".to_owned(), self.hints, true),
            (
                format!("{NEW_PAGE}\n\n## Answers to the predictions"),
                self.answers,
                self.has_answers,
            ),
            (format!("{NEW_PAGE}\n\n## Solutions"), self.solutions, self.has_answers),
        ];
        for (title, cells, _) in
            appendices.into_iter().filter(|(_, cells, is_printed)| *is_printed && !cells.is_empty())
        {
            self.body.extend([Cell::prose(title)].into_iter().chain(cells));
        }
        self.body
    }
}

/// By this tag, the style sheet keeps a caption on the page of its figure.
fn caption(mut cell: Cell) -> Cell {
    cell.add_tag("caption");
    cell
}
