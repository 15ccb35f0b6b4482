//! The slides that a lecturer has written: in the deck file `slides/NAME.md`, or in the metadata of her cells.
//!
//! | module | job |
//! |---|---|
//! | `file`, `settings` | read a deck file, and the settings of one slide |
//! | `content`, `code`, `figures`, `steps` | find what a slide shows of the notebook |
//! | `script`, `confirmation` | all written slides, and whether they still agree with the notebook |
//! | `authoring` | what `pillars slides --text` and `--confirm` write |

pub mod authoring;
mod code;
mod confirmation;
pub(crate) mod content;
pub(crate) mod figures;
pub(crate) mod file;
pub(crate) mod script;
mod settings;
mod steps;

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::cell::{Cell, named};
use crate::document::DECK;
use crate::files::{folder_of, readable, stem_of, text_in};
use crate::numbers::Placeholder;
use crate::{Lecture, Public, Result};
use file::{Deck, Section};
use script::Script;
use settings::Settings;

pub fn file_of(notebook: &Path) -> PathBuf {
    folder_of(notebook).join("slides").join(format!("{}.md", stem_of(notebook)))
}

/// The folder with the chapters that came with Pillars.
pub(crate) fn chapters() -> Option<PathBuf> {
    Some(pillars_prebuild::source_root().ok()?.join("notebooks"))
}

/// Where the notebook may have been before it was copied or renamed.
pub(crate) fn originals_of(lecture: &Lecture) -> Vec<PathBuf> {
    let Some(name) = lecture.metadata[DECK].as_str().filter(|name| !name.is_empty()) else {
        return vec![];
    };
    let folders = [folder_of(&lecture.path).to_owned()].into_iter().chain(chapters());
    folders.map(|folder| folder.join(format!("{name}.ipynb"))).collect()
}

/// The deck file of a notebook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum DeckFile {
    None,
    /// It may be missing, if the notebook names it.
    At(PathBuf),
    /// The file in the deck's place belongs to another program, or to a later version of the notebook.
    Stranger(PathBuf),
}

impl DeckFile {
    pub fn of(lecture: &Lecture) -> Self {
        let own = file_of(&lecture.path);
        let named = Vec::from_iter(originals_of(lecture).iter().map(|notebook| file_of(notebook)));
        if let Some(missing) = named.first() {
            return Self::At(
                [&own]
                    .into_iter()
                    .chain(&named)
                    .find(|deck| deck.is_file())
                    .unwrap_or(missing)
                    .clone(),
            );
        }

        let Ok(content) = std::fs::read(&own) else { return Self::None };
        let has_settings = readable(&content).to_lowercase().contains("```slide");
        match has_settings && lecture.whole.iter().all(|cell| cell.stated("slides").is_empty()) {
            true => Self::At(own),
            false => Self::Stranger(own),
        }
    }

    pub fn path(&self) -> Option<&Path> {
        if let Self::At(path) = self { Some(path) } else { None }
    }
}

/// What is wrong with the slides of a lecture.
#[derive(Debug, Default)]
pub struct Findings {
    /// The slides that are lost or outdated.
    pub failures: Vec<String>,
    pub remarks: Vec<String>,
}

pub fn check(lecture: &Lecture) -> Findings {
    if DeckFile::of(lecture) == DeckFile::None
        && lecture.whole.iter().all(|cell| cell.stated("slides").is_empty())
    {
        return Findings::default();
    }
    let public = Public::of(lecture);
    let Script { mistakes, outdated, mut remarks, .. } = Script::of(&public);
    if !mistakes.is_empty() && public.deck.path().is_some_and(|deck| deck != file_of(&lecture.path))
    {
        remarks.push(format!(
            "this copy has the deck of its original: `pillars slides --text NOTEBOOK` gives it one to edit, and without \"{DECK}\" in its metadata it has none"
        ));
    }
    Findings { failures: [mistakes, outdated].concat(), remarks }
}

/// A slide as students may have it, unless it would quote anything private. `at` is the id of its cell, if it has one.
pub(crate) fn public_slide(public: &Public, keys: &Value, at: &str) -> Option<Value> {
    let settings = Settings::public(keys).ok()?;
    let carrier = if at.is_empty() { settings.cell.as_deref().unwrap_or_default() } else { at };
    let words = format!("{}\n{}", settings.title, settings.text.as_deref().unwrap_or_default());
    let numbers = Placeholder::all(&words).into_iter().filter_map(|it| it.source());
    let proposer = settings.edit.as_deref().and_then(|it| it.split(' ').next());

    // A slide quotes the cells that it names. If these are not public as a whole, it must find all that it shows.
    let mut named_ids =
        [Some(carrier), settings.cell.as_deref(), proposer].into_iter().flatten().chain(numbers);
    if named_ids.any(|id| public.shortened.contains(id)) {
        let empty = Cell::prose("");
        let carrier = if carrier.is_empty() {
            &empty
        } else {
            named(&public.exported, carrier, "at").ok()?
        };
        content::Content::of(&settings, carrier, &public.exported, &public.records, true).ok()?;
    }

    let mut keys = keys.clone();
    settings.text.into_iter().for_each(|text| keys["text"] = text.into());
    Some(keys)
}

/// The deck without its notes, its comments, and the slides that an export leaves out.
pub(crate) fn public_text(public: &Public, file: &Path) -> Result<String> {
    let text = text_in(file)?;
    let deck = Deck::parse(&text, file)?;
    let is_public = |entry: &file::Entry| {
        entry.mistakes.is_empty()
            && public_slide(public, &entry.keys, entry.at.as_deref().unwrap_or_default()).is_some()
    };
    let are_public = Vec::from_iter(deck.entries.iter().map(is_public));

    let is_kept = |block: &&file::Block| {
        let is_shown = block.section == Section::Text
            || block.section == Section::Notes && deck.has_public_notes();
        is_shown && block.slide.is_none_or(|slide| are_public[slide])
    };
    let slides =
        Vec::from_iter(deck.blocks.iter().filter(is_kept).map(|block| block.text.as_str()))
            .join("\n");

    let settings = deck
        .front_lines
        .iter()
        .filter(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    let settings = Vec::from_iter(settings.map(String::as_str)).join("\n");
    let front_matter = if settings.is_empty() { settings } else { format!("---\n{settings}\n---") };
    let parts = [
        front_matter.as_str(),
        slides.trim(),
        confirmation::comment(&text).map_or("", |it| text[it].trim()),
    ];
    Ok(Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join("\n\n") + "\n")
}
