//! Raft: a consensus algorithm for replicated logs (Ongaro and Ousterhout, In Search of an
//! Understandable Consensus Algorithm, 2014; Ongaro, Consensus: Bridging Theory and Practice, 2014,
//! to whose sections the comments refer).

mod broken;
mod clients;
#[path = "../earlier/raft/elections.rs"]
mod elections;
#[path = "../earlier/raft/leases.rs"]
mod leases;
mod log;
mod members;
mod message;
pub mod properties;
#[path = "../earlier/raft/race.rs"]
mod race;
mod replica;
mod replication;
mod scenarios;
mod settings;
mod spec;
mod store;
mod voting;

pub use elections::{Election, Elections};
pub use leases::{LeaseRow, Leases};
pub use log::{ClientCommand, Command, CommandId, Entry};
pub use members::{Members, Nodes};
pub use message::RaftMessage;
pub use replica::Raft;
pub use scenarios::FaultSchedule;
pub use spec::{RaftAction, RaftFlaw, RaftSpec, RaftState};
pub use store::Snapshot;

#[doc(hidden)]
pub use crate::aliases::in_raft::*;
