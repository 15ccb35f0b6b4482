//! Turns the path that a search has found into the steps of a run.

use super::reactions::{Failure, Reaction};
use super::space::Space;
use crate::replay::{Action, Step, World};
use std::collections::BTreeSet;

/// A world that follows the reactions of a path, and takes the eager reactions between them as the search did.
struct Follower<'a, 's, 'd> {
    world: World<'a>,
    space: &'s mut Space<'d>,
    locals: Vec<u32>,
    messages: Vec<u32>,
    known: BTreeSet<u32>,
}

/// The steps of a path from a world, including those in which a handler has failed after it. The faults are over
/// before the reaction with the index `stabilizes`, and the last of `crashes` ends the need for disks.
pub(super) fn steps(
    mut world: World,
    space: &mut Space,
    path: &[u32],
    stabilizes: Option<usize>,
    crashes: usize,
) -> Vec<Step> {
    // The search has seen the whole path, so nothing on it needs to be checked again.
    world.judges_states = false;
    let (locals, messages) = space.contents(&world, crashes > 0);
    let known = messages.iter().copied().collect();
    let mut follower = Follower { world, space, locals, messages, known };
    follower.saturate();
    let mut crashed = 0;
    for (at, reaction) in path.iter().enumerate() {
        if stabilizes == Some(at) {
            follower.world.take(&Step::new(0, Action::Stabilize));
        }
        let reaction = follower.space.sites.reactions.all[*reaction as usize].clone();
        follower.locals[reaction.steps[0].node] = reaction.local;
        follower.take(&reaction);
        follower.saturate();
        crashed += reaction.crashes as usize;
        if reaction.crashes > 0 && crashed == crashes {
            for local in &mut follower.locals {
                *local = follower.space.sites.reactions.without_disk(*local);
            }
            follower.saturate();
        }
    }
    if let Some(Failure::Handler(steps)) = &follower.space.sites.reactions.failure {
        let steps = steps.clone();
        follower.take(&Reaction { steps, ..Reaction::default() });
    }
    for node in &follower.space.last_crashes {
        follower.world.take(&Step::new(*node, Action::Crash { loses: 0 }));
    }
    follower.world.steps
}

impl Follower<'_, '_, '_> {
    fn take(&mut self, reaction: &Reaction) {
        let network = self.space.network;
        if network.has_rounds
            && network.restarts
            && matches!(reaction.steps[0].action, Action::Timer(_))
        {
            let letters = self.world.letters.iter();
            let lost = letters.filter(|it| it.is_in_flight() && !self.world.nodes[it.to].is_up);
            lost.map(Step::losing)
                .collect::<Vec<_>>()
                .iter()
                .for_each(|it| _ = self.world.take(it));
        }
        for step in &reaction.steps {
            self.world.take(step);
        }
        // The search has left out the syncs of repeated writes.
        while self.world.take(&Step::new(reaction.steps[0].node, Action::Sync)) {}
        self.messages.extend(reaction.sends.iter().filter(|it| self.known.insert(**it)));
    }

    fn saturate(&mut self) {
        let mut at = 0;
        while let Some(&message) = self.messages.get(at) {
            let sites = &mut self.space.sites;
            let local = self.locals[sites.reactions.stimuli[message as usize].node];
            at += 1;
            if !sites.reactions.locals[local as usize].node.is_up {
                continue;
            }
            for reaction in sites.eager(local, message).collect::<Vec<_>>() {
                let reaction = self.space.sites.reactions.all[reaction].clone();
                if reaction.sends.iter().any(|it| !self.known.contains(it)) {
                    self.take(&reaction);
                }
            }
        }
    }
}
