//! Health checks: when a load balancer takes a server out, and when it lets the server in again.
//!
//! A check can fail although the server is healthy, and pass although it is not. Waiting for
//! several equal results in a row takes longer and prevents flapping; both effects have a closed
//! form.
//!
//! ```
//! # use pillars_control::HealthCheck;
//! let hasty = HealthCheck::new(10.0, 1, 1);
//! let calm = HealthCheck::new(10.0, 3, 2);
//! // One check in a hundred fails by mistake: how often a healthy server is taken out per day.
//! assert!(hasty.flaps(0.01).unwrap() * 86_400.0 > 85.0);
//! assert!(calm.flaps(0.01).unwrap() * 86_400.0 < 0.01);
//! assert_eq!((hasty.detection(1.0), calm.detection(1.0)), (Some(5.0), Some(25.0)));
//! ```

use super::run_length::run_length;
use pillars_core::checks::{at_least, positive, probability};
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use std::fmt;
use std::sync::Arc;

type OwnRule = Arc<dyn Fn() -> Box<dyn FnMut(bool) -> bool + Send> + Send + Sync>;

/// Periodic health checks of a server, and the rule that decides from their results whether the
/// server gets requests.
#[derive(Clone)]
pub struct HealthCheck {
    period: f64,
    rule: Rule,
}

#[derive(Clone)]
enum Rule {
    Row { falls: u32, rises: u32 },
    LastOf { falls: u32, rises: u32, of: u32 },
    Custom { name: String, fresh: OwnRule },
}

/// The results of [`HealthCheck::simulate`], as means with confidence intervals over the
/// replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HealthSurvey {
    /// How many times per second the server is taken out.
    pub flaps: Estimate,
    /// The share of checks (0 to 1) after which the server is out.
    pub out: Estimate,
}

impl HealthCheck {
    /// Checks every `period` seconds, takes the server out after `falls` failures in a row, and
    /// lets it in again after `rises` successes in a row, as the probes of Kubernetes and most load
    /// balancers do.
    ///
    /// # Panics
    /// If `period` is not a positive number, or `falls` or `rises` is 0.
    #[track_caller]
    pub fn new(period: f64, falls: u32, rises: u32) -> Self {
        const PLACE: &str = "HealthCheck::new";
        at_least(PLACE, "failures in a row", falls as usize, 1);
        at_least(PLACE, "successes in a row", rises as usize, 1);
        Self { period: positive(PLACE, "period", period), rule: Rule::Row { falls, rises } }
    }

    /// Checks every `period` seconds, takes the server out when at least `falls` of the latest `of`
    /// checks failed, and lets it in again when at least `rises` of them succeeded. After each
    /// change it starts counting anew.
    ///
    /// # Panics
    /// If `period` is not positive, `falls` or `rises` is not from 1 to `of`, or `of` is above 12.
    #[track_caller]
    pub fn of_last(period: f64, falls: u32, rises: u32, of: u32) -> Self {
        const PLACE: &str = "HealthCheck::of_last";
        assert!(
            of <= 12 && (1..=of).contains(&falls) && (1..=of).contains(&rises),
            "{PLACE}: `of` must be at most 12, and `falls` and `rises` must be from 1 to `of`, but \
             falls, rises and of are {falls}, {rises} and {of}; as in HealthCheck::of_last(10.0, \
             3, 4, 5)"
        );
        Self { period: positive(PLACE, "period", period), rule: Rule::LastOf { falls, rises, of } }
    }

    /// Checks every `period` seconds, and decides by your own rule. `fresh` returns a new rule for
    /// a server that is in; the rule gets each result (true for a success) and returns whether the
    /// server is in. `name` is what charts and tables show.
    ///
    /// # Panics
    /// If `period` is not a positive number.
    #[track_caller]
    pub fn custom<R: FnMut(bool) -> bool + Send + 'static>(
        name: &str,
        period: f64,
        fresh: impl Fn() -> R + Send + Sync + 'static,
    ) -> Self {
        let fresh: OwnRule = Arc::new(move || Box::new(fresh()));
        let rule = Rule::Custom { name: name.to_owned(), fresh };
        Self { period: positive("HealthCheck::custom", "period", period), rule }
    }

    /// The mean numbers of checks for which the server stays in and stays out, if each check fails
    /// with probability `p`; infinity if it never changes. Returns `None` for your own rule.
    ///
    /// For k results in a row, it is (p^-k - 1) / (1 - p) checks, from the Markov chain of the
    /// length of the row.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn stays(&self, p: f64) -> Option<(f64, f64)> {
        probability("HealthCheck::stays", "probability that a check fails", p);
        let row = |p: f64, k: u32| (1..=k).map(|i| p.powi(-(i as i32))).sum::<f64>();
        match self.rule {
            Rule::Row { falls, rises } => Some((row(p, falls), row(1.0 - p, rises))),
            Rule::LastOf { falls, rises, of } => {
                let until = |p: f64, needed: u32| {
                    run_length(0u64, p, |bits, ok| hear(*bits, !ok, needed, of).ok())
                };
                Some((until(p, falls)?, until(1.0 - p, rises)?))
            }
            Rule::Custom { .. } => None,
        }
    }

    /// How many times per second a server is taken out, if each check fails with probability `p`.
    /// Returns `None` for your own rule.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn flaps(&self, p: f64) -> Option<f64> {
        self.stays(p).map(|(inside, outside)| 1.0 / ((inside + outside) * self.period))
    }

    /// The share of the time (0 to 1) that the server is out, if each check fails with probability
    /// `p`. Returns `None` for your own rule.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn out(&self, p: f64) -> Option<f64> {
        self.stays(p).map(|(inside, outside)| match outside.is_infinite() {
            true => 1.0,
            false => outside / (inside + outside),
        })
    }

    /// The mean time, in seconds, from a crash to the decision to take the server out. After the
    /// crash each check fails with probability `seen`; none failed before. The crash happens at a
    /// random time between two checks. Returns `None` for your own rule.
    ///
    /// # Panics
    /// If `seen` is not from 0 to 1.
    #[track_caller]
    pub fn detection(&self, seen: f64) -> Option<f64> {
        self.stays(seen).map(|(checks, _)| (checks - 0.5) * self.period)
    }

    /// Simulates `trials.customers` checks per replication that each fail with probability `p`, and
    /// measures how often and how long the server is out.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn simulate(&self, p: f64, trials: Trials) -> HealthSurvey {
        probability("HealthCheck::simulate", "probability that a check fails", p);
        let runs = replicate(trials.replications, |replication| {
            pillars_core::interrupt::tick();
            let mut stream = Rng::new(trials.seed, replication, "checks");
            let mut verdict = self.verdict();
            let (mut is_in, mut flaps, mut out) = (true, 0usize, 0usize);
            for check in 0..trials.warmup + trials.customers {
                let now_in = verdict(stream.uniform() >= p);
                if check >= trials.warmup {
                    flaps += usize::from(is_in && !now_in);
                    out += usize::from(!now_in);
                }
                is_in = now_in;
            }
            let all = trials.customers as f64;
            [flaps as f64 / all / self.period, out as f64 / all]
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        HealthSurvey { flaps: of(0), out: of(1).with_bound(trials.customers as f64) }
    }

    /// Measures the time from a crash to the decision to take the server out, in seconds, over
    /// `trials.customers` crashes per replication. After the crash each check fails with
    /// probability `seen`.
    ///
    /// # Panics
    /// If `seen` is not above 0 and at most 1.
    #[track_caller]
    pub fn measured_detection(&self, seen: f64, trials: Trials) -> Estimate {
        assert!(
            seen > 0.0 && seen <= 1.0,
            "HealthCheck::measured_detection: the probability that a check of a dead server fails \
             must be above 0 and at most 1, but it is {seen}"
        );
        let means = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "checks");
            let one = |stream: &mut Rng| {
                pillars_core::interrupt::tick();
                let mut verdict = self.verdict();
                let mut time = self.period * stream.uniform();
                while verdict(stream.uniform() >= seen) {
                    time += self.period;
                }
                time
            };
            let total: f64 = (0..trials.customers).map(|_| one(&mut stream)).sum();
            total / trials.customers as f64
        });
        Estimate::of(&means)
    }

    /// Returns the rule, to use check by check, for a server that is in at first: the closure gets
    /// whether a check succeeded, and returns whether the server is in.
    pub fn verdict(&self) -> Box<dyn FnMut(bool) -> bool + Send> {
        match &self.rule {
            Rule::Row { falls, rises } => {
                let (falls, rises, mut is_in, mut row) = (*falls, *rises, true, 0);
                Box::new(move |ok| {
                    row = if ok == is_in { 0 } else { row + 1 };
                    if row == if is_in { falls } else { rises } {
                        (is_in, row) = (!is_in, 0);
                    }
                    is_in
                })
            }
            Rule::LastOf { falls, rises, of } => {
                let (falls, rises, of, mut is_in, mut bits) = (*falls, *rises, *of, true, 0);
                Box::new(move |ok| {
                    match hear(bits, ok != is_in, if is_in { falls } else { rises }, of) {
                        Ok(next) => bits = next,
                        Err(Enough) => (is_in, bits) = (!is_in, 0),
                    }
                    is_in
                })
            }
            Rule::Custom { fresh, .. } => fresh(),
        }
    }
}

/// Enough of the latest results contradict the current decision to change it.
struct Enough;

/// Adds a result that supports or contradicts the current decision.
fn hear(bits: u64, against: bool, needed: u32, of: u32) -> Result<u64, Enough> {
    let bits = (bits << 1 | u64::from(against)) & ((1 << of) - 1);
    if bits.count_ones() >= needed { Err(Enough) } else { Ok(bits) }
}

/// For example "3 failures in a row, 2 successes".
impl fmt::Display for HealthCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.rule {
            Rule::Row { falls, rises } => write!(f, "{falls} failures in a row, {rises} successes"),
            Rule::LastOf { falls, rises, of } => {
                write!(f, "{falls} failures of {of}, {rises} successes")
            }
            Rule::Custom { name, .. } => f.write_str(name),
        }
    }
}

impl fmt::Debug for HealthCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "every {} s: {self}", self.period)
    }
}
