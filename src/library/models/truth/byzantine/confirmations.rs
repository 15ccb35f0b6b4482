//! The risk of a double spend on a blockchain: how safe a payment is after a number of
//! confirmations, depending on the attacker's share of the computing power.

use pillars_core::checks::positive;
use pillars_core::sim::{Estimate, Rng, replicate};

/// Races in one replication of the simulation.
const RACES: usize = 1_000;
/// An attacker who is this many blocks behind is assumed to have lost. The error is at most (q / (1
/// - q))^LOST, which is below 1e-9 for shares up to 0.45.
const LOST: i64 = 110;

#[track_caller]
fn minority(place: &str, share: f64) -> f64 {
    assert!(
        (0.0..0.5).contains(&share),
        "{place}: the attacker's share must be at least 0 and below 0.5, but it is {share}; with \
         half of the computing power or more, the attacker always catches up"
    );
    share
}

/// Returns Nakamoto's approximation of [`double_spend`], the probability that an attacker reverses
/// a payment with `blocks` confirmations (2008, section 11). `share` is the attacker's share of the
/// computing power, from 0 to 0.5.
///
/// The formula assumes that the attacker's progress is Poisson distributed, as if the confirmations
/// had taken exactly their average time. It underestimates small probabilities.
///
/// # Panics
/// If the share is negative, or 0.5 or more.
#[track_caller]
pub fn double_spend_poisson(share: f64, blocks: usize) -> f64 {
    let ratio = odds(minority("double_spend_poisson", share));
    let progress = blocks as f64 * ratio;
    // The logarithm of the probability of no block, and the ratio of each probability to the one
    // before.
    catching_up(ratio, blocks, -progress, |found| progress / (found + 1) as f64)
}

/// Returns the probability that an attacker reverses a payment with `blocks` confirmations, by
/// secretly building a longer chain from the moment of the payment on. `share` is the attacker's
/// share of the computing power, from 0 to 0.5.
///
/// The result is exact: while the honest miners find `blocks` blocks, the number of the attacker's
/// blocks has a negative binomial distribution. Rosenfeld (2014, section 4) obtains the same
/// probability for an attacker who has mined one block before the payment, but needs to get ahead.
///
/// # Panics
/// If the share is negative, or 0.5 or more.
///
/// ```
/// # use pillars_truth::byzantine::double_spend;
/// // An attacker with 10 % of the computing power, after six confirmations.
/// assert!((double_spend(0.1, 6) - 0.000_591).abs() < 1e-6);
/// ```
#[track_caller]
pub fn double_spend(share: f64, blocks: usize) -> f64 {
    let q = minority("double_spend", share);
    let none = blocks as f64 * (1.0 - q).ln();
    catching_up(odds(q), blocks, none, |found| q * (found + blocks) as f64 / (found + 1) as f64)
}

/// The probability that the attacker catches up. The probabilities that the attacker has found 0,
/// 1, 2, … blocks begin with e^`none`, and each is the one before times `factor`. With fewer than
/// `blocks` blocks, the attacker still catches up with probability `ratio` to the power of the
/// difference.
///
/// The sum runs over logarithms, smallest terms first, so that no digits are lost.
fn catching_up(ratio: f64, blocks: usize, none: f64, factor: impl Fn(usize) -> f64) -> f64 {
    let (mut sum, mut log) = (0.0, none);
    for found in 0.. {
        let lacks = blocks.saturating_sub(found);
        let term = match lacks {
            0 => log.exp(),
            _ => (log + lacks as f64 * ratio.ln()).exp(),
        };
        sum += term;
        let factor = factor(found);
        // From here on the terms decrease at least geometrically, and the rest of the sum is
        // negligible.
        if lacks == 0 && factor < 1.0 && term * factor / (1.0 - factor) < 1e-17 * sum.max(1e-300) {
            break;
        }
        log += factor.ln();
    }
    sum.min(1.0)
}

/// Returns the number of confirmations after which the probability of [`double_spend`] is below
/// `risk`. `share` is the attacker's share of the computing power, from 0 to 0.5.
///
/// # Panics
/// If the share is negative, or 0.5 or more; if the risk is not a positive number; or if more than
/// 100,000 confirmations are needed.
///
/// ```
/// # use pillars_truth::byzantine::confirmations_needed;
/// assert_eq!(confirmations_needed(0.1, 0.001), 6);
/// ```
#[track_caller]
pub fn confirmations_needed(share: f64, risk: f64) -> usize {
    const PLACE: &str = "confirmations_needed";
    let (share, risk) = (minority(PLACE, share), positive(PLACE, "risk", risk));
    // The probability decreases with each confirmation, so a binary search finds the number.
    let (mut few, mut enough) = (0, 100_000);
    assert!(
        double_spend(share, enough) < risk,
        "{PLACE}: a share of {share} and a risk of {risk} need more than 100,000 confirmations; \
         allow a greater risk, or use a smaller share"
    );
    while few < enough {
        let middle = (few + enough) / 2;
        match double_spend(share, middle) < risk {
            true => enough = middle,
            false => few = middle + 1,
        }
    }
    enough
}

/// Estimates the probability of [`double_spend`] by simulation, with its confidence interval. Each
/// of the `replications` replications consists of 1,000 races between the attacker and the honest
/// miners.
///
/// # Panics
/// If the share is not between 0 and 0.45, or there are fewer than 2 replications.
#[track_caller]
pub fn simulate_double_spend(
    share: f64,
    blocks: usize,
    replications: usize,
    seed: u64,
) -> Estimate {
    assert!(
        (0.0..=0.45).contains(&share) && replications >= 2,
        "simulate_double_spend: the attacker's share must be from 0 to 0.45 and there must be at \
         least 2 replications, but they are {share} and {replications}; closer to 0.5, a race takes \
         too long"
    );
    let wins = replicate(replications, |replication| {
        let mut stream = Rng::new(seed, replication, "blocks");
        let wins = (0..RACES).filter(|_| catches_up(share, blocks, &mut stream)).count();
        wins as f64 / RACES as f64
    });
    Estimate::of(&wins).with_bound(RACES as f64)
}

fn catches_up(share: f64, blocks: usize, stream: &mut Rng) -> bool {
    let (mut honest, mut behind) = (0, 0i64);
    while honest < blocks || (1..LOST).contains(&behind) {
        match stream.uniform() < share {
            true => behind -= 1,
            false => (honest, behind) = (honest + 1, behind + 1),
        }
    }
    behind <= 0
}

fn odds(share: f64) -> f64 {
    share / (1.0 - share)
}

#[cfg(test)]
mod tests {
    use super::*;
    use statrs::function::beta::beta_reg;

    #[test]
    fn the_exact_probability_is_an_incomplete_beta_function() {
        // Grunspan and Pérez-Marco (2018), theorem 1: I_4pq(z, 1/2).
        for share in [0.05, 0.1, 0.3, 0.45] {
            for blocks in [1, 2, 6, 24, 100] {
                let beta = beta_reg(blocks as f64, 0.5, 4.0 * share * (1.0 - share));
                let told = double_spend(share, blocks);
                assert!((told - beta).abs() < 1e-9, "{share}, {blocks}: {told} and {beta}");
            }
        }
    }
}
