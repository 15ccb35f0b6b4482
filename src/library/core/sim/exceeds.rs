//! The tails of distributions, with full precision.

use super::Distribution;
use super::distribution::Law;
use statrs::distribution::{ContinuousCDF as _, Gamma, Normal};

impl Distribution {
    /// The probability that a time exceeds `x`. It is precise even where 1 -
    /// [`Distribution::at_most`] is rounded to 0, except for phase-type distributions and measured
    /// values.
    #[doc(hidden)]
    pub fn exceeds(&self, x: f64) -> f64 {
        if x < 0.0 {
            return 1.0;
        }
        match &self.law {
            Law::Exponential { mean, .. } => (-x / mean).exp(),
            Law::Uniform { low, high } => ((high - x) / (high - low)).clamp(0.0, 1.0),
            Law::Erlang { stages, less, stage } => {
                let of = |stages: u32| match Gamma::new(f64::from(stages), 1.0 / stage) {
                    Ok(sum) => sum.sf(x),
                    // With zero stages the time is always 0.
                    Err(_) => 0.0,
                };
                (1.0 - less) * of(*stages) + if *less > 0.0 { less * of(stages - 1) } else { 0.0 }
            }
            Law::Hyperexponential(branches) => {
                let all: f64 = branches.iter().map(|(p, _)| p).sum();
                branches.iter().map(|(p, mean)| p * (-x / mean).exp()).sum::<f64>() / all
            }
            Law::Lognormal { mu, sigma } => Normal::standard().cdf((mu - x.ln()) / sigma),
            Law::Pareto { shape, scale } => (scale / x).min(1.0).powf(*shape),
            Law::Weibull { shape, scale } => (-(x / scale).powf(*shape)).exp(),
            Law::Deterministic { .. } | Law::Empirical(_) | Law::PhaseType(_) => {
                1.0 - self.at_most(x)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tails_complete_what_is_below() {
        let laws = [
            Distribution::exponential(2.0),
            Distribution::deterministic(1.5),
            Distribution::uniform(0.5, 2.5),
            Distribution::erlang(3, 2.0),
            Distribution::fitted(2.0, 0.3),
            Distribution::hyperexponential(&[(1.0, 0.5), (2.0, 1.0), (1.0, 3.0)]),
            Distribution::lognormal(1.0, 2.0),
            Distribution::pareto(1.5, 1.0),
            Distribution::weibull(0.7, 1.0),
            Distribution::empirical(&[3.0, 1.0, 2.0, 2.0]),
            Distribution::phase_type(&[0.4, 0.6], &[1.0, 3.0], &[&[0.0, 0.5], &[0.2, 0.0]]),
        ];
        for law in laws {
            for x in [-1.0, 0.0, 0.3, 1.0, 1.5, 2.0, 2.7, 9.0] {
                let all = law.exceeds(x) + law.at_most(x);
                assert!((all - 1.0).abs() < 1e-12, "{law} at {x}: {all}");
            }
        }
    }

    /// The expected values are e^-50, 1e20^-1.5, and e^-50 (1 + 50 + 1250).
    #[test]
    fn tails_keep_their_digits() {
        for (law, x, truth) in [
            (Distribution::exponential(2.0), 100.0, (-50_f64).exp()),
            (Distribution::pareto(1.5, 1.0), 1e20, 1e-30),
            (Distribution::erlang(3, 3.0), 50.0, 1301.0 * (-50_f64).exp()),
        ] {
            assert!((law.exceeds(x) / truth - 1.0).abs() < 1e-12, "{law}: {}", law.exceeds(x));
        }
    }
}
