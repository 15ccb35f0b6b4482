//! The order of the cells. No client sends it, so cells stand in the order of their first runs until the names that they
//! read show otherwise.

use super::{Notebook, Place};
use std::sync::Arc;

impl Notebook {
    /// The cell from which the cell at `at` would get this name in a run from top to bottom.
    pub(super) fn source(&self, at: usize, name: &str) -> Option<usize> {
        self.places[..at].iter().rposition(|place| place.binds.contains(name))
    }

    /// The cell that has bound the current value.
    pub(super) fn binder(&self, name: &str) -> Option<usize> {
        self.index(&self.values.get(name)?.binder)
    }

    /// Adds a cell that runs for the first time: at the end, but above any cell that would bind its inputs again.
    pub(super) fn insert(&mut self, place: Place) {
        let rebinds = |name: &String| {
            let below = self.binder(name)? + 1;
            Some(below + self.places[below..].iter().position(|it| it.binds.contains(name))?)
        };
        let at = place.reads.iter().filter_map(rebinds).min().unwrap_or(self.places.len());
        let id = place.id.clone();
        self.places.insert(at, Arc::new(place));
        self.follow_reads(&id, &|_| true);
    }

    /// Replaces the text of the cell at `at`, and returns the old one.
    pub(super) fn replace(&mut self, at: usize, place: Place) -> Arc<Place> {
        let id = place.id.clone();
        let old = std::mem::replace(&mut self.places[at], Arc::new(place));
        // If all cells above have run since, this is a run from top to bottom, in which a cell gets the values that it should.
        let is_from_top = self.places[..at].iter().all(|above| above.number > old.number);
        self.follow_reads(&id, &|has_source| is_from_top || !has_source);
        old
    }

    /// Moves other cells so that the values which a cell reads come from their sources. `may_move` gets whether the name
    /// has a source already.
    fn follow_reads(&mut self, id: &pillars_jupyter::CellId, may_move: &dyn Fn(bool) -> bool) {
        let Some(place) = self.index(id).map(|at| self.places[at].clone()) else { return };
        for name in &place.reads {
            let (Some(at), Some(binder)) = (self.index(id), self.binder(name)) else { continue };
            let source = self.source(at, name);
            if binder == at || source == Some(binder) || !may_move(source.is_some()) {
                continue;
            }
            match source.filter(|_| binder < at) {
                Some(between) => self.places[between..=at].rotate_left(1),
                None => self.lift(binder, at),
            }
        }
    }

    /// Moves the cell at `from` above the cell at `to`, together with the cells between them whose values it needs.
    fn lift(&mut self, from: usize, to: usize) {
        let mut needed = self.places[from].reads.clone();
        let (mut lifted, mut others) = (vec![], vec![]);
        for at in (to..=from).rev() {
            let place = self.places[at].clone();
            if at == from || at != to && !place.binds.is_disjoint(&needed) {
                needed.extend(place.reads.iter().cloned());
                lifted.push(place);
            } else {
                others.push(place);
            }
        }
        self.places.splice(to..=from, others.into_iter().chain(lifted).rev());
    }
}
