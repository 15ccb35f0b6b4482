//! Merges two versions of a deck, slide by slide. A slide is known by its heading, as a cell is by its id.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::cells::{self, free_id};
use super::fingerprint::{Version, id, plain_text, short_hash, source};
use super::report::Finding;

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

        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let is_heading = |line: &str| line.starts_with("# ") || line.starts_with("## ");
        let mut taken = BTreeSet::new();
        let slides = lines.chunk_by(|_, next| !is_heading(next)).map(|lines| {
            let id = free_id(&short_hash(lines[0].trim().as_bytes(), 8), &mut taken);
            json!({ "cell_type": "markdown", "id": id, "metadata": {}, "source": lines.concat() })
        });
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

/// The merged deck, or `None` if it is simply theirs.
pub fn merge(base: &Version, ours: &Deck, theirs: &Deck) -> (Option<String>, Vec<Finding>) {
    let mut found = vec![];
    let slides = cells::merge(base, &ours.slides, &theirs.slides, &mut found);
    let heading = |finding: &Finding| {
        let mut all = ours.slides.iter().chain(&theirs.slides);
        let slide = all.find(|slide| Some(id(slide)) == finding.cell())?;
        Some(Finding::Slide(
            source(slide).lines().next()?.trim_start_matches(['#', ' ']).to_owned(),
        ))
    };
    let findings = found.iter().filter_map(heading).collect();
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
