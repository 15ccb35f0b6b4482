//! The messages of Multi-Paxos.

use super::command::Command;
use super::single::Ballot;
use pillars_protocol::encoded;
use std::fmt;

/// A message between replicas of `MultiPaxos`. A new command travels alone. Commands that are repeated, or
/// that a new leader takes over, share one message, so that a backlog does not flood the receiver.
#[derive(Clone, PartialEq)]
pub enum MultiPaxosMessage {
    /// Clients' calls, for the node that the sender believes to be the leader.
    Forward { commands: Vec<Command> },
    /// Phase 1a, for all slots from `from` on: a candidate asks for promises to refuse lower
    /// ballots.
    Prepare { ballot: Ballot, from: u64 },
    /// Phase 1b: a promise, with the slot, ballot and command of everything that the replica has
    /// accepted.
    Promise { ballot: Ballot, accepted: Vec<(u64, Ballot, Command)> },
    /// Phase 2a: the leader asks the replicas to accept a command in each of these slots.
    Accept { ballot: Ballot, slots: Vec<(u64, Command)> },
    /// Phase 2b: the replica has accepted the commands in these slots.
    Accepted { ballot: Ballot, slots: Vec<u64> },
    /// The replica refuses, because it has promised a higher ballot.
    Refused { promised: Ballot },
    /// The commands in these slots are decided.
    Chosen { slots: Vec<(u64, Command)> },
    /// The leader's heartbeat, with the number of slots that it has executed.
    Heartbeat { ballot: Ballot, applied: u64 },
    /// The replica is missing the slots from `from` on, and asks for them.
    Fetch { from: u64 },
    /// The timer for heartbeats and for repeating messages.
    Tick,
    /// The timer after which a replica stands for election.
    ElectionTimeout,
}

encoded! {
    enum MultiPaxosMessage {
        Forward { commands }, Prepare { ballot, from }, Promise { ballot, accepted },
        Accept { ballot, slots }, Accepted { ballot, slots }, Refused { promised },
        Chosen { slots }, Heartbeat { ballot, applied }, Fetch { from }, Tick, ElectionTimeout
    }
}

/// Written briefly enough for a space-time diagram: "accept 3 in 1.0: write k0 7". A ballot is
/// written as its counter and its node.
impl fmt::Debug for MultiPaxosMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let of = |(count, node): Ballot| format!("{count}.{node}");
        match self {
            Self::Forward { commands } => match commands[..] {
                [command] => write!(f, "ask: {command}"),
                _ => write!(f, "ask: {} commands", commands.len()),
            },
            Self::Prepare { ballot, from } => write!(f, "prepare {} from {from}", of(*ballot)),
            Self::Promise { ballot, accepted } => {
                write!(f, "promise {}, {} accepted", of(*ballot), accepted.len())
            }
            Self::Accept { ballot, slots } => match slots[..] {
                [(slot, command)] => write!(f, "accept {slot} in {}: {command}", of(*ballot)),
                _ => write!(f, "accept {} slots in {}", slots.len(), of(*ballot)),
            },
            Self::Accepted { ballot, slots } => match slots[..] {
                [slot] => write!(f, "accepted {slot} in {}", of(*ballot)),
                _ => write!(f, "accepted {} slots in {}", slots.len(), of(*ballot)),
            },
            Self::Refused { promised } => write!(f, "promised {}", of(*promised)),
            Self::Chosen { slots } => match slots[..] {
                [(slot, command)] => write!(f, "chosen {slot}: {command}"),
                _ => write!(f, "chosen: {} slots", slots.len()),
            },
            Self::Heartbeat { ballot, .. } => write!(f, "leads by {}", of(*ballot)),
            Self::Fetch { from } => write!(f, "lacks {from} and later"),
            Self::Tick => write!(f, "tick"),
            Self::ElectionTimeout => write!(f, "election"),
        }
    }
}
