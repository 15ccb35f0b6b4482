//! The settings of a search.

use super::result::ModelCheck;
use super::stages::{Fuzz, Stages};
use crate::actor::{Design, Goal, Ledger, States};
use crate::cluster::FaultKind;
use crate::replay::{Replay, Step};
use pillars_core::checks::{positive, within};
use std::sync::Arc;
use std::time::Duration;

/// A search of the model checker, made by `System::search`, or by `Replay::search` to continue from
/// a state that was found. It tries every order of messages, timers, requests and crashes, and
/// every choice of a handler. Any timer that is set may fire at any time, unless the system is
/// synchronous.
///
/// If no safety guarantee is violated, it looks for a lack of progress: a deadlock, or a loop that is
/// fair to every message and timer. That search keeps the bounds on requests and crashes. It lets
/// timers fire without bound, and allows ever more losses, repetitions and early timeouts. If it cannot
/// check a guarantee, the result is a question mark. But a search with bounds, a depth or `coarse` is
/// taken to ask for safety and for the guarantees that the system states, and so may leave new calls
/// unchecked; its tick then says "safety only".
///
/// If you set none of the bounds [`requests`](StateSearch::requests),
/// [`crashes`](StateSearch::crashes) and [`timeouts`](StateSearch::timeouts), they rise from 0
/// until the searches have seen a million states, or find no new ones. The fuzzer then samples longer
/// runs, unless you have restricted the search in another way, such as by a lower `limit`. If you set one of
/// the bounds, the others are 0, and a tick means only that no guarantee is violated within them.
///
/// ```
/// # use pillars_protocol::tools::actor::*;
/// # use pillars_stores::paxos::*;
/// let paxos = System::of(3, Paxos::new);
/// let first = paxos.search().requests(1).goal("a decision", |nodes| nodes.answered() == 1).run();
/// let second = first.example().unwrap().search().requests(1).crashes(1).run();
/// assert!(second.holds() && second.covers(1, 1, 0));
/// ```
#[derive(Clone)]
pub struct StateSearch(Stages);

impl StateSearch {
    pub(crate) fn new(design: &Arc<Design>, before: Vec<Step>, fuzz: Option<Fuzz>) -> Self {
        Self(Stages { fuzz, ..Stages::new(design.clone(), before) })
    }

    /// Sets the most requests of all clients together. Each may go to any node that has clients.
    pub fn requests(mut self, most: usize) -> Self {
        self.0.bounds.get_or_insert_default().requests = most;
        self
    }

    /// Sets the most crashes of all nodes together. A node may crash between two handlers or before
    /// a sync, may lose any of its latest unsynced writes, and restarts at any later time or never.
    ///
    /// # Panics
    /// If the system assumes that nodes do not crash.
    #[track_caller]
    pub fn crashes(mut self, most: usize) -> Self {
        assert!(
            most == 0 || self.0.design.fuzzer.allows(FaultKind::Crash),
            "StateSearch::crashes: the system assumes that no node crashes; leave the crashes out, or \
             that assumption"
        );
        self.0.bounds.get_or_insert_default().crashes = most;
        self
    }

    /// Sets the most timers that fire, at all nodes together.
    pub fn timeouts(mut self, most: usize) -> Self {
        self.0.bounds.get_or_insert_default().timeouts = most;
        self
    }

    /// Sets the most steps of a run (default: no limit).
    pub fn depth(mut self, steps: usize) -> Self {
        self.0.depth = steps;
        self
    }

    /// Continues from only one of the states in which the nodes have the same fields. Such
    /// a *coarse* search reaches higher bounds and finds deeper bugs, but it proves nothing. Bounds
    /// that rise are searched coarsely when a complete search would be too large.
    pub fn coarse(mut self) -> Self {
        self.0.is_coarse = true;
        self
    }

    /// Leaves out the liveness guarantees. A tick then stands under the heading "safety only".
    pub fn safety_only(mut self) -> Self {
        self.0.is_safety_only = true;
        self
    }

    /// Does not continue from states for which the condition holds, such as those with a term above 2.
    pub fn prune(mut self, is_pruned: impl Fn(&States) -> bool + Send + Sync + 'static) -> Self {
        self.0.prunes.push(Arc::new(is_pruned));
        self
    }

    /// Ends the search at the first state for which the condition holds. `ModelCheck::example` is the
    /// run that leads there. This replaces the goal of the system, if that has one.
    pub fn goal(
        mut self,
        name: &str,
        is_reached: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        let is_reached = Arc::new(move |nodes: &States, _: &Ledger| is_reached(nodes));
        self.0.goal = Some(Goal { name: name.to_owned(), is_reached, sees_history: false });
        self
    }

    /// Sets the number of states after which the search stops (default: 10,000,000, or 1,000,000 in
    /// all if the bounds rise).
    ///
    /// # Panics
    /// If it is 0, or more than 1,000,000,000.
    #[track_caller]
    pub fn limit(mut self, states: usize) -> Self {
        within("StateSearch::limit", "number of states", states, 1, 1_000_000_000);
        self.0.states = Some(states);
        self
    }

    /// Sets the estimated memory at which the search stops, in megabytes (default: 2,000, or 500 if
    /// the bounds rise).
    ///
    /// # Panics
    /// If it is 0, or more than 16,000.
    #[track_caller]
    pub fn memory_limit(mut self, megabytes: usize) -> Self {
        within("StateSearch::memory_limit", "number of megabytes", megabytes, 1, 16_000);
        self.0.memory = Some(megabytes * 1_000_000);
        self
    }

    /// Sets the time after which the search stops, in seconds (default: none). The result then
    /// depends on the speed of the machine.
    ///
    /// # Panics
    /// If it is not a positive number.
    #[track_caller]
    pub fn time_limit(mut self, seconds: f64) -> Self {
        let seconds = positive("StateSearch::time_limit", "time", seconds);
        self.0.time = Duration::try_from_secs_f64(seconds).ok();
        self
    }

    /// Runs the search.
    ///
    /// # Panics
    /// If a handler reads a clock, or can choose in more than 10,000 ways.
    #[track_caller]
    pub fn run(&self) -> ModelCheck {
        match self.0.run() {
            Ok(check) => check,
            Err(why) => panic!("The system cannot be model checked: {why}"),
        }
    }
}

impl Replay {
    /// A search that continues from the end of this run, after its pending syncs, and with its
    /// partition healed. Its bounds count only what happens from there on.
    pub fn search(&self) -> StateSearch {
        StateSearch::new(&self.design, self.healed(), None)
    }
}
