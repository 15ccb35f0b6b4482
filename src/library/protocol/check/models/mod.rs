//! The model checker for a `Model`, and the parts of a search that the checker for actors uses too.

mod condition;
mod cycles;
mod diagram;
mod explored;
mod happening;
mod model;
pub mod rule_search;
mod search;
mod tree;

pub use condition::{Condition, Demand};
pub(crate) use cycles::{Debt, Edge, Edges, Graph, Loop, closed, fair_loops, neglected};
pub use explored::{Explored, Finding, Found, Path, Verdict};
pub use happening::Happening;
pub use model::{Model, PathOf, explored_here};
pub use search::{ModelChecker, explored};
pub(crate) use tree::Tree;
