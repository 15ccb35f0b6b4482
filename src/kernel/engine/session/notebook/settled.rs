//! Keeps track of the types that later cells have settled.
//!
//! After `let n = 5;`, the call `quorum(n)` can make `n` a `u32`. The variable then depends on a cell *below* its own, which
//! no fingerprint expresses. So a *settlement* records what the settling cell demanded, as a digest of its *shape*: its
//! statements without the values of their literals, the signatures of the definitions that they use, and the shapes of their
//! other variables. If that shape changes, the type is *in doubt* and the variable is stale.
//!
//! The doubt ends in one of two ways. Either the variable's own cell runs again and leaves the type open, or a cell runs for
//! which the compiler infers the same type once more.

use super::making::{Key, Making, Played, Types};
use super::{Notebook, Place, Text};
use crate::definitions::Definitions;
use crate::definitions::units::{Digest, digest};
use crate::mir_types::without_paths;
use crate::step::Step;
use crate::variable::{Variable, Variables};
use pillars_jupyter::CellId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What a run from top to bottom is expected to give a variable whose type is in doubt. No real type equals it.
const UNKNOWN: &str = "?";

/// Some variables whose types one cell has settled.
#[derive(Clone, Debug)]
pub struct Settlement {
    by: CellId,
    /// The statements of earlier cells that made the variables.
    steps: Arc<[Step]>,
    variables: BTreeMap<Key, Variable>,
    /// The shape of the settling cell.
    demand: Digest,
    state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// The settling cell is still being compiled, so its shape has not been recorded yet.
    New,
    /// The compiler has inferred these types from the recorded shape.
    Confirmed,
    /// The settling cell has an error of its own, so the compiler could not tell. The types hold until it can.
    Unconfirmed,
    /// The settling cell now demands other types, or none.
    Refuted,
}

/// What the compiler can tell about the running cell and the types of earlier variables.
#[derive(Clone, Copy)]
pub struct Inference<'a> {
    /// Whether the cell was rejected because two types do not fit.
    pub is_mismatch: bool,
    /// The variables that these earlier steps would bind if the cell settled their types, unless that does not compile.
    pub after: &'a dyn Fn(&[Step]) -> Option<Variables>,
}

impl Inference<'_> {
    /// For a cell that has failed before its statements were compiled.
    pub const NONE: Inference<'static> = Inference { is_mismatch: false, after: &|_| None };
}

impl Settlement {
    /// The shape of a cell that was played like this. The settled variables are left out, so that they can get new values.
    fn demand_of(&self, played: &Played) -> Digest {
        let named = played.named.iter().filter_map(|name| played.inputs.get(name));
        let others = named.filter(|input| !self.variables.contains_key(&input.key()));
        digest((played.shape, Vec::from_iter(others.map(|input| input.shape))))
    }

    fn agrees_with(&self, bound: &Variables) -> bool {
        let agrees = |old: &Variable| bound.get(&old.id.name).is_some_and(|it| same_type(it, old));
        self.variables.values().all(agrees)
    }
}

/// The type of a variable, without the crates that tell the versions of the user's types apart.
fn type_of(variable: &Variable) -> String {
    without_paths(&variable.type_name)
}

fn same_type(one: &Variable, other: &Variable) -> bool {
    type_of(one) == type_of(other)
}

impl Notebook {
    /// Records that the running cell has settled the types of these variables, which the earlier `steps` have made.
    pub fn settle(&mut self, steps: &[Step], variables: &Variables) {
        let Some((id, _)) = &self.running else { return };
        let with_key = |(name, variable): (&String, &Variable)| {
            Some((self.values.get(name)?.key(), variable.clone()))
        };
        let variables: BTreeMap<_, _> = variables.iter().filter_map(with_key).collect();
        if variables.is_empty() {
            return;
        }

        // The new settlement replaces those that the same cell made for earlier values.
        let is_earlier = |it: &&mut Settlement| it.by == *id && it.state != State::New;
        for earlier in self.settlements.iter_mut().filter(is_earlier) {
            earlier.variables.retain(|key, _| !variables.contains_key(key));
        }
        self.settlements.retain(|it| !it.variables.is_empty());
        let (by, steps) = (id.clone(), steps.into());
        self.settlements.push(Settlement { by, steps, variables, demand: 0, state: State::New });
    }

    /// Lets the settlements follow statements that have moved to another cell, as after a split. The old keys stay, because
    /// the session's values still have them.
    pub(super) fn follow_moves(&mut self) {
        let mut settlements = std::mem::take(&mut self.settlements);
        for Settlement { steps, variables, .. } in &mut settlements {
            let mut moved = variables.clone();
            moved.retain(|key, _| !self.still_binds(key));
            for ((_, name), variable) in moved {
                let binding = steps.iter().rfind(|step| step.names().any(|it| *it == name));
                for heir in binding.into_iter().flat_map(|step| self.new_places_of(step)) {
                    variables.insert((heir.id.clone(), name.clone()), variable.clone());
                }
            }
        }
        self.settlements = settlements;
    }

    /// The cells that have this statement, and have not run with it yet.
    fn new_places_of<'a>(&'a self, step: &'a Step) -> impl Iterator<Item = &'a Place> {
        let has_it = |text: &Text| {
            text.statements.iter().any(|(_, it)| it.flow.shape == step.statement.flow.shape)
        };
        self.places.iter().filter(move |place| !self.has_compiled(place) && has_it(&place.text))
    }

    pub(super) fn still_binds(&self, (binder, name): &Key) -> bool {
        self.index(binder).is_some_and(|at| self.places[at].text.binds(name))
    }

    /// Whether each settlement holds in a notebook with these cells.
    fn validity(&self, places: &[Place]) -> Vec<bool> {
        let position = |it: &Settlement| places.iter().position(|place| place.id == it.by);
        let count = self.settlements.iter().filter_map(position).max().map_or(0, |at| at + 1);
        let played = self.played_in_order(&places[..count], &|_| Types::new());

        let holds = |it: &Settlement| match (it.state, position(it)) {
            (State::New, _) => true,
            (State::Refuted, _) | (_, None) => false,
            (_, Some(at)) => it.demand == it.demand_of(&played[at].played),
        };
        self.settlements.iter().map(holds).collect()
    }

    /// The variables whose types are in doubt, each with the cell that has settled it.
    pub(super) fn in_doubt(&self, places: &[Place]) -> BTreeMap<Key, CellId> {
        let failing = self.settlements.iter().zip(self.validity(places)).filter(|it| !it.1);
        let each = failing.flat_map(|(it, _)| it.variables.keys().map(|key| (key, &it.by)));
        each.map(|(key, by)| (key.clone(), by.clone())).collect()
    }

    /// The variable as the latest settlement has left it.
    fn settled(&self, key: &Key) -> Option<&Variable> {
        self.settlements.iter().rev().find_map(|it| it.variables.get(key))
    }

    /// The types that these cells have settled.
    fn settled_by(&self, places: &[Place]) -> Types {
        let is_there = |it: &&Settlement| places.iter().any(|place| place.id == it.by);
        let keys = self.settlements.iter().filter(is_there).flat_map(|it| it.variables.keys());
        keys.filter_map(|key| Some((key.clone(), type_of(self.settled(key)?)))).collect()
    }

    /// The types that a run from top to bottom would give the last of these cells.
    pub(super) fn expected_types(&self, places: &[Place], doubts: &BTreeMap<Key, CellId>) -> Types {
        let mut types = self.settled_by(places);
        types.extend(doubts.keys().map(|key| (key.clone(), UNKNOWN.to_owned())));
        types
    }

    /// The types that the cell at `at` really gets from the session's `variables`.
    pub(super) fn present_types(&self, at: usize, variables: &Variables) -> Types {
        let mut types = self.settled_by(&self.places[..=at]);
        for ((_, name), present) in &mut types {
            if let Some(variable) = variables.get(name) {
                *present = type_of(variable);
            }
        }
        types
    }

    /// The names of the variables that had other types than now when they went into a value.
    pub(super) fn retyped<'a>(&'a self, making: &'a Making) -> impl Iterator<Item = &'a String> {
        let differs = |(key, then): &(&Key, &String)| {
            self.settled(key).is_some_and(|it| type_of(it) != **then)
        };
        making.settled_types.iter().filter(differs).map(|((_, name), _)| name)
    }

    /// The settled types that hold for the new values of a cell's variables, as source code.
    pub(super) fn kept_types(&self, binder: &CellId) -> BTreeMap<String, String> {
        let doubts = self.in_doubt(&self.places);
        let keys = self.settlements.iter().flat_map(|it| it.variables.keys());
        let keys = keys.filter(|key| key.0 == *binder && !doubts.contains_key(key));

        // Any other type might be outdated by now.
        let is_lasting =
            |it: &&Variable| !it.is_tied() && Definitions::crates_of(&it.type_name).is_empty();
        let variables = keys.filter_map(|key| self.settled(key)).filter(is_lasting);
        variables.map(|it| (it.id.name.clone(), it.type_name.clone())).collect()
    }

    /// Ends the settlements of a cell's variables that do not hold for the values which the cell has now `bound`.
    pub(super) fn unsettle(&mut self, binder: &CellId, bound: &Variables) {
        let mut ended: BTreeSet<Key> = self.in_doubt(&self.places).into_keys().collect();
        ended.retain(|key| key.0 == *binder);
        for (name, new) in bound {
            let key = (binder.clone(), name.clone());
            if self.settled(&key).is_some_and(|old| !same_type(old, new)) {
                ended.insert(key);
            }
        }

        // A key from before a move is of no use once the value has been replaced.
        let keys = self.settlements.iter().flat_map(|it| it.variables.keys());
        ended.extend(
            keys.filter(|key| bound.contains_key(&key.1) && !self.still_binds(key)).cloned(),
        );

        for settlement in &mut self.settlements {
            settlement.variables.retain(|key, _| !ended.contains(key));
        }
        self.settlements.retain(|it| !it.variables.is_empty());
    }

    /// Asks the compiler about the settlements that a run of the cell at `at` may confirm or refute. Those are its own, and
    /// those in doubt whose variables it uses. Returns whether it has taken over one of another cell.
    pub(super) fn review(
        &mut self,
        at: usize,
        played: &Played,
        has_compiled: bool,
        inference: Inference,
    ) -> bool {
        if self.settlements.is_empty() {
            return false;
        }
        let (id, validity) = (self.places[at].id.clone(), self.validity(&self.places));
        // Without an outline the cells may be in another order than their first runs, in which `validity` plays them.
        let in_order =
            (!self.has_outline()).then(|| self.expected_until(at).swap_remove(at).played);
        let recorded = in_order.as_deref().unwrap_or(played);

        let mut has_taken_over = false;
        for (settlement, is_valid) in self.settlements.iter_mut().zip(validity) {
            let demand = settlement.demand_of(recorded);
            let is_own = settlement.by == id;
            let is_used =
                played.inputs.values().any(|it| settlement.variables.contains_key(&it.key()));
            let is_unchanged = settlement.state == State::Confirmed && settlement.demand == demand;
            let is_question = match is_own {
                true => !is_unchanged || inference.is_mismatch,
                false => !is_valid && is_used && has_compiled,
            };
            if !is_question {
                continue;
            }

            let is_new = settlement.state == State::New;
            let asks = !is_new && (has_compiled || inference.is_mismatch);
            let state = match asks.then(|| (inference.after)(&settlement.steps)).flatten() {
                _ if is_new => State::Confirmed,
                Some(bound) if settlement.agrees_with(&bound) => State::Confirmed,
                None if !has_compiled => State::Unconfirmed,
                _ => State::Refuted,
            };
            if is_own || state == State::Confirmed {
                has_taken_over |= !is_own;
                (settlement.by, settlement.demand, settlement.state) = (id.clone(), demand, state);
            }
        }
        has_taken_over
    }
}
