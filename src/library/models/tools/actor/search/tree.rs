//! The states that a breadth-first search has found, each with the way to it.

use super::result::SearchEnd;
use super::tables::Slices;

pub(super) struct Tree {
    pub states: Slices<u32>,
    /// For each state, the state and the reaction from which it was first reached. The root refers to itself.
    pub parents: Vec<(u32, u32)>,
    pub transitions: usize,
    pub pruned: usize,
    /// Every state up to this depth has been checked, and the first state that lies deeper.
    pub depth: usize,
    end_of_level: usize,
    pub end: SearchEnd,
    /// The state in which the search has ended, and the reaction that it was taking there.
    pub last: (u32, Option<u32>),
    /// Whether a bound has kept a move from happening: that on timeouts, or that on faults.
    pub is_bounded: bool,
    /// For a coarse search, the outline of each state, and whether two states have had the same one.
    outlines: Slices<u32>,
    pub has_merged: bool,
}

impl Tree {
    pub fn new(root: &[u32]) -> Self {
        let mut states = Slices::default();
        states.number(root);
        Self {
            states,
            parents: vec![(0, 0)],
            transitions: 0,
            pruned: 0,
            depth: 0,
            end_of_level: 1,
            end: SearchEnd::Complete,
            last: (0, None),
            is_bounded: false,
            outlines: Slices::default(),
            has_merged: false,
        }
    }

    pub fn len(&self) -> usize {
        self.states.len()
    }

    pub fn memory(&self) -> usize {
        self.states.memory() + self.outlines.memory() + size_of_val(&self.parents[..])
    }

    /// Takes note that the search goes on from this state.
    #[inline]
    pub fn visits(&mut self, state: usize) {
        if state == self.end_of_level {
            (self.depth, self.end_of_level) = (self.depth + 1, self.len());
        }
        self.last = (state as u32, None);
    }

    /// Adds the state after a reaction from the one that is visited. Returns its number, and whether it is new.
    #[inline]
    pub fn reaches(&mut self, state: &[u32], reaction: u32) -> (u32, bool) {
        self.transitions += 1;
        let (number, is_new) = self.states.number(state);
        if is_new {
            self.parents.push((self.last.0, reaction));
        }
        (number, is_new)
    }

    /// Whether a state is the first with its outline. A coarse search reaches only those, in the same order.
    #[inline]
    pub fn is_first(&mut self, outline: &[u32], state: &[u32]) -> bool {
        let (number, is_new) = self.outlines.number(outline);
        self.has_merged = self.has_merged || !is_new && self.states.get(number) != state;
        is_new
    }

    /// The reactions that lead to where the search has ended, each with the state in which it begins.
    pub fn path(&self) -> Vec<(u32, u32)> {
        let mut at = self.last.0;
        let mut path = Vec::from_iter(self.last.1.map(|reaction| (at, reaction)));
        while self.parents[at as usize].0 != at {
            path.push(self.parents[at as usize]);
            at = self.parents[at as usize].0;
        }
        path.reverse();
        path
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
