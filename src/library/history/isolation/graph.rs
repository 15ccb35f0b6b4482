//! The direct serialization graph of a history (Adya 1999, section 3.1): which committed
//! transaction must come before which.

use super::anomaly::{Dependency, Edge};
use super::history::{Event, Transactions};
use super::versions::Orders;
use std::collections::{BTreeMap, BTreeSet};

/// The serialization graph. Transactions are identified by their position among the committed ones.
pub(super) struct Graph {
    /// The numbers of the transactions in the history.
    pub transactions: Vec<usize>,
    /// For each transaction, the edges to others, with the kind of dependency and the object.
    pub after: Vec<Vec<Step>>,
    pub objects: Vec<String>,
}

/// An edge, without the transaction at which it begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Step {
    pub to: usize,
    pub why: Dependency,
    pub object: usize,
}

/// An edge, with the transaction at which it begins.
pub(super) type Directed = (usize, Step);

impl Graph {
    pub fn of(history: &Transactions, orders: &Orders) -> Self {
        let transactions = history.committed();
        let place: BTreeMap<usize, usize> =
            transactions.iter().enumerate().map(|(at, it)| (*it, at)).collect();
        let mut edges: BTreeSet<(usize, Step)> = BTreeSet::new();
        let names: BTreeSet<&str> = history
            .events()
            .iter()
            .filter_map(|event| match event {
                Event::Read(_, object, _) | Event::Write(_, object, _) => Some(object.as_str()),
                Event::Commit(_) | Event::Abort(_) => None,
            })
            .collect();
        let objects: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let number: BTreeMap<&str, usize> =
            names.iter().enumerate().map(|(at, name)| (*name, at)).collect();
        let mut add = |from: usize, to: usize, why: Dependency, object: &str| {
            if from != to {
                let step = Step { to: place[&to], why, object: number[object] };
                edges.insert((place[&from], step));
            }
        };
        for (object, order) in orders {
            for &[from, to] in order.writers.array_windows() {
                add(from, to, Dependency::WriteWrite, object);
            }
        }
        for event in history.events() {
            let Event::Read(reader, object, version) = event else { continue };
            let writer = version.writer;
            if !place.contains_key(reader) || *reader == writer {
                continue;
            }
            let Some(order) = orders.get(object.as_str()) else { continue };
            // Versions written by aborted transactions are not in the order.
            let Some(next) = order.after(writer) else { continue };
            if writer != 0 {
                add(writer, *reader, Dependency::WriteRead, object);
            }
            if let Some(overwriter) = order.writers.get(next) {
                add(*reader, *overwriter, Dependency::ReadWrite, object);
            }
        }
        let mut after = vec![vec![]; transactions.len()];
        for (from, step) in edges {
            after[from].push(step);
        }
        Self { transactions, after, objects }
    }

    pub fn steps(&self) -> impl Iterator<Item = Directed> {
        let all = self.after.iter().enumerate();
        all.flat_map(|(from, after)| after.iter().map(move |step| (from, *step)))
    }

    pub fn edge(&self, (from, step): Directed) -> Edge {
        Edge {
            from: self.transactions[from],
            to: self.transactions[step.to],
            dependency: step.why,
            object: self.objects[step.object].clone(),
        }
    }

    pub fn edges(&self) -> Vec<Edge> {
        self.steps().map(|step| self.edge(step)).collect()
    }

    /// The numbers of the transactions in a topological order, or `None` if there is a cycle.
    pub fn sorted(&self) -> Option<Vec<usize>> {
        let mut before = vec![0; self.after.len()];
        self.after.iter().flatten().for_each(|step| before[step.to] += 1);
        let mut order: Vec<usize> = (0..before.len()).filter(|&node| before[node] == 0).collect();
        let mut done = 0;
        while let Some(&node) = order.get(done) {
            done += 1;
            for step in &self.after[node] {
                before[step.to] -= 1;
                if before[step.to] == 0 {
                    order.push(step.to);
                }
            }
        }
        let is_whole = order.len() == before.len();
        is_whole.then(|| order.into_iter().map(|node| self.transactions[node]).collect())
    }
}

/// Strongly connected components (Tarjan, 1972), without recursion. Returns the number of each
/// node's component. No edge leads to a higher number, and if all edges lead to later nodes, the
/// numbers fall from the first node to the last.
pub(super) fn components(after: &[Vec<usize>]) -> Vec<usize> {
    const NONE: usize = usize::MAX;
    let count = after.len();
    let (mut index, mut low) = (vec![NONE; count], vec![0; count]);
    let mut component = vec![NONE; count];
    let (mut stack, mut next, mut found) = (vec![], 0, 0);
    for root in (0..count).rev() {
        if index[root] != NONE {
            continue;
        }
        let mut calls = vec![(root, 0)];
        while let Some((node, edge)) = calls.pop() {
            if edge == 0 {
                (index[node], low[node]) = (next, next);
                next += 1;
                stack.push(node);
            } else {
                let to = after[node][edge - 1];
                if component[to] == NONE {
                    low[node] = low[node].min(low[to]);
                }
            }
            if let Some(&to) = after[node].get(edge) {
                calls.push((node, edge + 1));
                if index[to] == NONE {
                    calls.push((to, 0));
                }
                continue;
            }
            if low[node] == index[node] {
                while let Some(member) = stack.pop() {
                    component[member] = found;
                    if member == node {
                        break;
                    }
                }
                found += 1;
            }
        }
    }
    component
}

#[cfg(test)]
mod tests {
    use super::*;
    use pillars_core::sim::Rng;

    /// Compares with the definition: two nodes are in the same component if each can reach the
    /// other.
    #[test]
    fn components_are_what_reaches_each_other() {
        let mut random = Rng::new(5, 0, "graphs");
        for nodes in 1..40 {
            let mut after: Vec<Vec<usize>> = vec![vec![]; nodes];
            for _ in 0..nodes + random.below(nodes) {
                let (from, to) = (random.below(nodes), random.below(nodes));
                after[from].push(to);
            }
            let mut reaches = vec![vec![false; nodes]; nodes];
            for (from, row) in reaches.iter_mut().enumerate() {
                let mut open = vec![from];
                while let Some(node) = open.pop() {
                    if !std::mem::replace(&mut row[node], true) {
                        open.extend(&after[node]);
                    }
                }
            }
            let component = components(&after);
            for a in 0..nodes {
                for b in 0..nodes {
                    let same = reaches[a][b] && reaches[b][a];
                    assert_eq!(component[a] == component[b], same, "{nodes} nodes: {a}, {b}");
                    assert!(
                        !reaches[a][b] || component[a] >= component[b],
                        "{nodes} nodes: {a}, {b}"
                    );
                }
            }
        }
    }
}
