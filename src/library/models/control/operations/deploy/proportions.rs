//! A canary as a test with a fixed number of requests.

use pillars_core::checks::{at_least, strict_probability};
use pillars_core::sim::binomial::binomial;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use statrs::distribution::{ContinuousCDF, Normal};

/// A two-sided z-test that compares the failure rates of the old version and the canary once, with
/// the pooled variance.
///
/// ```
/// # use pillars_control::operations::ProportionTest;
/// // 1 % of the requests fail at the old version and 2 % at the canary.
/// let test = ProportionTest::new(0.01, 0.02, 4_000, 4_000);
/// assert!(test.power() > 0.9);
/// // The number of requests to each version that finds the difference in 80 % of the cases.
/// assert_eq!(test.needed(0.8), 2_319);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ProportionTest {
    old: f64,
    canary: f64,
    requests: [u64; 2],
    level: f64,
}

/// The quantile of the standard normal distribution.
pub(super) fn normal_quantile(p: f64) -> f64 {
    Normal::standard().inverse_cdf(p)
}

/// The distribution function of the standard normal distribution.
pub(crate) fn normal_below(x: f64) -> f64 {
    Normal::standard().cdf(x)
}

/// The z-score of the difference between the canary's failure rate and that of the old version,
/// with the pooled variance; 0 if all or no requests have failed.
pub(super) fn z_score(failed: [f64; 2], requests: [f64; 2]) -> f64 {
    let pooled = (failed[0] + failed[1]) / (requests[0] + requests[1]);
    let variance = pooled * (1.0 - pooled) * (1.0 / requests[0] + 1.0 / requests[1]);
    let gap = failed[1] / requests[1] - failed[0] / requests[0];
    if variance > 0.0 { gap / variance.sqrt() } else { 0.0 }
}

impl ProportionTest {
    /// A test with the true failure rates of both versions (0 to 1) and the number of requests to
    /// each. The significance level is 5 %.
    ///
    /// # Panics
    /// If a failure rate is not above 0 and below 1, or a number of requests is 0.
    #[track_caller]
    pub fn new(old: f64, canary: f64, requests_to_old: usize, requests_to_canary: usize) -> Self {
        const PLACE: &str = "ProportionTest::new";
        at_least(PLACE, "requests to the old version", requests_to_old, 1);
        at_least(PLACE, "requests to the canary", requests_to_canary, 1);
        Self {
            old: strict_probability(PLACE, "old version's share of failures", old),
            canary: strict_probability(PLACE, "canary's share of failures", canary),
            requests: [requests_to_old as u64, requests_to_canary as u64],
            level: 0.05,
        }
    }

    /// Sets the significance level: the probability of an alarm if both versions are equal. The
    /// default is 0.05.
    ///
    /// # Panics
    /// If `level` is not above 0 and below 1.
    #[track_caller]
    pub fn level(self, level: f64) -> Self {
        Self { level: strict_probability("ProportionTest::level", "level", level), ..self }
    }

    /// The power: the probability of an alarm, in the normal approximation (Fleiss, Statistical
    /// Methods for Rates and Proportions).
    pub fn power(&self) -> f64 {
        let [n0, n1] = self.requests.map(|n| n as f64);
        let pooled = (n0 * self.old + n1 * self.canary) / (n0 + n1);
        let null = (pooled * (1.0 - pooled) * (1.0 / n0 + 1.0 / n1)).sqrt();
        let own =
            (self.old * (1.0 - self.old) / n0 + self.canary * (1.0 - self.canary) / n1).sqrt();
        let bound = normal_quantile(1.0 - self.level / 2.0) * null;
        let gap = self.canary - self.old;
        normal_below((gap - bound) / own) + normal_below((-gap - bound) / own)
    }

    /// The number of requests to each version that gives this power, in the normal approximation.
    ///
    /// # Panics
    /// If `power` is not above 0 and below 1, or both failure rates are equal.
    #[track_caller]
    pub fn needed(&self, power: f64) -> usize {
        const PLACE: &str = "ProportionTest::needed";
        strict_probability(PLACE, "power", power);
        assert!(
            self.old != self.canary,
            "{PLACE}: the two failure rates must differ, but both are {}; no number of requests \
             can tell equal versions apart",
            self.old
        );
        let both = |p: f64| p * (1.0 - p);
        let pooled = (self.old + self.canary) / 2.0;
        let root = normal_quantile(1.0 - self.level / 2.0) * (2.0 * both(pooled)).sqrt()
            + normal_quantile(power) * (both(self.old) + both(self.canary)).sqrt();
        (root / (self.canary - self.old)).powi(2).ceil() as usize
    }

    /// The share of canaries with an alarm (0 to 1), measured over `trials.customers` canaries per
    /// replication.
    pub fn simulate(&self, trials: Trials) -> Estimate {
        let bound = normal_quantile(1.0 - self.level / 2.0);
        let alarms = replicate(trials.replications, |replication| {
            let mut random = Rng::new(trials.seed, replication, "requests");
            let mut alarms = 0;
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let failed = [
                    binomial(&mut random, self.requests[0], self.old) as f64,
                    binomial(&mut random, self.requests[1], self.canary) as f64,
                ];
                let z = z_score(failed, self.requests.map(|n| n as f64));
                alarms += usize::from(z.abs() > bound);
            }
            alarms as f64 / trials.customers as f64
        });
        Estimate::of(&alarms).with_bound(trials.customers as f64)
    }
}
