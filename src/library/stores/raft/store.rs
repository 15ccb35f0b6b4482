//! The state machine: a key-value store, and the replies that clients have received.

use super::log::{ClientCommand, Command, CommandId};
use super::members::Members;
use pillars_protocol::encoded;
use pillars_protocol::tools::consistency::{KeyValueCall, RegisterCall, RegisterReply};
use std::collections::BTreeMap;

/// The result of executing the log up to an index on an empty store.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Store {
    /// The index of the last entry that was executed.
    pub applied: u64,
    values: BTreeMap<u64, i64>,
    /// The sessions, by node and session number.
    sessions: BTreeMap<(usize, u64), Session>,
}

/// The replies of a session that clients may still ask for again.
#[derive(Clone, Debug, Default, PartialEq)]
struct Session {
    oldest: u64,
    replies: BTreeMap<u64, RegisterReply>,
}

/// A snapshot of the store, which replaces the log up to an index (Ongaro 2014, chapter 5).
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The index of the last entry that the snapshot includes.
    pub index: u64,
    /// The term of that entry.
    pub term: u64,
    /// The members of the cluster after that entry.
    pub members: Members,
    pub(super) store: Store,
}

encoded! { struct Store { applied, values, sessions } }
encoded! { struct Session { oldest, replies } }
encoded! { struct Snapshot { index, term, members, store } }

/// The state of a command.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Known {
    /// The command has not been executed.
    New,
    /// The command has been executed, with this reply.
    Replied(RegisterReply),
    /// The command was answered long ago, and its reply is forgotten.
    Forgotten,
}

impl Store {
    /// The reply to a read of a key.
    pub fn read(&self, key: u64) -> RegisterReply {
        RegisterReply::Value(self.values.get(&key).copied())
    }

    /// The state of a command.
    pub fn known(&self, id: CommandId) -> Known {
        let Some(session) = self.sessions.get(&(id.node, id.session)) else { return Known::New };
        if id.serial < session.oldest {
            return Known::Forgotten;
        }
        session.replies.get(&id.serial).map_or(Known::New, |reply| Known::Replied(*reply))
    }

    /// Executes the next entry. A repeated command is not executed again but receives the same
    /// reply, unless `twice` is set.
    pub fn apply(&mut self, command: &Command, twice: bool) -> Option<RegisterReply> {
        self.applied += 1;
        let Command::Client(ClientCommand { id, oldest, call }) = command else { return None };
        match self.known(*id) {
            Known::Replied(reply) if !twice => return Some(reply),
            Known::Forgotten if !twice => return None,
            _ => {}
        }
        let reply = self.execute(*call);
        let session = self.sessions.entry((id.node, id.session)).or_default();
        session.oldest = session.oldest.max(*oldest);
        while session.replies.first_key_value().is_some_and(|(serial, _)| serial < oldest) {
            session.replies.pop_first();
        }
        session.replies.insert(id.serial, reply);
        Some(reply)
    }

    fn execute(&mut self, KeyValueCall { key, call }: KeyValueCall) -> RegisterReply {
        match call {
            RegisterCall::Read => self.read(key),
            RegisterCall::Write(value) => {
                self.values.insert(key, value);
                RegisterReply::Written
            }
            RegisterCall::CompareAndSet(from, to) => {
                let swaps = self.values.get(&key) == Some(&from);
                if swaps {
                    self.values.insert(key, to);
                }
                RegisterReply::Swapped(swaps)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_that_comes_twice_is_done_once() {
        let command = |serial, oldest, call| {
            let id = CommandId { node: 1, session: 7, serial };
            Command::Client(ClientCommand { id, oldest, call })
        };
        let swap = command(0, 0, KeyValueCall::compare_and_set(3, 1, 2));
        let mut store = Store::default();
        let (no, yes) = (RegisterReply::Swapped(false), RegisterReply::Swapped(true));
        assert_eq!(store.apply(&swap, false), Some(no));
        let write = command(1, 0, KeyValueCall::write(3, 1));
        assert_eq!(store.apply(&write, false), Some(RegisterReply::Written));
        // The command would now succeed, but it receives its first reply, unless commands are
        // executed twice.
        assert_eq!(store.apply(&swap, false), Some(no));
        assert_eq!(store.clone().apply(&swap, true), Some(yes));
        assert_eq!(store.read(3), RegisterReply::Value(Some(1)));
        // The session continues, and commands below its oldest open one will not be repeated.
        store.apply(&command(2, 2, KeyValueCall::read(3)), false);
        assert_eq!(store.apply(&write, false), None);
        assert_eq!(store.applied, 5);
    }
}
