//! No program can tell whether "doubles" is still true. So a deck ends with a hash of each thing that its slides show of the
//! notebook, as it was when somebody last read them.

use std::collections::BTreeSet;
use std::ops::Range;

use sha2::{Digest as _, Sha256};

use super::content::{Content, choice_lists};
use super::settings::Settings;
use crate::cell::Cell;
use crate::markdown::{escaped, on_one_line};
use crate::outputs::{is_board, printed, results};
use crate::python::repr;

const HEADING: &str = "Confirmed by `pillars slides --confirm`, for what the slides show:";
const VARIES: &str = "nbval-ignore-output";
const HASHES_IN_A_LINE: usize = 17;

pub fn comment(deck: &str) -> Option<Range<usize>> {
    let start = deck[..deck.find("Confirmed by `pillars")?].trim_end().strip_suffix("<!--")?.len();
    Some(start..deck.len() - deck[start..].split_once("-->")?.1.trim_start().len())
}

pub struct Confirmation {
    hashes: BTreeSet<String>,
    /// The earlier kind recorded whole cells.
    is_earlier: bool,
}

impl Confirmation {
    pub fn of(deck: &str) -> Option<Self> {
        let comment = &deck[comment(deck)?];
        // Nobody has read the result of a merge that has left a conflict here.
        let listed = Some(comment.split_once(':')?.1)
            .filter(|it| !it.contains("======="))
            .unwrap_or_default();
        let hashes =
            listed.trim_end().trim_suffix("-->").split_whitespace().map(str::to_owned).collect();
        Some(Self { hashes, is_earlier: !on_one_line(comment).contains(HEADING) })
    }

    /// The name of the first part of a slide that is not as it was confirmed.
    pub fn first_change(
        &self,
        content: &Content,
        settings: &Settings,
        carrier: &Cell,
    ) -> Option<String> {
        let parts = if self.is_earlier {
            earlier_fingerprints(content, carrier)
        } else {
            fingerprints(content, settings)
        };
        parts.into_iter().find(|(_, hash)| !self.hashes.contains(hash)).map(|(name, _)| name)
    }
}

/// The deck with a new confirmation at its end.
pub fn confirmed(deck: &str, fingerprints: &[String]) -> String {
    let mut deck = deck.to_owned();
    while let Some(earlier) = comment(&deck) {
        deck.replace_range(earlier, "");
    }
    let mut seen = BTreeSet::new();
    let hashes =
        Vec::from_iter(fingerprints.iter().map(String::as_str).filter(|hash| seen.insert(*hash)));
    let lines =
        Vec::from_iter(hashes.chunks(HASHES_IN_A_LINE).map(|line| line.join(" "))).join("\n");
    format!("{}\n\n<!-- {HEADING}\n{lines}\n-->\n", deck.trim_end())
}

fn fingerprint(name: &str, text: &str) -> String {
    let words = Vec::from_iter([name].into_iter().chain(text.split_whitespace()));
    hex::encode(&Sha256::digest(words.join(" "))[..3])
}

fn id(cell: &Cell) -> &str {
    if cell.id.is_empty() { "None" } else { &cell.id }
}

/// A fingerprint for each part of the slide, under a name for messages. Stored decks have these, so neither the names nor the
/// texts that are hashed may change.
pub fn fingerprints(content: &Content, settings: &Settings) -> Vec<(String, String)> {
    let (source, cell) = (content.source, format!("the cell \"{}\"", id(content.source)));
    let choices = content.questions.map(|it| choice_lists(it, escaped)).unwrap_or_default();
    let mut parts = vec![
        (
            cell.clone(),
            if shows_whole_text(content) { source.source.clone() } else { String::new() },
        ),
        (
            format!("the code from {cell}"),
            if content.edit.is_empty() { content.code.clone() } else { String::new() },
        ),
        ("its edit".to_owned(), content.edit.clone()),
        (format!("the quotation from {cell}"), content.quotes.join("\n")),
        ("the list of choices".to_owned(), choices.join("\n")),
    ];

    if shows_outputs(content) && !source.has_tag(VARIES) {
        // With its place, an output does not pass for the one that another slide has confirmed.
        let output = settings.output.map_or("None".to_owned(), |it| it.to_string());
        let edit = settings.edit.as_deref().map_or("None".to_owned(), repr);
        let positions = BTreeSet::from_iter(&settings.positions).into_iter();
        let positions = Vec::from_iter(
            positions.map(|(label, text)| format!("({}, {})", repr(label), repr(text))),
        )
        .join(", ");
        let text = format!(
            "[{output}, {edit}, [{positions}]] {} {}",
            content.description, content.drawing
        );
        parts.push((format!("the output of {cell}"), text));
    }
    for taken in content.numbers.iter().filter(|taken| !taken.cell.has_tag(VARIES)) {
        parts.push((
            format!("the number {}", taken.placeholder),
            format!("{} {}", id(taken.cell), taken.number),
        ));
    }
    parts
        .into_iter()
        .filter(|(_, text)| !text.is_empty())
        .map(|(name, text)| (name.clone(), fingerprint(&name, &text)))
        .collect()
}

/// Earlier confirmations recorded whole cells. These are the ones among their fingerprints that cover the slide.
fn earlier_fingerprints(content: &Content, carrier: &Cell) -> Vec<(String, String)> {
    let (source, cell) = (content.source, format!("the cell \"{}\"", id(content.source)));
    let mut parts = vec![("its edit".to_owned(), content.edit.clone())];
    if shows_whole_text(content)
        || !content.quotes.is_empty()
        || !content.code.is_empty() && content.edit.is_empty()
    {
        parts.push((cell.clone(), source.source.clone()));
    }

    let has_own_number = content.numbers.iter().any(|taken| std::ptr::eq(taken.cell, source));
    if (shows_outputs(content) || has_own_number) && !source.has_tag(VARIES) {
        let all = || printed(results(&source.outputs).iter().filter(|output| !is_board(output)));
        parts.push((
            format!("the output of {cell}"),
            if shows_outputs(content) { content.description.clone() } else { all() },
        ));
    }
    let hashed = |(name, text): (String, String)| {
        (name.clone(), fingerprint(&format!("{} {name}", id(carrier)), &text))
    };
    parts.into_iter().filter(|(_, text)| !text.is_empty()).map(hashed).collect()
}

/// A whole cell of code counts even without results, because their loss is a change too.
fn shows_outputs(content: &Content) -> bool {
    !content.outputs.is_empty() || content.is_whole_cell && content.source.is_code()
}

fn shows_whole_text(content: &Content) -> bool {
    content.is_whole_cell && !(content.source.is_code() && content.source.is_folded())
}
