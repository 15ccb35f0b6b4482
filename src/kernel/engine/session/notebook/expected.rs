//! What a run from top to bottom would give each cell of an outline. An output or a value is out of date if its fingerprint
//! differs from the expected one.

use super::making::{Played, Types, Values, Visible};
use super::{Notebook, Place};
use crate::definitions::Definitions;
use crate::definitions::units::{Digest, digest};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A cell in a run from top to bottom.
pub struct Expected {
    pub played: Arc<Played>,
    /// The definitions that it sees.
    pub definitions: Arc<Definitions>,
    /// A digest of its code and of all code above it.
    pub code: Digest,
}

impl Notebook {
    /// Plays these cells from top to bottom.
    pub(super) fn expected(&self, places: &[Place]) -> Vec<Expected> {
        self.expected_in(places, places.len())
    }

    /// Plays the notebook from its top to the cell at `at`.
    pub(super) fn expected_until(&self, at: usize) -> Vec<Expected> {
        self.expected_in(&self.places, at + 1)
    }

    /// Plays the first `count` of these cells. The others matter too, because they may have settled types.
    pub(super) fn expected_in(&self, places: &[Place], count: usize) -> Vec<Expected> {
        let doubts = self.in_doubt(places);
        self.played_in_order(&places[..count], &|at| self.expected_types(&places[..=at], &doubts))
    }

    /// Plays these cells, each with the settled types that `types` gives for its position.
    pub(super) fn played_in_order(
        &self,
        places: &[Place],
        types: &dyn Fn(usize) -> Types,
    ) -> Vec<Expected> {
        let (mut values, mut definitions) = (Values::new(), Arc::<Definitions>::default());
        // Digests of all that the next cell's play and its definitions depend on.
        let (mut above, mut defined) = (0, 0);
        let mut code = 0;
        let play = |(at, place): (usize, &Place)| {
            let (text, types) = (self.text(place), types(at));
            if text.clears() {
                (values, definitions, defined) = Default::default();
            }
            let units = Vec::from_iter(text.written.units().map(|unit| unit.digest));
            if !units.is_empty() {
                defined = digest((defined, units));
                definitions = self.memo.programs.get(defined, || {
                    let mut more = Definitions::clone(&definitions);
                    more.assume(&text.written);
                    more
                });
            }
            let statements =
                Vec::from_iter(text.statements.iter().map(|(it, of)| (it, of.binds.len())));
            let known = self.known(&place.id, text);
            let own = (&place.id, text.tokens, statements, &text.statics, known, &types);
            above = digest((above, defined, own));
            let played = self.memo.plays.get(above, || {
                let all = BTreeSet::new();
                self.play(&place.id, text, &values, &Visible::new(&definitions, &all), &types)
            });
            text.hides.iter().for_each(|name| drop(values.remove(name)));
            values.extend(played.made.clone());
            if !text.beginning.is_empty() {
                code = digest((code, text.tokens));
            }
            Expected { played, definitions: definitions.clone(), code }
        };
        places.iter().enumerate().map(play).collect()
    }

    /// The last cell above `at` whose text has this unit.
    pub(super) fn source_of_unit(&self, at: usize, unit: Digest) -> Option<usize> {
        self.places[..at].iter().rposition(|place| self.text(place).has_unit(unit))
    }
}
