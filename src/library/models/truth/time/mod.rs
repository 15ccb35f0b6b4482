//! Time in distributed systems: the happened-before relation, logical clocks,
//! clocks with bounded uncertainty, and consistent snapshots.
//!
//! All times are in milliseconds. Unless stated otherwise they are true times, which no process can
//! observe.

mod clocks;
mod execution;
mod hybrid;
mod marzullo;
mod order;
mod random;
mod snapshot;
mod transfers;
mod truetime;
mod uncertainty;

pub use clocks::{LamportClock, LogicalClock, VectorClock, VectorTime};
pub use execution::{Action, Execution, Passed, ProcessEvent};
pub use hybrid::{HybridClock, HybridTime};
pub use marzullo::{Intersection, marzullo};
pub use order::{HappensBefore, StampOrder};
pub use random::RandomExecution;
pub use snapshot::{Snapshot, SnapshotBy, SnapshotSurvey};
pub use transfers::Transfers;
pub use truetime::{CommitWait, Committed, WaitSurvey};
pub use uncertainty::Uncertainty;
