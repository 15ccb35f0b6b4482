//! The reads of a set, stored as changes.
//!
//! Each read returns the whole set, so a history of them grows with the square of its length. But a node's reads differ
//! little from one to the next. A simulation of many runs therefore stores only these differences, and its measures
//! go through the reads with a [`Reader`], which holds one set for each node.

use pillars_history::consistency::{End, EventKind, History, SetCall, SetReply};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) type SetHistory = History<SetCall, SetReply>;

/// The elements that the reads of one run have returned.
///
/// In the history itself, such a read keeps only the elements that no earlier read has returned. That is enough to
/// find the first read that invents an element.
#[derive(Clone, Debug, Default)]
pub(crate) struct PackedReads {
    /// For each node, and each of its replies in turn, the elements that have appeared or vanished.
    changes: Vec<Vec<Box<[i64]>>>,
    /// For each packed operation, its node and the number of that node's replies up to and including it.
    places: BTreeMap<usize, (usize, usize)>,
}

impl PackedReads {
    pub fn is_empty(&self) -> bool {
        self.places.is_empty()
    }
}

/// Packs the reads while a run goes on.
#[derive(Default)]
pub(crate) struct Packer {
    pub packed: PackedReads,
    /// The latest reply of each node, and the elements of all replies.
    latest: Vec<BTreeSet<i64>>,
    seen: BTreeSet<i64>,
}

impl Packer {
    /// Stores the `elements` that a node has returned to an operation, and leaves those that the history keeps.
    pub fn pack(&mut self, operation: usize, node: usize, elements: &mut BTreeSet<i64>) {
        if self.latest.len() <= node {
            self.latest.resize(node + 1, BTreeSet::new());
            self.packed.changes.resize(node + 1, vec![]);
        }

        let changes: Box<[i64]> =
            self.latest[node].symmetric_difference(elements).copied().collect();
        let new = changes.iter().copied().filter(|it| self.seen.insert(*it)).collect();
        self.latest[node] = std::mem::replace(elements, new);
        self.packed.changes[node].push(changes);
        self.packed.places.insert(operation, (node, self.packed.changes[node].len()));
    }
}

/// Restores packed reads. It is fastest if they are asked for roughly in the order of the run, or in its reverse.
pub(crate) struct Reader<'a> {
    packed: &'a PackedReads,
    /// For each node, a number of its replies, and the last of these.
    cursors: Vec<(usize, BTreeSet<i64>)>,
}

impl<'a> Reader<'a> {
    pub fn of(packed: &'a PackedReads) -> Self {
        Self { packed, cursors: vec![(0, BTreeSet::new()); packed.changes.len()] }
    }

    /// The elements that an operation has returned, given those that the history has `kept`.
    pub fn elements<'b>(
        &'b mut self,
        operation: usize,
        kept: &'b BTreeSet<i64>,
    ) -> &'b BTreeSet<i64> {
        let Some(&(node, wanted)) = self.packed.places.get(&operation) else { return kept };
        let (at, elements) = &mut self.cursors[node];
        // A change undoes itself, so the same steps lead forwards and backwards.
        let steps = &self.packed.changes[node][wanted.min(*at)..wanted.max(*at)];
        for element in steps.iter().flatten() {
            if !elements.remove(element) {
                elements.insert(*element);
            }
        }
        *at = wanted;
        elements
    }
}

/// A history with the same events, whose replies `reply` makes from the index of an operation and its old reply.
pub(crate) fn with_replies<Call: Clone + std::fmt::Display, Old, New>(
    history: &History<Call, Old>,
    mut reply: impl FnMut(usize, &Old) -> New,
) -> History<Call, New> {
    let mut new = History::new();
    for event in history.events() {
        let (operation, at) = (&history.operations()[event.operation], event.at);
        match (event.kind, &operation.end) {
            (EventKind::Invoked, _) => new.invoke(operation.process, operation.call.clone(), at),
            (_, Some(End::Returned(old))) => {
                new.returns(operation.process, reply(event.operation, old), at)
            }
            (EventKind::Failed, _) => new.fails(operation.process, at),
            _ => new.times_out(operation.process, at),
        };
    }
    for (at, text) in history.notes() {
        new.note(*at, text);
    }
    new
}
