//! The outage finder, which searches for a short fault after which a system does not recover: a metastable failure
//! (Bronson et al., HotOS 2021). [`FindOutage::find_outage`] describes the method.

mod baseline;
mod controls;
mod diagnosis;
mod faults;
mod finder;
mod finding;
mod investigation;
mod result;
mod runner;
mod saturation;
mod scales;
mod search;
mod subject;
mod timers;
mod trend;
mod windows;
mod words;

#[doc(hidden)]
pub use finder::instances;
pub use finder::{FindOutage, OutageFinder};
pub use result::OutageSearch;
