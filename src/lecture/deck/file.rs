//! A deck as Markdown: a heading for each slide, its settings in a fenced block, and then its text.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};

use super::settings::add_line;
use crate::Result;
use crate::markdown::on_one_line;
use crate::markdown::paragraphs::{heading, listings};
use crate::private::slips::is_hiding_option;
use crate::private::{notes, parts, tags};
use crate::yaml::{self, FrontMatter};

/// The keys of the front matter that the title slide shows. All but the first are its byline.
pub const TITLE_KEYS: [&str; 5] = ["title", "subtitle", "course", "lecturer", "date"];

pub struct Deck {
    pub front_matter: BTreeMap<String, String>,
    pub front_lines: Vec<String>,
    pub entries: Vec<Entry>,
    pub blocks: Vec<Block>,
}

/// A written slide, whose `keys` have the form that they have in a cell's metadata.
#[derive(Default)]
pub struct Entry {
    pub keys: Value,
    pub place: String,
    pub opens_column: bool,
    /// The line of its heading, if it stands in a file.
    pub line: Option<usize>,
    /// The id of the cell at which it stands.
    pub at: Option<String>,
    pub notes: String,
    pub private_notes: String,
    pub mistakes: Vec<String>,
    text: String,
    has_settings: bool,
}

/// A line without its comments, or a whole fenced block.
pub struct Block {
    pub text: String,
    /// The index of its entry.
    pub slide: Option<usize>,
    pub section: Section,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Section {
    Text,
    /// For the speaker.
    Notes,
    /// With the level of its heading.
    Private(usize),
}

impl Deck {
    pub fn parse(text: &str, file: &Path) -> Result<Self> {
        let mut lines = Vec::from_iter(text.lines());
        let mut deck = Self {
            front_matter: BTreeMap::new(),
            front_lines: vec![],
            entries: vec![],
            blocks: vec![],
        };
        if let Some(front) = FrontMatter::of(&lines) {
            deck.read_front_matter(&front, file)?;
            lines[..front.end].fill("");
        }

        let (mut slide, mut section) = (None, Section::Text);
        for (number, text) in blocks_of(&lines, file)? {
            let marker = marker(&text);
            let level = heading(text.trim()).map(|it| it.0).filter(|_| marker.is_none());
            // A section of private notes takes its slides with it.
            let is_in_private_section = section == Section::Private(1) && level != Some(1);
            section = match (marker, section) {
                _ if is_in_private_section => section,
                (Some(Marker::Notes(level)), Section::Private(above)) if level > above => section,
                (Some(Marker::Notes(_)), _) => Section::Notes,
                (Some(Marker::Private(level) | Marker::Slip(level)), Section::Private(above)) => {
                    Section::Private(level.min(above))
                }
                (Some(Marker::Private(level) | Marker::Slip(level)), _) => Section::Private(level),
                _ if level.is_some_and(|level| level <= 2) => Section::Text,
                _ => section,
            };

            match level.filter(|_| !is_in_private_section) {
                Some(1) => slide = None,
                Some(2) => {
                    let keys = json!({ "title": heading(text.trim()).map(|it| it.1) });
                    let place = format!("the slide in line {number} of {}", file.display());
                    deck.entries.push(Entry {
                        keys,
                        place,
                        opens_column: slide.is_none(),
                        line: Some(number),
                        ..Entry::default()
                    });
                    slide = Some(deck.entries.len() - 1);
                }
                _ => match slide {
                    Some(slide) => deck.entries[slide].add(
                        &text,
                        marker,
                        section,
                        deck.blocks.last().map(|it| it.section),
                    ),
                    None if section == Section::Private(1)
                        || text.trim().is_empty()
                        || is_rule(&text) => {}
                    None => refuse!(
                        "{}, line {number}: this text is on no slide; put `## A statement` above it",
                        file.display()
                    ),
                },
            }
            let text = if text.contains('\n') { parts::without_hidden(&text, "") } else { text };
            deck.blocks.push(Block { text, slide, section });
        }
        deck.entries.iter_mut().for_each(Entry::finish);
        Ok(deck)
    }

    fn read_front_matter(&mut self, front: &FrontMatter, file: &Path) -> Result<()> {
        let text = front.lines.join("\n");
        self.front_lines = text[..notes::in_prose(&text).unwrap_or(text.len())]
            .lines()
            .map(str::to_owned)
            .collect();

        for entry in yaml::entries(self.front_lines.iter().map(String::as_str))
            .into_iter()
            .filter(|it| !it.key.is_empty())
        {
            let key = entry.key.to_lowercase();
            if is_hiding_option(&key, &entry.written) {
                let (file, line) = (file.display(), front.start + entry.line + 1);
                refuse!(
                    "{file}, line {line}: Pillars does not read `{key}`; to keep the deck back, list it in .pillarsignore"
                );
            }
            self.front_matter.insert(
                key,
                yaml::words(&entry.written).unwrap_or_else(|_| on_one_line(&entry.written)),
            );
        }
        if let Some(author) = self.front_matter.remove("author") {
            self.front_matter.entry("lecturer".into()).or_insert(author);
        }
        Ok(())
    }

    /// Whether the lecturer has asked for her speaker's notes to be published.
    pub fn has_public_notes(&self) -> bool {
        self.front_matter.get("notes").is_some_and(|it| it == "public")
    }
}

/// A line with which notes begin, with the level of its heading.
#[derive(Clone, Copy)]
enum Marker {
    Notes(usize),
    Private(usize),
    /// It only resembles the heading of private notes.
    Slip(usize),
}

fn marker(block: &str) -> Option<Marker> {
    if let Some(found) =
        regex!(r"(?i)^(#+) *(?:(private)(?: notes?)?|notes?)[.:]?$").captures(block.trim())
    {
        let level = found[1].len();
        return Some(if found.get(2).is_some() {
            Marker::Private(level)
        } else {
            Marker::Notes(level)
        });
    }

    // A deck is stricter than a cell, because a false alarm only fails the check: "Private notes ask" counts.
    let label = regex!(r"^[#>\s]*[*_(\[]*((\w+)[^:*]*)")
        .captures(block)
        .filter(|_| !regex!(r"^\s*[a-z]+[.,]\s*$").is_match(block));
    let is_labelled =
        label.is_some_and(|it| tags::says_private(&it[2]) && tags::says_private(&it[1]));
    (is_labelled || notes::in_prose(block).is_some())
        .then(|| Marker::Slip(heading(block.trim()).map_or(3, |it| it.0)))
}

/// Other programs want this between slides.
fn is_rule(line: &str) -> bool {
    line.starts_with("---") && line.trim_end().trim_start_matches('-').is_empty()
}

impl Entry {
    pub fn in_metadata(keys: Value, place: String, opens_column: bool) -> Self {
        Self { keys, place, opens_column, ..Self::default() }
    }

    fn add(
        &mut self,
        block: &str,
        marker: Option<Marker>,
        section: Section,
        before: Option<Section>,
    ) {
        let is_private = matches!(section, Section::Private(_));
        let begins_section = marker.is_some() && before != Some(section);
        if begins_section {
            if let Some(Marker::Slip(_)) = marker {
                self.mistakes.push(format!(
                    "`{}` would be public; write `### Private notes`, or use other words",
                    block.trim()
                ));
            }
        } else if section != Section::Private(1)
            && regex!(r"(?i)^\s*(`{3,}|~{3,}) *slides?\s*\n").is_match(block)
        {
            self.add_settings(block);
        } else if !is_private
            && !self.has_settings
            && regex!(r"(?i)^(`{3,}|~{3,}).*\n(\w+:.*\n)*(cell|at|edit): *[\w -]+\n")
                .is_match(block)
        {
            self.mistakes.push(
                "its settings would be shown as code; begin their block with ```slide".into(),
            );
        } else if regex!("^##[^# ]").is_match(block) {
            self.mistakes.push(format!("`{block}` begins no slide; put a space after ##"));
        } else {
            let part = match section {
                Section::Text => &mut self.text,
                Section::Notes => &mut self.notes,
                Section::Private(_) => &mut self.private_notes,
            };
            part.extend([block, "\n"]);
        }
    }

    fn add_settings(&mut self, block: &str) {
        if std::mem::replace(&mut self.has_settings, true) {
            self.mistakes.push(
                "it has two blocks of settings; join them, or put `## A statement` between them"
                    .into(),
            );
        }
        let lines = Vec::from_iter(block.lines().map(str::trim));
        for line in lines[1..lines.len() - 1].iter().filter(|line| !line.is_empty()) {
            self.mistakes.extend(add_line(&mut self.keys, line).err().map(|why| why.0));
        }
    }

    fn finish(&mut self) {
        let without_rule = |text: &str| {
            let (above, last) = text.trim_end().rsplit_once('\n').unwrap_or(("", text.trim_end()));
            if is_rule(last) { above } else { text }.to_owned()
        };
        self.notes = parts::without_hidden(without_rule(&self.notes).trim(), "");
        self.private_notes = without_rule(&self.private_notes).trim().to_owned();
        let text = without_rule(&self.text);
        if !text.trim().is_empty() {
            self.keys["text"] = text.trim_matches('\n').into();
        }
        self.at = self
            .keys
            .as_object_mut()
            .and_then(|keys| keys.shift_remove("at"))
            .map(|id| yaml::scalar(&id));
    }
}

/// The lines with their numbers, without comments. Fenced code counts as one line.
fn blocks_of(lines: &[&str], file: &Path) -> Result<Vec<(usize, String)>> {
    let (mut blocks, mut fences, mut next) = (vec![], listings(lines), 0);
    while next < lines.len() {
        let start = next;
        let unclosed = |end: &str| {
            crate::Refusal(format!(
                "{}, line {}: end this block with {end}",
                file.display(),
                start + 1
            ))
        };
        let block;
        if let Some(fence) = fences.get(&start) {
            if !fence.is_closed {
                return Err(unclosed(&fence.markup));
            }
            (block, next) = (lines[start..fence.end].join("\n"), fence.end);
        } else {
            (block, next) = uncommented(lines, start).ok_or_else(|| unclosed("-->"))?;
            // A fence that begins in a comment hides nothing after it.
            if fences.range(start..next).any(|(_, fence)| fence.end > next) {
                fences = listings(&[&vec![""; next], &lines[next..]].concat());
            }
        }
        blocks.push((start + 1, block));
    }
    Ok(blocks)
}

/// The line without its comments, which may go on in the lines below it, and the index of the next line.
fn uncommented(lines: &[&str], start: usize) -> Option<(String, usize)> {
    let code_or_comment = regex!("(?s)(`[^`\n]*`)|<!--.*?-->");
    let (mut text, mut next) = (lines[start].to_owned(), start + 1);
    if !text.contains("<!--") {
        return Some((text, next));
    }
    while code_or_comment.replace_all(&text, "").contains("<!--") {
        let line = lines
            .get(next)
            .filter(|line| !line.split("-->").next().unwrap_or_default().contains("<!--"))?;
        (text, next) = (format!("{text}\n{line}"), next + 1);
    }
    Some((code_or_comment.replace_all(&text, "$1").into_owned(), next))
}
