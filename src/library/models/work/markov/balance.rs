//! The balance equations of an irreducible chain, by the elimination of Grassmann, Taksar and Heyman
//! (1985), or by iteration where elimination would be too costly.
//!
//! A state is eliminated by passing each transition into it on to the states that follow it. The total
//! rate out of a state is summed from its transitions, where Gaussian elimination would subtract.

use super::error::ChainError;
use super::iteration;
use super::ordering::{MOST_STEPS, Plan};
use super::rows::{Row, renumbered};
use super::wide::Wide;
use pillars_core::interrupt::tick;
use std::ops::{Add, Div, Mul, Range};

/// Elimination is tried first if it takes few multiplications, or fewer for each transition than iteration usually costs.
const FEW_STEPS: u64 = 200_000_000;
const STEPS_OF_ITERATION: u64 = 10_000;

/// The numbers with which states are eliminated.
trait Rate: Copy + PartialEq + From<f64> + Into<Wide> + Add<Output = Self>
where
    Self: Mul<Output = Self> + Div<Output = Self>,
{
    /// Whether products and quotients of two such numbers neither overflow nor underflow.
    fn is_safe(self) -> bool;
}

impl Rate for f64 {
    fn is_safe(self) -> bool {
        self == 0.0 || (1e-150..1e150).contains(&self)
    }
}

impl Rate for Wide {
    fn is_safe(self) -> bool {
        true
    }
}

/// The stationary distribution, up to a factor. Transitions from a state to itself have no effect, so
/// the rows may hold rates or probabilities.
pub fn solve(rows: &[Row]) -> Result<Vec<Wide>, ChainError> {
    let by_elimination = |most_steps| Some(eliminated(rows, &Plan::within(rows, most_steps)?));
    let transitions = rows.iter().map(Vec::len).sum::<usize>() as u64;
    let cheap = (transitions * STEPS_OF_ITERATION).clamp(FEW_STEPS, MOST_STEPS);
    by_elimination(cheap)
        .or_else(|| iteration::solve(rows))
        .or_else(|| by_elimination(MOST_STEPS))
        .ok_or(ChainError::TooLarge)
}

fn eliminated(rows: &[Row], plan: &Plan) -> Vec<Wide> {
    let rows = renumbered(rows, &plan.order);
    // The probabilities of a long queue span more than the range of `f64`, which is faster.
    let solved = eliminate::<f64>(&rows, plan).or_else(|| eliminate::<Wide>(&rows, plan));

    let mut weights = vec![Wide::ZERO; rows.len()];
    for (state, weight) in plan.order.iter().zip(solved.into_iter().flatten()) {
        weights[*state] = weight;
    }
    weights
}

/// Eliminates the states in the order of their numbers. Gives up if a number leaves the safe range.
fn eliminate<R: Rate>(rows: &[Row], plan: &Plan) -> Option<Vec<Wide>> {
    let zero = R::from(0.0);
    let safe = |rate: R| rate.is_safe().then_some(rate);
    // For each state: its rates to `plan.later`, their sum, and its rates to `plan.earlier` as shares of those sums.
    let mut onward: Vec<Vec<R>> = vec![];
    let mut totals: Vec<R> = vec![];
    let mut back: Vec<Vec<R>> = vec![];

    let mut rates = vec![zero; rows.len()];
    for (state, row) in rows.iter().enumerate() {
        tick();
        for (to, rate) in row {
            rates[*to] = R::from(*rate);
        }
        let mut shares = Vec::with_capacity(plan.earlier[state].len());
        for gone in plan.earlier[state].iter().map(|gone| *gone as usize) {
            let rate = safe(std::mem::replace(&mut rates[gone], zero))?;
            let share = safe(rate / totals[gone])?;
            if share != zero {
                pass_on(share, &onward[gone], &plan.later[gone], &mut rates);
            }
            shares.push(share);
        }
        rates[state] = zero;

        let take = |to: u32| safe(std::mem::replace(&mut rates[to as usize], zero));
        let later = plan.later[state].iter().cloned().flatten();
        let left: Vec<R> = later.map(take).collect::<Option<_>>()?;
        totals.push(safe(left.iter().fold(zero, |sum, rate| sum + *rate))?);
        onward.push(left);
        back.push(shares);
    }

    // The last state gets the weight 1, and each passes its weight on to those that were eliminated before it.
    let mut weights = vec![Wide::ZERO; rows.len()];
    *weights.last_mut()? = Wide::from(1.0);
    for state in (0..rows.len()).rev() {
        for (gone, share) in plan.earlier[state].iter().zip(&back[state]) {
            weights[*gone as usize] = weights[*gone as usize] + weights[state] * (*share).into();
        }
    }
    Some(weights)
}

/// Adds a share of an eliminated state's rates to those of another state.
fn pass_on<R: Rate>(share: R, mut onward: &[R], targets: &[Range<u32>], rates: &mut [R]) {
    for range in targets {
        let (part, rest) = onward.split_at(range.len());
        for (rate, more) in rates[range.start as usize..range.end as usize].iter_mut().zip(part) {
            *rate = *rate + share * *more;
        }
        onward = rest;
    }
}
