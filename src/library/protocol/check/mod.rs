//! The model checkers: one for systems of actors, and one for models that list their own states and steps.

mod actors;
mod gaps;
mod models;

pub use models::rule_search;
pub use actors::{ModelCheck, StateSearch, Bounds, Coverage, SearchEnd};
pub use models::{Condition, Demand, Explored, Finding, Found, Path, Verdict, Happening, Model, PathOf, ModelChecker, explored_here, explored};
pub(crate) use actors::{Stages, try_superseding};


