//! Reads a lecture from a text: Markdown, or a Rust file with marks between its cells.
//!
//! The notation is closed. It is GitHub's Markdown, our own forms, and the metadata of cells as jupytext writes it. The reader
//! goes on after anything else and notes a [`Fault`], so that one run can list them all.

mod foreign;
mod front_matter;
mod markdown;
mod metadata;
mod script;

use std::path::Path;

use crate::cell::{Cell, CellType};
use crate::document::Document;
use crate::files::{ending_of, readable, stem_of, text_in};
use crate::private::{parts, slips};
use crate::refusal::unless_sound;
use crate::role::Role;
use crate::{Concern, Fault, Result, notation};
use front_matter::Header;

const ENDINGS: [&str; 7] = ["md", "markdown", "myst", "mystnb", "qmd", "rmd", "rs"];

/// Whether the file's name says that it is a text.
pub fn is_text(path: &Path) -> bool {
    ENDINGS.contains(&ending_of(path).as_str())
}

/// Whether a file is written as a lecture: with cells that run, or with a prediction. A README or a deck is none.
pub fn is_lecture(path: &Path) -> bool {
    let is_in =
        |folder: &str| path.parent().and_then(Path::file_name).is_some_and(|name| name == folder);
    if !is_text(path) || stem_of(path).eq_ignore_ascii_case("readme") || is_in("slides") {
        return false;
    }
    let text = readable(&std::fs::read(path).unwrap_or_default()).replace("\r\n", "\n");
    let Ok(Typed { cells, faults, .. }) = read(path, &text) else { return false };
    let asks = |cell: &Cell| {
        cell.source.contains('[')
            && crate::markdown::paragraphs::paragraphs(cell.markdown())
                .into_iter()
                .any(|it| Role::of_paragraph(it) == Role::Prediction)
    };
    cells.iter().any(|cell| cell.is_code() || asks(cell))
        || faults.iter().any(|fault| fault.concern == Concern::Code)
}

/// The notebook that a text gives, and all that is wrong with the text.
pub struct Converted {
    pub notebook: Document,
    pub faults: Vec<Fault>,
    pub has_private_parts: bool,
}

impl Converted {
    /// The notebook, unless the text has a fault.
    pub fn strictly(self) -> Result<Document> {
        unless_sound(&self.notebook.path, self.faults, self.has_private_parts)?;
        Ok(self.notebook)
    }
}

pub fn open(path: &Path) -> Result<Converted> {
    convert(path, &text_in(path)?, &[])
}

/// Cells without a label take their ids from those of the `earlier` notebook that they continue.
pub fn convert(path: &Path, text: &str, earlier: &[serde_json::Value]) -> Result<Converted> {
    let Typed { cells, header, mut faults } = read(path, text)?;
    faults.extend(cells.iter().flat_map(foreign::in_cell));
    let cells = notation::cut(cells, true, &mut faults);

    // The marks are checked while each line is still where it was typed.
    let parts = parts::separated(&cells, &mut vec![]);
    let public = Vec::from_iter(parts.iter().filter(|part| part.is_public()));
    let begins_note = |cell: &&Cell| !crate::private::tags::withhold(cell);
    faults.extend(cells.iter().filter(begins_note).filter_map(slips::of_marker));
    if !cells.iter().any(crate::private::solutions::is_graded) {
        faults.extend(public.iter().flat_map(|part| slips::in_cell(part, true)));
    }
    faults.extend(foreign::in_footnotes(&public));

    let has_private_parts =
        public.len() < parts.len() || cells.iter().any(crate::private::solutions::are_in);
    let cells = notation::in_text(cells, earlier, &mut faults);
    let notebook = Document::empty(path, header.metadata).with_typed_cells(&cells).runnable()?;
    Ok(Converted { notebook, faults, has_private_parts })
}

/// The cells of a text in any notation, with their options still in their code.
pub(crate) fn as_typed(path: &Path, text: &str) -> Result<Vec<Cell>> {
    Ok(read(path, text)?.cells)
}

/// The cells as they are typed.
struct Typed {
    cells: Vec<Cell>,
    header: Header,
    faults: Vec<Fault>,
}

fn read(path: &Path, text: &str) -> Result<Typed> {
    let (ending, mut faults) = (ending_of(path), vec![]);
    let header = Header::of(text, ending == "rs", &mut faults);

    // Blank lines stand in for the front matter, so that the others keep their numbers.
    let body = "\n".repeat(header.length)
        + &String::from_iter(text.split_inclusive('\n').skip(header.length));
    let mut cells = match ending.as_str() {
        "rs" => script::cells(&body, &header, &mut faults),
        _ => markdown::cells(&body, &ending, &header, &mut faults),
    };
    if cells.is_empty() && faults.is_empty() && ending == "rs" {
        refuse!(
            "{0} has no cells: begin each with a line `// %%`, or convert it with `jupytext --to ipynb {0}`",
            path.display()
        );
    }

    header.add_title(&mut cells);
    if cells.is_empty() && faults.is_empty() {
        refuse!("{} is empty: write a heading and some text into it", path.display());
    }
    Ok(Typed { cells, header, faults })
}

/// A cell with these lines, each with its number. Blank lines at either end are left out.
fn cell_of<'a>(cell_type: CellType, lines: impl IntoIterator<Item = (usize, &'a str)>) -> Cell {
    let mut lines = Vec::from_iter(lines.into_iter().skip_while(|(_, line)| line.is_empty()));
    while lines.pop_if(|(_, line)| line.is_empty()).is_some() {}
    let (lines, source): (Vec<usize>, Vec<&str>) = lines.into_iter().unzip();
    Cell { lines, ..Cell::new(cell_type, source.join("\n")) }
}

/// Jupytext turns a command such as `:dep` into a comment where the text should be valid Rust.
fn as_command(line: &str) -> Option<&str> {
    let command = line.strip_prefix("//")?.trim_prefix(" ");
    command.strip_prefix(':')?.starts_with(char::is_alphabetic).then_some(command)
}
