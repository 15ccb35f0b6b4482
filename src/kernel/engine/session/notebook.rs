//! The notebook: its cells, what each has defined, and what each value was made from.
//!
//! How much is known depends on the client.
//!
//! | the client sends | known | where |
//! |---|---|---|
//! | no ids | what each value was made from; each cell only adds to the session | `old_code` |
//! | the id of each cell that runs | the latest text of each cell that has run, and the order of their first runs | `stale` |
//! | an *outline*: the ids and texts of all cells, in order | what a run from top to bottom would give each cell | `expected`, `refresh` |
//! | the *stamps* that it has saved with the outputs | what each output was made from, also in another session | `outputs` |
//!
//! These records decide only what the user is told, and what a cell replaces (`rerun`). Memory safety does not rest on them.

mod entry;
mod expected;
mod making;
mod old_code;
mod outputs;
mod refresh;
pub mod rerun;
mod settled;
mod stale;
mod text;
mod warning;

use crate::definitions::units::{Digest, digest};
use crate::language::gone;
use crate::session::{Ended, SessionState};
use crate::variable::Variable;
pub use entry::Entry;
use making::Memo;
use making::{Making, Played, Values};
use outputs::Outputs;
use pillars_jupyter::{CellId, CellNumber, Outlined};
pub use settled::Inference;
use settled::Settlement;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
pub use text::{Findings, Text};
use text::{Known, tokens_of};
pub use warning::{Prerequisites, Warning};

/// The notebook.
#[derive(Clone, Debug, Default)]
pub struct Notebook {
    /// The cell that is being compiled, if it is one of the notebook, and its source.
    running: Option<(CellId, Arc<str>)>,
    /// The cells of the outline, or else those that have run, in the order of their first runs.
    places: Vec<Place>,
    has_outline: bool,
    outputs: Outputs,
    /// The latest run of each cell, also of those that have left the outline.
    runs: BTreeMap<CellId, Arc<Run>>,
    /// How each variable, and each static that can change, got its value.
    values: Values,
    /// What the compiler has found about each statement, by its tokens and its cell.
    known: Arc<BTreeMap<(Digest, CellId), Arc<Known>>>,
    /// The cell that has last compiled each unit.
    compiled: Arc<BTreeMap<Digest, CellId>>,
    /// The types that later cells have settled, the oldest first.
    settlements: Vec<Settlement>,
    /// For each name whose displacement has been reported: the runs of the displaced and the displacing cell.
    reported: BTreeMap<String, (CellNumber, CellNumber)>,
    /// The cells whose next runs get nothing that a run from top to bottom would not give them.
    strict: BTreeSet<CellId>,
    /// The goal of the command for stale cells, and the cells that it has left out.
    left_out: Option<(CellId, Vec<CellId>)>,
    /// What changes when the running cell has ended.
    ending: Option<Arc<Ending>>,
    /// The warning about the running cell, and the run that it replaces, until the interpreter takes them.
    pub warning: Option<Warning>,
    pub replaced: Option<CellNumber>,
    /// Set with the warning, if cells above must run first.
    pub prerequisites: Option<Prerequisites>,
    memo: Memo,
}

/// A cell of the notebook.
#[derive(Clone, Debug)]
struct Place {
    id: CellId,
    /// The digest of its source in the outline.
    source: Option<Digest>,
    text: Arc<Text>,
}

/// The latest run of a cell.
#[derive(Clone, Debug)]
struct Run {
    /// The number beside the cell, and that of its first run.
    number: CellNumber,
    first: CellNumber,
    /// The latest run that differed from the one before it, by its text or by what it found.
    changed: Option<CellNumber>,
    text: Arc<Text>,
    /// The latest text that has compiled, and the number of its run.
    compiled: Option<(CellNumber, Arc<Text>)>,
    /// What the text has made of the values that it found.
    played: Arc<Played>,
    has_failed: bool,
    /// Whether something else than its code has ended it, such as an interrupt.
    is_cut_short: bool,
}

impl Run {
    fn is_refused(&self) -> bool {
        self.compiled.as_ref().is_none_or(|(number, _)| *number != self.number)
    }
}

/// The changes to values that wait for the end of a cell, because a cell that fails keeps the old variables.
#[derive(Debug)]
struct Ending {
    number: CellNumber,
    played: Arc<Played>,
    /// The variables that the cell no longer defines.
    gone: BTreeSet<String>,
    /// Whether its text differs from that of its previous run.
    is_edit: bool,
    /// The variables that were stale before the edit, if the user is to be told about the others.
    stale: Option<BTreeSet<String>>,
}

impl Notebook {
    fn index(&self, id: &CellId) -> Option<usize> {
        self.places.iter().position(|place| place.id == *id)
    }

    /// The code of a cell.
    pub fn source(&self, id: &CellId) -> Option<String> {
        Some(self.places[self.index(id)?].text.source.clone())
    }

    /// Whether the client sends outlines.
    pub fn has_outline(&self) -> bool {
        self.has_outline
    }

    /// The text of a cell. That of a run knows what its macros define.
    fn text<'a>(&'a self, place: &'a Place) -> &'a Arc<Text> {
        let run = self.runs.get(&place.id).filter(|run| run.text.tokens == place.text.tokens);
        run.map_or(&place.text, |run| &run.text)
    }

    /// The units that the cells have now.
    fn units(&self) -> BTreeSet<Digest> {
        let texts = self.places.iter().map(|place| self.text(place));
        texts.flat_map(|text| text.written.units().map(|unit| unit.digest)).collect()
    }

    /// Takes a new outline. `parse` gets each source that has changed.
    pub fn set_outline(&mut self, cells: &[Outlined], parse: &dyn Fn(&str) -> Text) {
        let old: BTreeMap<&CellId, &Place> = self.places.iter().map(|it| (&it.id, it)).collect();
        let mut seen = BTreeSet::new();
        let place = |Outlined { id, code }: &Outlined| {
            let source = Some(digest(code));
            let same =
                old.get(id).filter(|it| it.source == source || it.text.typed == tokens_of(code));
            let text = same.map_or_else(|| Arc::new(parse(code)), |it| it.text.clone());
            Place { id: id.clone(), source, text }
        };
        self.places = cells.iter().filter(|cell| seen.insert(&cell.id)).map(place).collect();
        self.reload(parse);
        self.follow_moves();

        if !std::mem::replace(&mut self.has_outline, true) {
            let saved = self.places.iter().filter(|place| !self.runs.contains_key(&place.id));
            self.set_stamps(&saved.map(|place| (place.id.clone(), String::new())).collect());
        }
    }

    /// Goes on without an outline. The cells that have run keep their order.
    pub fn forget_outline(&mut self) {
        let as_run = |Place { id, .. }: &Place| {
            Some(Place { id: id.clone(), source: None, text: self.runs.get(id)?.text.clone() })
        };
        self.places = self.places.iter().filter_map(as_run).collect();
        self.has_outline = false;
        self.strict.clear();
    }

    /// Whether a file that a cell loads has changed since the cell was parsed.
    pub fn has_changed_files(&self) -> bool {
        self.places.iter().any(|place| place.text.has_changed_files())
    }

    /// Parses those cells again.
    pub fn reload(&mut self, parse: &dyn Fn(&str) -> Text) {
        for place in self.places.iter_mut().filter(|place| place.text.has_changed_files()) {
            place.text = Arc::new(parse(&place.text.source));
        }
    }

    /// Whether the latest run of a cell has compiled its present text.
    fn has_compiled(&self, place: &Place) -> bool {
        let run = self.runs.get(&place.id);
        run.is_some_and(|run| !run.is_refused() && run.text.tokens == place.text.tokens)
    }

    /// Records whether the running cell has had effects.
    pub fn note_effects(&mut self, had_effects: bool) {
        let Some((id, _)) = &self.running else { return };
        match had_effects {
            true => self.outputs.with_effects.insert(id.clone()),
            false => self.outputs.with_effects.remove(id),
        };
    }

    /// Records that a recovery has skipped a run that may have changed this variable. For a value of unknown content, that
    /// counts only if an ordinary run would count as a change too.
    pub fn doubt(&mut self, variable: &Variable, is_data: bool) {
        let making = self.values.get_mut(&variable.id.name);
        if let Some(making) = making.filter(|it| is_data || variable.mutable || it.is_shared) {
            *making = Arc::new(making.doubtful());
        }
    }

    /// Says from which cell the next code comes. A cell that the outline lacks belongs to a console, or to another notebook.
    pub fn begin(&mut self, id: Option<CellId>, code: &str) {
        let id = id.filter(|id| !self.has_outline() || self.index(id).is_some());
        self.running = id.map(|id| (id, code.into()));
    }

    /// Ends what [`Self::begin`] has begun, and returns the cell.
    pub fn end(&mut self) -> Option<CellId> {
        self.running.take().map(|(id, _)| id)
    }

    /// Whether a run of this number has been entered.
    pub fn has_run(&self, id: &CellId, number: CellNumber) -> bool {
        self.runs.get(id).is_some_and(|run| run.number == number)
    }

    /// Records that a cell has failed, and whether another run of the same code might not.
    pub fn failed(&mut self, id: &CellId, is_cut_short: bool) {
        // The client runs none of the cells that it has queued.
        self.strict.clear();
        if let Some(run) = self.runs.get_mut(id) {
            let run = Arc::make_mut(run);
            (run.has_failed, run.is_cut_short) = (true, is_cut_short);
        }
    }

    /// The notebook of a session without variables and definitions. Only an outline keeps the outputs' origins known.
    pub fn cleared(&self) -> Self {
        match self.has_outline() {
            true => Self { values: Values::new(), compiled: Arc::default(), ..self.clone() },
            false => Self::default(),
        }
    }

    /// Whether the running cell has compiled, and differs from its earlier text.
    pub fn is_edit(&self) -> bool {
        self.ending.as_ref().is_some_and(|ending| ending.is_edit)
    }

    /// Whether this run is the latest of a cell that has left the outline.
    pub fn is_of_deleted_cell(&self, number: CellNumber) -> bool {
        let is_it = |run: &Run| run.compiled.as_ref().is_some_and(|(it, _)| *it == number);
        self.runs.iter().any(|(id, run)| is_it(run) && self.index(id).is_none())
    }
}

impl SessionState {
    /// Updates the notebook after the running cell has ended, and removes the variables that it no longer defines. Returns
    /// the notices about these, and about the variables that an edit has made stale.
    pub fn end_cell(&mut self, is_complete: bool) -> Vec<String> {
        let Some(ending) = self.notebook.ending.take() else { return vec![] };
        for (name, making) in &ending.played.made {
            let is_older = self.variables.get(name).is_some_and(|it| it.cell != ending.number)
                && !self.waits(name);
            let making = match self.notebook.values.get(name) {
                _ if !is_complete && (making.is_change || making.is_of_static()) => {
                    Arc::new(making.unfinished())
                }
                _ if !is_complete && making.is_of_variable() => continue,
                // A clone that is moved into a thread leaves the earlier variable of its name.
                Some(old) if is_older && !making.is_change => {
                    Arc::new(making.bound_by(&old.binder))
                }
                _ => making.clone(),
            };
            self.notebook.values.insert(name.clone(), making);
        }
        let removed = is_complete.then(|| self.remove_variables(&ending.gone)).flatten();
        let stale = ending.stale.as_ref().and_then(|before| self.newly_stale(before));
        removed.into_iter().chain(stale).collect()
    }

    fn waits(&self, name: &String) -> bool {
        self.waiting.iter().any(|step| step.names().any(|it| it == name))
    }

    /// Whether a value of this name exists, or waits for its type.
    fn has_value(&self, making: &Making) -> bool {
        let name = &making.name;
        !making.is_of_variable() || self.variables.contains_key(name) || self.waits(name)
    }

    fn remove_variables(&mut self, names: &BTreeSet<String>) -> Option<String> {
        let existing = names.iter().filter(|it| self.variables.contains_key(*it) || self.waits(it));
        let existing: BTreeSet<String> = existing.cloned().collect();
        for name in names {
            self.shadow(name);
            let notebook = &mut self.notebook;
            notebook.values.remove(name);
            let other = notebook.places.iter().rfind(|it| notebook.text(it).binds(name));
            let help = match other.and_then(|place| notebook.runs.get(&place.id)) {
                Some(other) => format!("run cell {} again, which defines it too", other.number),
                None => "define it again".to_owned(),
            };
            let why = format!(
                "`{name}` is gone, because the cell that defined it no longer does; {help}"
            );
            self.ended.insert(name.clone(), Ended::Because(why));
        }
        self.waiting
            .retain(|step| step.names().chain(&step.statement.uses).all(|it| !names.contains(it)));
        self.collect();
        gone(&existing)
    }
}
