//! What a handler can learn besides its event: clocks and random choices.

use super::value::Value;
use crate::cluster::Seen;
use pillars_core::sim::Rng;
use std::collections::VecDeque;

/// The clocks and the source of choices for one step of a node. It records what the step has used,
/// so that the step can be repeated.
#[derive(Clone, Debug, Default)]
pub struct Surroundings {
    /// The monotonic clock, in milliseconds.
    pub now: f64,
    /// The wall clock, in milliseconds.
    pub wall: f64,
    /// The source of choices and of the delays of timers. Without one, the first option and the
    /// shortest delay are taken.
    pub random: Option<Rng>,
    /// The clients' timeouts have passed for all requests with a lower number than this.
    pub(crate) expired: usize,
    /// The first choices, if they are given.
    pub(crate) script: Vec<usize>,
    /// Each choice that was made, with the number of its options.
    pub(crate) chosen: Vec<(usize, usize)>,
    pub(crate) has_read_now: bool,
    pub(crate) has_read_wall: bool,
    /// The number of the step, in a run without time.
    pub(crate) step: usize,
    /// The kinds of message and timer of all steps with these surroundings.
    pub(crate) seen: Seen,
    /// The messages that the node has sent to itself in this step, and has yet to handle.
    pub(crate) own: VecDeque<Value>,
    /// The number of things that the handlers of this step have done.
    pub(crate) done: usize,
}

impl Surroundings {
    /// Forgets what the last step has used.
    pub fn clear(&mut self) {
        self.chosen.clear();
        self.own.clear();
        (self.has_read_now, self.has_read_wall) = (false, false);
    }

    pub(crate) fn choose(&mut self, options: usize) -> usize {
        let choice = match (self.script.get(self.chosen.len()), &mut self.random) {
            (Some(choice), _) => (*choice).min(options - 1),
            (None, Some(random)) => random.below(options),
            (None, None) => 0,
        };
        self.chosen.push((choice, options));
        choice
    }

    pub(crate) fn delay(&mut self, least: f64, most: f64) -> f64 {
        match &mut self.random {
            Some(random) if most > least => least + (most - least) * random.uniform(),
            _ => least,
        }
    }

    pub(crate) fn choices(&self) -> Vec<usize> {
        self.chosen.iter().map(|(choice, _)| *choice).collect()
    }

    /// The choices that follow those of this step in lexicographic order, or `None` after the last.
    pub(crate) fn next_choices(&self) -> Option<Vec<usize>> {
        let last = self.chosen.iter().rposition(|(choice, options)| choice + 1 < *options)?;
        let mut choices = self.choices();
        choices.truncate(last + 1);
        choices[last] += 1;
        Some(choices)
    }
}
