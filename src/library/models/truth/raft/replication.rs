//! Log replication from the leader to the followers (Ongaro 2014, sections 3.5 and 3.6, chapter 5).

use super::log::{Command, Entry};
use super::members::{Members, Nodes};
use super::message::RaftMessage;
use super::replica::{HEARTBEATS, Raft, Role};
use super::store::Snapshot;
use pillars_tools::cluster::Outbox;
use pillars_tools::encoded;
use std::sync::Arc;

/// What the leader knows about another node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Peer {
    /// The index of the next entry to send.
    next: u64,
    /// The index up to which the node's log matches the leader's, and when the leader sent the
    /// message that confirmed it.
    matched: u64,
    matched_by: f64,
    /// When the leader sent the latest message that the node has answered, or when it added the
    /// node.
    answered: f64,
    /// Whether it is unknown where the two logs diverge. No further entries are sent until this is
    /// known.
    is_probed: bool,
}

encoded! { struct Peer { next, matched, matched_by, answered, is_probed } }

impl Raft {
    /// Begins to lead after an election.
    pub(super) fn become_leader(&mut self, out: &mut Outbox<Self>) {
        (self.role, self.leader, self.elected) = (Role::Leader, Some(self.node), out.now());
        let never = f64::NEG_INFINITY;
        let next = self.last_index() + 1;
        let peer = Peer { next, matched: 0, matched_by: never, answered: never, is_probed: true };
        self.peers = vec![peer; out.nodes()];
        self.under_way.clear();
        self.reads.clear();
        if self.settings.begins_with_nothing {
            self.log.push(Entry { term: self.term, command: Command::Nothing });
        }
        out.set_timer(self.settings.heartbeat, HEARTBEATS + self.term);
        self.broadcast_append_entries(out);
        self.advance_commit_index(out);
        self.forward_open_requests(out);
    }

    /// Sends a heartbeat.
    pub(super) fn send_heartbeats(&mut self, out: &mut Outbox<Self>) {
        let (_, high) = self.settings.timeouts;
        if out.now() - self.followed_since(out.now()).max(self.elected) > high {
            // A majority has not answered for a whole election timeout, and may have another leader
            // by now (section 6.2).
            return self.become_follower(self.term, out);
        }
        self.enter_joint_consensus(out);
        if !self.is_leader() {
            return;
        }
        self.broadcast_append_entries(out);
        out.set_timer(self.settings.heartbeat, HEARTBEATS + self.term);
    }

    /// The latest time at which no later leader had been elected: a majority has answered what this
    /// leader sent then.
    pub(super) fn followed_since(&self, now: f64) -> f64 {
        let short = self.settings.broken.quorum_short;
        let answered =
            |node: usize| if node == self.node { now } else { self.peers[node].answered };
        self.members().reached(short, answered).unwrap_or(f64::NEG_INFINITY)
    }

    /// All other nodes that vote.
    pub(super) fn others(&self) -> Nodes {
        self.members().everyone().without(self.node)
    }

    /// Sends each node the next entries, or a heartbeat if there are none.
    pub(super) fn broadcast_append_entries(&mut self, out: &mut Outbox<Self>) {
        for to in self.others().iter() {
            self.send_append_entries(to, out);
        }
    }

    fn send_append_entries(&mut self, to: usize, out: &mut Outbox<Self>) {
        let (term, sent, commit) = (self.term, out.now(), self.commit);
        let last = self.last_index();
        let peer = &mut self.peers[to];
        let previous_index = last.min(peer.next - 1);
        let message = match (self.log.term(previous_index), &self.snapshot) {
            (Some(previous_term), _) => {
                let entries = self.log.entries(previous_index + 1, self.settings.batch).to_vec();
                if !peer.is_probed {
                    peer.next += entries.len() as u64;
                }
                RaftMessage::Append { term, sent, previous_index, previous_term, entries, commit }
            }
            (None, Some(snapshot)) => {
                peer.is_probed = true;
                RaftMessage::InstallSnapshot { term, sent, snapshot: Arc::clone(snapshot) }
            }
            (None, None) => unreachable!("entry {previous_index} is neither in log nor snapshot"),
        };
        out.send(to, message);
    }

    /// Appends a command to the leader's log.
    fn append_command(&mut self, command: Command, out: &mut Outbox<Self>) {
        self.log.push(Entry { term: self.term, command });
        self.replicate(out);
    }

    /// Sends the leader's new entries to the nodes whose logs are known to match.
    pub(super) fn replicate(&mut self, out: &mut Outbox<Self>) {
        for to in self.others().iter() {
            if !self.peers[to].is_probed {
                self.send_append_entries(to, out);
            }
        }
        self.advance_commit_index(out);
    }

    /// Handles the common part of a leader's messages. Returns whether the sender is the current
    /// leader.
    pub(super) fn accept_leader(
        &mut self,
        from: usize,
        term: u64,
        sent: f64,
        out: &mut Outbox<Self>,
    ) -> bool {
        if term < self.term {
            let (previous_index, other_term, index) = (0, None, 1);
            let term = self.term;
            out.send(from, RaftMessage::Conflict { term, sent, previous_index, other_term, index });
            return false;
        }
        if term > self.term || self.role != Role::Follower {
            self.become_follower(term, out);
        }
        self.heard = out.now();
        self.reset_election_timeout(out);
        if self.leader != Some(from) {
            self.leader = Some(from);
            self.forward_open_requests(out);
        }
        true
    }

    /// Appends entries from the leader after the entry with this index and term.
    pub(super) fn handle_append_entries(
        &mut self,
        from: usize,
        sent: f64,
        (previous_index, previous_term): (u64, u64),
        entries: &[Entry],
        commit: u64,
        out: &mut Outbox<Self>,
    ) {
        let term = self.term;
        let base = self.log.base().0;
        // Entries in a snapshot are committed, so the leader has them too.
        if previous_index >= base && self.log.term(previous_index) != Some(previous_term) {
            let (other_term, index) = match self.log.term(previous_index) {
                Some(other) => (Some(other), self.log.first_of_its_term(previous_index)),
                None => (None, self.last_index() + 1),
            };
            out.send(from, RaftMessage::Conflict { term, sent, previous_index, other_term, index });
            return;
        }
        for (index, entry) in (previous_index + 1..).zip(entries) {
            if index <= base {
                continue;
            }
            match self.log.term(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => self.log.truncate(index),
                None => {}
            }
            self.log.push(*entry);
        }
        let matched = previous_index + entries.len() as u64;
        self.commit = self.commit.max(commit.min(matched));
        self.apply_committed(out);
        out.send(from, RaftMessage::Appended { term, sent, matched });
    }

    /// Installs a snapshot from the leader.
    pub(super) fn handle_install_snapshot(
        &mut self,
        from: usize,
        sent: f64,
        snapshot: Arc<Snapshot>,
        out: &mut Outbox<Self>,
    ) {
        let matched = snapshot.index;
        if matched > self.store.applied {
            (self.commit, self.store) = (self.commit.max(matched), snapshot.store.clone());
            if self.log.term(matched) == Some(snapshot.term) {
                self.log.compact(matched);
            } else {
                self.log.replace((matched, snapshot.term), snapshot.members);
            }
            self.snapshot = Some(snapshot);
            self.apply_committed(out);
        }
        out.send(from, RaftMessage::Appended { term: self.term, sent, matched });
    }

    /// Whether an answer with this term belongs to the current leadership.
    pub(super) fn is_leader_in(&mut self, term: u64, out: &mut Outbox<Self>) -> bool {
        if term > self.term {
            self.become_follower(term, out);
        }
        self.is_leader() && term == self.term
    }

    /// Receives the confirmation that a node's log matches up to an index.
    pub(super) fn handle_append_success(
        &mut self,
        from: usize,
        sent: f64,
        matched: u64,
        out: &mut Outbox<Self>,
    ) {
        let last = self.last_index();
        let peer = &mut self.peers[from];
        peer.answered = peer.answered.max(sent);
        if matched >= peer.matched {
            (peer.matched, peer.matched_by) = (matched, peer.matched_by.max(sent));
        }
        peer.is_probed = false;
        peer.next = peer.next.max(peer.matched + 1);
        if peer.next <= last {
            self.send_append_entries(from, out);
        }
        self.advance_commit_index(out);
        self.serve_reads(out);
    }

    /// Receives a conflict: a node's log does not match at an index. The leader goes back to where
    /// the logs may diverge, one term at a time (Ongaro 2014, section 3.5).
    pub(super) fn handle_append_failure(
        &mut self,
        from: usize,
        sent: f64,
        previous_index: u64,
        (other_term, index): (Option<u64>, u64),
        out: &mut Outbox<Self>,
    ) {
        let peer = &mut self.peers[from];
        peer.answered = peer.answered.max(sent);
        if previous_index <= peer.matched && sent > peer.matched_by {
            // The node has lost its disk, because it had this entry before.
            (peer.matched, peer.matched_by) = (0, sent);
        }
        // Ignores conflicts about outdated messages.
        let is_news = match peer.is_probed {
            true => previous_index + 1 == peer.next,
            false => previous_index > peer.matched,
        };
        if is_news {
            let parted = other_term.and_then(|term| self.log.last_of_term(term));
            let next = parted.map_or(index, |last| last + 1).min(previous_index);
            (peer.next, peer.is_probed) = (next.max(peer.matched + 1), true);
            self.send_append_entries(from, out);
        }
        self.serve_reads(out);
    }

    /// Commits the entries that a majority has, if the last of them is from the leader's own term.
    /// Earlier entries are committed with it (Ongaro 2014, section 3.6.2, figure 3.7).
    pub(super) fn advance_commit_index(&mut self, out: &mut Outbox<Self>) {
        let broken = self.settings.broken;
        let last = self.last_index();
        let matched = |node: usize| if node == self.node { last } else { self.peers[node].matched };
        let held = self.members().reached(broken.quorum_short, matched).unwrap_or(0);
        let is_own = broken.counts_earlier_terms || self.log.term(held) == Some(self.term);
        if held > self.commit && is_own {
            self.commit = held;
            self.apply_committed(out);
            self.serve_reads(out);
            self.leave_joint_consensus(out);
        }
    }

    /// Executes committed entries. A leader also replies to the clients.
    fn apply_committed(&mut self, out: &mut Outbox<Self>) {
        while self.store.applied < self.commit {
            let Some(&Entry { command, .. }) = self.log.entry(self.store.applied + 1) else {
                // Only in a broken variant: a committed entry has been deleted.
                break;
            };
            let reply = self.store.apply(&command, self.settings.broken.applies_twice);
            if let Command::Client(command) = command {
                self.under_way.remove(&command.id);
                if let Some(reply) = reply {
                    self.send_replies(command.id.node, vec![(command.id, reply)], out);
                }
            }
        }
    }

    /// Begins a planned change of the members (Ongaro 2014, section 4.3).
    fn enter_joint_consensus(&mut self, out: &mut Outbox<Self>) {
        let Some(wanted) = self.settings.planned(out.now()) else { return };
        let (index, members) = self.log.members();
        // There can be only one change at a time, and none before an entry of this term is
        // committed.
        let is_free = members.next.is_none()
            && index <= self.commit
            && self.log.term(self.commit) == Some(self.term);
        if is_free && members.voters != wanted {
            // New members have not answered anything yet. Counting them as if they had is safe for
            // leases and reads: until they do answer, no leader can be elected without a majority
            // of the old members.
            for node in wanted.iter().filter(|node| !members.voters.contains(*node)) {
                self.peers[node].answered = out.now();
            }
            let next = match self.settings.broken.changes_at_once {
                true => Members::of(wanted),
                false => Members { voters: members.voters, next: Some(wanted) },
            };
            self.append_command(Command::Members(next), out);
        }
    }

    /// Continues a change of the members: when both majorities have agreed to it, only the new
    /// members remain. A leader that is not one of them steps down when this is committed.
    fn leave_joint_consensus(&mut self, out: &mut Outbox<Self>) {
        let (index, members) = self.log.members();
        if index > self.commit || !self.is_leader() {
            return;
        }
        if let Some(next) = members.next {
            self.append_command(Command::Members(Members::of(next)), out);
        } else if !members.voters.contains(self.node) {
            self.broadcast_append_entries(out);
            self.become_follower(self.term, out);
        }
    }
}
