//! One run of a system for the search for an outage. It is not checked for linearizability, it sees the replies that
//! come too late for their clients, and it survives the limits of the simulator.

use super::System;
use super::timer_use::{self, TimerUses};
use crate::actor::{Event, Monitor, Node, Output, Service, Surroundings, Timer};
use crate::cluster::{Calls, FLOODS, FaultKind, Plan, Scenario, caught};
use crate::simulate::{Observer, simulate};
use pillars_core::number::grouped;
use pillars_core::traffic::{MOST_ATTEMPTS, Traffic};
use std::panic::resume_unwind;
use std::sync::Arc;

/// The attempts after which a run under load is given up. The simulator's own limit would print the message of a panic.
const ATTEMPTS: usize = MOST_ATTEMPTS - 10_000;

/// What was observed in a run.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Probe {
    /// The requests and the queues. It is empty if the run has stopped early.
    pub traffic: Traffic,
    /// The number of each attempt that got a reply, and the time of that reply, even if its client had given up.
    pub replies: Vec<(usize, f64)>,
    /// The steps of each node.
    pub steps: Vec<u64>,
    /// The longest delay of a timer, or 0.
    pub longest_timer: f64,
    /// What the nodes have done with their timers.
    pub timers: TimerUses,
    /// The time of the last step.
    pub reached: f64,
    /// Why the run has stopped early, if it has.
    pub stop: Option<Stop>,
}

/// Why a run has stopped before its end.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Stop {
    /// The property that the run breaks, or `None` if the run has reached a limit of the simulator.
    pub property: Option<&'static str>,
    /// What has happened, in words.
    pub what: String,
}

impl Stop {
    fn of(property: &'static str, what: String) -> Self {
        // The simulator's limits panic with a text that names the scenario.
        let is_limit = property == FLOODS || what.contains("Scenario: ");
        Self { property: (!is_limit).then_some(property), what }
    }
}

struct Prober<'a> {
    scenario: &'a Scenario,
    probe: Probe,
    /// The timer that the running step handles.
    fired: Option<Timer>,
}

impl Observer for Prober<'_> {
    fn before(&mut self, _: usize, node: &Node, event: &Event) {
        if let Event::Timer(name) = event {
            self.fired = node.timer(*name).cloned();
        }
        let is_too_many =
            matches!(event, Event::Request(request, _) if request.number() > ATTEMPTS);
        if is_too_many && self.scenario.can_flood() {
            let what = format!("Scenario: a run may have {} attempts", grouped(MOST_ATTEMPTS));
            resume_unwind(Box::new(what));
        }
    }

    fn after(&mut self, number: usize, node: &Node, around: &Surroundings, outputs: &[Output]) {
        let probe = &mut self.probe;
        probe.steps[number] += 1;
        probe.reached = self.scenario.true_time(number, around.now);
        if let Some(timer) = self.fired.take() {
            timer_use::fires(&mut probe.timers, node, &timer, probe.reached);
        }
        for output in outputs {
            match output {
                Output::Reply(request, _) => probe.replies.push((request.number(), probe.reached)),
                Output::Timer(name, delay) => {
                    probe.longest_timer = probe.longest_timer.max(*delay);
                    if let Some(timer) = node.timers.iter().rfind(|it| it.name == *name) {
                        timer_use::is_set(&mut probe.timers, node, timer, probe.reached);
                    }
                }
                _ => {}
            }
        }
    }

    fn ends(&mut self, nodes: &[Node]) {
        let true_time = |node, clock| self.scenario.true_time(node, clock);
        timer_use::close(&mut self.probe.timers, nodes, self.probe.reached, true_time);
    }
}

impl<O> System<O> {
    /// Whether the system's assumptions allow a kind of fault.
    #[doc(hidden)]
    pub fn allows(&self, kind: FaultKind) -> bool {
        self.design.fuzzer.allows(kind)
    }

    /// The most nodes that are down at once, if the system assumes a limit.
    #[doc(hidden)]
    pub fn most_down(&self) -> Option<usize> {
        self.design.fuzzer.most_down
    }
}

impl<O: Service> System<O> {
    /// The system that the search runs. The search does not judge correctness, so it spares the actors' own properties.
    #[doc(hidden)]
    pub fn for_probing(&self) -> Self {
        let mut system = self.clone();
        Arc::make_mut(&mut system.design).monitor = Monitor::default();
        system
    }

    /// Carries out run 0 of a scenario that has the system's number of nodes, in at most so many steps.
    #[doc(hidden)]
    #[inline(never)]
    pub fn probe(&self, scenario: &Scenario, steps: u64) -> Probe {
        let design = &self.design;
        let scenario =
            scenario.clone().roles(design.roles.sizes()).listing(self.lists_calls).packing();
        let scenario = scenario.ordered(design.fuzzer.is_ordered()).without_ending(steps);
        let scenario = scenario.caught().unwatched();
        if scenario.troubled().is_none() {
            scenario.check_use::<O>();
        }

        let probe = Probe { steps: vec![0; design.roles.nodes()], ..Probe::default() };
        let mut prober = Prober { scenario: &scenario, probe, fired: None };
        let outcome = caught(|| {
            let plan = Plan::run(&scenario, 0, false);
            let mut calls = Calls::<O>::new().listed(self.simulation().menu);
            simulate(design, plan, &mut calls, None, Some(&mut prober)).with(calls).0
        });

        let stop = match outcome {
            Err((property, what)) => Stop::of(property, what),
            Ok(mut outcome) => match outcome.broken.take() {
                Some(broken) => Stop::of(broken.property, broken.what),
                None => return Probe { traffic: outcome.traffic(), ..prober.probe },
            },
        };
        Probe { stop: Some(stop), ..prober.probe }
    }
}
