//! The object of a store with transactions over several keys.

use crate::cluster::{Workload, measured_here, unordered};
use crate::consistency::{EventualChecks, Hint, History, ReadValidity, Specification, judged_here};
use crate::encoded;
use pillars_core::popularity::Popularity;
use pillars_core::sim::Rng;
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
/// # use pillars_tools::{actor::*, consistency::*};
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
/// # use pillars_tools::actor::Transaction;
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
/// # use pillars_tools::actor::Committed;
/// assert_eq!(Committed([(0, Some(7)), (1, None)].into()).to_string(), "k0 = 7, k1 = nil");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Committed(pub BTreeMap<u64, Option<i64>>);

encoded! { struct Transaction { reads, writes } }
encoded! { struct Committed(BTreeMap<u64, Option<i64>>) }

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

/// A transaction that reads both keys, and writes both, the first or none.
fn random_transaction(both: [u64; 2], number: usize, reads: f64, random: &mut Rng) -> Transaction {
    let written = if random.uniform() < reads { 0 } else { 1 + random.below(2) };
    let writes = both[..written].iter().map(|key| (*key, number as i64 + 1)).collect();
    Transaction { reads: both.into(), writes }
}

impl Workload for TransactionSpec {
    const MAY_ABORT: bool = true;

    measured_here!();

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> Transaction {
        let keys = keys.max(2) as usize;
        let first = random.below(keys);
        let both = [first, (first + 1 + random.below(keys - 1)) % keys].map(|key| key as u64);
        random_transaction(both, number, reads, random)
    }

    fn next_skewed(
        number: usize,
        reads: f64,
        keys: &Popularity,
        random: &mut Rng,
    ) -> Option<Transaction> {
        const DRAWS: usize = 1000;
        let first = keys.sample(random);
        // If nearly all draws give one key, its neighbour stands in for the second.
        let second = (0..DRAWS).map(|_| keys.sample(random)).find(|key| *key != first);
        let second = second.unwrap_or((first + 1) % keys.items().max(2));
        Some(random_transaction([first as u64, second as u64], number, reads, random))
    }

    fn varied(number: usize, other: usize, key: u64) -> Vec<Transaction> {
        let random = &mut Rng::new(number as u64, other as u64, "varied");
        vec![Self::next(unordered(number) as usize - 1, 0.0, key + 1, random)]
    }

    fn read_all(keys: u64) -> Vec<Transaction> {
        vec![Transaction { reads: (0..keys.max(2)).collect(), writes: BTreeMap::new() }]
    }

    fn read_written(history: &History<Transaction, Committed>, _: u64) -> Vec<Transaction> {
        let written = history.operations().iter().flat_map(|it| it.call.writes.keys().copied());
        vec![Transaction { reads: written.chain([0, 1]).collect(), writes: BTreeMap::new() }]
    }

    /// A write is lost if a final read returns no value, or that of a transaction which had ended
    /// before the write began.
    fn lost(history: &History<Transaction, Committed>, settled: f64) -> (usize, usize) {
        let answered = || history.operations().iter().filter(|it| it.reply().is_some());
        let mut ends_of_writes: BTreeMap<(u64, i64), f64> = BTreeMap::new();
        for operation in answered() {
            for (key, value) in &operation.call.writes {
                ends_of_writes.entry((*key, *value)).or_insert(operation.ended);
            }
        }

        let mut ended: BTreeMap<u64, f64> = BTreeMap::new();
        let finals = answered().filter(|it| it.invoked >= settled).filter_map(|it| it.reply());
        for (key, value) in finals.flat_map(|reply| &reply.0) {
            let end = match value {
                Some(value) => ends_of_writes.get(&(*key, *value)).map_or(f64::INFINITY, |it| *it),
                None => f64::NEG_INFINITY,
            };
            ended.entry(*key).and_modify(|oldest| *oldest = oldest.min(end)).or_insert(end);
        }
        let writes =
            || answered().flat_map(|it| it.call.writes.keys().map(|key| (key, it.invoked)));
        let is_lost =
            |(key, invoked): &(&u64, f64)| ended.get(key).is_some_and(|end| end < invoked);
        (writes().filter(is_lost).count(), writes().count())
    }

    fn parse(text: &str) -> Option<Transaction> {
        let mut transaction = Transaction::default();
        let key = |word: &str| word.strip_prefix('k')?.parse::<u64>().ok();
        for part in text.split(", ") {
            match part.split(' ').collect::<Vec<_>>()[..] {
                ["read", of] => transaction.reads.extend([key(of)?]),
                ["write", of, value] => {
                    transaction.writes.extend([(key(of)?, value.parse::<i64>().ok()?)])
                }
                _ => return None,
            }
        }
        Some(transaction)
    }
}
