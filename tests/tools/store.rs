//! A replicated key-value store as a student writes it, in a few functions, with the mistakes that students make. It
//! exposes no labels, no log and no properties, so a checker sees only what the clients see.

use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context};
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{KeyValueCall, KeyValueSpec, RegisterCall, RegisterReply};
use std::collections::{BTreeMap, BTreeSet};

data! {
    /// What is wrong with a store.
    #[derive(Copy, Eq)]
    pub enum Flaw {
        /// Nothing.
        None,
        /// A node votes for every candidate of a term.
        VotesTwice,
        /// A node's vote is not persistent, so it can vote again in the same term after a crash.
        ForgetsVotes,
        /// A node votes for candidates whose logs lack committed entries.
        VotesForAnyLog,
        /// Two of five nodes are taken for a majority.
        SmallMajority,
        /// An entry of an earlier term is committed as soon as a majority has it.
        CountsEarlierTerms,
        /// A leader answers reads at once, although there may be a newer leader.
        ReadsAlone,
        /// A lease is as long as the election timeout of the followers, whose clocks may be faster.
        LongLeases,
        /// A snapshot has the data, but not the replies that detect duplicate requests.
        SnapshotsWithoutRequests,
        /// A command that is retried is applied again.
        AppliesTwice,
        /// Every message resets the election timer.
        AlwaysPatient,
        /// An entry is committed only when all nodes store it.
        WaitsForAll,
    }

    pub struct Entry {
        term: u64,
        /// `None` in the no-op entry with which a leader begins its term.
        command: Option<(Request, KeyValueCall)>,
    }

    /// The state machine, after the first entries of the log have been applied.
    #[derive(Default)]
    pub struct State {
        /// The index of the last entry that was applied.
        last_index: usize,
        /// The term of that entry.
        last_term: u64,
        data: BTreeMap<u64, i64>,
        replies: BTreeMap<Request, RegisterReply>,
    }

    pub enum Message {
        RequestVote { term: u64, last: (u64, usize) },
        Vote { term: u64 },
        AppendEntries { term: u64, prev: (usize, u64), entries: Vec<Entry>, commit: usize, sent: f64 },
        InstallSnapshot { term: u64, snapshot: State, sent: f64 },
        Ack { term: u64, index: usize, sent: f64 },
        Reject { term: u64, index: usize },
        ClientRequest { request: Request, call: KeyValueCall },
        ClientReply { request: Request, reply: RegisterReply },
        Tick,
    }

    /// What the leader knows about a follower's log.
    #[derive(Copy, Default)]
    struct Progress {
        /// The index of the entry before those that the leader sends next.
        prev_index: usize,
        match_index: usize,
        /// When the leader sent the last message that the follower has acknowledged.
        acked_at: f64,
    }

    /// The store of one node.
    pub struct Store {
        flaw: Flaw,
        leases: bool,
        snapshots: bool,
        // Persistent state.
        term: u64,
        voted_for: Option<usize>,
        snapshot: State,
        /// The entries after the snapshot.
        log: Vec<Entry>,
        // Volatile state.
        state: State,
        commit_index: usize,
        leader: Option<usize>,
        votes: BTreeSet<usize>,
        followers: Vec<Progress>,
        pending: BTreeMap<Request, KeyValueCall>,
        last_heartbeat: f64,
        deadline: f64,
    }
}

/// In milliseconds, on a node's own clock.
const TICK: f64 = 20.0;
const ELECTION_TIMEOUT: f64 = 150.0;
/// No clock runs more than this many times as fast as another.
const DRIFT: f64 = 1.5;

impl Store {
    /// A store that reads through its log and keeps all of it.
    pub fn new(flaw: Flaw) -> Self {
        Self {
            flaw,
            leases: false,
            snapshots: false,
            term: 0,
            voted_for: None,
            snapshot: State::default(),
            log: vec![],
            state: State::default(),
            commit_index: 0,
            leader: None,
            votes: BTreeSet::new(),
            followers: vec![],
            pending: BTreeMap::new(),
            last_heartbeat: f64::NEG_INFINITY,
            deadline: 0.0,
        }
    }

    /// The leader answers reads locally while it holds a lease.
    pub fn with_leases(self) -> Self {
        Self { leases: true, ..self }
    }

    /// The log is compacted into a snapshot every twenty entries.
    pub fn with_snapshots(self) -> Self {
        Self { snapshots: true, ..self }
    }

    fn last_index(&self) -> usize {
        self.snapshot.last_index + self.log.len()
    }

    /// The term of the entry at this index, if it is still known.
    fn term_of(&self, index: usize) -> Option<u64> {
        match index.checked_sub(self.snapshot.last_index)? {
            0 => Some(self.snapshot.last_term),
            offset => self.log.get(offset - 1).map(|entry| entry.term),
        }
    }

    fn last_position(&self) -> (u64, usize) {
        (self.term_of(self.last_index()).unwrap_or(0), self.last_index())
    }

    fn majority(&self, cx: &Context<Self>) -> usize {
        cx.majority() - usize::from(self.flaw == Flaw::SmallMajority)
    }

    fn is_leader(&self, cx: &Context<Self>) -> bool {
        self.leader == Some(cx.node())
    }

    fn reset_election_timer(&mut self, cx: &mut Context<Self>) {
        self.deadline = cx.now() + ELECTION_TIMEOUT * (1.0 + cx.choose(1_000) as f64 / 1_000.0);
    }

    fn begin_term(&mut self, term: u64) {
        (self.term, self.voted_for, self.leader) = (term, None, None);
        self.votes.clear();
    }

    fn start_election(&mut self, cx: &mut Context<Self>) {
        self.begin_term(self.term + 1);
        self.voted_for = Some(cx.node());
        self.reset_election_timer(cx);
        self.record_vote(cx.node(), cx);
        cx.broadcast(Message::RequestVote { term: self.term, last: self.last_position() });
    }

    fn record_vote(&mut self, from: usize, cx: &mut Context<Self>) {
        self.votes.insert(from);
        if self.votes.len() < self.majority(cx) || self.leader.is_some() {
            return;
        }
        self.leader = Some(cx.node());
        self.followers =
            vec![Progress { prev_index: self.last_index(), ..Progress::default() }; cx.nodes()];
        if self.leases {
            self.log.push(Entry { term: self.term, command: None });
        }
        self.replicate_to_all(cx);
    }

    fn replicate_to_all(&mut self, cx: &mut Context<Self>) {
        let node = cx.node();
        (0..cx.nodes()).filter(|to| *to != node).for_each(|to| self.replicate_to(to, cx));
    }

    fn replicate_to(&mut self, to: usize, cx: &mut Context<Self>) {
        let (term, sent, commit) = (self.term, cx.now(), self.commit_index);
        let prev_index = self.followers[to].prev_index;
        let Some(prev_term) = self.term_of(prev_index) else {
            return cx.send(
                to,
                Message::InstallSnapshot { term, snapshot: self.snapshot.clone(), sent },
            );
        };
        let entries = self.log[prev_index - self.snapshot.last_index..].to_vec();
        cx.send(
            to,
            Message::AppendEntries { term, prev: (prev_index, prev_term), entries, commit, sent },
        );
    }

    fn advance_commit_index(&mut self, cx: &mut Context<Self>) {
        let mut matched: Vec<usize> = self.followers.iter().map(|it| it.match_index).collect();
        matched[cx.node()] = self.last_index();
        matched.sort_unstable();
        let needed = if self.flaw == Flaw::WaitsForAll { cx.nodes() } else { self.majority(cx) };
        let index = matched[cx.nodes() - needed];
        let is_current_term = self.term_of(index) == Some(self.term);
        if index > self.commit_index && (is_current_term || self.flaw == Flaw::CountsEarlierTerms) {
            self.commit_index = index;
            self.apply_committed(cx);
        }
    }

    fn apply_committed(&mut self, cx: &mut Context<Self>) {
        while self.state.last_index < self.commit_index {
            let offset = self.state.last_index - self.snapshot.last_index;
            let Some(entry) = self.log.get(offset).cloned() else { return };
            (self.state.last_index, self.state.last_term) = (self.state.last_index + 1, entry.term);
            if let Some((request, call)) = entry.command {
                let known = self.state.replies.get(&request).copied();
                let reply = match known.filter(|_| self.flaw != Flaw::AppliesTwice) {
                    Some(reply) => reply,
                    None => self.execute(call),
                };
                self.state.replies.insert(request, reply);
                self.reply(request, reply, cx);
            }
        }
        if self.snapshots && self.state.last_index >= self.snapshot.last_index + 20 {
            self.log.drain(..self.state.last_index - self.snapshot.last_index);
            self.snapshot = self.state.clone();
            if self.flaw == Flaw::SnapshotsWithoutRequests {
                self.snapshot.replies.clear();
            }
        }
    }

    fn execute(&mut self, KeyValueCall { key, call }: KeyValueCall) -> RegisterReply {
        match call {
            RegisterCall::Read => RegisterReply::Value(self.state.data.get(&key).copied()),
            RegisterCall::Write(value) => {
                self.state.data.insert(key, value);
                RegisterReply::Written
            }
            RegisterCall::CompareAndSet(..) => RegisterReply::Swapped(false),
        }
    }

    /// A request is pending only on the node that its client called.
    fn reply(&mut self, request: Request, reply: RegisterReply, cx: &mut Context<Self>) {
        if self.pending.remove(&request).is_some() {
            cx.reply(request, reply);
        }
    }

    fn may_read_locally(&self, cx: &mut Context<Self>) -> bool {
        let lease = match self.flaw {
            Flaw::ReadsAlone => return true,
            Flaw::LongLeases => ELECTION_TIMEOUT,
            _ => ELECTION_TIMEOUT / DRIFT,
        };
        let mut acked_at: Vec<f64> = self.followers.iter().map(|it| it.acked_at).collect();
        acked_at[cx.node()] = cx.now();
        acked_at.sort_by(f64::total_cmp);
        let since = acked_at[cx.nodes() - cx.majority()];
        self.leases && self.state.last_term == self.term && cx.now() < since + lease
    }

    /// The leader handles a client's request, which may be a retry.
    fn handle_client_request(
        &mut self,
        from: usize,
        request: Request,
        call: KeyValueCall,
        cx: &mut Context<Self>,
    ) {
        if !self.is_leader(cx) {
            return;
        }
        if call.call == RegisterCall::Read && self.may_read_locally(cx) {
            let reply = self.execute(call);
            return match from == cx.node() {
                true => self.reply(request, reply, cx),
                false => cx.send(from, Message::ClientReply { request, reply }),
            };
        }
        let is_same_request =
            |entry: &Entry| entry.command.is_some_and(|(other, _)| other == request);
        let unapplied = self.log.iter().skip(self.state.last_index - self.snapshot.last_index);
        let is_duplicate =
            self.state.replies.contains_key(&request) || unapplied.into_iter().any(is_same_request);
        if !is_duplicate || self.flaw == Flaw::AppliesTwice {
            self.log.push(Entry { term: self.term, command: Some((request, call)) });
            self.replicate_to_all(cx);
            self.advance_commit_index(cx);
        }
    }

    fn forward_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        match self.leader {
            Some(leader) if leader == cx.node() => {
                self.handle_client_request(leader, request, call, cx);
            }
            Some(leader) => cx.send(leader, Message::ClientRequest { request, call }),
            None => {}
        }
    }

    fn tick(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Tick, TICK);
        if self.is_leader(cx) {
            self.replicate_to_all(cx);
        } else if cx.now() > self.deadline {
            self.start_election(cx);
        } else if !self.votes.is_empty() && self.leader.is_none() {
            cx.broadcast(Message::RequestVote { term: self.term, last: self.last_position() });
        }
        for (request, call) in self.pending.clone() {
            self.forward_request(request, call, cx);
        }
    }

    /// A message from the leader of the current term has arrived.
    fn accept_leader(&mut self, from: usize, cx: &mut Context<Self>) {
        (self.leader, self.last_heartbeat) = (Some(from), cx.now());
        self.reset_election_timer(cx);
    }
}

impl Actor for Store {
    type Object = KeyValueSpec;
    type Message = Message;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.reset_election_timer(cx);
        cx.set_timer(Message::Tick, TICK);
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        let Self { flaw, leases, snapshots, term, voted_for, .. } = *self;
        let (snapshot, log) = (self.snapshot.clone(), std::mem::take(&mut self.log));
        let (state, commit_index) = (snapshot.clone(), snapshot.last_index);
        let voted_for = voted_for.filter(|_| flaw != Flaw::ForgetsVotes);
        let new = Self { leases, snapshots, term, voted_for, snapshot, log, ..Self::new(flaw) };
        *self = Self { state, commit_index, last_heartbeat: cx.now(), ..new };
        self.on_start(cx);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        if let RegisterCall::CompareAndSet(..) = call.call {
            return cx.refuse(request);
        }
        self.pending.insert(request, call);
        self.forward_request(request, call, cx);
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        if let Message::RequestVote { .. } = message
            && self.leases
            && (self.is_leader(cx) || cx.now() < self.last_heartbeat + ELECTION_TIMEOUT)
        {
            return;
        }
        if let Message::RequestVote { term, .. }
        | Message::Vote { term }
        | Message::AppendEntries { term, .. }
        | Message::InstallSnapshot { term, .. }
        | Message::Ack { term, .. }
        | Message::Reject { term, .. } = message
        {
            if term > self.term {
                self.begin_term(term);
            } else if term < self.term {
                if !matches!(
                    message,
                    Message::Reject { .. } | Message::Ack { .. } | Message::Vote { .. }
                ) {
                    cx.send(from, Message::Reject { term: self.term, index: 0 });
                }
                return;
            }
        }
        if self.flaw == Flaw::AlwaysPatient && message != Message::Tick {
            self.reset_election_timer(cx);
        }
        match message {
            Message::RequestVote { term, last } => {
                let can_vote = self.voted_for.is_none_or(|vote| vote == from);
                let is_up_to_date =
                    last >= self.last_position() || self.flaw == Flaw::VotesForAnyLog;
                if is_up_to_date && (can_vote || self.flaw == Flaw::VotesTwice) {
                    self.voted_for = Some(from);
                    self.reset_election_timer(cx);
                    cx.send(from, Message::Vote { term });
                }
            }
            Message::Vote { .. } => self.record_vote(from, cx),
            Message::AppendEntries {
                term,
                prev: (prev_index, prev_term),
                entries,
                commit,
                sent,
            } => {
                self.accept_leader(from, cx);
                let compacted = self.snapshot.last_index;
                if prev_index >= compacted && self.term_of(prev_index) != Some(prev_term) {
                    let index = self.last_index().min(prev_index - 1).max(compacted);
                    return cx.send(from, Message::Reject { term, index });
                }
                let match_index = prev_index + entries.len();
                for (index, entry) in (prev_index + 1..).zip(entries).filter(|it| it.0 > compacted)
                {
                    if self.term_of(index) != Some(entry.term) {
                        self.log.truncate(index - compacted - 1);
                        self.log.push(entry);
                    }
                }
                self.commit_index = self.commit_index.max(commit.min(match_index));
                self.apply_committed(cx);
                cx.send(from, Message::Ack { term, index: match_index, sent });
            }
            Message::InstallSnapshot { term, snapshot, sent } => {
                self.accept_leader(from, cx);
                let index = snapshot.last_index;
                if index > self.state.last_index {
                    for (request, reply) in &snapshot.replies {
                        self.reply(*request, *reply, cx);
                    }
                    // Entries after the snapshot stay: the leader may know that they are here.
                    match self.term_of(index) == Some(snapshot.last_term) {
                        true => drop(self.log.drain(..index - self.snapshot.last_index)),
                        false => self.log.clear(),
                    }
                    self.commit_index = self.commit_index.max(index);
                    (self.state, self.snapshot) = (snapshot.clone(), snapshot);
                    self.apply_committed(cx);
                }
                cx.send(from, Message::Ack { term, index, sent });
            }
            Message::Ack { index, sent, .. } => {
                if !self.is_leader(cx) {
                    return;
                }
                let follower = &mut self.followers[from];
                follower.match_index = follower.match_index.max(index);
                follower.prev_index = follower.match_index;
                follower.acked_at = follower.acked_at.max(sent);
                self.advance_commit_index(cx);
            }
            Message::Reject { index, .. } => {
                if self.is_leader(cx) {
                    self.followers[from].prev_index = index.max(self.followers[from].match_index);
                    self.replicate_to(from, cx);
                }
            }
            Message::ClientRequest { request, call } => {
                self.handle_client_request(from, request, call, cx);
            }
            Message::ClientReply { request, reply } => self.reply(request, reply, cx),
            Message::Tick => self.tick(cx),
        }
    }
}
