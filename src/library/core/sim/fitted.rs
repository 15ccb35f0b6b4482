//! Distributions of a given mean and squared coefficient of variation.

use super::distribution::{Distribution, Law};
use crate::checks::{not_negative, positive};
use crate::roots::Bracket;
use statrs::function::gamma::ln_gamma;

/// The largest number of stages of an Erlang distribution.
const MOST_STAGES: f64 = 10_000.0;

/// The largest number of phases, which is the size of a system of equations.
const MOST_PHASES: f64 = 100.0;

impl Distribution {
    /// A distribution with this mean and squared coefficient of variation (SCV). It is constant if
    /// the SCV is 0, a mixture of two Erlang distributions if it is below 1 (Tijms, 1994),
    /// exponential if it is 1, and hyperexponential with two branches of balanced means if it is
    /// above 1.
    ///
    /// ```
    /// # use pillars_core::sim::Distribution;
    /// let bursty = Distribution::fitted(2.0, 4.0);
    /// assert!((bursty.mean() - 2.0).abs() < 1e-9 && (bursty.scv() - 4.0).abs() < 1e-9);
    /// ```
    ///
    /// # Panics
    /// If the mean is not a positive, finite number, or the SCV is negative, not finite, or between
    /// 0 and 0.0001.
    #[track_caller]
    pub fn fitted(mean: f64, scv: f64) -> Self {
        let mean = positive("Distribution::fitted", "mean", mean);
        not_negative("Distribution::fitted", "squared coefficient of variation", scv);
        if scv == 0.0 {
            return Self::deterministic(mean);
        }
        if scv == 1.0 {
            return Self::exponential(mean);
        }
        if scv > 1.0 {
            let p = (1.0 + ((scv - 1.0) / (scv + 1.0)).sqrt()) / 2.0;
            return Self::hyperexponential(&[
                (p, mean / (2.0 * p)),
                (1.0 - p, mean / (2.0 * (1.0 - p))),
            ]);
        }
        let (stages, less, stage) = erlangs(mean, scv);
        assert!(
            stages <= MOST_STAGES,
            "Distribution::fitted: a squared coefficient of variation of {scv} needs more than \
             {MOST_STAGES} stages; give 0 for a constant, or at least {}",
            1.0 / MOST_STAGES
        );
        Law::Erlang { stages: stages as u32, less, stage }.into()
    }

    /// The Weibull distribution with this mean and squared coefficient of variation (SCV).
    ///
    /// # Panics
    /// If the mean is not a positive, finite number, or the SCV is not from 1e-6 to 1e6.
    #[track_caller]
    pub fn fitted_weibull(mean: f64, scv: f64) -> Self {
        const PLACE: &str = "Distribution::fitted_weibull";
        let mean = positive(PLACE, "mean", mean);
        assert!(
            (1e-6..=1e6).contains(&scv),
            "{PLACE}: the squared coefficient of variation must be from 1e-6 to 1e6, but it is {scv}"
        );
        // The SCV grows with k = 1 / shape: Γ(1 + 2k) / Γ(1 + k)² - 1.
        let log = |k: f64| ln_gamma(1.0 + 2.0 * k) - 2.0 * ln_gamma(1.0 + k);
        let k = Bracket::new(1e-4, 50.0).bisect_geometrically(|k| log(k) < scv.ln_1p()).high;
        Self::weibull(1.0 / k, mean / ln_gamma(1.0 + k).exp())
    }

    /// The Pareto distribution with this mean and squared coefficient of variation (SCV). Its shape
    /// is above 2, so that the variance is finite.
    ///
    /// # Panics
    /// If the mean or the SCV is not a positive, finite number.
    #[track_caller]
    pub fn fitted_pareto(mean: f64, scv: f64) -> Self {
        const PLACE: &str = "Distribution::fitted_pareto";
        let mean = positive(PLACE, "mean", mean);
        let scv = positive(PLACE, "squared coefficient of variation", scv);
        // SCV = 1 / (shape (shape - 2)).
        let shape = 1.0 + (1.0 + 1.0 / scv).sqrt();
        Self::pareto(shape, mean * (shape - 1.0) / shape)
    }

    /// A phase-type distribution with this mean and squared coefficient of variation (SCV). If the
    /// SCV is at least 0.5, it has two phases, the second of which follows with some probability (a
    /// Coxian distribution; Marie, 1980). Below, it is the same mixture of two Erlang distributions
    /// as [`Distribution::fitted`].
    ///
    /// # Panics
    /// If the mean is not a positive, finite number, or the SCV is below 0.01, which would need
    /// more than 100 phases.
    #[track_caller]
    pub fn fitted_phase_type(mean: f64, scv: f64) -> Self {
        const PLACE: &str = "Distribution::fitted_phase_type";
        let mean = positive(PLACE, "mean", mean);
        assert!(
            scv >= 1.0 / MOST_PHASES && scv.is_finite(),
            "{PLACE}: the squared coefficient of variation must be a number of at least {}, which \
             takes {MOST_PHASES} phases, but it is {scv}; take Distribution::fitted for less",
            1.0 / MOST_PHASES
        );
        if scv >= 0.5 {
            // Each phase contributes half of the mean. The second phase is entered with probability `second`, so it
            // lasts 1 / `second` times as long as the first.
            let (rate, second) = (2.0 / mean, (0.5 / scv).min(1.0));
            let go: [&[f64]; 2] = [&[0.0, second], &[0.0, 0.0]];
            return Self::phase_type(&[1.0, 0.0], &[rate, rate * second], &go);
        }
        let (stages, less, stage) = erlangs(mean, scv);
        // Starting in the second phase gives the Erlang distribution with one stage fewer.
        let begin = |i: usize| match i {
            0 => 1.0 - less,
            1 => less,
            _ => 0.0,
        };
        let begin: Vec<f64> = (0..stages as usize).map(begin).collect();
        let next = |i: usize| (0..begin.len()).map(|j| f64::from(u8::from(j == i + 1))).collect();
        let go: Vec<Vec<f64>> = (0..begin.len()).map(next).collect();
        let rows: Vec<&[f64]> = go.iter().map(Vec::as_slice).collect();
        Self::phase_type(&begin, &vec![1.0 / stage; begin.len()], &rows)
    }
}

/// For the mixture of two Erlang distributions (Tijms, 1994): the number of stages, the probability
/// of one stage fewer, and the mean of each stage.
fn erlangs(mean: f64, scv: f64) -> (f64, f64, f64) {
    let stages = (1.0 / scv).ceil();
    let root = (stages * (1.0 + scv) - stages * stages * scv).max(0.0).sqrt();
    let less = ((stages * scv - root) / (1.0 + scv)).clamp(0.0, 1.0);
    (stages, less, mean / (stages - less))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mean_and_variation_are_those_that_were_given() {
        type Fit = (&'static str, fn(f64, f64) -> Distribution);
        let fits: [Fit; 3] = [
            ("W", Distribution::fitted_weibull),
            ("Pa", Distribution::fitted_pareto),
            ("PH", Distribution::fitted_phase_type),
        ];
        for (letter, fit) in fits {
            for mean in [0.01, 1.0, 40.0] {
                for scv in [0.012, 0.1, 0.3, 0.5, 0.7, 1.0, 4.0, 30.0] {
                    let law = fit(mean, scv);
                    assert_eq!(law.letter(), letter);
                    assert!((law.mean() / mean - 1.0).abs() < 1e-9, "{letter} {mean} {scv}: {law}");
                    assert!((law.scv() / scv - 1.0).abs() < 1e-6, "{letter} {mean} {scv}: {law}");
                }
            }
        }
        // Both constructions give the same distribution.
        let ours = Distribution::fitted_phase_type(2.0, 0.3);
        let mixture = Distribution::fitted(2.0, 0.3);
        for x in [0.5, 1.0, 3.0] {
            assert!((ours.at_most(x) - mixture.at_most(x)).abs() < 1e-9);
        }
        assert!(
            (Distribution::fitted_weibull(1.0, 1.0).at_most(1.0) + (-1.0f64).exp_m1()).abs() < 1e-9
        );
    }

    #[test]
    #[should_panic(expected = "of at least 0.01, which takes 100 phases, but it is 0.001")]
    fn a_chain_of_a_thousand_phases_is_refused() {
        Distribution::fitted_phase_type(1.0, 0.001);
    }

    #[test]
    #[should_panic(expected = "must be from 1e-6 to 1e6, but it is NaN")]
    fn what_is_no_variation_is_refused() {
        Distribution::fitted_weibull(1.0, f64::NAN);
    }
}
