//! The fuzzer. It runs a protocol on the simulated cluster under random faults, then takes random walks, and shrinks
//! each run that fails.

mod campaign;
mod crossing;
mod diagram;
mod fuzzed;
mod nemesis;
mod probe;
mod protocol;
mod report;
mod shrink;
mod simulated;
mod thinned;
mod trial;
mod violations;

pub use campaign::{FuzzReport, Tried};
pub use fuzzed::Fuzzed;
pub use nemesis::Nemesis;
pub use report::Mistake;
pub(crate) use shrink::shortened;
pub(crate) use simulated::mark_inventions;
pub use trial::Trial;
