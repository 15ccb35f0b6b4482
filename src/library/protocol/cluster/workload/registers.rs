//! The calls on registers that a workload makes, and the stale reads and lost writes in their history.

use super::misses::{Acknowledged, Backlog, JudgedRead, Misses, positions};
use pillars_core::sim::Rng;
use pillars_history::consistency::{
    History, KeyValueCall, MultiValueReply, RegisterAccess, RegisterCall, RegisterReply,
};
use std::collections::{BTreeMap, BTreeSet};

/// A random read or write. Each write has a unique value, so the value of a read identifies its write.
pub(crate) fn register(number: usize, reads: f64, random: &mut Rng) -> RegisterCall {
    match random.uniform() < reads {
        true => RegisterCall::Read,
        false => RegisterCall::Write(number as i64 + 1),
    }
}

/// A compare-and-set that expects the value of a request shortly before or after it. So some succeed, and some fail but
/// would succeed if they were applied again.
pub(crate) fn compare_and_set(number: usize, random: &mut Rng) -> RegisterCall {
    let (value, distance) = (number as i64 + 1, [1, 1, 2, 3][random.below(4)]);
    let expected = if random.below(2) == 0 { value - distance } else { value + distance };
    RegisterCall::CompareAndSet(expected, value)
}

/// A write, and a compare-and-set that expects the value of another request.
pub(crate) fn varied_changes(number: usize, other: usize) -> [RegisterCall; 2] {
    let expected = unordered(if other == number { number + 1 } else { other });
    [
        RegisterCall::Write(unordered(number)),
        RegisterCall::CompareAndSet(expected, unordered(number)),
    ]
}

/// The replies that a call to a register might get: for a read, the values written to its key, the latest first.
pub(crate) fn register_replies<C: RegisterAccess>(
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
pub(crate) fn reads_of_written<R>(history: &History<KeyValueCall, R>) -> Vec<KeyValueCall> {
    let writes = history.operations().iter().filter(|it| it.call.call != RegisterCall::Read);
    let keys: BTreeSet<u64> = writes.map(|it| it.call.key).chain([0]).collect();
    keys.into_iter().map(KeyValueCall::read).collect()
}

/// The operations on one key.
#[derive(Default)]
pub(crate) struct Key {
    /// The acknowledged writes, in the order of their starts.
    writes: Vec<Acknowledged>,
    /// For each value, the earliest start and the latest end of a call that may have written it. The end is infinite
    /// for a write that was not acknowledged, because such a write may take effect at any later time.
    values: BTreeMap<i64, (f64, f64)>,
    reads: Vec<Read>,
}

/// An answered read, with its index in the history.
struct Read {
    index: usize,
    began: f64,
    /// The position at which the write of its value ended, or `None` if the value is invented.
    version: Option<f64>,
}

/// A reply of a register, which may hold several values.
pub(crate) trait RegisterAnswer {
    /// The values that a read returned, or `None` if the reply does not belong to a read.
    fn values(&self) -> Option<impl Iterator<Item = i64>>;

    /// Whether the reply says that a compare-and-set has written nothing.
    fn is_rejection(&self) -> bool {
        false
    }
}

impl RegisterAnswer for RegisterReply {
    fn values(&self) -> Option<impl Iterator<Item = i64>> {
        if let Self::Value(value) = self { Some(value.iter().copied()) } else { None }
    }

    fn is_rejection(&self) -> bool {
        *self == Self::Swapped(false)
    }
}

impl RegisterAnswer for MultiValueReply {
    fn values(&self) -> Option<impl Iterator<Item = i64>> {
        if let Self::Values(values) = self { Some(values.iter().copied()) } else { None }
    }
}

pub(crate) fn by_key<C: RegisterAccess, R: RegisterAnswer>(
    history: &History<C, R>,
) -> BTreeMap<u64, Key> {
    let mut keys: BTreeMap<u64, Key> = BTreeMap::new();
    let positions = positions(history);
    for (index, operation) in history.operations().iter().enumerate() {
        let (key, call) = operation.call.access();
        let key = keys.entry(key).or_default();
        let (invoked, ended) = positions[index];
        let (value, end) = match (call, operation.reply()) {
            (RegisterCall::Read, _) => continue,
            (_, reply) if operation.has_failed() || reply.is_some_and(R::is_rejection) => continue,
            (RegisterCall::Write(value), Some(_)) => {
                key.writes.push(Acknowledged { index, invoked, ended });
                (value, ended)
            }
            (RegisterCall::Write(value) | RegisterCall::CompareAndSet(_, value), _) => {
                (value, f64::INFINITY)
            }
        };
        let (_, latest) = key.values.entry(value).or_insert((invoked, end));
        *latest = latest.max(end);
    }

    for (index, operation) in history.operations().iter().enumerate() {
        if let (key, RegisterCall::Read) = operation.call.access()
            && let (Some(key), Some(reply)) = (keys.get_mut(&key), operation.reply())
            && let Some(mut values) = reply.values()
        {
            // A read of several values counts as a read of the newest, unless one of them is invented.
            let version = values.try_fold(f64::NEG_INFINITY, |newest, value| {
                let (began, ended) = *key.values.get(&value)?;
                (began <= positions[index].1).then(|| newest.max(ended))
            });
            key.reads.push(Read { index, began: positions[index].0, version });
        }
    }
    keys
}

impl Read {
    /// The read shows no write that began after this position. An invented value shows none at all.
    fn shows_until(&self) -> f64 {
        self.version.unwrap_or(f64::NEG_INFINITY)
    }
}

/// A read misses a write that started after the write of the read's value had ended, and ended before the read began.
pub(crate) fn register_misses(keys: BTreeMap<u64, Key>) -> Vec<Misses> {
    let misses = |key: Key| {
        let mut writes = Backlog::of(key.writes);
        let judged = |read: &Read| {
            let missed = writes.miss_after(read.shows_until(), read.began);
            let stale_since = missed.or(read.version.is_none().then_some(read.began));
            JudgedRead { index: read.index, stale_since, is_whole: true }
        };
        let reads = key.reads.iter().map(judged).collect();
        Misses { reads, updates: writes.last_misses().collect() }
    };
    keys.into_values().map(misses).collect()
}

/// Counts the lost writes and all acknowledged writes. A write is lost if a final read of its key returned a value
/// that is older than the write, or invented.
pub(crate) fn lost_writes<C: RegisterAccess, R: RegisterAnswer>(
    history: &History<C, R>,
    settled: f64,
) -> (usize, usize) {
    let (mut lost, mut all) = (0, 0);
    for key in by_key(history).values() {
        let finals =
            key.reads.iter().filter(|read| history.operations()[read.index].invoked >= settled);
        let oldest = finals.map(Read::shows_until).reduce(f64::min);
        all += key.writes.len();
        lost += key.writes.iter().filter(|it| oldest.is_some_and(|end| it.invoked > end)).count();
    }
    (lost, all)
}

/// A different positive value for each number: 90, 67, 44, 21, 98, 75 and so on.
pub fn unordered(number: usize) -> i64 {
    (number / 100 * 100 + (89 + 77 * number) % 100 + 1) as i64
}
