//! The requests that clients send in a run, for each kind of object, and what must be found at the
//! end.

mod clients;
mod counter_misses;
mod facts;
mod kinds;
mod losses;
mod misses;
mod registers;
mod retention;
mod set_misses;
mod set_order;
mod spread;
mod transactions;

pub(crate) use clients::{Asking, CHANGES, Calls, Clients, Load, Mix};
pub use facts::Facts;
pub(crate) use kinds::{Kinds, Menu, is_read, kind_of, varied};
pub use misses::Misses;
pub(crate) use misses::{positions, stale_operations};
pub use registers::unordered;
pub(crate) use retention::{KEPT, retention};
pub(crate) use set_misses::set_misses;
pub(crate) use set_order::check_packed;
pub use spread::Spread;

use super::outcome::Outcome;
use super::packed_reads::PackedReads;
use counter_misses::counter_misses;
use losses::{lost_amount, lost_elements};
use misses::stale_reads;
use pillars_core::popularity::Popularity;
use pillars_core::sim::Rng;
use pillars_core::sim::replicate::in_parallel;
use pillars_history::consistency::{
    Causal, CausalModel, CounterCall, CounterReply, CounterSpec, History, KeyValueCall,
    KeyValueSpec, MultiValueReply, MultiValueSpec, QueueCall, QueueReply, QueueSpec, RegisterCall,
    RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec, Specification, Verdict,
};
use registers::{
    by_key, compare_and_set, lost_writes, reads_of_written, register, register_misses,
    register_replies, varied_changes,
};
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
    /// a response, unless all requests are refused. By default it does not.
    const MAY_ABORT: bool = false;

    /// The calls of [`Workload::next`] as Rust code, in which `n` is the number of the request.
    #[doc(hidden)]
    const USUAL_CALLS: &'static str = "…";

    /// The next request of a client. Clients have sent `number` requests before it, `reads` is the
    /// share of reads from 0 to 1, and `keys` is the number of keys, for objects that have keys.
    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> Self::Call;

    /// Like [`Workload::next`], but draws its keys with `keys.sample(random)`. A scenario with
    /// `skewed_keys` calls it. By default it returns `None`: the object then ignores that setting,
    /// and a warning says so.
    fn next_skewed(
        _number: usize,
        _reads: f64,
        _keys: &Popularity,
        _random: &mut Rng,
    ) -> Option<Self::Call> {
        None
    }

    /// The requests that read the whole object at the end of a run.
    fn read_all(keys: u64) -> Vec<Self::Call>;

    /// The requests that replace those of [`Workload::read_all`] if there are too many keys to read them
    /// all. They must read every key that a call in the history may have changed. By default they
    /// are the reads whose [partition](Specification::partition) the history has used.
    fn read_written(history: &History<Self::Call, Self::Reply>, keys: u64) -> Vec<Self::Call> {
        let object = Self::default();
        let used: BTreeSet<Option<u64>> =
            history.operations().iter().map(|it| object.partition(&it.call)).collect();
        let mut reads = Self::read_all(keys);
        if !used.is_empty() && !used.contains(&None) {
            reads.retain(|it| object.partition(it).is_none_or(|key| used.contains(&Some(key))));
        }
        reads
    }

    /// The number of acknowledged changes that were lost, and the number of all acknowledged
    /// changes. A change is lost if some final read shows neither it nor a change that replaced it. Final
    /// reads are those that began at the time `settled`, in milliseconds, or later.
    fn lost(history: &History<Self::Call, Self::Reply>, settled: f64) -> (usize, usize);

    /// The number of reads that were stale, and the number of all answered reads. A read is stale if
    /// it misses an update that was acknowledged before it began, or returns an invented value. For
    /// an object of your own, no reads are counted by default.
    fn stale(history: &History<Self::Call, Self::Reply>) -> (usize, usize) {
        Self::misses(history, &[]).map_or((0, 0), |keys| stale_reads(&keys, history.len()))
    }

    /// The indexes of the stale reads in the history, or `None` if the object does not define them, as by default.
    fn stale_operations(history: &History<Self::Call, Self::Reply>) -> Option<Vec<usize>> {
        Self::misses(history, &[]).map(|keys| stale_operations(&keys))
    }

    /// For each key, which reads have missed which updates. `nodes` has the node of each operation, or is empty.
    #[doc(hidden)]
    fn misses(
        _history: &History<Self::Call, Self::Reply>,
        _nodes: &[usize],
    ) -> Option<Vec<Misses>> {
        None
    }

    /// The elements that a read of a set has returned. A simulation packs them, to save memory.
    #[doc(hidden)]
    fn elements_of(_reply: &mut Self::Reply) -> Option<&mut BTreeSet<i64>> {
        None
    }

    /// The history itself, if the object is that set.
    #[doc(hidden)]
    fn as_set(_history: &History<Self::Call, Self::Reply>) -> Option<&History<SetCall, SetReply>> {
        None
    }

    /// The call that is written as `text`, for schedules in text form. By default it is `None`, and
    /// the call is looked for among those that [`Workload::next`] generates.
    fn parse(_text: &str) -> Option<Self::Call> {
        None
    }

    /// A request whose effect depends on the state, such as a compare-and-set, if the object has
    /// such requests. The arguments are those of [`Workload::next`]. Most runs of the fuzzer have them only
    /// if the protocol has shown, without faults, that some succeed and some fail.
    fn conditional(_number: usize, _keys: u64, _random: &mut Rng) -> Option<Self::Call> {
        None
    }

    /// A call of every kind but the reads of [`Workload::next`], for the fuzzer and the model checker. Their
    /// values should be in no order. They are for the request `number`, on this `key`, and may refer to the
    /// value of the request `other`. By default they are a change and a conditional request, if there is one.
    fn varied(number: usize, other: usize, key: u64) -> Vec<Self::Call> {
        let random = &mut Rng::new(number as u64, other as u64, "varied");
        let conditional = Self::conditional(number, key + 1, random);
        conditional
            .map_or_else(Vec::new, |call| vec![Self::next(number, 0.0, key + 1, random), call])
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
        let (requests, misses) = (run.course.0.client_attempts, run.misses());
        let stale = match &misses {
            Some(keys) => stale_reads(keys, requests),
            None => O::stale(&run.history.first_operations(requests)),
        };
        let updates = misses.map_or_else(Vec::new, |keys| run.visibility_of(&keys).updates);
        (run.verdict(), Facts::of(run, stale, O::lost(&run.history, run.settled), updates))
    })
}

#[doc(hidden)]
#[macro_export]
macro_rules! measured_here {
    () => {
        fn judged(
            runs: &[$crate::tools::cluster::Outcome<Self>],
        ) -> Vec<($crate::tools::consistency::Verdict, $crate::tools::cluster::Facts)> {
            $crate::tools::cluster::judge(runs)
        }
    };
}
#[doc(hidden)]
pub use measured_here;

impl Workload for RegisterSpec {
    measured_here!();

    const USUAL_CALLS: &'static str = "RegisterCall::Write(n as i64), RegisterCall::Read";

    fn varied(number: usize, other: usize, _: u64) -> Vec<RegisterCall> {
        varied_changes(number, other).into()
    }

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
        lost_writes(history, settled)
    }

    fn misses(history: &History<RegisterCall, RegisterReply>, _: &[usize]) -> Option<Vec<Misses>> {
        Some(register_misses(by_key(history)))
    }
}

impl Workload for KeyValueSpec {
    measured_here!();

    const USUAL_CALLS: &'static str = "KeyValueCall::write(0, n as i64), KeyValueCall::read(0)";

    fn varied(number: usize, other: usize, key: u64) -> Vec<KeyValueCall> {
        varied_changes(number, other).map(|call| KeyValueCall { key, call }).into()
    }

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> KeyValueCall {
        let key = random.below(keys as usize) as u64;
        KeyValueCall { key, call: register(number, reads, random) }
    }

    fn next_skewed(
        number: usize,
        reads: f64,
        keys: &Popularity,
        random: &mut Rng,
    ) -> Option<KeyValueCall> {
        let key = keys.sample(random) as u64;
        Some(KeyValueCall { key, call: register(number, reads, random) })
    }

    fn read_all(keys: u64) -> Vec<KeyValueCall> {
        (0..keys).map(KeyValueCall::read).collect()
    }

    fn read_written(history: &History<KeyValueCall, RegisterReply>, _: u64) -> Vec<KeyValueCall> {
        reads_of_written(history)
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
        lost_writes(history, settled)
    }

    fn misses(history: &History<KeyValueCall, RegisterReply>, _: &[usize]) -> Option<Vec<Misses>> {
        Some(register_misses(by_key(history)))
    }
}

/// A read that returns several values counts as a read of the newest of them.
impl Workload for MultiValueSpec {
    measured_here!();

    /// The object has no reply to a compare-and-set.
    fn varied(number: usize, _: usize, key: u64) -> Vec<KeyValueCall> {
        vec![KeyValueCall::write(key, unordered(number))]
    }

    fn next(number: usize, reads: f64, keys: u64, random: &mut Rng) -> KeyValueCall {
        KeyValueSpec::next(number, reads, keys, random)
    }

    fn next_skewed(
        number: usize,
        reads: f64,
        keys: &Popularity,
        random: &mut Rng,
    ) -> Option<KeyValueCall> {
        KeyValueSpec::next_skewed(number, reads, keys, random)
    }

    fn read_all(keys: u64) -> Vec<KeyValueCall> {
        KeyValueSpec::read_all(keys)
    }

    fn read_written(history: &History<KeyValueCall, MultiValueReply>, _: u64) -> Vec<KeyValueCall> {
        reads_of_written(history)
    }

    fn parse(text: &str) -> Option<KeyValueCall> {
        KeyValueSpec::parse(text)
    }

    fn lost(history: &History<KeyValueCall, MultiValueReply>, settled: f64) -> (usize, usize) {
        lost_writes(history, settled)
    }

    fn misses(
        history: &History<KeyValueCall, MultiValueReply>,
        _: &[usize],
    ) -> Option<Vec<Misses>> {
        Some(register_misses(by_key(history)))
    }
}

impl Workload for CounterSpec {
    measured_here!();

    /// The amounts are positive, because many counters only grow.
    fn varied(number: usize, _: usize, _: u64) -> Vec<CounterCall> {
        vec![CounterCall::Add([3, 2, 1, 5][number % 4])]
    }

    fn parse(text: &str) -> Option<CounterCall> {
        Some(CounterCall::Add(text.strip_prefix("add ")?.parse().ok()?))
    }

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
        let calls = history.operations().iter().map(|it| it.call);
        let amounts =
            calls.map(|call| if let CounterCall::Add(amount) = call { amount } else { 0 });
        let added = amounts.fold(0, i64::saturating_add);
        (added.min(0)..=added).rev().take(10_000).map(CounterReply::Value).collect()
    }

    fn misses(
        history: &History<CounterCall, CounterReply>,
        nodes: &[usize],
    ) -> Option<Vec<Misses>> {
        Some(vec![counter_misses(history, nodes)])
    }

    fn lost(history: &History<CounterCall, CounterReply>, settled: f64) -> (usize, usize) {
        lost_amount(history, settled)
    }
}

impl Workload for SetSpec {
    measured_here!();

    const USUAL_CALLS: &'static str = "SetCall::Add(n as i64), SetCall::Read";

    /// There are few elements, so that calls meet.
    fn varied(_: usize, other: usize, _: u64) -> Vec<SetCall> {
        let element = unordered(other % 3);
        vec![SetCall::Add(element), SetCall::Remove(element), SetCall::Contains(element)]
    }

    fn parse(text: &str) -> Option<SetCall> {
        let element = text.split_once(' ')?.1.parse().ok()?;
        let calls = [SetCall::Add(element), SetCall::Remove(element), SetCall::Contains(element)];
        calls.into_iter().find(|call| call.to_string() == text)
    }

    fn next(number: usize, reads: f64, _: u64, random: &mut Rng) -> SetCall {
        if random.uniform() < reads { SetCall::Read } else { SetCall::Add(number as i64) }
    }

    fn read_all(_: u64) -> Vec<SetCall> {
        vec![SetCall::Read]
    }

    /// The set of the elements that have been acknowledged or read, and the replies to other calls.
    fn plausible(history: &History<SetCall, SetReply>, call: &SetCall) -> Vec<SetReply> {
        if let SetCall::Contains(_) = call {
            return [true, false].map(SetReply::Contained).into();
        }
        let (mut known, mut replies) = (BTreeSet::new(), vec![]);
        for operation in history.operations() {
            match (&operation.call, operation.reply()) {
                (SetCall::Add(element), Some(_)) => known.extend([*element]),
                (SetCall::Remove(element), Some(_)) => _ = known.remove(element),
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

    fn misses(history: &History<SetCall, SetReply>, _: &[usize]) -> Option<Vec<Misses>> {
        Some(vec![set_misses(history, &PackedReads::default())])
    }

    fn elements_of(reply: &mut SetReply) -> Option<&mut BTreeSet<i64>> {
        if let SetReply::Elements(elements) = reply { Some(elements) } else { None }
    }

    fn as_set(history: &History<SetCall, SetReply>) -> Option<&History<SetCall, SetReply>> {
        Some(history)
    }

    fn lost(history: &History<SetCall, SetReply>, settled: f64) -> (usize, usize) {
        lost_elements(history, settled)
    }
}

/// A dequeue counts as a read, and a run ends with one.
impl Workload for QueueSpec {
    measured_here!();

    fn varied(number: usize, _: usize, _: u64) -> Vec<QueueCall> {
        vec![QueueCall::Enqueue(unordered(number))]
    }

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
