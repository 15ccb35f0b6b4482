//! The public version of a lecture, and the notebook that students get of it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::cell::{Cell, STATE};
use crate::deck::{self, DeckFile};
use crate::document::{Document, STAMP};
use crate::edits::{self, Record};
use crate::private::{VERIFIED, Version, notes, tags};
use crate::ties::{Run, Tie, may_have_ties};
use crate::{Lecture, notation, pair, python};

/// The metadata that describes the lecturer's own file.
const ONLY_HERS: [&str; 5] = ["signature", "widgets", STAMP, pair::RECORD, VERIFIED];

/// Only [`Lecture::public`] hands one out.
pub struct Public {
    pub path: PathBuf,
    pub warnings: Vec<String>,
    pub(crate) cells: Vec<Cell>,
    /// The same cells, in which each tie is the plain number from the saved outputs.
    pub(crate) exported: Vec<Cell>,
    /// A sentence for each tie that has lost its source, and keeps the number in the text.
    pub(crate) lost_ties: Vec<String>,
    pub(crate) metadata: Value,
    /// The saved outputs of its edits.
    pub(crate) records: Vec<Record>,
    pub(crate) deck: DeckFile,
    /// The ids of the cells that are public only in part, or not at all.
    pub(crate) shortened: BTreeSet<String>,
    /// A lecturer may tie a number in her prose to an output that is withheld.
    pub(crate) run: Run,
}

impl Public {
    pub(crate) fn of(lecture: &Lecture) -> Self {
        let (mut shortened, mut without_outputs) = (BTreeSet::new(), BTreeSet::new());
        for cell in lecture.whole.iter().filter(|cell| !cell.id.is_empty()) {
            let part = lecture.public_part(cell.index);
            // An edit can make a cell print, even if it has printed nothing so far.
            let lacks_outputs = part.is_none_or(|part| {
                let is_withheld =
                    cell.is_code() && lecture.version_for_outputs(cell.index) == Version::Whole;
                is_withheld
                    || part.outputs.len() != cell.outputs.len()
                    || cell.has_any_tag(&tags::OUTPUTS)
            });
            without_outputs.extend(lacks_outputs.then_some(cell.id.as_str()));
            if lacks_outputs || part.is_some_and(|part| part.source != cell.source) {
                shortened.insert(cell.id.clone());
            }
        }

        let mut cells = Vec::from_iter(lecture.public_parts().cloned());
        for at in 0..cells.len() {
            let edits = public_edits(&cells[at], &cells, &shortened, &without_outputs);
            if edits != cells[at].stated("edits") {
                cells[at].set_own("edits", edits);
            }
            ["execution", "trusted", STATE].into_iter().for_each(|name| cells[at].forget(name));
        }

        let mut metadata = lecture.metadata.clone();
        metadata
            .as_object_mut()
            .into_iter()
            .for_each(|fields| fields.retain(|name, _| !ONLY_HERS.contains(&&**name)));
        let records = edits::public_records(&edits::Saved::of(lecture).records, &cells);
        let (path, warnings) = (lecture.path.clone(), lecture.warnings.clone());
        let (deck, run, mut lost_ties) = (DeckFile::of(lecture), Run::of(&lecture.whole), vec![]);
        let exported = run.with_numbers(cells.clone(), &mut lost_ties);
        Self { path, warnings, cells, exported, lost_ties, metadata, records, deck, shortened, run }
    }

    /// The cells of the students' notebook. Each has an id, and none has run.
    pub(crate) fn cells_for_students(&self) -> Vec<Cell> {
        // A number stays tied to the run only if readers have the cell that prints it.
        let written = |tie: &Tie| match tie.source().is_some_and(|id| self.shortened.contains(id)) {
            true => tie.as_number(),
            false => tie.as_stored(),
        };

        let mut cells = self.cells.clone();
        for cell in &mut cells {
            if !cell.stated("slides").is_empty() {
                let slides = cell
                    .stated("slides")
                    .iter()
                    .filter_map(|keys| deck::public_slide(self, keys, &cell.id));
                cell.set_own("slides", Value::from_iter(slides));
            }
            if may_have_ties(cell.markdown()) {
                cell.source = self.run.updated(&cell.source, written).source;
            }
            cell.other.remove("execution_count");
            cell.outputs
                .iter_mut()
                .filter_map(|it| it.get_mut("execution_count"))
                .for_each(|count| *count = Value::Null);
        }
        give_ids(&mut cells);
        cells
    }

    /// A notebook with the public metadata and these cells.
    pub(crate) fn notebook(&self, cells: &[Cell]) -> Document {
        Document::empty(&self.path, self.metadata.clone()).with_typed_cells(cells)
    }

    /// Makes the slides without the deck file, unless that is among these real paths. Returns the deck if it is not.
    pub fn restrict_deck(&mut self, published: &BTreeSet<PathBuf>) -> Option<PathBuf> {
        let deck = self
            .deck
            .path()
            .filter(|deck| deck.exists() && !published.contains(&crate::files::real(deck)))?
            .to_owned();
        self.deck = DeckFile::None;
        Some(deck)
    }

    /// Whether students may see this edit of the notebook.
    pub(crate) fn has_edit(&self, stated: &Value) -> bool {
        self.cells
            .iter()
            .flat_map(|cell| cell.stated("edits"))
            .any(|edit| edits::is_same(edit, stated))
    }
}

/// The edits of a cell that quote nothing private. They no longer run a cell whose outputs are private.
fn public_edits(
    proposer: &Cell,
    cells: &[Cell],
    shortened: &BTreeSet<String>,
    without_outputs: &BTreeSet<&str>,
) -> Vec<Value> {
    let is_public = |edit: &&Value| {
        let [Some(id), Some(old), Some(new)] =
            ["cell", "old", "new"].map(|name| edit[name].as_str())
        else {
            return false;
        };
        let quotes_public_code = !shortened.contains(id)
            || cells.iter().any(|cell| cell.id == id && cell.source.contains(old));
        // A diff below a private note, or with one in it, is no longer in the cell.
        let has_diff = || {
            edit["typed"] != true
                || !shortened.contains(&proposer.id)
                || notation::has_diff(&proposer.source, old, new)
        };
        quotes_public_code && has_diff() && notes::in_code(new).is_none()
    };
    let with_public_runs = |edit: &Value| {
        let mut edit = edit.clone();
        if let Some(runs) = edit.get_mut("runs").and_then(Value::as_array_mut) {
            runs.retain(|id| !without_outputs.contains(id.as_str().unwrap_or_default()));
        }
        edit
    };
    // A slide names an edit by its number, so the edits after a private one cannot move up.
    proposer.stated("edits").iter().take_while(is_public).map(with_public_runs).collect()
}

/// Gives each cell that has no id of its own one that follows from its text, so that links to it survive an insertion.
fn give_ids(cells: &mut [Cell]) {
    let short_hash = |texts: Value| hex::encode(&Sha256::digest(python::dumps(&texts))[..6]);
    let mut repeats = BTreeMap::<String, usize>::new();
    cells.iter().for_each(|cell| *repeats.entry(cell.source.clone()).or_default() += 1);
    let mut taken = BTreeSet::from_iter(cells.iter().map(|cell| cell.id.clone()));
    let (mut seen, mut previous) = (BTreeSet::from([String::new()]), String::new());

    for cell in cells {
        if seen.contains(&cell.id) {
            // Cells with the same text, such as those for answers, are told apart by the cell above them.
            let above = if repeats[&cell.source] > 1 { previous.as_str() } else { "" };
            cell.id = short_hash(json!([cell.cell_type.name(), cell.source, above]));
            while !taken.insert(cell.id.clone()) {
                cell.id = short_hash(json!([cell.id]));
            }
        }
        previous = cell.id.clone();
        seen.insert(cell.id.clone());
    }
}
