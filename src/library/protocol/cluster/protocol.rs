//! A protocol as the fuzzer sees it: something that the simulator can run.

use super::outcome::Outcome;
use super::scenario::Scenario;
use super::schedule::Schedule;
use super::trace::SpaceTime;
use super::workload::Workload;

/// A protocol that offers an object of the type `O`.
pub(crate) trait Protocol<O: Workload>: Sync {
    /// Carries out the run with this number.
    fn run(&self, scenario: &Scenario, number: u64) -> Outcome<O>;

    /// Carries out the run with this number, and draws it.
    fn trace(&self, scenario: &Scenario, number: u64) -> (Outcome<O>, SpaceTime);

    /// Carries out the steps of a schedule. Returns the outcome, the diagram if `is_drawn` is set, and the steps that did
    /// happen.
    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Outcome<O>, SpaceTime, Schedule);

    /// Whether the protocol has promises of progress of its own.
    fn owes(&self) -> bool {
        false
    }

    /// Whether the protocol lists the calls of its clients.
    fn has_menu(&self) -> bool {
        false
    }

    /// Whether a part of a run keeps to what the protocol assumes about the order of messages and timers.
    fn admits(&self, _schedule: &Schedule) -> bool {
        true
    }

    /// Records all steps of a run.
    fn record(&self, scenario: &Scenario, number: u64) -> Schedule {
        self.follow(&Schedule::unrecorded(scenario, number), false).2
    }
}
