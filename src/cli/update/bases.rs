//! The versions that a copy was made from. Each has a file whose name is its hash, and a notebook's stamp is that name.
//!
//! A notebook that is saved over after an update, or restored from a checkpoint, has its old stamp again. The next update
//! therefore merges it once more, against the right base.

use std::collections::BTreeSet;
use std::fs;

use pillars_lecture::align::is_made_up;
use serde_json::{Value, json};

use super::cell::short_hash;
use super::fingerprint::{Fingerprint, Version};
use super::folder::{BACKUPS, Folder};
use super::history::SHIPPED;
use super::record::Entry;
pub use pillars_lecture::document::STAMP;

pub const FOLDER: &str = ".pillars-origin";
const DIGITS: usize = 16;

/// The file of a base: the fingerprint and the text of each cell.
#[derive(Clone)]
pub struct Stored {
    pub name: String,
    pub bytes: Vec<u8>,
}

impl Stored {
    pub fn of(version: &Version) -> Self {
        let lines = Vec::from_iter(
            version.0.iter().map(|it| json!([it.to_string(), it.source]).to_string()),
        );
        let bytes =
            format!("{{\"version\": 1, \"cells\": [\n{}\n]}}\n", lines.join(",\n")).into_bytes();
        Self { name: short_hash(&bytes, DIGITS), bytes }
    }

    pub fn path(&self) -> String {
        path(&self.name)
    }
}

fn path(name: &str) -> String {
    format!("{FOLDER}/{name}.json")
}

/// The stamp in a notebook's file. Parsing each notebook would take much longer than finding these few bytes.
pub fn stamp_in(notebook: &[u8]) -> Option<&str> {
    let after = str::from_utf8(notebook).ok()?.rsplit_once(&format!("\"{STAMP}\""))?.1;
    after
        .split('"')
        .nth(1)
        .filter(|name| name.len() == DIGITS && name.bytes().all(|it| it.is_ascii_hexdigit()))
}

/// The base with this name. An undo moves a base into its backup, but an editor may still save the notebook that needs it.
pub fn load(folder: &Folder, name: &str) -> Option<Version> {
    let backups = fs::read_dir(folder.root().join(BACKUPS)).into_iter().flatten().flatten();
    let undone =
        backups.map(|it| format!("{BACKUPS}/{}/undone/{}", it.file_name().display(), path(name)));
    let bytes =
        [path(name)].into_iter().chain(undone).find_map(|path| folder.read(&path).ok()?)?;

    let root: Value = serde_json::from_slice(&bytes).ok()?;
    let print = |cell: &Value| {
        Some(Fingerprint {
            source: cell[1].as_str().map(str::to_owned),
            ..cell[0].as_str()?.parse().ok()?
        })
    };
    root["cells"].as_array()?.iter().map(print).collect::<Option<_>>().map(Version)
}

/// The version that the record has for a file.
pub fn latest(folder: &Folder, entry: &Entry) -> Option<Version> {
    let prints = || Some(entry.prints.clone()).filter(|it| !it.0.is_empty());
    entry.bases.last().and_then(|name| load(folder, name)).or_else(prints)
}

/// The base of a notebook without a usable stamp: of all its recorded versions, the one of which it has the most cells.
/// Among equals the oldest is the safest, because with it a correction is at worst shown twice, and never missed.
pub fn closest(folder: &Folder, entry: &Entry, ours: &Version) -> Option<Version> {
    let texts = BTreeSet::from_iter(ours.cells().iter().map(|print| &print.texts[0]));
    let prints = Some(entry.prints.clone()).filter(|it| !it.0.is_empty());
    let all = prints.into_iter().chain(entry.bases.iter().filter_map(|name| load(folder, name)));
    all.rev().max_by_key(|version| {
        let is_ours = |print: &&Fingerprint| print.texts.iter().any(|text| texts.contains(text));
        version.cells().iter().filter(is_ours).count()
    })
}

/// The base of a file that the record does not list, if we have shipped it under this name.
pub fn shipped(name: &str, ours: &Version) -> Option<Version> {
    SHIPPED.closest(name, ours).filter(|version| are_related(ours, version))
}

/// Whether two files have more in common than their names.
pub fn are_related(ours: &Version, other: &Version) -> bool {
    let ids = BTreeSet::from_iter(
        other.cells().iter().map(|print| &print.id).filter(|id| !is_made_up(id)),
    );
    let texts = BTreeSet::from_iter(other.cells().iter().flat_map(|print| &print.texts));
    let shared =
        ours.cells().iter().filter(|it| ids.contains(&it.id) || texts.contains(&it.texts[0]));
    // Unrelated notebooks can both have a cell called `title`, and unrelated decks a slide called "Summary".
    4 * shared.count() > ours.cells().len().min(other.cells().len())
}
