//! A load balancer in front of many servers with imperfect health checks.

use pillars_core::checks::{at_least, positive, probability};
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A load balancer that spreads requests evenly over the servers that pass their health check,
/// although the check can be wrong.
///
/// By default no server is broken, all checks are right, the balancer always believes them, and the
/// load is far below the capacity.
///
/// An earlier model, succeeded by `HealthCheck`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pool {
    servers: usize,
    broken: f64,
    false_alarms: f64,
    misses: f64,
    shared: f64,
    panic: f64,
    load: f64,
}

impl Pool {
    /// A pool of this many servers.
    ///
    /// # Panics
    /// If `servers` is not from 1 to 200.
    #[track_caller]
    pub fn new(servers: usize) -> Self {
        assert!(
            (1..=200).contains(&servers),
            "Pool::new: there must be from 1 to 200 servers, but there are {servers}"
        );
        let none = 0.0;
        let [broken, false_alarms, misses, shared, panic, load] = [none; 6];
        Self { servers, broken, false_alarms, misses, shared, panic, load }
    }

    /// Sets the probability that a server is broken, so that requests to it fail. The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn broken(self, p: f64) -> Self {
        Self { broken: probability("Pool::broken", "chance to be broken", p), ..self }
    }

    /// Sets the probability that a working server fails its health check. The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn false_alarms(self, p: f64) -> Self {
        Self { false_alarms: probability("Pool::false_alarms", "chance to look bad", p), ..self }
    }

    /// Sets the probability that a broken server passes its health check. The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn misses(self, p: f64) -> Self {
        Self { misses: probability("Pool::misses", "chance to look good", p), ..self }
    }

    /// Sets the probability that a dependency of the health checks is down: then all servers fail
    /// their checks, although they work as before. The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn shared_cause(self, p: f64) -> Self {
        Self { shared: probability("Pool::shared_cause", "chance of the shared cause", p), ..self }
    }

    /// Makes the balancer fail open: if less than this share of the servers (0 to 1) passes, it
    /// ignores the checks and sends requests to all servers. The default is 0, which means never.
    ///
    /// Envoy calls this the panic threshold, with a default of 0.5. The balancers of AWS do it when
    /// no server passes, which any small share reproduces.
    ///
    /// # Panics
    /// If `below` is not from 0 to 1.
    #[track_caller]
    pub fn fail_open(self, below: f64) -> Self {
        Self { panic: probability("Pool::fail_open", "share that looks good", below), ..self }
    }

    /// Sets the load as a share of the capacity of all servers. If fewer servers get the requests,
    /// those beyond their capacity fail. The default is 0.
    ///
    /// # Panics
    /// If `share` is not a positive number.
    #[track_caller]
    pub fn load(self, share: f64) -> Self {
        Self { load: positive("Pool::load", "load", share), ..self }
    }

    /// The exact share of requests that succeed, from 0 to 1, computed over all combinations of
    /// working and broken servers that pass or fail their checks.
    pub fn availability(&self) -> f64 {
        let n = self.servers;
        let works = binomial(n, 1.0 - self.broken);
        let mut total = 0.0;
        for (working, chance) in works.iter().enumerate() {
            let all_bad = self.succeed(working, 0, 0);
            let good = binomial(working, 1.0 - self.false_alarms);
            let missed = binomial(n - working, self.misses);
            let mut seen = 0.0;
            for (right, p) in good.iter().enumerate() {
                for (wrong, q) in missed.iter().enumerate() {
                    seen += p * q * self.succeed(working, right, wrong);
                }
            }
            total += chance * (self.shared * all_bad + (1.0 - self.shared) * seen);
        }
        total
    }

    /// The share of requests that succeed, from 0 to 1, measured over `trials.customers` random
    /// states of the pool per replication.
    pub fn simulate(&self, trials: Trials) -> Estimate {
        at_least("Pool::simulate", "states", trials.customers, 1);
        let means = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "pool");
            let mut total = 0.0;
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let shared = stream.uniform() < self.shared;
                let [mut working, mut right, mut wrong] = [0; 3];
                for _ in 0..self.servers {
                    let works = stream.uniform() >= self.broken;
                    let errs =
                        stream.uniform() < if works { self.false_alarms } else { self.misses };
                    working += usize::from(works);
                    right += usize::from(works && !errs && !shared);
                    wrong += usize::from(!works && errs && !shared);
                }
                total += self.succeed(working, right, wrong);
            }
            total / trials.customers as f64
        });
        Estimate::of(&means)
    }

    /// The share of requests that succeed if this many servers work, and of the servers that pass
    /// their check `right` work and `wrong` do not.
    fn succeed(&self, working: usize, right: usize, wrong: usize) -> f64 {
        let (n, good) = (self.servers as f64, (right + wrong) as f64);
        // The tolerance for rounding: 0.28 × 25 is slightly above 7 in floating point.
        let (working, asked) = match good < self.panic * n * (1.0 - 1e-12) {
            true => (working as f64, n),
            false => (right as f64, good),
        };
        if asked == 0.0 {
            return 0.0;
        }
        let carried = if self.load > 0.0 { (asked / (n * self.load)).min(1.0) } else { 1.0 };
        working / asked * carried
    }
}

/// The binomial probabilities of 0 to n.
fn binomial(n: usize, p: f64) -> Vec<f64> {
    let mut chances = vec![0.0; n + 1];
    chances[0] = 1.0;
    for tried in 1..=n {
        for k in (0..=tried).rev() {
            let before = if k > 0 { chances[k - 1] } else { 0.0 };
            chances[k] = chances[k] * (1.0 - p) + before * p;
        }
    }
    chances
}
