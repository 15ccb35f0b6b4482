//! Keeps the notebook's records up to date, where that is not a part of compiling a cell.

use super::Rust;
use crate::parse::Split;
use crate::session::notebook::{Entry, Inference, Text};
use pillars_jupyter::{Cell, CellError, CellIo};

impl Rust {
    /// Parses a cell that is not about to run.
    pub(super) fn text_of(&self, code: &str) -> Text {
        let (parts, cell, _) = self.read(&Cell { code: code.to_owned(), number: self.cell_number });
        Text::new(code, &parts, cell.number, &self.session)
    }

    /// Takes note of changes to the files that cells load.
    pub(super) fn reload(&mut self) {
        if self.session.notebook.has_changed_files() {
            let mut notebook = self.session.notebook.clone();
            notebook.reload(&|code| self.text_of(code));
            self.session.notebook = notebook;
        }
    }

    /// Records in the notebook that a cell has failed, also if one of its commands has.
    pub(super) fn note_failure(
        &mut self,
        parts: &Split,
        cell: &Cell,
        source: &str,
        error: &CellError,
        io: &dyn CellIo,
    ) {
        self.session.notebook.begin(io.cell_id(), source);
        let entry = Entry::new(parts, cell, &self.session);
        let Some(id) = self.session.notebook.end() else { return };
        if !self.session.notebook.has_run(&id, cell.number) {
            self.session.notebook =
                entry.refused(&Default::default(), Inference::NONE, &self.session);
            self.session.notebook.end();
            self.session.notebook.warning = None;
        }
        self.session.notebook.failed(&id, ["Interrupted", "NotReady"].contains(&error.ename));
    }

    /// The error of a cell that does not compile. If cells above must run first, the compiler's errors would only mislead.
    pub(super) fn explain_refusal(
        &mut self,
        mut error: CellError,
        parts: &Split,
        io: &dyn CellIo,
    ) -> CellError {
        let notebook = &mut self.session.notebook;
        match notebook.prerequisites.take().filter(|_| notebook.warning.is_some()) {
            Some(needed) if error.ename == "CompileError" && !parts.has_errors => {
                notebook.warning = None;
                io.display(needed.media(), None);
                error.traceback = vec![needed.sentence];
            }
            _ => self.warn(io),
        }
        error
    }

    /// Shows the line about the stale values that the cell uses. Unlike a notice, it stays with the outputs that it is about.
    pub(super) fn warn(&mut self, io: &dyn CellIo) {
        match self.session.notebook.warning.take() {
            Some(warning) if self.session.notebook.has_outline() => {
                io.display(warning.media(), None)
            }
            Some(warning) => io.stderr(&format!("{}\n", warning.plain())),
            None => {}
        }
    }
}
