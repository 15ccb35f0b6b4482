//! Chooses the slides of a lecture that has none: its figures, rules, questions and short code.

use serde_json::Value;

use crate::cell::{Audience, Cell, SlideType};
use crate::deck::content::{choice_lists, has_choices};
use crate::edits::{Record, record_of};
use crate::markdown::paragraphs::{Fold, heading, headings, paragraphs};
use crate::markdown::portable::{as_html, without_html};
use crate::outputs::results;
use crate::role::{Role, is_numbered};

const MOST_LINES: usize = 40;
const MOST_LINES_ABOVE_FIGURE: usize = 3;
const PLUMBING: [&str; 6] = ["exercise", "parameters", "model", "experiment", "look", "claims"];

/// A paragraph that is on no slide, unless nothing else introduces its section.
const PROSE: &str = "prose";

/// Takes the cells below one heading apart, and gives each part a type. A cell that has a type keeps it.
///
/// `cells` are those of the whole lecture, and `records` the outputs of its edits.
pub fn with_types(section: &[Cell], cells: &[Cell], records: &[Record]) -> Vec<Cell> {
    let (mut parts, mut answer) = (vec![], None);
    for cell in section {
        answer = right_choice(cell).or(answer);
        if cell.slide_type().is_some() {
            parts.push(cell.clone());
            continue;
        }
        let own = if cell.is_code() {
            code_parts(cell)
        } else {
            text_parts(cell, answer.as_deref(), records)
        };
        parts.extend(own.into_iter().map(|part| Cell { audience: Audience::Students, ..part }));
    }

    // The audience cannot make a prediction without knowing the system, which the first paragraph introduces.
    let is_opening =
        section.iter().any(|cell| headings(cell.markdown()).iter().any(|(level, _)| *level == 1));
    let introduces = if is_opening { cells } else { section }
        .iter()
        .any(|cell| cell.continues() && has_choices(cell));
    // A section of prose alone is represented by its first paragraph too.
    let is_only_prose =
        !is_opening && parts.iter().all(|part| part.slide_type() != Some(SlideType::Subslide));
    if let Some(first) =
        parts.iter_mut().find(|part| part.has_tag(PROSE)).filter(|_| introduces || is_only_prose)
    {
        *first = std::mem::take(first).with_slide_type(SlideType::Subslide);
    }
    parts
}

/// The answer to a typed prediction, with its letter.
fn right_choice(cell: &Cell) -> Option<String> {
    let [question] = cell.stated("questions") else { return None };
    let mut lettered = ('A'..).zip(question["choices"].as_array().filter(|_| cell.continues())?);
    let (letter, answer) = lettered.find(|(_, choice)| **choice == question["answer"])?;
    Some(format!("**{letter}.** {}", without_html(&crate::yaml::scalar(answer))))
}

fn code_parts(cell: &Cell) -> Vec<Cell> {
    let length = cell.source.lines().count();
    let is_lesson = cell.has_any_tag(&["algorithm", "example"]) || !cell.has_any_tag(&PLUMBING);
    let is_shown = is_lesson && !cell.is_folded() && (1..=MOST_LINES).contains(&length);
    let code = Cell { metadata: cell.metadata.clone(), ..Cell::code(&cell.source) };
    let mut parts =
        vec![code.with_slide_type(if is_shown { SlideType::Subslide } else { SlideType::Notes })];

    // The outputs of an exercise only say that it is not solved yet.
    for (at, output) in
        results(&cell.outputs).into_iter().filter(|_| cell.role != Role::Exercise).enumerate()
    {
        let has_room = at == 0 && length <= MOST_LINES_ABOVE_FIGURE;
        let is_text = output["data"]
            .as_object()
            .is_none_or(|data| data.keys().all(|kind| kind == "text/plain"));
        let slide_type =
            if is_shown && (has_room || is_text) { SlideType::Joined } else { SlideType::Subslide };
        parts.push(Cell::showing(vec![output]).with_slide_type(slide_type));
    }
    parts
}

fn text_parts(cell: &Cell, answer: Option<&str>, records: &[Record]) -> Vec<Cell> {
    if !cell.own("figure").is_null() {
        return vec![cell.excerpt(&cell.source).with_slide_type(SlideType::Joined)];
    }
    let texts = sentences_joined(paragraphs(&cell.source))
        .into_iter()
        .filter(|text| Role::of_paragraph(text) != Role::Byline);
    let (sources, texts): (Vec<String>, Vec<String>) =
        texts.partition(|text| Role::of_paragraph(text) == Role::Footnote);
    let is_problem =
        texts.iter().any(|text| matches!(Role::of_paragraph(text), Role::Hint | Role::Solution));

    let mut parts = vec![];
    for text in &texts {
        let (role, mut part) =
            (Role::of_paragraph(text), cell.excerpt(text).with_slide_type(SlideType::Notes));
        if let Some(fold) = Fold::whole(text).filter(|_| role == Role::Answer) {
            let said = ["**The answer**"]
                .into_iter()
                .chain(answer)
                .chain(paragraphs(fold.content).into_iter().take(1));
            parts.push(
                cell.excerpt(&Vec::from_iter(said).join("\n\n"))
                    .with_slide_type(SlideType::Subslide),
            );
        } else if is_typed_edit(text) || !is_problem && is_shown(text) {
            part = part.with_slide_type(SlideType::Subslide);
        } else if !is_problem && role != Role::Heading {
            part.add_tag(PROSE);
        }
        parts.push(part);

        if role == Role::Prediction && !is_problem {
            parts.extend(choice_lists(cell, as_html).into_iter().map(Cell::prose));
        }
        if is_typed_edit(text) {
            parts.extend(effects(cell, records));
        }
    }
    if !sources.is_empty() {
        parts.push(
            Cell::prose(format!("**Sources**\n\n{}", sources.join("\n\n")))
                .with_slide_type(SlideType::Subslide),
        );
    }
    parts
}

/// A list, a table, a quotation, fenced code, a labelled rule, a prediction or an exercise; or a picture or a formula.
fn is_shown(text: &str) -> bool {
    let has_role = match Role::of_paragraph(text) {
        Role::Statement | Role::Prediction => true,
        Role::Task => !is_numbered(text),
        _ => false,
    };
    let has_figure =
        ["![", "<img", "<svg", "<table", "$$", "\\begin{"].iter().any(|sign| text.contains(sign));
    has_role || has_figure || regex!(r"^\s*([-*+] |\d+\. |\||>|```)").is_match(text)
}

fn is_typed_edit(text: &str) -> bool {
    text.contains("\n```diff") && Role::of_paragraph(text) == Role::Edit
}

/// A slide for each figure that the cell's edits give, or else for what they print.
fn effects(cell: &Cell, records: &[Record]) -> Vec<Cell> {
    let mut parts = vec![];
    for record in cell.stated("edits").iter().filter_map(|edit| record_of(edit, records)) {
        let runs = record["cells"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|run| run["outputs"].as_array());
        let mut outputs: Vec<Value> = runs.flat_map(|outputs| results(outputs)).collect();
        if outputs.iter().any(|output| output["data"].is_object()) {
            outputs.retain(|output| output["data"].is_object());
        }
        for output in outputs {
            parts.push(Cell::prose("**After the change**").with_slide_type(SlideType::Subslide));
            parts.push(Cell::showing(vec![output]).with_slide_type(SlideType::Joined));
        }
    }
    parts
}

/// Joins a formula or a list with the sentence that runs into it, and with the rest of that sentence.
fn sentences_joined(texts: Vec<&str>) -> Vec<String> {
    let mut joined: Vec<String> = vec![];
    for text in texts {
        let belongs_to = |before: &&mut String| {
            let runs_into = before.ends_with(|c: char| c.is_alphanumeric() || "_:,".contains(c))
                && is_shown(text)
                && !text.starts_with("<details");
            let is_its_diff =
                text.starts_with("```") && is_typed_edit(&format!("{before}\n\n{text}"));
            heading(before).is_none()
                && (runs_into
                    || is_its_diff
                    || before.ends_with("$$") && text.starts_with(char::is_lowercase))
        };
        match joined.last_mut().filter(belongs_to) {
            Some(before) => before.extend(["\n\n", text]),
            None => joined.push(text.to_owned()),
        }
    }
    joined
}
