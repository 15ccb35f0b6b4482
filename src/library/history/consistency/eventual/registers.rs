//! A read of a register returns nil, or a value that a client has written to its key.

use super::superseded::Superseded;
use super::{Crashes, EventualChecks, ReadValidity, Retention, misses, was_refused, wrong_kind};
use crate::consistency::{
    History, KeyValueCall, MultiValueReply, Operation, RegisterAccess, RegisterCall, RegisterReply,
};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const REGISTER: EventualChecks<RegisterCall, RegisterReply> = checks();
pub(crate) const KEY_VALUE: EventualChecks<KeyValueCall, RegisterReply> = checks();
pub(crate) const MULTI_VALUE: EventualChecks<KeyValueCall, MultiValueReply> = checks();

const fn checks<C: RegisterAccess, R: Observation>() -> EventualChecks<C, R> {
    EventualChecks { validity, retention: Some(retention) }
}

/// A reply that shows what a register held.
trait Observation {
    /// Whether the register keeps concurrent values side by side, and so must know which of them a write replaces.
    const HAS_SIBLINGS: bool = false;

    /// The values that the call has found in the register, or `None` if this is no reply to such a call.
    fn found(&self, call: RegisterCall) -> Option<Vec<i64>>;

    /// Whether the reply says that a compare-and-set has changed nothing.
    fn is_mismatch(&self) -> bool;
}

impl Observation for RegisterReply {
    fn found(&self, call: RegisterCall) -> Option<Vec<i64>> {
        match (call, *self) {
            (RegisterCall::Read, Self::Value(value)) => Some(value.into_iter().collect()),
            (RegisterCall::CompareAndSet(from, _), Self::Swapped(true)) => Some(vec![from]),
            (RegisterCall::CompareAndSet(..), Self::Swapped(false))
            | (RegisterCall::Write(_), Self::Written) => Some(vec![]),
            _ => None,
        }
    }

    fn is_mismatch(&self) -> bool {
        *self == Self::Swapped(false)
    }
}

impl Observation for MultiValueReply {
    const HAS_SIBLINGS: bool = true;

    fn found(&self, call: RegisterCall) -> Option<Vec<i64>> {
        match (call, self) {
            (RegisterCall::Read, Self::Values(values)) => Some(values.iter().copied().collect()),
            (RegisterCall::Write(_), Self::Written) => Some(vec![]),
            _ => None,
        }
    }

    fn is_mismatch(&self) -> bool {
        false
    }
}

/// The key and the value that a call asks to write. A compare-and-set of a value for itself changes nothing.
fn target(call: &impl RegisterAccess) -> Option<(u64, i64)> {
    match call.access() {
        (key, RegisterCall::Write(value)) => Some((key, value)),
        (key, RegisterCall::CompareAndSet(from, to)) => (from != to).then_some((key, to)),
        (_, RegisterCall::Read) => None,
    }
}

fn has_no_effect<C, R: Observation>(operation: &Operation<C, R>) -> bool {
    operation.has_failed() || operation.reply().is_some_and(R::is_mismatch)
}

/// The values that the keys can have held, given the calls so far.
#[derive(Default)]
struct Possible {
    values: BTreeSet<(u64, i64)>,
    /// For each value that is not possible yet, the values that a compare-and-set would replace it with.
    waiting: BTreeMap<(u64, i64), Vec<i64>>,
}

impl Possible {
    fn note<C: RegisterAccess, R: Observation>(&mut self, operation: &Operation<C, R>) {
        let (key, mut new) = match operation.call.access() {
            _ if has_no_effect(operation) => return,
            (_, RegisterCall::Read) => return,
            (key, RegisterCall::CompareAndSet(from, to)) if !self.values.contains(&(key, from)) => {
                return self.waiting.entry((key, from)).or_default().push(to);
            }
            (key, RegisterCall::Write(value) | RegisterCall::CompareAndSet(_, value)) => {
                (key, vec![value])
            }
        };
        while let Some(value) = new.pop() {
            self.values.insert((key, value));
            new.extend(self.waiting.remove(&(key, value)).unwrap_or_default());
        }
    }
}

fn validity<C: RegisterAccess, R: Observation>(history: &History<C, R>) -> ReadValidity {
    let mut possible = Possible::default();
    for (index, operation, reply) in history.calls_and_replies() {
        let Some(reply) = reply else {
            possible.note(operation);
            continue;
        };
        let (key, call) = operation.call.access();
        let Some(found) = reply.found(call) else { return wrong_kind(index) };
        let Some(value) = found.into_iter().find(|it| !possible.values.contains(&(key, *it)))
        else {
            continue;
        };

        let why = match history
            .called_before(index)
            .find(|it| target(&it.call) == Some((key, value)))
        {
            Some(update) if has_no_effect(update) => was_refused(&update.call),
            Some(update) => format!(
                "“{}” cannot have written {value}, because the value that it expects was never there",
                update.call
            ),
            None if possible.values.iter().any(|it| it.1 == value) => {
                format!("{value} had only been written to another key")
            }
            None => format!("no client had asked to write {value}"),
        };
        return ReadValidity::Invented { operation: index, why };
    }
    ReadValidity::Valid
}

/// A final read must return the value of an update that had not ended when the last acknowledged update of its key began.
/// In a multi-value store, it must not return a value that a client has seen and overwritten.
fn retention<C: RegisterAccess, R: Observation>(
    history: &History<C, R>,
    settled: f64,
    crashes: Crashes,
) -> Retention {
    let mut possible = Possible::default();
    history.before_final_reads(settled).for_each(|it| possible.note(it));

    let mut last_updates: BTreeMap<u64, &Operation<C, R>> = BTreeMap::new();
    let mut latest_ends: BTreeMap<(u64, i64), f64> = BTreeMap::new();
    for operation in history.before_final_reads(settled).filter(|it| !has_no_effect(it)) {
        let Some((key, value)) = target(&operation.call) else { continue };
        let end = if operation.is_acknowledged_by(settled) {
            last_updates.insert(key, operation);
            operation.ended
        } else if let (_, RegisterCall::CompareAndSet(from, _)) = operation.call.access()
            && !possible.values.contains(&(key, from))
        {
            continue;
        } else {
            // An update without a response may take effect at any later time.
            f64::INFINITY
        };
        latest_ends.entry((key, value)).and_modify(|it| *it = it.max(end)).or_insert(end);
    }

    let overwritten = overwritten(history, settled, crashes);
    for (read, call, reply) in history.final_replies(settled) {
        let (key, RegisterCall::Read) = call.access() else { continue };
        let Some(last) = last_updates.get(&key) else { continue };
        let values = reply.found(RegisterCall::Read).unwrap_or_default();
        let stale = values.iter().find_map(|it| Some((it, overwritten.successor(key, *it)?)));

        let is_recent =
            |value: &i64| latest_ends.get(&(key, *value)).is_some_and(|end| *end >= last.invoked);
        if !values.iter().any(is_recent) {
            let mut why = misses(&last.call);
            // A store that orders its writes by logical clocks fails only for this reason.
            if let (Some(value), None) = (values.first(), stale) {
                why += &format!(
                    ". The check orders writes by real time: that update began after the write of {value} had \
                     ended, so it must win even if its node had not heard of that write"
                );
            }
            return Retention::Lost(read, why);
        }
        if let Some((value, update)) = stale.filter(|_| R::HAS_SIBLINGS) {
            let update = &history.operations()[update].call;
            let why =
                format!("although a client that had seen {value} overwrote it with “{update}”");
            return Retention::Lost(read, why);
        }
    }
    if last_updates.is_empty() { Retention::NoUpdates } else { Retention::Kept }
}

/// The values that a client has seen and overwritten by the time `settled`.
fn overwritten<'a, C: RegisterAccess, R: Observation>(
    history: &History<C, R>,
    settled: f64,
    crashes: Crashes<'a>,
) -> Superseded<'a, u64> {
    let mut superseded = Superseded::new(crashes);
    for (index, operation, reply) in history.events_before_final_reads(settled) {
        let (key, call) = operation.call.access();
        for value in reply.and_then(|it| it.found(call)).unwrap_or_default() {
            superseded.reads(operation, key, value);
        }
        match (target(&operation.call).filter(|_| !has_no_effect(operation)), reply) {
            (Some((_, value)), None) => superseded.calls_write(index, key, value),
            (Some(_), Some(_)) => {
                superseded.supersedes(index, operation, key);
                superseded.sees(operation, key, index);
            }
            (None, _) => {}
        }
    }
    superseded
}
