//! Flooding: each node forwards news to all of its neighbours.

use pillars_core::checks::{at_least, below_one, several};
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use std::collections::BTreeSet;

/// A network in which news spreads by flooding: a node that receives it for the first time sends it
/// over all of its links, except the one on which it came.
///
/// ```
/// # use pillars_control::Flood;
/// // 25 nodes and 40 links.
/// assert_eq!(Flood::grid(5, 5).messages(), 56);
/// ```
///
/// An earlier model, succeeded by `Gossip`.
#[derive(Clone, Debug, PartialEq)]
pub struct Flood {
    neighbours: Vec<Vec<usize>>,
    loss: f64,
}

/// The results of [`Flood::simulate`], as means with confidence intervals over the replications.
///
/// An earlier model, succeeded by `Gossip`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Flooded {
    /// The total number of messages.
    pub messages: Estimate,
    /// The share of nodes that receive the news, from 0 to 1.
    pub reached: Estimate,
    /// The number of rounds until the last of them has received it.
    pub rounds: Estimate,
}

impl Flood {
    /// A network of this many nodes with links between pairs of nodes, which are numbered from 0.
    ///
    /// # Panics
    /// If `nodes` is below 2, or a link names a node that does not exist or joins a node to itself.
    #[track_caller]
    pub fn new(nodes: usize, links: &[(usize, usize)]) -> Self {
        at_least("Flood::new", "nodes", nodes, 2);
        let mut neighbours = vec![BTreeSet::new(); nodes];
        for (a, b) in links {
            assert!(
                a != b && *a.max(b) < nodes,
                "Flood::new: a link must join two of the nodes 0 to {}, but one joins {a} and {b}",
                nodes - 1
            );
            neighbours[*a].insert(*b);
            neighbours[*b].insert(*a);
        }
        let neighbours = neighbours.into_iter().map(|some| some.into_iter().collect()).collect();
        Self { neighbours, loss: 0.0 }
    }

    /// A grid in which each node is linked to its neighbours in its row and column.
    ///
    /// # Panics
    /// If the grid has fewer than 2 nodes.
    #[track_caller]
    pub fn grid(rows: usize, columns: usize) -> Self {
        at_least("Flood::grid", "nodes", rows * columns, 2);
        let node = |row: usize, column: usize| row * columns + column;
        let mut links = vec![];
        for row in 0..rows {
            for column in 0..columns {
                if column + 1 < columns {
                    links.push((node(row, column), node(row, column + 1)));
                }
                if row + 1 < rows {
                    links.push((node(row, column), node(row + 1, column)));
                }
            }
        }
        Self::new(rows * columns, &links)
    }

    /// A network in which every node is linked to every other.
    ///
    /// # Panics
    /// If `nodes` is not from 2 to 2000.
    #[track_caller]
    pub fn complete(nodes: usize) -> Self {
        assert!(
            (2..=2000).contains(&nodes),
            "Flood::complete: there must be from 2 to 2000 nodes, but there are {nodes}"
        );
        let links: Vec<_> = (0..nodes).flat_map(|a| (0..a).map(move |b| (a, b))).collect();
        Self::new(nodes, &links)
    }

    /// Sets the probability that a message is lost. The default is 0.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn loss(self, p: f64) -> Self {
        Self { loss: below_one("Flood::loss", "probability of loss", p), ..self }
    }

    /// The exact number of messages without loss in a connected network: 2 E - (n - 1) for E links
    /// and n nodes, because every node but the first sends nothing back on the link on which the
    /// news came.
    pub fn messages(&self) -> usize {
        let ends: usize = self.neighbours.iter().map(Vec::len).sum();
        (ends + 1).saturating_sub(self.neighbours.len())
    }

    /// Simulates how news spreads from node 0.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> Flooded {
        let Trials { replications, seed, .. } = trials;
        several("Flood::simulate", replications);
        let runs = replicate(replications, |replication| {
            pillars_core::interrupt::tick();
            self.run(&mut Rng::new(seed, replication, "flood"))
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        Flooded { messages: of(0), reached: of(1), rounds: of(2) }
    }

    fn run(&self, stream: &mut Rng) -> [f64; 3] {
        let n = self.neighbours.len();
        let mut heard = vec![false; n];
        heard[0] = true;
        // The nodes that just received the news, and from which node.
        let mut fresh = vec![(0, None)];
        let (mut sent, mut rounds) = (0usize, 0usize);
        loop {
            let mut next = vec![];
            for (me, from) in fresh {
                for to in self.neighbours[me].iter().filter(|to| Some(**to) != from) {
                    sent += 1;
                    let arrives = self.loss == 0.0 || stream.uniform() >= self.loss;
                    if arrives && !heard[*to] {
                        heard[*to] = true;
                        next.push((*to, Some(me)));
                    }
                }
            }
            if next.is_empty() {
                let reached = heard.iter().filter(|heard| **heard).count();
                return [sent as f64, reached as f64 / n as f64, rounds as f64];
            }
            (fresh, rounds) = (next, rounds + 1);
        }
    }
}
