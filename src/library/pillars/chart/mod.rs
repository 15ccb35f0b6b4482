//! Charts and diagrams, and the pictures of runs: space-time diagrams, and animations of queues and protocols.

pub(crate) mod freshness;
mod lanes;
mod spacetime;
pub(crate) mod stepper;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod text_tests;

pub(crate) use pillars_charts::figure;
use pillars_charts::{diagram, draw, label, meaning, placing, timeline, tips};

pub use pillars_base::chart::*;
pub use spacetime::SpaceTimeDiagram;
pub use stepper::{Recorded, Stepper};
