//! Wald's sequential probability ratio test, which can decide after every request.

use pillars_core::checks::strict_probability;
use pillars_core::roots::Bracket;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A sequential test of a canary's failure rate (Wald, 1945). It distinguishes an acceptable rate,
/// `good`, from an unacceptable one, `bad`.
///
/// It sums the log-likelihood ratios of the requests, raises an alarm above ln((1 - β) / α), and
/// accepts the canary below ln(β / (1 - α)).
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sprt {
    good: f64,
    bad: f64,
    alpha: f64,
    beta: f64,
}

/// The results of [`Sprt::simulate`], as means with confidence intervals over the replications.
///
/// An earlier model, succeeded by `GroupSequentialTest`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SprtRun {
    /// The share of canaries with an alarm, from 0 to 1.
    pub alarms: Estimate,
    /// The number of requests until the decision.
    pub requests: Estimate,
}

impl Sprt {
    /// A test between these two failure rates (0 to 1), with probabilities of 5 % for a false alarm
    /// and for accepting a bad canary.
    ///
    /// # Panics
    /// If it is not 0 < `good` < `bad` < 1.
    #[track_caller]
    pub fn new(good: f64, bad: f64) -> Self {
        assert!(
            0.0 < good && good < bad && bad < 1.0,
            "Sprt::new: the shares of failures must be such that 0 < good < bad < 1, but good is \
             {good} and bad {bad}"
        );
        Self { good, bad, alpha: 0.05, beta: 0.05 }
    }

    /// Sets the probabilities of a false alarm (`alpha`) and of a miss (`beta`). The defaults are
    /// 0.05.
    ///
    /// # Panics
    /// If they are not above 0 and below 1, or do not add up to less than 1.
    #[track_caller]
    pub fn errors(self, alpha: f64, beta: f64) -> Self {
        const PLACE: &str = "Sprt::errors";
        strict_probability(PLACE, "probability of a false alarm", alpha);
        strict_probability(PLACE, "probability of a miss", beta);
        assert!(
            alpha + beta < 1.0,
            "{PLACE}: the probabilities of a false alarm and of a miss must add up to less than 1, \
             but they are {alpha} and {beta}"
        );
        Self { alpha, beta, ..self }
    }

    /// The limits of the summed log-likelihood ratio: below the first the canary is accepted, above
    /// the second an alarm is raised.
    pub fn bounds(&self) -> (f64, f64) {
        ((self.beta / (1.0 - self.alpha)).ln(), ((1.0 - self.beta) / self.alpha).ln())
    }

    /// What a failure and a success add to the log-likelihood ratio.
    fn steps(&self) -> (f64, f64) {
        ((self.bad / self.good).ln(), ((1.0 - self.bad) / (1.0 - self.good)).ln())
    }

    /// The probability of an alarm for a canary with the failure rate `p`, by Wald's approximation.
    ///
    /// It is (1 - B^h) / (A^h - B^h), where A and B are the exponentials of the upper and lower
    /// limit and h is the non-zero root of E[ratio^h] = 1: 1 for `good`, -1 for `bad`. The
    /// approximation assumes that the sum ends on a limit and not beyond it.
    ///
    /// # Panics
    /// If `p` is not above 0 and below 1.
    #[track_caller]
    pub fn alarms(&self, p: f64) -> f64 {
        strict_probability("Sprt::alarms", "share that fails", p);
        let ((low, high), h) = (self.bounds(), self.root(p));
        if h.abs() < 1e-9 {
            return -low / (high - low);
        }
        match h > 0.0 {
            true => (-(h * low).exp_m1()) / ((h * high).exp() - (h * low).exp()),
            // Divided by e^(h low), which may overflow.
            false => (-h * low).exp_m1() / (h * (high - low)).exp_m1(),
        }
    }

    /// The mean number of requests until the decision for a canary with the failure rate `p`, by
    /// Wald's approximation.
    ///
    /// # Panics
    /// If `p` is not above 0 and below 1.
    #[track_caller]
    pub fn requests(&self, p: f64) -> f64 {
        let alarms = self.alarms(p);
        let ((low, high), (failure, success)) = (self.bounds(), self.steps());
        if self.root(p).abs() < 1e-9 {
            return -low * high / (p * failure * failure + (1.0 - p) * success * success);
        }
        (alarms * high + (1.0 - alarms) * low) / (p * failure + (1.0 - p) * success)
    }

    /// The non-zero root h of p (bad/good)^h + (1-p) ((1-bad)/(1-good))^h = 1, unless 0 is a double
    /// root. The left side is convex, and decreases at 0 if the mean step is negative.
    fn root(&self, p: f64) -> f64 {
        let (failure, success) = self.steps();
        let mean = p * failure + (1.0 - p) * success;
        if mean.abs() < 1e-12 {
            return 0.0;
        }
        let sign = if mean < 0.0 { 1.0 } else { -1.0 };
        let excess =
            |h: f64| p * (sign * h * failure).exp_m1() + (1.0 - p) * (sign * h * success).exp_m1();
        let mut high = 1.0;
        while excess(high) < 0.0 {
            high *= 2.0;
        }
        // The function is 0 at 0 itself, so tiny values count as below the root.
        sign * Bracket::new(0.0, high).bisect(200, |h| excess(h) < 0.0 || h < 1e-12).high
    }

    /// Simulates `trials.customers` canaries with the failure rate `p` per replication.
    ///
    /// # Panics
    /// If `p` is not above 0 and below 1.
    #[track_caller]
    pub fn simulate(&self, p: f64, trials: Trials) -> SprtRun {
        strict_probability("Sprt::simulate", "share that fails", p);
        let ((low, high), (failure, success)) = (self.bounds(), self.steps());
        let per_request = -(-p).ln_1p();
        let runs = replicate(trials.replications, |replication| {
            let mut random = Rng::new(trials.seed, replication, "requests");
            let (mut alarms, mut requests) = (0.0, 0.0);
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let mut sum = 0.0;
                loop {
                    // The successes until the next failure, which may end the test.
                    let successes = (random.exponential() / per_request).floor();
                    let until_pass = ((low - sum) / success).ceil().max(1.0);
                    if successes >= until_pass {
                        requests += until_pass;
                        break;
                    }
                    sum += successes * success + failure;
                    requests += successes + 1.0;
                    if sum >= high {
                        alarms += 1.0;
                        break;
                    }
                }
            }
            [alarms, requests].map(|sum| sum / trials.customers as f64)
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        SprtRun { alarms: of(0).with_bound(trials.customers as f64), requests: of(1) }
    }
}
