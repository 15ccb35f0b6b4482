//! Time in distributed systems: the happened-before relation, logical clocks, clock
//! synchronisation, clocks with bounded uncertainty, and consistent snapshots.
//!
//! All times are in milliseconds. Unless stated otherwise they are true times, which no process can
//! observe.

mod clocks;
mod dotted;
mod execution;
mod hybrid;
mod marzullo;
mod order;
mod random;
mod schemes;
mod shared_key;
mod snapshot;
#[path = "../earlier/time/sources.rs"]
mod sources;
#[path = "../earlier/time/synchronisation.rs"]
mod synchronisation;
mod transfers;
mod truetime;
mod uncertainty;

pub use clocks::{LamportClock, LogicalClock, VectorClock, VectorTime};
pub use dotted::{DottedVersion, VersionVector};
pub use execution::{Action, Execution, Passed, ProcessEvent};
pub use hybrid::{HybridClock, HybridTime};
pub use marzullo::{Intersection, marzullo};
pub use order::{HappensBefore, StampOrder};
pub use random::RandomExecution;
pub use schemes::{Put, Replicated};
pub use shared_key::{KeyRun, KeySurvey, SharedKey, Versioning};
pub use snapshot::{Snapshot, SnapshotBy, SnapshotSurvey};
pub use sources::{SourcesSurvey, TimeSources};
pub use synchronisation::{ClockSync, SyncSurvey, TimeExchange, filtered_error};
pub use transfers::Transfers;
pub use truetime::{CommitWait, Committed, WaitSurvey};
pub use uncertainty::Uncertainty;
