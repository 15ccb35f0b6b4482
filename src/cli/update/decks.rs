//! Merges two versions of a deck, slide by slide. A slide is known by its heading, as a cell is by its id.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::cell::{by_id, free_id, plain_text, short_hash, source, text_hash};
use super::cells::{self, Purpose};
use super::finding::Finding;
use super::fingerprint::{Fingerprint, Version};
use super::markdown::headings;
use super::sides::Sides;

/// How the comment begins with which `pillars slides --confirm` ends a deck.
const CONFIRMATION: &str = "<!-- Confirmed by `pillars";

pub fn is_deck(path: &str) -> bool {
    path.ends_with(".md") && path.rsplit('/').nth(1) == Some("slides")
}

pub struct Deck {
    /// Each slide, in the form of a Markdown cell.
    pub slides: Vec<Value>,
    confirmation: String,
}

impl Deck {
    pub fn parse(bytes: &[u8]) -> Option<Self> {
        let mut text = plain_text(str::from_utf8(bytes).ok()?);
        let start = text.rfind(CONFIRMATION);
        let comment = start.and_then(|at| Some(at..at + text[at..].find("-->")? + "-->".len()));
        let confirmation = comment.map(|range| text.drain(range).collect()).unwrap_or_default();

        let starts = headings(&text)
            .into_iter()
            .filter(|heading| heading.level <= 2)
            .map(|heading| heading.at);
        let mut bounds = Vec::from_iter([0].into_iter().chain(starts).chain([text.len()]));
        bounds.dedup();
        let mut taken = BTreeSet::new();
        let slides =
            bounds.array_windows().map(|&[start, end]| slide(&text[start..end], &mut taken));
        Some(Self { slides: slides.collect(), confirmation })
    }

    pub fn version(&self) -> Version {
        Version::of_cells(&Value::Null, &self.slides)
    }

    /// The hashes of what the slides showed when somebody last read them.
    fn confirmed(&self) -> impl Iterator<Item = &str> {
        let hashes = self.confirmation.split_once(':').map_or("", |(_, hashes)| hashes);
        hashes.trim_end_matches("-->").split_whitespace()
    }
}

fn slide(text: &str, taken: &mut BTreeSet<String>) -> Value {
    let id =
        free_id(&short_hash(text.lines().next().unwrap_or_default().trim().as_bytes(), 8), taken);
    json!({ "cell_type": "markdown", "id": id, "metadata": {}, "source": text })
}

/// A record of format 1 has a fingerprint for every line that looks like a heading, even in code or in a comment. This joins
/// those that are the parts of one of the slides.
fn rejoin(base: &mut Vec<Fingerprint>, whole: &Value) {
    let lines = Vec::from_iter(source(whole).split_inclusive('\n'));
    let parts = lines.chunk_by(|_, next| !next.starts_with("# ") && !next.starts_with("## "));
    let parts =
        Vec::from_iter(parts.map(|lines| text_hash(&slide(&lines.concat(), &mut BTreeSet::new()))));
    let are_its_parts =
        |prints: &[Fingerprint]| prints.iter().map(|print| &print.texts[0]).eq(&parts);
    if parts.len() > 1
        && let Some(at) = base.windows(parts.len()).position(are_its_parts)
    {
        base.splice(at..at + parts.len(), [Fingerprint::of_cell(whole)]);
    }
}

/// The merged deck, or `None` if it is simply theirs.
pub fn merge(base: Version, ours: &Deck, theirs: &Deck) -> (Option<String>, Vec<Finding>) {
    let mut base = base.with_texts_from([&ours.slides, &theirs.slides]).cells().to_vec();
    ours.slides.iter().chain(&theirs.slides).for_each(|slide| rejoin(&mut base, slide));

    let mut findings = vec![];
    let sides = Sides::new(base, ours.slides.clone(), &theirs.slides, &[]);
    let slides = cells::merge(&sides, Purpose::Student, &mut findings);
    let (mine, offered) = (by_id(&sides.ours), by_id(&theirs.slides));
    for finding in &mut findings {
        if let Finding::Cell(_, named) = finding {
            let id = named.id.take().unwrap_or_default();
            let text = mine.get(&*id).or(offered.get(&*id)).map_or("", |slide| source(slide));
            named.opening =
                text.lines().next().unwrap_or_default().trim_start_matches(['#', ' ']).to_owned();
        }
    }
    if slides == theirs.slides {
        return (None, findings);
    }

    let texts: Vec<&str> = slides.iter().map(|slide| source(slide).trim_end()).collect();
    let mut text = texts.join("\n\n") + "\n";
    // Each side has read its own slides, so the merged deck has the confirmations of both.
    let (first, second) =
        if theirs.confirmation.is_empty() { (ours, theirs) } else { (theirs, ours) };
    if let Some(start) = first.confirmation.strip_suffix("-->") {
        let known: BTreeSet<&str> = first.confirmed().collect();
        let more: Vec<&str> = second.confirmed().filter(|hash| !known.contains(hash)).collect();
        let lines: String = more.chunks(17).map(|line| line.join(" ") + "\n").collect();
        text += &format!("\n{start}{lines}-->\n");
    }
    (Some(text), findings)
}
