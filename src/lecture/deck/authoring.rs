//! What `pillars slides --text` and `--confirm` write.

use std::path::{Path, PathBuf};

use serde_json::json;

use super::content::has_choices;
use super::file::Deck;
use super::script::Script;
use super::settings::Settings;
use super::{DeckFile, confirmation, file_of};
use crate::cell::{Cell, SlideType};
use crate::document::{DECK, Document, WITH_IDS};
use crate::files::{stem_of, text_in};
use crate::markdown::paragraphs::{headings, paragraphs};
use crate::outputs::{results, title};
use crate::role::{Role, is_numbered};
use crate::{Lecture, Public, Refusal, Result, edits};

/// The files to write, with their content. The first is the deck.
pub type Files = Vec<(PathBuf, Vec<u8>)>;

pub fn has_deck(notebook: &Document) -> bool {
    DeckFile::of(&Lecture::of(notebook)).path().is_some()
}

fn sound_script(public: &Public) -> Result<Script<'_>> {
    let script = Script::of(public);
    if script.mistakes.is_empty() { Ok(script) } else { Err(Refusal(script.mistakes.join("\n"))) }
}

/// Records in the deck what its slides show. A copy of a notebook gets a deck of its own, and leaves that of its original alone.
pub fn confirm(notebook: &Document) -> Result<Files> {
    let (lecture, target) = (Lecture::of(notebook), file_of(&notebook.path));
    let public = Public::of(&lecture);
    let script = sound_script(&public)?;
    let Some(deck) = public.deck.path() else {
        refuse!(
            "there is no deck {} to confirm: `pillars slides --text` writes it",
            target.display()
        );
    };
    let text = confirmation::confirmed(&text_in(deck)?, &script.fingerprints);
    with_own_deck(notebook.again(), &lecture, text.into_bytes())
}

/// Gives the notebook a deck file: that of its original, the slides in its metadata, or else a draft.
pub fn write_text(notebook: &Document) -> Result<Files> {
    let (lecture, target) = (Lecture::of(notebook), file_of(&notebook.path));
    let public = Public::of(&lecture);
    if target.exists() && public.deck.path() != Some(&target) {
        refuse!("{} exists, but is not this notebook's deck: move it away", target.display());
    }
    if let Some(deck) = public.deck.path().and_then(|deck| std::fs::read(deck).ok()) {
        return with_own_deck(notebook.again(), &lecture, deck);
    }
    if notebook.root()["nbformat_minor"].as_i64() < Some(WITH_IDS) {
        refuse!("its cells have no ids, by which slides name them: save it with JupyterLab 4");
    }

    let script = sound_script(&public)?;
    let text = as_text(&script, &public)?;
    let moved = moved_out(&script, &public, notebook);
    if let Some(source) =
        crate::pair::text_of(notebook).filter(|_| moved.cells() != notebook.cells())
    {
        refuse!(
            "its cells have slides or slide types from {}: remove these there first",
            source.display()
        );
    }
    with_own_deck(moved, &lecture, text.into_bytes())
}

/// By the name in its metadata, a notebook finds its deck and the outputs of its edits after it has been renamed.
fn with_own_deck(mut notebook: Document, lecture: &Lecture, deck: Vec<u8>) -> Result<Files> {
    let (path, name) = (&lecture.path, stem_of(&lecture.path));
    let mut files = vec![(file_of(path), deck)];
    let saved = edits::Saved::of(lecture);
    if !saved.records.is_empty() && !edits::file_of(path).exists() {
        files.push((edits::file_of(path), text_in(&saved.file)?.into_bytes()));
    }

    let as_read = Document::parse_for_any_kernel(path, notebook.text_as_read())?;
    notebook.root_mut()["metadata"][DECK] = name.into();
    files.extend((notebook.root() != as_read.root()).then(|| (path.clone(), notebook.bytes())));
    Ok(files)
}

fn as_text(script: &Script, public: &Public) -> Result<String> {
    let (mut parts, mut heading) = (vec![], stem_of(&public.path));
    for cell in &public.exported {
        heading = headings(cell.markdown()).last().map_or(heading, |(_, words)| words);
        let column = format!("# {heading}");

        let mut slides = vec![];
        for written in script.slides.iter().filter(|it| std::ptr::eq(it.carrier, cell)) {
            slides.push((Settings::from_json(&written.entry.keys)?, written.entry.opens_column));
        }
        if script.slides.is_empty() {
            let is_new_column = !parts.contains(&column);
            slides.extend(
                drafts(cell, heading)
                    .into_iter()
                    .enumerate()
                    .map(|(at, it)| (it, at == 0 && is_new_column)),
            );
        }

        for (settings, opens_column) in slides {
            parts.extend((opens_column || parts.is_empty()).then(|| column.clone()));
            let slide = settings.as_text(&cell.id);
            if Deck::parse(&slide, Path::new(&cell.name()))?.entries.len() != 1 {
                refuse!(
                    "a slide of {} has a heading in its text: begin that with ###",
                    cell.name()
                );
            }
            parts.push(slide);
        }
    }
    Ok(if parts.is_empty() { format!("## {heading}") } else { parts.join("\n\n") } + "\n")
}

/// For a cell without a slide type: a slide for its question, edit, task or algorithm, and for each result.
fn drafts(cell: &Cell, heading: &str) -> Vec<Settings> {
    if cell.slide_type().is_some() || cell.has_tag("exercise") {
        return vec![];
    }
    let texts = paragraphs(cell.markdown());
    let quote = |role: Role| {
        let is_it = |text: &&&str| {
            Role::of_paragraph(text) == role && !(role == Role::Task && is_numbered(text))
        };
        Vec::from_iter(
            texts.iter().find(is_it).and_then(|text| text.split(' ').next()).map(str::to_owned),
        )
    };
    let titled = |title: &str| Settings { title: title.to_owned(), ..Settings::default() };

    let mut slides = vec![];
    if !texts.is_empty() && has_choices(cell) {
        slides.push(Settings {
            quotes: quote(Role::Prediction),
            choices: true,
            ..titled("What do you expect?")
        });
    }
    if !quote(Role::Edit).is_empty() && !cell.stated("edits").is_empty() {
        slides.push(Settings {
            edit: Some(cell.id.clone()),
            ..titled("What happens after this change?")
        });
    }
    if !quote(Role::Task).is_empty() {
        slides.push(Settings { quotes: quote(Role::Task), ..titled("Your turn") });
    }

    let shown = results(&cell.outputs);
    if texts.is_empty() && cell.has_tag("algorithm") && !cell.is_folded() && shown.is_empty() {
        slides.push(titled(heading));
    }
    for (number, output) in (1..).zip(&cell.outputs).filter(|(_, output)| shown.contains(output)) {
        slides.push(Settings {
            output: Some(number),
            ..titled(title(output).as_deref().unwrap_or(heading))
        });
    }
    slides
}

/// The notebook without the written slides in its metadata. The cells that joined a slide still do.
fn moved_out(script: &Script, public: &Public, notebook: &Document) -> Document {
    let begins_slide =
        |cell: &Cell| matches!(cell.slide_type(), Some(SlideType::Slide | SlideType::Subslide));
    let has_slides = !script.slides.is_empty() || public.cells.iter().any(begins_slide);

    let mut cells = Cell::all(notebook.cells());
    for cell in &mut cells {
        if script.slides.iter().any(|slide| slide.carrier.id == cell.id) {
            cell.forget("slideshow");
            cell.take_own("slides");
        } else if has_slides
            && cell.slide_type().is_none()
            && public.cells.iter().any(|it| it.id == cell.id)
        {
            cell.metadata["slideshow"] = json!({"slide_type": SlideType::Joined.name()});
        }
    }
    notebook.with_typed_cells(&cells)
}
