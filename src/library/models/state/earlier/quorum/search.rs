//! A search for the best quorum system of given nodes.

use super::error::QuorumError;
use super::family::Family;
use super::goal::{Goal, Metric};
use super::node::Node;
use super::optimum::{Optimum, Prices, optimum};
use super::quorums::{Quorums, listed, nodes_of};
use super::strategy::Strategy;
use super::system::QuorumSystem;
use super::tree::{Formula, Tree};
use pillars_core::deadline::Deadline;
use pillars_core::progress::Task;
use std::ops::ControlFlow;
use std::time::Duration;

/// A search for the best quorum system of some nodes. It examines every system whose read quorums
/// are an expression of "and", "or" and `choose` that uses each node once, and whose write quorums
/// are the dual. Systems with at most two levels of gates come first.
///
/// The number of systems grows fast: 9 for 3 nodes, 74 for 4, 885 for 5, 13,684 for 6, 258,489 for
/// 7 and 5,768,538 for 8.
///
/// ```
/// # use pillars_state::quorum::*;
/// let site = Node::named(["a", "b", "c"]).map(|node| node.capacity(1_000.0));
/// let found = QuorumSearch::over(site).resilience(1).find(&Goal::load(0.5)).unwrap();
/// assert_eq!(found.strategy.capacity(0.5).round(), 1_500.0); // operations per second
/// ```
///
/// An earlier model, succeeded by `QuorumSystem`.
#[derive(Clone, Debug)]
pub struct QuorumSearch {
    nodes: Vec<Node>,
    resilience: usize,
    most: usize,
    time: Option<Duration>,
}

/// The result of a search for a quorum system.
///
/// ```
/// # use pillars_state::quorum::*;
/// let found = QuorumSearch::over(Node::numbered(4)).find(&Goal::load(1.0)).unwrap();
/// assert!(found.complete && found.examined == 74); // all systems of 4 nodes
/// println!("{}", found.system);
/// ```
///
/// An earlier model, succeeded by `QuorumSystem`.
#[derive(Clone, Debug, PartialEq)]
pub struct Found {
    /// The best system, or the first of several that are equally good.
    pub system: QuorumSystem,
    /// The best strategy for this system.
    pub strategy: Strategy,
    /// The minimised quantity of the goal: load, network load or latency.
    pub value: f64,
    /// The number of systems that were examined.
    pub examined: usize,
    /// The number of systems for which a linear program had to be solved. The others are not
    /// resilient enough, or the dual prices of an earlier solution prove that they are no better.
    pub solved: usize,
    /// Whether all systems were examined, so that no better one exists.
    pub complete: bool,
}

impl QuorumSearch {
    /// A search over the systems of these nodes.
    ///
    /// # Panics
    /// If there are no nodes or more than 128, or if one appears twice.
    #[track_caller]
    pub fn over<N: Into<Node>>(nodes: impl IntoIterator<Item = N>) -> Self {
        let parts = listed("QuorumSearch::over", nodes.into_iter().map(|node| node.into()));
        let nodes = nodes_of("QuorumSearch::over", &parts.iter().collect::<Vec<_>>()).to_vec();
        Self { nodes, resilience: 0, most: usize::MAX, time: None }
    }

    /// Considers only systems in which reads and writes survive this number of failures (default:
    /// 0).
    ///
    /// # Panics
    /// If it is at least half of the number of nodes, because no system survives that.
    #[track_caller]
    pub fn resilience(self, failures: usize) -> Self {
        let count = self.nodes.len();
        assert!(
            2 * failures < count,
            "QuorumSearch::resilience: no system of {count} nodes survives {failures} failures, since \
             reads and writes have to meet; ask for at most {}",
            (count - 1) / 2
        );
        Self { resilience: failures, ..self }
    }

    /// Ends the search after this number of systems (default: no limit).
    ///
    /// # Panics
    /// If it is 0.
    #[track_caller]
    pub fn limit(self, systems: usize) -> Self {
        assert!(
            systems >= 1,
            "QuorumSearch::limit: the limit must be at least 1 system, but it is 0"
        );
        Self { most: systems, ..self }
    }

    /// Ends the search after this time (default: no limit). The result then depends on the speed of
    /// the machine; with [`QuorumSearch::limit`] it does not.
    pub fn time_limit(self, time: Duration) -> Self {
        Self { time: Some(time), ..self }
    }

    /// Finds the system that meets a goal best.
    ///
    /// # Errors
    /// If no examined system is resilient enough and keeps to the limits of the goal.
    pub fn find(&self, goal: &Goal) -> Result<Found, QuorumError> {
        let deadline = Deadline::after(self.time);
        let mut fuzz = Hunt {
            nodes: &self.nodes,
            goal,
            resilience: self.resilience,
            examined: 0,
            resilient: 0,
            solved: 0,
            best: None,
            prices: vec![],
        };
        let all = SYSTEMS.get(self.nodes.len() - 1);
        let task = Task::begin("systems", all.map(|all| (*all).min(self.most as u64)));
        let all: Vec<usize> = (0..self.nodes.len()).collect();
        let mut visit = |levels: usize, formula: Formula| {
            // Systems with at most two levels were examined in the first pass.
            if levels > SIMPLE && height(&formula) <= SIMPLE {
                return ControlFlow::Continue(());
            }
            if fuzz.examined >= self.most
                || fuzz.examined.is_multiple_of(16) && deadline.has_passed()
            {
                return ControlFlow::Break(());
            }
            fuzz.examine(formula);
            task.step();
            ControlFlow::Continue(())
        };
        let mut ended = ControlFlow::Continue(());
        for levels in [SIMPLE, self.nodes.len().max(SIMPLE + 1)] {
            if ended.is_continue() {
                ended = expressions(&all, levels, &mut |formula| visit(levels, formula));
            }
        }
        let complete = ended.is_continue();
        let Hunt { examined, resilient, solved, best, .. } = fuzz;
        let Some((value, formula, Optimum { weights, .. })) = best else {
            return Err(QuorumError::NotFound { examined, resilient, complete });
        };
        let system = QuorumSystem::reading(Quorums(formula.map(&mut |i| self.nodes[*i])));
        let strategy = Strategy::new(system.clone(), weights);
        Ok(Found { system, strategy, value, examined, solved, complete })
    }
}

/// The number of systems of 1 node, of 2 nodes, and so on.
const SYSTEMS: [u64; 8] = [1, 2, 9, 74, 885, 13_684, 258_489, 5_768_538];

/// Systems with at most this many levels of gates are examined first.
const SIMPLE: usize = 2;

/// The number of recent optima whose dual prices are used to rule out a system before its program is solved.
const TRIED: usize = 8;

struct Hunt<'a> {
    nodes: &'a [Node],
    goal: &'a Goal,
    resilience: usize,
    examined: usize,
    resilient: usize,
    solved: usize,
    best: Option<(f64, Formula, Optimum)>,
    prices: Vec<Prices>,
}

impl Hunt<'_> {
    fn examine(&mut self, formula: Formula) {
        pillars_core::interrupt::tick();
        self.examined += 1;
        let sides = [formula.clone(), formula.dual()];
        let (nodes, timed) = (self.nodes, self.goal.about(Metric::Latency));
        let families = |failures| {
            let of = |side: usize| Family::of(nodes, &sides[side], failures, timed);
            Some([of(0)?, of(1)?])
        };
        let surviving = self.goal.failures;
        let Some(simple) = families(0) else { return };
        // A set that meets all quorums of one side is a quorum of the other. So the smallest quorums determine the
        // resilience.
        let ones = vec![1.0; self.nodes.len()];
        if simple.iter().any(|family| family.cheapest(&ones, 0.0).0 < self.resilience as f64 + 0.5)
        {
            return;
        }
        self.resilient += 1;
        if self.is_beaten(&simple) {
            return;
        }
        let families = match surviving {
            0 => simple,
            failures => match families(failures) {
                Some(families) if !self.is_beaten(&families) => families,
                _ => return,
            },
        };
        self.solved += 1;
        let Ok(found) = optimum(self.nodes, &families, self.goal) else { return };
        // By strong duality, the bound from the optimum's own prices equals its value.
        let value = found.prices.bound(&families);
        self.prices.insert(0, found.prices.clone());
        self.prices.truncate(TRIED);
        if self.best.as_ref().is_none_or(|(best, ..)| value < best * (1.0 - MARGIN)) {
            self.best = Some((value, formula, found));
        }
    }

    /// Whether the prices of a recent optimum prove that a system is no better than the best one so far.
    fn is_beaten(&self, families: &[Family; 2]) -> bool {
        let beats =
            |best: f64| self.prices.iter().any(|p| p.bound(families) >= best * (1.0 - MARGIN));
        self.best.as_ref().is_some_and(|(best, ..)| beats(*best))
    }
}

/// A smaller relative improvement counts as a tie, because rounding alone could cause it.
const MARGIN: f64 = 1e-9;

type Visit<'a> = dyn FnMut(Formula) -> ControlFlow<()> + 'a;

/// Visits every expression that uses each of these nodes once and has at most `levels` levels of gates. No "or" is
/// directly below an "or", and no "and" directly below an "and". So each function is visited only once, because the
/// modular decomposition of a monotone function is unique (Möhring and Radermacher, 1984).
fn expressions(nodes: &[usize], levels: usize, visit: &mut Visit) -> ControlFlow<()> {
    if let [node] = nodes {
        return visit(Tree::Leaf(*node));
    }
    if levels == 0 {
        return ControlFlow::Continue(());
    }
    partitions(nodes, &mut vec![], &mut |blocks| gates(blocks, levels - 1, &mut vec![], visit))
}

/// Visits every way to distribute these nodes over the existing `blocks` and new ones.
fn partitions(
    nodes: &[usize],
    blocks: &mut Vec<Vec<usize>>,
    visit: &mut dyn FnMut(&[Vec<usize>]) -> ControlFlow<()>,
) -> ControlFlow<()> {
    let Some((node, rest)) = nodes.split_first() else { return visit(blocks) };
    // Try the node in a block of its own first, so that flat expressions come before deep ones.
    blocks.push(vec![*node]);
    partitions(rest, blocks, visit)?;
    blocks.pop();
    for i in 0..blocks.len() {
        blocks[i].push(*node);
        partitions(rest, blocks, visit)?;
        blocks[i].pop();
    }
    ControlFlow::Continue(())
}

/// Visits every gate that has one expression for each block. `parts` has the expressions that are already chosen for
/// the first blocks.
fn gates(
    blocks: &[Vec<usize>],
    levels: usize,
    parts: &mut Vec<Formula>,
    visit: &mut Visit,
) -> ControlFlow<()> {
    if parts.len() < blocks.len() {
        return expressions(&blocks[parts.len()], levels, &mut |part| {
            parts.push(part);
            let flow = gates(blocks, levels, parts, visit);
            parts.pop();
            flow
        });
    }
    let is = |which: fn(&super::tree::Gate<usize>) -> bool| {
        parts.iter().any(|part| matches!(part, Tree::Gate(gate) if which(gate)))
    };
    let (count, has_or, has_and) = (parts.len(), is(|gate| gate.is_or()), is(|gate| gate.is_and()));
    // A gate with a single part would only repeat that part.
    let needed = if count == 1 { 1..1 } else { 1..count + 1 };
    for needed in needed {
        if !(needed == 1 && has_or || needed == count && has_and) {
            visit(Tree::choose(needed, parts.clone()))?;
        }
    }
    ControlFlow::Continue(())
}

fn height(formula: &Formula) -> usize {
    match formula {
        Tree::Leaf(_) => 0,
        Tree::Gate(gate) => 1 + gate.parts.iter().map(|(_, part)| height(part)).max().unwrap_or(0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// All visited expressions have different truth tables, so no function is visited twice.
    #[test]
    fn each_function_is_met_once() {
        for (count, functions) in (1..6).zip(SYSTEMS) {
            let nodes: Vec<usize> = (0..count).collect();
            let (mut tables, mut met, mut simple) = (BTreeSet::new(), 0, 0);
            let _ = expressions(&nodes, count, &mut |formula| {
                let table: Vec<bool> = (0..1 << count).map(|set| formula.holds(set)).collect();
                tables.insert(table);
                met += 1;
                simple += usize::from(height(&formula) <= SIMPLE);
                ControlFlow::Continue(())
            });
            assert_eq!((met, tables.len() as u64), (functions, functions));
            let mut first = 0;
            let _ = expressions(&nodes, SIMPLE, &mut |_| {
                first += 1;
                ControlFlow::Continue(())
            });
            assert_eq!(first, simple);
            let search = QuorumSearch::over(Node::numbered(count));
            let found = search.find(&Goal::load(0.5)).unwrap();
            assert_eq!((found.examined as u64, found.complete), (functions, true));
        }
    }

    /// Counts by the sizes of the parts of the root gate. An "or" has no "or" among its parts, and by duality equally
    /// many functions have an "and" at the root. Any other gate with m parts has a threshold from 2 to m - 1.
    #[test]
    fn there_are_as_many_as_a_recurrence_says() {
        // The number of ways to divide the nodes into this many blocks, with an expression for each block.
        fn ways(nodes: usize, blocks: usize, of: &[u64]) -> u64 {
            if nodes == 0 || blocks == 0 {
                return u64::from(nodes == blocks);
            }
            let choose =
                |n: usize, k: usize| (0..k).fold(1, |c, i| c * (n - i) as u64 / (i + 1) as u64);
            // Sum over the size of the block that contains the first node.
            let with =
                |size| choose(nodes - 1, size - 1) * of[size] * ways(nodes - size, blocks - 1, of);
            (1..=nodes.min(of.len() - 1)).map(with).sum()
        }
        let (mut all, mut no_or) = (vec![0, 1], vec![0, 1]);
        for nodes in 2..=SYSTEMS.len() {
            let or: u64 = (2..=nodes).map(|blocks| ways(nodes, blocks, &no_or)).sum();
            let other = |blocks| (blocks as u64 - 2) * ways(nodes, blocks, &all);
            let other: u64 = (3..=nodes).map(other).sum();
            all.push(2 * or + other);
            no_or.push(or + other);
        }
        assert_eq!(all[1..], SYSTEMS);
    }

    /// Pruning by prices loses nothing: the search finds the same optimum as solving every system separately.
    #[test]
    fn the_best_is_that_of_all() {
        let capacities = [(3.0, 1.0), (1.0, 2.0), (2.0, 1.0), (4.0, 3.0)];
        let node = |(i, (capacity, latency)): (usize, &(f64, f64))| {
            Node::new(&format!("n{i}")).capacity(*capacity).latency(*latency)
        };
        let nodes: Vec<Node> = capacities.iter().enumerate().map(node).collect();
        let goals = [
            Goal::load([(0.9, 1.0), (0.3, 2.0)]),
            Goal::load(0.8).f_resilient(1),
            Goal::load(0.5).latency_limit(1.6).network_limit(2.5),
            Goal::latency(0.7).load_limit(0.3),
            Goal::network(0.25).latency_limit(1.5).f_resilient(1),
        ];
        for goal in goals {
            for resilience in [0, 1] {
                let mut best = f64::INFINITY;
                let _ = expressions(&[0, 1, 2, 3], 4, &mut |formula| {
                    let reads = Quorums(formula.map(&mut |i| nodes[*i]));
                    let system = QuorumSystem::reading(reads);
                    if let (true, Ok(strategy)) =
                        (system.resilience() >= resilience, system.strategy(&goal))
                    {
                        best = best.min(match goal.metric {
                            Metric::Load => strategy.load(&goal.reads),
                            Metric::Network => strategy.network_load(&goal.reads),
                            Metric::Latency => strategy.latency(&goal.reads),
                        });
                    }
                    ControlFlow::Continue(())
                });
                let found = QuorumSearch::over(&nodes).resilience(resilience).find(&goal);
                let value = found.map_or(f64::INFINITY, |found| found.value);
                assert!(value == best || (value / best - 1.0).abs() < 1e-9, "{value}, {best}");
            }
        }
    }
}
