//! The public items, under the paths that cells know as `pillars::tools`.

pub use pillars_history::{consistency, isolation};

pub mod actor {
//! Protocols of your own. Write each kind of node as an [`Actor`], and put the nodes and their
//! guarantees into a [`System`]. That one text can be simulated, fuzzed, model checked, played by hand
//! and run in real processes.

pub use crate::fuzz::Fuzzed;
pub use crate::actor::{Actor, Context, Delay, Service, NoClients, Property, States, Payload};
pub use crate::replay::{NextStep, StepKind, Replay, StepView};
pub use crate::check::{Bounds, Coverage, ModelCheck, SearchEnd, StateSearch};
pub use crate::system::System;
pub use crate::cluster::NodeView;
#[doc(hidden)]
pub use crate::system::{Probe, Stop};

pub use pillars_history::consistency::{Committed, Transaction, TransactionSpec};

pub mod runtime {
//! What a program needs to run nodes outside a simulation, as `System::run` does.

pub use crate::actor::{Change, Output, Event, Node, is_replaying, takes_print, Surroundings, Value};
pub use crate::cluster::note_place_of_panic;
}


}

pub mod cluster {
//! Simulates a cluster: nodes that are state machines, a network that delays, loses and
//! duplicates messages, faults on a schedule, and clients that record the history of their
//! operations.
//!
//! Time is virtual and in milliseconds. A run depends only on the scenario, its seed and the number
//! of the run.

pub use crate::cluster::{Broken, Facts, FaultKind, LogChange, LogEntry, logs_at, Asked, Outcome, Cause, Countdown, Moment, NodeView, Recording, Sent, Request, Measured, ScenarioResults, Scenario, Setting, Arrow, During, LocalEvent, SpaceTime, Workload};
#[doc(hidden)]
pub use crate::cluster::{overloaded_disk, observed, Misses, Conditions, Spread, Visibility, note_place_of_panic, unordered, judge, measured_here};
}

pub mod fuzz {
//! The fuzzer: it runs a protocol on the simulated cluster under random faults, and shrinks a run
//! that fails.

pub use crate::cluster::FaultKind;
pub use crate::fuzz::{ReplicaCheck, Tried, Nemesis, Mistake, Trial};
pub use crate::guarantees::{Consistency, Liveness};
}

pub mod model_check {
//! Model checking: an exhaustive search through every state that a small model can reach, which
//! checks conditions and finds the shortest path to a state that violates one.
//!
//! ```
//! # use pillars_protocol::tools::model_check::*;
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

pub use crate::check::{Condition, Demand, Explored, Finding, Found, Path, Verdict, Happening, Model, PathOf, ModelChecker};
#[doc(hidden)]
pub use crate::check::{explored_here, explored};
#[doc(hidden)]
pub use crate::check::rule_search;
#[doc(hidden)]
pub use crate::guarantees::liveness;
}

pub use crate::guarantees::verdict;
