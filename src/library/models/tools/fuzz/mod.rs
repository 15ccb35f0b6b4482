//! The fuzzer: it runs a protocol on the simulated cluster under random faults, and shrinks a run
//! that fails.

mod check_replica;
mod diagram;
mod explain;
mod nemesis;
mod probe;
mod promises;
mod report;
mod shrink;
mod simulated;
mod successes;
mod trial;
mod violations;

pub use crate::cluster::FaultKind;
pub use check_replica::{ReplicaCheck, Tried};
pub use nemesis::Nemesis;
pub use promises::{Consistency, Liveness};
pub use report::Mistake;
pub use trial::Trial;

pub(crate) use check_replica::Tested;
pub(crate) use explain::{Undecided, listed};
pub(crate) use promises::Fuzzer;
pub(crate) use report::{Lack, Shown};
pub(crate) use shrink::shortened;
pub(crate) use simulated::mark_inventions;
pub(crate) use successes::{Fate, Successes, quoted};
pub(crate) use promises::DRIFT;
pub(crate) use promises::{ANSWERED, AVAILABLE, PARTIAL, RECOVERS};
