//! The model checker for systems of actors.

mod calm;
mod chance;
mod crashing;
mod deadlines;
mod explore;
mod further;
mod headline;
mod histories;
mod judged;
mod loops;
mod memories;
mod narrow;
mod network;
mod path;
mod progress;
mod reactions;
mod result;
mod rising;
mod sampled;
mod settings;
mod sites;
mod space;
mod stages;
mod stalls;
mod superseding;
mod tables;
mod visited;
mod watch;

pub use result::{Bounds, Coverage, ModelCheck, SearchEnd};
pub(crate) use result::{Sample, Sampled};
pub use settings::StateSearch;

pub(crate) use stages::Stages;
pub(crate) use superseding::try_superseding;
