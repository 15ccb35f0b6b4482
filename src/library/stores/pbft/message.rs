//! The messages of PBFT.

use crate::paxos::Command;
use pillars_protocol::encoded;
use pillars_protocol::tools::consistency::RegisterReply;
use std::fmt;

/// A proof that a quorum has prepared a request in a slot. Nobody can forge it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PreparedCertificate {
    /// The slot.
    pub slot: u64,
    /// The view in which it was prepared.
    pub view: u64,
    /// The request.
    pub command: Command,
}

/// What a replica proves in its view-change message.
#[derive(Clone, Debug, PartialEq)]
pub struct Certificates {
    /// The low water mark: a quorum has executed all slots below this one.
    pub stable: u64,
    /// The replica itself has executed all slots below this one.
    pub applied: u64,
    /// The requests that it has prepared from slot `stable` on.
    pub prepared: Vec<PreparedCertificate>,
}

/// A message between replicas of [`Pbft`](super::Pbft) (Castro and Liskov, 1999, sections 4.2 to 4.4).
///
/// The simulation guarantees what cryptography guarantees in reality: faulty replicas cannot forge
/// the sender of a message, the requests of clients, or the certificates of prepared slots, stable
/// slots and view changes.
#[derive(Clone, PartialEq)]
pub enum PbftMessage {
    /// A client's new request, or all requests that are repeated together.
    Request { commands: Vec<Command> },
    /// The primary assigns a request to a slot.
    PrePrepare { view: u64, slot: u64, command: Command },
    /// A backup has accepted the assignment.
    Prepare { view: u64, slot: u64, command: Command },
    /// The replica has seen that a quorum has accepted the assignment.
    Commit { view: u64, slot: u64, command: Command },
    /// The results of the client's requests with these numbers.
    Reply { replies: Vec<(usize, RegisterReply)> },
    /// The replica demands the next primary.
    ViewChange { view: u64, certificates: Certificates },
    /// The next primary starts its view, with the view-change messages that justify it.
    NewView { view: u64, view_changes: Vec<(usize, Certificates)> },
    /// The replica is missing the slots from `from` on, and asks for them.
    Fetch { from: u64 },
    /// The requests in these slots are committed.
    Committed { slots: Vec<(u64, Command)> },
    /// The periodic timer, at which a replica repeats what may have been lost.
    Tick,
    /// The timer after which the node's client asks all replicas.
    Retry,
    /// The timer after which a replica demands another primary.
    ViewTimeout,
}

encoded! { struct PreparedCertificate { slot, view, command } }
encoded! { struct Certificates { stable, applied, prepared } }
encoded! {
    enum PbftMessage {
        Request { commands }, PrePrepare { view, slot, command }, Prepare { view, slot, command },
        Commit { view, slot, command }, Reply { replies }, ViewChange { view, certificates },
        NewView { view, view_changes }, Fetch { from }, Committed { slots }, Tick, Retry, ViewTimeout
    }
}

/// Written briefly enough for a space-time diagram: "pre-prepare 3: write k0 7" or "commit 3, view
/// 1".
impl fmt::Debug for PbftMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The first view is left out, to save space.
        let of = |view: u64| if view == 0 { String::new() } else { format!(", view {view}") };
        match self {
            Self::Request { commands } => match commands[..] {
                [command] => write!(f, "ask: {command}"),
                _ => write!(f, "ask: {} commands", commands.len()),
            },
            Self::PrePrepare { view, slot, command } => {
                write!(f, "pre-prepare {slot}{}: {command}", of(*view))
            }
            Self::Prepare { view, slot, command } => {
                write!(f, "prepare {slot}{}: {command}", of(*view))
            }
            Self::Commit { view, slot, command } => {
                write!(f, "commit {slot}{}: {command}", of(*view))
            }
            Self::Reply { replies } => match replies[..] {
                [(_, reply)] => write!(f, "reply: {reply}"),
                _ => write!(f, "reply to {} commands", replies.len()),
            },
            Self::ViewChange { view, .. } => write!(f, "view {view}?"),
            Self::NewView { view, .. } => write!(f, "view {view} begins"),
            Self::Tick => write!(f, "tick"),
            Self::Retry => write!(f, "retry"),
            Self::ViewTimeout => write!(f, "view change"),
            Self::Fetch { from } => write!(f, "lacks {from} and later"),
            Self::Committed { slots } => match slots[..] {
                [(slot, command)] => write!(f, "has {slot}: {command}"),
                _ => write!(f, "has {} slots", slots.len()),
            },
        }
    }
}
