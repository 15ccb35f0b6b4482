//! A system as a protocol that the simulator can run.

mod account;
mod nodes;
mod observer;
mod syncs;

pub(crate) use nodes::simulate;
pub(crate) use observer::Observer;

use crate::actor::{Design, Service};
use crate::cluster::{Calls, Load, Menu, Outcome, Plan, Scenario, Schedule, SpaceTime};
use crate::replay::Step;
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

    /// Carries out the run with this number.
    pub(crate) fn run(&self, scenario: &Scenario, number: u64) -> Outcome<O> {
        self.carry_out(Plan::run(scenario, number, false), None).0
    }

    /// Carries out the run with this number, and draws it.
    pub(crate) fn trace(&self, scenario: &Scenario, number: u64) -> (Outcome<O>, SpaceTime) {
        let (outcome, drawn, _) = self.carry_out(Plan::run(scenario, number, true), None);
        (outcome, drawn)
    }

    /// Carries out the steps of a schedule. Returns the outcome, the diagram if `is_drawn` is set, and the steps that did
    /// happen.
    pub(crate) fn follow(
        &self,
        schedule: &Schedule,
        is_drawn: bool,
    ) -> (Outcome<O>, SpaceTime, Schedule) {
        let (outcome, drawn, taken) =
            self.carry_out(Plan::follow(schedule, is_drawn).unrecorded(), None);
        (outcome, drawn, taken.unwrap_or_else(|| schedule.clone()))
    }

    /// Records all steps of a run.
    pub(crate) fn record(&self, scenario: &Scenario, number: u64) -> Schedule {
        self.follow(&Schedule::unrecorded(scenario, number), false).2
    }
}
