//! `:load` adds the definitions of another notebook or of a Rust file, as if they were written in the cell.

use super::shell::failed;
use super::{Rust, not_started};
use crate::definitions::remainder;
use crate::parse::{Item, Joined, Kind, Split, Unloadable, split_with};
use crate::syntax::error_in_file;
use pillars_jupyter::{Cell, CellError, CellIo, non_finite};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The command.
pub const LOAD: &str = ":load";

/// Tells whether a macro expands to items; `None` for an unknown macro.
pub type WritesItems<'a> = &'a dyn Fn(&str) -> Option<bool>;

/// Adds the definitions that a cell's `:load` commands load, whose paths start at `folder`. A command that fails stays in the
/// cell, which refuses it with an explanation.
pub fn with_loaded(
    mut parts: Split,
    mut cell: Cell,
    folder: &Path,
    writes_items: WritesItems,
) -> (Split, Cell) {
    let mut loaded = Loaded::new(writes_items);
    parts.commands.retain(|command| {
        named(command).is_none_or(|files| loaded.add(&chosen(files, folder)).is_err())
    });
    for own in parts.items.iter().chain(&parts.tests) {
        make_room_for(&mut loaded.parts.tests, own);
    }
    parts.items.iter().for_each(|own| make_room_for(&mut loaded.parts.items, own));
    parts.loaded.append(&mut loaded.parts.loaded);
    let Split { items, tests, in_items, extern_crates, .. } = loaded.parts;
    // The cell's result depends on the loaded code, as on its own text.
    cell.code.extend(items.iter().map(|item| format!("\n\n{}", item.piece.text)));
    parts.items.extend(items);
    parts.tests.extend(tests);
    parts.in_items.extend(in_items);
    parts.extern_crates.extend(extern_crates);
    (parts, cell)
}

/// Parses a cell again, after [`with_loaded`] has returned it with `parts`.
pub fn split_again(parts: &Split, cell: &Cell, folder: &Path, writes_items: WritesItems) -> Split {
    let loaded = parts.items.iter().filter(|item| !item.piece.origins.is_empty());
    let own = cell.code.len() - loaded.map(|item| item.piece.text.len() + 2).sum::<usize>();
    with_loaded(split_with(&cell.code[..own], writes_items), cell.clone(), folder, writes_items).0
}

/// A cell whose definitions `:load` leaves out.
#[derive(Debug)]
pub struct LeftOut {
    /// Its name in messages, such as `cell 4 of lab.ipynb`.
    pub cell: String,
    /// Whether the reason is a syntax error. Otherwise the cell also has statements.
    pub has_errors: bool,
    /// The names that it defines, as far as they can be told.
    pub names: Vec<String>,
}

/// The cells whose definitions `:load` leaves out, in this notebook and in those that it loads.
pub fn left_out(notebook: &Path) -> Vec<LeftOut> {
    let mut loaded = Loaded::new(&|_| None);
    // `:load` itself reports a failure.
    let _ = loaded.add(notebook);
    loaded.left_out
}

/// What follows the command's name.
fn named(command: &str) -> Option<&str> {
    command.strip_prefix(LOAD).filter(|files| files.starts_with(' '))
}

/// The file that `:load` takes. Of the choices in `solved.ipynb or mine.ipynb`, that is the first that exists, or else the last.
fn chosen(files: &str, folder: &Path) -> PathBuf {
    // The word may also be part of one file's name.
    let names = [files].into_iter().chain(files.split(" or "));
    let mut paths = names.map(|name| folder.join(name.trim().trim_matches('"')));
    let last = paths.clone().last().unwrap_or_default();
    paths.find(|path| path.exists()).unwrap_or(last)
}

/// The definitions from Rust files, and from cells that have no statements. As in a notebook, the last definition of a name
/// wins.
struct Loaded<'a> {
    parts: Split,
    files: BTreeSet<PathBuf>,
    left_out: Vec<LeftOut>,
    writes_items: WritesItems<'a>,
}

impl<'a> Loaded<'a> {
    fn new(writes_items: WritesItems<'a>) -> Self {
        Self { parts: Split::default(), files: BTreeSet::new(), left_out: vec![], writes_items }
    }

    /// Adds the definitions of a notebook or a Rust file, unless it has been added before.
    fn add(&mut self, file: &Path) -> Result<(), Unloadable> {
        self.parts.loaded.insert(file.to_owned());
        let path = file.canonicalize().ok();
        if path.clone().is_some_and(|path| !self.files.insert(path)) {
            return Ok(());
        }
        let is_rust = file.extension().is_some_and(|extension| extension == "rs");
        let added = if is_rust { self.add_rust(file) } else { self.add_notebook(file) };
        if added.is_err() {
            self.files.retain(|other| Some(other) != path.as_ref());
        }
        added
    }

    fn add_rust(&mut self, file: &Path) -> Result<(), Unloadable> {
        // In a file, every macro call writes definitions. `data!` must count as unknown, so that its types are read from the call.
        let parts = Joined::of_file(file)?.split(&|name| (name != "data").then_some(true));
        if parts.has_errors
            || parts.statements.is_some()
            || parts.tail.is_some() && !parts.runs_main
        {
            return Err(Unloadable::Other(format!(
                "`{}` has a line outside of any function that `:load` does not know as a definition, such as `#!` or the call of a macro that begins with `$`; remove that line, or move it into a `mod`",
                file.display()
            )));
        }
        self.take(parts);
        Ok(())
    }

    /// Adds the definitions of a notebook and of the files that it loads.
    fn add_notebook(&mut self, notebook: &Path) -> Result<(), Unloadable> {
        let name = notebook.display();
        let Ok(text) = std::fs::read(notebook) else {
            return Err(Unloadable::Other(format!("there is no notebook `{name}`")));
        };
        let json = non_finite::parse(String::from_utf8_lossy(&text).trim_start_matches('\u{feff}'));
        let Some(cells) = json.as_ref().ok().and_then(|json| json["cells"].as_array()) else {
            let why = match &json {
                _ if notebook.extension().is_none_or(|it| it != "ipynb") => {
                    "`:load` reads files that end in .ipynb or .rs".to_owned()
                }
                Ok(_) => "it has no list of cells; save it from JupyterLab".to_owned(),
                Err(error) => non_finite::fault(error),
            };
            return Err(Unloadable::Other(format!("`{name}` is not a notebook: {why}")));
        };
        for (at, cell) in cells.iter().enumerate().filter(|(_, it)| it["cell_type"] == "code") {
            let code = match &cell["source"] {
                Value::Array(lines) => lines.iter().filter_map(Value::as_str).collect(),
                text => text.as_str().unwrap_or_default().to_owned(),
            };
            let parts = split_with(&code, self.writes_items);
            for files in parts.commands.iter().filter_map(|command| named(command)) {
                self.add(&chosen(files, &notebook.with_file_name("")))?;
            }
            let cell = format!("cell {} of {name}", at + 1);
            let Split { has_errors, statements, tail, items, .. } = parts;
            if !has_errors && statements.is_none() && tail.is_none() {
                self.take(Joined::of_cell(&code, cell, notebook)?.split(self.writes_items));
            } else if has_errors || !items.is_empty() {
                let names = items.iter().filter_map(Item::name).cloned().collect();
                self.left_out.push(LeftOut { cell, has_errors, names });
            }
        }
        Ok(())
    }

    /// Adds the definitions of one cell or file.
    fn take(&mut self, parts: Split) {
        for item in parts.items.iter().chain(&parts.tests) {
            make_room_for(&mut self.parts.tests, item);
        }
        self.parts.tests.extend(parts.tests);
        for item in parts.items {
            make_room_for(&mut self.parts.items, &item);
            self.parts.items.push(item);
        }
        self.parts.in_items.extend(parts.in_items);
        self.parts.extern_crates.extend(parts.extern_crates);
    }
}

/// Removes the definitions and methods that a later definition replaces.
pub(super) fn make_room_for(items: &mut Vec<Item>, new: &Item) {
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

impl Rust {
    /// Says why a file was not loaded.
    pub(super) fn refuse_to_load(&mut self, file: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let folder = &self.session.settings.folder;
        let path = chosen(file, folder);
        let why = match Loaded::new(&|_| None).add(&path) {
            _ if file.trim_matches('"').is_empty() => {
                "`:load` needs a notebook or a Rust file, as in `:load 1-register.ipynb` or `:load store.rs`".to_owned()
            }
            Err(Unloadable::Syntax(at, said)) => {
                self.start(Some(io))?;
                let Some(started) = &self.started else { return Err(not_started()) };
                return Err(error_in_file(&at, &said, self.cell_number, &started.compiler));
            }
            Err(Unloadable::Other(why)) if !path.exists() && path == chosen(file, Path::new("")) => {
                format!("{why}: a path starts at this notebook's folder")
            }
            Err(Unloadable::Other(why)) => why,
            Ok(()) => format!("`{file}` cannot be loaded"),
        };
        Err(failed(why))
    }
}
