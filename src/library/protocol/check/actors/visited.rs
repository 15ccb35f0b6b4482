//! The states that one search has found, as slices of numbers.

use super::result::SearchEnd;
use super::tables::{Memo, Slices};
use crate::check::models::Tree;

pub(super) struct Visited {
    pub states: Slices<u32>,
    /// Its steps are reactions.
    pub tree: Tree,
    pub pruned: usize,
    pub end: SearchEnd,
    /// Whether a bound has kept a move from happening: that on timeouts, or that on faults.
    pub is_bounded: bool,
    /// Whether a request has got a reply in some state.
    pub has_reply: bool,
    /// For a coarse search, the outline of each state, and whether two states have had the same one.
    outlines: Slices<u32>,
    pub has_merged: bool,
    /// For a narrow search, the hashes of the features that it has seen.
    features: Memo<()>,
}

impl Visited {
    pub fn new(root: &[u32]) -> Self {
        let (mut states, mut tree) = (Slices::default(), Tree::default());
        states.number(root);
        tree.begins();
        Self {
            states,
            tree,
            pruned: 0,
            end: SearchEnd::Complete,
            is_bounded: false,
            has_reply: false,
            outlines: Slices::default(),
            has_merged: false,
            features: Memo::default(),
        }
    }

    pub fn len(&self) -> usize {
        self.states.len()
    }

    pub fn memory(&self) -> usize {
        self.states.memory() + self.outlines.memory() + self.features.memory() + self.tree.memory()
    }

    /// Adds the state after a reaction from the one that is visited. Returns its number, and whether it is new.
    #[inline]
    pub fn reaches(&mut self, state: &[u32], reaction: u32) -> (u32, bool) {
        let (number, is_new) = self.states.number(state);
        self.tree.steps(reaction, is_new);
        (number, is_new)
    }

    /// Whether a state is the first with its outline. A coarse search reaches only those, in the same order.
    #[inline]
    pub fn is_first(&mut self, outline: &[u32], state: &[u32]) -> bool {
        let (number, is_new) = self.outlines.number(outline);
        self.has_merged = self.has_merged || !is_new && self.states.get(number) != state;
        is_new
    }

    /// Takes note of some features, and returns whether one is new.
    pub fn has_new_feature(&mut self, features: impl Iterator<Item = u64>) -> bool {
        let mut has_new = false;
        for (high, low) in features.map(|it| ((it >> 33) as u32, it as u32)) {
            if self.features.get(high, low).is_none() {
                self.features.insert(high, low, ());
                has_new = true;
            }
        }
        has_new
    }

    /// The reactions that lead to where the search has ended.
    pub fn reactions(&self) -> Vec<u32> {
        self.tree.path().iter().map(|(_, reaction)| *reaction).collect()
    }

    /// The number of states that differ in more than their last `counters` numbers.
    pub fn distinct(&self, counters: usize) -> usize {
        let mut all = Slices::default();
        for at in 0..self.len() {
            let state = self.states.get(at as u32);
            all.number(&state[..state.len() - counters]);
        }
        all.len()
    }
}
