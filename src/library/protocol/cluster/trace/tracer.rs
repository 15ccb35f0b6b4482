//! Records the events, messages and logs of one run, for its diagrams.

use super::spacetime::{Arrow, During, LocalEvent, SpaceTime};
use crate::cluster::logs::{LogChange, LogEntry};
use std::collections::BTreeMap;

#[derive(Debug)]
pub(crate) struct Tracer {
    pub drawn: SpaceTime,
    /// The index of the arrow of each message in flight, by the message's number.
    flying: BTreeMap<u32, usize>,
    /// The latest label of each process.
    labels: Vec<String>,
    down: Vec<Option<f64>>,
    /// The latest log of each process.
    kept: Vec<Vec<LogEntry>>,
    /// The entries that some process has committed.
    committed: Vec<LogEntry>,
    pub logs: Vec<LogChange>,
}

impl Tracer {
    pub fn new(processes: Vec<String>) -> Self {
        let nodes = processes.len();
        let drawn = SpaceTime { processes, ..SpaceTime::default() };
        let labels = vec![String::new(); nodes];
        let (down, kept) = (vec![None; nodes], vec![vec![]; nodes]);
        let (committed, logs) = (vec![], vec![]);
        Self { drawn, flying: BTreeMap::new(), labels, down, kept, committed, logs }
    }

    /// Records a step of a node. The step is drawn only if the node's label has changed.
    pub fn step(&mut self, process: usize, time: f64, label: String) {
        if label != self.labels[process] {
            self.labels[process].clone_from(&label);
            self.drawn.events.push(LocalEvent { process, time, label, is_marked: false });
        }
    }

    /// Records a node's log after a step. The first `compacted` entries exist only in the node's snapshot, so
    /// they are filled in from the entries that are known to be committed.
    pub fn keeps(&mut self, node: usize, time: f64, compacted: usize, entries: Vec<LogEntry>) {
        let compacted = self.committed.iter().take(compacted).cloned();
        let entries: Vec<LogEntry> = compacted.chain(entries).collect();
        let new = entries.iter().skip(self.committed.len()).take_while(|entry| entry.is_committed);
        self.committed.extend(new.cloned());
        if entries != self.kept[node] {
            self.kept[node].clone_from(&entries);
            self.logs.push(LogChange { time, node, entries });
        }
    }

    pub fn marks(&mut self, process: usize, time: f64, label: String) {
        self.drawn.events.push(LocalEvent { process, time, label, is_marked: true });
    }

    pub fn sends(&mut self, message: u32, from: usize, to: usize, sent: f64, label: String) {
        self.flying.insert(message, self.drawn.messages.len());
        self.drawn.messages.push(Arrow { from, sent, to, arrived: None, lost: None, label });
    }

    pub fn arrives(&mut self, message: u32, time: f64) {
        let Some(&at) = self.flying.get(&message) else { return };
        let arrow = &mut self.drawn.messages[at];
        match arrow.arrived {
            None => (arrow.arrived, arrow.lost) = (Some(time), None),
            // The message was duplicated, and its second copy gets its own arrow.
            Some(_) => {
                let copy = Arrow { arrived: Some(time), ..arrow.clone() };
                self.drawn.messages.push(copy);
            }
        }
    }

    /// Marks a message as lost, unless a copy of it has arrived.
    pub fn is_lost(&mut self, message: u32, time: f64) {
        let Some(&at) = self.flying.get(&message) else { return };
        let arrow = &mut self.drawn.messages[at];
        if arrow.arrived.is_none() {
            arrow.lost = Some(time);
        }
    }

    pub fn goes_down(&mut self, process: usize, time: f64) {
        self.down[process].get_or_insert(time);
    }

    pub fn comes_back(&mut self, process: usize, to: f64) {
        if let Some(from) = self.down[process].take() {
            self.drawn.whiles.push(During { process, from, to, label: "down".to_owned() });
        }
    }

    pub fn ends(mut self, time: f64) -> (SpaceTime, Vec<LogChange>) {
        for process in 0..self.down.len() {
            self.comes_back(process, time);
        }
        (self.drawn, self.logs)
    }
}
