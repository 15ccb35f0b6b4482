//! The adapter through which the simulator runs the nodes of a system.

use super::account::Account;
use super::observer::Observer;
use super::syncs::WaitingSyncs;
use crate::actor::{
    Breach, Design, Event, Monitor, Node, Output, Service, States, Surroundings, Value, silently,
};
use crate::cluster::{
    Calls, Clients, Ended, Input, LogEntry, Logs, Messages, NodeView, Nodes, Plan, Request, SYNC,
    Setting, Turn, Watched, carry_out,
};
use crate::replay::{Action, Given, Step};
use pillars_core::sim::Rng;
use std::fmt;

/// The clients' operations, with calls and replies as values.
pub(crate) trait Requests: Clients {
    /// The client and the call of a request.
    fn request(&self, number: usize) -> (usize, Value);
    fn reply(&mut self, reply: &Value);
}

impl<O: Service> Requests for Calls<O> {
    fn request(&self, number: usize) -> (usize, Value) {
        (self.history.operations()[number].process, Value::new(self.call(number)))
    }

    fn reply(&mut self, reply: &Value) {
        self.replies.push_back(reply.expect());
    }
}

/// The rounding error of a clock, in milliseconds.
const ROUNDING: f64 = 1e-6;

/// The most timers of a node under load. Setting one takes time for each of the others.
const TIMERS: usize = 10_000;

struct Simulated<'a> {
    is_loaded: bool,
    is_watched: bool,
    /// Whether nodes learn that requests have expired. In the fuzzer's runs they do not, because a replay has no
    /// timeouts of clients, and because `answers_every_call` holds however long a client has to wait.
    shows_expiry: bool,
    design: &'a Design,
    /// Whether each node has a service time, and whether a message to itself has been given a cost.
    has_service: Vec<bool>,
    has_own_cost: bool,
    nodes: Vec<Node>,
    waiting_syncs: Vec<WaitingSyncs>,
    has_group_commit: bool,
    messages: Messages<Value>,
    requests: &'a mut dyn Requests,
    around: Surroundings,
    outputs: Vec<Output>,
    monitor: Monitor,
    account: Account<'a>,
    broken_step: Option<Breach>,
    /// Whether the latest input ran a handler. A timer that has been cancelled or replaced does not.
    has_handled: bool,
    started: usize,
    answered: usize,
    /// The steps so far, if they are recorded.
    steps: Option<&'a mut Vec<Step>>,
    /// Whether the last of them has yet to learn what its handler used.
    is_open: bool,
    observer: Option<&'a mut dyn Observer>,
}

/// Carries out a run of a system, and appends its steps to `steps`.
pub(crate) fn simulate<'a>(
    design: &'a Design,
    plan: Plan,
    requests: &'a mut dyn Requests,
    steps: Option<&'a mut Vec<Step>>,
    observer: Option<&'a mut dyn Observer>,
) -> Ended {
    let mut simulated = Simulated {
        design,
        has_service: (0..design.roles.nodes()).map(|it| plan.scenario.has_service(it)).collect(),
        has_own_cost: false,
        nodes: design.nodes(),
        waiting_syncs: vec![WaitingSyncs::default(); design.roles.nodes()],
        has_group_commit: plan.scenario.has_group_commit,
        messages: Messages::new(),
        requests,
        around: Surroundings::default(),
        outputs: vec![],
        monitor: design.monitor.clone(),
        account: Account::new(design, plan.scenario),
        broken_step: None,
        has_handled: false,
        started: 0,
        is_watched: plan.scenario.is_watched,
        is_loaded: plan.scenario.can_flood(),
        shows_expiry: !plan.scenario.is_caught || observer.is_some(),
        answered: 0,
        steps,
        is_open: false,
        observer,
    };
    let scenario = plan.scenario;
    let ended = match scenario.is_caught {
        true => silently(|| carry_out(plan, &mut simulated)),
        false => carry_out(plan, &mut simulated),
    };
    // A handler that has panicked has left its step open.
    simulated.close();
    scenario.check_own_costs(simulated.has_own_cost);
    simulated.observer.into_iter().for_each(|it| it.ends(&simulated.nodes));
    ended
}

impl Simulated<'_> {
    fn record(&mut self, node: usize, action: impl FnOnce() -> Action) {
        if let Some(steps) = &mut self.steps {
            steps.push(Step::new(node, action()));
            self.is_open = true;
        }
    }

    fn close(&mut self) {
        if std::mem::take(&mut self.is_open)
            && let Some(step) = self.steps.as_mut().and_then(|steps| steps.last_mut())
        {
            step.given = Given::used(&self.around);
        }
        self.around.clear();
    }

    /// Takes the sync that a node has just begun from the queue of its disk. With group commit, the others go with it.
    fn begins_sync(&mut self, node: usize) {
        if self.has_group_commit {
            self.nodes[node].merge_syncs();
            self.waiting_syncs[node].count = 0;
        } else {
            self.waiting_syncs[node].count -= 1;
        }
    }

    /// Runs the handler of an event and those of the node's messages to itself, and judges the states between them.
    #[inline]
    fn run_handlers(&mut self, node: usize, event: Event) {
        let (design, is_watched) = (self.design, self.is_watched);
        let mut before =
            is_watched.then(|| design.before_step(&self.nodes[node], &event)).flatten();
        let mut is_sync = matches!(event, Event::Synced);
        self.nodes[node].begin(event, &mut self.around, &mut self.outputs);
        self.broken_step = None;

        loop {
            let state = &self.nodes[node];
            if self.broken_step.is_none() {
                self.broken_step = before.and_then(|it| design.broken_step(&*it, state));
            }
            let Some(message) = self.around.own.front() else { return };
            // The end of a sync is no message, so nobody expects it to wait in the queue.
            if !std::mem::take(&mut is_sync) && self.has_service[node] {
                self.has_own_cost |= ![0.0, 1.0].contains(&state.program.service_factor(message));
            }
            before = is_watched.then(|| design.before_own(state)).flatten();
            if is_watched && self.broken_step.is_none() {
                let (states, has_started) =
                    (States::new(&self.nodes, self.answered), self.started == self.nodes.len());
                self.broken_step =
                    design.broken_before((node, message), &states, &mut self.monitor, has_started);
            }
            self.nodes[node].go_on(&mut self.around, &mut self.outputs);
        }
    }

    /// The event of an input, or `None` for a timer that has been cancelled or replaced.
    fn event(&mut self, input: Input, node: usize, now: f64) -> Option<Event> {
        Some(match input {
            Input::Start => {
                self.started += 1;
                self.record(node, || Action::Start);
                Event::Start
            }
            Input::Restart { lost_disk } => {
                if lost_disk {
                    self.nodes[node].lose_disk();
                }
                self.record(node, || Action::Restart { lost_disk });
                Event::Start
            }
            Input::Message { from, message } => {
                let message = self.messages.take(message)?;
                self.record(node, || Action::Receive { from, message: message.clone() });
                Event::Message(from, message)
            }
            Input::Timer(SYNC) => {
                self.record(node, || Action::Sync);
                Event::Synced
            }
            Input::Timer(name) => {
                let timer = self.nodes[node].timer(name);
                let timer = timer.filter(|timer| timer.deadline <= now + ROUNDING)?.value.clone();
                self.record(node, || Action::Timer(timer));
                Event::Timer(name)
            }
            Input::Request(number) => {
                let (client, call) = self.requests.request(number);
                let request = Request::numbered(number);
                self.record(node, || Action::Request { client, request, call: call.clone() });
                Event::Request(request, call)
            }
        })
    }
}

impl Logs for Simulated<'_> {
    fn log(&self, node: usize) -> (usize, Vec<LogEntry>) {
        self.nodes[node].program.log()
    }

    fn name(&self, node: usize) -> String {
        self.design.roles.name(node)
    }
}

impl Nodes for Simulated<'_> {
    fn check(&self, setting: Setting) {
        self.nodes.iter().for_each(|node| node.program.check(setting));
    }

    fn step(&mut self, input: Input, turn: &mut Turn) {
        let node = turn.node;
        let event = self.event(input, node, turn.now);
        self.has_handled = event.is_some();
        if let Some(event) = event {
            let around = &mut self.around;
            (around.now, around.wall) = (turn.now, turn.wall);
            around.expired = if self.shows_expiry { turn.expired } else { 0 };
            around.random = Some(turn.random.clone());
            if let Some(observer) = &mut self.observer {
                observer.before(node, &self.nodes[node], &event);
            }
            let held = self.nodes[node].held.len();
            self.run_handlers(node, event);
            let around = &mut self.around;
            self.waiting_syncs[node].add(self.nodes[node].held.range(held..));
            self.nodes[node].release(&mut self.outputs);
            if let Some(observer) = &mut self.observer {
                observer.after(node, &self.nodes[node], around, &self.outputs);
            }
            self.account.steps((node, &self.nodes[node]), input, &self.outputs, around, turn.time);
            if let Some(random) = around.random.take() {
                turn.random = random;
            }
            self.close();
        }
        for output in self.outputs.drain(..) {
            match output {
                Output::Send(to, message) => turn.sends.push((to, self.messages.keep(message))),
                Output::Reply(request, reply) => {
                    turn.replies.push(request.number());
                    self.requests.reply(&reply);
                    self.answered += 1;
                }
                Output::Refuse(request) => turn.refusals.push(request.number()),
                Output::Timer(name, delay) => turn.timers.push((delay, name)),
                Output::Sync => turn.begins_sync = true,
            }
        }
        if turn.begins_sync {
            self.begins_sync(node);
            turn.records = self.nodes[node].disk.unsynced_records();
        }
        turn.is_syncing = self.nodes[node].is_syncing;
        turn.waiting_syncs = self.waiting_syncs[node].count;
        assert!(
            !self.is_loaded || self.nodes[node].timers.len() <= TIMERS,
            "Scenario: under load a node may have 10,000 timers, but node {node} has more; shorten or cancel them, \
             or bound its queue with `capacity`"
        );
    }

    fn crash(&mut self, node: usize, random: &mut Rng, time: f64) {
        if !self.nodes[node].is_up {
            return;
        }
        self.account.crashes(node, time);
        // Half of the crashes lose all unsynced writes.
        let unsynced = self.nodes[node].disk.unsynced.len();
        let loses = match unsynced {
            0 => 0,
            _ => random.below(2 * unsynced).min(unsynced),
        };
        self.nodes[node].crash(loses);
        self.waiting_syncs[node] = WaitingSyncs::default();
        self.record(node, || Action::Crash { loses });
        self.close();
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

    fn identify(&self, message: u32, out: &mut dyn fmt::Write) -> u64 {
        self.messages.get(message).map_or(0, |message| {
            let _ = write!(out, "{message:?}");
            message.fingerprint()
        })
    }

    fn has_variants(&self) -> bool {
        !self.design.variants.is_empty()
    }

    fn kind(&self, message: u32) -> u64 {
        self.messages.get(message).map_or(0, Value::variant)
    }

    fn label(&self, node: usize) -> String {
        self.nodes[node].program.label()
    }

    fn message_label(&self, node: usize, message: u32) -> String {
        let label = |message| self.nodes[node].program.message_label(message);
        self.messages.get(message).map(label).unwrap_or_default()
    }

    fn service_factor(&self, node: usize, message: u32) -> f64 {
        self.messages.get(message).map_or(1.0, |it| self.nodes[node].program.service_factor(it))
    }

    fn view(&self, node: usize) -> NodeView {
        self.design.view(&self.nodes[node])
    }

    fn timers(&self, node: usize) -> Vec<(u64, String)> {
        let node = &self.nodes[node];
        node.timers.iter().map(|it| (it.name, node.timer_text(&it.value))).collect()
    }

    fn due_timer(&self, node: usize, name: u64, clock: f64) -> Option<String> {
        let timer = self.nodes[node].timer(name).filter(|it| it.deadline <= clock + ROUNDING)?;
        Some(self.nodes[node].timer_text(&timer.value))
    }

    fn awaits_timer(&self, node: usize, name: u64) -> bool {
        name == SYNC || self.nodes[node].timer(name).is_some()
    }

    fn memories(&self) -> Vec<u8> {
        let mut bytes = vec![];
        self.nodes.iter().for_each(|node| node.memory(&mut bytes));
        bytes
    }

    fn violation(&mut self, node: usize) -> Option<(&'static str, String)> {
        let states = States::new(&self.nodes, self.answered);
        let own = self.has_handled.then(|| self.monitor.breach(node, &states)).flatten();
        let own = self.broken_step.take().or(own);
        let has_conditions =
            !self.design.invariants.is_empty() || !self.design.properties.is_empty();
        if own.is_some() || !has_conditions || self.started < self.nodes.len() {
            return own;
        }
        self.account.sees(&states);
        self.design.broken_invariant(&states)
    }

    fn clients(&mut self) -> &mut dyn Clients {
        self.requests
    }

    fn watched(&mut self) -> Watched {
        self.account.closed(&States::new(&self.nodes, self.answered), self.around.seen)
    }
}
