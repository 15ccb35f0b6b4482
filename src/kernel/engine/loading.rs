//! `:load` adds the definitions of another notebook or of a Rust file, as if they were written in the cell. Of a notebook, it
//! takes the definitions that a run from top to bottom leaves.

pub mod in_turn;
mod reader;

use crate::definitions::remainder;
use crate::parse::{Item, Kind, Split, split_with};
use pillars_jupyter::Cell;
use reader::Source;
pub use reader::{Reader, failure};
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The command.
pub const LOAD: &str = ":load";

/// Tells whether a macro expands to items; `None` for an unknown macro.
pub type WritesItems<'a> = &'a dyn Fn(&str) -> Option<bool>;

/// Adds the definitions that a cell's `:load` commands load, whose paths start at `folder`. A command that fails stays in the
/// cell, which refuses it with an explanation. Also returns a sentence for each loaded cell that is left out, although a run
/// might keep its definitions.
pub fn with_loaded(
    mut parts: Split,
    mut cell: Cell,
    folder: &Path,
    writes_items: WritesItems,
) -> (Split, Cell, Vec<String>) {
    let mut reader = Reader::new(writes_items);
    let sources = reader.follow(&mut parts.commands, folder);
    let mut loaded = merged(&sources);
    for own in parts.items.iter().chain(&parts.tests) {
        make_room_for(&mut loaded.tests, own);
    }
    parts.items.iter().for_each(|own| make_room_for(&mut loaded.items, own));
    parts.loaded.append(&mut reader.sought);
    let Split { items, tests, in_items, extern_crates, .. } = loaded;
    // The cell's result depends on the loaded code, as on its own text.
    cell.code.extend(items.iter().map(|item| format!("\n\n{}", item.piece.text)));
    parts.items.extend(items);
    parts.tests.extend(tests);
    parts.in_items.extend(in_items);
    parts.extern_crates.extend(extern_crates);
    (parts, cell, reader.left_out)
}

/// Parses a cell again, after [`with_loaded`] has returned it with `parts`.
pub fn split_again(parts: &Split, cell: &Cell, folder: &Path, writes_items: WritesItems) -> Split {
    let loaded = parts.items.iter().filter(|item| !item.piece.origins.is_empty());
    let own = cell.code.len() - loaded.map(|item| item.piece.text.len() + 2).sum::<usize>();
    with_loaded(split_with(&cell.code[..own], writes_items), cell.clone(), folder, writes_items).0
}

/// What follows the command's name.
fn named(command: &str) -> Option<&str> {
    command.strip_prefix(LOAD).filter(|files| files.starts_with(' '))
}

/// The file that `:load` takes. Of the choices in `solved.ipynb or mine.ipynb`, that is the first that exists, or else the last.
pub fn chosen(files: &str, folder: &Path) -> PathBuf {
    // The word may also be part of one file's name.
    let names = [files].into_iter().chain(files.split(" or "));
    let mut paths = names.map(|name| folder.join(name.trim().trim_matches('"')));
    let last = paths.clone().last().unwrap_or_default();
    paths.find(|path| path.exists()).unwrap_or(last)
}

/// The definitions of several cells and files. As in a notebook, the last definition of a name wins.
fn merged(sources: &[Rc<Source>]) -> Split {
    let mut all = Split::default();
    for Source { parts, .. } in sources.iter().map(Rc::as_ref) {
        for item in parts.items.iter().chain(&parts.tests) {
            make_room_for(&mut all.tests, item);
        }
        all.tests.extend(parts.tests.iter().cloned());
        for item in &parts.items {
            make_room_for(&mut all.items, item);
            all.items.push(item.clone());
        }
        all.in_items.extend(parts.in_items.clone());
        all.extern_crates.extend(parts.extern_crates.iter().cloned());
    }
    all
}

/// Removes the definitions and methods that a later definition replaces.
pub fn make_room_for(items: &mut Vec<Item>, new: &Item) {
    let key = head(new);
    let rest = |old: Item| match old.kind {
        _ if head(&old) != key => Some(old),
        // Two definitions of a name in one file are a mistake, which is reported as it is for a cell.
        _ if new.file().is_some() && new.file() == old.file() => Some(old),
        Kind::Implementation(_) => remainder(old, new),
        _ => None,
    };
    *items = std::mem::take(items).into_iter().filter_map(rest).collect();
}

/// A key that is equal for two versions of one definition: the names or, for an `impl`, the header.
fn head(item: &Item) -> String {
    match item.names.is_empty() {
        true => item.piece.text.split('{').next().unwrap_or_default().trim().to_owned(),
        false => format!("{:?} {:?}", item.kind, item.names),
    }
}
