//! The messages and timers of a Raft node.

use super::log::{Entry, Store};
use pillars_models::data;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{KeyValueCall, RegisterReply};

data! {
    pub enum Message {
        Election,
        Tick,
        Forward { request: Request, call: KeyValueCall },
        Answer { request: Request, reply: RegisterReply },
        RequestVote { term: u64, last_term: u64, last_index: usize },
        Vote { term: u64 },
        // `prev` is an index and its term. The answer repeats `round`, and so confirms the reads up to that round.
        Append { term: u64, prev: (usize, u64), entries: Vec<Entry>, commit: usize, round: u64 },
        Snapshot { term: u64, snapshot: Store, round: u64 },
        Appended { term: u64, matched: usize, round: u64 },
        Rejected { term: u64, next: usize, round: u64 },
        Outdated { term: u64 },
    }
}

impl Message {
    /// The term of the sender, if the message has one.
    pub fn term(&self) -> Option<u64> {
        use Message::*;
        match self {
            Election | Tick | Forward { .. } | Answer { .. } => None,
            RequestVote { term, .. }
            | Vote { term }
            | Append { term, .. }
            | Snapshot { term, .. }
            | Appended { term, .. }
            | Rejected { term, .. }
            | Outdated { term } => Some(*term),
        }
    }
}
