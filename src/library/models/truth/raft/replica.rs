//! A Raft replica: its state on disk and in memory, and how it reacts to calls, messages and
//! timers.

use super::clients::Open;
use super::log::{ClientCommand, CommandId, Entry, Log};
use super::members::{Members, Nodes};
use super::message::RaftMessage;
use super::properties;
use super::replication::Peer;
use super::settings::Settings;
use super::store::{Snapshot, Store};
use pillars_tools::cluster::{
    LogEntry, Outbox, Property, Replica, Request, Setting, compiled_here,
};
use pillars_tools::consistency::{KeyValueCall, KeyValueSpec};
use pillars_tools::encoded;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A replica of a key-value store that is kept consistent by Raft (Ongaro and Ousterhout, 2014).
/// Use it with a `Scenario`.
///
/// A majority elects a leader for each term. The leader appends the clients' commands to its log,
/// and an entry that a majority has stored is committed and executed.
///
/// By default the election timeout is 150 to 300 ms, heartbeats are sent every 50 ms, reads go
/// through the log, all nodes are members, and the log is never compacted. A leader that hears from
/// no majority steps down.
///
/// A node that is not the leader forwards its clients' commands. It repeats a command that has no
/// response after one heartbeat, and then backs off: it waits for a quarter of the command's age, up to
/// 16 heartbeats. It gives up when the client does. Commands that are repeated together share one
/// message, and each is executed once.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_tools::actor::System;
/// # use pillars_tools::cluster::Scenario;
/// # use pillars_truth::raft::Raft;
/// // Node 0 is down for 400 ms, and the other two carry on.
/// let crash = Scenario::nodes(3).crash(0, 300.0..700.0);
/// let runs = System::of(3, Raft::new).simulate(&crash, Trials::runs(10));
/// assert_eq!((runs.safe().mean, runs.linearizable().mean), (1.0, 1.0));
/// ```
#[derive(Clone, Debug)]
pub struct Raft {
    pub(super) settings: Settings,
    pub(super) node: usize,
    // On disk.
    pub(super) term: u64,
    pub(super) vote: Option<usize>,
    pub(super) log: Log,
    pub(super) snapshot: Option<Arc<Snapshot>>,
    // In memory.
    pub(super) role: Role,
    pub(super) leader: Option<usize>,
    /// The time at which the node last heard from a leader. All times here are on the node's own clock.
    pub(super) heard: f64,
    /// The election deadline, which each message from a leader postpones, and the time at which the election timer
    /// fires next.
    pub(super) deadline: f64,
    pub(super) rings: f64,
    /// The nodes that have voted for it.
    pub(super) votes: Nodes,
    pub(super) commit: u64,
    pub(super) store: Store,
    // Only for a leader.
    pub(super) elected: f64,
    pub(super) peers: Vec<Peer>,
    /// Commands that are in its log or wait to be read, and will be answered.
    pub(super) under_way: BTreeSet<CommandId>,
    /// Reads that wait until the leader is sure that it still leads, with the times of their
    /// arrival.
    pub(super) reads: Vec<(f64, ClientCommand)>,
    // For this node's clients.
    pub(super) session: u64,
    pub(super) serial: u64,
    pub(super) open: BTreeMap<u64, Open>,
    pub(super) retries: bool,
}

/// The role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Follower,
    /// Asks whether it would be elected.
    PreCandidate,
    Candidate,
    Leader,
}

encoded! {
    struct Raft {
        settings, node, term, vote, log, snapshot, role, leader, heard, deadline, rings, votes,
        commit, store, elected, peers, under_way, reads, session, serial, open, retries
    }
}
encoded! { enum Role { Follower, PreCandidate, Candidate, Leader } }

/// Names of timers. The name of a heartbeat timer is its term plus `HEARTBEATS`.
const ELECTION: u64 = 0;
const RETRY: u64 = 1;
pub(super) const HEARTBEATS: u64 = 2;

impl Raft {
    /// Creates the replica for a node, with the default settings.
    pub fn new(_node: usize) -> Self {
        Self {
            settings: Settings::default(),
            node: 0,
            term: 0,
            vote: None,
            log: Log::new(Nodes::default()),
            snapshot: None,
            role: Role::Follower,
            leader: None,
            heard: f64::NEG_INFINITY,
            deadline: f64::INFINITY,
            rings: f64::INFINITY,
            votes: Nodes::default(),
            commit: 0,
            store: Store::default(),
            elected: f64::NEG_INFINITY,
            peers: vec![],
            under_way: BTreeSet::new(),
            reads: vec![],
            session: 0,
            serial: 0,
            open: BTreeMap::new(),
            retries: false,
        }
    }

    /// Returns the latest term that this replica knows of.
    pub const fn term(&self) -> u64 {
        self.term
    }

    /// Returns whether this replica believes that it is the leader.
    pub fn is_leader(&self) -> bool {
        self.role == Role::Leader
    }

    /// Returns an entry of the log. The index counts from 1. The result is `None` if there is no
    /// such entry, or a snapshot has replaced it.
    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.log.entry(index)
    }

    /// Returns the index of the last entry of the log, or 0 if the log is empty.
    pub fn last_index(&self) -> u64 {
        self.log.last().0
    }

    /// Returns the index of the last entry that this replica knows to be committed.
    pub const fn committed(&self) -> u64 {
        self.commit
    }

    /// Returns the index of the last entry that this replica has executed.
    pub const fn applied(&self) -> u64 {
        self.store.applied
    }

    /// Returns the current members of the cluster: the latest configuration in the log, committed
    /// or not.
    pub fn members(&self) -> Members {
        self.log.members().1
    }

    /// Initialises the memory after a start or a crash.
    fn begin(&mut self, out: &mut Outbox<Self>) {
        self.rings = f64::INFINITY;
        self.session = out.random().bits();
        self.reset_election_timeout(out);
    }

    /// Forgets everything that is not on disk.
    fn forget(&mut self) {
        (self.role, self.leader) = (Role::Follower, None);
        self.store = self.snapshot.as_ref().map_or_else(Store::default, |it| it.store.clone());
        self.commit = self.store.applied;
        self.peers.clear();
        self.under_way.clear();
        self.reads.clear();
        self.open.clear();
        (self.serial, self.retries) = (0, false);
        if self.settings.broken.forgets_votes {
            (self.term, self.vote) = (self.log.last().1, None);
        }
    }

    /// Makes a new snapshot if enough entries have been executed since the last one.
    ///
    /// The entries since the previous snapshot are kept for replicas that are slightly behind;
    /// earlier ones are deleted. This does not happen in the step that executes the entries,
    /// because properties look at them afterwards.
    fn compact(&mut self) {
        let Some(every) = self.settings.snapshot_every else { return };
        let last = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.index);
        let index = self.store.applied;
        if index < last + every {
            return;
        }
        let Some(term) = self.log.term(index) else { return };
        let (members, store) = (self.log.members_at(index), self.store.clone());
        self.snapshot = Some(Arc::new(Snapshot { index, term, members, store }));
        self.log.compact(last);
    }
}

impl Replica for Raft {
    type Object = KeyValueSpec;
    type Message = RaftMessage;

    compiled_here!();

    fn check(&self, setting: Setting) {
        self.settings.check(setting);
    }

    fn start(&mut self, out: &mut Outbox<Self>) {
        self.node = out.node();
        self.log = Log::new(self.settings.voters.unwrap_or(Nodes::below(out.nodes())));
        self.begin(out);
        if self.settings.first_leader == Some(self.node) {
            self.become_candidate(out);
        }
    }

    fn restart(&mut self, out: &mut Outbox<Self>) {
        self.forget();
        // The node may have promised a leader not to vote for others, and has forgotten when.
        self.heard = out.now();
        self.begin(out);
    }

    fn call(&mut self, request: Request, call: KeyValueCall, out: &mut Outbox<Self>) {
        self.compact();
        self.handle_client_request(request, call, out);
    }

    fn message(&mut self, from: usize, message: RaftMessage, out: &mut Outbox<Self>) {
        use RaftMessage as M;
        self.compact();
        match message {
            M::RequestVote { term, last_index, last_term, is_pre } => {
                self.handle_request_vote(from, term, (last_term, last_index), is_pre, out);
            }
            M::Vote { term, is_granted, is_pre } => {
                self.handle_vote(from, term, is_granted, is_pre, out);
            }
            M::Append { term, sent, previous_index, previous_term, entries, commit } => {
                let previous = (previous_index, previous_term);
                if self.accept_leader(from, term, sent, out) {
                    self.handle_append_entries(from, sent, previous, &entries, commit, out);
                }
            }
            M::InstallSnapshot { term, sent, snapshot } => {
                if self.accept_leader(from, term, sent, out) {
                    self.handle_install_snapshot(from, sent, snapshot, out);
                }
            }
            M::Appended { term, sent, matched } => {
                if self.is_leader_in(term, out) {
                    self.handle_append_success(from, sent, matched, out);
                }
            }
            M::Conflict { term, sent, previous_index, other_term, index } => {
                if self.is_leader_in(term, out) {
                    self.handle_append_failure(
                        from,
                        sent,
                        previous_index,
                        (other_term, index),
                        out,
                    );
                }
            }
            M::Forward(commands) => self.handle_commands(from, commands, out),
            M::Reply(replies) => self.handle_replies(replies, out),
        }
    }

    fn timer(&mut self, name: u64, out: &mut Outbox<Self>) {
        self.compact();
        match name {
            ELECTION => self.handle_election_timeout(out),
            RETRY => self.retry_requests(out),
            _ if self.is_leader() && name == HEARTBEATS + self.term => self.send_heartbeats(out),
            _ => {}
        }
    }

    fn properties(nodes: usize) -> Vec<Box<dyn Property<Self>>> {
        properties::all(nodes)
    }

    fn label(&self) -> String {
        let role = match self.role {
            Role::Follower => "follower",
            Role::PreCandidate => "asks around",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        };
        format!("{role}, term {}", self.term)
    }

    fn entries(&self) -> Vec<LogEntry> {
        let indices = self.log.base().0 + 1..=self.log.last().0;
        let entry = |index| {
            let term = self.log.term(index)?;
            Some(LogEntry { term, is_committed: index <= self.commit })
        };
        indices.filter_map(entry).collect()
    }

    fn compacted(&self) -> usize {
        self.log.base().0 as usize
    }
}

impl Raft {
    pub(super) fn set_election_timer(&mut self, out: &mut Outbox<Self>) {
        // If a timer is already due before the deadline, that timer sets the next one when it fires.
        if self.deadline < self.rings {
            self.rings = self.deadline;
            out.set_timer((self.deadline - out.now()).max(0.0), ELECTION);
        }
    }

    pub(super) fn set_retry_timer(&mut self, out: &mut Outbox<Self>) {
        if !self.retries {
            self.retries = true;
            out.set_timer(self.settings.heartbeat, RETRY);
        }
    }
}
