//! A system as a protocol that the simulator can run.

mod account;
mod nodes;
mod observer;
mod syncs;

pub(crate) use nodes::simulate;
pub(crate) use observer::Observer;

use crate::actor::{Design, Service};
use crate::cluster::{Calls, Load, Menu, Outcome, Plan, Protocol, Scenario, Schedule, SpaceTime};
use crate::replay::{Step, World};
use std::sync::Arc;

pub(crate) struct Simulation<'a, O: Service> {
    pub(crate) design: &'a Arc<Design>,
    pub(crate) load: Option<Load<O::Call>>,
    pub(crate) menu: Option<Menu<O::Call>>,
}

impl<'a, O: Service> Simulation<'a, O> {
    pub(crate) const fn of(design: &'a Arc<Design>) -> Self {
        Self { design, load: None, menu: None }
    }

    /// With the calls that the system lists.
    pub(crate) fn checked(design: &'a Arc<Design>) -> Self {
        let menu = design.menu.clone().map(|menu| -> Menu<O::Call> {
            Arc::new(move |number| menu(number).iter().map(|call| call.expect()).collect())
        });
        Self { menu, ..Self::of(design) }
    }

    /// The steps of a schedule without their times.
    pub(crate) fn steps(&self, schedule: &Schedule) -> Vec<Step> {
        let mut steps = vec![];
        self.carry_out(Plan::follow(schedule, false), Some(&mut steps));
        steps
    }

    fn carry_out(
        &self,
        plan: Plan,
        steps: Option<&mut Vec<Step>>,
    ) -> (Outcome<O>, SpaceTime, Option<Schedule>) {
        let mut calls = Calls::<O>::of(self.load.clone()).listed(self.menu.clone());
        simulate(self.design, plan, &mut calls, steps, None).with(calls)
    }
}

impl<O: Service> Protocol<O> for Simulation<'_, O> {
    fn has_menu(&self) -> bool {
        self.menu.is_some()
    }

    fn owes(&self) -> bool {
        self.design.states_progress()
    }

    fn admits(&self, schedule: &Schedule) -> bool {
        let assumed = &self.design.fuzzer;
        !assumed.is_ordered() && !assumed.timers_wait() || {
            let steps = self.steps(schedule);
            let world = World::after(self.design, &steps, false);
            world.latest.early_timer.is_none()
                && (world.breach.is_some() || world.steps.len() == steps.len())
        }
    }

    fn run(&self, scenario: &Scenario, number: u64) -> Outcome<O> {
        self.carry_out(Plan::run(scenario, number, false), None).0
    }

    fn trace(&self, scenario: &Scenario, number: u64) -> (Outcome<O>, SpaceTime) {
        let (outcome, drawn, _) = self.carry_out(Plan::run(scenario, number, true), None);
        (outcome, drawn)
    }

    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Outcome<O>, SpaceTime, Schedule) {
        let (outcome, drawn, taken) =
            self.carry_out(Plan::follow(schedule, is_drawn).unrecorded(), None);
        (outcome, drawn, taken.unwrap_or_else(|| schedule.clone()))
    }
}
