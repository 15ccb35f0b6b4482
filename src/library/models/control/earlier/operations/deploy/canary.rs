//! A canary release that is judged repeatedly while requests come in.

use super::group_sequential::GroupSequentialTest;
use super::proportions::z_score;
use pillars_core::checks::{at_least, strict_probability};
use pillars_core::sim::binomial::binomial;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use std::fmt;
use std::sync::Arc;

/// What is known when a canary is judged.
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Counts {
    /// The number of this look, counted from 1.
    pub look: usize,
    /// The requests so far to the old version and to the canary.
    pub requests: [f64; 2],
    /// The failed requests so far of the old version and of the canary.
    pub failed: [f64; 2],
}

impl Counts {
    /// The z-score of the difference between the canary's failure rate and that of the old version,
    /// with the pooled variance.
    pub fn z(&self) -> f64 {
        z_score(self.failed, self.requests)
    }
}

/// A decision about a canary.
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CanaryDecision {
    /// Raise an alarm and roll the canary back.
    Alarm,
    /// Release the canary to all requests.
    Go,
}

type Rule = Arc<dyn Fn(&Counts) -> Option<CanaryDecision> + Send + Sync>;

/// A canary release: the old version and the canary get equal numbers of requests, and a rule
/// judges them after each batch. A canary without an alarm is released after the last batch.
///
/// ```
/// # use pillars_control::operations::{Canary, GroupSequentialTest};
/// # use pillars_core::sim::Trials;
/// // Five looks at equal versions, each at the 5 % level, raise 14.2 % false alarms (Armitage,
/// // McPherson and Rowe, 1969).
/// let canary = Canary::new(0.1, 0.1, 1_000, GroupSequentialTest::at_each(5, 0.05));
/// assert!((canary.alarms().unwrap() - 0.142).abs() < 0.001);
/// assert!(canary.simulate(Trials::new(10, 500)).alarms.error_in_half_widths(0.142) < 2.0);
/// ```
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone)]
pub struct Canary {
    old: f64,
    canary: f64,
    batch: usize,
    looks: usize,
    rule: Rule,
    theory: Option<GroupSequentialTest>,
}

/// The results of [`Canary::simulate`], as means with confidence intervals over the replications.
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CanaryRun {
    /// The share of canaries with an alarm, from 0 to 1: false alarms if both versions are equal,
    /// otherwise the power of the rule.
    pub alarms: Estimate,
    /// The number of looks until the decision.
    pub looks: Estimate,
    /// The number of failed requests to the canary until the decision.
    pub failed: Estimate,
}

impl Canary {
    /// A canary with the true failure rates of both versions (0 to 1), the number of requests to
    /// each version between two looks, and one of the rules of [`GroupSequentialTest`].
    ///
    /// # Panics
    /// If a failure rate is not above 0 and below 1, or `batch` is 0.
    #[track_caller]
    pub fn new(old: f64, canary: f64, batch: usize, looks: GroupSequentialTest) -> Self {
        let bounds = looks.bounds().to_vec();
        let rule = move |seen: &Counts| {
            (seen.z().abs() > bounds[seen.look - 1]).then_some(CanaryDecision::Alarm)
        };
        let count = looks.bounds().len();
        Self {
            theory: Some(looks),
            ..Self::checked("Canary::new", [old, canary], batch, count, rule)
        }
    }

    /// A canary with your own rule, which is called after each of up to `looks` batches:
    /// `|seen| (seen.failed[1] > 2.0 * seen.failed[0] + 10.0).then_some(CanaryDecision::Alarm)`.
    ///
    /// # Panics
    /// As [`Canary::new`]; if `looks` is 0.
    #[track_caller]
    pub fn custom(
        old: f64,
        canary: f64,
        batch: usize,
        looks: usize,
        rule: impl Fn(&Counts) -> Option<CanaryDecision> + Send + Sync + 'static,
    ) -> Self {
        Self::checked("Canary::custom", [old, canary], batch, looks, rule)
    }

    #[track_caller]
    fn checked(
        place: &str,
        [old, canary]: [f64; 2],
        batch: usize,
        looks: usize,
        rule: impl Fn(&Counts) -> Option<CanaryDecision> + Send + Sync + 'static,
    ) -> Self {
        Self {
            old: strict_probability(place, "old version's share of failures", old),
            canary: strict_probability(place, "canary's share of failures", canary),
            batch: at_least(place, "requests between two looks", batch, 1),
            looks: at_least(place, "looks", looks, 1),
            rule: Arc::new(rule),
            theory: None,
        }
    }

    /// The mean of the z-score at the first look: (p1 - p0) / sqrt((p0 q0 + p1 q1) / batch).
    pub fn drift(&self) -> f64 {
        let both = |p: f64| p * (1.0 - p);
        (self.canary - self.old) / ((both(self.old) + both(self.canary)) / self.batch as f64).sqrt()
    }

    /// The share of canaries with an alarm (0 to 1), in the normal approximation; `None` for your
    /// own rule.
    pub fn alarms(&self) -> Option<f64> {
        self.theory.as_ref().map(|looks| looks.crossed(self.drift()))
    }

    /// The mean number of looks until the decision, in the normal approximation; `None` for your
    /// own rule.
    pub fn expected_looks(&self) -> Option<f64> {
        self.theory.as_ref().map(|looks| looks.expected(self.drift()))
    }

    /// Simulates `trials.customers` canaries per replication.
    pub fn simulate(&self, trials: Trials) -> CanaryRun {
        let runs = replicate(trials.replications, |replication| {
            let mut random = Rng::new(trials.seed, replication, "requests");
            let mut sums = [0.0; 3];
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let mut seen = Counts { look: 0, requests: [0.0; 2], failed: [0.0; 2] };
                let mut verdict = None;
                while verdict.is_none() && seen.look < self.looks {
                    seen.look += 1;
                    for (side, p) in [self.old, self.canary].into_iter().enumerate() {
                        seen.requests[side] += self.batch as f64;
                        seen.failed[side] += binomial(&mut random, self.batch as u64, p) as f64;
                    }
                    verdict = (self.rule)(&seen);
                }
                sums[0] += f64::from(u8::from(verdict == Some(CanaryDecision::Alarm)));
                sums[1] += seen.look as f64;
                sums[2] += seen.failed[1];
            }
            sums.map(|sum| sum / trials.customers as f64)
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        CanaryRun { alarms: of(0).with_bound(trials.customers as f64), looks: of(1), failed: of(2) }
    }
}

impl fmt::Debug for Canary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "a canary that fails {} against {}, up to {} looks after {} requests each",
            self.canary, self.old, self.looks, self.batch
        )
    }
}
