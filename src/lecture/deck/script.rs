//! The written slides of a lecture, from its deck file and its cells' metadata, and what is wrong with them.

use std::collections::BTreeMap;
use std::path::Path;

use super::DeckFile;
use super::confirmation::{Confirmation, fingerprints};
use super::content::Content;
use super::file::{Deck, Entry, TITLE_KEYS};
use super::settings::Settings;
use crate::cell::{Cell, SlideType, named};
use crate::document::DECK;
use crate::files::text_in;
use crate::markdown::paragraphs::headings;
use crate::numbers::typed_in;
use crate::{Public, Result};

const CONFIRM: &str = "`pillars slides --confirm NOTEBOOK`";

pub struct Written<'a> {
    pub entry: Entry,
    /// The cell at which the slide stands.
    pub carrier: &'a Cell,
    pub content: Content<'a>,
}

pub struct Script<'a> {
    public: &'a Public,
    cells: &'a [Cell],
    sections: Vec<&'a [Cell]>,
    pub slides: Vec<Written<'a>>,
    pub front_matter: BTreeMap<String, String>,
    pub has_public_notes: bool,
    confirmation: Option<Confirmation>,
    pub fingerprints: Vec<String>,
    // A mistake or an outdated slide fails the check. A remark does not.
    pub mistakes: Vec<String>,
    pub outdated: Vec<String>,
    pub remarks: Vec<String>,
}

impl<'a> Script<'a> {
    pub fn of(public: &'a Public) -> Self {
        let cells = &public.exported;
        let (slides, front_matter, fingerprints, mistakes, outdated) = Default::default();
        let remarks = public.warnings.clone();
        let mut script = Self {
            public,
            cells,
            sections: sections(cells).collect(),
            slides,
            front_matter,
            has_public_notes: false,
            confirmation: None,
            fingerprints,
            mistakes,
            outdated,
            remarks,
        };

        match &public.deck {
            DeckFile::At(file) => {
                let added = script.add_file(file);
                script.mistakes.extend(added.err().map(|why| why.0));
            }
            DeckFile::Stranger(file) => {
                script.remarks.push(format!(
                    "{} is not used: it has no ```slide block, or cells have their own slides",
                    file.display()
                ));
            }
            DeckFile::None => {}
        }
        for cell in cells.iter().filter(|cell| !cell.is_off_the_slides()) {
            for (number, keys) in (1..).zip(cell.stated("slides")) {
                let opens_column = number == 1 && cell.slide_type() == Some(SlideType::Slide);
                script.add(
                    Entry::in_metadata(
                        keys.clone(),
                        format!("slide {number} of {}", cell.name()),
                        opens_column,
                    ),
                    cell,
                );
            }
        }
        script
    }

    fn add_file(&mut self, file: &Path) -> Result<()> {
        let name = file.display();
        if !file.is_file() {
            refuse!(
                "the deck {name} is missing: put it back, or remove \"{DECK}\" from the notebook's metadata"
            );
        }
        let text = text_in(file)?;
        let deck = Deck::parse(&text, file)?;
        self.has_public_notes = deck.has_public_notes();
        self.front_matter = deck.front_matter;

        let is_used =
            |key: &&str| TITLE_KEYS.contains(key) || *key == "notes" && self.has_public_notes;
        let unused = Vec::from_iter(
            self.front_matter.keys().map(String::as_str).filter(|key| !is_used(key)),
        )
        .join(", ");
        if !unused.is_empty() {
            self.remarks.push(format!(
                "{name}: the title slide uses only {}, and ignores {unused}",
                TITLE_KEYS.join(", ")
            ));
        }

        let Some(first) = self
            .cells
            .iter()
            .find(|cell| !cell.is_off_the_slides())
            .filter(|_| !deck.entries.is_empty())
        else {
            refuse!(
                "{name} gives no slide: begin each with `## A statement`, and do not skip all cells"
            );
        };
        self.confirmation = Confirmation::of(&text);
        if self.confirmation.is_none() {
            self.remarks
                .push(format!("{name} is not confirmed, so its words can drift: run {CONFIRM}"));
        }
        for entry in deck.entries {
            self.add(entry, self.slides.last().map_or(first, |slide| slide.carrier));
        }
        Ok(())
    }

    /// Adds the slide at the cell that it names, or else at `carrier`.
    fn add(&mut self, entry: Entry, carrier: &'a Cell) {
        let place = entry.place.clone();
        if let Err(mistake) = self.try_to_add(entry, carrier) {
            self.mistakes.push(format!("{place} is left out: {mistake}"));
        }
    }

    fn try_to_add(&mut self, entry: Entry, mut carrier: &'a Cell) -> Result<()> {
        let place = &entry.place;
        if let Some(mistake) = entry.mistakes.first() {
            refuse!("{mistake}");
        }
        if let Some(id) =
            entry.at.as_deref().or(entry.keys["cell"].as_str()).filter(|_| entry.line.is_some())
        {
            carrier = named(self.cells, id, if entry.at.is_some() { "at" } else { "cell" }).or_else(|missing| match self.public.shortened.contains(id) {
                true => refuse!("the cell \"{id}\" is not public; remove this slide, or the tag that withholds the cell"),
                false => Err(missing),
            })?;
        }
        if let Some(slide_type) = carrier.slide_type().filter(|_| carrier.is_off_the_slides()) {
            self.remarks.push(format!(
                "{place} is not shown: {} has the slide type {}",
                carrier.name(),
                slide_type.name()
            ));
            return Ok(());
        }

        let settings = Settings::public(&entry.keys)?;
        let content = Content::of(
            &settings,
            carrier,
            self.cells,
            &self.public.records,
            entry.line.is_some(),
        )?;
        self.mistakes
            .extend(content.mistakes.iter().map(|mistake| format!("{place} is wrong: {mistake}")));

        // A number without a source is only a remark, because it may be a date or a room.
        let section = self
            .sections
            .iter()
            .copied()
            .find(|section| section.iter().any(|cell| std::ptr::eq(cell, carrier)));
        let numbers =
            without_source(&settings, section.into_iter().flatten().chain([content.source]));
        if !numbers.is_empty() {
            self.remarks.push(format!(
                "{place} says {numbers}, but its section of the notebook does not; take a result from the outputs, and list any other number under \"given\""
            ));
        }

        if entry.line.is_some() {
            self.fingerprints
                .extend(fingerprints(&content, &settings).into_iter().map(|(_, hash)| hash));
            if let Some(part) = self
                .confirmation
                .as_ref()
                .and_then(|it| it.first_change(&content, &settings, carrier))
            {
                let title = &content.title;
                self.outdated.push(format!("{place}, “{title}”, may be outdated: {part} is new or has changed; read the slide, and then run {CONFIRM}"));
            }
        }
        self.slides.push(Written { entry, carrier, content });
        Ok(())
    }
}

/// A section begins at each cell with a heading of the first or second level.
pub fn sections(cells: &[Cell]) -> impl Iterator<Item = &[Cell]> {
    let begins_section = |cell: &Cell| {
        cell.markdown().contains("# ")
            && headings(&cell.source).iter().any(|(level, _)| *level <= 2)
    };
    cells.chunk_by(move |_, next| !begins_section(next))
}

/// The numbers that are typed on a slide, but stand neither in the text nor in the code of these cells.
fn without_source<'a>(settings: &Settings, cells: impl Iterator<Item = &'a Cell>) -> String {
    // Neither the numbers of a list count, nor those in a link's address.
    let text = regex!(r"(?m)^ *\d+\. |\]\([^)]*\)")
        .replace_all(settings.text.as_deref().unwrap_or_default(), "");
    let mut typed = typed_in(&format!("{}\n{text}", settings.title));
    for source in [&settings.given].into_iter().chain(cells.map(|cell| &cell.source)) {
        if !typed.is_empty() {
            let known = typed_in(source);
            typed.retain(|number| !known.contains(number));
        }
    }
    typed.sort_by(f64::total_cmp);
    typed.dedup();
    Vec::from_iter(typed.iter().map(f64::to_string)).join(", ")
}
