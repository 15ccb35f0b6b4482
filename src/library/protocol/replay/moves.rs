//! The steps that are possible in a run without time, and their lines in a schedule.

use super::links::Fate;
use super::step::{Action, Given, Step};
use super::world::World;
use crate::actor::checked;
use std::collections::BTreeSet;

/// The most variants of a step that are offered for the choices of its handler.
const VARIANTS: usize = 8;

/// The time that passes in the step that is offered for it, in milliseconds.
const WAIT: f64 = 10.0;

/// A step that is possible next in a `Replay`.
#[derive(Clone, Debug, PartialEq)]
pub struct NextStep {
    /// What kind of step it is.
    pub kind: StepKind,
    /// The number of the node that it happens to.
    pub node: usize,
    /// Its line in a schedule, for `Replay::then`.
    pub line: String,
}

/// The kinds of step in a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum StepKind {
    /// A client sends a request.
    Request,
    /// A message in flight arrives.
    Receive,
    /// A message in flight is lost.
    Lose,
    /// A message that has arrived arrives again.
    Repeat,
    /// A timer fires.
    Timer,
    /// A sync completes.
    Sync,
    /// A node crashes.
    Crash,
    /// A node restarts.
    Restart,
    /// Time passes.
    Wait,
    /// A partition begins, changes or heals.
    Cut,
}

impl World<'_> {
    /// The line of a step that is possible now. Different messages with the same text are told apart by "#2", "#3".
    pub fn line(&self, step: &Step) -> String {
        let text = step.text(self.design);
        let (Action::Receive { from, message } | Action::Lose { from, message }) = &step.action
        else {
            return text;
        };
        let (own, shown, mut others) = (message.fingerprint(), message.line(), vec![]);
        let link = self.letters.iter().filter(|it| (it.from, it.to) == (*from, step.node));
        for letter in link.take_while(|it| it.fingerprint != own) {
            if letter.text() == shown && !others.contains(&letter.fingerprint) {
                others.push(letter.fingerprint);
            }
        }
        if others.is_empty() { text } else { format!("{text} #{}", others.len() + 1) }
    }

    /// The possible steps of a node, without regard to choices.
    fn steps_of(&self, node: usize) -> Vec<(StepKind, Step)> {
        let (mut all, state, serving) = (vec![], &self.nodes[node], self.design.roles.serving());
        if node < serving {
            let (client, request) = self.ledger.next_at(node, serving);
            let calls = self.design.calls(client, request).into_iter();
            all.extend(
                calls.map(|call| (StepKind::Request, Action::Request { client, request, call })),
            );
        }
        let mut seen = BTreeSet::new();
        for fate in [Fate::InFlight, Fate::Received] {
            for letter in self.letters.iter().filter(|it| it.to == node && it.fate == fate) {
                if !seen.insert((letter.from, letter.fingerprint)) {
                    continue;
                }
                let (from, message) = (letter.from, letter.message.clone());
                let kind =
                    if fate == Fate::InFlight { StepKind::Receive } else { StepKind::Repeat };
                let arrives = (kind, Action::Receive { from, message: message.clone() });
                all.extend((!self.holds_messages()).then_some(arrives));
                all.push((StepKind::Lose, Action::Lose { from, message }));
            }
        }
        for (at, timer) in state.timers.iter().enumerate() {
            let may_fire = self.is_on_time(node, timer.name);
            if may_fire && state.timers[..at].iter().all(|other| other.name != timer.name) {
                all.push((StepKind::Timer, Action::Timer(timer.value.clone())));
            }
        }
        all.push((StepKind::Sync, Action::Sync));
        let losses = (0..=state.disk.unsynced.len()).rev();
        all.extend(losses.map(|loses| (StepKind::Crash, Action::Crash { loses })));
        all.push((StepKind::Restart, Action::Restart { lost_disk: false }));
        if node == 0 && self.has_read_clock {
            all.push((StepKind::Wait, Action::Wait(WAIT)));
        }
        let steps = all.into_iter().map(|(kind, action)| (kind, Step::new(node, action)));
        steps.filter(|(_, step)| self.allows(step)).collect()
    }

    pub fn possible(&self) -> Vec<NextStep> {
        let mut possible = vec![];
        for (kind, step) in (0..self.nodes.len()).flat_map(|node| self.steps_of(node)) {
            let line = self.line(&step);
            for given in self.variants(&step, VARIANTS) {
                let line = format!("{line}{}", given.text());
                possible.push(NextStep { kind, node: step.node, line });
            }
        }
        possible
    }

    /// The ways in which the handler of a step can choose, found by trying it on a copy of the node.
    pub fn variants(&self, step: &Step, most: usize) -> Vec<Given> {
        let Some(event) = step.event() else { return vec![Given::default()] };
        let (mut variants, mut next) = (vec![], Some(vec![]));
        while let Some(script) = next.filter(|_| variants.len() < most) {
            let (mut node, mut around) = (self.nodes[step.node].clone(), self.surroundings(step));
            around.script = script;
            // A failure is reported when the step is taken.
            let _ = checked(|| node.run(event.clone(), &mut around, &mut vec![]));
            variants.push(Given { choices: around.choices(), ..Given::default() });
            next = around.next_choices();
        }
        if variants.len() == 1 { vec![Given::default()] } else { variants }
    }
}
