//! The report of a check: the anomalies of a history, its serialization graph, and a serial order
//! if there is one.

use super::anomaly::{Anomaly, Edge, Evidence};
use super::graph::Graph;
use super::level::IsolationLevel;
use super::versions::AssumedOrder;
use std::collections::BTreeMap;
use std::fmt;

/// The result of [`Transactions::check`](super::Transactions::check): the anomalies of a history,
/// each with evidence. It prints as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    found: BTreeMap<Anomaly, Evidence>,
    assumed: BTreeMap<Anomaly, Vec<AssumedOrder>>,
    order: Option<Vec<usize>>,
    edges: Vec<Edge>,
    committed: usize,
}

impl Report {
    pub(super) fn of(
        graph: &Graph,
        found: BTreeMap<Anomaly, Evidence>,
        assumed: BTreeMap<Anomaly, Vec<AssumedOrder>>,
    ) -> Self {
        let committed = graph.transactions.len();
        Self { found, assumed, order: graph.sorted(), edges: graph.edges(), committed }
    }

    /// Returns the anomalies of the history, the most serious first.
    pub fn anomalies(&self) -> Vec<Anomaly> {
        self.found.keys().copied().collect()
    }

    /// Returns whether the history contains an anomaly. [`Anomaly::GNonadjacent`] may be missing if
    /// there is a more serious cycle.
    pub fn has(&self, anomaly: Anomaly) -> bool {
        self.found.contains_key(&anomaly)
    }

    /// Returns the evidence for an anomaly, which is a shortest cycle or a read, or `None` if the
    /// history does not contain it.
    pub fn evidence(&self, anomaly: Anomaly) -> Option<&Evidence> {
        self.found.get(&anomaly)
    }

    /// Returns the orders of versions on which the evidence for an anomaly rests, although the
    /// history does not show them. If there are any, the store may be innocent: give its true order
    /// with [`Transactions::order`](super::Transactions::order).
    ///
    /// ```
    /// # use pillars_history::isolation::*;
    /// // Both write x without reading it, and the answers to their commits may have overtaken each other.
    /// let history = Transactions::parse("w1(x1) w1(y1) w2(x2) c2 c1 r3(x2) r3(y1) c3").unwrap();
    /// assert_eq!(history.check().assumptions(Anomaly::GSingle)[0].to_string(), "[x2<<x1]");
    /// ```
    pub fn assumptions(&self, anomaly: Anomaly) -> &[AssumedOrder] {
        self.assumed.get(&anomaly).map_or(&[], Vec::as_slice)
    }

    /// Returns the shortest cycle of dependencies that was found, or `None` if there is no cycle.
    pub fn shortest_cycle(&self) -> Option<&[Edge]> {
        let cycles = self.found.values().filter_map(|evidence| match evidence {
            Evidence::Cycle(edges) => Some(edges.as_slice()),
            Evidence::Read { .. } => None,
        });
        cycles.min_by_key(|edges| edges.len())
    }

    /// Returns whether the committed transactions could have run one after the other, with the same
    /// reads and the same final versions.
    pub fn is_serializable(&self) -> bool {
        self.order.is_some() && self.found.is_empty()
    }

    /// Returns a serial order of the committed transactions that explains the history, or `None` if
    /// there is none.
    pub fn serial_order(&self) -> Option<&[usize]> {
        self.order.as_deref().filter(|_| self.is_serializable())
    }

    /// Returns whether an isolation level allows every anomaly of the history.
    pub fn is_allowed_at(&self, level: IsolationLevel) -> bool {
        self.found.keys().all(|anomaly| level.allows(*anomaly))
    }

    /// Returns the edges of the serialization graph, sorted by the transaction at which they begin.
    pub fn edges(&self) -> &[Edge] {
        &self.edges
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let count = self.committed;
        if let Some(order) = self.serial_order() {
            let order: Vec<String> = order.iter().map(|it| format!("T{it}")).collect();
            return write!(f, "{count} committed, serializable as {}", order.join(" "));
        }
        write!(f, "{count} committed, not serializable")?;
        if self.assumed.len() == self.found.len() {
            f.write_str(" in the assumed order of versions; give the true one with `order`")?;
        }
        for (anomaly, evidence) in &self.found {
            write!(f, "\n{anomaly} ({}): {evidence}", anomaly.meaning())?;
            let assumed: Vec<String> =
                self.assumptions(*anomaly).iter().map(ToString::to_string).collect();
            if !assumed.is_empty() {
                write!(f, ", if {}", assumed.join(" and "))?;
            }
        }
        Ok(())
    }
}
