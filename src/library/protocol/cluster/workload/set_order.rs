//! Whether a history with packed reads of a set is linearizable.
//!
//! The search keeps every reply, and every state that it has met, so neither may have the size of the set. Both are
//! compared by a *fingerprint*: the exclusive or of 128 random bits for each element (Zobrist hashing).

use crate::cluster::packed_reads::{PackedReads, Reader, SetHistory, with_replies};
use pillars_core::sim::Rng;
use pillars_history::consistency::{
    ConsistencyChecker, Hint, SetCall, SetReply, SetSpec, Specification, Verdict,
};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

pub(crate) fn check_packed(
    checker: &ConsistencyChecker,
    history: &SetHistory,
    packed: &PackedReads,
) -> Verdict {
    let added = |call| if let SetCall::Add(element) = call { Some(element) } else { None };
    let elements = BTreeSet::from_iter(history.operations().iter().filter_map(|it| added(it.call)));
    let mut set = Fingerprinted {
        history,
        packed,
        elements: Vec::from_iter(elements),
        reads: BTreeMap::new(),
    };

    let mut reader = Reader::of(packed);
    let answers = with_replies(history, |operation, reply| match reply {
        SetReply::Elements(kept) => {
            let all =
                reader.elements(operation, kept).iter().fold(0, |all, it| all ^ fingerprint(*it));
            set.reads.insert(all, operation);
            Answer::Elements(all)
        }
        SetReply::Contained(is) => Answer::Contained(*is),
        SetReply::Changed => Answer::Changed,
    });
    checker.check(&set, &answers)
}

fn fingerprint(element: i64) -> u128 {
    let mut random = Rng::new(element as u64, 0, "");
    u128::from(random.bits()) << 64 | u128::from(random.bits())
}

/// A [`SetReply`] with a fingerprint in place of the elements.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Answer {
    Elements(u128),
    Contained(bool),
    Changed,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{self:?}")
    }
}

/// The specification of a set for such replies.
struct Fingerprinted<'a> {
    history: &'a SetHistory,
    packed: &'a PackedReads,
    /// The elements that are added, in ascending order. An element's position is the number of its bit.
    elements: Vec<i64>,
    /// For each fingerprint, an operation that has returned it.
    reads: BTreeMap<u128, usize>,
}

impl Specification for Fingerprinted<'_> {
    type Call = SetCall;
    type Reply = Answer;
    type State = State;

    fn initial(&self) -> State {
        State { fingerprint: 0, members: Bits::Word(0) }
    }

    fn step(&self, state: &State, call: &SetCall, reply: Option<&Answer>) -> Option<State> {
        let bit = |element| self.elements.binary_search(element).ok();
        let has = |element| bit(element).is_some_and(|bit| state.members.has(bit));
        let is_right = match (call, reply) {
            (_, None) | (SetCall::Add(_) | SetCall::Remove(_), Some(Answer::Changed)) => true,
            (SetCall::Read, Some(Answer::Elements(all))) => *all == state.fingerprint,
            (SetCall::Contains(element), Some(Answer::Contained(is))) => has(element) == *is,
            _ => false,
        };

        let mut next = is_right.then(|| state.clone())?;
        if let SetCall::Add(element) | SetCall::Remove(element) = call
            && let Some(bit) = bit(element)
            && state.members.has(bit) != matches!(call, SetCall::Add(_))
        {
            next.fingerprint ^= fingerprint(*element);
            next.members = state.members.flipped(bit, self.elements.len());
        }
        Some(next)
    }

    fn hint(&self, call: &SetCall, _: Option<&Answer>) -> Hint {
        SetSpec.hint(call, None)
    }

    /// As for [`SetSpec`], an element that is never removed is added after the last read that misses it.
    fn predecessors(&self, operations: &[(&SetCall, Option<&Answer>)]) -> Vec<Option<usize>> {
        let mut open = BTreeSet::from_iter(self.elements.iter().copied());
        for (call, _) in operations {
            if let SetCall::Remove(element) = call {
                open.remove(element);
            }
        }

        let (mut reader, mut last_miss) = (Reader::of(self.packed), BTreeMap::new());
        for (at, operation) in operations.iter().enumerate().rev() {
            let (SetCall::Read, Some(Answer::Elements(all))) = operation else { continue };
            let read = self.reads[all];
            let Some(SetReply::Elements(kept)) = self.history.operations()[read].reply() else {
                continue;
            };
            for element in Vec::from_iter(open.difference(reader.elements(read, kept)).copied()) {
                open.remove(&element);
                last_miss.insert(element, at);
            }
        }

        let predecessor = |(call, _): &(&SetCall, _)| match call {
            SetCall::Add(element) => last_miss.get(element).copied(),
            _ => None,
        };
        operations.iter().map(predecessor).collect()
    }
}

#[derive(Clone)]
struct State {
    fingerprint: u128,
    members: Bits,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.fingerprint == other.fingerprint
    }
}

impl Eq for State {}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.fingerprint.hash(hasher);
    }
}

/// A set of bits as a tree, which shares all but one path with the set from which it was made.
#[derive(Clone)]
enum Bits {
    /// Up to 64 bits. `Word(0)` also stands for an empty set of any size.
    Word(u64),
    /// The bits with even numbers, and those with odd numbers.
    Halves(Rc<[Bits; 2]>),
}

impl Bits {
    fn has(&self, bit: usize) -> bool {
        match self {
            Self::Word(word) => bit < 64 && word >> bit & 1 == 1,
            Self::Halves(halves) => halves[bit % 2].has(bit / 2),
        }
    }

    /// The set with one bit changed. It has room for `size` bits.
    fn flipped(&self, bit: usize, size: usize) -> Self {
        let mut halves = match self {
            Self::Word(word) if size <= 64 => return Self::Word(word ^ 1 << bit),
            Self::Word(_) => [Self::Word(0), Self::Word(0)],
            Self::Halves(halves) => (**halves).clone(),
        };
        halves[bit % 2] = halves[bit % 2].flipped(bit / 2, size.div_ceil(2));
        Self::Halves(Rc::new(halves))
    }
}
