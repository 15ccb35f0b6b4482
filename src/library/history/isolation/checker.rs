//! Finds the anomalies of a history: reads that should not have been possible, and cycles in the
//! serialization graph, the shortest of each kind.

use super::anomaly::{Anomaly, Dependency, Evidence};
use super::cycles::shortest_cycles;
use super::graph::{Graph, Step};
use super::history::{Event, Transactions, Version};
use super::report::Report;
use super::versions::{AssumedOrder, Orders};
use std::collections::{BTreeMap, BTreeSet};

impl Transactions {
    /// Finds the anomalies of the history, each with evidence, and a serial order if there is one.
    ///
    /// ```
    /// # use pillars_history::isolation::*;
    /// let history = Transactions::parse("w1(x1) c1 r2(x1) c2").unwrap();
    /// assert_eq!(history.check().serial_order(), Some(&[1, 2][..]));
    /// ```
    pub fn check(&self) -> Report {
        let orders = self.version_orders();
        let graph = Graph::of(self, &orders);
        let mut found: BTreeMap<Anomaly, Evidence> = wrong_reads(self);
        if graph.sorted().is_none() {
            let evidence = |cycle: Vec<_>| {
                Evidence::Cycle(cycle.into_iter().map(|it| graph.edge(it)).collect())
            };
            found
                .extend(shortest_cycles(&graph).map(|(anomaly, cycle)| (anomaly, evidence(cycle))));
            found.extend(lost_update(self, &orders, &graph).map(|it| (Anomaly::LostUpdate, it)));
        }
        let assumed = assumptions(&found, &orders);
        Report::of(&graph, found, assumed)
    }
}

/// For each anomaly whose cycle needs them, the orders of versions that are only assumed.
fn assumptions(
    found: &BTreeMap<Anomaly, Evidence>,
    orders: &Orders,
) -> BTreeMap<Anomaly, Vec<AssumedOrder>> {
    // A lost update is a cycle with one read-write edge, whichever of its two writes came first.
    let is_certain = |anomaly: Anomaly| {
        matches!(anomaly, Anomaly::LostUpdate | Anomaly::GSingle)
            && found.contains_key(&Anomaly::LostUpdate)
    };
    let mut assumed = BTreeMap::new();
    for (anomaly, evidence) in found.iter().filter(|(anomaly, _)| !is_certain(**anomaly)) {
        let Evidence::Cycle(edges) = evidence else { continue };
        let pairs: BTreeSet<_> =
            edges.iter().filter_map(|it| orders[it.object.as_str()].assumed_by(it)).collect();
        if !pairs.is_empty() {
            assumed.insert(*anomaly, pairs.into_iter().collect());
        }
    }
    assumed
}

/// Finds impossible reads, the first one of each kind.
fn wrong_reads(history: &Transactions) -> BTreeMap<Anomaly, Evidence> {
    let committed: BTreeSet<usize> = history.committed().into_iter().collect();
    let mut last: BTreeMap<(usize, &str), Version> = BTreeMap::new();
    for event in history.events() {
        if let Event::Write(writer, object, version) = event {
            last.insert((*writer, object), *version);
        }
    }
    let mut own: BTreeMap<(usize, &str), Version> = BTreeMap::new();
    let mut found = BTreeMap::new();
    for event in history.events() {
        let (reader, object, version) = match event {
            Event::Write(writer, object, version) => {
                own.insert((*writer, object), *version);
                continue;
            }
            Event::Read(reader, object, version) if committed.contains(reader) => {
                (*reader, object, *version)
            }
            _ => continue,
        };
        let written = own.get(&(reader, object));
        let is_internal = written.is_some_and(|written| *written != version);
        let is_foreign = version.writer != reader && version.writer != 0;
        let is_aborted = is_foreign && !committed.contains(&version.writer);
        let is_intermediate =
            is_foreign && last.get(&(version.writer, object)).is_some_and(|it| *it != version);
        let kinds = [
            (is_internal, Anomaly::Internal),
            (is_aborted, Anomaly::G1a),
            (is_intermediate, Anomaly::G1b),
        ];
        for (_, anomaly) in kinds.into_iter().filter(|(is, _)| *is) {
            let object = object.clone();
            found.entry(anomaly).or_insert(Evidence::Read { reader, object, version });
        }
    }
    found
}

/// Finds two transactions that read the same version of an object, and then both wrote the object.
fn lost_update(history: &Transactions, orders: &Orders, graph: &Graph) -> Option<Evidence> {
    // For each version of an object, the transactions that read it before they wrote the object.
    let mut readers: BTreeMap<(&str, Version), BTreeSet<usize>> = BTreeMap::new();
    let mut wrote: BTreeSet<(usize, &str)> = BTreeSet::new();
    for event in history.events() {
        match event {
            Event::Write(writer, object, _) => drop(wrote.insert((*writer, object))),
            Event::Read(reader, object, version) if !wrote.contains(&(*reader, object)) => {
                readers.entry((object, *version)).or_default().insert(*reader);
            }
            _ => {}
        }
    }
    let places: BTreeMap<usize, usize> = graph.transactions.iter().copied().zip(0..).collect();
    for ((object, version), readers) in readers {
        let Some(order) = orders.get(object) else { continue };
        let Some(begin) = order.after(version.writer) else { continue };
        // The second transaction that overwrites the version: it has read an outdated one.
        let afterwards = readers.iter().filter_map(|it| order.after(*it)).filter(|it| *it > begin);
        let Some(second) = afterwards.collect::<BTreeSet<_>>().iter().nth(1).map(|it| it - 1)
        else {
            continue;
        };
        let edge = |from: usize, to: usize, why: Dependency| {
            let is_it = |step: &&Step| {
                step.to == places[&to] && step.why == why && graph.objects[step.object] == object
            };
            let from = places[&from];
            graph.after[from].iter().find(is_it).map(|step| graph.edge((from, *step)))
        };
        let order = &order.writers;
        let overwritten = edge(order[second], order[begin], Dependency::ReadWrite);
        let chain =
            (begin..second).map(|at| edge(order[at], order[at + 1], Dependency::WriteWrite));
        if let Some(cycle) = std::iter::once(overwritten).chain(chain).collect() {
            return Some(Evidence::Cycle(cycle));
        }
    }
    None
}
