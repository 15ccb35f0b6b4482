//! Reads a cell with the files that it loads, and explains a `:load` that fails.

use super::shell::failed;
use super::{Rust, not_started};
use crate::loading::{Reader, chosen, with_loaded};
use crate::parse::{Split, Unloadable};
use crate::read::read;
use crate::syntax::error_in_file;
use pillars_jupyter::{Cell, CellError, CellIo};
use std::path::Path;

impl Rust {
    /// Parses a cell, with the definitions that it loads. Also returns the sentences on loaded cells that are left out.
    pub(super) fn read(&self, cell: &Cell) -> (Split, Cell, Vec<String>) {
        let (parts, cell) = read(cell, &self.session);
        let writes_items = |name: &str| self.session.definitions.macro_writes_items(name);
        with_loaded(parts, cell, &self.session.settings.folder, &writes_items)
    }

    /// Says why a file was not loaded.
    pub(super) fn refuse_to_load(&mut self, file: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let folder = &self.session.settings.folder;
        let path = chosen(file, folder);
        let why = match Reader::new(&|_| None).file(&path) {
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
            Ok(_) => format!("`{file}` cannot be loaded"),
        };
        Err(failed(why))
    }
}
