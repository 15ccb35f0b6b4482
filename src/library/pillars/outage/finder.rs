//! The calls that start a search, and the limits that a reader can set.

use super::faults::FAMILIES;
use super::result::OutageSearch;
use super::scales::Limits;
use super::search::search;
use super::subject::Subject;
use crate::tools::actor::{Service, System};
use crate::tools::cluster::Scenario;
use crate::tools::consistency::{CounterSpec, KeyValueSpec, RegisterSpec, SetSpec};
use pillars_core::checks::positive;
use std::fmt;
use std::hint::black_box;
use std::sync::Arc;

/// Adds the outage finder to a `System`.
pub trait FindOutage {
    /// Searches for a short fault after which the system does not recover. Such an outage is called a
    /// *metastable failure*: the fault is over, but something else, such as a storm of retries, keeps the
    /// system down.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// data! { struct Server; }
    /// impl Actor for Server {
    ///     type Object = RegisterSpec;
    ///     type Message = ();
    ///     fn on_request(&mut self, id: Request, _: RegisterCall, cx: &mut Context<Self>) {
    ///         cx.reply(id, RegisterReply::Value(None));
    ///     }
    ///     fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
    /// }
    /// let server = System::of(1, |_| Server);
    /// let half_load = Scenario::nodes(1)
    ///     .arrivals(Arrivals::poisson(0.5))
    ///     .service(Distribution::exponential(1.0))
    ///     .reads(1.0)
    ///     .timeout(40.0);
    /// claim("Without retries, the server recovers.", server.find_outage(&half_load, 1));
    ///
    /// let search = server.find_outage(&half_load.retries(Backoff::constant(1.0, 3)), 1);
    /// claim("With retries, a short fault keeps it down.", search.found());
    /// ```
    ///
    /// The search has five steps:
    ///
    /// 1. It runs the scenario without a fault, to learn what is normal. If more than 5 % of the requests
    ///    fail, or if the system tips over by itself, the scenario is *unhealthy*, and the search ends.
    ///    A system that is down from the start may only have an empty cache, so the search first tries
    ///    again with a [warm-up](Scenario::warm_up).
    /// 2. It tries crashes, pauses, slow nodes, partitions and bursts of load, one at a time and the
    ///    shortest first. It strikes single nodes, majorities and all nodes, and leaves out the faults
    ///    that the system [rules out](System::without).
    /// 3. If the system has not recovered from a fault, the search watches it for longer, and repeats the
    ///    run with fresh seeds. It reports an outage if the backlog keeps growing in these runs. It also
    ///    reports one if requests still fail at their end, if far more responses are stale than usual, or if
    ///    the throughput is still low, unless the backlog is shrinking. That is only a slow recovery. If an
    ///    unusual timer is still pending, the search first waits until it has fired.
    /// 4. It shortens the fault, to find the [threshold](OutageSearch::threshold).
    /// 5. It compares the work before the fault with the work during the outage, and says which node is
    ///    saturated and by what, or which work has dried up. It then tests the causes that it can remove. It repeats the runs without
    ///    the clients' retries, without their failover, and with a node that keeps its memory instead of
    ///    crashing.
    ///
    /// Even a few failures count if they last, and are three times as frequent as in any period without
    /// a fault. The throughput of clients that wait for their responses is low if it has fallen by a
    /// third, or if it has fallen at all and three times as many clients are waiting. If some node has
    /// no client, it must fall by two thirds instead of one, because a new leader may be farther away.
    ///
    /// A system that is not down may still be worse than before: its throughput is lower than in any period
    /// without a fault, its queues or latencies stay high, or a periodic timer has stopped. It then gets a
    /// question mark.
    ///
    /// The lengths of the faults and of the runs follow from the scenario's timeout, retries and rate,
    /// and from the system's timers. The scenario's `until` and `seed` are not used. To choose the lengths
    /// yourself, use [`FindOutage::outage_finder`]. The same seed gives the same result.
    ///
    /// A run in which a node panics cannot be judged, and the result says so. Apart from counting
    /// stale reads, the search checks neither linearizability, nor the system's invariants, nor the actors' own `properties`; that is the job of `fuzz`.
    ///
    /// # Panics
    /// If the scenario has faults, changes of load or another number of nodes, or if the system has no clients.
    #[track_caller]
    fn find_outage(&self, scenario: &Scenario, seed: u64) -> OutageSearch;

    /// Prepares a [search for an outage](FindOutage::find_outage) whose limits you can set.
    ///
    /// # Panics
    /// In the same cases as [`FindOutage::find_outage`].
    #[track_caller]
    fn outage_finder(&self, scenario: &Scenario) -> OutageFinder;
}

impl<O: Service> FindOutage for System<O> {
    fn find_outage(&self, scenario: &Scenario, seed: u64) -> OutageSearch {
        OutageFinder::of("find_outage", erased(self), scenario).run(seed)
    }

    fn outage_finder(&self, scenario: &Scenario) -> OutageFinder {
        OutageFinder::of("outage_finder", erased(self), scenario)
    }
}

#[inline(never)]
fn erased<O: Service>(system: &System<O>) -> Arc<dyn Subject> {
    Arc::new(system.for_probing())
}

/// Compiles the finder for the usual objects, so that cells need not. This code never runs.
pub fn instances() {
    black_box(erased(&System::<CounterSpec>::new()));
    black_box(erased(&System::<KeyValueSpec>::new()));
    black_box(erased(&System::<RegisterSpec>::new()));
    black_box(erased(&System::<SetSpec>::new()));
}

/// A [search for an outage](FindOutage::find_outage) whose limits you can set.
///
/// ```
/// # use pillars::prelude::*;
/// let raft = System::of(3, Raft::new);
/// let finder = raft.outage_finder(&Scenario::nodes(3)).kinds(&["crash"]);
/// let search = finder.longest_fault(500.0).watch(5000.0).run(1);
/// claim("Raft recovers from crashes of up to half a second.", search);
/// ```
#[derive(Clone)]
#[non_exhaustive]
pub struct OutageFinder {
    subject: Arc<dyn Subject>,
    scenario: Scenario,
    limits: Limits,
    families: Vec<&'static str>,
}

impl OutageFinder {
    #[track_caller]
    fn of(place: &str, subject: Arc<dyn Subject>, scenario: &Scenario) -> Self {
        let (conditions, given, nodes) =
            (scenario.conditions(), scenario.extent().0, subject.nodes());
        assert!(nodes > 0, "{place}: the system has no nodes; add some with System::role");
        assert!(
            given == nodes,
            "{place}: the scenario has {given} nodes, but the system has {nodes}; use Scenario::nodes({nodes})"
        );
        assert!(
            subject.has_clients(),
            "{place}: the system has no clients, so there are no requests by which to judge an outage; use \
             `fuzz` to check its progress"
        );
        assert!(
            !conditions.has_faults,
            "{place}: the scenario already has faults, but the search adds its own; leave them out, or pass \
             `scenario.healthy()`"
        );
        assert!(
            !conditions.changes_load,
            "{place}: the scenario changes its load, but the search adds its own bursts; leave out `load_from`"
        );
        let (limits, families) = (Limits::default(), FAMILIES.to_vec());
        Self { subject, scenario: scenario.clone(), limits, families }
    }

    /// Sets the duration of the longest fault, in milliseconds. By default it is at least ten timeouts, four
    /// times the life of a request with all its retries, and four times the system's longest timer. The default is
    /// shorter if the runs would otherwise be too large.
    ///
    /// # Panics
    /// If the time is not positive.
    #[track_caller]
    #[must_use]
    pub fn longest_fault(mut self, time: f64) -> Self {
        self.limits.longest_fault = Some(positive("OutageFinder::longest_fault", "time", time));
        self
    }

    /// Sets how long the system has to recover after a fault has ended, in milliseconds. By default that is
    /// twenty times the longest fault, or less if the runs would otherwise be too large. The search needs at
    /// least eight times the longest fault, and three times the life of a request with all its retries.
    ///
    /// # Panics
    /// If the time is not positive.
    #[track_caller]
    #[must_use]
    pub fn watch(mut self, time: f64) -> Self {
        self.limits.watch = Some(positive("OutageFinder::watch", "time", time));
        self
    }

    /// Tries only these kinds of fault. By default the search tries all five:
    ///
    /// | kind | fault |
    /// |---|---|
    /// | `"crash"` | nodes crash, and restart with their disks |
    /// | `"pause"` | nodes pause |
    /// | `"slow"` | their services take ten times as long, or their links if there are no service times |
    /// | `"partition"` | nodes are cut off, or can send but not receive |
    /// | `"burst"` | the load triples |
    ///
    /// # Panics
    /// If the list is empty, or has another word.
    #[track_caller]
    #[must_use]
    pub fn kinds(mut self, kinds: &[&str]) -> Self {
        assert!(
            !kinds.is_empty() && kinds.iter().all(|kind| FAMILIES.contains(kind)),
            "OutageFinder::kinds: choose some of {FAMILIES:?}, and not {kinds:?}"
        );
        self.families = FAMILIES.into_iter().filter(|it| kinds.contains(it)).collect();
        self
    }

    /// Carries out the search. The same seed gives the same result.
    pub fn run(&self, seed: u64) -> OutageSearch {
        let (finding, warm_up) =
            search(&*self.subject, &self.scenario, self.limits, &self.families, seed);
        OutageSearch::of(self.subject.clone(), finding, warm_up)
    }
}

/// Written with its limits.
impl fmt::Debug for OutageFinder {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.debug_struct("OutageFinder")
            .field("longest_fault", &self.limits.longest_fault)
            .field("watch", &self.limits.watch)
            .field("kinds", &self.families)
            .finish_non_exhaustive()
    }
}
