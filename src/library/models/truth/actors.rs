//! Lets `System::of` take the protocols of this pillar.

use crate::byzantine::Pbft;
use crate::paxos::{MultiPaxos, Paxos};
use crate::raft::Raft;

pillars_tools::replicas_as_actors!(MultiPaxos, Paxos, Pbft, Raft);
