//! The log: the commands in their order, with their terms. A snapshot can replace its beginning.

use super::members::{Members, Nodes};
use pillars_protocol::encoded;
use pillars_protocol::tools::consistency::KeyValueCall;

/// An entry of a Raft log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The command to execute.
    pub command: Command,
}

/// The command of an [`Entry`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Command {
    /// A no-op: the first entry of a new leader, which commits the entries before it (Ongaro 2014,
    /// section 6.4).
    Nothing,
    /// A client's command.
    Client(ClientCommand),
    /// A change of the members, which takes effect as soon as the entry is in a log.
    Members(Members),
}

/// A client's command with a unique identifier, so that it is executed only once even if it is in
/// the log twice (Ongaro 2014, section 6.3).
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ClientCommand {
    /// The identifier.
    pub id: CommandId,
    /// The lowest serial number of the session that has not been answered. Replies to lower ones
    /// can be forgotten.
    pub oldest: u64,
    /// The operation on the key-value store.
    pub call: KeyValueCall,
}

/// The unique identifier of a client's command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CommandId {
    /// The node that the client sent its request to.
    pub node: usize,
    /// The session of that node. A new session begins after each crash.
    pub session: u64,
    /// The number of the command within the session, from 0 on.
    pub serial: u64,
}

/// The entries, whose indices count from 1.
#[derive(Clone, Debug)]
pub(super) struct Log {
    /// The index and term of the last entry that a snapshot includes, or zeros without a snapshot.
    base: (u64, u64),
    entries: Vec<Entry>,
    /// The configurations in the log, each with the index of its entry. The first one is that of
    /// the snapshot.
    members: Vec<(u64, Members)>,
    /// The number of times that the log was truncated, and the first index that the latest truncation deleted.
    cuts: (u64, u64),
}

encoded! { struct Entry { term, command } }
encoded! { enum Command { Nothing, Client(ClientCommand), Members(Members) } }
encoded! { struct ClientCommand { id, oldest, call } }
encoded! { struct CommandId { node, session, serial } }
encoded! { struct Log { base, entries, members, cuts } }

impl Log {
    pub fn new(voters: Nodes) -> Self {
        let members = vec![(0, Members::of(voters))];
        Self { base: (0, 0), entries: vec![], members, cuts: (0, 0) }
    }

    /// The index and term of the last entry that only a snapshot includes.
    pub const fn base(&self) -> (u64, u64) {
        self.base
    }

    /// The index and term of the last entry.
    pub fn last(&self) -> (u64, u64) {
        let term = self.entries.last().map_or(self.base.1, |entry| entry.term);
        (self.base.0 + self.entries.len() as u64, term)
    }

    /// The number of times that the log was truncated, and the first index that the latest truncation deleted.
    pub const fn cuts(&self) -> (u64, u64) {
        self.cuts
    }

    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.entries.get(usize::try_from(index.checked_sub(self.base.0 + 1)?).ok()?)
    }

    /// The term of an entry, or `None` if it is no longer known.
    pub fn term(&self, index: u64) -> Option<u64> {
        if index == self.base.0 {
            return Some(self.base.1);
        }
        self.entry(index).map(|entry| entry.term)
    }

    /// Up to `most` entries from an index on, which must be after the snapshot.
    pub fn entries(&self, from: u64, most: usize) -> &[Entry] {
        let from = self.entries.len().min((from - self.base.0 - 1) as usize);
        let to = self.entries.len().min(from.saturating_add(most));
        &self.entries[from..to]
    }

    pub fn push(&mut self, entry: Entry) {
        self.entries.push(entry);
        if let Command::Members(members) = entry.command {
            self.members.push((self.last().0, members));
        }
    }

    /// Deletes the entries from an index on.
    pub fn truncate(&mut self, from: u64) {
        self.entries.truncate((from - self.base.0 - 1) as usize);
        self.members.retain(|(index, _)| *index < from);
        self.cuts = (self.cuts.0 + 1, from);
    }

    /// Deletes the entries up to an index, because a snapshot includes them.
    pub fn compact(&mut self, to: u64) {
        let Some(term) = self.term(to) else { return };
        self.entries.drain(..(to - self.base.0) as usize);
        let members = self.members_at(to);
        self.members.retain(|(index, _)| *index > to);
        self.members.insert(0, (to, members));
        self.base = (to, term);
    }

    /// Replaces the whole log by a snapshot.
    pub fn replace(&mut self, base: (u64, u64), members: Members) {
        let cuts = (self.cuts.0 + 1, 1);
        *self = Self { base, entries: vec![], members: vec![(base.0, members)], cuts };
    }

    /// The latest configuration, committed or not, and the index of its entry.
    pub fn members(&self) -> (u64, Members) {
        self.members[self.members.len() - 1]
    }

    /// The configuration after an entry.
    pub fn members_at(&self, index: u64) -> Members {
        let at = self.members.partition_point(|(at, _)| *at <= index);
        self.members[at.saturating_sub(1)].1
    }

    /// The first index with the same term as this entry, after the snapshot.
    pub fn first_of_its_term(&self, index: u64) -> u64 {
        let term = self.term(index);
        let mut first = index;
        while first > self.base.0 + 1 && self.term(first - 1) == term {
            first -= 1;
        }
        first
    }

    /// The last index of a term, or `None` if the term is not in the log.
    pub fn last_of_term(&self, term: u64) -> Option<u64> {
        // Terms never decrease along a log.
        let after = self.entries.partition_point(|entry| entry.term <= term);
        let last = self.base.0 + after as u64;
        (self.term(last) == Some(term)).then_some(last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(terms: &[u64]) -> Log {
        let mut log = Log::new(Nodes::below(3));
        for &term in terms {
            log.push(Entry { term, command: Command::Nothing });
        }
        log
    }

    #[test]
    fn indices_survive_compaction() {
        let mut log = of(&[1, 1, 2, 4, 4, 4]);
        let known = |log: &Log| (0..8).map(|index| log.term(index)).collect::<Vec<_>>();
        let whole = known(&log);
        assert_eq!((log.last(), log.last_of_term(1), log.last_of_term(3)), ((6, 4), Some(2), None));
        assert_eq!((log.first_of_its_term(6), log.first_of_its_term(2)), (4, 1));
        log.compact(4);
        assert_eq!((log.base(), log.last()), ((4, 4), (6, 4)));
        assert_eq!(known(&log)[4..], whole[4..]);
        assert_eq!(known(&log)[..4], [None; 4]);
        assert_eq!((log.first_of_its_term(6), log.last_of_term(4)), (5, Some(6)));
        assert_eq!(
            (log.entries(5, 1).len(), log.entries(5, 9).len(), log.entries(7, 9).len()),
            (1, 2, 0)
        );
        log.truncate(6);
        assert_eq!((log.last(), log.cuts()), ((5, 4), (1, 6)));
        log.replace((9, 5), Members::of(Nodes::below(2)));
        assert_eq!((log.last(), log.term(9), log.entry(9)), ((9, 5), Some(5), None));
    }

    #[test]
    fn the_latest_configuration_is_in_force_until_it_is_taken_back() {
        let mut log = of(&[1]);
        let joint = Members { voters: Nodes::below(3), next: Some(Nodes::below(5)) };
        log.push(Entry { term: 1, command: Command::Members(joint) });
        log.push(Entry { term: 1, command: Command::Nothing });
        assert_eq!(log.members(), (2, joint));
        assert_eq!(log.members_at(1), Members::of(Nodes::below(3)));
        let mut compacted = log.clone();
        compacted.compact(3);
        assert_eq!(compacted.members(), (3, joint));
        log.truncate(2);
        assert_eq!(log.members(), (0, Members::of(Nodes::below(3))));
    }
}
