//! The objects that the clients of labs 1 to 4 see.

use super::groups::{GROUPS, NAMES, SHARDS};
use crate::cluster::{Workload, measured_here};
use crate::encoded;
use pillars_core::popularity::Popularity;
use pillars_core::sim::Rng;
use pillars_history::consistency::{Hint, History, Specification, judged_here};
use std::fmt::{self, Display};

/// The key-value store of labs 1 to 3. Every key holds 0 at first, and the reply to a [`StoreCall`]
/// is the value of its key after the call.
///
/// ```
/// # use pillars_protocol::judge::*;
/// # use pillars_protocol::tools::consistency::*;
/// let mut history = History::new();
/// history.invoke(0, StoreCall::Add(7, 5), 0.0).returns(0, 10, 1.0); // added twice
/// assert!(ConsistencyChecker::new().check(&StoreSpec, &history).is_violation());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreSpec;

/// An operation on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum StoreCall {
    /// Reads the key.
    Get(u64),
    /// Sets the key to the value.
    Put(u64, i64),
    /// Adds the amount to the key's value.
    Add(u64, i64),
}

/// The sharded store of lab 4. To its clients it is a [`StoreSpec`] in which moves change nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShardSpec;

/// An operation of the sharded store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum ShardCall {
    /// An operation on a key.
    Store(StoreCall),
    /// Moves a shard to a group. The reply is 0.
    Move {
        /// The number of the shard.
        shard: usize,
        /// The number of the group.
        to: usize,
    },
}

encoded! { enum StoreCall { Get(u64), Put(u64, i64), Add(u64, i64) } }
encoded! { enum ShardCall { Store(StoreCall), Move { shard, to } } }

impl StoreCall {
    /// The key that the call is about.
    pub const fn key(self) -> u64 {
        let (Self::Get(key) | Self::Put(key, _) | Self::Add(key, _)) = self;
        key
    }

    /// The value of the key after the call, if it was `before`.
    pub const fn result(self, before: i64) -> i64 {
        match self {
            Self::Get(_) => before,
            Self::Put(_, value) => value,
            Self::Add(_, amount) => before.wrapping_add(amount),
        }
    }

    /// A random call on a key. Its number makes its value or amount unique. Even keys get no `Put`, which would hide
    /// that earlier calls were lost or applied twice.
    pub(super) fn random(key: u64, number: usize, reads: f64, random: &mut Rng) -> Self {
        match random.uniform() < reads {
            true => Self::Get(key),
            false if key % 2 == 1 && random.below(3) == 0 => {
                Self::Put(key, 100 * (number as i64 + 1))
            }
            false => Self::Add(key, number as i64 + 1),
        }
    }
}

impl ShardCall {
    const fn on_key(self) -> Option<StoreCall> {
        if let Self::Store(call) = self { Some(call) } else { None }
    }

    pub(super) fn random_move(shards: usize, random: &mut Rng) -> Self {
        Self::Move { shard: random.below(shards.min(SHARDS)), to: random.below(GROUPS) }
    }
}

impl Display for StoreCall {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Get(key) => write!(f, "get k{key}"),
            Self::Put(key, value) => write!(f, "put k{key} {value}"),
            Self::Add(key, amount) => write!(f, "add k{key} {amount}"),
        }
    }
}

impl Display for ShardCall {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Store(call) => call.fmt(f),
            Self::Move { shard, to } => match NAMES.get(*to) {
                Some(name) => write!(f, "move shard {shard} to {name}"),
                None => write!(f, "move shard {shard} to group {to}"),
            },
        }
    }
}

/// The values of the keys that are not 0.
type Values = std::collections::BTreeMap<u64, i64>;

impl Specification for StoreSpec {
    type Call = StoreCall;
    type Reply = i64;
    type State = Values;

    judged_here!();

    fn initial(&self) -> Values {
        Values::new()
    }

    fn step(&self, state: &Values, call: &StoreCall, reply: Option<&i64>) -> Option<Values> {
        let mut state = state.clone();
        let value = call.result(state.remove(&call.key()).unwrap_or(0));
        state.extend((value != 0).then_some((call.key(), value)));
        reply.is_none_or(|reply| *reply == value).then_some(state)
    }

    fn partition(&self, call: &StoreCall) -> Option<u64> {
        Some(call.key())
    }

    fn hint(&self, call: &StoreCall, _: Option<&i64>) -> Hint {
        if matches!(call, StoreCall::Get(_)) { Hint::OnlyReads } else { Hint::Nothing }
    }
}

impl Specification for ShardSpec {
    type Call = ShardCall;
    type Reply = i64;
    type State = Values;

    judged_here!();

    fn initial(&self) -> Values {
        Values::new()
    }

    fn step(&self, state: &Values, call: &ShardCall, reply: Option<&i64>) -> Option<Values> {
        match call.on_key() {
            Some(call) => StoreSpec.step(state, &call, reply),
            None => reply.is_none_or(|reply| *reply == 0).then(|| state.clone()),
        }
    }

    fn partition(&self, call: &ShardCall) -> Option<u64> {
        Some(call.on_key().map_or(u64::MAX, StoreCall::key))
    }

    fn hint(&self, call: &ShardCall, reply: Option<&i64>) -> Hint {
        call.on_key().map_or(Hint::OnlyReads, |call| StoreSpec.hint(&call, reply))
    }
}

impl Workload for StoreSpec {
    measured_here!();

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> StoreCall {
        StoreCall::random(random.below(keys as usize) as u64, number, reads, random)
    }

    fn next_skewed(
        number: usize,
        reads: f64,
        keys: &Popularity,
        random: &mut Rng,
    ) -> Option<StoreCall> {
        Some(StoreCall::random(keys.sample(random) as u64, number, reads, random))
    }

    fn read_all(keys: u64) -> Vec<StoreCall> {
        (0..keys).map(StoreCall::Get).collect()
    }

    fn lost(history: &History<StoreCall, i64>, settled: f64) -> (usize, usize) {
        lost(history, settled, |call| Some(*call))
    }

    fn plausible(history: &History<StoreCall, i64>, call: &StoreCall) -> Vec<i64> {
        plausible(history, *call, |call| Some(*call))
    }

    fn parse(text: &str) -> Option<StoreCall> {
        let words: Vec<&str> = text.split(' ').collect();
        let key = words.get(1)?.strip_prefix('k')?.parse().ok()?;
        match words[..] {
            ["get", _] => Some(StoreCall::Get(key)),
            ["put", _, value] => Some(StoreCall::Put(key, value.parse().ok()?)),
            ["add", _, amount] => Some(StoreCall::Add(key, amount.parse().ok()?)),
            _ => None,
        }
    }
}

impl Workload for ShardSpec {
    measured_here!();

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> ShardCall {
        match random.uniform() < 0.2 * (1.0 - reads) {
            true => ShardCall::random_move(keys as usize, random),
            false => ShardCall::Store(StoreSpec::next(number, reads, keys, random)),
        }
    }

    fn read_all(keys: u64) -> Vec<ShardCall> {
        StoreSpec::read_all(keys).into_iter().map(ShardCall::Store).collect()
    }

    fn lost(history: &History<ShardCall, i64>, settled: f64) -> (usize, usize) {
        lost(history, settled, |call| call.on_key())
    }

    fn plausible(history: &History<ShardCall, i64>, call: &ShardCall) -> Vec<i64> {
        call.on_key().map_or(vec![0], |call| plausible(history, call, |call| call.on_key()))
    }

    fn parse(text: &str) -> Option<ShardCall> {
        let ["move", "shard", shard, "to", group] = text.split(' ').collect::<Vec<_>>()[..] else {
            return StoreSpec::parse(text).map(ShardCall::Store);
        };
        let to = NAMES.iter().position(|name| *name == group)?;
        Some(ShardCall::Move { shard: shard.parse().ok()?, to })
    }
}

/// The results of a call after each value that its key has been seen to hold, the latest first.
fn plausible<Call>(
    history: &History<Call, i64>,
    call: StoreCall,
    on_key: fn(&Call) -> Option<StoreCall>,
) -> Vec<i64> {
    let operations = history.operations().iter().rev();
    let same = operations.filter(|it| on_key(&it.call).is_some_and(|it| it.key() == call.key()));
    same.filter_map(|it| it.reply().copied()).chain([0]).map(|it| call.result(it)).collect()
}

/// Counts the lost changes and all acknowledged ones. A change is lost if a final read of its key returns the initial value,
/// or the result of a change that had ended before it began.
fn lost<Call>(
    history: &History<Call, i64>,
    settled: f64,
    on_key: fn(&Call) -> Option<StoreCall>,
) -> (usize, usize) {
    let answered = history.operations().iter();
    let answered = answered.filter_map(|it| Some((it, on_key(&it.call)?, *it.reply()?)));
    let (reads, changes): (Vec<_>, Vec<_>) =
        answered.partition(|(_, call, _)| matches!(call, StoreCall::Get(_)));
    let finals = reads.iter().filter(|(it, ..)| it.invoked >= settled);
    let ended = |key: u64, value: i64| {
        let change =
            changes.iter().rfind(|(_, call, result)| (call.key(), *result) == (key, value));
        let unknown = if value == 0 { f64::NEG_INFINITY } else { f64::INFINITY };
        change.map_or(unknown, |(it, ..)| it.ended)
    };
    let finals: Vec<(u64, f64)> =
        finals.map(|(_, call, value)| (call.key(), ended(call.key(), *value))).collect();
    let lost = changes.iter().filter(|(it, call, _)| {
        finals.iter().any(|(key, ended)| *key == call.key() && *ended < it.invoked)
    });
    (lost.count(), changes.len())
}
