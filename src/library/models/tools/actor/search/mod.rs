//! The model checker for systems of actors.

mod explore;
mod histories;
mod network;
mod path;
mod progress;
mod reactions;
mod result;
mod rising;
mod settings;
mod sites;
mod space;
mod stages;
mod stalls;
mod tables;
mod tree;

pub use result::{Bounds, Coverage, ModelCheck, SearchEnd};
pub use settings::StateSearch;
