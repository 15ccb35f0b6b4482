//! Practical Byzantine fault tolerance (Castro and Liskov, 1999): a replicated store that works
//! even if some replicas lie.

mod client;
mod message;
mod settings;
mod slots;
mod views;

pub use message::{Baggage, Certificate, PbftMessage};

use crate::paxos::{Command, ReplicatedLog, SlotAgreement, SlotValidity, Store};
use crate::retransmission::Retransmission;
use PbftMessage::{Commit, Committed, Lacks, NewView, PrePrepare, Prepare, Reply, ViewChange};
use client::Pending;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context, Property};
use pillars_protocol::tools::cluster::{Request, Setting};
use pillars_protocol::tools::consistency::{KeyValueCall, KeyValueSpec, RegisterReply};
use slots::Slot;
use std::collections::{BTreeMap, BTreeSet};

/// How a faulty replica of [`Pbft`] deviates from the protocol.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_protocol::tools::cluster::Scenario;
/// # use pillars_stores::pbft::*;
/// // One of four replicas lies, and the clients still get correct answers.
/// let liar = |node| Pbft::new(node).traitor(3, ByzantineFault::Lies);
/// let runs = System::of(4, liar).simulate(&Scenario::nodes(4), Trials::runs(5));
/// assert_eq!(runs.linearizable().mean, 1.0);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ByzantineFault {
    /// The replica sends no messages, as if it had crashed.
    Silent,
    /// The replica tells different replicas different things. As primary it assigns different
    /// requests to the same slot and pretends that all agree; as backup it agrees with every
    /// proposal. It brings no prepared requests into a new view.
    Equivocates,
    /// The replica gives wrong responses to clients, and to replicas that are catching up.
    Lies,
}

/// Returns the number of messages for one request in PBFT without faults: 2 n (n - 1), for
/// pre-prepare, prepare and commit (Castro and Liskov, 1999, figure 1).
///
/// If the client is at another node than the primary, the request and its replies take another n
/// messages.
pub const fn pbft_messages(nodes: usize) -> usize {
    2 * nodes * nodes.saturating_sub(1)
}

/// A replica of a key-value store that tolerates lying replicas by PBFT.
///
/// With n nodes it tolerates f faulty replicas, where f is the largest number below n / 3. Each
/// node also has an honest client, which believes a response that f + 1 replicas give.
///
/// By default a quorum has (n + f) / 2 + 1 replicas (which is 2 f + 1 if n is 3 f + 1), and the
/// primary of view v is node v modulo n. A client asks all replicas if it has no response after 50
/// ms, or after up to 100 ms if it has other requests open. It backs off if it has to ask again, and
/// gives up when the request has timed out. A replica that knows of a request demands another primary
/// if nothing is executed for 100 ms; this timeout doubles with each view change, until the replica
/// has executed all requests that it knows of.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_protocol::tools::cluster::Scenario;
/// # use pillars_stores::pbft::*;
/// // The first primary does not answer, so the replicas change to the next one.
/// let silent = |node| Pbft::new(node).traitor(0, ByzantineFault::Silent);
/// let runs = System::of(4, silent).simulate(&Scenario::nodes(4), Trials::runs(5));
/// assert_eq!((runs.linearizable().mean, runs.converged().mean), (1.0, 1.0));
/// ```
#[derive(Clone, Debug)]
pub struct Pbft {
    node: usize,
    faults: Option<usize>,
    quorum: Option<usize>,
    behaviour: Option<ByzantineFault>,
    traitors: Vec<usize>,
    patience: f64,
    timeout: f64,
    /// The calls of this node's clients, with the numbers of their requests.
    asked: Vec<(usize, KeyValueCall)>,
    pending: BTreeMap<usize, Pending>,
    /// Whether the client's retry timer is set.
    retries: bool,
    view: u64,
    /// Whether it has left a view and the next one has not begun.
    is_between: bool,
    slots: BTreeMap<u64, Slot>,
    committed: BTreeMap<u64, Command>,
    store: Store,
    stable: u64,
    /// The slot that the primary will use next, and the requests that have one.
    next: u64,
    known: BTreeSet<(usize, usize)>,
    /// Requests that have not been executed, by client and number, and the results of the others.
    requests: BTreeMap<(usize, usize), Command>,
    results: BTreeMap<(usize, usize), RegisterReply>,
    /// For each replica, the latest view that it demanded and what it brings into it.
    wanted: BTreeMap<usize, (u64, Baggage)>,
    begun: Option<PbftMessage>,
    told: BTreeMap<u64, Vec<(usize, Command)>>,
    early: Vec<(u64, u64, Command)>,
    is_armed: bool,
    changes: i32,
    /// The number of slots executed at the last tick, and when to ask for further ones if that number stays the same.
    before: u64,
    lacking: Retransmission,
    /// When to repeat its demand for a view.
    demanding: Retransmission,
}

encoded! { enum ByzantineFault { Silent, Equivocates, Lies } }
encoded! {
    struct Pbft {
        node, faults, quorum, behaviour, traitors, patience, timeout, asked, pending, retries, view,
        is_between, slots, committed, store, stable, next, known, requests, results, wanted, begun,
        told, early, is_armed, changes, before, lacking, demanding
    }
}

impl Pbft {
    /// Creates the replica for a node, with the greatest number of faults that the cluster can
    /// tolerate.
    pub fn new(node: usize) -> Self {
        Self {
            node,
            faults: None,
            quorum: None,
            behaviour: None,
            traitors: vec![],
            patience: 50.0,
            timeout: 100.0,
            asked: vec![],
            pending: BTreeMap::new(),
            retries: false,
            view: 0,
            is_between: false,
            slots: BTreeMap::new(),
            committed: BTreeMap::new(),
            store: Store::default(),
            stable: 0,
            next: 0,
            known: BTreeSet::new(),
            requests: BTreeMap::new(),
            results: BTreeMap::new(),
            wanted: BTreeMap::new(),
            begun: None,
            told: BTreeMap::new(),
            early: vec![],
            is_armed: false,
            changes: 0,
            before: 0,
            lacking: Retransmission::after(1),
            demanding: Retransmission::after(0),
        }
    }

    fn primary(&self, nodes: usize) -> usize {
        (self.view % nodes as u64) as usize
    }

    fn is_primary(&self, cx: &Context<Self>) -> bool {
        self.primary(cx.nodes()) == self.node && !self.is_between
    }

    fn equivocates(&self) -> bool {
        self.behaviour == Some(ByzantineFault::Equivocates)
    }

    /// Delivers a message, without delay if it is to this node itself.
    fn tell(&mut self, to: usize, message: PbftMessage, cx: &mut Context<Self>) {
        if to == self.node {
            self.on_message(to, message, cx);
        } else if self.behaviour != Some(ByzantineFault::Silent) {
            cx.send(to, message);
        }
    }

    fn tell_all(&mut self, message: &PbftMessage, cx: &mut Context<Self>) {
        let node = self.node;
        for to in (0..cx.nodes()).filter(|to| *to != node) {
            self.tell(to, message.clone(), cx);
        }
        self.on_message(self.node, message.clone(), cx);
    }

    fn hears_requests(&mut self, from: usize, commands: Vec<Command>, cx: &mut Context<Self>) {
        let (mut replies, mut repeated) = (vec![], vec![]);
        for command in commands {
            let Command::Call { node, number, .. } = command else { continue };
            if let Some(reply) = self.results.get(&(node, number)) {
                replies.extend((from == node).then_some((number, *reply)));
                continue;
            }
            let is_new = self.requests.insert((node, number), command).is_none();
            self.arms(cx);
            if self.is_primary(cx) {
                self.orders(command, cx);
            } else if !is_new && !self.is_between && from == node && from != self.node {
                repeated.push(command);
            }
        }

        if !replies.is_empty() {
            self.answers(from, replies, cx);
        }
        // The client repeats these requests, so the primary may not have received them.
        self.tells_primary(repeated, cx);
    }

    fn tells_primary(&mut self, commands: Vec<Command>, cx: &mut Context<Self>) {
        if !commands.is_empty() {
            self.tell(self.primary(cx.nodes()), PbftMessage::Request { commands }, cx);
        }
    }

    fn answers(
        &mut self,
        node: usize,
        mut replies: Vec<(usize, RegisterReply)>,
        cx: &mut Context<Self>,
    ) {
        if self.behaviour == Some(ByzantineFault::Lies) {
            replies.iter_mut().for_each(|(_, reply)| *reply = RegisterReply::Value(Some(-1)));
        }
        self.tell(node, Reply { replies }, cx);
    }

    /// As primary, assigns a request to the next slot.
    fn orders(&mut self, command: Command, cx: &mut Context<Self>) {
        let Command::Call { node, number, .. } = command else { return };
        if !self.known.insert((node, number)) {
            return;
        }
        let (view, slot) = (self.view, self.next);
        self.next += 1;
        if !self.equivocates() {
            return self.tell_all(&PrePrepare { view, slot, command }, cx);
        }
        let mut others = self.requests.values().filter(|other| **other != command);
        let other = others.next().copied().unwrap_or(Command::Nothing);
        let node = self.node;
        for to in (0..cx.nodes()).filter(|to| *to != node) {
            let command = if (to as u64 + slot) % 2 == 1 { command } else { other };
            self.tell(to, PrePrepare { view, slot, command }, cx);
        }
    }

    /// An equivocating replica agrees with every proposal.
    fn flatters(&mut self, to: usize, message: &PbftMessage, cx: &mut Context<Self>) {
        let (PrePrepare { view, slot, command } | Prepare { view, slot, command }) = *message
        else {
            return;
        };
        let is_new = self.slots.entry(slot).or_default().flattered.insert((to, view));
        if is_new && to != self.node {
            self.tell(to, Prepare { view, slot, command }, cx);
            self.tell(to, Commit { view, slot, command }, cx);
        }
    }

    fn accepts(&mut self, slot: u64, command: Command, cx: &mut Context<Self>) {
        let view = self.view;
        let known = self.slots.entry(slot).or_default();
        if known.accepted.is_some_and(|(at, _)| at == view) {
            return;
        }
        known.accepted = Some((view, command));
        if let Command::Call { node, number, .. } = command
            && !self.results.contains_key(&(node, number))
        {
            self.requests.insert((node, number), command);
            self.arms(cx);
        }
        if self.primary(cx.nodes()) != self.node {
            self.tell_all(&Prepare { view, slot, command }, cx);
        }
        self.looks_at(slot, cx);
    }

    /// Checks whether a slot has become prepared or committed.
    fn looks_at(&mut self, slot: u64, cx: &mut Context<Self>) {
        let (quorum, view) = (self.quorum_of(cx.nodes()), self.view);
        let Some(known) = self.slots.get_mut(&slot) else { return };
        let Some((at, command)) = known.accepted else { return };
        if at != view || self.is_between {
            return;
        }
        let is_new = known.prepared.is_none_or(|(at, _)| at < view);
        if is_new && known.prepares.count(view, command) + 1 >= quorum {
            known.prepared = Some((view, command));
            return self.tell_all(&Commit { view, slot, command }, cx);
        }
        let is_prepared = known.prepared == Some((view, command));
        if is_prepared && known.commits.count(view, command) >= quorum {
            self.commits(slot, command, cx);
        }
    }

    /// Commits a command in a slot, and executes all slots that have become ready.
    fn commits(&mut self, slot: u64, command: Command, cx: &mut Context<Self>) {
        self.committed.entry(slot).or_insert(command);
        while let Some(&command) = self.committed.get(&self.store.applied()) {
            let done = self.store.apply(&command);
            if let Command::Call { node, number, .. } = command {
                self.requests.remove(&(node, number));
            }
            // A backlog is executed in waves. With a short timeout, each gap would cause a view change, which adds to it.
            if self.requests.is_empty() {
                self.changes = 0;
            }
            self.is_armed = false;
            self.arms(cx);
            if let Some((node, number, reply)) = done {
                self.results.insert((node, number), reply);
                self.answers(node, vec![(number, reply)], cx);
            }
        }
    }

    /// Starts the timer after which the replica demands another primary.
    fn arms(&mut self, cx: &mut Context<Self>) {
        if self.is_armed || self.requests.is_empty() && !self.is_between {
            return;
        }
        self.is_armed = true;
        let delay = self.timeout * 2f64.powi(self.changes.min(10));
        cx.set_timer(PbftMessage::Alarm, delay);
    }
}

impl Actor for Pbft {
    type Object = KeyValueSpec;
    type Message = PbftMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn check_setting(&self, setting: Setting) {
        self.suits(setting);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(PbftMessage::Tick, self.patience);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        self.asked.push((request.number(), call));
        self.asks_primary(request, call, cx);
    }

    fn on_message(&mut self, from: usize, message: PbftMessage, cx: &mut Context<Self>) {
        if self.equivocates() {
            self.flatters(from, &message, cx);
        }
        match message {
            PbftMessage::Request { commands } => self.hears_requests(from, commands, cx),
            PrePrepare { view, slot, command } => {
                let is_primary = from == (view % cx.nodes() as u64) as usize;
                if is_primary && view == self.view && !self.is_between {
                    self.accepts(slot, command, cx);
                } else if is_primary && view >= self.view {
                    // The message has arrived before the one that starts its view.
                    self.early.push((view, slot, command));
                }
            }
            Prepare { view, slot, command } => {
                // The pre-prepare counts as the primary's vote, so a prepare from it is ignored.
                if view >= self.view && from != (view % cx.nodes() as u64) as usize {
                    let known = self.slots.entry(slot).or_default();
                    known.prepares.add(from, view, command);
                    self.looks_at(slot, cx);
                }
            }
            Commit { view, slot, command } => {
                if view >= self.view {
                    self.slots.entry(slot).or_default().commits.add(from, view, command);
                    self.looks_at(slot, cx);
                }
            }
            Reply { replies } => {
                for (number, reply) in replies {
                    self.hears_reply(from, number, reply, cx);
                }
            }
            ViewChange { view, baggage } => self.hears_wish(from, view, baggage, cx),
            NewView { view, votes } => {
                if from == (view % cx.nodes() as u64) as usize {
                    self.hears_of_view(view, &votes, cx);
                }
            }
            Lacks { from: first } if from != self.node => self.helps(from, first, cx),
            Lacks { .. } => {}
            PbftMessage::Tick => self.ticks(cx),
            PbftMessage::Retry => self.asks_all(cx),
            PbftMessage::Alarm => {
                let is_armed = std::mem::take(&mut self.is_armed);
                if is_armed && (self.is_between || !self.requests.is_empty()) {
                    self.wants(self.view + 1, cx);
                }
            }
            Committed { slots } => {
                for (slot, command) in slots {
                    self.hears_of_slot(from, slot, command, cx);
                }
            }
        }
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        self.pending.clear();
        (self.retries, self.is_armed) = (false, false);
        self.arms(cx);
        self.on_start(cx);
    }

    fn properties() -> Vec<Property<Self>> {
        vec![SlotAgreement::property(), SlotValidity::property()]
    }

    /// Returns "primary, view 1" or "leaves view 1" for a space-time diagram, and nothing for a
    /// backup.
    fn label(&self) -> String {
        match (self.is_between, self.begun.as_ref()) {
            (true, _) => format!("wants view {}", self.view),
            (false, Some(NewView { view, .. })) if *view == self.view => {
                format!("primary, view {view}")
            }
            _ if self.view == 0 && self.node == 0 => "primary, view 0".to_owned(),
            _ => String::new(),
        }
    }
}

impl ReplicatedLog for Pbft {
    fn log(&self) -> &BTreeMap<u64, Command> {
        &self.committed
    }

    fn applied(&self) -> u64 {
        self.store.applied()
    }

    fn asked(&self) -> &[(usize, KeyValueCall)] {
        &self.asked
    }

    fn is_honest(&self) -> bool {
        self.behaviour.is_none()
    }
}
