//! The steps of a run, from which some can be left out, so that a failing run can be shrunk.

use super::scenario::Scenario;
use super::script::{Followed, Script, Whole, Written};
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// The steps of a run, or some of them, in their order. A step is a message that arrives, a timer
/// that fires, a client that sends a request or gives up, or a node that crashes or restarts.
///
/// [`Schedule::without`] leaves steps out: those messages are lost, those timers fire late or
/// never, and those clients send no request. The other steps keep their times and their random
/// numbers. An asynchronous network could behave in the same way, so a protocol that tolerates
/// every loss and delay is safe in every such part of a run.
///
/// A schedule is identified by its scenario (with the seed), the number of the run and the numbers
/// of its steps.
#[derive(Clone)]
pub struct Schedule {
    pub(crate) scenario: Scenario,
    pub(crate) run: u64,
    /// All steps of the run, or `None` if the run has not been recorded yet.
    all: Option<Arc<Whole>>,
    /// The indices of the steps that belong to the schedule.
    kept: Vec<u32>,
    /// Whether leaving out steps has made the network lose a message.
    pub(crate) has_gaps: bool,
}

impl Schedule {
    /// The schedule of a run whose steps are recorded when it is followed.
    pub(crate) fn unrecorded(scenario: &Scenario, run: u64) -> Self {
        Self { scenario: scenario.clone(), run, all: None, kept: vec![], has_gaps: false }
    }

    /// The number of steps in the schedule.
    pub fn len(&self) -> usize {
        self.kept.len()
    }

    /// The number of steps in the whole run from which the schedule was made.
    pub fn of_all(&self) -> usize {
        self.all.as_ref().map_or(0, |all| all.steps.len())
    }

    /// A schedule without the steps at these positions, which count from 0.
    ///
    /// # Panics
    /// If the schedule has fewer steps.
    #[track_caller]
    pub fn without(&self, places: Range<usize>) -> Self {
        assert!(
            places.start <= places.end && places.end <= self.len(),
            "Schedule::without: the schedule has {} steps, but {places:?} are to be left out",
            self.len()
        );
        let mut other = self.clone();
        other.kept.drain(places);
        other
    }

    /// The steps up to a time, in milliseconds.
    pub(crate) fn until(&self, time: f64) -> Self {
        let is_early = |step: &u32| {
            self.all.as_ref().is_some_and(|all| all.steps[*step as usize].time <= time)
        };
        self.without(self.kept.partition_point(is_early)..self.len())
    }

    pub(crate) fn script(&self) -> Script {
        match &self.all {
            None => Script::Writes(Written::default()),
            Some(all) => Script::Follows(Followed::new(all.clone(), self.kept.clone())),
        }
    }

    /// The schedule of the steps that really happened in the run with this script.
    pub(crate) fn taken(&self, script: Script) -> Self {
        let (all, kept, has_gaps) = match script {
            Script::Writes(written) => {
                let kept = (0..written.steps.len() as u32).collect();
                (Some(Arc::new(written.into())), kept, false)
            }
            Script::Follows(Followed { taken, has_gaps, .. }) => {
                (self.all.clone(), taken, has_gaps)
            }
        };
        Self { scenario: self.scenario.clone(), run: self.run, all, kept, has_gaps }
    }
}

/// Written as "17 of the 420 steps of run 0 of seed 3".
impl fmt::Debug for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let (steps, all) = (self.len(), self.of_all());
        write!(f, "{steps} of the {all} steps of run {} of seed {}", self.run, self.scenario.seed)
    }
}
