//! The blocks of a Markdown cell, as far as they matter for predictions, edits and the borders of cells.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag};
use serde_json::Value;

use super::{part_of, source};
use crate::notebook::document::LINE;

#[derive(Debug, PartialEq, Eq)]
pub enum Block {
    /// A heading of the first or second level.
    Section,
    Subsection,
    /// The paragraphs that begin with these words in bold.
    Predict,
    BreakIt,
    Exercise,
    /// The items of a task list, each with whether it is ticked.
    Tasks(Vec<(bool, String)>),
    Diff(String),
    Other,
}

impl Block {
    pub fn begins_topic(&self) -> bool {
        !matches!(self, Self::Tasks(_) | Self::Diff(_) | Self::Other)
    }
}

/// The blocks that are inside neither another block nor a fold, each with its place.
pub fn blocks(text: &str) -> Vec<(Block, Range<usize>)> {
    let mut found: Vec<(Block, Range<usize>)> = vec![];
    let (mut depth, mut folds, mut item_end) = (0, 0_usize, 0);
    for (event, place) in Parser::new_ext(text, Options::ENABLE_TASKLISTS).into_offset_iter() {
        match (&event, found.last_mut()) {
            (Event::Start(tag), _) if depth == 0 => {
                let block = if folds == 0 { kind(tag, &text[place.clone()]) } else { Block::Other };
                found.push((block, place.clone()));
            }
            (Event::Start(Tag::Item), _) if depth == 1 => item_end = place.end,
            (Event::TaskListMarker(is_ticked), Some((Block::Tasks(items), _))) => {
                let words = Vec::from_iter(text[place.end..item_end].split_whitespace());
                items.push((*is_ticked, words.join(" ")));
            }
            (Event::Text(lines), Some((Block::Diff(diff), _))) => diff.push_str(lines),
            (Event::Html(html) | Event::InlineHtml(html), _) => {
                folds += html.matches("<details").count();
                folds = folds.saturating_sub(html.matches("</details").count());
            }
            _ => {}
        }
        depth += usize::from(matches!(event, Event::Start(_)));
        depth -= usize::from(matches!(event, Event::End(_)));
    }
    found
}

fn kind(tag: &Tag, text: &str) -> Block {
    let leads_with = |words: &str| {
        let rest = text.strip_prefix("**").and_then(|it| it.strip_prefix(words));
        rest.is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
    };
    match tag {
        Tag::Heading { level: HeadingLevel::H1 | HeadingLevel::H2, .. } => Block::Section,
        Tag::Heading { .. } => Block::Subsection,
        Tag::Paragraph if leads_with("Predict") || leads_with("Prediction") => Block::Predict,
        Tag::Paragraph if leads_with("Break it") => Block::BreakIt,
        Tag::Paragraph if leads_with("Exercise") => Block::Exercise,
        Tag::List(_) => Block::Tasks(vec![]),
        Tag::CodeBlock(CodeBlockKind::Fenced(language)) if language.trim() == "diff" => {
            Block::Diff(String::new())
        }
        _ => Block::Other,
    }
}

/// The blocks that follow a paragraph of the kind `lead`, up to the next topic.
pub fn below(lead: &Block, text: &str) -> Vec<(Block, Range<usize>)> {
    let mut is_below = false;
    let mut found = blocks(text);
    found.retain(|(block, _)| {
        is_below = if block.begins_topic() { block == lead } else { is_below };
        is_below && !block.begins_topic()
    });
    found
}

/// Whether a cell has a prediction with a task list, or an edit with a diff that its metadata does not describe by hand.
pub fn has_invitation(cell: &Value) -> bool {
    let text = if cell["cell_type"] == "markdown" { source(cell) } else { "" };
    let has_choices = || {
        let is_list = |it: &(Block, _)| matches!(&it.0, Block::Tasks(items) if !items.is_empty());
        below(&Block::Predict, text).iter().any(is_list)
    };
    let has_diff = || below(&Block::BreakIt, text).iter().any(|it| matches!(it.0, Block::Diff(_)));
    let mut stated = cell["metadata"]["pillars"]["edits"].as_array().into_iter().flatten();
    text.contains("**Predict") && has_choices()
        || text.contains("**Break it") && stated.all(|edit| edit["typed"] == true) && has_diff()
}

pub fn begins_section(cell: &Value) -> bool {
    cell["cell_type"] == "markdown"
        && blocks(source(cell)).first().is_some_and(|(block, _)| *block == Block::Section)
}

/// Begins a new cell at each section, prediction, edit and exercise. The first part keeps the id and the metadata.
pub fn split(cell: &Value) -> Vec<Value> {
    let text = source(cell);
    let begins_cell = |it: &(Block, _)| it.0.begins_topic() && it.0 != Block::Subsection;
    let starts = blocks(text).into_iter().skip(1).filter(begins_cell).map(|(_, place)| place.start);
    let borders = Vec::from_iter([0].into_iter().chain(starts).chain([text.len()]));
    if cell["cell_type"] != "markdown" || borders.len() == 2 {
        return vec![cell.clone()];
    }

    let mut parts = vec![cell.clone()];
    parts[0]["source"] = text[..borders[1]].trim_end().into();
    for &[start, end] in borders[1..].array_windows() {
        let mut part = part_of(cell, text[start..end].trim_end());
        if let Some(first) = cell[LINE].as_u64() {
            part[LINE] = (first + text[..start].matches('\n').count() as u64).into();
        }
        // Only a notebook's cells have ids. In a text, a new section ends a private note.
        if cell["id"].is_null() && begins_section(&part) {
            part["metadata"].as_object_mut().map(|it| it.remove("pillars"));
        }
        if !cell["attachments"].is_null() && source(&part).contains("attachment:") {
            part["attachments"] = cell["attachments"].clone();
        }
        parts.push(part);
    }
    parts
}
