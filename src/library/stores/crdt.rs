//! Objects whose replicas answer at once and merge their states, in any order and without losing
//! updates (conflict-free replicated data types: Shapiro, Preguiça, Baquero and Zawirski, 2011).

use crate::{GOSSIP, any_other};
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context};
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, SetCall, SetReply, SetSpec,
};
use std::collections::{BTreeMap, BTreeSet};

/// The state of a counter: for each writer, the total that it has added and the total that it has subtracted.
pub(super) type Parts = BTreeMap<u64, (i64, i64)>;

/// A replica of a counter that never loses an addition (PN-counter). Each node keeps two totals of
/// its own: everything that was added there and everything that was subtracted. Replicas merge by
/// taking the larger total of each node.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::*;
/// # use pillars_protocol::tools::cluster::*;
/// let cut = Scenario::nodes(3).isolate(0, 300.0..700.0);
/// let apart = System::of(3, PnCounter::new).simulate(&cut, Trials::runs(10));
/// assert_eq!((apart.lost().mean, apart.converged().mean), (0.0, 1.0));
/// ```
#[derive(Clone, Debug, Default)]
pub struct PnCounter {
    writer: Option<u64>,
    parts: Parts,
}

impl PnCounter {
    /// A replica of a counter that starts at 0.
    pub fn new(_node: usize) -> Self {
        Self::default()
    }
}

pub(super) fn merge_parts(parts: &mut Parts, told: &Parts) {
    for (writer, told) in told {
        let held = parts.entry(*writer).or_default();
        *held = (held.0.max(told.0), held.1.max(told.1));
    }
}

/// The messages and the timer of [`PnCounter`].
#[derive(Clone, Debug, PartialEq)]
pub enum CounterMessage {
    /// The totals of all writers, as far as the sender knows them.
    State(Parts),
    /// The timer after which a replica sends its whole state to another one.
    Gossip,
}

encoded! { enum CounterMessage { State(Parts), Gossip } }

impl Actor for PnCounter {
    type Object = CounterSpec;
    type Message = CounterMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(CounterMessage::Gossip, GOSSIP);
    }

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        match call {
            CounterCall::Read => {
                let value = self.parts.values().map(|(more, less)| more - less).sum();
                cx.reply(request, CounterReply::Value(value));
            }
            CounterCall::Add(amount) => {
                // A writer is named after its first request. With a fixed name, a node that has lost its disk would
                // restart its old totals from 0.
                let writer = *self.writer.get_or_insert(request.number() as u64);
                let (more, less) = self.parts.entry(writer).or_default();
                *more += amount.max(0);
                *less += (-amount).max(0);
                cx.broadcast(CounterMessage::State(self.parts.clone()));
                cx.reply(request, CounterReply::Added);
            }
        }
    }

    fn on_message(&mut self, _: usize, message: CounterMessage, cx: &mut Context<Self>) {
        match message {
            CounterMessage::State(told) => merge_parts(&mut self.parts, &told),
            CounterMessage::Gossip => {
                cx.set_timer(CounterMessage::Gossip, GOSSIP);
                if let Some(to) = any_other(cx) {
                    cx.send(to, CounterMessage::State(self.parts.clone()));
                }
            }
        }
    }
}

/// The state of a replicated set (observed-remove set). Each addition has a unique tag, and a
/// removal removes the tags that its node knows.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SetState {
    /// For each element the tags of its additions. A tag is a node and a number.
    pub added: BTreeMap<i64, BTreeSet<(usize, u64)>>,
    /// The tags that were removed.
    pub removed: BTreeSet<(usize, u64)>,
}

impl SetState {
    /// The elements of the set, in ascending order.
    pub fn elements(&self) -> BTreeSet<i64> {
        let present = self.added.iter().filter(|(_, tags)| !tags.is_subset(&self.removed));
        present.map(|(element, _)| *element).collect()
    }

    /// Whether the set contains an element.
    pub fn contains(&self, element: i64) -> bool {
        let tags = self.added.get(&element).into_iter().flatten();
        tags.into_iter().any(|tag| !self.removed.contains(tag))
    }

    /// Merges the state of another replica into this one.
    pub fn merge(&mut self, other: &Self) {
        for (element, tags) in &other.added {
            self.added.entry(*element).or_default().extend(tags.iter().copied());
        }
        self.removed.extend(other.removed.iter().copied());
    }
}

/// A replica of a set that merges with the others (OR-set). If one client adds an element while
/// another removes it, the element stays in the set.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::*;
/// # use pillars_protocol::tools::cluster::*;
/// let cut = Scenario::nodes(3).isolate(0, 300.0..700.0);
/// let apart = System::of(3, OrSet::new).simulate(&cut, Trials::runs(10));
/// assert_eq!((apart.lost().mean, apart.converged().mean), (0.0, 1.0));
/// ```
#[derive(Clone, Debug, Default)]
pub struct OrSet {
    state: SetState,
}

encoded! { struct PnCounter { writer, parts } }
encoded! { struct SetState { added, removed } }
encoded! { struct OrSet { state } }

impl OrSet {
    /// A replica of an empty set.
    pub fn new(_node: usize) -> Self {
        Self::default()
    }
}

/// The messages and the timer of [`OrSet`].
#[derive(Clone, Debug, PartialEq)]
pub enum SetMessage {
    /// A change, or the whole state of the sender.
    State(SetState),
    /// The timer after which a replica sends its whole state to another one.
    Gossip,
}

encoded! { enum SetMessage { State(SetState), Gossip } }

impl Actor for OrSet {
    type Object = SetSpec;
    type Message = SetMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(SetMessage::Gossip, GOSSIP);
    }

    fn on_request(&mut self, request: Request, call: SetCall, cx: &mut Context<Self>) {
        let change = match call {
            SetCall::Read => {
                return cx.reply(request, SetReply::Elements(self.state.elements()));
            }
            SetCall::Contains(element) => {
                return cx.reply(request, SetReply::Contained(self.state.contains(element)));
            }
            SetCall::Add(element) => {
                // The tag is not counted, because a node that has lost its disk would reuse old tags.
                let tags = BTreeSet::from([(cx.node(), request.number() as u64)]);
                SetState { added: BTreeMap::from([(element, tags)]), ..SetState::default() }
            }
            SetCall::Remove(element) => {
                let removed = self.state.added.get(&element).cloned().unwrap_or_default();
                SetState { removed, ..SetState::default() }
            }
        };
        self.state.merge(&change);
        cx.broadcast(SetMessage::State(change));
        cx.reply(request, SetReply::Changed);
    }

    fn on_message(&mut self, _: usize, message: SetMessage, cx: &mut Context<Self>) {
        match message {
            SetMessage::State(told) => self.state.merge(&told),
            SetMessage::Gossip => {
                cx.set_timer(SetMessage::Gossip, GOSSIP);
                if let Some(to) = any_other(cx) {
                    cx.send(to, SetMessage::State(self.state.clone()));
                }
            }
        }
    }
}
