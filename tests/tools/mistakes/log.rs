//! The log of a Raft node, and the key-value store to which it is applied.

use pillars_models::data;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{KeyValueCall, RegisterCall, RegisterReply};
use std::collections::BTreeMap;

data! {
    pub struct Entry {
        pub term: u64,
        /// `None` in the entry with which a leader begins its term.
        pub command: Option<(Request, KeyValueCall)>,
    }

    /// The state machine, after the entries up to `index` have been applied.
    #[derive(Default)]
    pub struct Store {
        pub index: usize,
        /// The term of the entry at `index`.
        pub term: u64,
        pub values: BTreeMap<u64, i64>,
        /// The reply to each request that has been applied.
        pub sessions: BTreeMap<Request, RegisterReply>,
    }

    /// A snapshot and the entries that follow it. Indices count from 1.
    #[derive(Default)]
    pub struct Log {
        pub snapshot: Store,
        pub entries: Vec<Entry>,
    }
}

impl Store {
    pub fn read(&self, key: u64) -> RegisterReply {
        RegisterReply::Value(self.values.get(&key).copied())
    }

    /// Applies the next entry. Returns its request and the reply, if it has a command.
    pub fn apply(&mut self, entry: &Entry) -> Option<(Request, RegisterReply)> {
        (self.index, self.term) = (self.index + 1, entry.term);
        let (request, call) = entry.command?;
        let reply = self.sessions.get(&request).copied().unwrap_or_else(|| self.execute(call));
        self.sessions.insert(request, reply);
        Some((request, reply))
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

impl Log {
    pub fn last_index(&self) -> usize {
        self.snapshot.index + self.entries.len()
    }

    pub fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.snapshot.term, |entry| entry.term)
    }

    /// The entry at this index, unless it is in the snapshot or beyond the end.
    pub fn get(&self, index: usize) -> Option<&Entry> {
        self.entries.get(index.checked_sub(self.snapshot.index + 1)?)
    }

    /// The term at this index, which is also known for the last entry of the snapshot.
    pub fn term_at(&self, index: usize) -> Option<u64> {
        match index == self.snapshot.index {
            true => Some(self.snapshot.term),
            false => self.get(index).map(|entry| entry.term),
        }
    }

    /// The index from which a leader should send, if its entry at `index` does not match: the first of the
    /// conflicting term, or the one after the end.
    pub fn back_off(&self, index: usize) -> usize {
        let first = |term| self.entries.iter().position(|entry| entry.term == term);
        self.snapshot.index + 1 + self.term_at(index).and_then(first).unwrap_or(self.entries.len())
    }

    pub fn contains(&self, request: Request) -> bool {
        self.entries.iter().any(|entry| entry.command.is_some_and(|(it, _)| it == request))
    }

    /// Puts an entry at this index, and removes the entries that were there or later.
    pub fn put(&mut self, index: usize, entry: Entry) {
        self.entries.truncate(index - self.snapshot.index - 1);
        self.entries.push(entry);
    }

    /// Takes a newer snapshot. The entries after it stay if the log agrees with it.
    pub fn compact(&mut self, snapshot: Store) {
        self.entries = match self.term_at(snapshot.index) == Some(snapshot.term) {
            true => self.entries.split_off(snapshot.index - self.snapshot.index),
            false => vec![],
        };
        self.snapshot = snapshot;
    }
}
