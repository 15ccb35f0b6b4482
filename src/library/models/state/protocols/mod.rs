//! Replication protocols for the simulated cluster: a key-value store with four protocols, and
//! counters and sets whose replicas merge their states.

mod abd;
mod crdt;
mod dynamo;
mod gossip;
mod last_writer;
mod multi_value;

pub use abd::{Abd, AbdMessage};
pub use crdt::{CounterMessage, OrSet, PnCounter, SetMessage, SetState};
pub use dynamo::{Dynamo, DynamoMessage};
pub use gossip::{GOSSIP, any_other};
pub use last_writer::{LastWriterWins, LwwMessage, Stamped};
pub use multi_value::{MultiValue, MultiValueMessage, MultiValueRegister};

#[cfg(test)]
mod tests;
