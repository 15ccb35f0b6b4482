//! What is recorded of a run for its diagram and its animation.

mod brief;
mod recorder;
mod redrawn;
mod spacetime;
mod tracer;

pub(crate) use brief::{arrow_label, brief};
pub(crate) use recorder::{Recorder, name_requests};
pub use spacetime::{Arrow, During, LocalEvent, SpaceTime};
pub(crate) use tracer::Tracer;
