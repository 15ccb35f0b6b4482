//! How many requests a faulty release reaches before it is noticed and rolled back.

use super::RollingUpdate;
use pillars_core::checks::{at_least, not_negative, positive, probability, strict_probability};
use pillars_core::sim::integral::over;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use statrs::distribution::{ContinuousCDF, Gamma};
use std::fmt;
use std::sync::Arc;

type Share = Arc<dyn Fn(f64) -> f64 + Send + Sync>;

/// A release strategy: the share of requests that go to the new version, as a function of the time
/// since its first replicas are ready.
///
/// ```
/// # use pillars_control::operations::{BlastRadius, Release};
/// // 100 requests per second reach a faulty release that is rolled back after five minutes.
/// let faulty = BlastRadius::new(100.0, 0.01);
/// assert_eq!(faulty.met_until(&Release::blue_green(), 300.0).round(), 30_000.0);
/// assert_eq!(faulty.met_until(&Release::canary(0.05, 3_600.0), 300.0).round(), 1_500.0);
/// ```
#[derive(Clone)]
pub struct Release {
    name: String,
    share: Share,
    /// The times at which the share jumps, if they are known.
    jumps: Vec<f64>,
    /// The number of replicas needed at the same time, relative to one version.
    cost: f64,
}

impl Release {
    /// Blue-green deployment: a second fleet takes over all requests at once. It needs twice the
    /// replicas.
    pub fn blue_green() -> Self {
        Self::known("blue-green", |_| 1.0, vec![], 2.0)
    }

    /// A rolling update with constant start-up times, from the time when the first new replicas are
    /// ready; see [`RollingUpdate::share`].
    pub fn rolling(update: &RollingUpdate) -> Self {
        let times: Vec<f64> = match &update.course().columns[0].1 {
            pillars_core::columns::Column::Numbers(times) => times.clone(),
            pillars_core::columns::Column::Texts(_) => vec![],
        };
        let first = times.get(1).copied().unwrap_or(0.0);
        let jumps: Vec<f64> = times.iter().skip(2).map(|time| time - first).collect();
        // Slightly after a jump, to be safe from rounding.
        let update = update.clone();
        let share = move |time: f64| update.share(first * (1.0 + 1e-9) + time);
        Self::known("rolling", share, jumps, 1.0)
    }

    /// A canary release: the new version gets this share of the requests (0 to 1) for the time
    /// `hold`, and then all of them.
    ///
    /// # Panics
    /// If `share` is not above 0 and below 1, or `hold` is negative or not finite.
    #[track_caller]
    pub fn canary(share: f64, hold: f64) -> Self {
        const PLACE: &str = "Release::canary";
        let share = strict_probability(PLACE, "share of the canary", share);
        let hold = not_negative(PLACE, "hold time", hold);
        let at = move |time: f64| if time < hold { share } else { 1.0 };
        Self::known("canary", at, vec![hold], 1.0 + share)
    }

    /// Your own strategy, from the time to the share of requests (0 to 1):
    /// `Release::custom("slow", |t| (t / 600.0).min(1.0))`. The share must never fall, and must be
    /// above 0 in the end.
    pub fn custom(name: &str, share: impl Fn(f64) -> f64 + Send + Sync + 'static) -> Self {
        Self::known(name, share, vec![], 1.0)
    }

    /// The name of the strategy for charts and tables.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The number of replicas needed at the same time, relative to one version, without the surge
    /// of a rolling update.
    pub fn cost(&self) -> f64 {
        self.cost
    }

    /// The share of requests (0 to 1) that go to the new version at this time.
    ///
    /// # Panics
    /// If your own strategy returns a share that is not from 0 to 1.
    #[track_caller]
    pub fn share(&self, time: f64) -> f64 {
        probability("Release::share", "share of requests", (self.share)(time))
    }

    /// The exposure until a time: the integral of the share. As many requests have reached the new
    /// version as if it had got all of them for this long.
    pub fn exposed(&self, until: f64) -> f64 {
        let jumps = if self.jumps.is_empty() { self.steps(until) } else { self.jumps.clone() };
        let mut edges: Vec<f64> =
            jumps.into_iter().filter(|jump| *jump > 0.0 && *jump < until).collect();
        edges.push(until);
        let mut from = 0.0;
        let parts = edges.into_iter().map(|to| {
            let part = over(from, to, |time| self.share(time));
            from = to;
            part
        });
        parts.sum()
    }

    /// The jumps of an unknown share: each hundredth of the time is halved for as long as one half
    /// contains most of its increase. This is never the case for a share that grows steadily.
    fn steps(&self, until: f64) -> Vec<f64> {
        let step = |part: u32| {
            let edge = |part: u32| until * f64::from(part) / 100.0;
            let (mut low, mut high) = (edge(part), edge(part + 1));
            let rise = self.share(high) - self.share(low);
            while high - low > 1e-12 * until {
                let middle = (low + high) / 2.0;
                let at = self.share(middle);
                let (first, second) = (at - self.share(low), self.share(high) - at);
                if first.max(second) <= 0.75 * rise {
                    return None;
                }
                if first > second { high = middle } else { low = middle }
            }
            Some(high)
        };
        (0..100).filter_map(step).collect()
    }

    /// The time at which the exposure reaches this value: the inverse of [`Release::exposed`].
    fn reached(&self, exposed: f64) -> f64 {
        let mut high = exposed.max(1e-9);
        for _ in 0..60 {
            if self.exposed(high) >= exposed {
                break;
            }
            high *= 2.0;
        }
        // Newton's method, with bisection where a step leaves the interval.
        let (mut low, mut at) = (0.0, high);
        for _ in 0..100 {
            let gap = self.exposed(at) - exposed;
            if gap.abs() <= 1e-10 * exposed {
                break;
            }
            if gap < 0.0 {
                low = at
            } else {
                high = at
            }
            let next = at - gap / self.share(at);
            at = if next > low && next < high { next } else { (low + high) / 2.0 };
        }
        at
    }

    fn known(
        name: &str,
        share: impl Fn(f64) -> f64 + Send + Sync + 'static,
        jumps: Vec<f64>,
        cost: f64,
    ) -> Self {
        Self { name: name.to_owned(), share: Arc::new(share), jumps, cost }
    }
}

impl fmt::Debug for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

/// The blast radius of a faulty release: some of the requests that reach it fail, it is noticed
/// after a number of failures, and rolled back after a delay.
#[derive(Clone, Debug, PartialEq)]
pub struct BlastRadius {
    rate: f64,
    fails: f64,
    failures: usize,
    delay: f64,
}

impl BlastRadius {
    /// A service with `rate` requests per unit of time, of which the share `fails` (0 to 1) fails
    /// at the faulty version. By default the first failure is noticed, and the rollback is
    /// immediate.
    ///
    /// # Panics
    /// If `rate` is not a positive number, or `fails` is not above 0 and at most 1.
    #[track_caller]
    pub fn new(rate: f64, fails: f64) -> Self {
        const PLACE: &str = "BlastRadius::new";
        positive(PLACE, "rate of requests", rate);
        positive(PLACE, "share that fails", fails);
        probability(PLACE, "share that fails", fails);
        Self { rate, fails, failures: 1, delay: 0.0 }
    }

    /// Sets how many failures it takes to notice the fault. The default is 1.
    ///
    /// # Panics
    /// If `failures` is 0.
    #[track_caller]
    pub fn noticed_after(self, failures: usize) -> Self {
        Self { failures: at_least("BlastRadius::noticed_after", "failures", failures, 1), ..self }
    }

    /// Sets the time from the decisive failure to the end of the rollback, in units of time: the
    /// delays of metrics, alert and rollback. The default is 0.
    ///
    /// # Panics
    /// If `delay` is negative or not a number.
    #[track_caller]
    pub fn delay(self, delay: f64) -> Self {
        Self { delay: not_negative("BlastRadius::delay", "delay", delay), ..self }
    }

    /// The mean number of failed requests until the rollback.
    ///
    /// It is the k failures that reveal the fault, the same for every strategy, and those during
    /// the delay, e r E[S(T + delay) - S(T)], for the share e that fails, the rate r, and the
    /// exposure S. The k-th failure comes at the time T when e r S(T) reaches a gamma variable of
    /// shape k, because failures are a Poisson process in the exposure. The mean is taken over 200
    /// quantiles of that variable.
    pub fn failed(&self, release: &Release) -> f64 {
        const POINTS: u32 = 200;
        let failing = self.rate * self.fails;
        if self.delay == 0.0 {
            return self.failures as f64;
        }
        let law = match Gamma::new(self.failures as f64, 1.0) {
            Ok(law) => law,
            Err(error) => unreachable!("a gamma law of shape {}: {error}", self.failures),
        };
        let after = (0..POINTS).map(|point| {
            let exposed = law.inverse_cdf((f64::from(point) + 0.5) / f64::from(POINTS)) / failing;
            let noticed = release.reached(exposed);
            release.exposed(noticed + self.delay) - exposed
        });
        self.failures as f64 + failing * after.sum::<f64>() / f64::from(POINTS)
    }

    /// The mean number of requests that reach the faulty version until the rollback.
    pub fn met(&self, release: &Release) -> f64 {
        self.failed(release) / self.fails
    }

    /// The number of requests that reach the faulty version if it is rolled back at this time,
    /// however many have failed.
    pub fn met_until(&self, release: &Release, time: f64) -> f64 {
        self.rate * release.exposed(time)
    }

    /// The number of failed requests until the rollback, measured over `trials.customers` releases
    /// per replication.
    pub fn simulate(&self, release: &Release, trials: Trials) -> Estimate {
        let means = replicate(trials.replications, |replication| {
            let mut random = Rng::new(trials.seed, replication, "requests");
            let mut failed = 0u64;
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let (mut now, mut back, mut here) = (0.0, f64::INFINITY, 0);
                loop {
                    now += random.exponential() / (self.rate * self.fails);
                    if now > back {
                        break;
                    }
                    if random.uniform() < release.share(now) {
                        here += 1;
                        if here == self.failures {
                            back = now + self.delay;
                        }
                    }
                }
                failed += here as u64;
            }
            failed as f64 / trials.customers as f64
        });
        Estimate::of(&means)
    }
}
