//! A system whose invariants are checked less often once a simulated run has become very long.
//!
//! An invariant often reads a whole log, so checking it after every step takes time in proportion to the square of a run's
//! length. A bug that causes a storm of retries makes runs of 500,000 steps, and each of those would take minutes. Thinning
//! only hastens a failure: before a system passes, its long runs are repeated with a check after every step.

use super::protocol::{Observed, Protocol};
use crate::actor::{Condition, Design};
use crate::cluster::{Scenario, Schedule, SpaceTime};
use crate::replay::Step;
use pillars_core::sim::replicate::in_parallel;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};

/// The invariants are checked after each of the first `DENSE` steps of a run, and then once in `STRIDE` steps. The stride is
/// a prime, so that the checks do not keep meeting the same phase of a periodic protocol.
const DENSE: usize = 20_000;
const STRIDE: usize = 101;

/// Makes the simulation of a system, for the type of its object.
pub(crate) type Simulated = fn(&Arc<Design>) -> Box<dyn Protocol + '_>;

pub(crate) struct Thinned<'a> {
    design: &'a Arc<Design>,
    simulated: Simulated,
    /// The number of steps at the start of a run after each of which the invariants are checked.
    dense: usize,
    /// The scenario of each run in which a check was left out.
    long_runs: Mutex<Vec<Scenario>>,
}

impl<'a> Thinned<'a> {
    pub const fn of(design: &'a Arc<Design>, simulated: Simulated) -> Self {
        Self { design, simulated, dense: DENSE, long_runs: Mutex::new(vec![]) }
    }

    /// The same system with a check after every step.
    pub fn in_full(&self) -> Self {
        Self { dense: usize::MAX, ..Self::of(self.design, self.simulated) }
    }

    /// Repeats the long runs so far with a check after every step, and returns whether one of them breaks an invariant.
    pub fn has_missed(&self) -> bool {
        let runs = self.long_runs.lock().unwrap_or_else(PoisonError::into_inner);
        let is_broken = |at: usize| (self.simulated)(self.design).run(&runs[at]).broken.is_some();
        in_parallel(runs.len(), is_broken).contains(&true)
    }

    /// Gives `run` a simulation for one run. Returns its result, and whether a check was left out.
    fn once<T>(&self, run: impl FnOnce(&dyn Protocol) -> T) -> (T, bool) {
        let (mut design, mut counters) = (Design::clone(self.design), vec![]);
        for (_, holds) in &mut design.invariants {
            let steps = Arc::new(AtomicUsize::new(0));
            *holds = thinned(holds.clone(), self.dense, steps.clone());
            counters.push(steps);
        }
        let result = run(&*(self.simulated)(&Arc::new(design)));
        (result, counters.iter().any(|steps| steps.load(Relaxed) > self.dense))
    }
}

fn thinned(holds: Condition, dense: usize, steps: Arc<AtomicUsize>) -> Condition {
    Arc::new(move |states| {
        let step = steps.fetch_add(1, Relaxed);
        let is_due = step < dense || step.is_multiple_of(STRIDE);
        !is_due || holds(states)
    })
}

impl Protocol for Thinned<'_> {
    fn run(&self, scenario: &Scenario) -> Observed {
        let (outcome, is_long) = self.once(|protocol| protocol.run(scenario));
        if is_long {
            self.long_runs.lock().unwrap_or_else(PoisonError::into_inner).push(scenario.clone());
        }
        outcome
    }

    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Observed, SpaceTime, Schedule) {
        self.once(|protocol| protocol.follow(schedule, is_drawn)).0
    }

    fn steps(&self, schedule: &Schedule) -> Vec<Step> {
        self.once(|protocol| protocol.steps(schedule)).0
    }

    fn admits(&self, schedule: &Schedule) -> bool {
        (self.simulated)(self.design).admits(schedule)
    }
}
