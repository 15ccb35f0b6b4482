//! The methods that run a protocol in a scenario or along a schedule.

use super::outcome::Outcome;
use super::replica::Replica;
use super::results::ScenarioResults;
use super::scenario::Scenario;
use super::schedule::Schedule;
use super::spacetime::SpaceTime;
use pillars_core::checks::several;

impl Scenario {
    /// Carries out one run, and records it as a space-time diagram. `replica(k)` makes the replica
    /// of node k, and `run` is the number of the run. If the run violates a safety property, the
    /// diagram ends there and marks the event.
    pub fn trace<R: Replica>(
        &self,
        replica: impl Fn(usize) -> R,
        run: u64,
    ) -> (Outcome<R::Object>, SpaceTime) {
        self.check_use::<R::Object>();
        self.check_without_disks();
        R::trace(self, &replica, run)
    }

    /// Carries out one run. `replica(k)` makes the replica of node k, and `run` is the number of
    /// the run: each has its own random numbers.
    pub fn run<R: Replica>(&self, replica: impl Fn(usize) -> R, run: u64) -> Outcome<R::Object> {
        self.check_use::<R::Object>();
        self.check_without_disks();
        R::run(self, &replica, run)
    }

    /// Carries out `runs` runs with different random numbers, and checks and measures them.
    /// `replica(k)` makes the replica of node k.
    ///
    /// It is short for `System::of(3, Raft::new).simulate(&scenario, trials)` with the scenario's seed.
    ///
    /// # Panics
    /// If there are fewer than 2 runs.
    #[track_caller]
    pub fn survey<R: Replica>(
        &self,
        replica: impl Fn(usize) -> R + Sync,
        runs: usize,
    ) -> ScenarioResults<R::Object> {
        several("Scenario::survey", runs);
        self.check_without_disks();
        ScenarioResults::of(self, R::runs(&self.clone().packing(), &replica, runs))
    }
}

impl Schedule {
    /// Records all steps of one run. `replica(k)` makes the replica of node k, and `run` is the
    /// number of the run.
    pub fn of<R: Replica>(scenario: &Scenario, replica: impl Fn(usize) -> R, run: u64) -> Self {
        let unwritten = Self::unrecorded(scenario, run);
        R::follow(&unwritten, &replica, false).2
    }

    /// Runs only the steps of the schedule. A step that depends on one that was left out does not
    /// happen.
    pub fn run<R: Replica>(&self, replica: impl Fn(usize) -> R) -> Outcome<R::Object> {
        R::follow(self, &replica, false).0
    }

    /// Runs only the steps of the schedule, and records the run as a space-time diagram.
    pub fn trace<R: Replica>(
        &self,
        replica: impl Fn(usize) -> R,
    ) -> (Outcome<R::Object>, SpaceTime) {
        let (outcome, drawn, _) = R::follow(self, &replica, true);
        (outcome, drawn)
    }
}
