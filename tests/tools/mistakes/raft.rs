//! A key-value store on Raft, with a disk, sessions, snapshots, pipelined batches and ReadIndex.
//!
//! The node that a client calls forwards the request to the leader, and again at every tick until it has an answer.

use super::catalogue::Flaw;
use super::log::{Entry, Log, Store};
use super::message::Message::{self, *};
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{LogEntry, Request};
use pillars_models::tools::consistency::{KeyValueCall, KeyValueSpec, RegisterCall};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The election timeout and the time between heartbeats, in milliseconds.
const ELECTION: Range<f64> = 100.0..200.0;
const TICK: f64 = 20.0;
/// How often a request is forwarded again.
const RETRIES: usize = 10;
/// The most entries in a message.
const BATCH: usize = 4;
/// The number of applied entries after which a node takes a snapshot.
const SNAPSHOT: usize = 16;

data! {
    enum Record {
        Term { term: u64, voted_for: Option<usize> },
        Entry { index: usize, entry: Entry },
        Snapshot { snapshot: Store },
    }

    enum Role {
        Follower,
        Candidate,
        Leader,
    }

    /// What a leader knows about a node.
    struct Progress {
        next: usize,
        matched: usize,
        round: u64,
    }

    /// A read that waits until a majority has answered a message of its round.
    struct Read {
        origin: usize,
        key: u64,
        round: u64,
    }

    pub struct Raft {
        flaw: Flaw,
        term: u64,
        voted_for: Option<usize>,
        log: Log,
        /// Entries are applied as soon as they are committed, so its index is the commit index.
        store: Store,
        role: Role,
        leader: Option<usize>,
        votes: Vec<usize>,
        progress: Vec<Progress>,
        round: u64,
        reads: BTreeMap<Request, Read>,
        /// The requests that this node appended as a leader, by index, with the nodes that forwarded them.
        waiting: BTreeMap<usize, (usize, Request)>,
        /// The requests of this node's clients, with the retries that are left.
        pending: BTreeMap<Request, (KeyValueCall, usize)>,
    }
}

/// Five nodes with this flaw.
pub fn system(flaw: Flaw) -> System<KeyValueSpec> {
    System::of(5, move |_| Raft::new(flaw)).invariant("at most one leader per term", |nodes| {
        let mut terms = BTreeSet::new();
        nodes.of::<Raft>().filter(|it| it.role == Role::Leader).all(|it| terms.insert(it.term))
    })
}

impl Actor for Raft {
    type Object = KeyValueSpec;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        for record in cx.read::<Record>() {
            match record {
                Record::Term { term, voted_for } => (self.term, self.voted_for) = (term, voted_for),
                Record::Entry { index, entry }
                    if self.flaw == Flaw::ReplayKeepsTruncated && self.log.get(index).is_some() =>
                {
                    self.log.entries[index - self.log.snapshot.index - 1] = entry;
                }
                Record::Entry { index, entry } => self.log.put(index, entry),
                Record::Snapshot { snapshot } => self.log.compact(snapshot),
            }
        }
        self.store = self.log.snapshot.clone();
        cx.set_timer(Election, ELECTION);
        cx.set_timer(Tick, TICK);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        self.pending.insert(request, (call, RETRIES));
        if let Some(leader) = self.leader {
            cx.send(leader, Forward { request, call });
        }
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        if let Some(term) = message.term().filter(|term| *term > self.term) {
            (self.term, self.voted_for) = (term, None);
            self.follow(None);
            self.save_term(cx);
        }
        let counts_old = self.flaw == Flaw::CountsOldAcknowledgements;
        match message {
            Election => self.on_election_timeout(cx),
            Tick => self.on_tick(cx),
            Forward { request, call } if self.role == Role::Leader => {
                self.on_forward(from, request, call, cx);
            }
            Answer { request, reply } if self.pending.contains_key(&request) => {
                self.pending.remove(&request);
                cx.reply(request, reply);
            }
            RequestVote { term, .. } | Append { term, .. } | Snapshot { term, .. }
                if term < self.term =>
            {
                cx.send(from, Outdated { term: self.term });
            }
            RequestVote { last_term, last_index, .. } => {
                self.on_request_vote(from, last_term, last_index, cx);
            }
            Vote { term } if term == self.term && self.role == Role::Candidate => {
                self.on_vote(from, cx);
            }
            Append { prev, entries, commit, round, .. } => {
                self.hear_leader(from, cx);
                self.on_append(from, prev, entries, commit, round, cx);
            }
            Snapshot { term, snapshot, round } => {
                self.hear_leader(from, cx);
                let matched = snapshot.index;
                if matched > self.store.index {
                    self.store = snapshot;
                    self.take_snapshot(cx);
                }
                cx.send(from, Appended { term, matched, round });
            }
            Appended { term, matched, round }
                if (term == self.term || counts_old) && self.role == Role::Leader =>
            {
                self.on_appended(from, matched, cx);
                self.confirm(from, round, cx);
            }
            Rejected { term, next, round } if term == self.term && self.role == Role::Leader => {
                self.progress[from].next = next.min(self.progress[from].next);
                self.replicate_to(from, cx);
                self.confirm(from, round, cx);
            }
            _ => {}
        }
    }

    fn label(&self) -> String {
        format!("{:?}, term {}", self.role, self.term).to_lowercase()
    }

    fn entries(&self) -> Vec<LogEntry> {
        let indexed = self.log.entries.iter().zip(self.log.snapshot.index + 1..);
        indexed
            .map(|(it, index)| LogEntry { term: it.term, is_committed: index <= self.store.index })
            .collect()
    }

    fn compacted(&self) -> usize {
        self.log.snapshot.index
    }
}

impl Raft {
    fn new(flaw: Flaw) -> Self {
        Self {
            flaw,
            term: 0,
            voted_for: None,
            log: Log::default(),
            store: Store::default(),
            role: Role::Follower,
            leader: None,
            votes: vec![],
            progress: vec![],
            round: 0,
            reads: BTreeMap::new(),
            waiting: BTreeMap::new(),
            pending: BTreeMap::new(),
        }
    }

    fn on_tick(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Tick, TICK);
        match self.role {
            Role::Leader => self.replicate(cx),
            Role::Candidate => self.request_votes(cx),
            Role::Follower => {}
        }
        self.pending.retain(|_, (_, retries)| *retries > 0);
        for (&request, (call, retries)) in &mut self.pending {
            *retries -= 1;
            if let Some(leader) = self.leader {
                cx.send(leader, Forward { request, call: *call });
            }
        }
    }

    // The disk.

    fn save_term(&self, cx: &mut Context<Self>) {
        cx.write(Record::Term { term: self.term, voted_for: self.voted_for });
        cx.sync();
    }

    /// Puts an entry into the log and writes it. The caller syncs.
    fn put(&mut self, index: usize, entry: Entry, cx: &mut Context<Self>) {
        cx.write(Record::Entry { index, entry: entry.clone() });
        self.log.put(index, entry);
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.log.compact(self.store.clone());
        let mut records = vec![
            Record::Term { term: self.term, voted_for: self.voted_for },
            Record::Snapshot { snapshot: self.store.clone() },
        ];
        let indexed = self.log.entries.iter().cloned().zip(self.store.index + 1..);
        records.extend(indexed.map(|(entry, index)| Record::Entry { index, entry }));
        let later = if self.flaw == Flaw::SnapshotInPlace { records.split_off(1) } else { vec![] };
        cx.rewrite(records);
        later.into_iter().for_each(|record| cx.write(record));
        cx.sync();
    }

    // Elections.

    fn follow(&mut self, leader: Option<usize>) {
        (self.role, self.leader) = (Role::Follower, leader);
        self.reads.clear();
    }

    fn hear_leader(&mut self, leader: usize, cx: &mut Context<Self>) {
        self.follow(Some(leader));
        if self.flaw == Flaw::FollowingClearsVote {
            self.voted_for = None;
        }
        cx.set_timer(Election, ELECTION);
    }

    fn on_election_timeout(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Election, ELECTION);
        let waits = self.flaw == Flaw::CandidateWaitsForEver && self.role == Role::Candidate;
        if self.role == Role::Leader || waits {
            return;
        }
        (self.term, self.voted_for) = (self.term + 1, Some(cx.node()));
        (self.role, self.leader, self.votes) = (Role::Candidate, None, vec![cx.node()]);
        self.save_term(cx);
        self.request_votes(cx);
    }

    fn request_votes(&self, cx: &mut Context<Self>) {
        let (last_term, last_index) = (self.log.last_term(), self.log.last_index());
        for node in cx.peers().filter(|node| !self.votes.contains(node)) {
            cx.send(node, RequestVote { term: self.term, last_term, last_index });
        }
    }

    fn on_request_vote(&mut self, from: usize, term: u64, index: usize, cx: &mut Context<Self>) {
        let is_up_to_date = match self.flaw {
            Flaw::ComparesLogLengths => index >= self.log.last_index(),
            Flaw::EmptyLogHasTermZero if self.log.entries.is_empty() => {
                (term, index) >= (0, self.log.last_index())
            }
            _ => (term, index) >= (self.log.last_term(), self.log.last_index()),
        };
        if is_up_to_date && self.voted_for.is_none_or(|node| node == from) {
            self.voted_for = Some(from);
            cx.set_timer(Election, ELECTION);
            self.save_term(cx);
            cx.send(from, Vote { term: self.term });
        }
    }

    fn on_vote(&mut self, from: usize, cx: &mut Context<Self>) {
        if !self.votes.contains(&from) || self.flaw == Flaw::CountsDuplicateVotes {
            self.votes.push(from);
        }
        if self.votes.len() >= cx.majority() {
            (self.role, self.leader) = (Role::Leader, Some(cx.node()));
            let next = self.log.last_index() + 1;
            self.progress = vec![Progress { next, matched: 0, round: 0 }; cx.nodes()];
            self.propose(None, cx);
        }
    }

    // The leader.

    fn on_forward(
        &mut self,
        origin: usize,
        request: Request,
        call: KeyValueCall,
        cx: &mut Context<Self>,
    ) {
        if call.call == RegisterCall::Read {
            if !self.reads.contains_key(&request) {
                self.round += 1;
                self.progress[cx.node()].round = self.round;
                self.reads.insert(request, Read { origin, key: call.key, round: self.round });
                self.replicate(cx);
            }
        } else if let Some(&reply) = self.store.sessions.get(&request) {
            cx.send(origin, Answer { request, reply });
        } else if !self.log.contains(request) {
            self.waiting.insert(self.log.last_index() + 1, (origin, request));
            self.propose(Some((request, call)), cx);
        }
    }

    fn propose(&mut self, command: Option<(Request, KeyValueCall)>, cx: &mut Context<Self>) {
        let index = self.log.last_index() + 1;
        self.put(index, Entry { term: self.term, command }, cx);
        if self.flaw != Flaw::LeaderSkipsSync {
            cx.sync();
        }
        self.progress[cx.node()].matched = index;
        self.replicate(cx);
    }

    fn replicate(&mut self, cx: &mut Context<Self>) {
        let me = cx.node();
        for node in cx.peers().filter(|node| *node != me) {
            self.replicate_to(node, cx);
        }
    }

    /// Sends the next batch or the snapshot, and assumes that it arrives.
    fn replicate_to(&mut self, node: usize, cx: &mut Context<Self>) {
        let (term, round, next) = (self.term, self.round, self.progress[node].next);
        let Some(prev_term) = self.log.term_at(next - 1) else {
            self.progress[node].next = self.log.snapshot.index + 1;
            return cx.send(node, Snapshot { term, snapshot: self.log.snapshot.clone(), round });
        };
        let entries: Vec<Entry> =
            (next..next + BATCH).map_while(|index| self.log.get(index).cloned()).collect();
        self.progress[node].next += entries.len();
        let (prev, commit) = ((next - 1, prev_term), self.store.index);
        cx.send(node, Append { term, prev, entries, commit, round });
    }

    fn on_appended(&mut self, from: usize, matched: usize, cx: &mut Context<Self>) {
        let last = self.log.last_index();
        let matched = if self.flaw == Flaw::MatchesWholeLog { last } else { matched };
        self.progress[from].matched = self.progress[from].matched.max(matched);
        let mut all: Vec<usize> = self.progress.iter().map(|it| it.matched).collect();
        all.sort_unstable();
        let count = |index: &usize| all.iter().filter(|it| *it == index).count();
        let stored = match self.flaw {
            Flaw::CommitsMode => all.iter().copied().max_by_key(count).unwrap(),
            _ => all[all.len() - cx.majority()],
        };
        if self.log.term_at(stored) == Some(self.term) {
            self.commit(stored, cx);
        }
        if self.progress[from].next <= last {
            self.replicate_to(from, cx);
        }
    }

    /// Notes that a node still followed in this round, and answers the reads that a majority has confirmed.
    fn confirm(&mut self, from: usize, round: u64, cx: &mut Context<Self>) {
        self.progress[from].round = self.progress[from].round.max(round);
        // Until an entry of its own term is committed, a leader does not know how much is committed.
        if self.store.term != self.term && self.flaw != Flaw::ReadsBeforeFirstCommit {
            return;
        }
        let mut rounds: Vec<u64> = self.progress.iter().map(|it| it.round).collect();
        rounds.sort_unstable();
        let confirmed = rounds[rounds.len() - cx.majority()];
        self.reads.retain(|&request, read| {
            if read.round <= confirmed {
                cx.send(read.origin, Answer { request, reply: self.store.read(read.key) });
            }
            read.round > confirmed
        });
    }

    // The follower.

    fn on_append(
        &mut self,
        from: usize,
        (prev_index, prev_term): (usize, u64),
        entries: Vec<Entry>,
        commit: usize,
        round: u64,
        cx: &mut Context<Self>,
    ) {
        let (term, matched) = (self.term, prev_index + entries.len());
        let agrees = |log: &Log, index: usize, term: u64| {
            index <= log.snapshot.index || log.term_at(index) == Some(term)
        };
        if !agrees(&self.log, prev_index, prev_term) {
            if self.flaw == Flaw::HeartbeatSkipsLogCheck && entries.is_empty() {
                return cx.send(from, Appended { term, matched, round });
            }
            return cx.send(from, Rejected { term, next: self.log.back_off(prev_index), round });
        }
        let mut has_written = false;
        for (entry, index) in entries.into_iter().zip(prev_index + 1..) {
            if !agrees(&self.log, index, entry.term) {
                self.put(index, entry, cx);
                has_written = true;
            }
        }
        let is_hasty = self.flaw == Flaw::AcknowledgesBeforeSync;
        if has_written && !is_hasty {
            cx.sync();
        }
        cx.send(from, Appended { term, matched, round });
        if has_written && is_hasty {
            cx.sync();
        }
        let limit = if self.flaw == Flaw::CommitsBeyondBatch { commit } else { matched };
        self.commit(commit.min(limit), cx);
    }

    /// Applies the entries up to this index, and answers the requests that waited for them.
    fn commit(&mut self, index: usize, cx: &mut Context<Self>) {
        while self.store.index < index
            && let Some(entry) = self.log.get(self.store.index + 1)
        {
            let applied = self.store.apply(entry);
            if let Some((origin, request)) = self.waiting.remove(&self.store.index)
                && let Some((applied, reply)) = applied
                && (applied == request || self.flaw == Flaw::AnswersByIndex)
            {
                cx.send(origin, Answer { request, reply });
            }
        }
        if self.store.index >= self.log.snapshot.index + SNAPSHOT {
            self.take_snapshot(cx);
        }
    }
}
