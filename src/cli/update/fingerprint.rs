//! What a merge needs to know about a version of a file. Outputs are not part of it, because running a cell is no edit.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use anyhow::{Context as _, Error, Result};
use pillars_lecture::align::Features;
pub use pillars_lecture::align::Kind;
use serde_json::Value;

use super::cell::{id, plain_text, short_hash, source, text_hash};
use super::settings;

/// The id of the fingerprint that stands for a file as a whole. No cell can have it.
const WHOLE: &str = "*";

const LETTERS: [(Kind, &str); 4] =
    [(Kind::Markdown, "m"), (Kind::Answer, "a"), (Kind::Other, "o"), (Kind::Note, "n")];

/// Stands for a cell, a slide or a whole file.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Fingerprint {
    pub id: String,
    pub kind: Kind,
    /// The hash of the text. The history adds that of the text in a copy without results, if it differs.
    pub texts: Vec<String>,
    /// A hash for each entry of the metadata.
    pub settings: Vec<String>,
    /// The text itself. The history, a journal and a record of format 1 have only the hashes.
    pub source: Option<String>,
}

impl Fingerprint {
    pub fn of_cell(cell: &Value) -> Self {
        Self {
            id: id(cell).to_owned(),
            kind: Kind::of(cell),
            texts: vec![text_hash(cell)],
            settings: settings::hashes(&cell["metadata"]),
            source: Some(source(cell).to_owned()),
        }
    }

    pub fn of_cells(cells: &[Value]) -> Vec<Self> {
        cells.iter().map(Self::of_cell).collect()
    }

    /// What the alignment knows of each of these cells.
    pub fn features(prints: &[Self]) -> Vec<Features<'_>> {
        let features = prints.iter().map(|print| Features {
            id: &print.id,
            is_id_generated: false,
            kind: print.kind,
            hashes: &print.texts,
            text: print.text(),
        });
        features.collect()
    }

    /// The text, which is empty if it is unknown.
    pub fn text(&self) -> &str {
        self.source.as_deref().unwrap_or_default()
    }

    pub fn has_text_of(&self, cell: &Value) -> bool {
        self.texts.contains(&text_hash(cell))
    }

    /// Whether a cell has something of the user's that this version of it lacks.
    pub fn is_edited_in(&self, cell: &Value) -> bool {
        !self.has_text_of(cell) || settings::is_edited(&self.settings, &cell["metadata"])
    }
}

pub fn by_id(prints: &[Fingerprint]) -> BTreeMap<&str, &Fingerprint> {
    prints.iter().map(|print| (print.id.as_str(), print)).collect()
}

/// The hashes, without the text.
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
        Ok(Self { id, kind, texts, settings: words.collect(), source: None })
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

    /// Takes each unknown text from a cell that has the same hash.
    pub fn with_texts_from(mut self, sides: [&[Value]; 2]) -> Self {
        if self.cells().iter().any(|print| print.source.is_none()) {
            let cells = sides.into_iter().flatten();
            let known: BTreeMap<_, _> = cells.map(|cell| (text_hash(cell), source(cell))).collect();
            for print in self.0.iter_mut().filter(|print| print.source.is_none()) {
                print.source = print.texts.iter().find_map(|it| Some((*known.get(it)?).to_owned()));
            }
        }
        self
    }

    /// Whether both have the same cells in the same order, whatever their ids and metadata.
    pub fn has_texts_of(&self, other: &Self) -> bool {
        let mut pairs = self.cells().iter().zip(other.cells());
        self.0.len() == other.0.len()
            && pairs.all(|(own, other)| own.texts.contains(&other.texts[0]))
    }

    pub fn hashes_to_json(&self) -> Value {
        self.0.iter().map(ToString::to_string).collect()
    }

    pub fn from_hashes(list: &Value) -> Result<Self> {
        let prints = list.as_array().context("the fingerprints are missing")?.iter();
        let prints =
            prints.map(|print| print.as_str().context("a fingerprint is no text")?.parse());
        prints.collect::<Result<_>>().map(Self)
    }
}

fn whole(text: String, settings: Vec<String>) -> Fingerprint {
    Fingerprint {
        id: WHOLE.to_owned(),
        kind: Kind::Other,
        texts: vec![text],
        settings,
        source: None,
    }
}

/// The hash of a file, whichever line ends it was saved with, and with or without a byte order mark.
fn content_hash(bytes: &[u8]) -> String {
    match str::from_utf8(bytes) {
        Ok(text) => short_hash(plain_text(text).as_bytes(), 16),
        Err(_) => short_hash(bytes, 16),
    }
}
