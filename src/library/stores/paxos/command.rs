//! The entries of a replicated log, and the key-value store that they produce.

use pillars_protocol::encoded;
use pillars_protocol::tools::consistency::{KeyValueCall, RegisterCall, RegisterReply};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// An entry of a replicated log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// A no-op, which fills a slot that no replica is known to have filled.
    Nothing,
    /// A client's call. The node and the number identify it, so that it is executed only once.
    Call {
        /// The node that the client sent its request to.
        node: usize,
        /// The number of the request at that node.
        number: usize,
        /// The operation on the key-value store.
        call: KeyValueCall,
    },
}

/// Written as "write k0 7" or "no-op".
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => write!(f, "no-op"),
            Self::Call { call, .. } => write!(f, "{call}"),
        }
    }
}

/// Implemented by a replica of a replicated log, so that properties such as `SlotAgreement` can
/// check it.
pub trait ReplicatedLog {
    /// Returns the committed entries by slot, which never change again.
    fn log(&self) -> &BTreeMap<u64, Command>;

    /// Returns the number of slots that the replica has executed. They are slots 0, 1, … without a
    /// gap.
    fn applied(&self) -> u64;

    /// Returns the calls of this replica's clients, in order, each with its number.
    fn asked(&self) -> &[(usize, KeyValueCall)];

    /// Returns whether the replica follows the protocol. Properties ignore replicas that do not.
    fn is_honest(&self) -> bool {
        true
    }
}

/// The key-value store that results from executing the entries of a log. A command that appears in
/// the log twice is executed once.
#[derive(Clone, Debug, Default)]
pub struct Store {
    held: BTreeMap<u64, i64>,
    done: BTreeSet<(usize, usize)>,
    applied: u64,
}

encoded! { enum Command { Nothing, Call { node, number, call } } }
encoded! { struct Store { held, done, applied } }

impl Store {
    /// Returns the number of slots that have been executed.
    pub const fn applied(&self) -> u64 {
        self.applied
    }

    /// Executes the command in the next slot. If it is a client's call that has not been executed
    /// before, returns the node, the number of the request and the reply.
    pub fn apply(&mut self, command: &Command) -> Option<(usize, usize, RegisterReply)> {
        self.applied += 1;
        let Command::Call { node, number, call: KeyValueCall { key, call } } = *command else {
            return None;
        };
        if !self.done.insert((node, number)) {
            return None;
        }
        let held = self.held.get(&key).copied();
        let (value, reply) = match call {
            RegisterCall::Read => (None, RegisterReply::Value(held)),
            RegisterCall::Write(value) => (Some(value), RegisterReply::Written),
            RegisterCall::CompareAndSet(from, to) => {
                let swaps = held == Some(from);
                (swaps.then_some(to), RegisterReply::Swapped(swaps))
            }
        };
        if let Some(value) = value {
            self.held.insert(key, value);
        }
        Some((node, number, reply))
    }
}
