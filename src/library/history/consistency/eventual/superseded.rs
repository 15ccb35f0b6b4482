//! The values that a client has seen and then overwritten or removed.
//!
//! In a multi-value register or an observed-remove set, an update supersedes only the writes that its node knows of. The
//! history does not show what a node knows, but the node must know what its client has written or read there. That holds
//! until the next crash, because a correct node need not keep on its disk what it has only heard from others.

use super::Crashes;
use crate::consistency::Operation;
use std::collections::BTreeMap;

/// Follows a history event by event. Each value is under a key, and operations are given by their indexes.
pub(super) struct Superseded<'a, Key> {
    crashes: Crashes<'a>,
    /// The writes of each value that have been called so far.
    writes: BTreeMap<(Key, i64), Vec<usize>>,
    /// For each client and key, the writes that the client has seen, each with the time at which it last asked.
    seen: BTreeMap<(usize, Key), BTreeMap<usize, f64>>,
    /// For each write that is superseded, the update that supersedes it.
    successors: BTreeMap<usize, usize>,
}

impl<'a, Key: Copy + Ord> Superseded<'a, Key> {
    pub const fn new(crashes: Crashes<'a>) -> Self {
        Self {
            crashes,
            writes: BTreeMap::new(),
            seen: BTreeMap::new(),
            successors: BTreeMap::new(),
        }
    }

    pub fn calls_write(&mut self, write: usize, key: Key, value: i64) {
        self.writes.entry((key, value)).or_default().push(write);
    }

    /// Notes that a read has returned a value. If the value has been written twice, either write may be unknown to its node.
    pub fn reads<C, R>(&mut self, read: &Operation<C, R>, key: Key, value: i64) {
        if let Some(&[write]) = self.writes.get(&(key, value)).map(Vec::as_slice) {
            self.sees(read, key, write);
        }
    }

    /// Notes that the client of an operation knows of a write once the operation has returned.
    pub fn sees<C, R>(&mut self, operation: &Operation<C, R>, key: Key, write: usize) {
        self.seen.entry((operation.process, key)).or_default().insert(write, operation.invoked);
    }

    /// Notes that an update has been acknowledged, which overwrites or removes all that its client has seen under the key.
    pub fn supersedes<C, R>(&mut self, index: usize, update: &Operation<C, R>, key: Key) {
        for (write, since) in self.seen.remove(&(update.process, key)).unwrap_or_default() {
            let is_between = |time: &f64| (since..=update.ended).contains(time);
            if self.crashes.is_some_and(|times| !times.iter().any(is_between)) {
                self.successors.insert(write, index);
            }
        }
    }

    /// The update that supersedes the last write of a value, if all writes of the value are superseded.
    pub fn successor(&self, key: Key, value: i64) -> Option<usize> {
        let writes = self.writes.get(&(key, value))?;
        let are_all_superseded = writes.iter().all(|it| self.successors.contains_key(it));
        self.successors.get(writes.last()?).copied().filter(|_| are_all_superseded)
    }
}
