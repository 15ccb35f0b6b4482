//! Cuts the cells of a lecture into parts, and decides who may see each one.

use percent_encoding::percent_decode_str;
use serde_json::{Value, json};

use super::{notes, tags};
use crate::cell::{Audience, Cell};
use crate::markdown::{self, fences, heading_levels, replaced, without_comments};
use crate::outputs::plain;
use crate::rust;

/// A private note that may go on in the next cell.
#[derive(Clone, Copy)]
struct OpenNote {
    level: usize,
    /// Whether it takes the cells below it even if they are cells in their own right.
    takes_all: bool,
}

/// The parts in their order. `warnings` gets a sentence wherever more may be hidden than the author has meant.
///
/// The public parts still have their comments, and the notes in their listings: [`finished`] removes those.
pub fn separated(cells: &[Cell], warnings: &mut Vec<String>) -> Vec<Cell> {
    let (mut parts, mut open) = (vec![], None::<OpenNote>);
    for cell in cells {
        open = open.and_then(|note| continued(note, cell));
        if tags::withhold(cell) {
            parts.push(private_part(cell, 0));
            continue;
        }
        if open.is_some() {
            let cure = "if it is public, give it a heading of the note's level";
            warnings.extend((!cell.continues()).then(|| {
                format!(
                    "{} follows the heading of a private note, and is left out; {cure}",
                    cell.name()
                )
            }));
            parts.push(private_part(cell, 0));
            continue;
        }

        let Some(start) = note_in(cell) else {
            parts.extend(without_removed(public_part(cell, &cell.source)));
            continue;
        };
        let note = &cell.source[start..];
        if cell.is_code() || !notes::is_usual(note) || regex!(r"\n##? ").is_match(note.trim_start())
        {
            // The sentence does not quote the note, because the log of a workflow may be public.
            let (name, line) = (cell.name(), cell.source[..start].matches('\n').count() + 1);
            warnings.push(format!(
                "{name} is left out from its line {line} on, as a private note; if that is wrong, use other words, or move the note to a cell of its own"
            ));
        }
        // A heading with nothing below it announces the cells that follow.
        open = (!cell.is_code()).then(|| OpenNote {
            level: notes::level(&cell.source, start),
            takes_all: notes::is_only_label(note),
        });
        parts.extend(divided(cell, start));
    }
    parts
}

pub fn note_in(cell: &Cell) -> Option<usize> {
    if cell.is_code() { notes::in_code(&cell.source) } else { notes::in_prose(&cell.source) }
}

/// The note, if the cell belongs to it. A note extends over its subsections.
fn continued(note: OpenNote, cell: &Cell) -> Option<OpenNote> {
    let text = without_comments(cell.markdown());
    let heading =
        heading_levels(&text).first().copied().filter(|(at, _)| text[..*at].trim().is_empty());
    match heading {
        _ if cell.continues() => Some(note),
        Some((_, level)) => (level > note.level).then_some(OpenNote { takes_all: true, ..note }),
        None => note.takes_all.then_some(note),
    }
}

fn public_part(cell: &Cell, source: &str) -> Cell {
    Cell { source: source.to_owned(), audience: Audience::Students, ..cell.clone() }
}

fn private_part(cell: &Cell, start: usize) -> Cell {
    let source = cell.source[start..].to_owned();
    Cell {
        id: String::new(),
        source,
        metadata: json!({}),
        audience: Audience::Lecturer,
        ..cell.clone()
    }
}

/// The part of a cell before its note, unless that is empty, and then the note.
fn divided(cell: &Cell, start: usize) -> Vec<Cell> {
    let mut note = private_part(cell, start);
    let mut kept = match cell.is_code() {
        true => public_part(cell, cell.source[..start].trim_end()),
        false => public_part(cell, &closed(&cell.source[..start])),
    };
    if kept.source.trim().is_empty() {
        return vec![private_part(cell, 0)];
    }

    // If the note has code, the outputs may be that code's.
    if rust::has_code(&note.source) { &mut kept } else { &mut note }.outputs.clear();
    // A message of the compiler quotes whole lines, with their comments.
    let first_line = note.source.trim().lines().next().unwrap_or_default().trim().to_owned();
    let quotes_note = |output: &Value| {
        let traceback =
            output["traceback"].as_array().into_iter().flatten().filter_map(Value::as_str);
        traceback.chain([plain(output)]).any(|text| text.contains(&first_line))
    };
    kept.outputs.retain(|output| !quotes_note(output));

    without_removed(kept).into_iter().chain([note]).collect()
}

/// A public cell without the code and the outputs that its tags remove, and then these as a private part.
fn without_removed(mut cell: Cell) -> Vec<Cell> {
    if !cell.is_code() || !cell.has_tag("remove-input") && !cell.has_any_tag(&tags::OUTPUTS) {
        return vec![cell];
    }
    let kept_length = if cell.has_tag("remove-input") { 0 } else { cell.source.len() };
    let mut removed = private_part(&cell, kept_length);

    let is_removed = |output: &Value| {
        // An error quotes the code in which it arose.
        let quotes_code = kept_length == 0 && output["output_type"] == "error";
        quotes_code
            || cell.has_tag("remove-output")
            || cell.has_tag(&format!("remove-{}", output["name"].as_str().unwrap_or_default()))
    };
    (removed.outputs, cell.outputs) = cell.outputs.iter().cloned().partition(is_removed);
    cell.source.truncate(kept_length);
    vec![cell, removed]
}

/// The text before a note, with the elements closed in which the note stood. Left open, one would swallow the whole page.
fn closed(before_note: &str) -> String {
    let empty_containers = regex!(
        r"(?i)(?:\s|<!--|<(?:details|summary|div|blockquote|section|aside|h\d|p)\b[^>]*>)*$"
    );
    let mut kept = empty_containers.replace(before_note, "").into_owned();
    if kept.rfind("<!--") > kept.rfind("-->") {
        kept += " -->";
    }

    let prose = markdown::Zones::of(&kept).outside_code(&kept);
    let mut unclosed = vec![];
    for tag in regex!(r"(?i)<(/?)(details|div|blockquote|section|aside|table|ul|ol)\b[^>]*>")
        .captures_iter(&prose)
    {
        match &tag[1] {
            "" => unclosed.push(format!("\n\n</{}>", &tag[2])),
            _ => _ = unclosed.pop(),
        }
    }
    unclosed.reverse();
    kept + &unclosed.concat()
}

/// Removes the comments and the notes in listings from the public parts, and the pictures that only these had.
pub fn finished(parts: Vec<Cell>, cells: &[Cell]) -> Vec<Cell> {
    let starter_of = |solution: &Cell| {
        parts.iter().find(|it| it.is_public() && *solution.own("solves") == it.id)
    };
    let starters = Vec::from_iter(
        parts.iter().map(|part| starter_of(part).map(|it| it.source.clone()).unwrap_or_default()),
    );

    let mut finished = vec![];
    for (mut part, starter) in parts.into_iter().zip(starters) {
        if part.is_public() && !part.is_code() {
            let text = without_hidden(&part.source, &starter);
            if text != part.source && text.trim().is_empty() {
                continue;
            }
            part.source = text;
        }
        if part.is_public() && part.source != cells[part.index].source {
            drop_unused_pictures(&mut part);
        }
        finished.push(part);
    }
    finished
}

fn drop_unused_pictures(cell: &mut Cell) {
    let decoded = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
    let shown = decoded(&cell.source);
    if let Some(pictures) = cell.other.get_mut("attachments").and_then(Value::as_object_mut) {
        pictures.retain(|name, _| shown.contains(&format!("attachment:{}", decoded(name))));
    }
}

/// What is public of Markdown that is not a cell: of a file, or of the text of a slide.
pub fn public_text(text: &str) -> String {
    without_hidden(
        &notes::in_prose(text).map_or_else(|| text.to_owned(), |start| closed(&text[..start])),
        "",
    )
}

/// As in a cell, a note in a listing lasts until the end of the code. The lines with which a solution and its public `starter`
/// both end are no secret, so they stay.
pub fn without_hidden(text: &str, starter: &str) -> String {
    let uncommented = without_comments(text);
    let text =
        if uncommented == text { text } else { uncommented.trim_start_matches('\n').trim_end() };

    let mut notes = vec![];
    for fence in fences(text) {
        let code = &text[fence.inside.clone()];
        let start = match fence.language().as_str() {
            "markdown" | "md" => None,
            "" | "text" => notes::first_among(code, rust::Tokens::of(code).comments),
            _ => notes::in_code(code),
        };
        let Some(start) = start else { continue };

        let shared = code[start..]
            .lines()
            .rev()
            .zip(starter.lines().rev())
            .take_while(|(own, other)| own == other);
        let ending: String =
            Vec::from_iter(shared).into_iter().rev().map(|(line, _)| format!("{line}\n")).collect();
        let kept = code[..start].trim_end().len();
        notes.push((
            fence.inside.start + kept..fence.inside.end,
            format!("{}{ending}", if kept == 0 { "" } else { "\n" }),
        ));
    }
    replaced(text, notes)
}
