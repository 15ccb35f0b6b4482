//! The tree of a breadth-first search. It knows states only by their numbers, which count in the order of their discovery.

/// The default limit on the states of a model and of rules.
pub(crate) const STATES: usize = 5_000_000;

#[derive(Default)]
pub(crate) struct Tree {
    /// For each state, the state and the step from which it was first reached. A root refers to itself.
    parents: Vec<(u32, u32)>,
    pub transitions: usize,
    /// Every state up to this depth has been checked, and the first state that lies deeper.
    pub depth: usize,
    end_of_level: usize,
    /// The state that is being visited, and the step that is being taken there if the search ends in a step.
    pub last: (u32, Option<u32>),
}

impl Tree {
    /// Adds a state in which the search begins.
    pub fn begins(&mut self) {
        self.parents.push((self.len() as u32, 0));
        self.end_of_level = self.len();
    }

    pub fn len(&self) -> usize {
        self.parents.len()
    }

    pub fn memory(&self) -> usize {
        size_of_val(&self.parents[..])
    }

    /// Takes note that the search goes on from this state.
    #[inline]
    pub fn visits(&mut self, state: usize) {
        if state == self.end_of_level {
            (self.depth, self.end_of_level) = (self.depth + 1, self.len());
        }
        self.last = (state as u32, None);
    }

    /// Takes note of a step from the state that is being visited.
    #[inline]
    pub fn steps(&mut self, step: u32, leads_to_new_state: bool) {
        self.transitions += 1;
        if leads_to_new_state {
            self.parents.push((self.last.0, step));
        }
    }

    /// The depth of the last state that was found.
    pub fn height(&self) -> usize {
        self.depth + usize::from(self.len() > self.end_of_level)
    }

    /// The steps of a shortest path to a state, each with the state in which it begins.
    pub fn path_to(&self, mut state: u32) -> Vec<(u32, u32)> {
        let mut path = vec![];
        while self.parents[state as usize].0 != state {
            path.push(self.parents[state as usize]);
            state = self.parents[state as usize].0;
        }
        path.reverse();
        path
    }

    /// The path to where the search has ended.
    pub fn path(&self) -> Vec<(u32, u32)> {
        let (state, step) = self.last;
        self.path_to(state).into_iter().chain(step.map(|step| (state, step))).collect()
    }
}
