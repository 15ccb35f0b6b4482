//! Log replication from the leader to the followers (Ongaro 2014, sections 3.5 and 3.6, chapter 5).

use super::log::{Command, Entry};
use super::members::{Members, Nodes};
use super::message::RaftMessage;
use super::node::{Raft, Role};
use super::settings::Reads;
use super::store::Snapshot;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::Context;
use std::sync::Arc;

/// The most batches that a leader sends to one node at once.
const BATCHES: usize = 512;

/// What the leader knows about another node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Peer {
    /// The index of the next entry to send.
    next: u64,
    /// The index up to which the node durably has the leader's log, and the round in which it has confirmed that.
    pub matched: u64,
    matched_by: u64,
    /// The latest round that the node has answered, or 0.
    answered: u64,
    /// The number of heartbeats since its last response.
    silence: u64,
    /// Whether it is unknown where the two logs diverge. No further entries are sent until this is
    /// known.
    is_probed: bool,
}

encoded! { struct Peer { next, matched, matched_by, answered, silence, is_probed } }

impl Raft {
    /// Begins to lead after an election.
    pub(super) fn become_leader(&mut self, cx: &mut Context<Self>) {
        (self.role, self.leader) = (Role::Leader, Some(self.node));
        cx.cancel_timer(RaftMessage::ElectionTimeout);
        let next = self.last_index() + 1;
        let peer =
            Peer { next, matched: 0, matched_by: 0, answered: 0, silence: 0, is_probed: true };
        self.peers = vec![peer; cx.nodes()];
        self.round = 0;
        self.round_times.clear();
        self.under_way.clear();
        self.reads.clear();
        if self.settings.begins_with_nothing {
            self.log.push(Entry { term: self.term, command: Command::Nothing });
        }
        cx.set_timer(RaftMessage::Heartbeat, self.settings.heartbeat);
        self.begin_round(cx);
        self.advance_commit_index(cx);
        self.forward_open_requests(cx);
    }

    /// Sends a heartbeat.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context<Self>) {
        let (mut responsive, (_, high)) =
            (Nodes::default().with(self.node), self.settings.timeouts);
        for node in self.others().iter() {
            self.peers[node].silence += 1;
            if self.peers[node].silence as f64 * self.settings.heartbeat <= high {
                responsive = responsive.with(node);
            }
        }
        if !self.members().agree(responsive, self.settings.broken.quorum_short) {
            // A majority has not answered for a whole election timeout, and may have another leader
            // by now (section 6.2).
            return self.become_follower(self.term, cx);
        }
        self.enter_joint_consensus(cx);
        if !self.is_leader() {
            return;
        }
        self.begin_round(cx);
        cx.set_timer(RaftMessage::Heartbeat, self.settings.heartbeat);
    }

    /// Begins a new round, with a message to each node.
    pub(super) fn begin_round(&mut self, cx: &mut Context<Self>) {
        self.round += 1;
        if matches!(self.settings.reads, Reads::Leased(_)) {
            let confirmed = self.confirmed_round();
            self.round_times.retain(|(round, _)| *round >= confirmed);
            self.round_times.push_back((self.round, cx.now()));
        }
        self.broadcast_append_entries(cx);
    }

    /// The latest round that a majority has answered. When it began, no later leader had been elected.
    pub(super) fn confirmed_round(&self) -> u64 {
        let answered =
            |node: usize| if node == self.node { u64::MAX } else { self.peers[node].answered };
        self.members().reached(self.settings.broken.quorum_short, answered).unwrap_or(0)
    }

    /// All other nodes that vote.
    pub(super) fn others(&self) -> Nodes {
        self.members().everyone().without(self.node)
    }

    /// Sends each node the next entries, or a heartbeat if there are none.
    fn broadcast_append_entries(&mut self, cx: &mut Context<Self>) {
        for to in self.others().iter() {
            self.send_append_entries(to, cx);
        }
    }

    fn send_append_entries(&mut self, to: usize, cx: &mut Context<Self>) {
        let (term, round, commit) = (self.term, self.round, self.commit);
        let last = self.last_index();
        let peer = &mut self.peers[to];
        let previous_index = last.min(peer.next - 1);
        let message = match (self.log.term(previous_index), &self.snapshot) {
            (Some(previous_term), _) => {
                let entries = self.log.entries(previous_index + 1, self.settings.batch).to_vec();
                if !peer.is_probed {
                    peer.next += entries.len() as u64;
                }
                RaftMessage::Append { term, round, previous_index, previous_term, entries, commit }
            }
            (None, Some(snapshot)) => {
                peer.is_probed = true;
                RaftMessage::InstallSnapshot { term, round, snapshot: Arc::clone(snapshot) }
            }
            (None, None) => unreachable!("entry {previous_index} is neither in log nor snapshot"),
        };
        cx.send(to, message);
    }

    /// Appends a command to the leader's log.
    fn append_command(&mut self, command: Command, cx: &mut Context<Self>) {
        self.log.push(Entry { term: self.term, command });
        self.replicate(cx);
    }

    /// Sends the leader's new entries to the nodes whose logs are known to match.
    pub(super) fn replicate(&mut self, cx: &mut Context<Self>) {
        for to in self.others().iter() {
            self.send_batches(to, cx);
        }
        self.advance_commit_index(cx);
    }

    /// Sends a node its next batch. A leader with a disk sends all batches, because its next sync will hold back the rest.
    fn send_batches(&mut self, to: usize, cx: &mut Context<Self>) {
        for _ in 0..if self.settings.has_disk { BATCHES } else { 1 } {
            if self.peers[to].is_probed || !self.has_batch_for(to) {
                return;
            }
            self.send_append_entries(to, cx);
        }
    }

    /// Whether there are entries to send to a node. Those that come during a sync wait for it, and then travel together.
    fn has_batch_for(&self, node: usize) -> bool {
        self.peers[node].next <= self.last_index() && !self.written.is_syncing
    }

    /// Handles the common part of a leader's messages. Returns whether the sender is the current
    /// leader.
    pub(super) fn accept_leader(&mut self, from: usize, term: u64, cx: &mut Context<Self>) -> bool {
        if term < self.term {
            // The sender may lead again by now, and must not take this for an answer to a round of its new term.
            let (round, previous_index, other_term, index) = (0, 0, None, 1);
            let term = self.term;
            self.send_when_durable(
                from,
                RaftMessage::Conflict { term, round, previous_index, other_term, index },
                cx,
            );
            return false;
        }
        if term > self.term || self.role != Role::Follower {
            self.become_follower(term, cx);
        }
        self.hear_leader(cx);
        if self.leader != Some(from) {
            self.leader = Some(from);
            self.forward_open_requests(cx);
        }
        true
    }

    /// Appends entries from the leader after the entry with this index and term.
    pub(super) fn handle_append_entries(
        &mut self,
        from: usize,
        round: u64,
        (previous_index, previous_term): (u64, u64),
        entries: &[Entry],
        commit: u64,
        cx: &mut Context<Self>,
    ) {
        let term = self.term;
        let base = self.log.base().0;
        // Entries in a snapshot are committed, so the leader has them too.
        if previous_index >= base && self.log.term(previous_index) != Some(previous_term) {
            let (other_term, index) = match self.log.term(previous_index) {
                Some(other) => (Some(other), self.log.first_of_its_term(previous_index)),
                None => (None, self.last_index() + 1),
            };
            self.send_when_durable(
                from,
                RaftMessage::Conflict { term, round, previous_index, other_term, index },
                cx,
            );
            return;
        }
        for (index, entry) in (previous_index + 1..).zip(entries) {
            if index <= base {
                continue;
            }
            match self.log.term(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => {
                    self.log.truncate(index);
                    self.written.entries = self.written.entries.min(index - 1);
                }
                None => {}
            }
            self.log.push(*entry);
        }
        let matched = previous_index + entries.len() as u64;
        self.commit = self.commit.max(commit.min(matched));
        self.apply_committed(cx);
        self.send_when_durable(from, RaftMessage::Appended { term, round, matched }, cx);
    }

    /// Installs a snapshot from the leader.
    pub(super) fn handle_install_snapshot(
        &mut self,
        from: usize,
        round: u64,
        snapshot: Arc<Snapshot>,
        cx: &mut Context<Self>,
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
            self.apply_committed(cx);
        }
        self.send_when_durable(from, RaftMessage::Appended { term: self.term, round, matched }, cx);
    }

    /// Whether an answer with this term belongs to the current leadership.
    pub(super) fn is_leader_in(&mut self, term: u64, cx: &mut Context<Self>) -> bool {
        if term > self.term {
            self.become_follower(term, cx);
        }
        self.is_leader() && term == self.term
    }

    /// Receives the confirmation that a node's log matches up to an index.
    pub(super) fn handle_append_success(
        &mut self,
        from: usize,
        round: u64,
        matched: u64,
        cx: &mut Context<Self>,
    ) {
        let peer = &mut self.peers[from];
        (peer.answered, peer.silence) = (peer.answered.max(round), 0);
        if matched >= peer.matched {
            (peer.matched, peer.matched_by) = (matched, peer.matched_by.max(round));
        }
        peer.is_probed = false;
        peer.next = peer.next.max(peer.matched + 1);
        self.send_batches(from, cx);
        self.advance_commit_index(cx);
        self.serve_reads(cx);
    }

    /// Receives a conflict: a node's log does not match at an index. The leader goes back to where
    /// the logs may diverge, one term at a time (Ongaro 2014, section 3.5).
    pub(super) fn handle_append_failure(
        &mut self,
        from: usize,
        round: u64,
        previous_index: u64,
        (other_term, index): (Option<u64>, u64),
        cx: &mut Context<Self>,
    ) {
        let peer = &mut self.peers[from];
        (peer.answered, peer.silence) = (peer.answered.max(round), 0);
        if previous_index <= peer.matched && round > peer.matched_by {
            // The node has lost its disk, because it had this entry before.
            (peer.matched, peer.matched_by) = (0, round);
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
            self.send_append_entries(from, cx);
        }
        self.serve_reads(cx);
    }

    /// Commits the entries that a majority has, if the last of them is from the leader's own term.
    /// Earlier entries are committed with it (Ongaro 2014, section 3.6.2, figure 3.7).
    pub(super) fn advance_commit_index(&mut self, cx: &mut Context<Self>) {
        let broken = self.settings.broken;
        if !self.settings.has_disk {
            self.peers[self.node].matched = self.last_index();
        }
        let matched = |node: usize| self.peers[node].matched;
        let held = self.members().reached(broken.quorum_short, matched).unwrap_or(0);
        let is_own = broken.counts_earlier_terms || self.log.term(held) == Some(self.term);
        if held > self.commit && is_own {
            self.commit = held;
            self.apply_committed(cx);
            self.serve_reads(cx);
            self.leave_joint_consensus(cx);
        }
    }

    /// Executes committed entries. A leader also replies to the clients.
    fn apply_committed(&mut self, cx: &mut Context<Self>) {
        while self.store.applied < self.commit {
            let Some(&Entry { command, .. }) = self.log.entry(self.store.applied + 1) else {
                // Only in a broken variant: a committed entry has been deleted.
                break;
            };
            let reply = self.store.apply(&command, self.settings.broken.applies_twice);
            if let Command::Client(command) = command {
                self.under_way.remove(&command.id);
                if let Some(reply) = reply {
                    self.send_replies(command.id.node, vec![(command.id, reply)], cx);
                }
            }
        }
    }

    /// Begins a planned change of the members (Ongaro 2014, section 4.3).
    fn enter_joint_consensus(&mut self, cx: &mut Context<Self>) {
        if self.settings.plan.is_empty() {
            return;
        }
        let Some(wanted) = self.settings.planned(cx.now()) else { return };
        let (index, members) = self.log.members();
        // There can be only one change at a time, and none before an entry of this term is
        // committed.
        let is_free = members.next.is_none()
            && index <= self.commit
            && self.log.term(self.commit) == Some(self.term);
        if is_free && members.voters != wanted {
            // New members get a whole election timeout for their first response.
            for node in wanted.iter().filter(|node| !members.voters.contains(*node)) {
                self.peers[node].silence = 0;
            }
            let next = match self.settings.broken.changes_at_once {
                true => Members::of(wanted),
                false => Members { voters: members.voters, next: Some(wanted) },
            };
            self.append_command(Command::Members(next), cx);
        }
    }

    /// Continues a change of the members: when both majorities have agreed to it, only the new
    /// members remain. A leader that is not one of them steps down when this is committed.
    fn leave_joint_consensus(&mut self, cx: &mut Context<Self>) {
        let (index, members) = self.log.members();
        if index > self.commit || !self.is_leader() {
            return;
        }
        if let Some(next) = members.next {
            self.append_command(Command::Members(Members::of(next)), cx);
        } else if !members.voters.contains(self.node) {
            self.broadcast_append_entries(cx);
            self.become_follower(self.term, cx);
        }
    }
}
