//! A system whose invariants are checked less often once a simulated run has become very long.
//!
//! An invariant often reads a whole log, so checking it after every step takes time in proportion to the square of a run's
//! length. A bug that causes a storm of retries makes runs of 500,000 steps, and each of those would take minutes. Thinning
//! only hastens a failure: before a system passes, its long runs are repeated with a check after every step.

use crate::actor::{Condition, Design, Service};
use crate::cluster::{Outcome, Protocol, Scenario, Schedule, SpaceTime};
use crate::replay::Step;
use crate::simulate::Simulation;
use pillars_core::sim::replicate::in_parallel;
use std::marker::PhantomData;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};

/// The invariants are checked after each of the first `DENSE` steps of a run, and then once in `STRIDE` steps. The stride is
/// a prime, so that the checks do not keep meeting the same phase of a periodic protocol.
const DENSE: usize = 20_000;
const STRIDE: usize = 101;

pub(crate) struct Thinned<'a, O> {
    design: &'a Arc<Design>,
    /// The number of steps at the start of a run after each of which the invariants are checked.
    dense: usize,
    /// The scenario and the number of each run in which a check was left out.
    long_runs: Mutex<Vec<(Scenario, u64)>>,
    object: PhantomData<fn() -> O>,
}

impl<'a, O: Service> Thinned<'a, O> {
    pub const fn of(design: &'a Arc<Design>) -> Self {
        Self { design, dense: DENSE, long_runs: Mutex::new(vec![]), object: PhantomData }
    }

    /// The same system with a check after every step.
    pub fn in_full(design: &'a Arc<Design>) -> Self {
        Self { dense: usize::MAX, ..Self::of(design) }
    }

    /// Repeats the long runs so far with a check after every step, and returns whether one of them breaks an invariant.
    pub fn has_missed(&self) -> bool {
        let runs = self.long_runs.lock().unwrap_or_else(PoisonError::into_inner);
        let is_broken = |at: usize| {
            let (scenario, number) = &runs[at];
            Simulation::<O>::checked(self.design).run(scenario, *number).broken.is_some()
        };
        in_parallel(runs.len(), is_broken).contains(&true)
    }

    /// The steps of a schedule without their times.
    pub fn steps(&self, schedule: &Schedule) -> Vec<Step> {
        self.once(|simulation| simulation.steps(schedule)).0
    }

    /// Gives `run` a simulation for one run. Returns its result, and whether a check was left out.
    fn once<T>(&self, run: impl FnOnce(&Simulation<O>) -> T) -> (T, bool) {
        let (mut design, mut counters) = (Design::clone(self.design), vec![]);
        for (_, holds) in &mut design.invariants {
            let steps = Arc::new(AtomicUsize::new(0));
            *holds = thinned(holds.clone(), self.dense, steps.clone());
            counters.push(steps);
        }
        let result = run(&Simulation::checked(&Arc::new(design)));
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

impl<O: Service> Protocol<O> for Thinned<'_, O> {
    fn run(&self, scenario: &Scenario, number: u64) -> Outcome<O> {
        let (outcome, is_long) = self.once(|simulation| simulation.run(scenario, number));
        if is_long {
            let mut runs = self.long_runs.lock().unwrap_or_else(PoisonError::into_inner);
            runs.push((scenario.clone(), number));
        }
        outcome
    }

    fn trace(&self, scenario: &Scenario, number: u64) -> (Outcome<O>, SpaceTime) {
        self.once(|simulation| simulation.trace(scenario, number)).0
    }

    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Outcome<O>, SpaceTime, Schedule) {
        self.once(|simulation| simulation.follow(schedule, is_drawn)).0
    }

    fn owes(&self) -> bool {
        Simulation::<O>::checked(self.design).owes()
    }

    fn has_menu(&self) -> bool {
        Simulation::<O>::checked(self.design).has_menu()
    }

    fn admits(&self, schedule: &Schedule) -> bool {
        Simulation::<O>::checked(self.design).admits(schedule)
    }
}
