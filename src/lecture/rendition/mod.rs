//! The cells of a page, of slides, of a handout and of a page of the book. nbconvert and Sphinx only render these.

mod automatic;
mod book;
mod handout;
mod slides;

use std::collections::BTreeSet;

use serde_json::Value;

pub use self::book::book_page;
pub use self::handout::{Solutions, handout};
pub use self::slides::{Notes, private_slides, slides};
use crate::Public;
use crate::cell::{Cell, usual_spelling};
use crate::deck::content::choice_lists;
use crate::markdown::paragraphs::places;
use crate::markdown::portable::{Definitions, as_html};
use crate::role::Role;

#[derive(Debug, Default)]
pub struct Rendition {
    pub cells: Vec<Value>,
    pub warnings: Vec<String>,
    /// Whether a written slide is lost or wrong. The warnings say which.
    pub has_mistakes: bool,
}

impl Rendition {
    fn of(mut cells: Vec<Cell>, warnings: Vec<String>) -> Self {
        let mut ids = BTreeSet::new();
        for (number, cell) in cells.iter_mut().enumerate() {
            if cell.id.is_empty() || !ids.insert(cell.id.clone()) {
                cell.id = format!("pillars-part-{number}");
            }
            if cell.is_code() && cell.source.is_empty() && cell.has_tag("remove-input") {
                cell.set("transient", "remove_source", true);
            }
            cell.forget("pillars");
            prepare(cell);
        }
        Self { cells: cells.iter().map(Cell::to_json).collect(), warnings, has_mistakes: false }
    }
}

/// Gives the tags the spelling that templates look for, and removes the outputs that need a kernel or scripts from the network.
/// A slider's figure is there without them.
fn prepare(cell: &mut Cell) {
    cell.lines.clear();
    if !cell.metadata["tags"].is_null() {
        cell.metadata["tags"] =
            BTreeSet::from_iter(cell.tags().map(usual_spelling)).into_iter().collect();
    }
    for data in cell.outputs.iter_mut().filter_map(|output| output.get_mut("data")?.as_object_mut())
    {
        data.remove("application/vnd.jupyter.widget-view+json");
    }
}

/// A web page in one file.
pub fn page(public: &Public) -> Rendition {
    Rendition::of(with_choices(public), warnings(public))
}

fn warnings(public: &Public) -> Vec<String> {
    [&public.lost_ties[..], &public.warnings].concat()
}

/// Gives each cell the footnotes and the links of the whole lecture, in a form that every renderer knows.
fn portable(mut cells: Vec<Cell>) -> Vec<Cell> {
    let definitions = Definitions::of(&cells);
    cells.iter_mut().for_each(|cell| definitions.rewrite(cell));
    cells
}

/// Lists the choices of each prediction below its paragraph, since neither a plain page nor paper has a form for them.
fn with_choices(public: &Public) -> Vec<Cell> {
    let mut cells = portable(public.exported.clone());
    for cell in cells.iter_mut().filter(|cell| cell.is_markdown()) {
        let lists = choice_lists(cell, as_html);
        if !lists.is_empty() {
            let question = places(&cell.source)
                .into_iter()
                .find(|it| Role::of_paragraph(&cell.source[it.clone()]) == Role::Prediction);
            let (before, after) =
                cell.source.split_at(question.map_or(cell.source.len(), |it| it.end));
            cell.source = format!("{before}\n\n{}\n\n{after}", lists.join("\n\n"));
        }
    }
    cells
}
