//! Registers whose replicas answer at once and update the others later. Of two writes the one with
//! the later timestamp wins (Thomas write rule, 1979), whatever the clock of its node says.

use super::crdt::any_other;
use pillars_core::checks::positive;
use pillars_tools::cluster::{Outbox, Replica, Request, compiled_here};
use pillars_tools::consistency::{KeyValueCall, KeyValueSpec, RegisterCall, RegisterReply};
use pillars_tools::encoded;
use std::collections::BTreeMap;

/// A replica of a key-value store that answers from its own data at once. Each key is a
/// last-writer-wins register (Shapiro and others, 2011): when two writes conflict, the one with the
/// later timestamp is kept. Each write is sent to all other replicas. From time to time a replica
/// also sends all its data to another one, so lost updates still arrive in the end. Compare-and-set
/// is refused.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_tools::actor::System;
/// # use pillars_state::protocols::*;
/// # use pillars_tools::cluster::*;
/// let cut = Scenario::nodes(3).isolate(0, 300.0..700.0);
/// let apart = System::of(3, LastWriterWins::new).simulate(&cut, Trials::runs(10));
/// assert!(apart.linearizable().mean < 1.0); // node 0 goes on answering while it is cut off
/// ```
#[derive(Clone, Debug)]
pub struct LastWriterWins {
    gossip: f64,
    held: BTreeMap<u64, Stamped>,
}

/// A value with its writing node, and the time of the write on that node's clock.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Stamped {
    pub at: f64,
    pub node: usize,
    pub value: i64,
}

impl Stamped {
    /// Compares by time, then by node, and then by value. The tie-breaks are arbitrary, but all replicas must use the
    /// same ones.
    pub fn is_newer(&self, other: &Self) -> bool {
        (self.at, self.node, self.value) > (other.at, other.node, other.value)
    }

    /// Stores this value under a key, unless the stored value is newer.
    pub fn keep<K: Ord>(self, held: &mut BTreeMap<K, Self>, key: K) {
        let there = held.entry(key).or_insert(self);
        if self.is_newer(there) {
            *there = self;
        }
    }
}

/// The messages between replicas: keys, each with the time of its write in milliseconds on the
/// writer's clock, the number of the writer, and the value.
#[derive(Clone, Debug, PartialEq)]
pub struct LwwMessage(pub Vec<(u64, f64, usize, i64)>);

encoded! { struct LastWriterWins { gossip, held } }
encoded! { struct Stamped { at, node, value } }
encoded! { struct LwwMessage(Vec<(u64, f64, usize, i64)>) }

impl LastWriterWins {
    /// An empty replica, which sends all its data to another replica every 50 ms.
    pub fn new(_node: usize) -> Self {
        Self { gossip: 50.0, held: BTreeMap::new() }
    }

    /// Sets how often a replica sends all its data to another one, in milliseconds (default: 50).
    ///
    /// # Panics
    /// If it is not a positive number.
    #[track_caller]
    pub fn gossip_every(self, time: f64) -> Self {
        let gossip = positive("LastWriterWins::gossip_every", "time between messages", time);
        Self { gossip, ..self }
    }
}

impl Replica for LastWriterWins {
    type Object = KeyValueSpec;
    type Message = LwwMessage;

    compiled_here!();

    fn start(&mut self, out: &mut Outbox<Self>) {
        out.set_timer(self.gossip, 0);
    }

    fn call(&mut self, request: Request, call: KeyValueCall, out: &mut Outbox<Self>) {
        let key = call.key;
        match call.call {
            RegisterCall::Read => {
                let value = self.held.get(&key).map(|held| held.value);
                out.reply(request, RegisterReply::Value(value));
            }
            RegisterCall::Write(value) => {
                let stamped = Stamped { at: out.now(), node: out.node(), value };
                stamped.keep(&mut self.held, key);
                out.broadcast(LwwMessage(vec![(key, stamped.at, stamped.node, value)]));
                out.reply(request, RegisterReply::Written);
            }
            RegisterCall::CompareAndSet(..) => out.refuse(request),
        }
    }

    fn message(&mut self, _: usize, LwwMessage(news): LwwMessage, _: &mut Outbox<Self>) {
        for (key, at, node, value) in news {
            Stamped { at, node, value }.keep(&mut self.held, key);
        }
    }

    fn timer(&mut self, _: u64, out: &mut Outbox<Self>) {
        out.set_timer(self.gossip, 0);
        if let Some(to) = any_other(out) {
            let all = self.held.iter().map(|(key, held)| (*key, held.at, held.node, held.value));
            out.send(to, LwwMessage(all.collect()));
        }
    }
}
