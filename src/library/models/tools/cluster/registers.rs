//! The calls on registers that a workload makes, and the stale reads and lost writes in their history.

use crate::consistency::{
    History, KeyValueCall, MultiValueReply, RegisterAccess, RegisterCall, RegisterReply,
};
use pillars_core::sim::Rng;
use std::collections::{BTreeMap, BTreeSet};

/// A random read or write. Each write has a unique value, so the value of a read identifies its write.
pub(super) fn register(number: usize, reads: f64, random: &mut Rng) -> RegisterCall {
    match random.uniform() < reads {
        true => RegisterCall::Read,
        false => RegisterCall::Write(number as i64 + 1),
    }
}

/// A compare-and-set that expects the value of a request shortly before or after it. So some succeed, and some fail but
/// would succeed if they were applied again.
pub(super) fn compare_and_set(number: usize, random: &mut Rng) -> RegisterCall {
    let (value, distance) = (number as i64 + 1, [1, 1, 2, 3][random.below(4)]);
    let expected = if random.below(2) == 0 { value - distance } else { value + distance };
    RegisterCall::CompareAndSet(expected, value)
}

/// A write, and a compare-and-set that expects the value of another request.
pub(super) fn varied_changes(number: usize, other: usize) -> [RegisterCall; 2] {
    let expected = unordered(if other == number { number + 1 } else { other });
    [
        RegisterCall::Write(unordered(number)),
        RegisterCall::CompareAndSet(expected, unordered(number)),
    ]
}

/// The replies that a call to a register might get: for a read, the values written to its key, the latest first.
pub(super) fn register_replies<C: RegisterAccess>(
    history: &History<C, RegisterReply>,
    call: &C,
) -> Vec<RegisterReply> {
    let written = |call: &C| match call.access() {
        (_, RegisterCall::Read) => None,
        (key, RegisterCall::Write(value) | RegisterCall::CompareAndSet(_, value)) => {
            Some((key, value))
        }
    };
    match call.access() {
        (key, RegisterCall::Read) => {
            let writes = history.operations().iter().rev().filter_map(|it| written(&it.call));
            let values = writes.filter(|it| it.0 == key).map(|it| Some(it.1));
            values.chain([None]).map(RegisterReply::Value).collect()
        }
        (_, RegisterCall::Write(_)) => vec![RegisterReply::Written],
        (_, RegisterCall::CompareAndSet(..)) => [true, false].map(RegisterReply::Swapped).into(),
    }
}

/// A read of each key that a client has tried to write. Key 0 is always read, so that the nodes can be compared.
pub(super) fn reads_of_written<R>(history: &History<KeyValueCall, R>) -> Vec<KeyValueCall> {
    let writes = history.operations().iter().filter(|it| it.call.call != RegisterCall::Read);
    let keys: BTreeSet<u64> = writes.map(|it| it.call.key).chain([0]).collect();
    keys.into_iter().map(KeyValueCall::read).collect()
}

/// The operations on one key. Each write has its value, its start time, and its end time if it was acknowledged.
#[derive(Default)]
pub(super) struct Key {
    writes: Vec<(i64, f64, Option<f64>)>,
    /// For each value, the latest end of a write of it.
    ends: BTreeMap<i64, f64>,
    /// The answered reads, each with its value, its start time and its index in the history.
    reads: Vec<(Option<i64>, f64, usize)>,
}

/// The value that a read returned, or `None` if the reply does not belong to a read.
pub(super) fn one_value(reply: &RegisterReply, _: &Key) -> Option<Option<i64>> {
    match reply {
        RegisterReply::Value(value) => Some(*value),
        RegisterReply::Written | RegisterReply::Swapped(_) => None,
    }
}

/// Among the values that a read returned, the one whose write ended last.
pub(super) fn newest_value(reply: &MultiValueReply, key: &Key) -> Option<Option<i64>> {
    let MultiValueReply::Values(values) = reply else { return None };
    let ended = |value: &i64| key.ended(Some(*value));
    Some(values.iter().copied().max_by(|a, b| ended(a).total_cmp(&ended(b))))
}

pub(super) fn by_key<C: RegisterAccess, R>(
    history: &History<C, R>,
    told: impl Fn(&R, &Key) -> Option<Option<i64>>,
) -> BTreeMap<u64, Key> {
    let mut keys: BTreeMap<u64, Key> = BTreeMap::new();
    for operation in history.operations() {
        let (key, call) = operation.call.access();
        let key = keys.entry(key).or_default();
        if let RegisterCall::CompareAndSet(_, value) = call {
            key.ends.insert(value, f64::INFINITY);
        }
        if let RegisterCall::Write(value) = call
            && !operation.has_failed()
        {
            let end = operation.reply().map(|_| operation.ended);
            key.writes.push((value, operation.invoked, end));
            let latest = key.ends.entry(value).or_insert(f64::NEG_INFINITY);
            *latest = latest.max(end.unwrap_or(f64::INFINITY));
        }
    }
    for (index, operation) in history.operations().iter().enumerate() {
        if let (key, RegisterCall::Read) = operation.call.access()
            && let (Some(key), Some(reply)) = (keys.get_mut(&key), operation.reply())
            && let Some(value) = told(reply, key)
        {
            key.reads.push((value, operation.invoked, index));
        }
    }
    keys
}

impl Key {
    /// The time at which the write of this value ended. The time is infinite for a write that was not acknowledged,
    /// because such a write may take effect at any later time.
    fn ended(&self, value: Option<i64>) -> f64 {
        let Some(value) = value else { return f64::NEG_INFINITY };
        self.ends.get(&value).copied().unwrap_or(f64::INFINITY)
    }

    /// The indexes of the stale reads: another write started after the write of their value had ended, and
    /// ended before they began.
    fn stale(&self) -> Vec<usize> {
        // The writes are in the order of their starts. For each, the earliest end of it and all later ones.
        let mut earliest = vec![f64::INFINITY; self.writes.len() + 1];
        for (at, (.., end)) in self.writes.iter().enumerate().rev() {
            earliest[at] = earliest[at + 1].min(end.unwrap_or(f64::INFINITY));
        }
        let overwritten =
            |ended: f64| earliest[self.writes.partition_point(|(_, invoked, _)| *invoked <= ended)];
        let stale =
            self.reads.iter().filter(|(value, began, _)| overwritten(self.ended(*value)) < *began);
        stale.map(|(.., index)| *index).collect()
    }
}

pub(super) fn stale_operations(keys: &BTreeMap<u64, Key>) -> Vec<usize> {
    keys.values().flat_map(Key::stale).collect()
}

pub(super) fn stale_reads(keys: &BTreeMap<u64, Key>) -> (usize, usize) {
    (stale_operations(keys).len(), keys.values().map(|key| key.reads.len()).sum())
}

/// Counts the lost writes and all acknowledged writes. A write is lost if every final read of its key returned a value
/// that is older than the write.
pub(super) fn lost_writes(keys: &BTreeMap<u64, Key>, settled: f64) -> (usize, usize) {
    let (mut lost, mut all) = (0, 0);
    for key in keys.values() {
        let finals = key.reads.iter().filter(|(_, began, _)| *began >= settled);
        let latest = finals.map(|(value, ..)| key.ended(*value)).reduce(f64::max);
        for (_, invoked, end) in &key.writes {
            if end.is_some() {
                all += 1;
                lost += usize::from(latest.is_some_and(|latest| *invoked > latest));
            }
        }
    }
    (lost, all)
}

/// A different positive value for each number: 90, 67, 44, 21, 98, 75 and so on.
pub fn unordered(number: usize) -> i64 {
    (number / 100 * 100 + (89 + 77 * number) % 100 + 1) as i64
}
