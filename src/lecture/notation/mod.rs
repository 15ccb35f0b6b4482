//! Turns what a lecturer has typed in her cells into the metadata and the extra cells that all other code reads.
//!
//! Cell options are those of Quarto, a prediction is a task list, an edit is a diff, and a solution is marked as in
//! nbgrader. Converting the result again changes nothing, except that figures are renumbered and diffs are read anew.

mod blocks;
mod edits;
mod exercises;
mod figures;
mod names;
pub(crate) mod options;
mod predictions;

use serde_json::{Value, json};

pub(crate) use self::edits::has_diff;
pub use self::exercises::{Solution, solutions};
use crate::cell::{Cell, SlideType};
use crate::document::Document;
use crate::markdown::portable::Definitions;
use crate::private::solutions::{has_solution, is_graded};
use crate::refusal::unless_sound;
use crate::role::Role;
use crate::{Fault, Result, rust};

/// A notebook with all that is typed in its cells converted.
pub fn converted(notebook: &Document) -> Result<Document> {
    let (typed, mut faults) = (Cell::all(notebook.cells()), vec![]);
    let cells = in_notebook(typed.clone(), &mut faults);
    unless_sound(&notebook.path, faults, true)?;
    Ok(if cells == typed { notebook.again() } else { notebook.with_typed_cells(&cells) })
}

pub(crate) fn in_notebook(cells: Vec<Cell>, faults: &mut Vec<Fault>) -> Vec<Cell> {
    // The source of an assignment keeps its markers, by which it is withheld as a whole.
    let is_exercise =
        |cell: &Cell| cell.is_code() && has_solution(cell) && rust::calls_exercise(&cell.source);
    if cells.iter().any(|cell| is_graded(cell) || has_solution(cell) && !is_exercise(cell)) {
        return cells;
    }

    let is_typed = |cell: &Cell| {
        is_exercise(cell)
            || options::are_typed(cell)
            || blocks::has_invitation(cell)
            || figures::is_caption(cell)
    };
    if !cells.iter().any(is_typed) {
        faults.extend(cells.iter().flat_map(|cell| options::misplaced(cell, false)));
        return cells;
    }
    let mut cells = cut(cells, false, faults);
    names::give(&mut cells, &[], faults);
    link(&mut cells, faults);
    cells
}

/// Applies the options of the cells, and begins a new cell at each section and each invitation.
pub(crate) fn cut(typed: Vec<Cell>, is_text: bool, faults: &mut Vec<Fault>) -> Vec<Cell> {
    let mut cells = vec![];
    for mut cell in typed {
        if cell.is_code() {
            faults.extend(options::apply(&mut cell, is_text));
            faults.extend(options::misplaced(&cell, is_text));
        }
        if is_text || blocks::has_invitation(&cell) {
            cells.extend(blocks::split(cell, is_text));
        } else {
            cells.push(cell);
        }
    }

    // In a text, a section is what a cell is in a notebook: a private note lasts until its end.
    for cell in cells.iter_mut().filter(|cell| is_text && !blocks::begins_section(cell)) {
        cell.set_own("continues", true);
    }
    cells
}

/// Converts the cells of a text, which have been [`cut`].
pub(crate) fn in_text(
    mut typed: Vec<Cell>,
    earlier: &[Value],
    faults: &mut Vec<Fault>,
) -> Vec<Cell> {
    for (index, cell) in typed.iter_mut().enumerate() {
        cell.index = index;
        if !cell.id.is_empty() {
            cell.set_own("labelled", true);
        }
    }
    let convert = |mut cells: Vec<Cell>, earlier: &[Cell], faults: &mut Vec<Fault>| {
        names::give(&mut cells, earlier, faults);
        link(&mut cells, faults);
        let definitions = Definitions::of(&cells);
        for cell in &mut cells {
            definitions.rewrite(cell);
            cell.set_own("role", Role::of_cell(cell).name());
        }
        cells
    };

    // The earlier cells are converted already, so they are compared with a first conversion.
    let earlier_cells = Cell::all(earlier);
    if !earlier.is_empty() {
        let draft = convert(typed.clone(), &[], &mut vec![]);
        names::inherit(&mut typed, &draft, &earlier_cells);
    }
    convert(typed, &earlier_cells, faults)
}

/// The steps that refer to other cells, and so need their ids.
fn link(cells: &mut Vec<Cell>, faults: &mut Vec<Fault>) {
    if !cells.iter().any(is_graded) {
        exercises::separate(cells, faults);
    }
    figures::add_captions(cells);
    figures::number(cells, faults);
    edits::read(cells, faults);
    predictions::read(cells, faults);
}

/// A Markdown cell that was cut out of `whole`, and is therefore private if that is.
fn part_of(whole: &Cell, text: &str) -> Cell {
    let mut part =
        Cell { lines: Vec::from_iter(whole.line(0)), index: whole.index, ..whole.excerpt(text) };
    part.set_own("continues", true);
    if let Some(slide_type @ (SlideType::Skip | SlideType::Notes)) = whole.slide_type() {
        part.metadata["slideshow"] = json!({ "slide_type": slide_type.name() });
    }

    // The other tags say how code is shown and run.
    let is_about_code = |tag: &&str| {
        let tag = crate::cell::usual_spelling(tag);
        let prefixes = ["hide-", "remove-input", "remove-output", "remove-std", "raises-", "skip-"];
        whole.is_code()
            && (["exercise", "result", "claims"].contains(&&*tag)
                || prefixes.iter().any(|it| tag.starts_with(it)))
    };
    whole.tags().filter(|tag| !is_about_code(tag)).for_each(|tag| part.add_tag(tag));
    part
}

/// Puts a cell that is made from the one at `at` directly below it, in place of an earlier version. Its metadata names that
/// cell in the field `relation`, and its id is `prefix` and that cell's id, unless another cell has this.
fn put_below(cells: &mut Vec<Cell>, at: usize, mut made: Cell, relation: &str, prefix: &str) {
    made.set_own(relation, cells[at].id.as_str());
    if let Some(earlier) = cells.iter_mut().find(|cell| cell.own(relation) == made.own(relation)) {
        *earlier = Cell { id: earlier.id.clone(), ..made };
        return;
    }
    made.id = names::free(&format!("{prefix}{}", cells[at].id), |id| {
        cells.iter().all(|cell| cell.id != id)
    });
    cells.insert(at + 1, made);
}
