//! Quorum systems: read quorums, and write quorums that meet each of them.

use super::error::QuorumError;
use super::family::{self, Family};
use super::goal::{Goal, Metric, ReadFraction};
use super::node::Node;
use super::optimum::optimum;
use super::quorums::{Quorum, Quorums, nodes_of};
use super::sets::{Set, sum_over};
use super::strategy::Strategy;
use super::tree::Formula;
use pillars_core::number::short;
use std::fmt;
use std::sync::Arc;

/// A quorum system: the sets of nodes that may answer a read, and the sets that must store a write.
/// Every read quorum has a node in common with every write quorum, so a read sees the latest write.
///
/// ```
/// # use pillars_state::quorum::*;
/// let [a, b, c, d] = Node::named(["a", "b", "c", "d"]);
/// let system = QuorumSystem::reading(a * b + c * d); // reads ask a and b, or c and d
/// assert!(system.is_write_quorum([a, c]));
/// assert_eq!(system.resilience(), 1); // any one node may fail
/// ```
#[derive(Clone, PartialEq)]
pub struct QuorumSystem {
    reads: Quorums,
    writes: Quorums,
    pub(super) nodes: Arc<[Node]>,
    /// The expressions for reads and for writes, with each node replaced by its index.
    pub(super) sides: [Formula; 2],
}

/// Two quorums, and the nodes that they have in common.
#[derive(Clone, Debug, PartialEq)]
pub struct Meeting {
    /// The first quorum, which is the read quorum if there is one.
    pub first: Quorum,
    /// The second quorum.
    pub second: Quorum,
    /// The nodes that are in both quorums.
    pub common: Quorum,
}

impl QuorumSystem {
    /// The system with these read quorums. Its write quorums are all sets of nodes that meet every
    /// read quorum.
    ///
    /// # Panics
    /// If two different nodes have the same name, or if there are more than 128 nodes.
    #[track_caller]
    pub fn reading(reads: impl Into<Quorums>) -> Self {
        let reads = reads.into();
        let writes = reads.dual();
        Self::of("QuorumSystem::reading", reads, writes)
    }

    /// The system with these write quorums. Its read quorums are all sets of nodes that meet every
    /// write quorum.
    ///
    /// # Panics
    /// If two different nodes have the same name, or if there are more than 128 nodes.
    #[track_caller]
    pub fn writing(writes: impl Into<Quorums>) -> Self {
        let writes = writes.into();
        let reads = writes.dual();
        Self::of("QuorumSystem::writing", reads, writes)
    }

    /// The system with these read quorums and these write quorums. In Flexible Paxos (Howard,
    /// Malkhi and Spiegelman, 2016) phase 1 uses the read quorums and phase 2 the write quorums.
    /// Two quorums of the same phase need not meet.
    ///
    /// # Errors
    /// If a read quorum and a write quorum have no node in common. The error names them.
    ///
    /// # Panics
    /// If two different nodes have the same name, or if there are more than 128 nodes.
    #[track_caller]
    pub fn both(
        reads: impl Into<Quorums>,
        writes: impl Into<Quorums>,
    ) -> Result<Self, QuorumError> {
        let system = Self::of("QuorumSystem::both", reads.into(), writes.into());
        let Meeting { first: read, second: write, common } = system.closest();
        if common.size() == 0 { Err(QuorumError::Disjoint { read, write }) } else { Ok(system) }
    }

    /// The system that uses the same quorums for reads and writes. Any two of them must meet, which
    /// makes them a coterie.
    ///
    /// # Errors
    /// If two quorums have no node in common. The error names them.
    ///
    /// # Panics
    /// If two different nodes have the same name, or if there are more than 128 nodes.
    #[track_caller]
    pub fn symmetric(quorums: impl Into<Quorums>) -> Result<Self, QuorumError> {
        let quorums = quorums.into();
        Self::both(quorums.clone(), quorums)
    }

    /// The system of these quorums, without a check that reads and writes meet.
    #[track_caller]
    pub(super) fn of(place: &str, reads: Quorums, writes: Quorums) -> Self {
        let nodes = nodes_of(place, &[&reads.0, &writes.0]);
        let number =
            |node: &Node| nodes.iter().position(|other| other.name == node.name).unwrap_or(0);
        let sides = [&reads, &writes].map(|side| side.0.map(&mut { number }));
        Self { reads, writes, nodes, sides }
    }

    /// The nodes of the system, ordered by name.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// The expression for the read quorums.
    pub fn reads(&self) -> &Quorums {
        &self.reads
    }

    /// The expression for the write quorums.
    pub fn writes(&self) -> &Quorums {
        &self.writes
    }

    /// The minimal read quorums, the smallest first.
    ///
    /// # Panics
    /// If there are more than 1,000,000.
    #[track_caller]
    pub fn read_quorums(&self) -> Vec<Quorum> {
        self.minimal(0)
    }

    /// The minimal write quorums, the smallest first.
    ///
    /// # Panics
    /// If there are more than 1,000,000.
    #[track_caller]
    pub fn write_quorums(&self) -> Vec<Quorum> {
        self.minimal(1)
    }

    #[track_caller]
    fn minimal(&self, side: usize) -> Vec<Quorum> {
        let sets = family::minimal(&self.sides[side], 0);
        let sets = sets.unwrap_or_else(|| family::too_large(self.nodes.len()));
        sets.into_iter().map(|set| self.quorum(set)).collect()
    }

    /// Whether these nodes can answer a read, because they contain a read quorum.
    pub fn is_read_quorum<N: Into<Node>>(&self, nodes: impl IntoIterator<Item = N>) -> bool {
        self.sides[0].holds(self.set(nodes))
    }

    /// Whether these nodes can store a write, because they contain a write quorum.
    pub fn is_write_quorum<N: Into<Node>>(&self, nodes: impl IntoIterator<Item = N>) -> bool {
        self.sides[1].holds(self.set(nodes))
    }

    /// The number of nodes that may fail, whichever they are, so that reads are still possible.
    pub fn read_resilience(&self) -> usize {
        self.read_transversal().size() - 1
    }

    /// The number of nodes that may fail, whichever they are, so that writes are still possible.
    pub fn write_resilience(&self) -> usize {
        self.write_transversal().size() - 1
    }

    /// The number of nodes that may fail, whichever they are, so that reads and writes are still
    /// possible.
    pub fn resilience(&self) -> usize {
        self.read_resilience().min(self.write_resilience())
    }

    /// A smallest set of nodes whose failure makes reads impossible.
    pub fn read_transversal(&self) -> Quorum {
        self.quorum(family::transversal(&self.nodes, &self.sides[0]))
    }

    /// A smallest set of nodes whose failure makes writes impossible.
    pub fn write_transversal(&self) -> Quorum {
        self.quorum(family::transversal(&self.nodes, &self.sides[1]))
    }

    /// A read quorum and a write quorum that have the fewest nodes in common.
    pub fn closest(&self) -> Meeting {
        self.meeting(0, 1)
    }

    /// Two write quorums that have the fewest nodes in common. In Flexible Paxos they may have
    /// none.
    pub fn closest_writes(&self) -> Meeting {
        self.meeting(1, 1)
    }

    fn meeting(&self, a: usize, b: usize) -> Meeting {
        let (a, b) = family::closest(&self.nodes, &self.sides[a], &self.sides[b]);
        Meeting { first: self.quorum(a), second: self.quorum(b), common: self.quorum(a & b) }
    }

    /// The best strategy for a goal: how often to use each quorum for the lowest load, network load
    /// or latency.
    ///
    /// # Errors
    /// If no strategy keeps to the goal's limits, or if no quorum survives the goal's number of
    /// failures.
    pub fn strategy(&self, goal: &Goal) -> Result<Strategy, QuorumError> {
        let timed = goal.about(Metric::Latency);
        let family = |side: usize| {
            let family = Family::of(&self.nodes, &self.sides[side], goal.failures, timed);
            family.ok_or_else(|| self.fragile(side, goal.failures))
        };
        let families = [family(0)?, family(1)?];
        let best = |goal: &Goal| optimum(&self.nodes, &families, goal);
        match best(goal) {
            Ok(weights) => Ok(Strategy::new(self.clone(), weights)),
            Err(missed) => {
                let (metric, limit) = goal.limits[missed.limit];
                // Find out whether this limit is impossible by itself, or only together with the earlier limits.
                let alone = Goal { limits: vec![(metric, limit)], ..goal.clone() };
                let (least, kept) = match best(&alone) {
                    Err(alone) => (alone.least, &[][..]),
                    Ok(_) => (missed.least, &goal.limits[..missed.limit]),
                };
                let kept = kept.iter().enumerate().map(|(i, (metric, most))| {
                    let with = if i == 0 { " with" } else { " and" };
                    format!("{with} a {} of at most {}", metric.name(), short(*most, 4))
                });
                Err(QuorumError::Limit { what: metric.name(), limit, least, under: kept.collect() })
            }
        }
    }

    /// The strategy that uses all minimal quorums equally often. With `failures` above 0, it uses
    /// only quorums that still contain a quorum when this number of their nodes fail.
    ///
    /// # Errors
    /// If no quorum survives this number of failures.
    ///
    /// # Panics
    /// If there are more than 1,000,000 quorums.
    pub fn uniform_strategy(&self, failures: usize) -> Result<Strategy, QuorumError> {
        let evenly = |side: usize| {
            let sets = family::minimal(&self.sides[side], failures);
            let sets = sets.unwrap_or_else(|| family::too_large(self.nodes.len()));
            if sets.is_empty() {
                return Err(self.fragile(side, failures));
            }
            let weight = 1.0 / sets.len() as f64;
            Ok(sets.into_iter().map(|set| (set, weight)).collect::<Vec<_>>())
        };
        Ok(Strategy::new(self.clone(), [evenly(0)?, evenly(1)?]))
    }

    fn fragile(&self, side: usize, failures: usize) -> QuorumError {
        let without = self.quorum(family::transversal(&self.nodes, &self.sides[side]));
        QuorumError::Fragile { side: ["read", "write"][side], failures, without }
    }

    /// The strategy that uses quorums with weights of your choice, which need not sum to 1. A
    /// quorum is written as a product: `[(a * b, 2.0), (c * d, 1.0)]`.
    ///
    /// # Panics
    /// If a set of nodes is not a quorum, if a weight is negative, or if all weights are 0.
    #[track_caller]
    pub fn weighted_strategy<R: Into<Quorums>, W: Into<Quorums>>(
        &self,
        reads: impl IntoIterator<Item = (R, f64)>,
        writes: impl IntoIterator<Item = (W, f64)>,
    ) -> Strategy {
        let reads: Vec<(Quorums, f64)> = reads.into_iter().map(|(q, w)| (q.into(), w)).collect();
        let writes: Vec<(Quorums, f64)> = writes.into_iter().map(|(q, w)| (q.into(), w)).collect();
        let weights = [self.weighted(0, &reads), self.weighted(1, &writes)];
        Strategy::new(self.clone(), weights)
    }

    #[track_caller]
    fn weighted(&self, side: usize, quorums: &[(Quorums, f64)]) -> Vec<(Set, f64)> {
        let place = "QuorumSystem::weighted_strategy";
        let name = ["read", "write"][side];
        let total = quorums.iter().fold(0.0, |sum, (_, weight)| sum + weight);
        assert!(
            total > 0.0,
            "{place}: the weights of the {name} quorums must sum to more than 0, but they sum to {total}"
        );
        let mut weights = vec![];
        for (quorum, weight) in quorums {
            assert!(
                *weight >= 0.0 && weight.is_finite(),
                "{place}: each weight must be a number of at least 0, but that of {quorum} is {weight}"
            );
            let mut nodes: Vec<Node> = vec![];
            quorum.0.map(&mut |node| nodes.push(*node));
            let set = self.set(&nodes);
            assert!(
                self.sides[side].holds(set),
                "{place}: {quorum} is not a {name} quorum; the {name} quorums are those of {}",
                [&self.reads, &self.writes][side]
            );
            weights.push((set, weight / total));
        }
        weights
    }

    /// The lowest possible load of the busiest node: the seconds of its time that an operation
    /// takes on average. If all nodes have a capacity of 1, it is the share of operations that the
    /// busiest node takes part in, from 0 to 1. `reads` is the share of reads, from 0 to 1. For a
    /// distribution of shares the result is the mean.
    pub fn load(&self, reads: impl Into<ReadFraction>) -> f64 {
        let reads = reads.into();
        self.least_load(&reads).load(&reads)
    }

    /// The number of operations per second that the system can handle, with the strategy that has
    /// the lowest load. `reads` is the share of reads, from 0 to 1. For a distribution of shares
    /// the result is the mean.
    pub fn capacity(&self, reads: impl Into<ReadFraction>) -> f64 {
        let reads = reads.into();
        self.least_load(&reads).capacity(&reads)
    }

    fn least_load(&self, reads: &ReadFraction) -> Strategy {
        match self.strategy(&Goal::load(reads)) {
            Ok(strategy) => strategy,
            Err(error) => unreachable!("no limits: {error}"),
        }
    }

    /// A lower bound on the load of every strategy. For n nodes of capacity
    /// 1, whose smallest quorum has c nodes and whose quorums all meet, it is max(1/c, c/n).
    /// `reads` is the share of reads, from 0 to 1.
    ///
    /// Each operation uses at least c nodes, whose load is at least the mean over all n. And some
    /// node of the smallest read quorum takes part in every write, since the two kinds of quorum
    /// meet, and in every read, if read quorums meet each other too; the same holds for the
    /// smallest write quorum. For other capacities the bound counts capacity instead of nodes, and
    /// takes the larger of a node's two capacities.
    pub fn load_bound(&self, reads: impl Into<ReadFraction>) -> f64 {
        let reads = reads.into();
        let largest = |node: &Node| node.read_capacity.max(node.write_capacity);
        let capacities: Vec<f64> = self.nodes.iter().map(largest).collect();
        let ones = vec![1.0; self.nodes.len()];
        let smallest =
            |side: usize, of: &[f64]| sum_over(family::cheapest(&self.sides[side], of), of);
        let of_equals = [0, 1].map(|side| self.meeting(side, side).common.size() > 0);
        let total: f64 = capacities.iter().sum();
        let (sizes, least) =
            ([0, 1].map(|s| smallest(s, &ones)), [0, 1].map(|s| smallest(s, &capacities)));
        reads.over(|fraction| {
            let shares = [fraction, 1.0 - fraction];
            let mean = (shares[0] * sizes[0] + shares[1] * sizes[1]) / total;
            let met = |side: usize| {
                let own = if of_equals[side] { shares[side] } else { 0.0 };
                (shares[1 - side] + own) / least[side]
            };
            mean.max(met(0)).max(met(1))
        })
    }

    pub(super) fn quorum(&self, set: Set) -> Quorum {
        Quorum { set, all: self.nodes.clone() }
    }

    /// These nodes as a bit set. Nodes that are not in the system are ignored.
    fn set<N: Into<Node>>(&self, nodes: impl IntoIterator<Item = N>) -> Set {
        let names: Vec<&str> = nodes.into_iter().map(|node| node.into().name).collect();
        let member = |node: &Node| names.contains(&node.name);
        (0..self.nodes.len()).filter(|i| member(&self.nodes[*i])).fold(0, |set, i| set | 1 << i)
    }
}

/// Written as "reads a * b + c * d, writes (a + b) * (c + d)".
impl fmt::Display for QuorumSystem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "reads {}, writes {}", self.reads, self.writes)
    }
}

impl fmt::Debug for QuorumSystem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}
