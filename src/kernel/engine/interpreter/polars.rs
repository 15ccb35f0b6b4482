//! Compiles cells that use polars with the library that contains it.

use super::Rust;
use crate::compiler::Compiler;
use crate::ensure_library;
use crate::language::quoted;
use crate::library::Polars;
use crate::parse::Split;
use crate::polars::{self, Attached};
use crate::prepare::{Prepared, Unprepared};
use crate::session::SessionState;
use pillars_jupyter::{Cell, CellError, CellIo, Outlined};

impl Rust {
    /// Compiles a cell, with polars if the cell uses it. If polars is not built yet, it is built only when the cell fails
    /// without it and uses a name that certainly belongs to polars.
    pub(super) fn prepare_with_polars_if_needed(
        &mut self,
        parts: &Split,
        cell: &Cell,
        compiler: &Compiler,
        io: &dyn CellIo,
    ) -> Result<Prepared, Box<Unprepared>> {
        let names = self.session.polars_in_cell(parts);
        if names.is_empty() {
            return self.prepare(parts, cell, compiler, io);
        }
        let is_certain = names.iter().any(|name| polars::is_certain(name));
        let is_there = |session: &SessionState| {
            session.definitions.polars.is_some() || Polars::locate(compiler.library()).is_ok()
        };
        if is_certain && is_there(&self.session) {
            self.find_polars(io).map_err(|error| self.unprepared(error))?;
        }
        let mut error = match self.prepare(parts, cell, compiler, io) {
            Err(it) if it.refusal.diagnostics.first().is_some_and(|it| it.lacks_a_name()) => it,
            other => return other,
        };
        if !is_certain && !is_there(&self.session) {
            error.refusal.error.traceback.push(format!(
                "help: polars has {}, but is not compiled yet; to wait for polars, write `:dep polars` at the top of the cell",
                quoted(&names)
            ));
            return Err(error);
        }
        self.find_polars(io).map_err(|error| self.unprepared(error))?;
        self.session.definitions.with_polars.insert(cell.number);
        self.prepare(parts, cell, compiler, io).map_err(|with| {
            self.session.definitions.with_polars.remove(&cell.number);
            if is_certain { with } else { error }
        })
    }

    /// Starts the build of polars if one of these cells will need it.
    pub(super) fn foresee_polars(&mut self, cells: &[Outlined]) {
        let Some(begin) = self.begin_polars else { return };
        let needs_polars = |Outlined { code, .. }: &Outlined| {
            // Most cells need not be parsed.
            if !code.split(|c: char| !c.is_alphanumeric() && c != '_').any(polars::is_certain) {
                return false;
            }
            let (parts, _, _) = self.read(&Cell { code: code.clone(), number: self.cell_number });
            let mut added =
                parts.commands.iter().filter_map(|it| it.strip_prefix(super::commands::DEP));
            added.any(|rest| polars::is_built_ahead(rest).is_some())
                || self.session.polars_in_cell(&parts).iter().any(|name| polars::is_certain(name))
        };
        if cells.iter().any(needs_polars) {
            self.begin_polars = None;
            if let Some(build) = begin() {
                self.stopper.spare(build);
            }
        }
    }

    /// Loads the library with polars for all cells that use it, and builds it first if it is missing.
    pub(super) fn find_polars(&mut self, io: &dyn CellIo) -> Result<(), CellError> {
        if let (Some(started), None) = (&self.started, &self.session.definitions.polars) {
            let polars = ensure_library::polars(started.compiler.library(), io)?;
            self.session.definitions.polars = Some(Attached::new(&polars));
        }
        Ok(())
    }
}
