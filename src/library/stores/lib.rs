//! The library's protocols: replicated key-value stores, a counter and a set. Each is an ordinary actor with stable
//! storage, which uses nothing that a cell could not. `??Abd` shows the source of one, ready to be copied and changed.

mod abd;
mod crdt;
mod dynamo;
mod gossip;
mod last_writer;
mod multi_value;
pub mod paxos;
pub mod pbft;
pub mod raft;
pub mod retransmission;

pub use abd::{Abd, AbdMessage};
pub use crdt::{CounterMessage, OrSet, PnCounter, SetMessage, SetState};
pub use dynamo::{Dynamo, DynamoMessage};
pub use gossip::{GOSSIP, any_other};
pub use last_writer::{LastWriterWins, LwwMessage, Stamped};
pub use multi_value::{MultiValue, MultiValueMessage, MultiValueRegister};

#[cfg(test)]
mod tests;
