//! Short hashes that stand for a version of a file, so that the version itself need not be kept.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use anyhow::{Context as _, Error, Result};
use pillars_prebuild::hex;
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use super::settings;
use crate::notebook::document::has_tag;

/// The id of the fingerprint that stands for a file as a whole. No cell can have it.
const WHOLE: &str = "*";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    Markdown,
    /// A code cell with the tag `exercise`.
    Answer,
    Other,
}

const LETTERS: [(Kind, &str); 3] = [(Kind::Markdown, "m"), (Kind::Answer, "a"), (Kind::Other, "o")];

impl Kind {
    pub fn of(cell: &Value) -> Self {
        match cell["cell_type"].as_str() {
            Some("markdown") => Self::Markdown,
            Some("code") if has_tag(cell, "exercise") => Self::Answer,
            _ => Self::Other,
        }
    }
}

/// Stands for a cell, a slide or a whole file. Outputs are not part of it, because running a cell is no edit.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Fingerprint {
    pub id: String,
    pub kind: Kind,
    /// The hash of the text. The history adds that of the text in a copy without results, if it differs.
    pub texts: Vec<String>,
    /// A hash for each entry of the metadata.
    pub settings: Vec<String>,
}

impl Fingerprint {
    pub fn of_cell(cell: &Value) -> Self {
        Self {
            id: id(cell).to_owned(),
            kind: Kind::of(cell),
            texts: vec![text_hash(cell)],
            settings: settings::hashes(&cell["metadata"]),
        }
    }

    pub fn has_text_of(&self, cell: &Value) -> bool {
        self.texts.contains(&text_hash(cell))
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter = LETTERS.iter().find(|(kind, _)| *kind == self.kind).map_or("", |it| it.1);
        write!(out, "{} {letter} {}", self.id, self.texts.join("/"))?;
        self.settings.iter().try_for_each(|setting| write!(out, " {setting}"))
    }
}

impl FromStr for Fingerprint {
    type Err = Error;

    fn from_str(line: &str) -> Result<Self> {
        let mut words = line.split(' ').map(str::to_owned);
        let mut next = || words.next().context("a fingerprint is incomplete");
        let (id, letter, texts) = (next()?, next()?, next()?);
        let kind = LETTERS.iter().find(|it| it.1 == letter).context("a fingerprint has no kind")?.0;
        let texts = texts.split('/').map(str::to_owned).collect();
        Ok(Self { id, kind, texts, settings: words.collect() })
    }
}

/// One version of a file: the fingerprint of the file as a whole, and then those of its cells or slides.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Version(pub Vec<Fingerprint>);

impl Version {
    pub fn of_file(bytes: &[u8]) -> Self {
        Self(vec![whole(content_hash(bytes), vec![])])
    }

    pub fn of_cells(metadata: &Value, cells: &[Value]) -> Self {
        let head = whole("-".to_owned(), settings::hashes(metadata));
        Self([head].into_iter().chain(cells.iter().map(Fingerprint::of_cell)).collect())
    }

    pub fn cells(&self) -> &[Fingerprint] {
        self.0.get(1..).unwrap_or_default()
    }

    /// The hashes of a notebook's own metadata.
    pub fn settings(&self) -> &[String] {
        self.0.first().map_or(&[], |head| &head.settings)
    }

    pub fn without(&self, ids: &BTreeSet<String>) -> Self {
        Self(self.0.iter().filter(|it| !ids.contains(&it.id)).cloned().collect())
    }
}

fn whole(text: String, settings: Vec<String>) -> Fingerprint {
    Fingerprint { id: WHOLE.to_owned(), kind: Kind::Other, texts: vec![text], settings }
}

pub fn id(cell: &Value) -> &str {
    cell["id"].as_str().unwrap_or_default()
}

pub fn source(cell: &Value) -> &str {
    cell["source"].as_str().unwrap_or_default()
}

/// The hash of all that a user writes in a cell. Editors change line ends and final spaces unasked.
pub fn text_hash(cell: &Value) -> String {
    let kind = cell["cell_type"].as_str().unwrap_or_default();
    let mut text = format!("{kind}\n{}", source(cell).replace("\r\n", "\n").trim_end());
    if cell["attachments"].as_object().is_some_and(|pictures| !pictures.is_empty()) {
        text += &settings::canonical(&cell["attachments"]);
    }
    short_hash(text.as_bytes(), 12)
}

/// The hash of a file, whichever line ends it was saved with, and with or without a byte order mark.
fn content_hash(bytes: &[u8]) -> String {
    match str::from_utf8(bytes) {
        Ok(text) => short_hash(plain_text(text).as_bytes(), 16),
        Err(_) => short_hash(bytes, 16),
    }
}

pub fn plain_text(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

pub fn short_hash(bytes: &[u8], digits: usize) -> String {
    hex(&Sha256::digest(bytes)[..digits / 2])
}
