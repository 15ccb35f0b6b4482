//! Model checking: an exhaustive search through every state that a small model can reach, which
//! checks conditions and finds the shortest path to a state that violates one.
//!
//! ```
//! # use pillars_tools::model_check::*;
//! /// Two processes that each read a counter and then write back the value plus one.
//! struct Increments;
//! impl Model for Increments {
//!     type State = (u8, [Option<u8>; 2], [bool; 2]); // the counter, what was read, who is done
//!     type Action = usize; // the process that takes a step
//!     fn initial(&self) -> Vec<Self::State> {
//!         vec![(0, [None; 2], [false; 2])]
//!     }
//!     fn steps(&self, &state: &Self::State, steps: &mut Vec<(usize, Self::State)>) {
//!         for who in (0..2).filter(|&who| !state.2[who]) {
//!             let (mut counter, mut read, mut done) = state;
//!             match read[who] {
//!                 None => read[who] = Some(counter),
//!                 Some(value) => (counter, done[who]) = (value + 1, true),
//!             }
//!             steps.push((who, (counter, read, done)));
//!         }
//!     }
//! }
//! let found = ModelChecker::of(&Increments).at_end("both count", |state| state.0 == 2).run();
//! assert_eq!(found.counterexample().unwrap().actions(), [&0, &1, &0, &1]);
//! ```

mod condition;
pub(crate) mod cycles;
mod diagram;
mod explored;
mod happening;
mod model;
#[doc(hidden)]
pub mod promises;
#[doc(hidden)]
pub mod rule_search;
mod search;
pub(crate) mod tree;

pub use condition::{Condition, Demand};
pub use explored::{Explored, Finding, Found, Path, Verdict};
pub use happening::Happening;
pub use model::{Model, PathOf};
pub use search::ModelChecker;

#[doc(hidden)]
pub use model::explored_here;
#[doc(hidden)]
pub use search::explored;
