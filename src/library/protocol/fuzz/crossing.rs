//! Shows nodes that never converge because their messages keep crossing.
//!
//! When a run without time settles, each message arrives before the next timer fires. Two nodes that overwrite their state
//! with each other's then agree after the first message. In a simulated run their timers fire together, and they swap their
//! states for ever. So here the nodes settle in rounds: all timers that are due together fire, and then all messages arrive.

use crate::actor::Design;
use crate::replay::{Action, Ending, Shrinker, Step, World};
use std::collections::BTreeMap;

/// The most steps in which the rounds must come back to a state, and in which a read must be answered.
const SETTLING: usize = 400;

/// The number of steps that may be replayed to shorten a run.
const EFFORT: usize = 300_000;

pub(crate) struct Crossing<'a> {
    pub design: &'a Design,
    pub property: &'a str,
    /// The reads that are made once the nodes have settled.
    pub requests: &'a [Step],
}

impl Crossing<'_> {
    /// The fewest of these steps after which the guarantee is violated, followed by the reads and by a loop of rounds.
    pub fn shortest(&self, steps: &[Step]) -> Option<Vec<Step>> {
        let fails = |world: &mut World| self.finish(world).is_some();
        let steps = Shrinker::shrunk(self.design, steps, 0, EFFORT, &fails)?;

        let mut world = World::after(self.design, &steps, false);
        self.finish(&mut world)?;
        Some(world.steps)
    }

    /// Lets a run go on without faults, and succeeds if it then breaks the promise.
    fn finish(&self, world: &mut World) -> Option<()> {
        // The reads wait until the rounds repeat. Correct nodes would disagree too if they were asked earlier.
        world.cut_off.is_empty().then_some(())?;
        world.take_rounds()?;
        world.take(&Step::new(0, Action::Stabilize));
        for request in self.requests {
            world.take(&Step::new(request.node, request.action.clone())).then_some(())?;
            world.settle(SETTLING, World::is_paid);
        }

        let length = world.take_rounds()?;
        world.take(&Step::new(0, Action::End(Ending::Loop(length))));
        let is_broken = world.breach.as_ref().is_some_and(|(it, _)| *it == self.property);
        (is_broken && world.latest.early_timer.is_none()).then_some(())
    }
}

impl World<'_> {
    /// Takes rounds until the nodes come back to a state, and returns the number of steps since they were in that state.
    fn take_rounds(&mut self) -> Option<usize> {
        let (everyone, last): (Vec<usize>, _) =
            ((0..self.nodes.len()).collect(), self.number + SETTLING);
        let mut known = BTreeMap::new();
        loop {
            while let Some(step) = self.next_within(&everyone) {
                (self.number < last && self.take(&step)).then_some(())?;
            }

            let mut state = vec![];
            self.nodes.iter().for_each(|node| node.encode(&mut state));
            if let Some(start) = known.insert(state, self.number) {
                return Some(self.number - start);
            }

            for step in self.due_together()? {
                (self.number < last && self.take(&step)).then_some(())?;
            }
        }
    }

    /// The steps that fire all timers with the earliest deadline, if a timer is set.
    fn due_together(&self) -> Option<Vec<Step>> {
        let nodes = self.nodes.iter().enumerate();
        let timers = nodes.flat_map(|(node, it)| it.timers.iter().map(move |it| (node, it)));
        let first = timers.clone().map(|(_, it)| it.deadline).reduce(f64::min)?;
        let due = timers.filter(|(_, it)| it.deadline <= first);
        Some(due.map(|(node, it)| Step::new(node, Action::Timer(it.value.clone()))).collect())
    }
}
