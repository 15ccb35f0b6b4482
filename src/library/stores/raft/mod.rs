//! Raft: a consensus algorithm for replicated logs (Ongaro and Ousterhout, In Search of an
//! Understandable Consensus Algorithm, 2014; Ongaro, Consensus: Bridging Theory and Practice, 2014,
//! to whose sections the comments refer).

mod broken;
mod clients;
mod disk;
mod log;
mod members;
mod message;
mod node;
pub mod properties;
mod replication;
mod scenarios;
mod settings;
mod spec;
mod store;
mod voting;

pub use log::{ClientCommand, Command, CommandId, Entry};
pub use members::{Members, Nodes};
pub use message::RaftMessage;
pub use node::Raft;
pub use scenarios::FaultSchedule;
pub use spec::{RaftAction, RaftFlaw, RaftSpec, RaftState};
pub use store::Snapshot;
