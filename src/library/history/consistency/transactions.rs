//! The object of a store with transactions over several keys.

use super::hint::Hint;
use super::history::History;
use super::specification::{Specification, judged_here};
use super::validity::{EventualChecks, ReadValidity};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};

/// The specification of a store whose operations are transactions. A history is linearizable for it
/// exactly if the transactions are strictly serializable (Herlihy and Wing, 1990, section 3.3), and
/// sequentially consistent if they are serializable in the order of each client. To abort a
/// transaction, refuse its request.
///
/// Clients use at least two keys. A transaction reads two keys, and writes both, one or none.
///
/// ```
/// # use pillars_history::{consistency::*};
/// let both = Transaction { reads: [].into(), writes: [(0, 7), (1, 7)].into() };
/// let read = Transaction { reads: [0, 1].into(), writes: [].into() };
/// let mut history = History::new();
/// history.invoke(0, both, 0.0).invoke(1, read, 1.0);
/// history.returns(1, Committed([(0, Some(7)), (1, None)].into()), 2.0); // half of the writes
/// assert!(ConsistencyChecker::new().check(&TransactionSpec, &history).is_violation());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TransactionSpec;

/// A transaction that reads some keys, and then writes some, as one atomic operation.
///
/// ```
/// # use pillars_history::consistency::Transaction;
/// let transaction = Transaction { reads: [0, 1].into(), writes: [(1, 7)].into() };
/// assert_eq!(transaction.to_string(), "read k0, read k1, write k1 7");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    /// The keys that it reads.
    pub reads: BTreeSet<u64>,
    /// The value that it writes to each key.
    pub writes: BTreeMap<u64, i64>,
}

/// The reply to a [`Transaction`] that has committed: the value of each key that it read, from
/// before its own writes.
///
/// ```
/// # use pillars_history::consistency::Committed;
/// assert_eq!(Committed([(0, Some(7)), (1, None)].into()).to_string(), "k0 = 7, k1 = nil");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Committed(pub BTreeMap<u64, Option<i64>>);

impl Display for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let reads = self.reads.iter().map(|key| format!("read k{key}"));
        let writes = self.writes.iter().map(|(key, value)| format!("write k{key} {value}"));
        f.write_str(&reads.chain(writes).collect::<Vec<_>>().join(", "))
    }
}

impl Display for Committed {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let read = self.0.iter().map(|(key, value)| match value {
            Some(value) => format!("k{key} = {value}"),
            None => format!("k{key} = nil"),
        });
        let read = read.collect::<Vec<_>>().join(", ");
        f.write_str(if read.is_empty() { "ok" } else { &read })
    }
}

impl Specification for TransactionSpec {
    type Call = Transaction;
    type Reply = Committed;
    type State = BTreeMap<u64, i64>;

    judged_here!();

    fn eventual_checks(&self) -> Option<EventualChecks<Transaction, Committed>> {
        Some(EventualChecks { validity, retention: None })
    }

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn step(
        &self,
        state: &Self::State,
        call: &Transaction,
        reply: Option<&Committed>,
    ) -> Option<Self::State> {
        let read = call.reads.iter().map(|key| (*key, state.get(key).copied()));
        let agrees = reply.is_none_or(|reply| read.eq(reply.0.iter().map(|(key, it)| (*key, *it))));
        agrees.then(|| state.iter().chain(&call.writes).map(|(key, it)| (*key, *it)).collect())
    }

    fn hint(&self, call: &Transaction, _: Option<&Committed>) -> Hint {
        if call.writes.is_empty() { Hint::OnlyReads } else { Hint::Nothing }
    }
}

/// Checks that each transaction returns the keys that it reads, with values that other transactions have written.
fn validity(history: &History<Transaction, Committed>) -> ReadValidity {
    let mut writers: BTreeMap<(u64, i64), Vec<usize>> = BTreeMap::new();
    for (index, operation, reply) in history.calls_and_replies() {
        let Some(Committed(found)) = reply else {
            for (key, value) in &operation.call.writes {
                writers.entry((*key, *value)).or_default().push(index);
            }
            continue;
        };
        if !found.keys().eq(&operation.call.reads) {
            let why = "the reply must list exactly the keys that the transaction reads".to_owned();
            return ReadValidity::Invented { operation: index, why };
        }

        // A transaction reads before it writes, so its own writes explain nothing.
        let is_written = |it: &_| writers.get(it).is_some_and(|all| all[..] != [index]);
        let mut values = found.iter().filter_map(|(key, value)| Some((*key, (*value)?)));
        if let Some((key, value)) = values.find(|it| !is_written(it)) {
            let why = format!(
                "no other transaction that may have committed had asked to write {value} to k{key}"
            );
            return ReadValidity::Invented { operation: index, why };
        }
    }
    ReadValidity::PartlyChecked("whether transactions are atomic and isolated")
}
