//! Clients of a real store, and the history of their calls.

use super::waiting::{PATIENCE, SLICE, holds_within, locked, milliseconds};
use pillars_models::tools::cluster::Workload;
use pillars_models::tools::consistency::{ConsistencyChecker, End, History, Specification};
use pillars_models::tools::doubt::{Cause, Doubt};
use pillars_models::tools::interrupt::tick;
use pillars_models::tools::number::grouped;
use pillars_models::tools::sim::Rng;
use std::fmt::{self, Debug};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};

const PLACE: &str = "Recorder::record";

const MOST_CLIENTS: usize = 256;
const MOST_OPERATIONS: usize = 1_000_000;

/// How long the clients go on trying their final reads. After an election, the reads of etcd 3.4 can be stuck for
/// several seconds.
const LAST_TRIES: Duration = Duration::from_secs(10);

/// What a client learns from a call. `Some(reply)` is a response, and `None` means that the outcome is
/// unknown, as after a timeout or any other error. An [`End`] can also say that the call has certainly
/// had no effect.
pub trait Answer<Reply> {
    /// How the operation has ended.
    fn end(self) -> End<Reply>;
}

impl<Reply> Answer<Reply> for Option<Reply> {
    fn end(self) -> End<Reply> {
        self.map_or(End::TimedOut, End::Returned)
    }
}

impl<Reply> Answer<Reply> for End<Reply> {
    fn end(self) -> Self {
        self
    }
}

/// Runs clients against a real store, and records their history. It is the counterpart of a `Scenario`:
/// the clients make the same kinds of calls, no value is written twice, and times are in milliseconds.
///
/// ```
/// # use pillars::{prelude::*, real::*};
/// let store = std::sync::Mutex::new(None);
/// let history = Recorder::clients(2).until(100.0).record(&RegisterSpec, |_client, call| {
///     let mut value = store.lock().ok()?;
///     let RegisterCall::Write(new) = call else { return Some(RegisterReply::Value(*value)) };
///     *value = Some(new);
///     Some(RegisterReply::Written)
/// });
/// claim("A lock makes it linearizable.", ConsistencyChecker::new().check(&RegisterSpec, &history));
/// ```
///
/// The object is `RegisterSpec`, `KeyValueSpec`, `SetSpec`, `CounterSpec` or a `Workload` of your own, and
/// the clients send no compare-and-set. They form a closed loop, so the recorder is not suited to measuring
/// latency under load.
///
/// A recorded history has stale reads and visibility too, through `over_time`. The history does not name
/// the nodes, so an update counts as visible once no later read misses it. An update that no read follows
/// counts as never visible.
#[must_use]
pub struct Recorder<'a> {
    clients: usize,
    think: Duration,
    reads: f64,
    keys: u64,
    until: Duration,
    seed: u64,
    actions: Vec<Action<'a>>,
}

struct Action<'a> {
    at: Duration,
    name: String,
    run: Box<dyn FnOnce() + 'a>,
}

impl<'a> Recorder<'a> {
    /// So many clients, numbered from 0. Each is a thread that waits for one call before it makes the
    /// next.
    ///
    /// # Panics
    /// If there are none, or more than 256.
    #[track_caller]
    pub fn clients(clients: usize) -> Self {
        assert!(
            (1..=MOST_CLIENTS).contains(&clients),
            "Recorder::clients: there must be from 1 to {MOST_CLIENTS} clients, but there are {clients}"
        );
        let (think, until) = (Duration::from_millis(20), Duration::from_secs(1));
        Self { clients, think, reads: 0.5, keys: 1, until, seed: 0, actions: vec![] }
    }

    /// Sets the mean time between a response and the client's next call (default: 20 ms). The times are
    /// exponentially distributed.
    #[track_caller]
    pub fn think(self, time: f64) -> Self {
        Self { think: milliseconds("Recorder::think", time), ..self }
    }

    /// Sets the share of the calls that are reads, from 0 to 1 (default: 0.5).
    #[track_caller]
    pub fn reads(self, share: f64) -> Self {
        assert!(
            (0.0..=1.0).contains(&share),
            "Recorder::reads: the share must be from 0 to 1, but it is {share}"
        );
        Self { reads: share, ..self }
    }

    /// Sets the number of keys, for objects that have keys (default: 1).
    #[track_caller]
    pub fn keys(self, keys: u64) -> Self {
        assert!(
            (1..=1000).contains(&keys),
            "Recorder::keys: there must be from 1 to 1,000 keys, but there are {keys}"
        );
        Self { keys, ..self }
    }

    /// Sets the time after which the clients make only their final reads (default: 1,000 ms).
    #[track_caller]
    pub fn until(self, time: f64) -> Self {
        Self { until: milliseconds("Recorder::until", time), ..self }
    }

    /// Sets the seed of the clients' choices (default: 0). The history depends on real time too.
    pub fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// Does something at a time, such as cutting a link. The history gets a note with this name, for
    /// the moment at which the action begins. Actions run one after another. Those at the time
    /// [`until`](Recorder::until) run when all clients have stopped, before their final reads.
    #[track_caller]
    pub fn at(mut self, time: f64, name: &str, action: impl FnOnce() + 'a) -> Self {
        let at = milliseconds("Recorder::at", time);
        self.actions.push(Action { at, name: name.to_owned(), run: Box::new(action) });
        self
    }

    /// Runs the clients, and returns their history. `ask` gets the number of a client and its call,
    /// sends the call to the store, and returns the [`Answer`]. It must give up after a while, and must
    /// not repeat a write.
    ///
    /// Before the clock starts, each client reads the whole object until it gets a response. At the end
    /// it does so again, for up to ten seconds; these *final reads* show whether writes were lost.
    ///
    /// # Panics
    /// If a client gets no first response within 30 seconds, if the object is not in its initial state,
    /// if an action is due after the end, if no change succeeds in a run without actions, or if there are
    /// more than a million operations.
    #[track_caller]
    pub fn record<O: Workload, A: Answer<O::Reply>>(
        mut self,
        object: &O,
        ask: impl Fn(usize, O::Call) -> A + Sync,
    ) -> History<O::Call, O::Reply> {
        let mut actions = std::mem::take(&mut self.actions);
        actions.sort_by_key(|action| action.at);
        if let Some(late) = actions.last().filter(|action| action.at > self.until) {
            panic!(
                "{PLACE}: the action `{}` is due after the clients have stopped, at {} ms; raise `until`",
                late.name,
                self.until.as_millis()
            );
        }
        let ask = |client, call| ask(client, call).end();
        self.check_start(object, &ask);

        let (history, began, is_over) = (Mutex::default(), Instant::now(), AtomicBool::new(false));
        let tape = Tape::<O> { ask: &ask, history, began, is_over };
        let is_calm = actions.is_empty();
        let last = actions.split_off(actions.partition_point(|action| action.at < self.until));
        self.run(&tape, actions);
        last.into_iter().for_each(|action| tape.act(action));
        if is_calm {
            self.check_changes::<O>(&locked(&tape.history));
        }
        assert!(
            locked(&tape.history).len() < MOST_OPERATIONS,
            "{PLACE}: the clients have reached the limit of {} operations; raise `think`, or lower `until`",
            grouped(MOST_OPERATIONS)
        );
        let (stopped, mut is_back) = (Instant::now(), O::read_all(self.keys).is_empty());
        for (client, call) in self.whole_reads::<O>() {
            let left = LAST_TRIES.saturating_sub(stopped.elapsed());
            is_back |= holds_within(left, || tape.call(client, |_| call.clone()));
        }
        if !is_back {
            let sentence = "The store never came back: no final read was answered, so the history cannot show lost \
                            writes; restart the servers and heal the links by the time `until`.";
            Doubt::new(Cause::NothingAnswered, sentence).raise();
        }
        super::relay::report_unmatched();
        std::mem::take(&mut locked(&tape.history))
    }

    /// The calls with which each client reads the whole object.
    fn whole_reads<O: Workload>(&self) -> impl Iterator<Item = (usize, O::Call)> {
        let calls = |client| O::read_all(self.keys).into_iter().map(move |call| (client, call));
        (0..self.clients).flat_map(calls)
    }

    /// A value from an earlier experiment would look like a violation.
    #[track_caller]
    fn check_start<O: Workload>(&self, object: &O, ask: Ask<O>) {
        for (client, call) in self.whole_reads::<O>() {
            let mut first = History::new();
            let is_answered = holds_within(PATIENCE, || {
                let End::Returned(reply) = ask(client, call.clone()) else { return false };
                first.invoke(client, call.clone(), 0.0).returns(client, reply, 0.0);
                true
            });
            assert!(
                is_answered,
                "{PLACE}: client {client} got no answer to `{call}` within {} seconds, before any fault; try your function by itself, and look at the server's `log()`",
                PATIENCE.as_secs()
            );
            assert!(
                !ConsistencyChecker::new().check(object, &first).is_violation(),
                "{PLACE}: the store must begin empty, but client {client} got `{}`; use a new key or a new server",
                first.operations()[0].label()
            );
        }
    }

    /// Reads of a store that never changes are consistent, whatever the store is worth.
    #[track_caller]
    fn check_changes<O: Workload>(&self, history: &History<O::Call, O::Reply>) {
        let reads = O::read_all(self.keys);
        let mut changes = history.operations().iter().filter(|it| !reads.contains(&it.call));
        if let Some(first) = changes.next().filter(|it| it.reply().is_none()) {
            assert!(
                changes.any(|it| it.reply().is_some()),
                "{PLACE}: no call such as `{}` succeeded, although there was no fault; try your function by itself, and look at the server's `log()`",
                first.call
            );
        }
    }

    fn run<O: Workload>(&self, tape: &Tape<O>, actions: Vec<Action>) {
        let Self { think, reads, keys, until, seed, .. } = *self;
        let client = |number: usize| {
            let _ending = Ending(&tape.is_over);
            let mut chance = Rng::new(seed, number as u64, "client");
            while tape.sleeps_until(tape.began.elapsed() + think.mul_f64(chance.exponential())) {
                tape.call(number, |made| O::next(made, reads, keys, &mut chance));
            }
        };
        thread::scope(|scope| {
            let ending = Ending(&tape.is_over);
            let clients: Vec<_> =
                (0..self.clients).map(|it| scope.spawn(move || client(it))).collect();
            for action in actions {
                if tape.sleeps_until(action.at) {
                    tape.act(action);
                }
            }
            tape.sleeps_until(until);
            drop(ending);
            let ends: Vec<_> = clients.into_iter().map(|client| client.join()).collect();
            if let Some(panic) = ends.into_iter().find_map(Result::err) {
                std::panic::resume_unwind(panic);
            }
        });
    }
}

impl Debug for Recorder<'_> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "A recorder with {} clients; `record` runs them", self.clients)
    }
}

type Ask<'a, O> =
    &'a (dyn Fn(usize, <O as Specification>::Call) -> End<<O as Specification>::Reply> + Sync);

/// What the clients of a run share.
struct Tape<'a, O: Workload> {
    ask: Ask<'a, O>,
    history: Mutex<History<O::Call, O::Reply>>,
    began: Instant,
    is_over: AtomicBool,
}

impl<O: Workload> Tape<'_, O> {
    /// Lets `change` add an event at the present time. The clock is read under the lock, so that events
    /// keep their order.
    fn with<T>(&self, change: impl FnOnce(&mut History<O::Call, O::Reply>, f64) -> T) -> T {
        let mut history = locked(&self.history);
        change(&mut history, self.began.elapsed().as_micros() as f64 / 1000.0)
    }

    fn act(&self, Action { name, run, .. }: Action) {
        self.with(|history, now| _ = history.note(now, &name));
        run();
    }

    /// Makes a call, which depends on the number of earlier ones, and tells whether it was answered.
    fn call(&self, client: usize, choose: impl FnOnce(usize) -> O::Call) -> bool {
        let call = self.with(|history, now| {
            let call = choose(history.len());
            if history.invoke(client, call.clone(), now).len() >= MOST_OPERATIONS {
                self.is_over.store(true, Relaxed);
            }
            call
        });
        let end = (self.ask)(client, call);
        let is_answered = matches!(end, End::Returned(_));
        self.with(|history, now| history.try_end(client, end, now)).expect("the call is open");
        is_answered
    }

    /// Sleeps until a time of the run, and tells whether the run still goes on.
    fn sleeps_until(&self, time: Duration) -> bool {
        while !self.is_over.load(Relaxed) {
            tick();
            match time.checked_sub(self.began.elapsed()) {
                Some(left) => thread::sleep(left.min(SLICE)),
                None => return true,
            }
        }
        false
    }
}

/// Ends the run, also if a panic or an interrupt unwinds one of its threads.
struct Ending<'a>(&'a AtomicBool);

impl Drop for Ending<'_> {
    fn drop(&mut self) {
        self.0.store(true, Relaxed);
    }
}
