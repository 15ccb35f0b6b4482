//! Whether chance ends a loop.
//!
//! That an edge leads out of a loop with random steps says little: the scheduler may never take it, or the real delays may rule
//! it out. So the loop is tried. Chance draws the delays and the handlers' choices, timers fire at their deadlines, and the
//! scheduler orders the messages so as to stay. After a failure it avoids the last choice that it made.

use super::stalls::Stalls;
use crate::check::models::{Debt, Edge, Graph, Loop, fair_loops};
use pillars_core::sim::Rng;
use std::collections::{BTreeMap, BTreeSet};

/// The steps for which a loop must be kept up, the attempts at one, and the steps of all attempts of a search.
const LASTING: usize = 10_000;
const ATTEMPTS: usize = 40;
const EFFORT: usize = 2_000_000;

/// A state, and the stimulus that the scheduler has chosen in it.
type Decision = (u32, u32);

pub(super) struct Trials<'t, 's, 'a> {
    stalls: &'t Stalls<'s, 'a>,
    random: Rng,
    effort: usize,
    /// The edges that an attempt has taken in its second half.
    taken: BTreeMap<u32, Vec<Edge>>,
}

impl<'t, 's, 'a> Trials<'t, 's, 'a> {
    pub fn new(stalls: &'t Stalls<'s, 'a>) -> Self {
        Self { stalls, random: Rng::new(0, 0, "loops"), effort: EFFORT, taken: BTreeMap::new() }
    }

    /// A fair loop that the scheduler keeps up within these sorted states, if an attempt finds one.
    pub fn kept_up(&mut self, states: &[u32], debt: &Debt) -> Option<Loop> {
        let mut avoided = BTreeSet::new();
        for _ in 0..ATTEMPTS {
            pillars_core::interrupt::tick();
            match self.attempt(states, &avoided) {
                Err(last) => avoided.extend(last),
                Ok(()) => {
                    if let Some(found) = fair_loops(self, debt, false).next() {
                        return Some(found);
                    }
                }
            }
        }
        None
    }

    /// The error is the last choice of the scheduler, if it had any.
    fn attempt(
        &mut self,
        states: &[u32],
        avoided: &BTreeSet<Decision>,
    ) -> Result<(), Option<Decision>> {
        let (stalls, reactions) = (self.stalls, &self.stalls.space.sites.reactions);
        let stimulus = |edge: &Edge| reactions.all[edge.step as usize].stimulus;
        let (mut state, mut now, mut last) = (states[self.random.below(states.len())], 0.0, None);
        let mut deadlines = BTreeMap::new();
        self.taken.clear();
        for step in 0..LASTING {
            self.effort = self.effort.checked_sub(1).ok_or(None)?;
            let (sites, edges) = (stalls.state(state).0, stalls.edges(state));
            let locals =
                sites.iter().map(|it| &reactions.locals[stalls.space.sites.local(*it) as usize]);
            let timers = locals.flat_map(|it| it.timers.iter().zip(&it.node.timers));
            let mut first = f64::INFINITY;
            for (timer, set) in timers {
                let deadline = deadlines.entry(*timer).or_insert_with(|| self.delay(set.delays));
                first = first.min(*deadline);
            }
            if stalls.space.is_quiet(sites) {
                now = first.max(now);
            }
            let is_possible = |edge: &&Edge| {
                deadlines.get(&stimulus(edge)).is_none_or(|deadline| *deadline <= now)
                    || stalls.overdue.contains(&(state, edge.step))
            };
            let outcomes = |of: u32| edges.iter().filter(move |edge| stimulus(edge) == of);
            let stays = |of: &u32| {
                !avoided.contains(&(state, *of))
                    && outcomes(*of).all(|edge| states.binary_search(&edge.to).is_ok())
            };
            let options: BTreeSet<u32> = edges.iter().filter(is_possible).map(stimulus).collect();
            let options: Vec<u32> = options.into_iter().filter(stays).collect();
            let chosen = *options.get(self.random.below(options.len().max(1))).ok_or(last)?;
            last = if options.len() > 1 { Some((state, chosen)) } else { last };
            let outcomes: Vec<&Edge> = outcomes(chosen).collect();
            let edge = Edge { is_random: false, ..*outcomes[self.random.below(outcomes.len())] };
            let reaction = &reactions.all[edge.step as usize];
            for (timer, (_, delays)) in reaction.timers.iter().zip(&reaction.settings) {
                deadlines.insert(*timer, now + self.delay(*delays));
            }
            if 2 * step >= LASTING && !self.edges(state).contains(&edge) {
                self.taken.entry(state).or_default().push(edge);
            }
            state = edge.to;
        }
        Ok(())
    }

    fn delay(&mut self, (least, most): (f64, f64)) -> f64 {
        least + (most - least) * self.random.uniform()
    }
}

/// The graph of the latest attempt.
impl Graph for Trials<'_, '_, '_> {
    fn states(&self) -> usize {
        self.stalls.states()
    }

    fn edges(&self, state: u32) -> &[Edge] {
        self.taken.get(&state).map_or(&[], Vec::as_slice)
    }

    fn tasks(&self, state: u32) -> Vec<u32> {
        self.stalls.tasks(state)
    }

    fn serves(&self, edge: Edge, task: u32) -> bool {
        self.stalls.serves(edge, task)
    }
}
