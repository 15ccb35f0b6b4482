//! The moves of each board and live view, which it repeats when its cell runs again.
//!
//! The moves outlive the kernel in the cell's metadata, as `pillars_state.moves`. That object has an entry for each view
//! of the cell, such as `"board 1": {"lines": [..], "opening": [..], "version": 1}`. The extension copies an entry from
//! the metadata of the view's output. JupyterLab sends the cell's metadata with each request to run the cell, and
//! `src/kernel/jupyter/saved_moves.rs` passes the entries to [`receive`].

use crate::display::Bundle;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// The target of the comm message that brings a cell's saved moves.
pub const TARGET: &str = "pillars.moves";

/// The most moves that are kept. Each is tried on the whole run before it.
pub const MOST: usize = 300;

pub const UNREADABLE: &str = "The moves that are saved in this cell cannot be read. \
                                     Your next move will replace them.";

thread_local! {
    /// The id of the running cell, if the client tells it, and how many views of each kind the cell has opened.
    static CELL: RefCell<(Option<String>, BTreeMap<&'static str, usize>)> = RefCell::default();
    /// The latest entry of each view.
    static ENTRIES: RefCell<BTreeMap<Place, Value>> = RefCell::default();
    /// The entries as the notebook last sent them.
    static RECEIVED: RefCell<BTreeMap<Place, Value>> = RefCell::default();
}

pub fn begin_cell(id: Option<String>) {
    CELL.set((id, BTreeMap::new()));
}

/// Takes the saved moves of the cell that is about to run.
pub fn receive(saved: &Value) {
    let Some(cell) = saved["cell"].as_str() else { return };
    for (view, entry) in saved["moves"].as_object().into_iter().flatten() {
        let place = Place { cell: cell.to_owned(), view: view.clone() };
        // Without the extension the notebook sends the same old entry every time, which must not replace newer moves.
        let before = RECEIVED.with_borrow_mut(|all| all.insert(place.clone(), entry.clone()));
        if before.as_ref() != Some(entry) {
            ENTRIES.with_borrow_mut(|all| all.insert(place, entry.clone()));
        }
    }
}

/// What a reader has played in one view.
pub struct Moves {
    /// The steps or interventions with which the cell opened the view.
    pub opening: Vec<String>,
    /// Those that the view had after the reader's last move, followed by those that were not possible.
    pub lines: Vec<String>,
}

impl Moves {
    fn read(entry: &Value) -> Option<Self> {
        let list = |name: &str| -> Option<Vec<String>> {
            let lines = entry[name].as_array().filter(|it| it.len() <= MOST)?;
            lines.iter().map(|it| it.as_str().map(str::to_owned)).collect()
        };
        let moves = Self { opening: list("opening")?, lines: list("lines")? };
        (entry["version"] == 1).then_some(moves)
    }
}

/// What a view is known by: its cell, and a name such as "board 1".
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    cell: String,
    view: String,
}

impl Place {
    /// The place of the cell's next view of this kind. If the client tells no id, the goal stands for the cell.
    pub fn next(kind: &'static str, goal: Option<&str>) -> Option<Self> {
        CELL.with_borrow_mut(|(id, counts)| {
            let count = counts.entry(kind).or_default();
            *count += 1;
            Some(Self { cell: id.as_deref().or(goal)?.to_owned(), view: format!("{kind} {count}") })
        })
    }

    fn entry(&self) -> Value {
        ENTRIES.with_borrow(|all| all.get(self).cloned()).unwrap_or_default()
    }

    pub fn moves(&self) -> Option<Moves> {
        Moves::read(&self.entry())
    }

    /// Whether the notebook has an entry that is damaged, or in a later format.
    pub fn is_unreadable(&self) -> bool {
        !self.entry().is_null() && self.moves().is_none()
    }

    pub fn keep(&self, Moves { mut opening, mut lines }: Moves) {
        opening.truncate(MOST);
        lines.truncate(MOST);
        let entry = json!({ "lines": lines, "opening": opening, "version": 1 });
        ENTRIES.with_borrow_mut(|all| all.insert(self.clone(), entry));
    }

    pub fn forget(&self) {
        ENTRIES.with_borrow_mut(|all| all.remove(self));
    }
}

/// The output with the view's entry, for the extension to save. The entry `null` removes the saved one.
pub fn reported(place: Option<&Place>, output: Bundle) -> Bundle {
    let Some(place) = place else { return output };
    let report = json!({ "cell": place.cell, "view": place.view, "entry": place.entry() });
    output.with_metadata("pillars_moves", report)
}
