//! The calls that clients make in a run.

use super::groups::{GROUPS, SHARDS, first_owner, shard_of};
use super::objects::{ShardCall, StoreCall};
use crate::cluster::{Asking, Load, shuffled};
use pillars_core::sim::Rng;
use pillars_history::consistency::Transaction;
use std::sync::Arc;

/// The most keys that each client reads at the end.
const FINALS: usize = 6;

/// The calls of a lab.
pub(super) trait Calls: Sized {
    /// Random calls on these keys.
    fn on(keys: Vec<u64>) -> Load<Self>;

    /// The calls among which the model checker chooses for the request with this number.
    fn menu(number: usize) -> Vec<Self>;
}

impl Calls for StoreCall {
    fn on(keys: Vec<u64>) -> Load<Self> {
        let finals = keys.iter().take(FINALS).copied().map(Self::Get).collect();
        let next = move |it: Asking, random: &mut Rng| {
            Self::random(keys[random.below(keys.len())], it.number, it.reads, random)
        };
        Load { next: Arc::new(next), finals }
    }

    fn menu(number: usize) -> Vec<Self> {
        vec![Self::Add(0, number as i64 + 1), Self::Get(0)]
    }
}

impl Calls for ShardCall {
    fn on(keys: Vec<u64>) -> Load<Self> {
        let Load { next, finals } = StoreCall::on(keys);
        let next = move |it: Asking, random: &mut Rng| Self::Store(next(it, random));
        Load { next: Arc::new(next), finals: finals.into_iter().map(Self::Store).collect() }
    }

    fn menu(number: usize) -> Vec<Self> {
        let add = Self::Store(StoreCall::Add(0, number as i64 + 1));
        vec![add, Self::Move { shard: 0, to: 1 }, Self::Move { shard: 0, to: 0 }]
    }
}

impl Calls for Transaction {
    /// A transaction has one to three keys. It reads all of them, or else reads or writes each, or does both.
    fn on(keys: Vec<u64>) -> Load<Self> {
        let all = Self { reads: keys.iter().take(FINALS).copied().collect(), ..Self::default() };
        let next = move |it: Asking, random: &mut Rng| {
            let (mut transaction, only_reads) = (Self::default(), random.uniform() < it.reads);
            let count = [1, 2, 2, 3][random.below(4)];
            for at in shuffled(keys.len(), random).into_iter().take(count) {
                let access = if only_reads { 0 } else { random.below(4) };
                transaction.reads.extend((access != 1).then_some(keys[at]));
                transaction
                    .writes
                    .extend((access != 0).then_some((keys[at], it.number as i64 + 1)));
            }
            transaction
        };
        Load { next: Arc::new(next), finals: vec![all] }
    }

    fn menu(number: usize) -> Vec<Self> {
        let value = number as i64 + 1;
        let writes = [vec![(0, value), (1, value)], vec![(number as u64 % 2, value)], vec![]];
        writes.map(|it| Self { reads: [0, 1].into(), writes: it.into_iter().collect() }).into()
    }
}

/// A load in which `instead` may replace each call.
pub(super) fn replaced<Call: 'static>(
    load: Load<Call>,
    instead: impl Fn(Asking, &mut Rng) -> Option<Call> + Send + Sync + 'static,
) -> Load<Call> {
    let Load { next, finals } = load;
    let next = move |it, random: &mut Rng| instead(it, random).unwrap_or_else(|| next(it, random));
    Load { next: Arc::new(next), finals }
}

/// A load in which this share of the calls move one of the first `shards` shards.
pub(super) fn with_moves(load: Load<ShardCall>, shards: usize, share: f64) -> Load<ShardCall> {
    replaced(load, move |_, random| {
        (random.uniform() < share).then(|| ShardCall::random_move(shards, random))
    })
}

/// One key of each shard that a group does not own at first.
pub(super) fn keys_outside(group: usize) -> Vec<u64> {
    (0..SHARDS as u64).filter(|key| first_owner(shard_of(*key)) != group % GROUPS).collect()
}
