//! How long competing proposers take to decide.

use super::single::{Ballot, Paxos};
use pillars_core::checks::several;
use pillars_core::sim::{Estimate, replicate};
use pillars_tools::cluster::Scenario;
use pillars_tools::encoding::as_other;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// How the first decision of a run was reached; see [`duels`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Decision {
    /// The time from the first ballot until a proposer knew the decision, in milliseconds.
    pub time: f64,
    /// The number of ballots that all proposers had begun by then.
    pub ballots: u64,
    /// The number of messages between nodes until then.
    pub messages: u64,
    /// The ballot in which the value was decided: a counter and the number of the proposer.
    pub ballot: Ballot,
}

/// The result of [`duels`]: the first decision of each run, or `None` for a run that decided
/// nothing before it ended.
#[derive(Clone, Debug, PartialEq)]
pub struct Duels(pub Vec<Option<Decision>>);

/// Simulates `runs` runs of a scenario with single-decree Paxos, and measures how the first
/// decision of each run was reached. `replica` creates the replica for each node, such as
/// `Paxos::new`.
///
/// With several clients the proposers compete: each new ballot can interrupt an older one.
///
/// # Panics
/// If there are fewer than 2 runs.
///
/// ```
/// # use pillars_core::sim::Distribution;
/// # use pillars_tools::cluster::Scenario;
/// # use pillars_truth::paxos::*;
/// let five = Scenario::nodes(5).latency(Distribution::deterministic(2.0));
/// // A single proposer decides after two round trips.
/// let alone = duels(&five.clone().clients(1), Paxos::new, 10);
/// assert!((alone.time().mean - 8.0).abs() < 1e-9);
/// // Five proposers interrupt each other and need more ballots.
/// assert!(duels(&five, Paxos::new, 10).ballots().mean > 1.0);
/// ```
#[track_caller]
pub fn duels(scenario: &Scenario, replica: impl Fn(usize) -> Paxos + Sync, runs: usize) -> Duels {
    several("duels", runs);
    Duels(replicate(runs, |run| {
        let sheet = Sheet::default();
        scenario.run(|node| replica(node).on(sheet.clone()), run);
        sheet.write().decision
    }))
}

impl Duels {
    /// Returns the share of runs that reached a decision, from 0 to 1.
    pub fn decided(&self) -> Estimate {
        let decided = self.0.iter().map(|run| f64::from(u8::from(run.is_some())));
        Estimate::of(&decided.collect::<Vec<_>>()).with_bound(1.0)
    }

    /// Returns the mean time from the first ballot to the decision, in milliseconds. Runs without a
    /// decision are left out.
    ///
    /// # Panics
    /// If fewer than 2 runs reached a decision.
    ///
    /// ```
    /// # use pillars_core::sim::Distribution;
    /// # use pillars_tools::cluster::Scenario;
    /// # use pillars_truth::paxos::*;
    /// let alone = Scenario::nodes(3).clients(1).latency(Distribution::deterministic(5.0));
    /// assert!((duels(&alone, Paxos::new, 10).time().mean - 20.0).abs() < 1e-9); // two round trips
    /// ```
    #[track_caller]
    pub fn time(&self) -> Estimate {
        self.over("Duels::time", |decision| decision.time)
    }

    /// Returns the mean number of ballots until the decision. Runs without a decision are left out.
    ///
    /// # Panics
    /// If fewer than 2 runs reached a decision.
    #[track_caller]
    pub fn ballots(&self) -> Estimate {
        self.over("Duels::ballots", |decision| decision.ballots as f64)
    }

    /// Returns the mean number of messages between nodes until the decision. Runs without a
    /// decision are left out.
    ///
    /// # Panics
    /// If fewer than 2 runs reached a decision.
    #[track_caller]
    pub fn messages(&self) -> Estimate {
        self.over("Duels::messages", |decision| decision.messages as f64)
    }

    #[track_caller]
    fn over(&self, place: &str, measure: impl Fn(&Decision) -> f64) -> Estimate {
        let values: Vec<f64> = self.0.iter().flatten().map(measure).collect();
        assert!(
            values.len() >= 2,
            "{place}: only {} of {} runs reached a decision, but a mean needs 2; let proposers back \
             off, or simulate for longer with Scenario::until",
            values.len(),
            self.0.len()
        );
        Estimate::of(&values)
    }
}

/// A shared record in which the replicas of a run count ballots and messages. The protocol never
/// reads it.
#[derive(Clone, Debug, Default)]
pub(super) struct Sheet(Arc<Mutex<Counts>>);

// The record is no part of the protocol's state.
as_other! { Sheet, (), |_it| (), |_it| Some(Self::default()); }

#[derive(Debug, Default)]
struct Counts {
    begun: Option<f64>,
    ballots: u64,
    messages: u64,
    decision: Option<Decision>,
}

impl Sheet {
    fn write(&self) -> MutexGuard<'_, Counts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn sends(&self, count: u64) {
        self.write().messages += count;
    }

    pub fn begins(&self, now: f64) {
        let mut counts = self.write();
        counts.begun.get_or_insert(now);
        counts.ballots += 1;
    }

    pub fn decides(&self, now: f64, ballot: Ballot) {
        let mut counts = self.write();
        let Counts { ballots, messages, .. } = *counts;
        let time = now - counts.begun.unwrap_or(now);
        counts.decision.get_or_insert(Decision { time, ballots, messages, ballot });
    }
}
