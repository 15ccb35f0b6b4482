//! The quantile of a whole fleet, from merged sketches, and the mean of the hosts' quantiles, which
//! is something else.

use super::Sketch;
use pillars_core::checks::{at_least, fraction, positive};
use pillars_core::roots::Bracket;
use pillars_core::sim::{Distribution, Estimate, Rng, Trials, replicate};

/// A fleet of hosts, each with its own number of requests and latency distribution.
#[derive(Clone, Debug)]
pub struct Fleet {
    hosts: Vec<(usize, Distribution)>,
}

/// The results of [`Fleet::simulate`], as means with confidence intervals over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FleetRun {
    /// The mean of the hosts' quantiles.
    pub averaged: Estimate,
    /// The largest of the hosts' quantiles.
    pub greatest: Estimate,
    /// The quantile of the merged sketches of all hosts, as a dashboard shows it for one run on average.
    pub merged: Estimate,
}

impl Fleet {
    /// A fleet of hosts, each given by its number of requests and its latency distribution.
    ///
    /// # Panics
    /// If `hosts` is empty, or a host has no requests.
    #[track_caller]
    pub fn new(hosts: &[(usize, Distribution)]) -> Self {
        const PLACE: &str = "Fleet::new";
        at_least(PLACE, "hosts", hosts.len(), 1);
        for (requests, law) in hosts {
            at_least(PLACE, "requests of each host", *requests, 1);
            positive(PLACE, "mean latency of each host", law.mean());
        }
        Self { hosts: hosts.to_vec() }
    }

    /// The exact quantile of the fleet: the latency below which the share `p` of all requests lies.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn quantile(&self, p: f64) -> f64 {
        fraction("Fleet::quantile", p);
        let all: f64 = self.hosts.iter().map(|(requests, _)| *requests as f64).sum();
        let of = |law: &Distribution| law.quantile(p);
        // Between the smallest and the largest of the hosts' quantiles.
        let low = self.hosts.iter().map(|(_, law)| of(law)).fold(f64::INFINITY, f64::min);
        let high = self.hosts.iter().map(|(_, law)| of(law)).fold(0.0, f64::max);
        let within = |time: f64| -> f64 {
            self.hosts.iter().map(|(requests, law)| *requests as f64 * law.at_most(time)).sum()
        };
        Bracket::new(low, high).bisect(100, |time| within(time) < p * all).high
    }

    /// The mean of the hosts' own quantiles, as many dashboards draw it. It is not a quantile of
    /// the fleet, unless all hosts are equal.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn averaged(&self, p: f64) -> f64 {
        fraction("Fleet::averaged", p);
        let sum: f64 = self.hosts.iter().map(|(_, law)| law.quantile(p)).sum();
        sum / self.hosts.len() as f64
    }

    /// The share of all requests (0 to 1) that are slower than the mean of the hosts' quantiles.
    /// For a correct p99 it would be 0.01.
    #[track_caller]
    pub fn beyond_averaged(&self, p: f64) -> f64 {
        let at = self.averaged(p);
        let all: f64 = self.hosts.iter().map(|(requests, _)| *requests as f64).sum();
        let beyond =
            self.hosts.iter().map(|(requests, law)| *requests as f64 * (1.0 - law.at_most(at)));
        beyond.sum::<f64>() / all
    }

    /// Simulates the fleet with a sketch at each host, which `fresh` returns. Each of the
    /// replications of `trials` has all requests of each host.
    #[track_caller]
    pub fn simulate<S: Sketch>(
        &self,
        p: f64,
        fresh: impl Fn(Rng) -> S + Sync,
        trials: Trials,
    ) -> FleetRun {
        fraction("Fleet::simulate", p);
        let runs = replicate(trials.replications, |replication| {
            let mut own = vec![];
            let mut whole = fresh(Rng::new(trials.seed, replication, "merged"));
            for (host, (requests, law)) in self.hosts.iter().enumerate() {
                pillars_core::interrupt::tick();
                let stream =
                    |what: &str| Rng::new(trials.seed, replication, &format!("{what} {host}"));
                let (mut sketch, mut latencies) = (fresh(stream("sketch")), stream("latencies"));
                for _ in 0..*requests {
                    sketch.record(law.sample(&mut latencies));
                }
                own.push(sketch.quantile(p));
                whole.merge(&sketch);
            }
            let mean = own.iter().sum::<f64>() / own.len() as f64;
            [mean, own.iter().copied().fold(0.0, f64::max), whole.quantile(p)]
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        FleetRun { averaged: of(0), greatest: of(1), merged: of(2) }
    }
}
