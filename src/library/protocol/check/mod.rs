//! The model checkers: one for systems of actors, and one for models that list their own states and steps.

mod actors;
mod gaps;
mod models;

pub use actors::{Bounds, Coverage, ModelCheck, SearchEnd, StateSearch};
pub(crate) use actors::{Sample, Sampled, Stages, try_superseding};
pub use models::rule_search;
pub use models::{
    Condition, Demand, Explored, Finding, Found, Happening, Model, ModelChecker, Path, PathOf,
    Verdict, explored, explored_here,
};
