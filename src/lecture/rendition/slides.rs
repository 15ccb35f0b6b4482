//! Deals the cells of a lecture out to slides. The browser then fits them to the screen (deck.js).

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Map, Value, json};

use super::{Rendition, automatic};
use crate::cell::{Cell, SlideType};
use crate::course::Readme;
use crate::deck::content::choice_lists;
use crate::deck::file::TITLE_KEYS;
use crate::deck::script::{Script, Written, sections};
use crate::files::stem_of;
use crate::markdown::literal;
use crate::markdown::paragraphs::{headings, paragraphs};
use crate::markdown::portable::{Definitions, as_html};
use crate::outputs::{is_stale_mark, plain, results, title};
use crate::role::{BYLINE, Role};
use crate::{Lecture, Public};

/// Which of a deck file's notes the speaker's view has. It always has the public prose of the lecture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notes {
    /// None, unless the deck asks for them. These are the slides of a site.
    Published,
    /// Those below `### Notes`.
    Speaker,
}

pub fn slides(public: &Public, notes: Notes, course: Option<&Readme>) -> Rendition {
    Deck::dealt(public, &public.exported, Some(notes), course)
}

/// The lecturer's own slides, whose notes have all that is private.
pub fn private_slides(lecture: &Lecture, course: Option<&Readme>) -> Rendition {
    let public = Public::of(lecture);
    let mut exported = public.exported.iter().cloned();
    let with_secrets = lecture.parts.iter().filter_map(|part| match part.is_public() {
        true => exported.next(),
        false => public
            .run
            .with_numbers(vec![part.clone().with_slide_type(SlideType::Notes)], &mut vec![])
            .pop(),
    });
    Deck::dealt(&public, &Vec::from_iter(with_secrets), None, course)
}

#[derive(Default)]
struct Slide {
    title: String,
    cells: Vec<Cell>,
    notes: Vec<Cell>,
    /// In the overview, the slide is the first of a column.
    opens_column: bool,
    /// What only the browser can do: see `View` in view.js.
    view: Map<String, Value>,
    /// The attributes of reveal.js, such as a background.
    data: Map<String, Value>,
    /// Where it stands in the deck file, if it does.
    line: Option<usize>,
}

impl Slide {
    /// The cells by which nbconvert shows it.
    fn into_cells(mut self) -> impl Iterator<Item = Cell> {
        let title = Cell::prose(if self.title.is_empty() {
            self.title
        } else {
            format!("## {}", self.title)
        });
        let mut title = title.with_slide_type(if self.opens_column {
            SlideType::Slide
        } else {
            SlideType::Subslide
        });
        let view = utf8_percent_encode(&Value::Object(self.view).to_string(), NON_ALPHANUMERIC)
            .to_string();
        self.data.insert("view".into(), view.into());
        title.set("slideshow", "data", self.data);
        [title]
            .into_iter()
            .chain(self.cells)
            .chain(self.notes.into_iter().map(|note| note.with_slide_type(SlideType::Notes)))
    }

    /// Tells the automatic slides of a section apart.
    fn retitle(&mut self) {
        if let Some(title) = self.cells.iter().flat_map(|cell| &cell.outputs).find_map(title) {
            self.title = title;
        }
        let Some(first) = self.cells.first_mut() else { return };
        let label = match first.is_code() {
            true => regex!(r"(?m)^(?:pub )?(?:fn|struct|enum|trait) (\w+)")
                .captures(&first.source)
                .map(|it| format!("`{}`", &it[1])),
            false => regex!(r"^[> ]*\*\*([^*\n]{1,40}?)[.:]?\*\*")
                .captures(&first.source)
                .map(|it| it[1].to_owned()),
        };
        if let Some(label) =
            label.filter(|label| !self.title.to_lowercase().contains(&label.to_lowercase()))
        {
            self.title += &format!(": {label}");
            // A paragraph that has only the label would repeat the title.
            let rest = first.source.strip_prefix(&format!("**{label}**"));
            if let Some(rest) =
                rest.and_then(|rest| rest.strip_prefix("\n\n").or(rest.is_empty().then_some("")))
            {
                first.source = rest.to_owned();
            }
        }
    }
}

/// What becomes of a cell.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Use {
    Skipped,
    Note,
    /// Written slides stand for it.
    Written,
    Shown,
}

struct Deck<'a> {
    script: &'a Script<'a>,
    /// `None` if the notes have everything.
    notes: Option<Notes>,
    has_file: bool,
    /// Otherwise notes were written as such: they belong to the slide before them, and their headings open no section.
    has_prose_as_notes: bool,
    slides: Vec<Slide>,
    heading: String,
    /// The notes that open a section wait for its first slide.
    waiting: Vec<Cell>,
    /// Code that the room does not see follows the present slide, if the address asks for `?code`.
    code: Vec<Slide>,
}

impl Deck<'_> {
    fn dealt(
        public: &Public,
        cells: &[Cell],
        notes: Option<Notes>,
        course: Option<&Readme>,
    ) -> Rendition {
        let script = &Script::of(public);
        let kept = Vec::from_iter(
            public.exported.iter().filter(|cell| cell.slide_type() != Some(SlideType::Skip)),
        );
        let has_file = public.deck.path().is_some();
        let is_automatic = !has_file && !kept.iter().any(|cell| begins_slide(cell));
        let has_prose_as_notes =
            is_automatic || has_file || kept.iter().any(|cell| !cell.stated("slides").is_empty());
        let heading = stem_of(&public.path).to_owned();
        let mut deck = Deck {
            script,
            notes,
            has_file,
            has_prose_as_notes,
            slides: vec![],
            heading,
            waiting: vec![],
            code: vec![],
        };

        // A lecturer's slide in the first cell is the title slide.
        if is_automatic
            || kept
                .first()
                .is_none_or(|first| matches!(deck.use_of(first), Use::Note | Use::Written))
        {
            let own = kept
                .iter()
                .flat_map(|cell| headings(cell.markdown()))
                .find(|(level, _)| *level == 1);
            let given =
                script.front_matter.get("title").filter(|it| !it.is_empty()).map(|it| literal(it));
            let title = given.as_deref().or(own.map(|it| it.1)).unwrap_or(&deck.heading);
            deck.begin(Slide {
                cells: vec![Cell::prose(format!("# {title}"))],
                ..Slide::default()
            });
        }
        for section in sections(cells) {
            match is_automatic {
                true => deck.add_automatic(&automatic::with_types(
                    section,
                    &public.exported,
                    &public.records,
                )),
                false => deck.add_cells(section),
            }
        }

        let mut slides = deck.into_slides();
        if let Some(first) = slides.first_mut() {
            add_byline(first, script, &public.exported, course);
        }
        let mut cells = Vec::from_iter(slides.into_iter().flat_map(Slide::into_cells));
        let definitions = Definitions::of(public.exported.iter().chain(&cells));
        cells.iter_mut().for_each(|cell| definitions.rewrite(cell));

        let mut warnings =
            [&public.lost_ties[..], &script.mistakes, &script.outdated, &script.remarks].concat();
        if public.cells.iter().flat_map(|cell| &cell.outputs).any(is_stale_mark) {
            warnings.push("an update has marked some outputs as stale: run `pillars accept`, and export again".into());
        }
        Rendition { has_mistakes: !script.mistakes.is_empty(), ..Rendition::of(cells, warnings) }
    }

    /// The slides of a deck file come in its order, and the others stay between them.
    fn into_slides(mut self) -> Vec<Slide> {
        if let Some(last) = self.slides.last_mut() {
            last.notes.append(&mut self.waiting);
        }
        self.slides.append(&mut self.code);

        let places =
            Vec::from_iter((0..self.slides.len()).filter(|at| self.slides[*at].line.is_some()));
        let mut written =
            Vec::from_iter(places.iter().map(|at| std::mem::take(&mut self.slides[*at])));
        written.sort_by_key(|slide| slide.line);
        places.into_iter().zip(written).for_each(|(at, slide)| self.slides[at] = slide);
        self.slides
    }

    fn add_automatic(&mut self, parts: &[Cell]) {
        let first = self.slides.len() + self.code.len();
        self.add_cells(parts);
        for (at, slide) in
            self.slides.iter_mut().skip(first).filter(|slide| slide.view.is_empty()).enumerate()
        {
            slide.opens_column = at == 0;
            slide.retitle();
        }
    }

    fn add_cells(&mut self, cells: &[Cell]) {
        let mut before = None;
        for cell in cells {
            let used = self.use_of(cell);
            match used {
                Use::Skipped => continue,
                Use::Note => self.add_note(cell),
                Use::Written => self.add_written(cell, before),
                Use::Shown => self.add_whole(cell),
            }
            if !cell.is_public() {
                continue;
            }

            if let Some((_, words)) = headings(cell.markdown())
                .last()
                .filter(|_| used != Use::Note || self.has_prose_as_notes)
            {
                self.heading = (*words).to_owned();
            }
            if cell.is_code()
                && !code_of(cell).is_empty()
                && (used != Use::Shown || cell.is_folded())
            {
                let view = Map::from_iter([("isOptional".to_owned(), json!(true))]);
                self.code.push(Slide {
                    title: self.heading.clone(),
                    cells: vec![Cell::code(&cell.source)],
                    view,
                    ..Slide::default()
                });
            }
            before = Some(cell);
        }
    }

    fn begin(&mut self, mut slide: Slide) {
        slide.notes.splice(..0, self.waiting.drain(..));
        self.slides.append(&mut self.code);
        self.slides.push(slide);
    }

    fn add_note(&mut self, cell: &Cell) {
        let waits =
            !self.waiting.is_empty() || self.has_prose_as_notes && cell.source.starts_with("##");
        match self.slides.last_mut().filter(|_| !waits) {
            Some(slide) => slide.notes.push(as_note(cell)),
            None => self.waiting.push(as_note(cell)),
        }
    }

    fn add_whole(&mut self, cell: &Cell) {
        let slide_type = cell.slide_type();
        if begins_slide(cell) || self.slides.is_empty() {
            let data = cell.metadata["slideshow"]["data"]
                .as_object()
                .filter(|_| slide_type.is_some())
                .cloned()
                .unwrap_or_default();
            self.begin(Slide {
                title: self.heading.clone(),
                opens_column: slide_type == Some(SlideType::Slide),
                data,
                ..Slide::default()
            });
        }
        let shown = whole(cell).with_slide_type(
            slide_type.filter(|it| *it == SlideType::Fragment).unwrap_or(SlideType::Joined),
        );
        self.slides.last_mut().into_iter().for_each(|slide| slide.cells.push(shown.clone()));
    }

    fn add_written(&mut self, cell: &Cell, before: Option<&Cell>) {
        let script = self.script;
        for written @ Written { entry, content, .. } in
            script.slides.iter().filter(|it| it.carrier.index == cell.index)
        {
            let (title, view) = (content.title.clone(), content.view.clone());
            let mut slide = Slide {
                title,
                cells: cells_of(written),
                opens_column: entry.opens_column,
                view,
                line: entry.line,
                ..Slide::default()
            };
            // In deck.js, a higher heading would replace the title.
            if let Some(first) =
                slide.cells.first_mut().filter(|first| entry.line.is_some() && first.is_markdown())
            {
                first.source = regex!(r"^\s*#{1,3} ").replace(&first.source, "#### ").into_owned();
            }

            // The text above a code cell introduces it.
            let prose = if cell.is_markdown() {
                Some(cell)
            } else {
                before.filter(|it| it.is_markdown() && self.waiting.is_empty())
            };
            slide.notes.extend(prose.map(as_note));
            let has_notes = self.notes != Some(Notes::Published) || script.has_public_notes;
            let own = [
                self.notes.is_none().then_some(&entry.private_notes),
                has_notes.then_some(&entry.notes),
            ];
            self.waiting.splice(
                ..0,
                own.into_iter().flatten().filter(|text| !text.is_empty()).map(Cell::prose),
            );
            self.begin(slide);
        }
    }

    fn use_of(&self, cell: &Cell) -> Use {
        let is_carrier =
            || self.script.slides.iter().any(|written| written.carrier.index == cell.index);
        match cell.slide_type() {
            Some(SlideType::Skip) => Use::Skipped,
            Some(SlideType::Notes) => Use::Note,
            _ if !cell.stated("slides").is_empty() || is_carrier() => Use::Written,
            // A deck file says what is shown, so a cell joins a slide only if it asks to.
            None if self.has_file
                && cell.metadata["slideshow"]
                    != json!({"slide_type": SlideType::Joined.name()}) =>
            {
                Use::Note
            }
            _ => Use::Shown,
        }
    }
}

fn begins_slide(cell: &Cell) -> bool {
    match cell.slide_type() {
        Some(SlideType::Slide | SlideType::Subslide) => true,
        slide_type => slide_type != Some(SlideType::Notes) && !cell.stated("slides").is_empty(),
    }
}

/// What nbconvert has been told to remove must not return in the notes.
fn code_of(cell: &Cell) -> &str {
    if cell.metadata["transient"]["remove_source"] == true { "" } else { &cell.source }
}

/// A copy of the cell without its claims and its folded code.
fn whole(cell: &Cell) -> Cell {
    let source = if cell.is_code() && cell.is_folded() { "" } else { code_of(cell) };
    Cell {
        id: String::new(),
        source: source.to_owned(),
        outputs: results(&cell.outputs),
        ..cell.clone()
    }
    .with_slide_type(SlideType::Joined)
}

/// The speaker gets the text of outputs, so that the file has no figure that the room does not see.
fn as_note(cell: &Cell) -> Cell {
    if !cell.is_code() {
        return cell.excerpt(code_of(cell));
    }
    let texts = (!cell.is_folded())
        .then(|| code_of(cell))
        .into_iter()
        .chain(cell.outputs.iter().map(plain));
    Cell::prose(
        Vec::from_iter(
            texts.filter(|text| !text.is_empty()).map(|text| format!("`````\n{text}\n`````")),
        )
        .join("\n\n"),
    )
}

fn cells_of(Written { content, .. }: &Written) -> Vec<Cell> {
    if content.is_whole_cell {
        return vec![whole(content.source)];
    }
    let code = (!content.code.is_empty()).then(|| Cell::code(&content.code));
    let outputs = (!content.outputs.is_empty()).then(|| Cell::showing(content.outputs.clone()));
    let choices = content.questions.map(|cell| choice_lists(cell, as_html)).unwrap_or_default();
    let texts = content
        .quotes
        .iter()
        .chain(&content.text)
        .chain(&choices)
        .map(|text| content.source.excerpt(text));
    code.into_iter().chain(outputs).chain(texts).collect()
}

/// Puts the course, the lecturer and the date below the title, unless the slide says them already. The deck's front matter
/// overrides the course's README. A deck that a lecturer has begun with anything but a title has no title slide.
fn add_byline(slide: &mut Slide, script: &Script, cells: &[Cell], course: Option<&Readme>) {
    if !slide
        .cells
        .first()
        .is_some_and(|first| headings(first.markdown()).iter().any(|(level, _)| *level == 1))
    {
        return;
    }
    let value = |key: &&str| match (script.front_matter.get(*key), *key) {
        (None, "course") => course.map(|it| it.title.clone()),
        (None, "lecturer") => course.map(|it| it.lecturer.clone()),
        (value, _) => value.cloned(),
    };
    let mut lines =
        Vec::from_iter(TITLE_KEYS[1..].iter().filter_map(value).map(|line| literal(&line)));

    // A text's own front matter is a paragraph below its title.
    let opening = paragraphs(cells.first().map_or("", Cell::markdown));
    let own = opening
        .into_iter()
        .find(|text| Role::of_paragraph(text) == Role::Byline)
        .and_then(|it| it.split_once('>'));
    let own = own
        .filter(|_| !slide.cells[0].source.contains(BYLINE))
        .map_or("", |(_, inside)| inside.trim_suffix("</p>"));
    lines.extend(Vec::from_iter(
        own.split("<br>").map(str::to_owned).filter(|line| !lines.contains(line)),
    ));

    let said = Vec::from_iter(
        slide
            .cells
            .iter()
            .flat_map(|cell| cell.source.lines())
            .map(|it| literal(it.trim_matches(['#', '*', '_', ' ', '\\']))),
    );
    let spans = String::from_iter(
        lines
            .iter()
            .filter(|line| !line.is_empty() && !said.contains(line))
            .map(|line| format!("<span>{line}</span>")),
    );
    if !spans.is_empty() {
        let byline = Cell::prose(format!("{BYLINE} tex2jax_ignore mathjax_ignore\">{spans}</p>"));
        slide.cells.push(byline.with_slide_type(SlideType::Joined));
    }
}
