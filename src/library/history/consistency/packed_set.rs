//! The specification of a set, with states that are small enough for a long history.
//!
//! The search for a linearization keeps every state that it has met. With a tree for each, a history of several thousand
//! additions would take gigabytes. Here a state has one bit for each element that the history adds.

use super::calls::{SetCall, SetReply};
use super::hint::Hint;
use super::history::History;
use super::specification::Specification;

pub(super) struct PackedSet<S> {
    /// The usual specification, which knows how to guide the search.
    set: S,
    /// The elements that are added, in ascending order. An element's position is the number of its bit.
    elements: Vec<i64>,
}

impl<S> PackedSet<S> {
    pub fn of(set: S, history: &History<SetCall, SetReply>) -> Self {
        let added = |call| if let SetCall::Add(element) = call { Some(element) } else { None };
        let mut elements: Vec<i64> =
            history.operations().iter().filter_map(|it| added(it.call)).collect();
        elements.sort_unstable();
        elements.dedup();
        Self { set, elements }
    }

    /// The word and the bit of an element, unless it is never added.
    fn place(&self, element: &i64) -> Option<(usize, u64)> {
        self.elements.binary_search(element).ok().map(|at| (at / 64, 1 << (at % 64)))
    }
}

impl<S: Specification<Call = SetCall, Reply = SetReply>> Specification for PackedSet<S> {
    type Call = SetCall;
    type Reply = SetReply;
    type State = Vec<u64>;

    fn initial(&self) -> Vec<u64> {
        vec![0; self.elements.len().div_ceil(64)]
    }

    fn step(&self, state: &Vec<u64>, call: &SetCall, reply: Option<&SetReply>) -> Option<Vec<u64>> {
        let has = |element| self.place(element).is_some_and(|(word, bit)| state[word] & bit != 0);
        let is_right = match (call, reply) {
            (_, None) | (SetCall::Add(_) | SetCall::Remove(_), Some(SetReply::Changed)) => true,
            (SetCall::Read, Some(SetReply::Elements(elements))) => {
                let size: usize = state.iter().map(|word| word.count_ones() as usize).sum();
                size == elements.len() && elements.iter().rev().all(has)
            }
            (SetCall::Contains(element), Some(SetReply::Contained(is))) => has(element) == *is,
            _ => false,
        };

        let mut next = is_right.then(|| state.clone())?;
        if let SetCall::Add(element) | SetCall::Remove(element) = call
            && let Some((word, bit)) = self.place(element)
        {
            let adds = matches!(call, SetCall::Add(_));
            next[word] = if adds { next[word] | bit } else { next[word] & !bit };
        }
        Some(next)
    }

    fn hint(&self, call: &SetCall, reply: Option<&SetReply>) -> Hint {
        self.set.hint(call, reply)
    }

    fn predecessors(&self, operations: &[(&SetCall, Option<&SetReply>)]) -> Vec<Option<usize>> {
        self.set.predecessors(operations)
    }
}
