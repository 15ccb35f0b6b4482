//! Carries out a phase of a walk.
//!
//! Timers keep their meaning, so that a lease is safe. A node is paused between its steps, and its overdue timers fire before
//! the next one.

use super::archive::Place;
use super::phase::{Cause, Numbered, Phase};
use crate::actor::Timer;
use crate::cluster::{FaultKind, shuffled};
use crate::replay::step::{Action, Step};
use crate::replay::world::World;
use pillars_core::sim::Rng;

/// The most clients of one node that wait at once. More would make histories hard to check.
const WAITING: usize = 6;

/// The most messages that arrive after one cause, and in one flush.
const MESSAGES: usize = 400;
const FLUSHED: usize = 16;

/// The number of messages that are remembered, so that they can arrive late or again.
const REMEMBERED: usize = 64;

/// The number of times that a group is urged to answer a call.
const URGES: usize = 4;

struct Player<'w, 'a> {
    world: &'w mut World<'a>,
    next_number: &'w mut usize,
    phase: &'w Phase,
    random: Rng,
    /// Only messages that were sent in this step or later arrive.
    since: usize,
}

pub(super) fn play(place: &mut Place, phase: &Phase) {
    let Place { world, next_number, .. } = place;
    let since = world.number + 1;
    Player { world, next_number, phase, random: Rng::new(phase.seed, 0, ""), since }.whole();
    // On FIFO links each message matters to those after it.
    if world.design.fuzzer.is_ordered() {
        world.letters.retain(|it| it.is_in_flight());
        return;
    }
    // Every second of the older messages is forgotten, so some of each age remain.
    while world.letters.len() > REMEMBERED {
        let (mut at, older) = (0, world.letters.len() - REMEMBERED / 4);
        world.letters.retain(|_| {
            at += 1;
            at > older || at % 2 == phase.seed as usize % 2
        });
    }
}

impl Player<'_, '_> {
    fn whole(&mut self) {
        let Phase { focus, cause, groups, victim, flushes, .. } = self.phase;
        victim.inspect(|node| self.crash(*node, usize::MAX));
        if *flushes {
            let old = self.world.deliverable().filter(|it| groups[0][it.to]);
            self.deliver(old.map(Step::receiving).collect(), FLUSHED);
        }
        match cause {
            Cause::Calls(calls) => {
                let serving = self.world.design.roles.serving();
                let stride = usize::from(self.world.design.policy.has_client_nodes());
                for (nth, call) in calls.iter().enumerate() {
                    self.ask((focus + stride * nth) % serving, call);
                }
            }
            Cause::Timers(count) => (0..*count).for_each(|_| self.time_out(*focus)),
            Cause::Crash(loses) => {
                self.crash(*focus, *loses);
                self.flow();
            }
            Cause::Resume => {
                let own = || self.world.deliverable().filter(|it| it.from == *focus);
                let last = own().last().map(|it| it.sent_in);
                let old = own().filter(|it| Some(it.sent_in) == last && groups[0][it.to]);
                self.deliver(old.map(Step::receiving).collect(), MESSAGES);
                self.flow();
            }
            Cause::Echo(choice) => {
                let old: Vec<_> = self.world.letters.iter().filter(|it| it.to == *focus).collect();
                let chosen = old.get(choice % old.len().max(1)).copied().map(Step::receiving);
                self.deliver(Vec::from_iter(chosen), 1);
                self.flow();
            }
            Cause::Serve(node, call) => self.serve(*node, call),
        }
    }

    /// Lets up to `most` of these messages arrive, in any order that the links allow.
    fn deliver(&mut self, steps: Vec<Step>, most: usize) {
        let order = match self.world.design.fuzzer.is_ordered() {
            true => (0..steps.len()).collect(),
            false => shuffled(steps.len(), &mut self.random),
        };
        order.into_iter().take(most).for_each(|at| _ = act(self.world, &steps[at]));
    }

    fn crash(&mut self, node: usize, loses: usize) {
        let (design, nodes) = (self.world.design, &self.world.nodes);
        let is_tolerated = design.fuzzer.allows(FaultKind::Restart)
            || design.tolerates(|other| other != node && nodes[other].is_up);
        if is_tolerated && !design.policy.spared.contains(&node) {
            self.world.take(&Step::new(node, Action::Crash { loses }));
            self.world.take(&Step::new(node, Action::Restart { lost_disk: false }));
        }
    }

    /// Fires one of the timers that can be a node's next, by some draw of the random delays.
    fn time_out(&mut self, node: usize) {
        let timers = &self.world.nodes[node].timers;
        let Some(latest) = timers.iter().map(Timer::latest).reduce(f64::min) else { return };
        let due: Vec<&Timer> = timers.iter().filter(|it| it.deadline <= latest).collect();
        let step = firing(node, due[self.random.below(due.len())]);
        act(self.world, &step);
        self.flow();
    }

    /// Gives a node a call. If it cannot take another, it times out instead, and so tries an earlier one again.
    fn ask(&mut self, node: usize, (number, call): &Numbered) {
        let (design, ledger) = (self.world.design, &self.world.ledger);
        let (client, request) = ledger.next_at(node, design.roles.serving());
        let is_busy = match design.policy.is_client(node) {
            true => client != node,
            false => ledger.waiting() >= WAITING,
        };
        // Once a run is shortened, it may have room for a call that was skipped, and whose number was drawn again.
        if is_busy || number < self.next_number {
            return self.time_out(node);
        }

        let step = Step::new(node, Action::Request { client, request, call: call.clone() });
        if act(self.world, &step) {
            *self.next_number = number + 1;
        }
        self.flow();
    }

    fn serve(&mut self, node: usize, call: &Numbered) {
        let (focus, answered) = (self.phase.focus, self.world.ledger.answered);
        for urge in 0..URGES {
            let timeouts = if focus == node { 0 } else { 1 + usize::from(urge == 0) };
            (0..timeouts).for_each(|_| self.time_out(focus));
            match urge {
                _ if self.world.ledger.answered > answered => return,
                0 => self.ask(node, call),
                _ => self.time_out(node),
            }
        }
    }

    /// Lets the messages of the last cause reach the group, wave by wave, and leaves the rest behind.
    fn flow(&mut self) {
        let (Phase { groups, ends_at_reply, .. }, design) = (self.phase, self.world.design);
        let (mut since, answered) = (self.since, self.world.ledger.answered);
        let is_client = |node: usize| design.policy.is_client(node);
        let (mut last, mut left) = (self.phase.waves, MESSAGES);
        for wave in 0.. {
            let is_answered = self.world.ledger.answered > answered
                || self.world.deliverable().any(|it| it.sent_in >= since && is_client(it.to));
            last = if *ends_at_reply && is_answered { last.min(wave) } else { last };
            // A crash may cut the last syncs short.
            for node in 0..self.world.nodes.len() {
                let completes =
                    self.world.nodes[node].is_syncing && (wave < last || self.random.below(2) == 0);
                while completes && self.world.take(&Step::new(node, Action::Sync)) {}
            }
            // The last wave reaches only clients. On a FIFO link, what cannot be lost comes first.
            let (group, is_ordered) =
                (&groups[wave.min(groups.len() - 1)], design.fuzzer.is_ordered());
            let letters = self
                .world
                .deliverable()
                .filter(|it| group[it.to] && (wave < last || is_client(it.to)));
            let letters = letters.filter(|it| it.sent_in >= since || is_ordered && !it.may_vanish);
            let steps: Vec<Step> = letters.take(left).map(Step::receiving).collect();
            let count = steps.len();
            since = if self.phase.is_lockstep { self.world.number + 1 } else { since };
            self.deliver(steps, count);
            left -= count;
            if count == 0 || wave == last {
                break;
            }
        }
        self.since = self.world.number + 1;
    }
}

/// Takes a step of a node after its overdue timers. Returns whether the step was possible.
pub(super) fn act(world: &mut World, step: &Step) -> bool {
    let overdue = |world: &World| {
        let node = &world.nodes[step.node];
        let own = if let Action::Timer(timer) = &step.action {
            node.timer(Timer::name_of(timer))
        } else {
            None
        };
        let now = own.map_or(world.time, |it| it.deadline.max(world.time));
        let first = node.timers.iter().min_by(|a, b| a.latest().total_cmp(&b.latest()))?;
        (first.latest() < now).then(|| firing(step.node, first))
    };
    while overdue(world).is_some_and(|timer| world.take(&timer)) {}
    world.take(step)
}

fn firing(node: usize, timer: &Timer) -> Step {
    Step::new(node, Action::Timer(timer.value.clone()))
}
