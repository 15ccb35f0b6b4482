//! The entries of a replicated log, which protocols show and diagrams draw.

/// An entry of a node's log, as a diagram shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// Whether the node knows that the entry is committed.
    pub is_committed: bool,
}
