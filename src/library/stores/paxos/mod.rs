//! Paxos: single-decree Paxos, in which proposers compete for one decision, and Multi-Paxos, in
//! which a leader fills a replicated log.

mod agreement;
mod command;
mod consensus;
mod flaw;
mod learning;
mod multi;
mod multi_message;
mod single;
mod slot_agreement;
mod slot_validity;
mod theory;
mod traps;
mod validity;

pub use agreement::Agreement;
pub use command::{Command, ReplicatedLog, Store};
pub use consensus::{ConsensusCall, ConsensusReply, ConsensusSpec, Decides};
pub use flaw::PaxosFlaw;
pub use learning::Learning;
pub use multi::MultiPaxos;
pub use multi_message::MultiPaxosMessage;
pub use single::{Ballot, Paxos, PaxosMessage};
pub use slot_agreement::SlotAgreement;
pub use slot_validity::SlotValidity;
pub use theory::{command_messages, decision_messages, quorum_round_trip};
pub use validity::Validity;
