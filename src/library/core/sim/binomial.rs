//! Binomial random numbers.

use super::Rng;

/// A binomial random number: successes in this many trials with the probability `p`. It jumps from
/// one success to the next, so rare ones are cheap.
pub fn binomial(random: &mut Rng, trials: u64, p: f64) -> u64 {
    if p <= 0.0 {
        return 0;
    }
    if p > 0.5 {
        return trials - binomial(random, trials, 1.0 - p);
    }
    let per_trial = -(-p).ln_1p();
    let (mut at, mut successes) = (0.0, 0);
    loop {
        // The failures before the next success, then the success.
        at += (random.exponential() / per_trial).floor() + 1.0;
        if at > trials as f64 {
            return successes;
        }
        successes += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leaps_are_binomial() {
        let mut random = Rng::new(3, 0, "binomial");
        for (n, p) in [(10u64, 0.3), (1000, 0.01), (20, 0.8), (5, 1.0), (5, 0.0)] {
            let draws: Vec<f64> = (0..20_000).map(|_| binomial(&mut random, n, p) as f64).collect();
            let mean = draws.iter().sum::<f64>() / 20_000.0;
            let variance = draws.iter().map(|x| (x - mean).powi(2)).sum::<f64>() / 20_000.0;
            let (m, v) = (n as f64 * p, n as f64 * p * (1.0 - p));
            assert!((mean - m).abs() <= 4.0 * (v / 20_000.0).sqrt(), "{n} {p}: {mean}");
            assert!((variance - v).abs() <= 0.06 * v, "{n} {p}: {variance} and {v}");
        }
    }
}
