//! The balance equations of an irreducible chain, by iteration, with a bound on the relative error of each probability.
//!
//! An iterative method makes the residual small, which by itself says nothing about a probability of 10⁻²⁰. So the unknowns
//! here are the factors by which the current weights are wrong. They are all near 1, however small the weights are. One
//! state, the *anchor*, keeps its weight, and the others' factors `u` satisfy `u - Pu = a`. Here `P` holds the shares of
//! each state's flow that come from the other states, and `a` the shares that come from the anchor.
//!
//! The inverse of `I - P` has no negative entry. Suppose that a vector `z` makes `z - Pz` at least as large as the imbalance
//! of each state. Then no factor differs from 1 by more than its component of `z`. This bound is checked with the vectors as
//! they were computed, so it holds however well the iteration has converged.

use super::bicgstab::{Equations, largest};
use super::rows::{Row, reversed};
use super::wide::Wide;
use pillars_core::interrupt::tick;
use std::collections::VecDeque;

/// The largest relative error of a weight that is accepted.
const ERROR: f64 = 1e-8;

/// The limit on the multiplications of all iterations.
const MOST_STEPS: u64 = 20_000_000_000;

/// The limit on the corrections of the weights, and on the iterations of each. A correction with the wrong anchor converges
/// slowly, but soon shows a better one.
const ROUNDS: usize = 100;
const ITERATIONS: u64 = 400;

/// One correction gives no digit of a factor below this.
const LEAST_FACTOR: f64 = 1e-9;

/// The stationary distribution, up to a factor, or `None` if it cannot be shown to be accurate.
pub fn solve(rows: &[Row]) -> Option<Vec<Wide>> {
    let mut flows = Flows::new(rows);
    let mut budget = None;
    for _ in 0..ROUNDS {
        flows.sweep();
        let (equations, imbalances, rounding) = flows.equations();
        let budget = budget.get_or_insert(MOST_STEPS / (4 * equations.size()));
        let imbalance = largest(&imbalances);
        if *budget == 0 || !imbalance.is_finite() {
            return None;
        }
        if imbalances.iter().zip(&rounding).all(|(it, rounding)| it.abs() < 4.0 * rounding) {
            let bound = error_bound(&equations, &imbalances, &rounding, budget)?;
            return (bound < ERROR).then(|| flows.weights());
        }

        let allowed = ITERATIONS.min(*budget);
        let (tolerance, mut left) = ((imbalance * 1e-11).max(f64::EPSILON / 4.0), allowed);
        flows.correct(&equations.solve(&imbalances, tolerance, &mut left));
        *budget -= allowed - left;
    }
    None
}

/// A bound on the relative error of all weights.
fn error_bound(
    equations: &Equations,
    imbalances: &[f64],
    rounding: &[f64],
    budget: &mut u64,
) -> Option<f64> {
    // Twice the imbalances leave room for the error with which `z` itself is found.
    let most = Vec::from_iter(imbalances.iter().zip(rounding).map(|(it, error)| it.abs() + error));
    let twice = Vec::from_iter(most.iter().map(|it| 2.0 * it));
    let z = equations.solve(&twice, f64::EPSILON, budget);

    let bound = largest(&z);
    let mut rows = equations.left_side(&z).into_iter().zip(most).zip(rounding);
    rows.all(|((left, most), error)| left - 2.0 * error * bound >= most).then_some(bound)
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

        // The flows spread from one state, so that those of rare states begin small.
        let mut flows = Self { of_states: vec![Wide::ZERO; rows.len()], totals, sources };
        let mut open = VecDeque::from([0]);
        flows.of_states[0] = Wide::from(1.0);
        while let Some(state) = open.pop_front() {
            for (to, _) in &rows[state] {
                if flows.of_states[*to] == Wide::ZERO {
                    flows.of_states[*to] = flows.inflow(*to);
                    open.push_back(*to);
                }
            }
        }
        flows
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

    /// The equations for the factors, and for each state its relative imbalance and a bound on the rounding error of that.
    fn equations(&self) -> (Equations, Vec<f64>, Vec<f64>) {
        // The errors are smallest if the chain returns to the anchor often.
        let flows = &self.of_states;
        let busier = |best: usize, state: usize| match (flows[state] / flows[best]).to_f64() > 1.0 {
            true => state,
            false => best,
        };
        let anchor = (0..flows.len()).fold(0, busier);

        let (mut equations, mut imbalances, mut rounding) = (Equations::default(), vec![], vec![]);
        for (state, sources) in self.sources.iter().enumerate() {
            // The anchor's equation says that its factor is 1.
            let sources: &[_] = if state == anchor { &[] } else { sources };
            let share = |(from, share): &(u32, Wide)| {
                (*from, (flows[*from as usize] * *share / flows[state]).to_f64())
            };
            equations.push(sources.iter().map(share).filter(|(from, _)| *from as usize != anchor));
            let inflow = if state == anchor { flows[state] } else { self.inflow(state) };
            imbalances.push((inflow / flows[state]).to_f64() - 1.0);
            rounding.push((sources.len() + 4) as f64 * f64::EPSILON);
        }
        (equations, imbalances, rounding)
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
