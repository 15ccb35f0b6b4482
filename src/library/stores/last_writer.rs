//! Registers whose replicas answer at once and update the others later. Of two writes the one with
//! the later timestamp wins (Thomas write rule, 1979), whatever the clock of its node says.

use crate::{GOSSIP, any_other};
use pillars_core::checks::positive;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context};
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{
    KeyValueCall, KeyValueSpec, RegisterCall, RegisterReply,
};
use std::collections::BTreeMap;

/// A replica of a key-value store that answers from its own data at once. Each key is a
/// last-writer-wins register (Shapiro and others, 2011): when two writes conflict, the one with the
/// later timestamp is kept. Each write is sent to all other replicas. From time to time a replica
/// also sends all its data to another one, so lost updates still arrive in the end. Compare-and-set
/// is refused.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::*;
/// # use pillars_protocol::tools::cluster::*;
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
pub struct Stamped {
    /// The time of the write, in milliseconds.
    pub at: f64,
    /// The number of the writing node.
    pub node: usize,
    /// The value that was written.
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

/// The messages and the timer of [`LastWriterWins`].
#[derive(Clone, Debug, PartialEq)]
pub enum LwwMessage {
    /// Some keys, each with its value.
    Values(Vec<(u64, Stamped)>),
    /// The timer after which a replica sends all its data to another one.
    Gossip,
}

encoded! { struct LastWriterWins { gossip, held } }
encoded! { struct Stamped { at, node, value } }
encoded! { enum LwwMessage { Values(Vec<(u64, Stamped)>), Gossip } }

impl LastWriterWins {
    /// An empty replica, which sends all its data to another replica every 50 ms.
    pub fn new(_node: usize) -> Self {
        Self { gossip: GOSSIP, held: BTreeMap::new() }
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

impl Actor for LastWriterWins {
    type Object = KeyValueSpec;
    type Message = LwwMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(LwwMessage::Gossip, self.gossip);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        let key = call.key;
        match call.call {
            RegisterCall::Read => {
                let value = self.held.get(&key).map(|held| held.value);
                cx.reply(request, RegisterReply::Value(value));
            }
            RegisterCall::Write(value) => {
                let stamped = Stamped { at: cx.wall_clock(), node: cx.node(), value };
                stamped.keep(&mut self.held, key);
                cx.broadcast(LwwMessage::Values(vec![(key, stamped)]));
                cx.reply(request, RegisterReply::Written);
            }
            RegisterCall::CompareAndSet(..) => cx.refuse(request),
        }
    }

    fn on_message(&mut self, _: usize, message: LwwMessage, cx: &mut Context<Self>) {
        match message {
            LwwMessage::Values(values) => {
                for (key, stamped) in values {
                    stamped.keep(&mut self.held, key);
                }
            }
            LwwMessage::Gossip => {
                cx.set_timer(LwwMessage::Gossip, self.gossip);
                if let Some(to) = any_other(cx) {
                    let all = self.held.iter().map(|(key, held)| (*key, *held));
                    cx.send(to, LwwMessage::Values(all.collect()));
                }
            }
        }
    }
}
