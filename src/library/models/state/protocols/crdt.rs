//! Objects whose replicas answer at once and merge their states, in any order and without losing
//! updates (conflict-free replicated data types: Shapiro, Preguiça, Baquero and Zawirski, 2011).

use pillars_tools::cluster::{Outbox, Replica, Request, compiled_here};
use pillars_tools::consistency::{
    CounterCall, CounterReply, CounterSpec, SetCall, SetReply, SetSpec,
};
use pillars_tools::encoded;
use std::collections::{BTreeMap, BTreeSet};

/// The gossip interval, in milliseconds: how often a replica sends its whole state to another one.
pub(super) const GOSSIP: f64 = 50.0;

/// A random node other than this one, if there is any.
pub(super) fn any_other<R: Replica>(out: &mut Outbox<R>) -> Option<usize> {
    let (node, nodes) = (out.node(), out.nodes());
    (nodes > 1).then(|| (node + 1 + out.random().below(nodes - 1)) % nodes)
}

/// The state of a counter: for each writer, the total that it has added and the total that it has subtracted.
pub(super) type Parts = BTreeMap<u64, (i64, i64)>;

/// A replica of a counter that never loses an addition (PN-counter). Each node keeps two totals of
/// its own: everything that was added there and everything that was subtracted. Replicas merge by
/// taking the larger total of each node.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_tools::actor::System;
/// # use pillars_state::protocols::*;
/// # use pillars_tools::cluster::*;
/// let cut = Scenario::nodes(3).isolate(0, 300.0..700.0);
/// let apart = System::of(3, PnCounter::new).simulate(&cut, Trials::runs(10));
/// assert_eq!((apart.lost().mean, apart.converged().mean), (0.0, 1.0));
/// ```
#[derive(Clone, Debug, Default)]
pub struct PnCounter {
    writer: u64,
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

impl Replica for PnCounter {
    type Object = CounterSpec;
    /// The totals of all writers, as far as the sender knows them.
    type Message = Parts;

    compiled_here!();

    fn start(&mut self, out: &mut Outbox<Self>) {
        // The writer's identifier is random. With a fixed one, a node that lost its disk would restart its old totals
        // from 0.
        self.writer = out.random().bits();
        out.set_timer(GOSSIP, 0);
    }

    fn call(&mut self, request: Request, call: CounterCall, out: &mut Outbox<Self>) {
        match call {
            CounterCall::Read => {
                let value = self.parts.values().map(|(more, less)| more - less).sum();
                out.reply(request, CounterReply::Value(value));
            }
            CounterCall::Add(amount) => {
                let (more, less) = self.parts.entry(self.writer).or_default();
                *more += amount.max(0);
                *less += (-amount).max(0);
                out.broadcast(self.parts.clone());
                out.reply(request, CounterReply::Added);
            }
        }
    }

    fn message(&mut self, _: usize, parts: Parts, _: &mut Outbox<Self>) {
        merge_parts(&mut self.parts, &parts);
    }

    fn timer(&mut self, _: u64, out: &mut Outbox<Self>) {
        out.set_timer(GOSSIP, 0);
        if let Some(to) = any_other(out) {
            out.send(to, self.parts.clone());
        }
    }

    fn restart(&mut self, out: &mut Outbox<Self>) {
        out.set_timer(GOSSIP, 0);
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
/// # use pillars_tools::actor::System;
/// # use pillars_state::protocols::*;
/// # use pillars_tools::cluster::*;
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

impl Replica for OrSet {
    type Object = SetSpec;
    type Message = SetState;

    compiled_here!();

    fn start(&mut self, out: &mut Outbox<Self>) {
        out.set_timer(GOSSIP, 0);
    }

    fn call(&mut self, request: Request, call: SetCall, out: &mut Outbox<Self>) {
        let change = match call {
            SetCall::Read => {
                return out.reply(request, SetReply::Elements(self.state.elements()));
            }
            SetCall::Contains(element) => {
                return out.reply(request, SetReply::Contained(self.state.contains(element)));
            }
            SetCall::Add(element) => {
                // The tag is random rather than counted, because a node that lost its disk would reuse old tags.
                let tags = BTreeSet::from([(out.node(), out.random().bits())]);
                SetState { added: BTreeMap::from([(element, tags)]), ..SetState::default() }
            }
            SetCall::Remove(element) => {
                let removed = self.state.added.get(&element).cloned().unwrap_or_default();
                SetState { removed, ..SetState::default() }
            }
        };
        self.state.merge(&change);
        out.broadcast(change);
        out.reply(request, SetReply::Changed);
    }

    fn message(&mut self, _: usize, told: SetState, _: &mut Outbox<Self>) {
        self.state.merge(&told);
    }

    fn timer(&mut self, _: u64, out: &mut Outbox<Self>) {
        out.set_timer(GOSSIP, 0);
        if let Some(to) = any_other(out) {
            out.send(to, self.state.clone());
        }
    }
}
