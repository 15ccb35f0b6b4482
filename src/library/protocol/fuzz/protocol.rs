//! A protocol as the fuzzer sees it: something that the simulator can run. The type of the clients' object ends here, so
//! the fuzzer is compiled only once.

use crate::actor::Service;
use crate::cluster::{
    Asked, Broken, Kinds, LogChange, Outcome, Scenario, Schedule, SpaceTime, Watched, Workload,
    is_read, retention,
};
use crate::guarantees::{CHECKER, Consistency, Inconsistency, Undecided};
use crate::replay::{Step, World};
use crate::simulate::Simulation;
use pillars_history::consistency::{History, Printable, Retention};

pub(crate) trait Protocol: Sync {
    /// Carries out a scenario.
    fn run(&self, scenario: &Scenario) -> Observed;

    /// Carries out the steps of a schedule. Returns the run, its diagram if `is_drawn` is set, and the steps that did happen.
    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Observed, SpaceTime, Schedule);

    /// The steps of a schedule without their times.
    fn steps(&self, schedule: &Schedule) -> Vec<Step>;

    /// Whether a part of a run keeps to what the protocol assumes about the order of messages and timers.
    fn admits(&self, schedule: &Schedule) -> bool;
}

impl<O: Service> Protocol for Simulation<'_, O> {
    fn run(&self, scenario: &Scenario) -> Observed {
        Observed::of(Self::run(self, scenario, 0))
    }

    fn follow(&self, schedule: &Schedule, is_drawn: bool) -> (Observed, SpaceTime, Schedule) {
        let (outcome, drawn, taken) = Self::follow(self, schedule, is_drawn);
        (Observed::of(outcome), drawn, taken)
    }

    fn steps(&self, schedule: &Schedule) -> Vec<Step> {
        Self::steps(self, schedule)
    }

    fn admits(&self, schedule: &Schedule) -> bool {
        let assumed = &self.design.fuzzer;
        !assumed.is_ordered() && !assumed.timers_wait() || {
            let steps = Self::steps(self, schedule);
            let world = World::after(self.design, &steps, false);
            world.latest.early_timer.is_none()
                && (world.breach.is_some() || world.steps.len() == steps.len())
        }
    }
}

/// What the fuzzer knows about a system before it runs it.
pub(crate) struct Subject {
    /// The number of nodes in each role.
    pub roles: Vec<usize>,
    pub kinds: Kinds,
    /// Whether the object has conditional calls, and whether it may abort a call.
    pub has_conditions: bool,
    pub may_abort: bool,
    /// Whether the system lists the calls of its clients.
    pub has_menu: bool,
    /// Whether it has liveness guarantees of its own.
    pub owes: bool,
    /// What the consistency model cannot check for this object, as a clause.
    pub left_out: Option<&'static str>,
}

/// An [`Outcome`] without the type of its object.
pub(crate) struct Observed {
    pub history: Box<dyn AnyHistory>,
    pub asked: Vec<Asked>,
    pub settled: f64,
    pub messages: (u64, u64),
    pub steps: u64,
    pub broken: Option<Broken>,
    pub logs: Vec<LogChange>,
    pub watched: Watched,
}

impl Observed {
    fn of<O: Workload + 'static>(outcome: Outcome<O>) -> Self {
        let Outcome { history, asked, settled, messages, steps, broken, logs, watched, .. } =
            outcome;
        let history = Box::new(Typed::<O>(history));
        Self { history, asked, settled, messages, steps, broken, logs, watched }
    }
}

/// The questions about a history that only its object can answer. Operations are given by their index.
pub(crate) trait AnyHistory {
    fn operations(&self) -> Vec<Printable<'_>>;
    fn notes(&self) -> &[(f64, String)];
    fn is_read(&self, operation: usize) -> bool;
    /// Whether two operations have the same call, but different ends.
    fn differ(&self, one: usize, other: usize) -> bool;
    /// Whether a conditional call has had this result.
    fn has_condition(&self, has_succeeded: bool) -> bool;
    fn retention(&self, settled: f64, crashes: Option<&[f64]>) -> Retention;
    fn inconsistency(&self, model: Consistency) -> Result<Option<Inconsistency>, Undecided>;
    fn told(
        &self,
        found: &Inconsistency,
        client: &dyn Fn(usize) -> String,
        time: &dyn Fn(f64) -> String,
    ) -> String;
}

struct Typed<O: Workload>(History<O::Call, O::Reply>);

impl<O: Workload> AnyHistory for Typed<O> {
    fn operations(&self) -> Vec<Printable<'_>> {
        self.0.printable()
    }

    fn notes(&self) -> &[(f64, String)] {
        self.0.notes()
    }

    fn is_read(&self, operation: usize) -> bool {
        is_read::<O>(&self.0.operations()[operation].call)
    }

    fn differ(&self, one: usize, other: usize) -> bool {
        let (one, other) = (&self.0.operations()[one], &self.0.operations()[other]);
        one.call == other.call && one.end != other.end
    }

    fn has_condition(&self, has_succeeded: bool) -> bool {
        let mut replies = self.0.operations().iter().filter_map(|it| it.reply());
        replies.any(|reply| O::has_succeeded(reply) == Some(has_succeeded))
    }

    fn retention(&self, settled: f64, crashes: Option<&[f64]>) -> Retention {
        retention::<O>(&self.0, settled, crashes)
    }

    fn inconsistency(&self, model: Consistency) -> Result<Option<Inconsistency>, Undecided> {
        model.inconsistency::<O>(CHECKER, &self.0)
    }

    fn told(
        &self,
        found: &Inconsistency,
        client: &dyn Fn(usize) -> String,
        time: &dyn Fn(f64) -> String,
    ) -> String {
        found.told::<O>(&self.0, client, Some(time))
    }
}
