//! Isolation levels, and the anomalies that each allows.

use super::anomaly::Anomaly;
use std::fmt;

/// The isolation level of a `Store`: which anomalies concurrent transactions may show.
///
/// ```
/// # use pillars_history::isolation::*;
/// assert!(IsolationLevel::Snapshot.allows(Anomaly::G2Item)); // write skew
/// assert!(!IsolationLevel::Snapshot.allows(Anomaly::LostUpdate));
/// assert!(IsolationLevel::TwoPhaseLocking.is_serializable());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum IsolationLevel {
    /// No isolation: all transactions read and write a single copy without locks, and every anomaly
    /// can occur.
    Nothing,
    /// Read uncommitted (PL-1): a write locks its object until the transaction ends, which prevents
    /// dirty writes. Reads return the newest value, even if it is not committed.
    ReadUncommitted,
    /// Read committed (PL-2): writes lock as with read uncommitted, but reads return the last
    /// committed value. Lost updates and read skew remain possible.
    ReadCommitted,
    /// Snapshot isolation (Berenson et al., 1995): a transaction reads what was committed when it
    /// began. Of two concurrent transactions that write the same object, only the first to commit
    /// succeeds. Write skew remains possible.
    Snapshot,
    /// Serializable (PL-3) by snapshots: snapshot isolation that also aborts a transaction which
    /// would have to come both before and after concurrent ones (Cahill, Röhm and Fekete, 2008).
    /// Transactions never wait, but more of them abort.
    SerializableSnapshot,
    /// Serializable (PL-3) by locks: reads and writes lock their objects until the transaction ends
    /// (Eswaran et al., 1976). Transactions wait for each other, and one of them is aborted to
    /// resolve a deadlock.
    TwoPhaseLocking,
}

impl IsolationLevel {
    /// All levels, from the weakest to the strongest.
    pub const ALL: [Self; 6] = [
        Self::Nothing,
        Self::ReadUncommitted,
        Self::ReadCommitted,
        Self::Snapshot,
        Self::SerializableSnapshot,
        Self::TwoPhaseLocking,
    ];

    /// Returns the name of the level in words, such as "read committed".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::ReadUncommitted => "read uncommitted",
            Self::ReadCommitted => "read committed",
            Self::Snapshot => "snapshot isolation",
            Self::SerializableSnapshot => "serializable by snapshots",
            Self::TwoPhaseLocking => "serializable by locks",
        }
    }

    /// Returns whether a history at this level may contain an anomaly (Adya 1999, section 4; for
    /// snapshot isolation section 4.3 and Fekete et al. 2005).
    pub const fn allows(self, anomaly: Anomaly) -> bool {
        match self {
            Self::Nothing => true,
            Self::ReadUncommitted => !matches!(anomaly, Anomaly::Internal | Anomaly::G0),
            Self::ReadCommitted => matches!(
                anomaly,
                Anomaly::LostUpdate | Anomaly::GSingle | Anomaly::GNonadjacent | Anomaly::G2Item
            ),
            Self::Snapshot => matches!(anomaly, Anomaly::G2Item),
            Self::SerializableSnapshot | Self::TwoPhaseLocking => false,
        }
    }

    /// Returns whether every history at this level is serializable.
    pub const fn is_serializable(self) -> bool {
        matches!(self, Self::SerializableSnapshot | Self::TwoPhaseLocking)
    }
}

impl fmt::Display for IsolationLevel {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(self.name())
    }
}
