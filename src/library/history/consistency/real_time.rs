//! The real-time order of operations: an operation precedes another if it ended before the other started.

use super::search::Order;

/// The start and the end of an operation, as numbers of events in the history.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) begins: u32,
    /// The event at which the operation returned or failed, or `None` if the operation is pending.
    pub(super) ends: Option<u32>,
    pub(super) fails: bool,
}

/// The linked list of Wing and Gong: the starts and ends of all unplaced completed operations, in the order of time. An
/// operation may be placed next if it starts before the first end in the list.
pub(super) struct RealTime {
    /// The links of a circular list. Node 0 is the sentinel; nodes 1 + 2i and 2 + 2i are the start and the end of
    /// operation i.
    next: Vec<u32>,
    previous: Vec<u32>,
    /// For each completed operation, the numbers of its start event and its end event.
    completed: Vec<(u32, u32)>,
    /// For each pending operation, the number of its start event.
    pending: Vec<u32>,
    /// For each completed operation, its bit in the cache key. Operations that overlap in time have different bits.
    slots: Vec<u32>,
    words: usize,
}

impl RealTime {
    /// Builds the list from the spans of the completed operations and the starts of the pending ones. Both must be
    /// sorted by their starts.
    pub(super) fn new(completed: Vec<(u32, u32)>, pending: Vec<u32>) -> Self {
        let mut nodes: Vec<(u32, u32)> = Vec::with_capacity(2 * completed.len());
        for (number, &(begins, ends)) in (0..).zip(&completed) {
            nodes.extend([(begins, 1 + 2 * number), (ends, 2 + 2 * number)]);
        }
        nodes.sort_unstable();
        let mut next = vec![0; nodes.len() + 1];
        let mut previous = next.clone();
        let mut slots = vec![0; completed.len()];
        let (mut free, mut most, mut last) = (vec![], 0, 0);
        for (_, node) in nodes {
            (next[last as usize], previous[node as usize], last) = (node, last, node);
            let slot = &mut slots[(node as usize - 1) / 2];
            if node % 2 == 0 {
                free.push(*slot);
            } else {
                *slot = free.pop().unwrap_or_else(|| {
                    most += 1;
                    most - 1
                });
            }
        }
        (next[last as usize], previous[0]) = (0, last);
        Self { next, previous, completed, pending, slots, words: most.div_ceil(64) as usize }
    }

    fn unlink(&mut self, node: usize) {
        let (before, after) = (self.previous[node], self.next[node]);
        self.next[before as usize] = after;
        self.previous[after as usize] = before;
    }

    fn link(&mut self, node: usize) {
        let (before, after) = (self.previous[node], self.next[node]);
        self.next[before as usize] = node as u32;
        self.previous[after as usize] = node as u32;
    }

    /// The unplaced operation that ends first.
    fn first_to_end(&self) -> Option<u32> {
        let mut node = self.next[0];
        while node % 2 == 1 {
            node = self.next[node as usize];
        }
        (node != 0).then(|| (node - 2) / 2)
    }

    fn end(&self, operation: u32) -> u32 {
        self.completed[operation as usize].1
    }
}

impl Order for RealTime {
    /// The operation that ends first is tried first, because it can be postponed the least.
    fn candidates(&self, into: &mut Vec<u32>) {
        let Some(first) = self.first_to_end() else { return };
        into.push(first);
        let mut node = self.next[0];
        while node % 2 == 1 {
            let operation = (node - 1) / 2;
            if operation != first {
                into.push(operation);
            }
            node = self.next[node as usize];
        }
    }

    fn place(&mut self, operation: u32) {
        self.unlink(1 + 2 * operation as usize);
        self.unlink(2 + 2 * operation as usize);
    }

    fn take_back(&mut self, operation: u32) {
        self.link(2 + 2 * operation as usize);
        self.link(1 + 2 * operation as usize);
    }

    fn may_begin(&self, pending: u32) -> bool {
        let begins = self.pending[pending as usize];
        self.first_to_end().is_some_and(|first| begins < self.end(first))
    }

    /// The earliest end of an unplaced operation. All operations that ended before it have been placed.
    fn progress(&self, candidates: &[u32]) -> u32 {
        self.end(candidates[0])
    }

    fn first_end(&self, passed_over: impl Fn(u32) -> bool) -> Option<u32> {
        let mut node = self.next[0];
        while node != 0 {
            if node.is_multiple_of(2) && !passed_over((node - 2) / 2) {
                return Some(self.end((node - 2) / 2));
            }
            node = self.next[node as usize];
        }
        None
    }

    fn begins(&self) -> Vec<u32> {
        self.completed.iter().map(|&(begins, _)| begins).collect()
    }

    /// Two things identify the set of placed operations: the unplaced operation that ends first, and the other unplaced
    /// operations that have started by then.
    fn key(&self, candidates: &[u32], into: &mut Vec<u64>) {
        into.push(u64::from(candidates[0]));
        let begin = into.len();
        into.resize(begin + self.words, 0);
        for &operation in candidates {
            let slot = self.slots[operation as usize] as usize;
            into[begin + slot / 64] |= 1 << (slot % 64);
        }
    }

    fn key_words(&self) -> usize {
        1 + self.words
    }
}
