//! The interface between a protocol and the simulation: a state machine with an outbox.

use super::adapter::{follow, run, several, trace};
use super::logs::LogEntry;
use super::nodes::UNDER_WAY;
use super::outcome::Outcome;
use super::property::Property;
use super::scenario::Scenario;
use super::schedule::Schedule;
use super::setting::Setting;
use super::spacetime::SpaceTime;
use super::workload::Workload;
use crate::consistency::Specification;
use pillars_core::sim::Rng;
use std::fmt::Debug;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// A replica of a protocol, as a state machine: it reacts to requests, messages and timers, and
/// puts its replies, messages and new timers into an [`Outbox`].
///
/// It must take the time and random numbers only from its outbox. Then a run can be repeated
/// exactly. `check_replica` tests a replica of your own.
///
/// ```
/// # use pillars_tools::{cluster::*, consistency::*};
/// /// A counter whose replicas never talk to each other.
/// #[derive(Default)]
/// struct Alone(i64);
/// impl Replica for Alone {
///     type Object = CounterSpec;
///     type Message = ();
///     fn call(&mut self, request: Request, call: CounterCall, out: &mut Outbox<Self>) {
///         match call {
///             CounterCall::Add(amount) => self.0 += amount,
///             CounterCall::Read => return out.reply(request, CounterReply::Value(self.0)),
///         }
///         out.reply(request, CounterReply::Added);
///     }
///     fn message(&mut self, _from: usize, _message: (), _out: &mut Outbox<Self>) {}
/// }
/// let found = Scenario::nodes(3).survey(|_| Alone::default(), 10);
/// assert_eq!(found.converged().mean, 0.0);
/// ```
pub trait Replica: Sized {
    /// The object that the cluster offers its clients, such as `KeyValueSpec`. Their history is
    /// checked against it.
    type Object: Workload;
    /// The messages between replicas.
    type Message: Clone + Debug;

    /// Panics if the replica cannot work in this setting, and says why: its quorums need more nodes
    /// than there are, for example, or its timeout is shorter than a round trip. Every replica is
    /// checked before a run. By default every setting is accepted.
    fn check(&self, _setting: Setting) {}

    /// Starts the replica with an empty disk. A protocol sets its first timers here. By default
    /// nothing happens.
    fn start(&mut self, _out: &mut Outbox<Self>) {}

    /// Handles the request of a client. The replica may reply now or later, with
    /// `out.reply(request, reply)`.
    fn call(&mut self, request: Request, call: CallOf<Self>, out: &mut Outbox<Self>);

    /// Handles a message from the replica with the number `from`.
    fn message(&mut self, from: usize, message: Self::Message, out: &mut Outbox<Self>);

    /// Handles a timer that the replica set with [`Outbox::set_timer`], by its name. By default nothing
    /// happens.
    fn timer(&mut self, _name: u64, _out: &mut Outbox<Self>) {}

    /// Restarts the replica after a crash. The crash has cancelled its timers. Everything that the
    /// protocol does not keep on disk must be cleared here; by default the whole state counts as
    /// stored on disk, and [`Replica::start`] is called. After a crash that destroys the disk, a
    /// new replica is started instead.
    fn restart(&mut self, out: &mut Outbox<Self>) {
        self.start(out);
    }

    /// The safety properties that must hold in every state of a run with this number of nodes. A
    /// run ends at the first violation and reports it. By default there are none.
    fn properties(_nodes: usize) -> Vec<Box<dyn Property<Self>>> {
        vec![]
    }

    /// The state of the replica for a space-time diagram, such as "leader, term 3". The diagram
    /// shows it wherever it changes. By default it is empty.
    fn label(&self) -> String {
        String::new()
    }

    /// A few words for a message in pictures, such as "vote". By default it is empty, and a picture
    /// shows the name of the message and its first fields.
    fn message_label(_message: &Self::Message) -> String {
        String::new()
    }

    /// The replica's log for diagrams, if the protocol has one. By default it is empty.
    fn entries(&self) -> Vec<LogEntry> {
        vec![]
    }

    /// How many entries come before [`Replica::entries`], because only a snapshot still has them.
    fn compacted(&self) -> usize {
        0
    }

    /// Carries out the first `runs` runs of a scenario. `replica(k)` makes the replica of node k.
    /// You need not implement this method: the library's own protocols do, with the same body, so
    /// that they are compiled with full optimisation.
    fn runs(
        scenario: &Scenario,
        replica: &(dyn Fn(usize) -> Self + Sync),
        runs: usize,
    ) -> Vec<Outcome<Self::Object>> {
        several(scenario, replica, runs)
    }

    /// Carries out the run with this number. You need not implement it; see [`Replica::runs`].
    fn run(
        scenario: &Scenario,
        replica: &dyn Fn(usize) -> Self,
        number: u64,
    ) -> Outcome<Self::Object> {
        run(scenario, replica, number)
    }

    /// Carries out the run with this number, and records it as a space-time diagram. You need not
    /// implement it; see [`Replica::runs`].
    fn trace(
        scenario: &Scenario,
        replica: &dyn Fn(usize) -> Self,
        number: u64,
    ) -> (Outcome<Self::Object>, SpaceTime) {
        trace(scenario, replica, number)
    }

    /// Carries out the steps of a schedule. Returns the outcome, the space-time diagram if
    /// `is_drawn` is set, and the steps that did happen. You need not implement it; see
    /// [`Replica::runs`].
    fn follow(
        schedule: &Schedule,
        replica: &dyn Fn(usize) -> Self,
        is_drawn: bool,
    ) -> (Outcome<Self::Object>, SpaceTime, Schedule) {
        follow(schedule, replica, is_drawn)
    }
}

/// Used in an implementation of [`Replica`], so that its runs are compiled in this crate, with full optimisation.
#[doc(hidden)]
#[macro_export]
macro_rules! compiled_here {
    () => {
        fn runs(
            scenario: &$crate::cluster::Scenario,
            replica: &(dyn Fn(usize) -> Self + Sync),
            runs: usize,
        ) -> Vec<$crate::cluster::Outcome<Self::Object>> {
            $crate::cluster::several(scenario, replica, runs)
        }

        fn run(
            scenario: &$crate::cluster::Scenario,
            replica: &dyn Fn(usize) -> Self,
            number: u64,
        ) -> $crate::cluster::Outcome<Self::Object> {
            $crate::cluster::run(scenario, replica, number)
        }

        fn trace(
            scenario: &$crate::cluster::Scenario,
            replica: &dyn Fn(usize) -> Self,
            number: u64,
        ) -> ($crate::cluster::Outcome<Self::Object>, $crate::cluster::SpaceTime) {
            $crate::cluster::trace(scenario, replica, number)
        }

        fn follow(
            schedule: &$crate::cluster::Schedule,
            replica: &dyn Fn(usize) -> Self,
            is_drawn: bool,
        ) -> (
            $crate::cluster::Outcome<Self::Object>,
            $crate::cluster::SpaceTime,
            $crate::cluster::Schedule,
        ) {
            $crate::cluster::follow(schedule, replica, is_drawn)
        }
    };
}
#[doc(hidden)]
pub use compiled_here;

/// The type of the requests that clients send to the protocol `R`.
pub type CallOf<R> = <<R as Replica>::Object as Specification>::Call;
/// The type of the replies that the protocol `R` gives its clients.
pub type ReplyOf<R> = <<R as Replica>::Object as Specification>::Reply;

/// Identifies a client's request, so that the replica can reply to it later.
///
/// ```
/// # use pillars_core::sim::Rng;
/// # use pillars_state::protocols::*;
/// # use pillars_tools::{cluster::*, consistency::*};
/// // Outside a simulation you number the requests yourself.
/// let mut out = Outbox::outside(0, 3, Rng::new(1, 0, "test"));
/// LastWriterWins::new(0).call(Request::numbered(7), KeyValueCall::read(0), &mut out);
/// assert_eq!(out.take().replies, [(Request::numbered(7), RegisterReply::Value(None))]);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request(pub(super) usize);

impl Request {
    /// The number of the request, which is unique in the run, even after a node has lost its disk.
    pub const fn number(self) -> usize {
        self.0
    }

    /// The request with this number, for a replica that runs outside a simulation.
    pub const fn numbered(number: usize) -> Self {
        Self(number)
    }
}

/// Everything that a replica put into its [`Outbox`] during a step.
#[derive(Debug)]
pub struct Effects<R: Replica> {
    /// The messages, each with the number of the replica that it goes to.
    pub sends: Vec<(usize, R::Message)>,
    /// The replies to clients, each with its request.
    pub replies: Vec<(Request, ReplyOf<R>)>,
    /// The requests that were refused.
    pub refusals: Vec<Request>,
    /// The new timers, each with its delay in milliseconds and its name.
    pub timers: Vec<(f64, u64)>,
}

/// Collects what a replica does in a step: messages, replies and timers. It also tells the replica
/// its number, the time and random numbers.
///
/// ```
/// # use pillars_core::sim::Rng;
/// # use pillars_state::protocols::*;
/// # use pillars_tools::{cluster::*, consistency::*};
/// let mut out = Outbox::outside(0, 3, Rng::new(1, 0, "test")); // of replica 0 of 3
/// LastWriterWins::new(0).call(Request::numbered(1), KeyValueCall::write(5, 42), &mut out);
/// let step = out.take();
/// assert_eq!((step.replies.len(), step.sends.len()), (1, 2)); // it told both others
/// ```
#[derive(Debug)]
pub struct Outbox<R: Replica> {
    pub(super) node: usize,
    pub(super) nodes: usize,
    pub(super) now: f64,
    pub(super) time: f64,
    pub(super) random: Rng,
    /// The clients' timeouts have passed for all requests with a lower number than this.
    pub(crate) expired: usize,
    has_read_clock: AtomicBool,
    pub(super) sends: Vec<(usize, R::Message)>,
    pub(super) replies: Vec<(Request, ReplyOf<R>)>,
    pub(super) refusals: Vec<Request>,
    pub(super) timers: Vec<(f64, u64)>,
}

impl<R: Replica> Outbox<R> {
    pub(super) fn new(nodes: usize, random: Rng) -> Self {
        let (sends, replies, refusals, timers) = (vec![], vec![], vec![], vec![]);
        let has_read_clock = AtomicBool::new(false);
        Self {
            node: 0,
            nodes,
            now: 0.0,
            time: 0.0,
            random,
            expired: 0,
            has_read_clock,
            sends,
            replies,
            refusals,
            timers,
        }
    }

    /// The outbox of replica `node` of `nodes`, for a replica that runs outside a simulation.
    pub fn outside(node: usize, nodes: usize, random: Rng) -> Self {
        Self { node, ..Self::new(nodes, random) }
    }

    /// Sets the replica's clock to `now`, in milliseconds, before a step outside a simulation.
    pub fn set_now(&mut self, now: f64) {
        (self.now, self.time) = (now, now);
    }

    /// Removes and returns everything that the replica has put into the outbox since the last call.
    pub fn take(&mut self) -> Effects<R> {
        let Self { sends, replies, refusals, timers, .. } = self;
        Effects {
            sends: std::mem::take(sends),
            replies: std::mem::take(replies),
            refusals: std::mem::take(refusals),
            timers: std::mem::take(timers),
        }
    }

    /// The number of this replica, from 0.
    pub fn node(&self) -> usize {
        self.node
    }

    /// The number of replicas, this one included.
    pub fn nodes(&self) -> usize {
        self.nodes
    }

    /// The size of a majority: more than half of all replicas.
    pub fn majority(&self) -> usize {
        self.nodes / 2 + 1
    }

    /// The time on the replica's own clock, in milliseconds. The clock may be wrong
    /// (`Scenario::clock`).
    pub fn now(&self) -> f64 {
        self.has_read_clock.store(true, Relaxed);
        self.now
    }

    /// Whether the replica has called [`Outbox::now`].
    pub(crate) fn has_read_clock(&self) -> bool {
        self.has_read_clock.load(Relaxed)
    }

    /// The true time of the run, in milliseconds. It is only for measurements: a protocol must not depend on it.
    #[doc(hidden)]
    pub fn time(&self) -> f64 {
        self.time
    }

    /// The replica's source of random numbers.
    pub fn random(&mut self) -> &mut Rng {
        &mut self.random
    }

    /// Sends a message to the replica with the number `to`. A message that a replica sends to
    /// itself arrives at once and is never lost.
    ///
    /// # Panics
    /// If there is no such replica.
    #[track_caller]
    pub fn send(&mut self, to: usize, message: R::Message) {
        assert!(
            to < self.nodes,
            "Outbox::send: there are {} replicas, numbered from 0, but the message is to {to}",
            self.nodes
        );
        self.push(to, message);
    }

    fn push(&mut self, to: usize, message: R::Message) {
        assert!(self.sends.len() < UNDER_WAY, "a handler sends messages without end");
        self.sends.push((to, message));
    }

    /// Sends a message to all other replicas.
    pub fn broadcast(&mut self, message: R::Message) {
        let node = self.node;
        for to in (0..self.nodes).filter(|to| *to != node) {
            self.push(to, message.clone());
        }
    }

    /// Sends a message to all replicas, this one included.
    pub fn to_all(&mut self, message: R::Message) {
        (0..self.nodes).for_each(|to| self.push(to, message.clone()));
    }

    /// Replies to a client's request. A second reply is ignored, and so is one that comes after the
    /// client's timeout.
    pub fn reply(&mut self, request: Request, reply: ReplyOf<R>) {
        self.replies.push((request, reply));
    }

    /// Whether the client's timeout for a request to this replica has passed, so that nobody waits for
    /// the reply. The replica may then forget the request, but must not refuse it if it may still take
    /// effect. Requests expire in the order in which their clients sent them.
    ///
    /// Only a simulation knows its clients' timeout. In real processes, on a board, and in a `System`
    /// that is fuzzed or model checked, no request expires.
    pub fn has_expired(&self, request: Request) -> bool {
        request.0 < self.expired
    }

    /// Refuses a client's request. The client then knows that the request had no effect.
    pub fn refuse(&mut self, request: Request) {
        self.refusals.push(request);
    }

    /// Sets a timer that fires after `delay` milliseconds on the replica's own clock.
    /// [`Replica::timer`] is then called with its `name`.
    ///
    /// # Panics
    /// If the delay is negative or not a number.
    #[track_caller]
    pub fn set_timer(&mut self, delay: f64, name: u64) {
        assert!(
            delay >= 0.0,
            "Outbox::set_timer: the delay must be a number of at least 0, in milliseconds, but it is \
             {delay}"
        );
        self.timers.push((delay, name));
    }
}
