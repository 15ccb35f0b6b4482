//! The requests that clients send in a run, for each kind of object, and what must be found at the
//! end.

use super::facts::Facts;
use super::outcome::Outcome;
use super::registers::{
    by_key, compare_and_set, lost_writes, newest_value, one_value, register, register_replies,
    stale_reads,
};
use crate::consistency::{
    Causal, CausalModel, CounterCall, CounterReply, CounterSpec, History, KeyValueCall,
    KeyValueSpec, MultiValueReply, MultiValueSpec, QueueCall, QueueReply, QueueSpec, RegisterCall,
    RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec, Specification, Verdict,
};
use pillars_core::sim::Rng;
use pillars_core::sim::replicate::in_parallel;
use std::collections::BTreeSet;
use std::fmt::Debug;

/// An object for which the simulation can generate requests. Implement it to run clusters that
/// offer an object of your own.
pub trait Workload:
    Specification<Call: Debug + Send + Sync, Reply: Debug + Send + Sync> + Default
{
    /// Whether clients send requests. They do by default.
    const HAS_CLIENTS: bool = true;

    /// Whether concurrent requests may abort each other, as transactions do. A refusal then counts as
    /// an answer, unless all requests are refused. By default it does not.
    const MAY_ABORT: bool = false;

    /// The next request of a client. Clients have sent `number` requests before it, `reads` is the
    /// share of reads from 0 to 1, and `keys` is the number of keys, for objects that have keys.
    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> Self::Call;

    /// The requests that read the whole object at the end of a run.
    fn read_all(keys: u64) -> Vec<Self::Call>;

    /// The number of acknowledged changes that were lost, and the number of all acknowledged
    /// changes. A change is lost if no final read shows it or a change that replaced it. Final
    /// reads are those that began at the time `settled`, in milliseconds, or later.
    fn lost(history: &History<Self::Call, Self::Reply>, settled: f64) -> (usize, usize);

    /// The number of reads that returned a value which had been overwritten before they began, and
    /// the number of all reads. By default no reads are counted.
    fn stale(_history: &History<Self::Call, Self::Reply>) -> (usize, usize) {
        (0, 0)
    }

    /// The call that is written as `text`, for schedules in text form. By default it is `None`, and
    /// the call is looked for among those that [`Workload::next`] generates.
    fn parse(_text: &str) -> Option<Self::Call> {
        None
    }

    /// A request whose effect depends on the state, such as a compare-and-set, if the object has
    /// such requests. The arguments are those of [`Workload::next`]. The fuzzer sends them only to
    /// a protocol that has shown, without faults, that some succeed and some fail.
    fn conditional(_number: usize, _keys: u64, _random: &mut Rng) -> Option<Self::Call> {
        None
    }

    /// Whether a conditional request has succeeded, or `None` if the reply is not one to such a
    /// request.
    fn has_succeeded(_reply: &Self::Reply) -> Option<bool> {
        None
    }

    /// Replies that a call might have got after this history, the likeliest first. A report checks
    /// them, to tell which reply was expected. By default they are the replies to other calls.
    fn plausible(
        history: &History<Self::Call, Self::Reply>,
        _call: &Self::Call,
    ) -> Vec<Self::Reply> {
        history.operations().iter().rev().filter_map(|it| it.reply().cloned()).collect()
    }

    /// Checks a history for causal consistency, or returns `None` if that is not defined for the
    /// object, as it is not by default.
    fn causal(_history: &History<Self::Call, Self::Reply>) -> Option<Causal> {
        None
    }

    /// Checks and measures the runs. You need not implement it: the library's own objects do, with
    /// the same body, so that they are compiled with full optimisation.
    fn judged(runs: &[Outcome<Self>]) -> Vec<(Verdict, Facts)> {
        judge(runs)
    }
}

#[doc(hidden)]
pub fn judge<O: Workload>(runs: &[Outcome<O>]) -> Vec<(Verdict, Facts)> {
    in_parallel(runs.len(), |number| {
        let run = &runs[number];
        Facts::of(run, O::stale(&run.history), O::lost(&run.history, run.settled))
    })
}

#[doc(hidden)]
#[macro_export]
macro_rules! measured_here {
    () => {
        fn judged(
            runs: &[$crate::cluster::Outcome<Self>],
        ) -> Vec<($crate::consistency::Verdict, $crate::cluster::Facts)> {
            $crate::cluster::judge(runs)
        }
    };
}
#[doc(hidden)]
pub use measured_here;

impl Workload for RegisterSpec {
    measured_here!();

    fn next(number: usize, reads: f64, _: u64, random: &mut Rng) -> RegisterCall {
        register(number, reads, random)
    }

    fn read_all(_: u64) -> Vec<RegisterCall> {
        vec![RegisterCall::Read]
    }

    fn conditional(number: usize, _: u64, random: &mut Rng) -> Option<RegisterCall> {
        Some(compare_and_set(number, random))
    }

    fn has_succeeded(reply: &RegisterReply) -> Option<bool> {
        if let RegisterReply::Swapped(has) = reply { Some(*has) } else { None }
    }

    fn plausible(
        history: &History<RegisterCall, RegisterReply>,
        call: &RegisterCall,
    ) -> Vec<RegisterReply> {
        register_replies(history, call)
    }

    fn causal(history: &History<RegisterCall, RegisterReply>) -> Option<Causal> {
        history.causal(CausalModel::Consistency).ok()
    }

    fn parse(text: &str) -> Option<RegisterCall> {
        match text.split(' ').collect::<Vec<_>>()[..] {
            ["read"] => Some(RegisterCall::Read),
            ["write", value] => Some(RegisterCall::Write(value.parse().ok()?)),
            ["cas", old, new] => {
                Some(RegisterCall::CompareAndSet(old.parse().ok()?, new.parse().ok()?))
            }
            _ => None,
        }
    }

    fn lost(history: &History<RegisterCall, RegisterReply>, settled: f64) -> (usize, usize) {
        lost_writes(&by_key(history, one_value), settled)
    }

    fn stale(history: &History<RegisterCall, RegisterReply>) -> (usize, usize) {
        stale_reads(&by_key(history, one_value))
    }
}

impl Workload for KeyValueSpec {
    measured_here!();

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> KeyValueCall {
        let key = random.below(keys as usize) as u64;
        KeyValueCall { key, call: register(number, reads, random) }
    }

    fn read_all(keys: u64) -> Vec<KeyValueCall> {
        (0..keys).map(KeyValueCall::read).collect()
    }

    fn conditional(number: usize, keys: u64, random: &mut Rng) -> Option<KeyValueCall> {
        let key = random.below(keys as usize) as u64;
        Some(KeyValueCall { key, call: compare_and_set(number, random) })
    }

    fn has_succeeded(reply: &RegisterReply) -> Option<bool> {
        if let RegisterReply::Swapped(has) = reply { Some(*has) } else { None }
    }

    fn plausible(
        history: &History<KeyValueCall, RegisterReply>,
        call: &KeyValueCall,
    ) -> Vec<RegisterReply> {
        register_replies(history, call)
    }

    fn causal(history: &History<KeyValueCall, RegisterReply>) -> Option<Causal> {
        history.causal(CausalModel::Consistency).ok()
    }

    fn parse(text: &str) -> Option<KeyValueCall> {
        let mut words: Vec<&str> = text.split(' ').collect();
        let key = words.get(1)?.strip_prefix('k')?.parse().ok()?;
        words.remove(1);
        Some(KeyValueCall { key, call: RegisterSpec::parse(&words.join(" "))? })
    }

    fn lost(history: &History<KeyValueCall, RegisterReply>, settled: f64) -> (usize, usize) {
        lost_writes(&by_key(history, one_value), settled)
    }

    fn stale(history: &History<KeyValueCall, RegisterReply>) -> (usize, usize) {
        stale_reads(&by_key(history, one_value))
    }
}

/// A read that returns several values counts as a read of the newest of them.
impl Workload for MultiValueSpec {
    measured_here!();

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> KeyValueCall {
        KeyValueSpec::next(number, reads, keys, random)
    }

    fn read_all(keys: u64) -> Vec<KeyValueCall> {
        KeyValueSpec::read_all(keys)
    }

    fn parse(text: &str) -> Option<KeyValueCall> {
        KeyValueSpec::parse(text)
    }

    fn lost(history: &History<KeyValueCall, MultiValueReply>, settled: f64) -> (usize, usize) {
        lost_writes(&by_key(history, newest_value), settled)
    }

    fn stale(history: &History<KeyValueCall, MultiValueReply>) -> (usize, usize) {
        stale_reads(&by_key(history, newest_value))
    }
}

impl Workload for CounterSpec {
    measured_here!();

    fn next(_: usize, reads: f64, _: u64, random: &mut Rng) -> CounterCall {
        if random.uniform() < reads { CounterCall::Read } else { CounterCall::Add(1) }
    }

    fn read_all(_: u64) -> Vec<CounterCall> {
        vec![CounterCall::Read]
    }

    fn plausible(
        history: &History<CounterCall, CounterReply>,
        _: &CounterCall,
    ) -> Vec<CounterReply> {
        let added = history.operations().iter().filter(|it| it.call != CounterCall::Read).count();
        (0..=added as i64).rev().map(CounterReply::Value).collect()
    }

    fn lost(history: &History<CounterCall, CounterReply>, settled: f64) -> (usize, usize) {
        let (mut added, mut most) = (0, None);
        for operation in history.operations() {
            match (&operation.call, operation.reply()) {
                (CounterCall::Add(n), Some(_)) => added += *n,
                (CounterCall::Read, Some(CounterReply::Value(value)))
                    if operation.invoked >= settled =>
                {
                    most = most.max(Some(*value));
                }
                _ => {}
            }
        }
        let added = usize::try_from(added).unwrap_or(0);
        let found = most.map_or(added, |most| usize::try_from(most).unwrap_or(0));
        (added.saturating_sub(found), added)
    }
}

impl Workload for SetSpec {
    measured_here!();

    fn next(number: usize, reads: f64, _: u64, random: &mut Rng) -> SetCall {
        if random.uniform() < reads { SetCall::Read } else { SetCall::Add(number as i64) }
    }

    fn read_all(_: u64) -> Vec<SetCall> {
        vec![SetCall::Read]
    }

    /// The set of the elements that have been acknowledged or read, and the replies to other calls.
    fn plausible(history: &History<SetCall, SetReply>, _: &SetCall) -> Vec<SetReply> {
        let (mut known, mut replies) = (BTreeSet::new(), vec![]);
        for operation in history.operations() {
            match (&operation.call, operation.reply()) {
                (SetCall::Add(element), Some(_)) => known.extend([*element]),
                (_, Some(reply @ SetReply::Elements(elements))) => {
                    known.extend(elements);
                    replies.push(reply.clone());
                }
                _ => {}
            }
        }
        replies.push(SetReply::Elements(known));
        replies.into_iter().rev().collect()
    }

    fn lost(history: &History<SetCall, SetReply>, settled: f64) -> (usize, usize) {
        let (mut added, mut found, mut looked) = (BTreeSet::new(), BTreeSet::new(), false);
        for operation in history.operations() {
            match (&operation.call, operation.reply()) {
                (SetCall::Add(element), Some(_)) => {
                    added.insert(*element);
                }
                (SetCall::Read, Some(SetReply::Elements(elements)))
                    if operation.invoked >= settled =>
                {
                    looked = true;
                    found.extend(elements.iter().copied());
                }
                _ => {}
            }
        }
        let lost = if looked { added.difference(&found).count() } else { 0 };
        (lost, added.len())
    }
}

/// A dequeue counts as a read, and a run ends with one.
impl Workload for QueueSpec {
    measured_here!();

    fn next(number: usize, reads: f64, _: u64, random: &mut Rng) -> QueueCall {
        match random.uniform() < reads {
            true => QueueCall::Dequeue,
            false => QueueCall::Enqueue(number as i64 + 1),
        }
    }

    fn read_all(_: u64) -> Vec<QueueCall> {
        vec![QueueCall::Dequeue]
    }

    /// If a final dequeue finds the queue empty, the elements that no dequeue can have taken are lost.
    fn lost(history: &History<QueueCall, QueueReply>, settled: f64) -> (usize, usize) {
        let (mut added, mut taken, mut is_empty) = (0_usize, 0, false);
        for operation in history.operations().iter().filter(|it| !it.has_failed()) {
            match (operation.call, operation.reply()) {
                (QueueCall::Enqueue(_), reply) => added += usize::from(reply.is_some()),
                (_, Some(QueueReply::Dequeued(None))) => is_empty |= operation.invoked >= settled,
                (QueueCall::Dequeue, _) => taken += 1,
            }
        }
        (if is_empty { added.saturating_sub(taken) } else { 0 }, added)
    }
}
