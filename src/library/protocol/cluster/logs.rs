//! The logs of a run's nodes, as diagrams and an audit see them.

pub use pillars_core::log_entry::LogEntry;

/// A node's log from a point in time, until its next change.
#[derive(Clone, Debug, PartialEq)]
pub struct LogChange {
    /// The time of the change, in milliseconds.
    pub time: f64,
    /// The number of the node, from 0.
    pub node: usize,
    /// All entries of the log after the change.
    pub entries: Vec<LogEntry>,
}

/// The log of each node at `time`, in milliseconds, from the changes of all logs.
pub fn logs_at(changes: &[LogChange], time: f64) -> Vec<Vec<LogEntry>> {
    let nodes = changes.iter().map(|change| change.node + 1).max().unwrap_or(0);
    let mut logs = vec![vec![]; nodes];
    for change in changes.iter().take_while(|change| change.time <= time) {
        logs[change.node].clone_from(&change.entries);
    }
    logs
}

/// The logs of all nodes of a run, and the words in which a report speaks of them.
pub(crate) trait Logs {
    /// The number of compacted entries of a node's log, and the other entries.
    fn log(&self, node: usize) -> (usize, Vec<LogEntry>);

    fn name(&self, node: usize) -> String {
        format!("node {node}")
    }

    fn moment(&self, time: f64) -> String {
        format!("{time:.1} ms")
    }
}
