//! Quarto renders a lecture in its own notation, with our kernel. It would publish whatever has our marks for private text, so
//! the kernel does not start for a document that has one.

use std::path::{Path, PathBuf};

use crate::cell::Cell;
use crate::document::Document;
use crate::files::{ending_of, entries_of, folder_of, name_of, stem_of, text_in};
use crate::markdown::lines;
use crate::private::{notes, slips, solutions, tags};
use crate::refusal::unless_sound;
use crate::{Concern, Fault, Result, notation, text};

/// Quarto knows these, in exactly this spelling.
const OWN_TAGS: [&str; 3] = ["remove-cell", "remove-input", "remove-output"];

const SENTENCE: &str = "Quarto does not know this mark for private text, and would publish what it marks; move that text into another file, or publish the lecture with Pillars";

/// Fails if the document that Quarto is rendering, or a file that it includes, has such a mark.
pub fn refuse_private_marks(document: &Path) -> Result<()> {
    if ending_of(document) == "ipynb" {
        return refuse_in(document, cells_of(document)?);
    }
    refuse_in(document, text::as_typed(document, &text_in(document)?)?)?;
    expanded(document).map_or(Ok(()), |notebook| refuse_in(document, cells_of(&notebook)?))
}

fn cells_of(notebook: &Path) -> Result<Vec<Cell>> {
    Ok(Cell::all(Document::parse_for_any_kernel(notebook, &text_in(notebook)?)?.cells()))
}

/// The notebook that Quarto has just made of a text, with the included files in their places.
fn expanded(text: &Path) -> Option<PathBuf> {
    let name = format!("{}.quarto_ipynb", stem_of(text));
    let files = entries_of(folder_of(text)).ok()?.into_iter();
    let made = files.filter(|file| name_of(file).starts_with(&name));
    made.max_by_key(|file| file.metadata().and_then(|it| it.modified()).ok())
}

fn refuse_in(document: &Path, cells: Vec<Cell>) -> Result<()> {
    let mut faults = vec![];
    for mut cell in cells {
        let mut of_options = vec![];
        if cell.is_code() {
            of_options = notation::options::apply(&mut cell, false);
            of_options.extend(notation::options::misplaced(&cell, false));
        }
        faults.extend(of_options.into_iter().filter(|fault| fault.concern == Concern::Privacy));
        faults.extend(marks(&cell).map(|at| Fault::at(Concern::Privacy, &cell, at, SENTENCE)));
    }
    unless_sound(document, faults, true)
}

/// The bytes at which a cell has a mark, or a near miss of one.
fn marks(cell: &Cell) -> impl Iterator<Item = usize> {
    let is_ours = |tag: &str| {
        !OWN_TAGS.contains(&tag) && (tags::has_effect(tag) || tags::suggests_hiding(tag))
    };
    let is_marked = cell.tags().any(is_ours) || cell.metadata["nbgrader"]["solution"] == true;

    let code = if cell.is_code() { cell.source.as_str() } else { "" };
    let note = if cell.is_code() { notes::in_code(code) } else { notes::in_prose(&cell.source) };
    let solution = lines(&cell.source).find(|(_, line)| solutions::in_file(line)).map(|it| it.0);
    let near_miss = slips::in_code(code, false).first().map(|slip| slip.0);
    [is_marked.then_some(0), note, solution.or(near_miss)].into_iter().flatten()
}
