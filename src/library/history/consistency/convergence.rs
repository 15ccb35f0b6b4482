//! Eventual consistency (Vogels, 2009): after the last write, all clients come to read the same
//! value.

use super::accesses::RegisterAccess;
use super::calls::{RegisterCall, RegisterReply};
use super::history::History;
use std::collections::BTreeMap;

/// Whether all reads after some time returned the same values. Operations are given by their index
/// in the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Convergence {
    /// The keys for which all reads agree, with their value.
    pub agreed: Vec<(u64, Option<i64>)>,
    /// The keys for which reads disagree, with the first read of each value.
    pub disagreed: Vec<(u64, Vec<usize>)>,
    /// The keys that were still written, for which nothing can be said.
    pub written: Vec<u64>,
}

impl Convergence {
    /// Whether there were reads, all of them agreed, and no key was still written.
    pub const fn is_reached(&self) -> bool {
        !self.agreed.is_empty() && self.disagreed.is_empty() && self.written.is_empty()
    }
}

impl<Call: RegisterAccess> History<Call, RegisterReply> {
    /// Checks whether the reads that started at the time `after` or later agree, separately for
    /// each key. A key counts as still written if a write to it started or was answered at that
    /// time or later, unless the write was refused. A write that timed out earlier may still take
    /// effect, so choose a time at which this is over.
    pub fn convergence(&self, after: f64) -> Convergence {
        let mut written: BTreeMap<u64, bool> = BTreeMap::new();
        let mut reads: BTreeMap<u64, BTreeMap<Option<i64>, usize>> = BTreeMap::new();
        for (it, operation) in self.operations().iter().enumerate() {
            let (key, call) = operation.call.access();
            match (call, operation.reply()) {
                (RegisterCall::Read, Some(RegisterReply::Value(value))) => {
                    if operation.invoked >= after {
                        reads.entry(key).or_default().entry(*value).or_insert(it);
                    }
                }
                (RegisterCall::Read, _) | (_, Some(RegisterReply::Swapped(false))) => {}
                _ if operation.has_failed() => {}
                _ => {
                    let late = operation.invoked >= after || operation.ended >= after;
                    *written.entry(key).or_default() |= late;
                }
            }
        }
        written.retain(|_, late| *late);
        let mut found =
            Convergence { written: written.keys().copied().collect(), ..Convergence::default() };
        for (key, values) in reads.into_iter().filter(|(key, _)| !written.contains_key(key)) {
            match values.first_key_value() {
                Some((&value, _)) if values.len() == 1 => found.agreed.push((key, value)),
                _ => {
                    let mut reads: Vec<usize> = values.into_values().collect();
                    reads.sort_unstable();
                    found.disagreed.push((key, reads));
                }
            }
        }
        found
    }
}
