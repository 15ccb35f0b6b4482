//! The balance equations of an irreducible chain, by iteration, with a bound on the relative error of each probability.
//!
//! An iterative method makes the residual small, which by itself says nothing about a probability of 10⁻²⁰. So the unknowns
//! here are the factors `u` by which the current weights are wrong. They approach 1, however small the weights are. They
//! satisfy `u = Pu`, where `P` holds the shares of each state's flow that come from the other states.
//!
//! For the bound, one state, the *anchor*, keeps its weight and is left out of `P`. The inverse of `I - P` then has no
//! negative entry. Suppose that a vector `z` makes `z - Pz` at least as large as the imbalance of each state. Then no factor
//! differs from 1 by more than its component of `z`. This is checked with the vectors as they were computed, so the bound
//! holds however well the iteration has converged.

use super::bicgstab::{Equations, largest};
use super::rows::{Row, reversed};
use super::wide::Wide;
use pillars_core::interrupt::tick;

/// The largest relative error of a weight that is accepted.
const ERROR: f64 = 1e-8;

/// The limit on the multiplications of all iterations.
const MOST_STEPS: u64 = 8_000_000_000;

/// The limit on the corrections of the weights, and on the iterations of each.
const ROUNDS: usize = 100;
const ITERATIONS: u64 = 400;

/// One correction gives no digit of a factor below this. A weight that is much too large thus takes several rounds.
const LEAST_FACTOR: f64 = 1e-9;

/// An imbalance below the first of these is settled, and so is one below the second that no longer shrinks.
const SETTLED: [f64; 2] = [1e-13, 1e-10];

/// The stationary distribution, up to a factor, or `None` if it cannot be shown to be accurate.
pub fn solve(rows: &[Row]) -> Option<Vec<Wide>> {
    let mut flows = Flows::new(rows);
    // An iteration passes over the transitions four times.
    let size: usize = rows.iter().map(|row| row.len() + 1).sum();
    let (mut budget, mut before) = (MOST_STEPS / (4 * size as u64), f64::INFINITY);

    for _ in 0..ROUNDS {
        flows.sweep();
        let (equations, imbalances) = flows.equations(None);
        let imbalance = largest(&imbalances);
        if imbalance < SETTLED[0] || imbalance < SETTLED[1] && imbalance > before / 4.0 {
            return (error_bound(&flows, budget)? < ERROR).then(|| flows.weights());
        }
        if budget == 0 || !imbalance.is_finite() {
            return None;
        }

        let allowed = ITERATIONS.min(budget);
        let (tolerance, mut left) = ((imbalance * 1e-11).max(SETTLED[0] / 10.0), allowed);
        flows.correct(&equations.solve(&imbalances, tolerance, &mut left));
        (budget, before) = (budget - (allowed - left), imbalance);
    }
    None
}

/// A bound on the relative error of all weights, if one is found in so many iterations.
fn error_bound(flows: &Flows, mut iterations: u64) -> Option<f64> {
    // The bound is lowest if the chain returns to the anchor often.
    let (equations, imbalances) = flows.equations(Some(flows.busiest()));
    let rounding = flows.sources.iter().map(|it| (it.len() + 4) as f64 * f64::EPSILON);
    let most = imbalances.iter().zip(rounding.clone()).map(|(it, rounding)| it.abs() + rounding);

    // Twice the imbalances leave room for the error with which `z` itself is found.
    let twice = Vec::from_iter(most.clone().map(|it| 2.0 * it));
    let z = equations.solve(&twice, f64::EPSILON, &mut iterations);
    let bound = largest(&z);
    let mut rows = equations.left_side(&z).into_iter().zip(most).zip(rounding);
    rows.all(|((left, most), rounding)| left - 2.0 * rounding * bound >= most).then_some(bound)
}

/// An estimate of how often the chain leaves each state. That is its weight times its total rate.
struct Flows {
    of_states: Vec<Wide>,
    totals: Vec<Wide>,
    /// For each state, those that lead to it, with the probability that they do so when they are left.
    sources: Vec<Vec<(u32, Wide)>>,
}

impl Flows {
    fn new(rows: &[Row]) -> Self {
        let total = |(state, row): (usize, &Row)| {
            let leaving = row.iter().filter(|(to, _)| *to != state);
            leaving.fold(Wide::ZERO, |sum, (_, rate)| sum + Wide::from(*rate))
        };
        let totals: Vec<Wide> = rows.iter().enumerate().map(total).collect();
        let sources = |(state, row): (usize, Row)| {
            let others = row.into_iter().filter(|(from, _)| *from != state);
            others.map(|(from, rate)| (from as u32, Wide::from(rate) / totals[from])).collect()
        };
        let sources = reversed(rows).into_iter().enumerate().map(sources).collect();

        // The method corrects a flow that is too large much more easily than one that is too small.
        Self { of_states: vec![Wide::from(1.0); rows.len()], totals, sources }
    }

    fn inflow(&self, state: usize) -> Wide {
        let add = |sum, (from, share): &(u32, Wide)| sum + self.of_states[*from as usize] * *share;
        self.sources[state].iter().fold(Wide::ZERO, add)
    }

    /// A forward and a backward sweep of Gauss-Seidel. They subtract nothing, and so keep all flows positive.
    fn sweep(&mut self) {
        tick();
        let states = 0..self.sources.len();
        for state in states.clone().chain(states.rev()) {
            self.of_states[state] = self.inflow(state);
        }
    }

    /// The state that is left most often.
    fn busiest(&self) -> usize {
        let exceeds = |state: usize, other: usize| {
            (self.of_states[state] / self.of_states[other]).to_f64() > 1.0
        };
        let busier = |best: usize, state: usize| if exceeds(state, best) { state } else { best };
        (0..self.of_states.len()).fold(0, busier)
    }

    /// The equations for the factors, and the relative imbalance of each state.
    fn equations(&self, anchor: Option<usize>) -> (Equations, Vec<f64>) {
        let (flows, mut equations, mut imbalances) =
            (&self.of_states, Equations::default(), vec![]);
        let is_free = |state: usize| Some(state) != anchor;
        for (state, sources) in self.sources.iter().enumerate() {
            let free = sources.iter().filter(|(from, _)| is_free(state) && is_free(*from as usize));
            let share = |(from, probability): &(u32, Wide)| {
                (*from, (flows[*from as usize] * *probability / flows[state]).to_f64())
            };
            equations.push(free.map(share));
            let inflow = if is_free(state) { self.inflow(state) } else { flows[state] };
            imbalances.push((inflow / flows[state]).to_f64() - 1.0);
        }
        (equations, imbalances)
    }

    /// Multiplies each flow by 1 plus its correction.
    fn correct(&mut self, corrections: &[f64]) {
        for (flow, correction) in self.of_states.iter_mut().zip(corrections) {
            *flow = *flow * Wide::from((1.0 + correction).abs().max(LEAST_FACTOR));
        }
    }

    fn weights(&self) -> Vec<Wide> {
        self.of_states.iter().zip(&self.totals).map(|(flow, total)| *flow / *total).collect()
    }
}
