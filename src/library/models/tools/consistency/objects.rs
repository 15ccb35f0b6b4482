//! Common objects with their sequential specifications: a register, a key-value store, a counter, a
//! set and a queue.

use super::eventual::{self, EventualChecks};
use super::hint::{Finds, Hint, RegisterHint};
use super::packed_set::PackedSet;
use super::specification::{Specification, judged_here};
use super::{ConsistencyChecker, History, Verdict, judge};
use std::collections::{BTreeSet, VecDeque};

/// The specification of a register: it holds an integer, or nil at first, and offers read, write
/// and compare-and-set.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let history = RandomHistory::new(3, 50).register(1); // 3 clients, 50 operations
/// assert!(ConsistencyChecker::new().check(&RegisterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RegisterSpec;

/// An operation on a register.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let mut history = RegisterHistory::new();
/// history.invoke(0, RegisterCall::Write(7), 0.0).returns(0, RegisterReply::Written, 1.0);
/// history.invoke(1, RegisterCall::Read, 2.0).returns(1, RegisterReply::Value(Some(7)), 3.0);
/// assert!(ConsistencyChecker::new().check(&RegisterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RegisterCall {
    /// Reads the value.
    Read,
    /// Writes this value.
    Write(i64),
    /// Writes the second value if the register holds the first one.
    CompareAndSet(i64, i64),
}

/// The reply to an operation on a register.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let read = Operation::new(0, RegisterCall::Read, RegisterReply::Value(Some(7)), 0.0, 1.0);
/// assert_eq!(read.label(), "read → 7");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RegisterReply {
    /// The value that a read returned; `None` means nil, because nothing was written yet.
    Value(Option<i64>),
    /// A write was successful.
    Written,
    /// The result of a compare-and-set: `true` if it found the expected value and wrote the new
    /// one.
    Swapped(bool),
}

impl Specification for RegisterSpec {
    type Call = RegisterCall;
    type Reply = RegisterReply;
    type State = Option<i64>;

    judged_here!();

    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        Some(eventual::REGISTER)
    }

    fn initial(&self) -> Option<i64> {
        None
    }

    fn step(
        &self,
        state: &Option<i64>,
        call: &RegisterCall,
        reply: Option<&RegisterReply>,
    ) -> Option<Option<i64>> {
        let (next, right) = match *call {
            RegisterCall::Read => (*state, RegisterReply::Value(*state)),
            RegisterCall::Write(value) => (Some(value), RegisterReply::Written),
            RegisterCall::CompareAndSet(from, to) => {
                let swaps = *state == Some(from);
                (if swaps { Some(to) } else { *state }, RegisterReply::Swapped(swaps))
            }
        };
        reply.is_none_or(|reply| *reply == right).then_some(next)
    }

    fn hint(&self, call: &RegisterCall, reply: Option<&RegisterReply>) -> Hint {
        let (finds, leaves) = match (*call, reply) {
            (RegisterCall::Read, None) => (Finds::Anything, None),
            (RegisterCall::Read, Some(RegisterReply::Value(value))) => (Finds::Only(*value), None),
            (RegisterCall::Write(value), None | Some(RegisterReply::Written)) => {
                (Finds::Anything, Some(value))
            }
            (RegisterCall::CompareAndSet(from, _), Some(RegisterReply::Swapped(false))) => {
                (Finds::NotThis(from), None)
            }
            (RegisterCall::CompareAndSet(from, to), None | Some(RegisterReply::Swapped(true))) => {
                (Finds::Only(Some(from)), (from != to).then_some(to))
            }
            _ => return Hint::Nothing,
        };
        Hint::Register(RegisterHint { finds, leaves })
    }
}

/// The specification of a key-value store, in which each key is a register.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let mut history = KeyValueHistory::new();
/// history.invoke(0, KeyValueCall::write(1, 7), 0.0).returns(0, RegisterReply::Written, 1.0);
/// history.invoke(1, KeyValueCall::read(1), 2.0).returns(1, RegisterReply::Value(None), 3.0);
/// assert!(ConsistencyChecker::new().check(&KeyValueSpec, &history).is_violation()); // a stale read
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyValueSpec;

/// An operation on a key of a key-value store. The reply is a [`RegisterReply`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct KeyValueCall {
    /// The key.
    pub key: u64,
    /// The operation on the key's register.
    pub call: RegisterCall,
}

impl KeyValueCall {
    /// Reads the value of a key.
    pub const fn read(key: u64) -> Self {
        Self { key, call: RegisterCall::Read }
    }

    /// Writes a value to a key.
    pub const fn write(key: u64, value: i64) -> Self {
        Self { key, call: RegisterCall::Write(value) }
    }

    /// Writes `to` to a key if it holds `from`.
    pub const fn compare_and_set(key: u64, from: i64, to: i64) -> Self {
        Self { key, call: RegisterCall::CompareAndSet(from, to) }
    }
}

/// The state is ordered by key, and has no key twice.
impl Specification for KeyValueSpec {
    type Call = KeyValueCall;
    type Reply = RegisterReply;
    type State = Vec<(u64, i64)>;

    judged_here!();

    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        Some(eventual::KEY_VALUE)
    }

    fn initial(&self) -> Self::State {
        vec![]
    }

    fn step(
        &self,
        state: &Self::State,
        call: &KeyValueCall,
        reply: Option<&RegisterReply>,
    ) -> Option<Self::State> {
        let at = state.binary_search_by_key(&call.key, |(key, _)| *key);
        let held = at.ok().map(|at| state[at].1);
        let next = RegisterSpec.step(&held, &call.call, reply)?;
        let mut state = state.clone();
        match (at, next) {
            (Ok(at), Some(value)) => state[at].1 = value,
            (Err(at), Some(value)) => state.insert(at, (call.key, value)),
            (_, None) => {}
        }
        Some(state)
    }

    fn partition(&self, call: &KeyValueCall) -> Option<u64> {
        Some(call.key)
    }

    fn hint(&self, call: &KeyValueCall, reply: Option<&RegisterReply>) -> Hint {
        RegisterSpec.hint(&call.call, reply)
    }
}

/// The specification of a key-value store that keeps conflicting values. If clients write a key
/// without knowing of each other, a read returns all these values, until a client that has seen
/// them writes again. A single client never sees two values. So a history is checked like that of a
/// [`KeyValueSpec`], and a read that returns several values is a violation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MultiValueSpec;

/// The reply of a store that keeps conflicting values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MultiValueReply {
    /// The values that a read returned; none if nothing was written yet.
    Values(BTreeSet<i64>),
    /// A write was successful.
    Written,
}

impl MultiValueReply {
    /// The equivalent reply of a register with a single value, or `None` if the read returned several values.
    fn of_one(&self) -> Option<RegisterReply> {
        match self {
            Self::Written => Some(RegisterReply::Written),
            Self::Values(values) if values.len() > 1 => None,
            Self::Values(values) => Some(RegisterReply::Value(values.first().copied())),
        }
    }
}

impl Specification for MultiValueSpec {
    type Call = KeyValueCall;
    type Reply = MultiValueReply;
    type State = Vec<(u64, i64)>;

    judged_here!();

    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        Some(eventual::MULTI_VALUE)
    }

    fn initial(&self) -> Self::State {
        vec![]
    }

    fn step(
        &self,
        state: &Self::State,
        call: &KeyValueCall,
        reply: Option<&MultiValueReply>,
    ) -> Option<Self::State> {
        match reply {
            None => KeyValueSpec.step(state, call, None),
            Some(reply) => KeyValueSpec.step(state, call, Some(&reply.of_one()?)),
        }
    }

    fn partition(&self, call: &KeyValueCall) -> Option<u64> {
        Some(call.key)
    }

    fn hint(&self, call: &KeyValueCall, reply: Option<&MultiValueReply>) -> Hint {
        match reply.map(MultiValueReply::of_one) {
            None => KeyValueSpec.hint(call, None),
            Some(None) => Hint::Nothing,
            Some(Some(reply)) => KeyValueSpec.hint(call, Some(&reply)),
        }
    }
}

/// The specification of a counter that starts at 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CounterSpec;

/// An operation on a counter.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let mut history = History::new();
/// history.invoke(0, CounterCall::Add(2), 0.0).returns(0, CounterReply::Added, 1.0);
/// history.invoke(1, CounterCall::Read, 2.0).returns(1, CounterReply::Value(2), 3.0);
/// assert!(ConsistencyChecker::new().check(&CounterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CounterCall {
    /// Reads the counter.
    Read,
    /// Adds this number, which may be negative.
    Add(i64),
}

/// The reply to an operation on a counter.
///
/// ```
/// # use pillars_tools::consistency::*;
/// let add = Operation::new(0, CounterCall::Add(2), CounterReply::Added, 0.0, 1.0);
/// let read = Operation::new(1, CounterCall::Read, CounterReply::Value(0), 2.0, 3.0);
/// let history = History::of(vec![add, read]).unwrap();
/// assert!(ConsistencyChecker::new().check(&CounterSpec, &history).is_violation()); // the addition is lost
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CounterReply {
    /// The value that a read returned.
    Value(i64),
    /// An addition was successful.
    Added,
}

impl Specification for CounterSpec {
    type Call = CounterCall;
    type Reply = CounterReply;
    type State = i64;

    judged_here!();

    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        Some(eventual::COUNTER)
    }

    fn initial(&self) -> i64 {
        0
    }

    fn step(&self, state: &i64, call: &CounterCall, reply: Option<&CounterReply>) -> Option<i64> {
        let (next, right) = match call {
            CounterCall::Read => (*state, CounterReply::Value(*state)),
            CounterCall::Add(amount) => (state.wrapping_add(*amount), CounterReply::Added),
        };
        reply.is_none_or(|reply| *reply == right).then_some(next)
    }

    fn hint(&self, call: &CounterCall, _: Option<&CounterReply>) -> Hint {
        match call {
            CounterCall::Read => Hint::OnlyReads,
            CounterCall::Add(_) => Hint::Nothing,
        }
    }
}

/// The specification of a set of integers that starts empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SetSpec;

/// An operation on a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SetCall {
    /// Reads all elements.
    Read,
    /// Asks whether this element is in the set.
    Contains(i64),
    /// Adds this element.
    Add(i64),
    /// Removes this element.
    Remove(i64),
}

/// The reply to an operation on a set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum SetReply {
    /// The elements that a read returned.
    Elements(BTreeSet<i64>),
    /// Whether the element is in the set.
    Contained(bool),
    /// An addition or a removal was successful.
    Changed,
}

impl Specification for SetSpec {
    type Call = SetCall;
    type Reply = SetReply;
    type State = BTreeSet<i64>;

    fn judge(&self, checker: &ConsistencyChecker, history: &History<SetCall, SetReply>) -> Verdict {
        judge(&PackedSet::of(history), checker, history)
    }

    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        Some(eventual::SET)
    }

    fn initial(&self) -> BTreeSet<i64> {
        BTreeSet::new()
    }

    fn step(
        &self,
        state: &BTreeSet<i64>,
        call: &SetCall,
        reply: Option<&SetReply>,
    ) -> Option<BTreeSet<i64>> {
        let right = match (call, reply) {
            (_, None) => true,
            (SetCall::Read, Some(SetReply::Elements(elements))) => elements == state,
            (SetCall::Contains(element), Some(SetReply::Contained(is))) => {
                state.contains(element) == *is
            }
            (SetCall::Add(_) | SetCall::Remove(_), Some(SetReply::Changed)) => true,
            _ => false,
        };
        right.then(|| {
            let mut next = state.clone();
            match call {
                SetCall::Add(element) => _ = next.insert(*element),
                SetCall::Remove(element) => _ = next.remove(element),
                SetCall::Read | SetCall::Contains(_) => {}
            }
            next
        })
    }

    fn hint(&self, call: &SetCall, _: Option<&SetReply>) -> Hint {
        match call {
            SetCall::Read | SetCall::Contains(_) => Hint::OnlyReads,
            SetCall::Add(_) | SetCall::Remove(_) => Hint::Nothing,
        }
    }

    /// An element that is never removed is added after the last read that misses it. Without this
    /// rule, a search tries every subset of the additions that have timed out.
    fn predecessors(&self, operations: &[(&SetCall, Option<&SetReply>)]) -> Vec<Option<usize>> {
        let (mut removed, mut reads) = (BTreeSet::new(), vec![]);
        for (at, operation) in operations.iter().enumerate() {
            match operation {
                (SetCall::Remove(element), _) => _ = removed.insert(element),
                (SetCall::Read, Some(SetReply::Elements(elements))) => reads.push((at, elements)),
                _ => {}
            }
        }
        let predecessor = |(call, _): &(&SetCall, _)| match call {
            SetCall::Add(element) if !removed.contains(element) => {
                reads.iter().rfind(|(_, elements)| !elements.contains(element)).map(|(at, _)| *at)
            }
            _ => None,
        };
        operations.iter().map(predecessor).collect()
    }
}

/// The specification of a first-in, first-out queue of integers that starts empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueSpec;

/// An operation on a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueCall {
    /// Appends this element to the end.
    Enqueue(i64),
    /// Removes the first element.
    Dequeue,
}

/// The reply to an operation on a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueReply {
    /// An element was appended.
    Enqueued,
    /// The element that was removed; `None` if the queue was empty.
    Dequeued(Option<i64>),
}

impl Specification for QueueSpec {
    type Call = QueueCall;
    type Reply = QueueReply;
    type State = VecDeque<i64>;

    judged_here!();

    fn initial(&self) -> VecDeque<i64> {
        VecDeque::new()
    }

    fn step(
        &self,
        state: &VecDeque<i64>,
        call: &QueueCall,
        reply: Option<&QueueReply>,
    ) -> Option<VecDeque<i64>> {
        let right = match call {
            QueueCall::Enqueue(_) => QueueReply::Enqueued,
            QueueCall::Dequeue => QueueReply::Dequeued(state.front().copied()),
        };
        reply.is_none_or(|reply| *reply == right).then(|| {
            let mut next = state.clone();
            match call {
                QueueCall::Enqueue(element) => next.push_back(*element),
                QueueCall::Dequeue => _ = next.pop_front(),
            }
            next
        })
    }
}

#[cfg(test)]
#[path = "objects_tests.rs"]
mod tests;
