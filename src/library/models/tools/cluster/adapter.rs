//! The adapter through which the simulator runs a [`Replica`].

use super::clients::{Calls, Clients};
use super::logs::{LogEntry, Logs};
use super::messages::Messages;
use super::nodes::{Input, Nodes, Turn};
use super::outcome::Outcome;
use super::property::Property;
use super::protocol::Protocol;
use super::replica::{Outbox, Replica, Request};
use super::run::{Plan, carry_out};
use super::scenario::Scenario;
use super::schedule::Schedule;
use super::setting::Setting;
use super::spacetime::SpaceTime;
use pillars_core::sim::{Rng, replicate};
use std::mem::swap;

struct Replicas<'a, R: Replica> {
    make: &'a dyn Fn(usize) -> R,
    replicas: Vec<R>,
    messages: Messages<R::Message>,
    out: Outbox<R>,
    calls: Calls<R::Object>,
    properties: Vec<Box<dyn Property<R>>>,
}

impl<R: Replica> Logs for Replicas<'_, R> {
    fn log(&self, node: usize) -> (usize, Vec<LogEntry>) {
        (self.replicas[node].compacted(), self.replicas[node].entries())
    }
}

impl<R: Replica> Nodes for Replicas<'_, R> {
    fn check(&self, setting: Setting) {
        self.replicas.iter().for_each(|replica| replica.check(setting));
    }

    fn step(&mut self, input: Input, turn: &mut Turn) {
        let (replica, out) = (&mut self.replicas[turn.node], &mut self.out);
        (out.node, out.now, out.time) = (turn.node, turn.now, turn.time);
        out.expired = turn.expired;
        swap(&mut out.random, &mut turn.random);
        match input {
            Input::Start => replica.start(out),
            Input::Restart { lost_disk: false } => replica.restart(out),
            Input::Restart { lost_disk: true } => {
                *replica = (self.make)(turn.node);
                replica.start(out);
            }
            Input::Message { from, message } => {
                if let Some(message) = self.messages.take(message) {
                    replica.message(from, message, out);
                }
            }
            Input::Timer(name) => replica.timer(name, out),
            Input::Request(number) => replica.call(Request(number), self.calls.call(number), out),
        }
        swap(&mut out.random, &mut turn.random);
        // Cells compile this function without optimisation, where even an empty drain is slow.
        if !out.sends.is_empty() {
            for (to, message) in out.sends.drain(..) {
                turn.sends.push((to, self.messages.keep(message)));
            }
        }
        if !out.replies.is_empty() {
            for (Request(number), reply) in out.replies.drain(..) {
                turn.replies.push(number);
                self.calls.replies.push_back(reply);
            }
        }
        take_timers_and_refusals(turn, &mut out.timers, &mut out.refusals);
    }

    fn copies(&mut self, message: u32, copies: u32) {
        self.messages.copies(message, copies);
    }

    fn lose(&mut self, message: u32) {
        self.messages.take(message);
    }

    fn message(&self, message: u32) -> String {
        self.messages.get(message).map(|it| format!("{it:?}")).unwrap_or_default()
    }

    fn kind(&self, message: u32) -> u64 {
        self.messages.kind(message)
    }

    fn label(&self, node: usize) -> String {
        self.replicas[node].label()
    }

    fn message_label(&self, _node: usize, message: u32) -> String {
        self.messages.get(message).map(R::message_label).unwrap_or_default()
    }

    fn violation(&mut self, node: usize) -> Option<(&'static str, String)> {
        if self.properties.is_empty() {
            return None;
        }
        for property in &mut self.properties {
            if let Err(what) = property.check(node, &self.replicas) {
                return Some((property.name(), what));
            }
        }
        None
    }

    fn clients(&mut self) -> &mut dyn Clients {
        &mut self.calls
    }
}

fn take_timers_and_refusals(
    turn: &mut Turn,
    timers: &mut Vec<(f64, u64)>,
    refusals: &mut Vec<Request>,
) {
    turn.timers.append(timers);
    turn.refusals.extend(refusals.drain(..).map(Request::number));
}

fn carried_out<R: Replica>(
    plan: Plan,
    make: &dyn Fn(usize) -> R,
) -> (Outcome<R::Object>, SpaceTime, Option<Schedule>) {
    let Scenario { nodes, is_watched, .. } = *plan.scenario;
    let mut replicas = Replicas {
        make,
        replicas: (0..nodes).map(make).collect(),
        messages: Messages::new(),
        // Each step exchanges this generator for that of the run.
        out: Outbox::new(nodes, Rng::new(0, 0, "")),
        calls: Calls::new(),
        properties: if is_watched { R::properties(nodes) } else { vec![] },
    };
    carry_out(plan, &mut replicas).with(replicas.calls)
}

#[doc(hidden)]
pub fn several<R: Replica>(
    scenario: &Scenario,
    replica: &(dyn Fn(usize) -> R + Sync),
    runs: usize,
) -> Vec<Outcome<R::Object>> {
    replicate(runs, |number| run(scenario, replica, number))
}

#[doc(hidden)]
pub fn run<R: Replica>(
    scenario: &Scenario,
    replica: &dyn Fn(usize) -> R,
    number: u64,
) -> Outcome<R::Object> {
    carried_out(Plan::run(scenario, number, false), replica).0
}

#[doc(hidden)]
pub fn trace<R: Replica>(
    scenario: &Scenario,
    replica: &dyn Fn(usize) -> R,
    number: u64,
) -> (Outcome<R::Object>, SpaceTime) {
    let (outcome, drawn, _) = carried_out(Plan::run(scenario, number, true), replica);
    (outcome, drawn)
}

#[doc(hidden)]
pub fn follow<R: Replica>(
    schedule: &Schedule,
    replica: &dyn Fn(usize) -> R,
    is_drawn: bool,
) -> (Outcome<R::Object>, SpaceTime, Schedule) {
    let (outcome, drawn, taken) = carried_out(Plan::follow(schedule, is_drawn), replica);
    (outcome, drawn, taken.unwrap_or_else(|| schedule.clone()))
}

/// The protocol whose node k is the replica that the function makes for k.
pub(crate) struct Replicated<'a, R>(pub &'a (dyn Fn(usize) -> R + Sync));

impl<R: Replica> Protocol<R::Object> for Replicated<'_, R> {
    fn has_replicas(&self) -> bool {
        true
    }

    fn run(&self, scenario: &Scenario, number: u64) -> Outcome<R::Object> {
        R::run(scenario, self.0, number)
    }

    fn trace(&self, scenario: &Scenario, number: u64) -> (Outcome<R::Object>, SpaceTime) {
        R::trace(scenario, self.0, number)
    }

    fn follow(
        &self,
        schedule: &Schedule,
        is_drawn: bool,
    ) -> (Outcome<R::Object>, SpaceTime, Schedule) {
        R::follow(schedule, self.0, is_drawn)
    }
}
