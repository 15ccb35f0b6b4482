//! Measures of placement schemes: how many keys move, and how evenly keys are spread.

use super::hash::both;
use super::scheme::Placement;
use pillars_core::sim::{Estimate, Trials, replicate};

/// The keys that move when a node joins or leaves, as shares of all keys from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Moves {
    /// The share of keys that move.
    pub moved: Estimate,
    /// The lowest possible value: the fair share of the node that joins or leaves.
    pub least: f64,
    /// The share of keys that move between two nodes that both stay, which would not be necessary.
    pub needless: Estimate,
}

/// How evenly keys are spread over the nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Spread {
    /// The relative standard deviation of the nodes' shares: the root mean square of share / fair
    /// share - 1. It is 0 if all nodes have their fair shares.
    pub deviation: Estimate,
    /// The share of the busiest node divided by its fair share.
    pub busiest: Estimate,
    /// The share of each node, from 0 to 1, in the order of the list of nodes.
    pub shares: Vec<Estimate>,
}

impl Placement {
    /// The share of keys that are on a different node in another placement, from 0 to 1. It
    /// compares the keys from 0 to `keys` - 1.
    ///
    /// # Panics
    /// If there are no keys.
    #[track_caller]
    pub fn moved(&self, to: &Placement, keys: usize) -> f64 {
        assert!(
            keys >= 1,
            "Placement::moved: there must be at least 1 key, as in moved(&to, 100_000)"
        );
        let (before, after) = (self.assign(keys), to.assign(keys));
        let moved = before.iter().zip(&after).filter(|(a, b)| a != b).count();
        moved as f64 / keys as f64
    }

    /// Measures which keys move when a node joins. Each replication has `trials.customers` keys and
    /// its own hash function.
    pub fn on_join(&self, trials: Trials) -> Moves {
        let after = self.join();
        let newcomer = after.nodes[after.nodes.len() - 1];
        let least = after.fair_shares()[after.nodes.len() - 1];
        self.on_change(&after, trials, least, |_, to| to == newcomer)
    }

    /// Measures which keys move when this node leaves. Each replication has `trials.customers` keys
    /// and its own hash function.
    ///
    /// # Panics
    /// If there is no such node, or if it is the only one.
    #[track_caller]
    pub fn on_leave(&self, node: usize, trials: Trials) -> Moves {
        let at = self.member("Placement::on_leave", node);
        let least = self.fair_shares()[at];
        self.on_change(&self.leave(node), trials, least, |from, _| from == node)
    }

    fn on_change(
        &self,
        after: &Placement,
        trials: Trials,
        least: f64,
        needed: impl Fn(usize, usize) -> bool + Sync,
    ) -> Moves {
        let Trials { replications, customers: keys, seed, .. } = trials;
        let runs = replicate(replications, |replication| {
            let hash = both(seed, replication);
            let before = self.clone().seed(hash).assign(keys);
            let after = after.clone().seed(hash).assign(keys);
            let moved = before.iter().zip(&after).filter(|(from, to)| from != to);
            let (mut all, mut needless) = (0, 0);
            for (from, to) in moved {
                all += 1;
                needless += usize::from(!needed(*from, *to));
            }
            (all as f64 / keys as f64, needless as f64 / keys as f64)
        });
        let (moved, needless): (Vec<f64>, Vec<f64>) = runs.into_iter().unzip();
        Moves { moved: Estimate::of(&moved), least, needless: Estimate::of(&needless) }
    }

    /// Measures how evenly keys are spread over the nodes. Each replication has `trials.customers`
    /// keys and its own hash function.
    pub fn spread(&self, trials: Trials) -> Spread {
        let Trials { replications, customers: keys, seed, .. } = trials;
        let fair = self.fair_shares();
        let runs: Vec<Vec<f64>> = replicate(replications, |replication| {
            let mut counts = vec![0.0; self.nodes.len()];
            for member in self.clone().seed(both(seed, replication)).members(keys) {
                counts[member as usize] += 1.0;
            }
            counts.iter().map(|count| count / keys as f64).collect()
        });
        let relative = |run: &Vec<f64>| -> Vec<f64> {
            run.iter().zip(&fair).map(|(share, fair)| share / fair).collect()
        };
        let squares: Vec<f64> = runs.iter().map(|run| mean_square(&relative(run))).collect();
        let busiest = runs.iter().map(|run| relative(run).into_iter().fold(0.0, f64::max));
        let share = |at: usize| Estimate::of(&runs.iter().map(|run| run[at]).collect::<Vec<_>>());
        Spread {
            deviation: root(Estimate::of(&squares)),
            busiest: Estimate::of(&busiest.collect::<Vec<_>>()),
            shares: (0..fair.len()).map(share).collect(),
        }
    }
}

fn mean_square(relative: &[f64]) -> f64 {
    relative.iter().map(|share| (share - 1.0).powi(2)).sum::<f64>() / relative.len() as f64
}

/// The square root of an estimate. The interval is scaled by the derivative of the root (delta method).
fn root(square: Estimate) -> Estimate {
    let mean = square.mean.sqrt();
    let half_width = if mean > 0.0 { square.half_width / (2.0 * mean) } else { 0.0 };
    Estimate { mean, half_width, n: square.n }
}

/// The relative standard deviation of a node's share of a ring: √((n - 1) / (n V + 1)) for n nodes
/// with V virtual nodes each. The share has the distribution Beta(V, (n - 1) V), because the points
/// are uniform.
///
/// # Panics
/// If there are no nodes, or no virtual nodes.
#[track_caller]
pub fn ring_deviation(nodes: usize, virtual_nodes: usize) -> f64 {
    let (n, v) = counts("ring_deviation", nodes, virtual_nodes);
    ((n - 1.0) / (n * v + 1.0)).sqrt()
}

#[track_caller]
fn counts(place: &str, nodes: usize, virtual_nodes: usize) -> (f64, f64) {
    assert!(
        nodes >= 1 && virtual_nodes >= 1,
        "{place}: there must be at least 1 node and 1 virtual node for each, but there are {nodes} and \
         {virtual_nodes}"
    );
    (nodes as f64, virtual_nodes as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares with the table of Lamping and Veach (2014) for 1,000 buckets. Each row has the points per bucket and the
    /// measured deviation.
    #[test]
    fn the_ring_is_as_uneven_as_published() {
        let table = [(1, 0.997_906_0), (10, 0.315_181_0), (100, 0.099_699_6), (1000, 0.031_572_3)];
        for (points, deviation) in table {
            let ours = ring_deviation(1000, points);
            assert!((ours / deviation - 1.0).abs() < 0.003, "{points}: {ours}");
        }
        assert_eq!(ring_deviation(1, 5), 0.0);
    }

    #[test]
    fn the_root_of_an_estimate_keeps_its_relative_width() {
        let estimate = root(Estimate { mean: 4.0, half_width: 0.4, n: 10 });
        assert_eq!((estimate.mean, estimate.half_width), (2.0, 0.1));
        assert_eq!(root(Estimate { mean: 0.0, half_width: 0.0, n: 2 }).half_width, 0.0);
    }
}
