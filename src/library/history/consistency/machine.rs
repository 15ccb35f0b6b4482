//! A specification as a state machine over numbers. States are numbered, and so are the kinds of operations: two
//! operations are of the same kind if they have the same call and the same reply.

/// The result of a step whose reply is wrong in the given state.
pub(super) const REFUSED: u32 = u32::MAX;
/// Marks a transition in the table that has not been computed yet.
const UNKNOWN: u32 = u32::MAX - 1;
/// Transitions are cached in a table only if there are at most this many kinds of operations.
const MOST_KINDS: usize = 1024;
/// The number of cached transitions at which the table stops growing.
const MOST_STEPS: usize = 1 << 22;

/// The numbered states and transitions of a specification. The type of the specification is erased, so the search is
/// compiled only once.
pub(super) struct Machine<'a> {
    steps: Box<dyn Steps + 'a>,
    kinds: usize,
    table: Vec<u32>,
}

/// The transitions of a specification, by numbers.
pub(super) trait Steps {
    fn step(&mut self, state: u32, kind: u32) -> u32;
    fn predecessors(&self, kinds: &[u32]) -> Vec<Option<usize>>;
}

impl<'a> Machine<'a> {
    pub(super) fn of(steps: Box<dyn Steps + 'a>, kinds: usize) -> Self {
        Self { steps, kinds, table: vec![] }
    }

    /// The state after an operation of this kind, or [`REFUSED`].
    #[inline]
    pub(super) fn step(&mut self, state: u32, kind: u32) -> u32 {
        let at = state as usize * self.kinds + kind as usize;
        match self.table.get(at) {
            Some(&to) if to != UNKNOWN => to,
            _ => self.first_step(at, state, kind),
        }
    }

    /// `Specification::predecessors` of operations of these kinds.
    pub(super) fn predecessors(&self, kinds: &[u32]) -> Vec<Option<usize>> {
        self.steps.predecessors(kinds)
    }

    fn first_step(&mut self, at: usize, state: u32, kind: u32) -> u32 {
        let to = self.steps.step(state, kind);
        if self.kinds <= MOST_KINDS && at < MOST_STEPS {
            if at >= self.table.len() {
                self.table.resize((state as usize + 1) * self.kinds, UNKNOWN);
            }
            self.table[at] = to;
        }
        to
    }
}
