//! The messages of Raft.

use super::log::{ClientCommand, CommandId, Entry};
use super::store::Snapshot;
use pillars_protocol::encoded;
use pillars_protocol::tools::consistency::RegisterReply;
use std::fmt;
use std::sync::Arc;

/// A message between replicas of `Raft`, or one of their timers.
///
/// A leader counts *rounds*: it begins one with each heartbeat, and whenever reads need a confirmation. A response has
/// the `round` of the message that it answers. So the leader learns that, after this round had begun, the sender knew no
/// later leader.
#[derive(Clone, PartialEq)]
pub enum RaftMessage {
    /// A candidate asks for a vote. With `is_pre` it only asks whether the vote would be granted
    /// (Ongaro 2014, section 9.6).
    RequestVote { term: u64, last_index: u64, last_term: u64, is_pre: bool },
    /// The response to `RequestVote`.
    Vote { term: u64, is_granted: bool, is_pre: bool },
    /// The leader's heartbeat, with the entries that follow `previous_index` (often none), and the
    /// index up to which the log is committed.
    Append {
        term: u64,
        round: u64,
        previous_index: u64,
        previous_term: u64,
        entries: Vec<Entry>,
        commit: u64,
    },
    /// The follower's log matches the leader's up to the index `matched`.
    Appended { term: u64, round: u64, matched: u64 },
    /// The follower's entry at `previous_index` has another term, `other_term`, or there is none.
    /// `index` is the first index of that term, or the one after the follower's last entry.
    Conflict { term: u64, round: u64, previous_index: u64, other_term: Option<u64>, index: u64 },
    /// A snapshot, for a follower that is missing entries which the leader has deleted.
    InstallSnapshot { term: u64, round: u64, snapshot: Arc<Snapshot> },
    /// Clients' commands, forwarded to the leader: a new one, or all that are repeated.
    Forward(Vec<ClientCommand>),
    /// The replies to the commands of one node's clients.
    Reply(Vec<(CommandId, RegisterReply)>),
    /// The timer after which a node stands for election.
    ElectionTimeout,
    /// The timer after which a leader sends heartbeats.
    Heartbeat,
    /// The timer after which a node that has not heard from its leader may vote for another.
    Silence,
    /// The timer after which a node repeats its clients' commands.
    Retry,
    /// The node's disk has its state of this term, with the log up to this index.
    Synced { term: u64, index: u64 },
}

encoded! {
    enum RaftMessage {
        RequestVote { term, last_index, last_term, is_pre }, Vote { term, is_granted, is_pre },
        Append { term, round, previous_index, previous_term, entries, commit },
        Appended { term, round, matched },
        Conflict { term, round, previous_index, other_term, index },
        InstallSnapshot { term, round, snapshot }, Forward(Vec<ClientCommand>),
        Reply(Vec<(CommandId, RegisterReply)>), ElectionTimeout, Heartbeat, Silence, Retry,
        Synced { term, index }
    }
}

/// Written briefly enough for a space-time diagram: "append 2, term 3, after 7".
impl fmt::Debug for RaftMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pre = |is_pre: bool| if is_pre { "pre-" } else { "" };
        match self {
            Self::RequestVote { term, is_pre, .. } => {
                write!(f, "{}vote for term {term}?", pre(*is_pre))
            }
            Self::Vote { term, is_granted: true, is_pre } => {
                write!(f, "{}vote for term {term}", pre(*is_pre))
            }
            Self::Vote { term, is_granted: false, .. } => write!(f, "no vote, term {term}"),
            Self::Append { term, entries, previous_index, .. } if entries.is_empty() => {
                write!(f, "heartbeat, term {term}, after {previous_index}")
            }
            Self::Append { term, entries, previous_index, .. } => {
                write!(f, "append {}, term {term}, after {previous_index}", entries.len())
            }
            Self::Appended { matched, .. } => write!(f, "have up to {matched}"),
            Self::Conflict { term, previous_index, .. } => {
                write!(f, "not at {previous_index}, term {term}")
            }
            Self::InstallSnapshot { snapshot, .. } => write!(f, "snapshot of {}", snapshot.index),
            Self::Forward(commands) => match &commands[..] {
                [command] => write!(f, "ask: {}", command.call),
                _ => write!(f, "ask: {} commands", commands.len()),
            },
            Self::Reply(replies) => match &replies[..] {
                [(_, reply)] => write!(f, "reply: {reply}"),
                _ => write!(f, "reply to {} commands", replies.len()),
            },
            Self::ElectionTimeout => write!(f, "election"),
            Self::Heartbeat => write!(f, "heartbeat"),
            Self::Silence => write!(f, "silence"),
            Self::Retry => write!(f, "retry"),
            Self::Synced { index, .. } => write!(f, "synced up to {index}"),
        }
    }
}
