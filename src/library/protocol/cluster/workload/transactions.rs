//! The transactions that simulated clients make.

use super::{Workload, measured_here, unordered};
use pillars_core::popularity::Popularity;
use pillars_core::sim::Rng;
use pillars_history::consistency::{Committed, History, Transaction, TransactionSpec};
use std::collections::BTreeMap;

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
