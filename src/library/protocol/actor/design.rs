//! A system without its types: its roles and its promises.

use super::ledger::Ledger;
use super::node::{Event, Make, Node};
use super::object::Object;
use super::policy::Policy;
use super::program::Program;
use super::property::{Breach, Monitor};
use super::roles::Roles;
use super::states::States;
use super::value::Value;
use crate::cluster::{FaultKind, Request};
use crate::guarantees::{Fuzzer, Liveness, LivenessProperties, Marks};
use pillars_core::sim::Rng;
use std::any::{Any, TypeId};
use std::sync::Arc;

/// The promise of `System::answers_every_call`.
pub(crate) const EVERY_CALL: &str = "every call is answered";

/// A condition on the states of all nodes.
pub(crate) type Condition = Arc<dyn Fn(&States) -> bool + Send + Sync>;

/// A condition on the state of one node before and after a step.
pub(crate) type StepCondition = Arc<dyn Fn(&dyn Any, &dyn Any) -> bool + Send + Sync>;

/// The calls that a client may make in the request with a number.
pub(crate) type Menu = Arc<dyn Fn(usize) -> Vec<Value> + Send + Sync>;

/// A function of the nodes and of the clients' history.
type Test<T = bool> = dyn Fn(&States, &Ledger) -> T + Send + Sync;

#[derive(Clone)]
pub(crate) struct Goal {
    pub name: String,
    pub is_reached: Arc<Test>,
    /// Whether it can tell two histories with equally many replies apart.
    pub sees_history: bool,
}

/// The longest text of a node's state in a report.
const LONGEST: usize = 160;

#[derive(Clone)]
pub(crate) struct Design {
    pub roles: Arc<Roles>,
    /// For each role, the function that makes its nodes.
    pub makes: Vec<Make>,
    /// The type of the messages, and its name.
    pub message: Option<(TypeId, &'static str)>,
    /// The names of its variants.
    pub variants: &'static [&'static str],
    pub object: Arc<dyn Object>,
    pub invariants: Vec<(&'static str, Condition)>,
    /// The names of some invariants, each with a sentence that says what it means.
    pub meanings: Vec<(&'static str, String)>,
    pub step_invariants: Vec<(&'static str, StepCondition)>,
    pub properties: LivenessProperties<&'static str, Condition>,
    pub goal: Option<Goal>,
    pub explanation: Option<Arc<Test<String>>>,
    pub answers_every_call: bool,
    /// Whether a level of liveness has been chosen that requires progress.
    pub states_liveness: bool,
    /// The actors' own properties, before a run.
    pub monitor: Monitor,
    pub menu: Option<Menu>,
    pub fuzzer: Fuzzer,
    pub policy: Policy,
}

impl Design {
    pub fn node(&self, node: usize) -> Node {
        let make = self.makes[self.roles.of(node)].clone();
        Node::new(node, self.roles.clone(), make, self.policy.needs_disks)
    }

    pub fn nodes(&self) -> Vec<Node> {
        (0..self.roles.nodes()).map(|node| self.node(node)).collect()
    }

    /// Whether the system has liveness guarantees beyond the default.
    pub fn states_progress(&self) -> bool {
        !self.properties.all.is_empty() || self.answers_every_call
    }

    /// Whether new requests must be answered.
    pub fn must_answer(&self) -> bool {
        self.object.has_clients() && self.fuzzer.liveness > Liveness::NotRequired
    }

    pub fn promises_progress(&self) -> bool {
        self.states_progress()
            || self.must_answer()
            || self.fuzzer.keeps_updates
            || self.fuzzer.survives_partial_partitions
    }

    /// Whether progress is guaranteed while the nodes that are down stay down, at the highest level of liveness.
    pub fn tolerates(&self, is_up: impl Fn(usize) -> bool) -> bool {
        self.fuzzer.most_down.is_some() || self.roles.have_majorities(is_up)
    }

    /// Whether a node may crash while so many others are down.
    pub fn may_crash_beside(&self, down: usize) -> bool {
        self.fuzzer.most_down.is_none_or(|most| down < most)
    }

    pub fn marks(&self, states: &States) -> Marks {
        self.properties.marks(u32::MAX, |holds| holds(states))
    }

    /// The calls that a client may make in a request. A node's further clients have higher numbers than the nodes.
    pub fn calls(&self, client: usize, request: Request) -> Vec<Value> {
        match &self.menu {
            _ if !self.object.has_clients() => vec![],
            _ if self.policy.has_client_nodes() && client >= self.roles.serving() => vec![],
            Some(menu) => menu(request.number()),
            None => self.object.calls(request.number()),
        }
    }

    /// Draws one of the calls for the request with a number, if there are any.
    pub fn any_call(&self, number: usize, random: &mut Rng) -> Option<Value> {
        let mut calls = self.calls(0, Request::numbered(number));
        (!calls.is_empty()).then(|| calls.swap_remove(random.below(calls.len())))
    }

    /// Whether a read by settled nodes must show all acknowledged updates. A node that may restart may still have one.
    pub fn must_show_updates(&self, are_all_up: bool) -> bool {
        self.fuzzer.keeps_updates && (are_all_up || !self.fuzzer.allows(FaultKind::Restart))
    }

    pub fn broken_invariant(&self, states: &States) -> Option<Breach> {
        let (name, _) = self.invariants.iter().find(|(_, holds)| !holds(states))?;
        Some((name, format!("the invariant does not hold for {}", self.described(states))))
    }

    /// Whether some guarantee is about the nodes' fields, and so must hold between any two handlers.
    pub fn watches_fields(&self) -> bool {
        !(self.invariants.is_empty() && self.step_invariants.is_empty() && self.monitor.is_empty())
    }

    /// The guarantee that the nodes violate while one of them has yet to handle a message from itself. The invariants
    /// count only if all nodes have started.
    pub fn broken_before(
        &self,
        (node, message): (usize, &Value),
        states: &States,
        monitor: &mut Monitor,
        has_started: bool,
    ) -> Option<Breach> {
        let broken = || has_started.then(|| self.broken_invariant(states))?;
        let (name, what) = monitor.breach(node, states).or_else(broken)?;
        let (who, message) = (self.roles.name(node), cut(message.line()));
        Some((name, format!("{what}, before {who} handles its own message {message}")))
    }

    /// A copy of a node's memory, if step invariants need it to judge the handler of a message from itself.
    pub fn before_own(&self, node: &Node) -> Option<Box<dyn Program>> {
        (!self.step_invariants.is_empty()).then(|| node.program.copy())
    }

    /// A copy of a node's memory, if step invariants need it to judge the handler of this event.
    pub fn before_step(&self, node: &Node, event: &Event) -> Option<Box<dyn Program>> {
        let has_handler = !matches!(event, Event::Start | Event::Synced);
        has_handler.then(|| self.before_own(node))?
    }

    /// The step invariant that a handler has broken. One that changes nothing breaks none.
    pub fn broken_step(&self, before: &dyn Program, node: &Node) -> Option<Breach> {
        let (after, mut all) = (&*node.program, self.step_invariants.iter());
        let (name, _) = all.find(|(_, holds)| !holds(before.state(), after.state()))?;
        let [old, new] = [before, after].map(|program| {
            let mut bytes = vec![];
            program.encode(&mut bytes);
            bytes
        });
        let [from, to] = [before, after].map(|it| cut(format!("{:?}", it.shown())));
        let who = self.roles.name(node.number());
        (old != new).then(|| (*name, format!("{who} changes from {from} to {to}")))
    }

    /// The state of each node, in words.
    pub fn described(&self, states: &States) -> String {
        self.each_described(states).join("; ")
    }

    pub fn each_described(&self, states: &States) -> Vec<String> {
        let describe = |(number, node): (usize, &Node)| {
            let label = Some(node.program.label()).filter(|label| !label.is_empty());
            let state = label.unwrap_or_else(|| format!("{:?}", node.program.shown()));
            let state = if node.is_up { cut(state) } else { "down".to_owned() };
            format!("{}: {state}", self.roles.name(number))
        };
        states.nodes.iter().enumerate().map(describe).collect()
    }

    pub fn inconsistency(&self, ledger: &Ledger) -> Option<Breach> {
        let consistency = self.fuzzer.consistency;
        let what =
            consistency.is_safety().then(|| self.object.violation(consistency, ledger))??;
        Some((consistency.safety_name(), what))
    }
}

fn cut(text: String) -> String {
    match text.char_indices().nth(LONGEST) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
