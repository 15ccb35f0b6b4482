//! The probability that a quorum is available.

use super::diagram::{Builder, Diagram};
use super::node::Node;
use super::sets::Set;
use super::system::QuorumSystem;
use pillars_core::checks;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// The probabilities of failures: each node fails independently, and whole zones can fail too.
/// Wherever a `Failures` is expected, a number such as `0.05` gives all nodes the same probability.
#[derive(Clone, Debug, PartialEq)]
pub struct Failures {
    /// The failure probability of every node, or `None` if each node uses its own.
    same: Option<f64>,
    zones: Vec<(String, f64)>,
}

impl Failures {
    /// Each node is down with the same probability, from 0 to 1.
    ///
    /// # Panics
    /// If it is not between 0 and 1.
    #[track_caller]
    pub fn each(probability: f64) -> Self {
        Self {
            same: Some(checks::probability("Failures::each", "probability", probability)),
            zones: vec![],
        }
    }

    /// Each node is down with its own probability, which [`Node::failure`] sets.
    pub fn own() -> Self {
        Self { same: None, zones: vec![] }
    }

    /// Adds a zone whose nodes are all down at once with this probability, from 0 to 1, in addition
    /// to their own failures. [`Node::zone`] sets the zone of a node.
    ///
    /// # Panics
    /// If it is not between 0 and 1.
    #[track_caller]
    pub fn zone(mut self, name: &str, probability: f64) -> Self {
        let probability = checks::probability("Failures::zone", "probability", probability);
        self.zones.retain(|(other, _)| other != name);
        self.zones.push((name.to_owned(), probability));
        self
    }

    /// Returns the failure probability of each node, and the nodes and the probability of each zone that may fail.
    #[track_caller]
    fn of(&self, place: &str, nodes: &[Node]) -> (Vec<f64>, Vec<(Set, f64)>) {
        let own = nodes.iter().map(|node| self.same.unwrap_or(node.failure)).collect();
        let zone = |(name, probability): &(String, f64)| {
            let within = |i: &usize| nodes[*i].zone == Some(name.as_str());
            let set = (0..nodes.len()).filter(within).fold(0, |set: Set, i| set | 1 << i);
            assert!(
                set != 0,
                "{place}: no node of the system is in the zone \"{name}\"; say which are, as in \
                 Node::new(\"a\").zone(\"{name}\")"
            );
            (set, *probability)
        };
        (own, self.zones.iter().map(zone).collect())
    }
}

impl From<f64> for Failures {
    #[track_caller]
    fn from(probability: f64) -> Self {
        Self::each(probability)
    }
}

/// The probabilities that a quorum is available, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Availability {
    /// The probability that reads are possible.
    pub reads: f64,
    /// The probability that writes are possible.
    pub writes: f64,
    /// The probability that reads and writes are both possible.
    pub both: f64,
}

/// The probabilities that no quorum is available, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FailureProbability {
    /// The probability that reads are impossible.
    pub reads: f64,
    /// The probability that writes are impossible.
    pub writes: f64,
    /// The probability that reads, writes or both are impossible.
    pub either: f64,
}

/// The probabilities that a quorum is available, estimated by simulation, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AvailabilityEstimate {
    /// The probability that reads are possible.
    pub reads: Estimate,
    /// The probability that writes are possible.
    pub writes: Estimate,
    /// The probability that reads and writes are both possible.
    pub both: Estimate,
}

/// The maximum number of zones that may fail, because every combination of failed zones is enumerated.
const MOST_ZONES: usize = 12;

impl QuorumSystem {
    /// The exact probabilities that a quorum is available. `failures` is one probability for all
    /// nodes, or a [`Failures`].
    ///
    /// # Panics
    /// If a probability is not between 0 and 1, if a zone has no nodes, or if more than 12 zones
    /// may fail. A system that is too large panics too; use [`QuorumSystem::simulate_availability`]
    /// for it.
    #[track_caller]
    pub fn availability(&self, failures: impl Into<Failures>) -> Availability {
        let [reads, writes, both] = self.chances("QuorumSystem::availability", &failures.into());
        Availability { reads: reads.0, writes: writes.0, both: both.0 }
    }

    /// The exact probabilities that no quorum is available. They are
    /// accurate even if they are tiny.
    ///
    /// # Panics
    /// In the same cases as [`QuorumSystem::availability`].
    #[track_caller]
    pub fn failure_probability(&self, failures: impl Into<Failures>) -> FailureProbability {
        let place = "QuorumSystem::failure_probability";
        let [reads, writes, both] = self.chances(place, &failures.into());
        FailureProbability { reads: reads.1, writes: writes.1, either: both.1 }
    }

    /// For reads, for writes and for both: the probability that a quorum is alive, and the probability that none is.
    #[track_caller]
    fn chances(&self, place: &str, failures: &Failures) -> [(f64, f64); 3] {
        let (own, zones) = failures.of(place, &self.nodes);
        assert!(
            zones.len() <= MOST_ZONES,
            "{place}: at most {MOST_ZONES} zones may fail, but there are {}; \
             QuorumSystem::simulate_availability takes any number",
            zones.len()
        );
        let Some(diagrams) = self.diagrams() else {
            panic!(
                "{place}: this system of {} nodes is too large for an exact result; use \
                 QuorumSystem::simulate_availability",
                self.nodes.len()
            )
        };
        let mut sums = [(0.0, 0.0); 3];
        for down in 0..1_usize << zones.len() {
            pillars_core::interrupt::tick();
            let (mut weight, mut failed) = (1.0, own.clone());
            for (i, (set, probability)) in zones.iter().enumerate() {
                if down >> i & 1 == 0 {
                    weight *= 1.0 - probability;
                } else {
                    weight *= probability;
                    super::sets::members(*set).for_each(|node| failed[node] = 1.0);
                }
            }
            for (sum, diagram) in sums.iter_mut().zip(&diagrams) {
                let (alive, dead) = diagram.chance(&failed);
                *sum = (sum.0 + weight * alive, sum.1 + weight * dead);
            }
        }
        sums
    }

    fn diagrams(&self) -> Option<[Diagram; 3]> {
        let mut builder = Builder::of(&[&self.sides[0], &self.sides[1]]);
        let reads = builder.build(&self.sides[0])?;
        let writes = builder.build(&self.sides[1])?;
        let both = builder.and(reads, writes)?;
        Some([reads, writes, both].map(|root| builder.diagram(root)))
    }

    /// Estimates the availability of a system of any size by simulation. Each replication draws
    /// `trials.customers` random sets of failed nodes.
    ///
    /// # Panics
    /// If a probability is not between 0 and 1, or if a zone has no nodes.
    #[track_caller]
    pub fn simulate_availability(
        &self,
        failures: impl Into<Failures>,
        trials: Trials,
    ) -> AvailabilityEstimate {
        let failures: Failures = failures.into();
        let (own, zones) = failures.of("QuorumSystem::simulate_availability", &self.nodes);
        let Trials { replications, customers, seed, .. } = trials;
        let shares = replicate(replications, |replication| {
            let mut stream = Rng::new(seed, replication, "failures");
            let mut counts = [0_usize; 3];
            for draw in 0..customers {
                if draw % 1000 == 0 {
                    pillars_core::interrupt::tick();
                }
                let mut alive: Set = 0;
                for (node, probability) in own.iter().enumerate() {
                    alive |= Set::from(stream.uniform() >= *probability) << node;
                }
                for (set, probability) in &zones {
                    alive &= if stream.uniform() < *probability { !set } else { !0 };
                }
                let [reads, writes] = [0, 1].map(|side| self.sides[side].holds(alive));
                for (count, here) in counts.iter_mut().zip([reads, writes, reads && writes]) {
                    *count += usize::from(here);
                }
            }
            counts.map(|count| count as f64 / customers as f64)
        });
        let of = |i: usize| {
            Estimate::of(&shares.iter().map(|share| share[i]).collect::<Vec<_>>())
                .with_bound(trials.customers as f64)
        };
        AvailabilityEstimate { reads: of(0), writes: of(1), both: of(2) }
    }
}
