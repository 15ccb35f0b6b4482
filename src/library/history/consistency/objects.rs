//! Common objects with their sequential specifications: a register, a key-value store, a counter, a
//! set and a queue.

use super::calls::{
    CounterCall, CounterReply, KeyValueCall, MultiValueReply, QueueCall, QueueReply, RegisterCall,
    RegisterReply, SetCall, SetReply,
};
use super::eventual;
use super::hint::{Finds, Hint, RegisterHint};
use super::packed_set::PackedSet;
use super::specification::{Specification, judged_here};
use super::validity::EventualChecks;
use super::{ConsistencyChecker, History, Verdict, judge};
use std::collections::{BTreeSet, VecDeque};

/// The specification of a register: it holds an integer, or nil at first, and offers read, write
/// and compare-and-set. [`RegisterSpec::starting_at`] gives it another initial value.
///
/// ```
/// # use pillars_history::consistency::*;
/// let history = RandomHistory::new(3, 50).register(1); // 3 clients, 50 operations
/// assert!(ConsistencyChecker::new().check(&RegisterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RegisterSpec;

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
/// # use pillars_history::consistency::*;
/// let mut history = KeyValueHistory::new();
/// history.invoke(0, KeyValueCall::write(1, 7), 0.0).returns(0, RegisterReply::Written, 1.0);
/// history.invoke(1, KeyValueCall::read(1), 2.0).returns(1, RegisterReply::Value(None), 3.0);
/// assert!(ConsistencyChecker::new().check(&KeyValueSpec, &history).is_violation()); // a stale read
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyValueSpec;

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

impl Specification for SetSpec {
    type Call = SetCall;
    type Reply = SetReply;
    type State = BTreeSet<i64>;

    fn judge(&self, checker: &ConsistencyChecker, history: &History<SetCall, SetReply>) -> Verdict {
        judge(&PackedSet::of(*self, history), checker, history)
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
