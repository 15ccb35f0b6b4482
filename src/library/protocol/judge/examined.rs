//! What the judge of the labs needs of a system.

use super::independence::Lives;
use super::usage::Usage;
use crate::actor::{Design, EVERY_CALL, Policy, Service, Value};
use crate::cluster::{Asking, Calls, Load, Outcome, Plan, Scenario, Schedule};
use crate::guarantees::Consistency;
use crate::replay::{Replay, Starved, Walks};
use crate::simulate::{Observer, Simulation, simulate};
use crate::system::System;
use pillars_core::sim::Rng;
use std::sync::Arc;

pub(crate) struct Walking<'a> {
    pub seed: u64,
    pub crashes: bool,
    /// Whether a run that violates a guarantee is shortened.
    pub shortens: bool,
    /// It is called now and then.
    pub progress: &'a (dyn Fn() + Sync),
}

impl<O: Service> System<O> {
    /// The system under the judge's policy, by which every call must be answered.
    pub(crate) fn judged_by(mut self, policy: Policy) -> Self {
        let design = Arc::make_mut(&mut self.design);
        (design.policy, design.answers_every_call) = (policy, true);
        self
    }

    pub(crate) fn model(&self) -> Consistency {
        self.design.fuzzer.consistency
    }

    pub(crate) fn name(&self, node: usize) -> String {
        self.design.roles.name(node)
    }

    /// Walks with these calls for so many steps. Returns the number of walks, and a run that breaks a promise.
    pub(crate) fn walk(
        &self,
        load: &Load<O::Call>,
        steps: usize,
        how: Walking,
    ) -> (usize, Option<Replay>) {
        let call = |number: usize, random: &mut Rng| {
            Some(Value::new((load.next)(
                Asking { client: 0, own: number, number, reads: 0.3 },
                random,
            )))
        };
        let Walking { seed, crashes, shortens, progress } = how;
        let walked = Walks { design: &self.design, call: &call, crashes, shortens }
            .run(seed, steps, progress);
        (walked.count, walked.found)
    }

    /// The system on the simulator, with these calls.
    pub(crate) fn under(&self, load: Load<O::Call>) -> Simulation<'_, O> {
        Simulation { design: &self.design, load: Some(load), menu: None }
    }
}

/// Whether calls must be answered after any faults that leave a majority up. With a view service or several groups, that
/// also depends on the times of the faults and on the keys.
fn always_recovers(design: &Design) -> bool {
    design.roles.0.len() == 2
}

impl<O: Service> Simulation<'_, O> {
    /// The run of a schedule without its times, or `None` if it has more than `most` steps.
    pub(crate) fn replay(&self, schedule: &Schedule, most: usize) -> Option<Replay> {
        let steps = self.steps(schedule);
        (steps.len() <= most).then(|| Replay::of(self.design, &steps))
    }

    /// The same for a schedule that leaves a call unanswered. It ends with how the run goes on for ever, if its faults
    /// are over. It is shrunk if the system `always_recovers`.
    pub(crate) fn starved(
        &self,
        schedule: &Schedule,
        loses: bool,
        most: usize,
        progress: &dyn Fn(),
    ) -> Option<Replay> {
        let steps = Some(self.steps(schedule)).filter(|steps| steps.len() <= most)?;
        let starved =
            |loses| Starved { design: self.design, property: EVERY_CALL, loses, requests: vec![] };
        // A run that needs no loss is simpler, and fits an earlier stage.
        let short = || {
            [false, true]
                .into_iter()
                .filter(|it| *it <= loses)
                .find_map(|it| starved(it).shortest(&steps, 0, progress))
        };
        let short = always_recovers(self.design).then(short).flatten();
        Some(Replay::of(
            self.design,
            &short.or_else(|| starved(loses).whole(&steps)).unwrap_or(steps),
        ))
    }

    /// Carries out the first run of a scenario, and measures it.
    pub(crate) fn measured(&self, scenario: &Scenario) -> (Outcome<O>, Usage) {
        let mut usage = Usage::new(self.design.roles.nodes());
        (self.observed(scenario, &mut usage), usage)
    }

    /// The name of a node that depends, in the first run of a scenario, on more than its own state and events.
    pub(crate) fn dependent(&self, scenario: &Scenario) -> Option<String> {
        let mut lives = Lives::default();
        self.observed(scenario, &mut lives);
        lives.dependent(self.design)
    }

    fn observed(&self, scenario: &Scenario, observer: &mut dyn Observer) -> Outcome<O> {
        let (mut calls, plan) = (Calls::of(self.load.clone()), Plan::run(scenario, 0, false));
        simulate(self.design, plan, &mut calls, None, Some(observer)).with(calls).0
    }
}
