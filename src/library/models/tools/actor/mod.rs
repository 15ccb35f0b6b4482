//! Protocols of your own. Write each kind of node as an [`Actor`], and put the nodes and their
//! guarantees into a [`System`]. That one text can be simulated, fuzzed, model checked, played by hand
//! and run in real processes.

mod account;
mod acting;
mod crossing;
mod design;
mod disk;
mod drawing;
mod ending;
mod examined;
mod fuzzed;
mod gaps;
mod highlights;
mod independence;
mod interface;
mod io;
mod ledger;
mod lines;
mod links;
mod moves;
mod no_clients;
mod node;
mod object;
mod observer;
mod policy;
mod printing;
mod probe;
mod program;
mod property;
mod recorded;
mod replay;
mod roles;
mod search;
mod short_forms;
mod shrink;
mod simulated;
mod simulation;
mod starved;
mod states;
mod step;
mod surroundings;
mod syncs;
mod system;
mod thinned;
mod timetable;
mod transactions;
mod usage;
mod value;
mod views;
mod walk;
mod world;

pub use fuzzed::Fuzzed;
pub use interface::{Actor, Context, Delay, Service};
pub use moves::{NextStep, StepKind};
pub use no_clients::NoClients;
#[doc(hidden)]
pub use probe::{Probe, Stop};
pub use property::Property;
pub use replay::Replay;
pub use search::{Bounds, Coverage, ModelCheck, SearchEnd, StateSearch};
pub use states::States;
pub use system::System;
pub use transactions::{Committed, Transaction, TransactionSpec};
pub use value::Payload;
pub use views::StepView;

pub use crate::cluster::NodeView;

pub(crate) use design::EVERY_CALL;
pub(crate) use examined::Walking;
pub(crate) use policy::Policy;
pub(crate) use simulation::Simulation;
pub(crate) use usage::Usage;

/// What a program needs to run nodes outside a simulation, as `System::run` does.
pub mod runtime {
    pub use super::disk::Change;
    pub use super::io::Output;
    pub use super::node::{Event, Node};
    pub use super::printing::{is_replaying, takes_print};
    pub use super::surroundings::Surroundings;
    pub use super::value::Value;
    pub use crate::cluster::note_place_of_panic;
}
