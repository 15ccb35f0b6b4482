//! The states from which walks continue. The archive counts how often it has met each signature, and keeps one state for
//! each of the rarest.

use super::phase::Phase;
use crate::replay::world::World;
use pillars_core::sim::Rng;
use std::collections::BTreeMap;

/// The most states that are kept, and the most phases that lead to one.
const KEPT: usize = 600;
const DEPTH: usize = 60;

/// The number of states among which the most common one gives way to a new one.
const RIVALS: usize = 8;

/// A state, and the phases that lead to it.
pub(super) struct Place<'a> {
    pub world: World<'a>,
    pub phases: Vec<Phase>,
    /// The number for the next call. It is higher than the number of every call that was made.
    pub next_number: usize,
}

impl Place<'_> {
    pub fn copy(&self) -> Self {
        Self { world: self.world.fork(), phases: self.phases.clone(), ..*self }
    }
}

#[derive(Clone, Copy, Default)]
struct Known {
    /// How often the signature has been met or continued.
    visits: u32,
    /// The index of its state, if one is kept.
    kept: Option<usize>,
}

#[derive(Default)]
pub(super) struct Archive<'a> {
    known: BTreeMap<u64, Known>,
    places: Vec<(u64, Place<'a>)>,
}

impl<'a> Archive<'a> {
    pub fn signatures(&self) -> usize {
        self.known.len()
    }

    /// The indices of some random states, each with its visits.
    fn sample(&self, count: usize, random: &mut Rng) -> Vec<(usize, u32)> {
        let indices = (0..count.min(self.places.len())).map(|_| random.below(self.places.len()));
        indices.map(|at| (at, self.known[&self.places[at].0].visits)).collect()
    }

    /// A copy of the rarest of some states. The visits of each are multiplied by its depth to the power of `aversion`.
    pub fn rare(&mut self, choices: usize, aversion: u32, random: &mut Rng) -> Option<Place<'a>> {
        let weight = |(at, visits): &(usize, u32)| {
            u64::from(*visits) * (1 + self.places[*at].1.phases.len() as u64).pow(aversion)
        };
        let (at, _) = self.sample(choices, random).into_iter().min_by_key(weight)?;
        let (signature, place) = &self.places[at];
        self.known.entry(*signature).or_default().visits += 1;
        Some(place.copy())
    }

    /// Counts a state at a depth, and returns whether it is worth keeping: it is new, or lies less deep than the one that is
    /// kept, or by chance, because states with one signature still differ.
    pub fn meets(&mut self, signature: u64, depth: usize, random: &mut Rng) -> bool {
        let known = self.known.entry(signature).or_default();
        known.visits += 1;
        let is_lucky = random.uniform() < 0.3 / f64::from(known.visits).sqrt();
        let is_better = match known.kept {
            Some(at) => depth < self.places[at].1.phases.len(),
            None => known.visits == 1,
        };
        (is_better || is_lucky) && depth < DEPTH
    }

    pub fn keep(&mut self, signature: u64, place: Place<'a>, random: &mut Rng) {
        let at = self.known[&signature].kept.or_else(|| {
            let rivals = self.sample(if self.places.len() < KEPT { 0 } else { RIVALS }, random);
            rivals.into_iter().max_by_key(|(_, visits)| *visits).map(|(at, _)| at)
        });
        if let Some(at) = at {
            let (old, _) = std::mem::replace(&mut self.places[at], (signature, place));
            self.known.entry(old).or_default().kept = None;
        } else {
            self.places.push((signature, place));
        }
        self.known.entry(signature).or_default().kept = at.or(Some(self.places.len() - 1));
    }
}
