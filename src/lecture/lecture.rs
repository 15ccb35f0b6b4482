//! A whole lecture, in which each part has a role and an audience.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::cell::Cell;
use crate::document::Document;
use crate::outputs::unplay;
use crate::private::{parts, slips, solutions};
use crate::refusal::unless_sound;
use crate::role::Role;
use crate::{Concern, Fault, Public, Result, notation, pair};

pub struct Lecture {
    /// The file of its notebook.
    pub path: PathBuf,
    /// A cell that is public only in part is two parts here.
    pub parts: Vec<Cell>,
    /// Sentences about the places where more may be hidden than the author has meant.
    pub warnings: Vec<String>,
    /// The cells of the notebook, with their outputs as they were before anybody played.
    pub(crate) whole: Vec<Cell>,
    pub(crate) metadata: Value,
    /// The hash of its code as it was typed, for which the outputs of edits were saved.
    pub(crate) code_hash: String,
    /// For each cell of the notebook, the index of its public part.
    public_parts: Vec<Option<usize>>,
    faults: Vec<Fault>,
}

impl Lecture {
    /// Reads the notebook at this path.
    ///
    /// # Errors
    /// It cannot be read, or disagrees with its text.
    pub fn open(path: &Path) -> Result<Self> {
        let notebook = Document::open_for_any_kernel(path)?;
        pair::require_agreement(&notebook)?;
        Ok(Self::of(&notebook))
    }

    pub fn of(notebook: &Document) -> Self {
        // Options that were typed into a cell count at once. A solution is separated only by `pillars accept`, because the
        // saved outputs may be its own; until then the notebook is withheld.
        let mut whole = Cell::all(notebook.cells());
        let code_hash = crate::edits::hash_of_code(&whole);
        let mut faults = vec![];
        if !whole.iter().any(solutions::are_in) {
            whole = notation::in_notebook(whole, &mut faults);
            faults.retain(|fault| fault.concern == Concern::Privacy);
        }
        for (index, cell) in whole.iter_mut().enumerate() {
            cell.index = index;
            cell.outputs.iter_mut().for_each(unplay);
        }

        let mut warnings = vec![];
        let parts = parts::separated(&whole, &mut warnings);
        faults.extend(
            parts
                .iter()
                .filter(|part| part.is_public())
                .flat_map(|part| slips::in_cell(part, false)),
        );

        let (mut parts, mut public_parts) =
            (parts::finished(parts, &whole), vec![None; whole.len()]);
        for (at, part) in parts.iter_mut().enumerate() {
            part.role = Role::of_cell(part);
            if part.is_public() {
                public_parts[part.index] = Some(at);
            }
        }
        let (path, metadata) = (notebook.path.clone(), notebook.metadata().clone());
        Self { path, parts, warnings, whole, metadata, code_hash, public_parts, faults }
    }

    /// The version for students. Everything that is published is made from this.
    ///
    /// # Errors
    /// The lecture is the source of an assignment, or [`Self::check`] fails.
    pub fn public(&self) -> Result<Public> {
        if self.has_solutions() {
            let name = self.path.display();
            refuse!(
                "{name} has solutions or hidden tests, so it has no public version; if it is a lecture, run `pillars accept {name}`, and for a copy of your own use `pillars slides --private` or `pillars handout --all-solutions`"
            );
        }
        self.check()?;
        Ok(Public::of(self))
    }

    /// Fails if anything would be published that seems to be private.
    pub fn check(&self) -> Result<()> {
        self.check_marks()?;
        if self.has_solutions() { Ok(()) } else { self.refuse_doubtful_outputs() }
    }

    /// Lists all places that seem to be meant to hide something, but would not.
    pub fn check_marks(&self) -> Result<()> {
        // An assignment is withheld whole, and the markers of its tests are none of ours.
        let faults = if self.has_solutions() { vec![] } else { self.faults.clone() };
        unless_sound(&self.path, faults, true)
    }

    /// Whether this is the source of an assignment, which is withheld as a whole.
    pub fn has_solutions(&self) -> bool {
        self.whole.iter().any(solutions::are_in)
    }

    /// Whether any part of the lecture is withheld from students.
    pub fn has_private_parts(&self) -> bool {
        self.has_solutions() || self.parts.iter().any(|part| !part.is_public())
    }

    pub(crate) fn public_parts(&self) -> impl Iterator<Item = &Cell> {
        self.parts.iter().filter(|part| part.is_public())
    }

    pub(crate) fn public_part(&self, index: usize) -> Option<&Cell> {
        self.public_parts[index].map(|at| &self.parts[at])
    }
}
