//! Anomalies of histories, with the names of Adya (1999, chapter 4) and of the checker Elle
//! (Kingsbury and Alvaro, 2020).

use super::history::{Version, before_version};
use std::fmt;

/// A way in which a history can deviate from a serial execution. Stricter isolation levels forbid
/// more of them.
///
/// Most are cycles of dependencies between transactions; [`Dependency`] lists the kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Anomaly {
    /// Internal inconsistency: a transaction read something other than what it had just written
    /// itself.
    Internal,
    /// Dirty write: a cycle of write-write dependencies.
    G0,
    /// Aborted read: a committed transaction read what an aborted transaction wrote.
    G1a,
    /// Intermediate read: a committed transaction read a value that its writer later overwrote.
    G1b,
    /// Circular information flow: a cycle of write-write and write-read dependencies, with at least
    /// one write-read dependency.
    G1c,
    /// Lost update: two transactions read the same version of an object, and both then wrote the
    /// object.
    LostUpdate,
    /// Read skew: a cycle with exactly one read-write dependency.
    GSingle,
    /// Long fork and similar anomalies: a cycle with at least two read-write dependencies, no two
    /// of them adjacent. The checker may not report it if the history also has a more serious
    /// cycle.
    GNonadjacent,
    /// Write skew and similar anomalies: a cycle with two adjacent read-write dependencies, on
    /// objects that are named individually rather than selected by a predicate.
    ///
    /// Adya's G2-item also includes the cycles of the previous two variants. Fekete et al. (2005)
    /// show that snapshot isolation allows only cycles with two adjacent read-write dependencies.
    G2Item,
}

impl Anomaly {
    /// All anomalies, the most serious first.
    pub const ALL: [Self; 9] = [
        Self::Internal,
        Self::G0,
        Self::G1a,
        Self::G1b,
        Self::G1c,
        Self::LostUpdate,
        Self::GSingle,
        Self::GNonadjacent,
        Self::G2Item,
    ];

    /// Returns the technical name, such as "G-single".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Internal => "internal",
            Self::G0 => "G0",
            Self::G1a => "G1a",
            Self::G1b => "G1b",
            Self::G1c => "G1c",
            Self::LostUpdate => "lost update",
            Self::GSingle => "G-single",
            Self::GNonadjacent => "G-nonadjacent",
            Self::G2Item => "G2-item",
        }
    }

    /// Returns the common name in two or three words, such as "read skew".
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::Internal => "own write not seen",
            Self::G0 => "dirty write",
            Self::G1a => "aborted read",
            Self::G1b => "intermediate read",
            Self::G1c => "circular information flow",
            Self::LostUpdate => "lost update",
            Self::GSingle => "read skew",
            Self::GNonadjacent => "long fork",
            Self::G2Item => "write skew",
        }
    }
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The kind of dependency between two transactions, one of which must come before the other in any
/// serial order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Dependency {
    /// Write-write: the later transaction overwrote a version that the earlier one wrote.
    WriteWrite,
    /// Write-read: the later transaction read a version that the earlier one wrote.
    WriteRead,
    /// Read-write, also called anti-dependency: the later transaction overwrote a version that the
    /// earlier one read.
    ReadWrite,
}

impl fmt::Display for Dependency {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(match self {
            Self::WriteWrite => "ww",
            Self::WriteRead => "wr",
            Self::ReadWrite => "rw",
        })
    }
}

/// An edge of the serialization graph: transaction `from` must come before transaction `to`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Edge {
    /// The number of the transaction that must come first.
    pub from: usize,
    /// The number of the transaction that must come later.
    pub to: usize,
    /// The kind of dependency.
    pub dependency: Dependency,
    /// The object that causes the dependency.
    pub object: String,
}

/// Written as "T1 -rw(x)-> T2".
impl fmt::Display for Edge {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "T{} -{}({})-> T{}", self.from, self.dependency, self.object, self.to)
    }
}

/// The part of a history that proves an anomaly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// A shortest cycle of dependencies. Each edge begins at the transaction where the previous one
    /// ends.
    Cycle(Vec<Edge>),
    /// A read that returned a version which it should not have returned.
    Read {
        /// The number of the transaction that read.
        reader: usize,
        /// The object that it read.
        object: String,
        /// The version that it read.
        version: Version,
    },
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Read { reader, object, version } => {
                write!(f, "r{reader}({}{version})", before_version(object))
            }
            Self::Cycle(edges) => {
                for (at, edge) in edges.iter().enumerate() {
                    let Edge { from, dependency, object, to } = edge;
                    if at == 0 {
                        write!(f, "T{from}")?;
                    }
                    write!(f, " -{dependency}({object})-> T{to}")?;
                }
                Ok(())
            }
        }
    }
}
