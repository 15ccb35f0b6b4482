//! Finds the steps of a counterexample on which its violation depends.
//!
//! No rule of thumb can tell which steps matter, because only the actors know what they do with their memory. So we
//! replay the run without a step. The step is needless only if all other steps then have the same effects as before,
//! and the last one still violates the guarantee. The steps that remain are thus a counterexample themselves, and what
//! the picture says about them is true of that shorter run too.

use super::Replay;
use super::step::{Action, Step};
use super::world::World;
use pillars_core::doubt::{Cause, Doubt};
use pillars_core::numbering::hash_of;

/// The number of steps that may be replayed. A step that has not been tried by then counts as a cause.
const EFFORT: usize = 400_000;

/// The run is kept after every so many steps, so that an attempt need not begin at the start.
const STRIDE: usize = 32;

/// What a step has done: a hash of its node's state and of the messages that it has sent, and whether a client has seen it.
type Effect = (u64, bool);

impl Replay {
    /// The steps on which the violation depends, as indices into [`steps`](Replay::steps). Replayed
    /// alone, they violate the same guarantee. They include all faults and all that the clients have
    /// seen. The list is empty if the run violates no guarantee.
    ///
    /// In a run of more than about a thousand steps, the earliest may not be tested. They then count as
    /// causes, and the result has a warning.
    pub fn causes(&self) -> Vec<usize> {
        let (causes, untested) = self.tested_causes();
        if untested > 0 {
            let sentence = format!(
                "The run is too long to test its first {untested} steps, so they all count as causes; shorten the run."
            );
            Doubt::new(Cause::Imprecise, sentence).raise();
        }
        causes
    }

    /// The causes, and the number of steps at the beginning that have not been tested.
    #[doc(hidden)]
    pub fn tested_causes(&self) -> (Vec<usize>, usize) {
        let Some(broken) = self.broken() else { return (vec![], 0) };
        let steps = &self.steps[self.nodes.len().min(self.steps.len())..];
        let mut causes = Vec::from_iter(0..steps.len());
        // How a run goes on for ever depends on every message and timer that its steps leave behind.
        if self.is_endless() {
            return (causes, 0);
        }

        let start = || World::start(&self.design, &self.steps, false);
        let (mut whole, mut effects, mut kept_worlds) = (start(), vec![], vec![]);
        for (at, step) in steps.iter().enumerate() {
            kept_worlds.extend(at.is_multiple_of(STRIDE).then(|| whole.fork()));
            effects.push(whole.effect_of(step));
        }
        // All steps before the one that is left out are still there.
        let still_fails = |kept: &[usize], first: usize| {
            let mut world = if first == 0 { start() } else { kept_worlds[first / STRIDE].fork() };
            kept[first..].iter().all(|at| world.effect_of(&steps[*at]) == effects[*at])
                && world.breach.as_ref().is_some_and(|(property, _)| *property == broken.property)
        };

        // Going backwards, a message's arrival is dropped before the step that sent it.
        let mut effort = EFFORT;
        for at in (0..steps.len().saturating_sub(1)).rev() {
            let is_seen = effects[at].is_none_or(|(_, is_seen)| is_seen);
            let is_received = causes.iter().any(|later| steps[*later].sent_in == Some(at + 1));
            if is_seen || is_received || steps[at].is_fault() {
                continue;
            }
            let first = at - at % STRIDE;
            let Some(left) = effort.checked_sub(causes.len() - first) else {
                return (causes, at + 1);
            };
            effort = left;

            pillars_core::interrupt::tick();
            let without = Vec::from_iter(causes.iter().copied().filter(|it| *it != at));
            if still_fails(&without, first) {
                causes = without;
            }
        }
        (causes, 0)
    }
}

impl Step {
    const fn is_fault(&self) -> bool {
        use Action::{Crash, Cut, Lose, Restart, Stabilize};
        matches!(self.action, Lose { .. } | Crash { .. } | Restart { .. } | Cut(_) | Stabilize)
    }
}

impl World<'_> {
    /// Takes a step, if it is possible.
    fn effect_of(&mut self, step: &Step) -> Option<Effect> {
        let (letters, entries) = (self.letters.len(), self.ledger.entries.len());
        self.take(step).then_some(())?;

        let mut state = vec![];
        self.nodes[step.node].encode(&mut state);
        let sent = Vec::from_iter(self.letters[letters..].iter().map(|it| (it.to, it.fingerprint)));
        // Without its first delivery, a message that arrives again would be no repetition.
        let is_repeat = self.steps.last().is_some_and(|it| it.is_repeat);
        Some((hash_of(&(state, sent, is_repeat)), self.ledger.entries.len() > entries))
    }
}
