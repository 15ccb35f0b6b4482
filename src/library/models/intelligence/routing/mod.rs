//! Learning which replica is best by sending requests: the multi-armed bandit (Robbins, 1952).

mod crowd;
mod exact;
mod policy;
mod survey;
mod theory;

pub use crowd::Crowded;
pub use policy::{ArmStatistics, BanditPolicy};
pub use survey::BanditSurvey;

use pillars_core::checks::{at_least, positive, probability};
use pillars_core::sim::Distribution;

/// Replicas that each answer a request in time with a fixed probability, which the policy does not
/// know: a multi-armed bandit.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_intelligence::{Bandit, BanditPolicy};
/// let replicas = Bandit::new(&[0.95, 0.8]);
/// let tried = replicas.simulate(&BanditPolicy::thompson(), 2_000, Trials::runs(20));
/// let blind = replicas.simulate(&BanditPolicy::uniform(), 2_000, Trials::runs(20));
/// assert!(tried.regret.high() < blind.regret.low() / 5.0);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Bandit {
    /// The replicas' probabilities, and the request from which they hold; the first from 0.
    spells: Vec<(usize, Vec<f64>)>,
}

impl Bandit {
    /// Replicas with these probabilities of answering in time.
    ///
    /// # Panics
    /// If there are fewer than 2, or a probability is not from 0 to 1.
    #[track_caller]
    pub fn new(chances: &[f64]) -> Self {
        const PLACE: &str = "Bandit::new";
        at_least(PLACE, "replicas", chances.len(), 2);
        for chance in chances {
            probability(PLACE, "chance to answer in time", *chance);
        }
        Self { spells: vec![(0, chances.to_vec())] }
    }

    /// Replicas with these latency distributions, for requests with a deadline in the same unit of
    /// time. The probability of a replica is that of a latency up to the deadline.
    ///
    /// # Panics
    /// If there are fewer than 2 replicas, or `deadline` is not positive.
    #[track_caller]
    pub fn within(deadline: f64, latencies: &[Distribution]) -> Self {
        positive("Bandit::within", "deadline", deadline);
        at_least("Bandit::within", "replicas", latencies.len(), 2);
        let chances = latencies.iter().map(|law| law.at_most(deadline).clamp(0.0, 1.0));
        Self { spells: vec![(0, chances.collect())] }
    }

    /// Changes the replicas to those of `other` from the request with this number on, counted from
    /// 0.
    ///
    /// # Panics
    /// If the change is not after the previous one, or `other` has another number of replicas.
    #[track_caller]
    pub fn then(mut self, request: usize, other: &Self) -> Self {
        const PLACE: &str = "Bandit::then";
        let last = self.spells[self.spells.len() - 1].0;
        assert!(
            request > last,
            "{PLACE}: a change must come after request {last}, but this one comes at {request}"
        );
        assert!(
            other.replicas() == self.replicas(),
            "{PLACE}: there must be as many replicas after a change as before, but there are {} and {}",
            other.replicas(),
            self.replicas()
        );
        self.spells.extend(other.spells.iter().map(|(from, all)| (from + request, all.clone())));
        self
    }

    /// The number of replicas.
    pub fn replicas(&self) -> usize {
        self.spells[0].1.len()
    }

    /// The replicas' probabilities of answering in time, before any change.
    pub fn chances(&self) -> &[f64] {
        &self.spells[0].1
    }
}
