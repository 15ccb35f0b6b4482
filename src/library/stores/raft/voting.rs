//! Elections (Ongaro 2014, sections 3.4 and 9.6).

use super::members::Nodes;
use super::message::RaftMessage;
use super::node::{Raft, Role};
use pillars_protocol::tools::actor::Context;

impl Raft {
    /// Restarts the election timeout.
    pub(super) fn reset_election_timeout(&self, cx: &mut Context<Self>) {
        let (low, high) = self.settings.timeouts;
        cx.set_timer(RaftMessage::ElectionTimeout, low..high);
    }

    /// Takes note that there is a leader.
    pub(super) fn hear_leader(&mut self, cx: &mut Context<Self>) {
        if self.settings.is_loyal() {
            self.hears_leader = true;
            cx.set_timer(RaftMessage::Silence, self.settings.timeouts.0);
        }
        self.reset_election_timeout(cx);
    }

    /// Handles the election timer.
    pub(super) fn handle_election_timeout(&mut self, cx: &mut Context<Self>) {
        self.reset_election_timeout(cx);
        // A node without a vote does not become a candidate.
        if !self.members().everyone().contains(self.node) {
            return;
        }
        if self.settings.pre_vote {
            (self.role, self.leader) = (Role::PreCandidate, None);
            self.send_request_vote(self.term + 1, true, cx);
        } else {
            self.become_candidate(cx);
        }
    }

    /// Becomes a candidate in a new term.
    pub(super) fn become_candidate(&mut self, cx: &mut Context<Self>) {
        (self.role, self.leader) = (Role::Candidate, None);
        (self.term, self.vote) = (self.term + 1, Some(self.node));
        self.send_request_vote(self.term, false, cx);
    }

    fn send_request_vote(&mut self, term: u64, is_pre: bool, cx: &mut Context<Self>) {
        self.votes = Nodes::default();
        let (last_index, last_term) = self.log.last();
        let message = RaftMessage::RequestVote { term, last_index, last_term, is_pre };
        for to in self.others().iter() {
            self.send_when_durable(to, message.clone(), cx);
        }
        // A candidate's own vote counts once it is durable.
        if is_pre || !self.settings.has_disk {
            self.count_vote(self.node, cx);
        }
    }

    /// Becomes a follower, because a later term has begun or the node no longer leads.
    pub(super) fn become_follower(&mut self, term: u64, cx: &mut Context<Self>) {
        if term > self.term {
            (self.term, self.vote, self.leader) = (term, None, None);
        }
        if self.is_leader() {
            self.leader = None;
            self.under_way.clear();
            self.reads.clear();
            cx.cancel_timer(RaftMessage::Heartbeat);
            self.reset_election_timeout(cx);
        }
        self.role = Role::Follower;
    }

    /// Answers a candidate's request for a vote. `last` is the term and index of the candidate's
    /// last entry.
    pub(super) fn handle_request_vote(
        &mut self,
        from: usize,
        term: u64,
        last: (u64, u64),
        is_pre: bool,
        cx: &mut Context<Self>,
    ) {
        let has_leader = self.is_leader() || self.hears_leader;
        // A node that hears from a leader does not help to depose it (Ongaro 2014, section 4.2.3),
        // neither in a later term nor in its own, which may be later than the leader's.
        let is_bound = self.settings.is_loyal() && has_leader;
        if is_bound && term > self.term {
            return;
        }
        if !is_pre && term > self.term {
            self.become_follower(term, cx);
        }
        let (index, own) = self.log.last();
        let is_current = last >= (own, index) || self.settings.broken.ignores_logs;
        let is_granted = if is_pre {
            is_current && term > self.term
        } else {
            let is_free = !is_bound && self.vote.is_none_or(|vote| vote == from);
            is_current && term == self.term && is_free
        };
        if is_granted && !is_pre {
            self.vote = Some(from);
            self.reset_election_timeout(cx);
        }
        let term = if is_granted { term } else { self.term };
        self.send_when_durable(from, RaftMessage::Vote { term, is_granted, is_pre }, cx);
    }

    /// Receives the answer to a request for a vote.
    pub(super) fn handle_vote(
        &mut self,
        from: usize,
        term: u64,
        is_granted: bool,
        is_pre: bool,
        cx: &mut Context<Self>,
    ) {
        if !is_granted {
            if term > self.term {
                self.become_follower(term, cx);
            }
            return;
        }
        let awaited = if is_pre { Role::PreCandidate } else { Role::Candidate };
        if self.role == awaited && term == self.term + u64::from(is_pre) {
            self.count_vote(from, cx);
        }
    }

    /// Adds a vote, and checks whether there are enough.
    pub(super) fn count_vote(&mut self, from: usize, cx: &mut Context<Self>) {
        self.votes = self.votes.with(from);
        if !self.members().agree(self.votes, self.settings.broken.quorum_short) {
            return;
        }
        match self.role {
            Role::PreCandidate => self.become_candidate(cx),
            Role::Candidate => self.become_leader(cx),
            Role::Follower | Role::Leader => {}
        }
    }
}
