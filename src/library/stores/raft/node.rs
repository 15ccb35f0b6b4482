//! A Raft replica: its state on disk and in memory, and how it reacts to calls, messages and
//! timers.

use super::clients::Open;
use super::disk::Written;
use super::log::{ClientCommand, CommandId, Entry, Log};
use super::members::{Members, Nodes};
use super::message::RaftMessage;
use super::properties;
use super::replication::Peer;
use super::settings::Settings;
use super::store::{Snapshot, Store};
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context, Property};
use pillars_protocol::tools::cluster::{LogEntry, Request, Setting};
use pillars_protocol::tools::consistency::{KeyValueCall, KeyValueSpec};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// A replica of a key-value store that is kept consistent by Raft (Ongaro and Ousterhout, 2014).
///
/// A majority elects a leader for each term. The leader appends the clients' commands to its log,
/// and an entry that a majority has stored is committed and executed.
///
/// By default the election timeout is 150 to 300 ms, heartbeats are sent every 50 ms, reads go
/// through the log, all nodes are members, and the log is never compacted. A leader that hears from
/// no majority steps down. The nodes have stable storage, unless you choose [`Raft::on_disk`]. They read a clock
/// only for leases and for planned changes of the members.
///
/// A node that is not the leader forwards its clients' commands. It repeats a command that has no
/// response after one heartbeat, and then backs off: it waits for a quarter of the command's age, up to
/// 16 heartbeats. It gives up when the client does. Commands that are repeated together share one
/// message, and each is executed once.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_protocol::tools::cluster::Scenario;
/// # use pillars_stores::raft::Raft;
/// // Node 0 is down for 400 ms, and the other two carry on.
/// let crash = Scenario::nodes(3).crash(0, 300.0..700.0);
/// let runs = System::of(3, Raft::new).simulate(&crash, Trials::runs(10));
/// assert_eq!((runs.safe().mean, runs.linearizable().mean), (1.0, 1.0));
/// ```
#[derive(Clone, Debug)]
pub struct Raft {
    pub(super) settings: Settings,
    pub(super) node: usize,
    // What survives a crash.
    pub(super) term: u64,
    pub(super) vote: Option<usize>,
    pub(super) log: Log,
    pub(super) snapshot: Option<Arc<Snapshot>>,
    // In memory.
    pub(super) role: Role,
    pub(super) leader: Option<usize>,
    pub(super) written: Written,
    /// Whether the node has heard from a leader within the shortest election timeout, if its vote depends on that.
    pub(super) hears_leader: bool,
    /// The nodes that have voted for it.
    pub(super) votes: Nodes,
    pub(super) commit: u64,
    pub(super) store: Store,
    // Only for a leader.
    pub(super) round: u64,
    /// For a lease: the latest rounds, each with the time at which it began on the node's clock.
    pub(super) round_times: VecDeque<(u64, f64)>,
    pub(super) peers: Vec<Peer>,
    /// Commands that are in its log or wait to be read, and will be answered.
    pub(super) under_way: BTreeSet<CommandId>,
    /// Reads that wait until the leader is sure that it still leads, each with the round that a
    /// majority must answer first.
    pub(super) reads: Vec<(u64, ClientCommand)>,
    // For this node's clients.
    /// The session is named after the first request since the node's start.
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
        settings, node, term, vote, log, snapshot, role, leader, written, hears_leader, votes,
        commit, store, round, round_times, peers, under_way, reads, session, serial, open, retries
    }
}
encoded! { enum Role { Follower, PreCandidate, Candidate, Leader } }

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
            written: Written::default(),
            hears_leader: false,
            votes: Nodes::default(),
            commit: 0,
            store: Store::default(),
            round: 0,
            round_times: VecDeque::new(),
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

    /// Forgets everything that does not survive a crash, and rebuilds the store from the snapshot.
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

impl Actor for Raft {
    type Object = KeyValueSpec;
    type Message = RaftMessage;

    fn has_stable_storage(&self) -> bool {
        !self.settings.has_disk
    }

    fn check_setting(&self, setting: Setting) {
        self.settings.check(setting);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.node = cx.node();
        self.log = Log::new(self.settings.voters.unwrap_or(Nodes::below(cx.nodes())));
        if self.recover(cx) {
            return self.on_restart(cx);
        }
        self.reset_election_timeout(cx);
        if self.settings.first_leader == Some(self.node) {
            self.become_candidate(cx);
        }
        self.flush(cx);
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        self.forget();
        // The node may have promised a leader not to vote for others, and has forgotten when.
        self.hear_leader(cx);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        self.compact();
        self.handle_client_request(request, call, cx);
        self.flush(cx);
    }

    fn on_message(&mut self, from: usize, message: RaftMessage, cx: &mut Context<Self>) {
        use RaftMessage as M;
        self.compact();
        match message {
            M::RequestVote { term, last_index, last_term, is_pre } => {
                self.handle_request_vote(from, term, (last_term, last_index), is_pre, cx);
            }
            M::Vote { term, is_granted, is_pre } => {
                self.handle_vote(from, term, is_granted, is_pre, cx);
            }
            M::Append { term, round, previous_index, previous_term, entries, commit } => {
                let previous = (previous_index, previous_term);
                if self.accept_leader(from, term, cx) {
                    self.handle_append_entries(from, round, previous, &entries, commit, cx);
                }
            }
            M::InstallSnapshot { term, round, snapshot } => {
                if self.accept_leader(from, term, cx) {
                    self.handle_install_snapshot(from, round, snapshot, cx);
                }
            }
            M::Appended { term, round, matched } => {
                if self.is_leader_in(term, cx) {
                    self.handle_append_success(from, round, matched, cx);
                }
            }
            M::Conflict { term, round, previous_index, other_term, index } => {
                if self.is_leader_in(term, cx) {
                    let other = (other_term, index);
                    self.handle_append_failure(from, round, previous_index, other, cx);
                }
            }
            M::Forward(commands) => self.handle_commands(from, commands, cx),
            M::Reply(replies) => self.handle_replies(replies, cx),
            M::ElectionTimeout => self.handle_election_timeout(cx),
            M::Heartbeat => self.send_heartbeats(cx),
            M::Silence => self.hears_leader = false,
            M::Retry => self.retry_requests(cx),
            M::Synced { term, index } => self.handle_synced(term, index, cx),
        }
        self.flush(cx);
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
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
