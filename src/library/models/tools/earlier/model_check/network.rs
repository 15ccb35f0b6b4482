//! A network as a model: it delivers the messages of a protocol in any order, and can lose them or
//! let nodes crash.

use super::condition::Condition;
use super::explored::Explored;
use super::happening::Happening;
use super::model::Model;
use super::protocol::{Envelope, Protocol, Sends};
use super::search::ModelChecker;
use std::sync::Arc;

/// The most choices that a node can have in one state. A node that returned a choice for every
/// number would never end.
const CHOICES: usize = 10_000;

/// A network that runs a [`Protocol`], as a model for a [`ModelChecker`]: messages can arrive in any
/// order, and the network can be told to fail in various ways.
///
/// By default a message can overtake others, arrives exactly once, and no node fails.
///
/// ```
/// # use pillars_tools::model_check::ModelChecker;
/// # use pillars_truth::commit::AtomicCommit;
/// use pillars_tools::model_check::Network as Messages;
/// let network = Messages::of(AtomicCommit::two(2)).crashes(1); // one node may crash
/// assert!(ModelChecker::of(&network).run().holds()); // two-phase commit remains atomic
/// ```
///
/// An earlier model, succeeded by `System::search`.
#[derive(Clone, Debug)]
pub struct Network<P> {
    /// The protocol that the nodes run.
    pub protocol: P,
    is_ordered: bool,
    is_lossy: bool,
    duplicates: bool,
    crashes: usize,
    cut: Option<Vec<usize>>,
}

/// The state of a network: the states `N` of the nodes, the messages `M` under way, and the notes
/// `S` of an observer.
///
/// An earlier model, succeeded by `System::search`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Global<N, M, S> {
    /// The states of the nodes. States before and after a step share the nodes that it does not
    /// change.
    pub nodes: Vec<Arc<N>>,
    /// The messages under way, sorted by sender, receiver and message. If the network keeps their
    /// order, they are sorted by sender, receiver and time.
    pub flying: Vec<Envelope<M>>,
    /// For each node, whether it has crashed.
    pub down: Vec<bool>,
    /// Whether the network is partitioned.
    pub is_cut: bool,
    /// The notes of the observer; see [`Protocol::Seen`].
    pub seen: S,
}

/// The state of a network that runs the protocol `P`.
///
/// An earlier model, succeeded by `System::search`.
pub type GlobalOf<P> =
    Global<<P as Protocol>::Node, <P as Protocol>::Message, <P as Protocol>::Seen>;

/// A step of a [`Network`].
///
/// An earlier model, succeeded by `System::search`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Move<M> {
    /// A message arrives.
    Arrives(Envelope<M>),
    /// A message is lost.
    Loses(Envelope<M>),
    /// A node acts on its own initiative: the node, and the number of its choice (see
    /// [`Protocol::act`]).
    Acts(usize, usize),
    /// This node crashes for good. Messages that it has sent may be lost.
    Crashes(usize),
    /// The network is partitioned for good. Messages under way between the two sides are lost.
    Cuts,
    /// A node finds out that another node has become unreachable: the node, and the unreachable
    /// one.
    FindsLost(usize, usize),
}

impl<P: Protocol> Network<P> {
    /// Creates a network for a protocol, in which messages can overtake each other, each arrives
    /// exactly once, and no node fails.
    pub fn of(protocol: P) -> Self {
        let (is_ordered, is_lossy, duplicates) = (false, false, false);
        Self { protocol, is_ordered, is_lossy, duplicates, crashes: 0, cut: None }
    }

    /// Keeps messages between two nodes in the order in which they were sent. A message that its
    /// receiver does not accept is then dropped, because it cannot wait.
    ///
    /// # Panics
    /// If messages can be duplicated.
    #[track_caller]
    pub fn ordered(self) -> Self {
        self.is_one_of_both(true, self.duplicates);
        Self { is_ordered: true, ..self }
    }

    /// Allows the network to lose any message.
    pub fn lossy(self) -> Self {
        Self { is_lossy: true, ..self }
    }

    /// Allows the network to deliver any message any number of times.
    ///
    /// # Panics
    /// If messages are kept in order.
    #[track_caller]
    pub fn duplicating(self) -> Self {
        self.is_one_of_both(self.is_ordered, true);
        Self { duplicates: true, ..self }
    }

    /// Allows up to `most` nodes to crash at any time. They do not restart.
    pub fn crashes(self, most: usize) -> Self {
        Self { crashes: most, ..self }
    }

    /// Allows the network to be partitioned at any time, between the nodes in `apart` and all
    /// others. It stays partitioned.
    ///
    /// # Panics
    /// If there is no node with one of the numbers.
    #[track_caller]
    pub fn cut(self, apart: &[usize]) -> Self {
        let nodes = self.protocol.nodes();
        if let Some(node) = apart.iter().find(|node| **node >= nodes) {
            panic!(
                "Network::cut: there are {nodes} nodes, numbered from 0, so there is no node {node}"
            );
        }
        Self { cut: Some(apart.to_vec()), ..self }
    }

    #[track_caller]
    fn is_one_of_both(&self, is_ordered: bool, duplicates: bool) {
        assert!(
            !(is_ordered && duplicates),
            "Network: messages can either be kept in order or be duplicated, not both; leave out \
             Network::ordered or Network::duplicating"
        );
    }

    /// Whether two nodes are on different sides of the partition.
    fn are_apart(&self, a: usize, b: usize) -> bool {
        self.cut.as_ref().is_some_and(|apart| apart.contains(&a) != apart.contains(&b))
    }

    /// Whether a message from one node can reach another.
    fn reaches(&self, state: &GlobalOf<P>, from: usize, to: usize) -> bool {
        !(state.down[to] || state.is_cut && self.are_apart(from, to))
    }

    fn sends_of(&self, node: usize) -> Sends<P::Message> {
        Sends { node, nodes: self.protocol.nodes(), envelopes: vec![] }
    }

    /// Puts the messages of a node on the network.
    fn send(&self, state: &mut GlobalOf<P>, sends: Sends<P::Message>) {
        for envelope in sends.envelopes {
            self.protocol.sees_sent(&mut state.seen, &envelope);
            if !self.reaches(state, envelope.from, envelope.to) {
                continue;
            }
            let channel = (envelope.from, envelope.to);
            let at = if self.is_ordered {
                state.flying.partition_point(|it| (it.from, it.to) <= channel)
            } else {
                state.flying.partition_point(|it| *it < envelope)
            };
            if !(self.duplicates && state.flying.get(at) == Some(&envelope)) {
                state.flying.insert(at, envelope);
            }
        }
    }

    /// The messages that can arrive next, by index: the first of equal ones, or the first of each
    /// channel if the network keeps their order.
    fn deliverable(&self, state: &GlobalOf<P>) -> Vec<usize> {
        let flying = &state.flying;
        let is_first = |&at: &usize| {
            let Some(before) = at.checked_sub(1).map(|before| &flying[before]) else { return true };
            if self.is_ordered {
                (before.from, before.to) != (flying[at].from, flying[at].to)
            } else {
                *before != flying[at]
            }
        };
        (0..flying.len()).filter(is_first).collect()
    }

    fn arrives(&self, state: &GlobalOf<P>, at: usize) -> Option<GlobalOf<P>> {
        let envelope = &state.flying[at];
        let mut sends = self.sends_of(envelope.to);
        let node = &state.nodes[envelope.to];
        let node = self.protocol.receive(envelope.to, node, envelope, &mut sends);
        if node.is_none() && !self.is_ordered {
            return None;
        }
        let mut next = state.clone();
        if !self.duplicates {
            next.flying.remove(at);
        }
        if let Some(node) = node {
            next.nodes[envelope.to] = Arc::new(node);
            self.protocol.sees_taken(&mut next.seen, envelope);
            self.send(&mut next, sends);
        }
        Some(next)
    }

    fn finds_lost(&self, state: &GlobalOf<P>, node: usize, other: usize) -> Option<GlobalOf<P>> {
        let is_lost = state.down[other] || (state.is_cut && self.are_apart(node, other));
        let is_under_way = |it: &Envelope<_>| it.from == other && it.to == node;
        if node == other || !is_lost || state.flying.iter().any(is_under_way) {
            return None;
        }
        let mut sends = self.sends_of(node);
        let after = self.protocol.lost(node, &state.nodes[node], other, &mut sends)?;
        Some(self.with(state, node, after, sends))
    }

    fn with(
        &self,
        state: &GlobalOf<P>,
        node: usize,
        after: P::Node,
        sends: Sends<P::Message>,
    ) -> GlobalOf<P> {
        let mut next = state.clone();
        next.nodes[node] = Arc::new(after);
        self.send(&mut next, sends);
        next
    }
}

impl<P: Protocol> Model for Network<P> {
    type State = GlobalOf<P>;
    type Action = Move<P::Message>;

    fn initial(&self) -> Vec<Self::State> {
        let count = self.protocol.nodes();
        let mut all = vec![];
        let nodes = (0..count).map(|node| {
            let mut sends = self.sends_of(node);
            let started = self.protocol.start(node, &mut sends);
            all.push(sends);
            Arc::new(started)
        });
        let nodes = nodes.collect();
        let (flying, down) = (vec![], vec![false; count]);
        let mut state = Global { nodes, flying, down, is_cut: false, seen: P::Seen::default() };
        for sends in all {
            self.send(&mut state, sends);
        }
        vec![state]
    }

    fn steps(&self, state: &Self::State, steps: &mut Vec<(Self::Action, Self::State)>) {
        for at in self.deliverable(state) {
            let envelope = &state.flying[at];
            if let Some(next) = self.arrives(state, at) {
                steps.push((Move::Arrives(envelope.clone()), next));
            }
            if self.is_lossy || state.down[envelope.from] {
                // If messages are kept in order, a crash loses the newest ones first.
                let channel = (envelope.from, envelope.to);
                let end = || state.flying.partition_point(|it| (it.from, it.to) <= channel);
                let lost = if self.is_ordered && !self.is_lossy { end() - 1 } else { at };
                let mut next = state.clone();
                steps.push((Move::Loses(next.flying.remove(lost)), next));
            }
        }
        let count = state.nodes.len();
        let is_in_trouble = state.is_cut || state.down.contains(&true);
        for node in (0..count).filter(|&node| !state.down[node]) {
            for choice in 0.. {
                let mut sends = self.sends_of(node);
                let after = self.protocol.act(node, &state.nodes[node], choice, &mut sends);
                let Some(after) = after else { break };
                assert!(
                    choice < CHOICES,
                    "Protocol::act: node {node} has more than {CHOICES} choices in one state; return \
                     None for a choice that it does not have"
                );
                steps.push((Move::Acts(node, choice), self.with(state, node, after, sends)));
            }
            let others = if is_in_trouble { 0..count } else { 0..0 };
            for other in others {
                if let Some(next) = self.finds_lost(state, node, other) {
                    steps.push((Move::FindsLost(node, other), next));
                }
            }
        }
        if state.down.iter().filter(|down| **down).count() < self.crashes {
            for node in (0..count).filter(|&node| !state.down[node]) {
                let mut next = state.clone();
                next.down[node] = true;
                next.flying.retain(|it| it.to != node);
                steps.push((Move::Crashes(node), next));
            }
        }
        if self.cut.is_some() && !state.is_cut {
            let mut next = state.clone();
            next.is_cut = true;
            next.flying.retain(|it| !self.are_apart(it.from, it.to));
            steps.push((Move::Cuts, next));
        }
    }

    fn conditions(&self) -> Vec<Condition<'_, Self::State>> {
        self.protocol.conditions()
    }

    fn processes(&self) -> Vec<String> {
        (0..self.protocol.nodes()).map(|node| self.protocol.name(node)).collect()
    }

    fn happening(
        &self,
        before: &Self::State,
        action: &Self::Action,
        after: &Self::State,
    ) -> Happening {
        let (process, received) = match action {
            Move::Arrives(it) => (it.to, Some((it.from, self.protocol.message_label(&it.message)))),
            Move::Acts(node, _) | Move::Crashes(node) | Move::FindsLost(node, _) => (*node, None),
            Move::Loses(envelope) => (envelope.from, None),
            Move::Cuts => (0, None),
        };
        let mut happening = Happening { process, received, ..Happening::default() };
        let label = |it: &Envelope<P::Message>| self.protocol.message_label(&it.message);
        let to_lost = |it: &Envelope<P::Message>| (it.from, it.to, label(it));
        let is_lost = |it: &&Envelope<P::Message>| !self.reaches(after, it.from, it.to);
        match action {
            Move::Loses(envelope) => happening.lost.push(to_lost(envelope)),
            Move::Crashes(_) => happening.whiles.push((process, "down".to_owned())),
            Move::Cuts => {
                let apart = self.cut.iter().flatten();
                happening.whiles.extend(apart.map(|&node| (node, "cut off".to_owned())));
            }
            Move::FindsLost(..) | Move::Arrives(_) | Move::Acts(..) => {
                let label = self.protocol.label(&after.nodes[process]);
                if label != self.protocol.label(&before.nodes[process]) {
                    happening.label = label;
                }
                happening.sent = self.sent_by(before, action);
                let sent = happening.sent.iter();
                let is_lost = |to: usize| !self.reaches(after, process, to);
                let lost = sent.filter(|(to, _)| is_lost(*to));
                happening.lost = lost.map(|(to, label)| (process, *to, label.clone())).collect();
            }
        }
        if matches!(action, Move::Crashes(_) | Move::Cuts) {
            happening.lost.extend(before.flying.iter().filter(is_lost).map(to_lost));
        }
        happening
    }

    fn explored(search: &ModelChecker<'_, Self>) -> Explored<Self::State, Self::Action> {
        P::explored(search)
    }
}

impl<P: Protocol> Network<P> {
    /// The messages that the node sends in a step, including those to unreachable nodes.
    fn sent_by(&self, before: &GlobalOf<P>, action: &Move<P::Message>) -> Vec<(usize, String)> {
        let protocol = &self.protocol;
        let mut sends = Sends { node: 0, nodes: protocol.nodes(), envelopes: vec![] };
        match action {
            Move::Arrives(it) => {
                sends.node = it.to;
                protocol.receive(it.to, &before.nodes[it.to], it, &mut sends);
            }
            Move::Acts(node, choice) => {
                sends.node = *node;
                protocol.act(*node, &before.nodes[*node], *choice, &mut sends);
            }
            Move::FindsLost(node, other) => {
                sends.node = *node;
                protocol.lost(*node, &before.nodes[*node], *other, &mut sends);
            }
            Move::Loses(_) | Move::Crashes(_) | Move::Cuts => {}
        }
        let sent = sends.envelopes.iter();
        sent.map(|it| (it.to, protocol.message_label(&it.message))).collect()
    }
}
