//! The blocks of a Markdown cell, as far as they matter for predictions, edits and the borders of cells.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Tag};

use super::part_of;
use crate::cell::Cell;
use crate::markdown::{Zones, blanked, on_one_line, parser};
use crate::role::{Role, is_numbered};

#[derive(Debug, PartialEq, Eq)]
pub enum Block {
    /// A heading of the first or second level.
    Section,
    Subsection,
    /// The paragraph with which a prediction, an edit or an exercise begins.
    Invitation(Role),
    List(Vec<Item>),
    Diff(String),
    Other,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Item {
    pub start: usize,
    /// `None` if the item has no box.
    pub is_ticked: Option<bool>,
    pub words: String,
}

impl Block {
    pub fn begins_topic(&self) -> bool {
        matches!(self, Self::Section | Self::Subsection | Self::Invitation(_))
    }

    /// Whether this is a task list, or a list that was meant to be one.
    pub fn has_choices(&self) -> bool {
        let has_box = |item: &Item| {
            item.is_ticked.is_some()
                || regex!(r"^\S+ [\[(] *\S? *[\])]([^(]|$)").is_match(&item.words)
        };
        matches!(self, Self::List(items) if items.iter().any(has_box))
    }
}

/// The blocks that are inside neither another block, a comment nor a fold, each with its place.
pub fn blocks(text: &str) -> Vec<(Block, Range<usize>)> {
    let text = &blanked(text, &Zones::of(text).comments, ' ');
    let mut found: Vec<(Block, Range<usize>)> = vec![];
    let (mut depth, mut folds, mut item_end) = (0, 0_usize, 0);

    for (event, place) in parser(text).into_offset_iter() {
        match (&event, found.last_mut()) {
            (Event::Start(tag), _) if depth == 0 => {
                found.push((
                    if folds == 0 { kind(tag, &text[place.clone()]) } else { Block::Other },
                    place.clone(),
                ));
            }
            (Event::Start(Tag::Item), Some((Block::List(items), _))) if depth == 1 => {
                item_end = place.end;
                items.push(Item {
                    start: place.start,
                    is_ticked: None,
                    words: on_one_line(&text[place]),
                });
            }
            (Event::TaskListMarker(is_ticked), Some((Block::List(items), _))) => {
                if let Some(item) = items.last_mut().filter(|item| item.is_ticked.is_none()) {
                    (item.is_ticked, item.words) =
                        (Some(*is_ticked), on_one_line(&text[place.end..item_end]));
                }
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
    match tag {
        Tag::Heading { level: HeadingLevel::H1 | HeadingLevel::H2, .. } => Block::Section,
        Tag::Heading { .. } => Block::Subsection,
        Tag::Paragraph => match Role::of_paragraph(text) {
            Role::Task if is_numbered(text) => Block::Other,
            role if role.is_invitation() => Block::Invitation(role),
            _ => Block::Other,
        },
        Tag::List(_) => Block::List(vec![]),
        Tag::CodeBlock(CodeBlockKind::Fenced(language)) if language.trim() == "diff" => {
            Block::Diff(String::new())
        }
        _ => Block::Other,
    }
}

/// The blocks that follow a paragraph with this role, up to the next topic.
pub fn below(role: Role, text: &str) -> Vec<(Block, Range<usize>)> {
    let mut is_below = false;
    let mut found = blocks(text);
    found.retain(|(block, _)| {
        is_below = if block.begins_topic() { *block == Block::Invitation(role) } else { is_below };
        is_below && !block.begins_topic()
    });
    found
}

/// Whether a cell has a prediction with a task list, or an edit with a diff that its metadata does not describe by hand.
pub fn has_invitation(cell: &Cell) -> bool {
    let text = cell.markdown();
    let has_ticks = |(block, _): &(Block, _)| matches!(block, Block::List(items) if items.iter().any(|it| it.is_ticked.is_some()));
    let may_have_boxes = ["[ ]", "[x]", "[X]"].iter().any(|it| text.contains(it));
    may_have_boxes && below(Role::Prediction, text).iter().any(has_ticks) || has_typed_edits(cell)
}

pub fn has_typed_edits(cell: &Cell) -> bool {
    let text = cell.markdown();
    text.contains("diff")
        && cell.stated("edits").iter().all(|edit| edit["typed"] == true)
        && below(Role::Edit, text).iter().any(|(block, _)| matches!(block, Block::Diff(_)))
}

pub fn begins_section(cell: &Cell) -> bool {
    blocks(cell.markdown()).first().is_some_and(|(block, _)| *block == Block::Section)
}

/// Begins a new cell at each section, prediction, edit and exercise. The first part keeps the id and the metadata.
pub fn split(cell: Cell, is_text: bool) -> Vec<Cell> {
    let text = cell.markdown();
    let begins_cell = |(block, _): &(Block, _)| block.begins_topic() && *block != Block::Subsection;
    let starts = blocks(text).into_iter().skip(1).filter(begins_cell).map(|(_, place)| place.start);
    let borders = Vec::from_iter(starts.chain([text.len()]));
    if borders.len() == 1 {
        return vec![cell];
    }

    let mut parts = vec![Cell { source: text[..borders[0]].trim_end().into(), ..cell.clone() }];
    let mut line = text[..borders[0]].matches('\n').count();
    for &[start, end] in borders.array_windows() {
        let mut part = part_of(&cell, text[start..end].trim_end());
        let length = text[start..end].matches('\n').count();
        part.lines = cell.lines.iter().skip(line).take(length + 1).copied().collect();
        line += length;

        // In a text, a new section ends a private note.
        if is_text && begins_section(&part) {
            part.take_own("continues");
        }
        parts.push(part);
    }
    parts
}
