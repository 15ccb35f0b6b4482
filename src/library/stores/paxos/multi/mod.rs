//! Multi-Paxos: a log of decisions under one leader (Lamport, 2001, section 3; Van Renesse and
//! Altinbuken, 2015), which implements a key-value store.

mod replication;
mod retransmission;

use super::command::{Command, ReplicatedLog, Store};
use super::flaw::PaxosFlaw;
use super::multi_message::MultiPaxosMessage::{
    self, Accept, Accepted, Chosen, ElectionTimeout, Fetch, Forward, Heartbeat, Prepare, Promise,
    Refused, Tick,
};
use super::single::Ballot;
use super::slot_agreement::SlotAgreement;
use super::slot_validity::SlotValidity;
use crate::retransmission::Retransmission;
use pillars_core::checks::positive;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context, Property};
use pillars_protocol::tools::cluster::{Request, Setting};
use pillars_protocol::tools::consistency::{KeyValueCall, KeyValueSpec};
use retransmission::{RoundTrips, Unanswered};
use std::collections::{BTreeMap, BTreeSet};

/// A replica of a key-value store that orders all commands, reads included, in a log by
/// Multi-Paxos.
///
/// The leader runs phase 1 once for all slots, and then only phase 2 for each command.
///
/// By default a quorum is a majority, the leader sends a heartbeat every 20 ms, and a replica that
/// has not received one for 100 to 200 ms stands for election. Node 0 does so at the beginning.
///
/// A message is sent again only when it is overdue: after about five times the shortest of the recent
/// round trips, but no sooner than after one heartbeat. The replica then backs off: it waits for a quarter of
/// the message's age, up to 16 heartbeats. A replica stops forwarding a call when its client has given up.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_protocol::tools::cluster::Scenario;
/// # use pillars_stores::paxos::MultiPaxos;
/// // The other replicas elect a new leader while node 0 is down.
/// let crash = Scenario::nodes(3).crash(0, 300.0..700.0);
/// let runs = System::of(3, MultiPaxos::new).simulate(&crash, Trials::runs(10));
/// assert_eq!(runs.linearizable().mean, 1.0);
/// ```
#[derive(Clone, Debug)]
pub struct MultiPaxos {
    flaw: Option<PaxosFlaw>,
    quorums: Option<(usize, usize)>,
    heartbeat: f64,
    timeout: f64,
    /// The acceptor's promise to refuse ballots below this one. This field and those up to `asked`
    /// are on disk.
    promised: Ballot,
    accepted: BTreeMap<u64, (Ballot, Command)>,
    chosen: BTreeMap<u64, Command>,
    store: Store,
    round: u64,
    /// The calls of this node's clients, with the numbers of their requests.
    asked: Vec<(usize, KeyValueCall)>,
    waiting: BTreeMap<usize, WaitingCall>,
    /// How long this node's proposals have waited for a quorum, and its forwarded calls for their replies.
    proposal_times: RoundTrips,
    forwarding_times: RoundTrips,
    /// The number of slots up to the last one that this node knows to be decided.
    decided: u64,
    /// The same number at a tick at which this node had not executed all of these slots, and when to ask for them.
    missing: Option<(u64, Retransmission)>,
    role: Role,
    leader: Option<usize>,
}

/// A client's call that has not been answered. It is repeated from when it is forwarded to another node until it is decided.
#[derive(Clone, Debug)]
struct WaitingCall {
    request: Request,
    call: KeyValueCall,
    forwarded: Option<Unanswered>,
}

#[derive(Clone, Debug)]
enum Role {
    Follower,
    Candidate { ballot: Ballot, promises: Vec<usize>, highest: BTreeMap<u64, (Ballot, Command)> },
    Leader(Leadership),
}

#[derive(Clone, Debug)]
struct Leadership {
    ballot: Ballot,
    /// The first free slot.
    next: u64,
    /// The slots that are not decided yet.
    open: BTreeMap<u64, Proposal>,
    /// The calls that are in the log already.
    proposed: BTreeSet<(usize, usize)>,
}

#[derive(Clone, Debug)]
struct Proposal {
    command: Command,
    /// The replicas that have accepted the command.
    votes: Vec<usize>,
    unanswered: Unanswered,
}

encoded! {
    struct MultiPaxos {
        flaw, quorums, heartbeat, timeout, promised, accepted, chosen, store, round, asked,
        waiting, proposal_times, forwarding_times, decided, missing, role, leader
    }
}
encoded! { struct WaitingCall { request, call, forwarded } }
encoded! { enum Role { Follower, Candidate { ballot, promises, highest }, Leader(Leadership) } }
encoded! { struct Proposal { command, votes, unanswered } }
encoded! { struct Leadership { ballot, next, open, proposed } }

impl MultiPaxos {
    /// Creates the replica for a node, with majorities as quorums.
    pub fn new(_node: usize) -> Self {
        Self {
            flaw: None,
            quorums: None,
            heartbeat: 20.0,
            timeout: 100.0,
            promised: (0, 0),
            accepted: BTreeMap::new(),
            chosen: BTreeMap::new(),
            store: Store::default(),
            round: 0,
            asked: vec![],
            waiting: BTreeMap::new(),
            proposal_times: RoundTrips::default(),
            forwarding_times: RoundTrips::default(),
            decided: 0,
            missing: None,
            role: Role::Follower,
            leader: None,
        }
    }

    /// Sets the time between the leader's heartbeats (default: 20 ms) and the election timeout
    /// (default: 100 ms), both in milliseconds.
    ///
    /// A replica that has not received a heartbeat stands for election after a random time between
    /// `timeout` and `2 * timeout`.
    ///
    /// # Panics
    /// If one of them is not a positive number.
    #[track_caller]
    pub fn timing(self, heartbeat: f64, timeout: f64) -> Self {
        const PLACE: &str = "MultiPaxos::timing";
        let heartbeat = positive(PLACE, "time between heartbeats", heartbeat);
        Self { heartbeat, timeout: positive(PLACE, "election timeout", timeout), ..self }
    }

    /// Sets the sizes of the quorums, as in Flexible Paxos (Howard, Malkhi and Spiegelman, 2016):
    /// `first` replicas elect a leader, and `second` replicas commit a command.
    ///
    /// Every quorum of one phase must intersect every quorum of the other, so `first + second` must
    /// be greater than the number of nodes. This is not checked, so that you can see what happens
    /// otherwise.
    ///
    /// # Panics
    /// If one of them is 0. If one is larger than the number of nodes, the simulation panics.
    #[track_caller]
    pub fn quorums(self, first: usize, second: usize) -> Self {
        assert!(
            first >= 1 && second >= 1,
            "MultiPaxos::quorums: a quorum must have at least 1 replica, but the sizes are {first} \
             and {second}"
        );
        Self { quorums: Some((first, second)), ..self }
    }

    /// Adds a bug to the implementation, which breaks agreement in some runs.
    pub fn flaw(self, flaw: PaxosFlaw) -> Self {
        Self { flaw: Some(flaw), ..self }
    }

    fn quorum_sizes(&self, nodes: usize) -> (usize, usize) {
        self.quorums.unwrap_or((nodes / 2 + 1, nodes / 2 + 1))
    }

    /// Delivers a message, without delay if it is to this node itself.
    fn send(&mut self, to: usize, message: MultiPaxosMessage, cx: &mut Context<Self>) {
        match to == cx.node() {
            true => self.on_message(to, message, cx),
            false => cx.send(to, message),
        }
    }

    fn send_to_all(&mut self, message: MultiPaxosMessage, cx: &mut Context<Self>) {
        cx.broadcast(message.clone());
        self.on_message(cx.node(), message, cx);
    }

    fn reset_election_timer(&self, cx: &mut Context<Self>) {
        cx.set_timer(ElectionTimeout, self.timeout..2.0 * self.timeout);
    }

    /// Stands for election with a ballot that is higher than any that it has seen.
    fn start_phase_1(&mut self, cx: &mut Context<Self>) {
        self.reset_election_timer(cx);
        self.round = self.round.max(self.promised.0) + 1;
        let ballot = (self.round, cx.node());
        self.leader = None;
        self.role = Role::Candidate { ballot, promises: vec![], highest: BTreeMap::new() };
        self.send_to_all(Prepare { ballot, from: self.store.applied() }, cx);
    }

    /// Steps down if this ballot preempts its own, by being higher.
    fn step_down_if_preempted(&mut self, to: Ballot) {
        self.round = self.round.max(to.0);
        let own = match &self.role {
            Role::Follower => return,
            Role::Candidate { ballot, .. } | Role::Leader(Leadership { ballot, .. }) => *ballot,
        };
        if own < to {
            (self.role, self.leader) = (Role::Follower, None);
        }
    }

    /// Counts a promise, which ends phase 1 if it completes a quorum.
    fn on_promise(
        &mut self,
        from: usize,
        of: Ballot,
        accepted: Vec<(u64, Ballot, Command)>,
        cx: &mut Context<Self>,
    ) {
        let (quorum, _) = self.quorum_sizes(cx.nodes());
        let flaw = self.flaw;
        let Role::Candidate { ballot, promises, highest } = &mut self.role else { return };
        let is_known = flaw != Some(PaxosFlaw::CountsTwice) && promises.contains(&from);
        if *ballot != of || is_known {
            return;
        }
        promises.push(from);

        // Of all commands that were accepted in a slot, only the one with the highest ballot can have been chosen.
        for (slot, at, command) in accepted {
            let held = highest.entry(slot).or_insert((at, command));
            if at > held.0 || flaw == Some(PaxosFlaw::TakesAnyAccepted) {
                *held = (at, command);
            }
        }

        if promises.len() >= quorum {
            let highest = std::mem::take(highest);
            self.become_leader(of, &highest, cx);
        }
    }

    /// Begins to lead: proposes again every command that may be decided, and fills the gaps with
    /// no-ops.
    fn become_leader(
        &mut self,
        ballot: Ballot,
        highest: &BTreeMap<u64, (Ballot, Command)>,
        cx: &mut Context<Self>,
    ) {
        // New commands get the slots after all that are in use.
        let last = |slot: Option<&u64>| slot.map_or(0, |slot| slot + 1);
        let end = last(highest.keys().next_back()).max(last(self.chosen.keys().next_back()));
        let id = |command: &Command| match *command {
            Command::Call { node, number, .. } => Some((node, number)),
            Command::Nothing => None,
        };
        let proposed = self.chosen.values().filter_map(id).collect();

        let open = BTreeMap::new();
        self.role = Role::Leader(Leadership { ballot, next: end, open, proposed });
        self.leader = Some(cx.node());
        self.send_to_all(Heartbeat { ballot, applied: self.store.applied() }, cx);

        // A gap would keep all later slots from being executed.
        let mut slots = vec![];
        for slot in (self.store.applied()..end).filter(|it| !self.chosen.contains_key(it)) {
            let highest =
                highest.get(&slot).filter(|_| self.flaw != Some(PaxosFlaw::IgnoresAccepted));
            slots.push((slot, highest.map_or(Command::Nothing, |(_, command)| *command)));
        }
        self.propose(slots, cx);
        self.forward_all(cx);
    }

    /// Recognises the sender of a ballot as the leader.
    fn follow(&mut self, from: usize, ballot: Ballot, cx: &mut Context<Self>) {
        self.promised = ballot;
        self.step_down_if_preempted(ballot);
        if from != cx.node() {
            self.reset_election_timer(cx);
        }
        if self.leader != Some(from) {
            self.leader = Some(from);
            self.forward_all(cx);
        }
    }
}

impl Actor for MultiPaxos {
    type Object = KeyValueSpec;
    type Message = MultiPaxosMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn check_setting(&self, setting: Setting) {
        let (first, second) = self.quorum_sizes(setting.nodes);
        setting.has_quorums("MultiPaxos::quorums", first.max(second));
        let longest = 2.0 * self.timeout;
        setting.allows("MultiPaxos::timing", "longest election timeout", longest);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Tick, self.heartbeat);
        match cx.node() {
            0 => self.start_phase_1(cx),
            _ => self.reset_election_timer(cx),
        }
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        let number = request.number();
        self.asked.push((number, call));
        self.waiting.insert(number, WaitingCall { request, call, forwarded: None });
        self.forward(&[number], cx);
    }

    fn on_message(&mut self, from: usize, message: MultiPaxosMessage, cx: &mut Context<Self>) {
        match message {
            // The acceptor.
            Prepare { ballot, .. } | Accept { ballot, .. } | Heartbeat { ballot, .. }
                if ballot < self.promised =>
            {
                self.send(from, Refused { promised: self.promised }, cx);
            }
            Prepare { ballot, from: first } => {
                self.promised = ballot;
                self.step_down_if_preempted(ballot);
                if from != cx.node() {
                    self.reset_election_timer(cx);
                }
                let slots = self.accepted.range(first..);
                let accepted = slots.map(|(slot, (at, command))| (*slot, *at, *command)).collect();
                self.send(from, Promise { ballot, accepted }, cx);
            }
            Accept { ballot, slots } => {
                self.follow(from, ballot, cx);
                for &(slot, command) in &slots {
                    self.accepted.insert(slot, (ballot, command));
                }
                let slots = slots.into_iter().map(|(slot, _)| slot).collect();
                self.send(from, Accepted { ballot, slots }, cx);
            }
            Heartbeat { ballot, applied } => {
                self.follow(from, ballot, cx);
                self.decided = self.decided.max(applied);
            }

            // The proposer.
            Promise { ballot, accepted } => self.on_promise(from, ballot, accepted, cx),
            Accepted { ballot, slots } => self.on_accepted(from, ballot, &slots, cx),
            Refused { promised } => {
                self.step_down_if_preempted(promised);
                if matches!(self.role, Role::Follower) {
                    self.reset_election_timer(cx);
                }
            }
            Forward { commands } => self.on_forward(commands, cx),

            // The learner.
            Chosen { slots } => self.learn(slots, cx),
            Fetch { from: first } => self.on_fetch(from, first, cx),

            // The timers.
            ElectionTimeout if matches!(self.role, Role::Leader(_)) => {}
            ElectionTimeout => self.start_phase_1(cx),
            Tick => {
                cx.set_timer(Tick, self.heartbeat);
                if let Role::Leader(Leadership { ballot, .. }) = self.role {
                    cx.broadcast(Heartbeat { ballot, applied: self.store.applied() });
                }
                self.resend_overdue(cx);
            }
        }
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        // Only the acceptor's state and the log are on disk.
        (self.role, self.leader) = (Role::Follower, None);
        self.waiting.clear();
        (self.proposal_times, self.forwarding_times) = Default::default();
        (self.decided, self.missing) = (0, None);

        match self.flaw {
            Some(PaxosFlaw::ForgetsPromises) => self.promised = (0, 0),
            Some(PaxosFlaw::ForgetsAccepted) => {
                self.promised = (0, 0);
                self.accepted.clear();
            }
            _ => {}
        }

        cx.set_timer(Tick, self.heartbeat);
        self.reset_election_timer(cx);
    }

    fn properties() -> Vec<Property<Self>> {
        vec![SlotAgreement::property(), SlotValidity::property()]
    }

    /// Returns "leader 2.1" or "candidate 3.0" for a space-time diagram, and nothing for a
    /// follower.
    fn label(&self) -> String {
        match &self.role {
            Role::Follower => String::new(),
            Role::Candidate { ballot: (round, node), .. } => format!("candidate {round}.{node}"),
            Role::Leader(Leadership { ballot: (round, node), .. }) => {
                format!("leader {round}.{node}")
            }
        }
    }
}

impl ReplicatedLog for MultiPaxos {
    fn log(&self) -> &BTreeMap<u64, Command> {
        &self.chosen
    }

    fn applied(&self) -> u64 {
        self.store.applied()
    }

    fn asked(&self) -> &[(usize, KeyValueCall)] {
        &self.asked
    }
}
