//! Replication protocols for the simulated cluster: a key-value store with four protocols, and
//! counters and sets whose replicas merge their states.

mod abd;
mod actors;
mod crdt;
mod dynamo;
mod last_writer;
mod multi_value;

pub use abd::{Abd, AbdMessage};
pub use crdt::{OrSet, PnCounter, SetState};
pub use dynamo::{Dynamo, DynamoMessage};
pub use last_writer::{LastWriterWins, LwwMessage};
pub use multi_value::{MultiValue, MultiValueRegister};

#[cfg(test)]
mod tests;
