//! Practical Byzantine fault tolerance (Castro and Liskov, 1999): a replicated store that works
//! even if some replicas lie.

mod client;
mod message;
mod settings;
mod slots;
mod views;

pub use message::{Certificates, PbftMessage, PreparedCertificate};

use crate::paxos::{Command, ReplicatedLog, SlotAgreement, SlotValidity, Store};
use crate::retransmission::Retransmission;
use PbftMessage::{Commit, Committed, Fetch, NewView, PrePrepare, Prepare, Reply, ViewChange};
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
    client_timeout: f64,
    view_timeout: f64,
    /// The calls of this node's clients, with the numbers of their requests.
    asked: Vec<(usize, KeyValueCall)>,
    pending: BTreeMap<usize, Pending>,
    is_retry_timer_set: bool,
    view: u64,
    /// Whether it has left a view and the next one has not begun.
    is_changing_view: bool,
    slots: BTreeMap<u64, Slot>,
    committed: BTreeMap<u64, Command>,
    store: Store,
    /// The low water mark: a quorum has executed all slots below this one.
    stable: u64,
    /// The slot that the primary will use next, and the requests that have one.
    next_slot: u64,
    assigned: BTreeSet<(usize, usize)>,
    /// Requests that have not been executed, by client and number, and the results of the others.
    requests: BTreeMap<(usize, usize), Command>,
    results: BTreeMap<(usize, usize), RegisterReply>,
    /// For each replica, its latest view-change message: the view, and its certificates.
    view_changes: BTreeMap<usize, (u64, Certificates)>,
    /// The message with which this replica has begun its latest view as the primary.
    new_view: Option<PbftMessage>,
    /// What other replicas have reported for the slots that this one has missed.
    fetched: BTreeMap<u64, Vec<(usize, Command)>>,
    /// Pre-prepares that have overtaken the new-view message of their view.
    early_pre_prepares: Vec<(u64, u64, Command)>,
    is_view_timer_set: bool,
    /// The view changes since the replica last had nothing to do. Each doubles the timeout.
    failed_views: i32,
    /// The number of slots executed at the last tick, and when to ask for further ones if that number stays the same.
    applied_at_last_tick: u64,
    next_fetch: Retransmission,
    /// When to repeat its view-change message.
    next_view_change: Retransmission,
}

encoded! { enum ByzantineFault { Silent, Equivocates, Lies } }
encoded! {
    struct Pbft {
        node, faults, quorum, behaviour, traitors, client_timeout, view_timeout, asked, pending,
        is_retry_timer_set, view, is_changing_view, slots, committed, store, stable, next_slot,
        assigned, requests, results, view_changes, new_view, fetched, early_pre_prepares,
        is_view_timer_set, failed_views, applied_at_last_tick, next_fetch, next_view_change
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
            client_timeout: 50.0,
            view_timeout: 100.0,
            asked: vec![],
            pending: BTreeMap::new(),
            is_retry_timer_set: false,
            view: 0,
            is_changing_view: false,
            slots: BTreeMap::new(),
            committed: BTreeMap::new(),
            store: Store::default(),
            stable: 0,
            next_slot: 0,
            assigned: BTreeSet::new(),
            requests: BTreeMap::new(),
            results: BTreeMap::new(),
            view_changes: BTreeMap::new(),
            new_view: None,
            fetched: BTreeMap::new(),
            early_pre_prepares: vec![],
            is_view_timer_set: false,
            failed_views: 0,
            applied_at_last_tick: 0,
            next_fetch: Retransmission::after(1),
            next_view_change: Retransmission::after(0),
        }
    }

    fn primary(&self, nodes: usize) -> usize {
        (self.view % nodes as u64) as usize
    }

    fn is_primary(&self, cx: &Context<Self>) -> bool {
        self.primary(cx.nodes()) == self.node && !self.is_changing_view
    }

    fn equivocates(&self) -> bool {
        self.behaviour == Some(ByzantineFault::Equivocates)
    }

    /// Delivers a message, without delay if it is to this node itself.
    fn send(&mut self, to: usize, message: PbftMessage, cx: &mut Context<Self>) {
        if to == self.node {
            self.on_message(to, message, cx);
        } else if self.behaviour != Some(ByzantineFault::Silent) {
            cx.send(to, message);
        }
    }

    fn multicast(&mut self, message: &PbftMessage, cx: &mut Context<Self>) {
        let node = self.node;
        for to in (0..cx.nodes()).filter(|to| *to != node) {
            self.send(to, message.clone(), cx);
        }
        self.on_message(self.node, message.clone(), cx);
    }

    /// Handles requests from a client, or from a backup that relays them.
    fn on_requests(&mut self, from: usize, commands: Vec<Command>, cx: &mut Context<Self>) {
        let (mut replies, mut repeated) = (vec![], vec![]);
        for command in commands {
            let Command::Call { node, number, .. } = command else { continue };

            // A request is executed only once. If its client asks again, it gets the stored result.
            if let Some(reply) = self.results.get(&(node, number)) {
                replies.extend((from == node).then_some((number, *reply)));
                continue;
            }

            // Backups also remember the request, so that they notice if the primary ignores it.
            let is_new = self.requests.insert((node, number), command).is_none();
            self.start_view_timer(cx);
            if self.is_primary(cx) {
                self.pre_prepare(command, cx);
            } else if !is_new && !self.is_changing_view && from == node && from != self.node {
                repeated.push(command);
            }
        }

        if !replies.is_empty() {
            self.send_replies(from, replies, cx);
        }
        // The client repeats these requests, so the primary may not have received them.
        self.relay_to_primary(repeated, cx);
    }

    fn relay_to_primary(&mut self, commands: Vec<Command>, cx: &mut Context<Self>) {
        if !commands.is_empty() {
            self.send(self.primary(cx.nodes()), PbftMessage::Request { commands }, cx);
        }
    }

    fn send_replies(
        &mut self,
        node: usize,
        mut replies: Vec<(usize, RegisterReply)>,
        cx: &mut Context<Self>,
    ) {
        if self.behaviour == Some(ByzantineFault::Lies) {
            replies.iter_mut().for_each(|(_, reply)| *reply = RegisterReply::Value(Some(-1)));
        }
        self.send(node, Reply { replies }, cx);
    }

    /// As primary, assigns a request to the next slot.
    fn pre_prepare(&mut self, command: Command, cx: &mut Context<Self>) {
        let Command::Call { node, number, .. } = command else { return };
        if !self.assigned.insert((node, number)) {
            return;
        }
        let (view, slot) = (self.view, self.next_slot);
        self.next_slot += 1;
        if !self.equivocates() {
            return self.multicast(&PrePrepare { view, slot, command }, cx);
        }

        // A faulty primary gives half of the backups another request for the same slot.
        let mut others = self.requests.values().filter(|other| **other != command);
        let other = others.next().copied().unwrap_or(Command::Nothing);
        let node = self.node;
        for to in (0..cx.nodes()).filter(|to| *to != node) {
            let command = if (to as u64 + slot) % 2 == 1 { command } else { other };
            self.send(to, PrePrepare { view, slot, command }, cx);
        }
    }

    /// An equivocating replica agrees with every proposal.
    fn vote_for_anything(&mut self, to: usize, message: &PbftMessage, cx: &mut Context<Self>) {
        let (PrePrepare { view, slot, command } | Prepare { view, slot, command }) = *message
        else {
            return;
        };
        let is_new = self.slots.entry(slot).or_default().votes_sent.insert((to, view));
        if is_new && to != self.node {
            self.send(to, Prepare { view, slot, command }, cx);
            self.send(to, Commit { view, slot, command }, cx);
        }
    }

    /// Accepts the first assignment to a slot in this view. A second one could only come from a faulty primary.
    fn accept_pre_prepare(&mut self, slot: u64, command: Command, cx: &mut Context<Self>) {
        let view = self.view;
        let state = self.slots.entry(slot).or_default();
        if state.accepted.is_some_and(|(at, _)| at == view) {
            return;
        }
        state.accepted = Some((view, command));

        if let Command::Call { node, number, .. } = command
            && !self.results.contains_key(&(node, number))
        {
            self.requests.insert((node, number), command);
            self.start_view_timer(cx);
        }

        if self.primary(cx.nodes()) != self.node {
            self.multicast(&Prepare { view, slot, command }, cx);
        }
        self.advance(slot, cx);
    }

    /// Checks whether a slot has become prepared or committed.
    fn advance(&mut self, slot: u64, cx: &mut Context<Self>) {
        let (quorum, view) = (self.quorum_of(cx.nodes()), self.view);
        let Some(state) = self.slots.get_mut(&slot) else { return };
        let Some((at, command)) = state.accepted else { return };
        if at != view || self.is_changing_view {
            return;
        }

        // Prepared: with the pre-prepare, a quorum has accepted this request, so no other one can get the slot in this view.
        let is_new = state.prepared.is_none_or(|(at, _)| at < view);
        if is_new && state.prepares.count(view, command) + 1 >= quorum {
            state.prepared = Some((view, command));
            return self.multicast(&Commit { view, slot, command }, cx);
        }

        // Committed: a quorum has prepared it, so every later view will hear of it.
        let is_prepared = state.prepared == Some((view, command));
        if is_prepared && state.commits.count(view, command) >= quorum {
            self.commit(slot, command, cx);
        }
    }

    /// Commits a command in a slot, and executes all slots that have become ready.
    fn commit(&mut self, slot: u64, command: Command, cx: &mut Context<Self>) {
        self.committed.entry(slot).or_insert(command);
        while let Some(&command) = self.committed.get(&self.store.applied()) {
            let done = self.store.apply(&command);
            if let Command::Call { node, number, .. } = command {
                self.requests.remove(&(node, number));
            }

            // A backlog is executed in waves. With a short timeout, each gap would cause a view change, which adds to it.
            if self.requests.is_empty() {
                self.failed_views = 0;
            }
            self.is_view_timer_set = false;
            self.start_view_timer(cx);

            if let Some((node, number, reply)) = done {
                self.results.insert((node, number), reply);
                self.send_replies(node, vec![(number, reply)], cx);
            }
        }
    }

    /// Starts the timer after which the replica demands another primary.
    fn start_view_timer(&mut self, cx: &mut Context<Self>) {
        if self.is_view_timer_set || self.requests.is_empty() && !self.is_changing_view {
            return;
        }
        self.is_view_timer_set = true;
        let delay = self.view_timeout * 2f64.powi(self.failed_views.min(10));
        cx.set_timer(PbftMessage::ViewTimeout, delay);
    }
}

impl Actor for Pbft {
    type Object = KeyValueSpec;
    type Message = PbftMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn check_setting(&self, setting: Setting) {
        self.check_sizes(setting);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(PbftMessage::Tick, self.client_timeout);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        self.asked.push((request.number(), call));
        self.send_request(request, call, cx);
    }

    fn on_message(&mut self, from: usize, message: PbftMessage, cx: &mut Context<Self>) {
        if self.equivocates() {
            self.vote_for_anything(from, &message, cx);
        }

        match message {
            // The normal case.
            PbftMessage::Request { commands } => self.on_requests(from, commands, cx),
            PrePrepare { view, slot, command } => {
                let is_primary = from == (view % cx.nodes() as u64) as usize;
                if is_primary && view == self.view && !self.is_changing_view {
                    self.accept_pre_prepare(slot, command, cx);
                } else if is_primary && view >= self.view {
                    // The message has arrived before the one that starts its view.
                    self.early_pre_prepares.push((view, slot, command));
                }
            }
            Prepare { view, slot, command } => {
                // The pre-prepare counts as the primary's vote, so a prepare from it is ignored.
                if view >= self.view && from != (view % cx.nodes() as u64) as usize {
                    let state = self.slots.entry(slot).or_default();
                    state.prepares.add(from, view, command);
                    self.advance(slot, cx);
                }
            }
            Commit { view, slot, command } => {
                if view >= self.view {
                    self.slots.entry(slot).or_default().commits.add(from, view, command);
                    self.advance(slot, cx);
                }
            }
            Reply { replies } => {
                for (number, reply) in replies {
                    self.on_reply(from, number, reply, cx);
                }
            }

            // View changes.
            ViewChange { view, certificates } => self.on_view_change(from, view, certificates, cx),
            NewView { view, view_changes } => {
                if from == (view % cx.nodes() as u64) as usize {
                    self.on_new_view(view, &view_changes, cx);
                }
            }
            PbftMessage::ViewTimeout => {
                let was_set = std::mem::take(&mut self.is_view_timer_set);
                if was_set && (self.is_changing_view || !self.requests.is_empty()) {
                    self.start_view_change(self.view + 1, cx);
                }
            }

            // Recovery from lost messages.
            Fetch { from: first } if from != self.node => self.on_fetch(from, first, cx),
            Fetch { .. } => {}
            Committed { slots } => {
                for (slot, command) in slots {
                    self.on_committed(from, slot, command, cx);
                }
            }
            PbftMessage::Tick => self.on_tick(cx),
            PbftMessage::Retry => self.retransmit_requests(cx),
        }
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        self.pending.clear();
        (self.is_retry_timer_set, self.is_view_timer_set) = (false, false);
        self.start_view_timer(cx);
        self.on_start(cx);
    }

    fn properties() -> Vec<Property<Self>> {
        vec![SlotAgreement::property(), SlotValidity::property()]
    }

    /// Returns "primary, view 1" or "wants view 1" for a space-time diagram, and nothing for a
    /// backup.
    fn label(&self) -> String {
        match (self.is_changing_view, self.new_view.as_ref()) {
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
