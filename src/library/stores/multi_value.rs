//! Registers that keep conflicting values until a later write replaces them (multi-value registers:
//! Shapiro, Preguiça, Baquero and Zawirski, *A comprehensive study of convergent and commutative
//! replicated data types*, 2011, section 3.2.2). Each value has the number of its write (dotted
//! version vectors: Preguiça, Baquero, Almeida, Fonte and Gonçalves, 2012).

use crate::{GOSSIP, any_other};
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context};
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{
    KeyValueCall, MultiValueReply, MultiValueSpec, RegisterCall,
};
use std::collections::BTreeMap;

/// The state of a multi-value register at one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MultiValue {
    /// The current values, each with its writer and the number of that writer's write, from 1.
    pub values: BTreeMap<(u64, u64), i64>,
    /// For each writer the number of its writes that the replica knows. Their values are current or
    /// have been replaced.
    pub known: BTreeMap<u64, u64>,
}

impl MultiValue {
    /// Writes a value, which replaces all values that this replica knows.
    pub fn write(&mut self, writer: u64, value: i64) {
        let count = self.known.entry(writer).or_default();
        *count += 1;
        self.values = BTreeMap::from([((writer, *count), value)]);
    }

    /// Merges the state of another replica into this one. A value stays unless the other replica
    /// knows it and no longer has it, because a later write has replaced it.
    pub fn merge(&mut self, other: &Self) {
        let is_kept = |of: &Self, write: &(u64, u64)| {
            of.values.contains_key(write) || of.known.get(&write.0).is_none_or(|n| *n < write.1)
        };
        let news = other.values.iter().filter(|(write, _)| is_kept(self, write));
        let news: Vec<((u64, u64), i64)> = news.map(|(write, value)| (*write, *value)).collect();
        self.values.retain(|write, _| is_kept(other, write));
        self.values.extend(news);
        for (writer, count) in &other.known {
            let known = self.known.entry(*writer).or_default();
            *known = (*known).max(*count);
        }
    }
}

/// A replica of a key-value store that answers from its own data at once and keeps conflicting
/// values. If clients write the same key without knowing of each other, a read returns all their
/// values, and the next write replaces them. It needs no clocks. Compare-and-set is refused.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::*;
/// # use pillars_protocol::tools::cluster::*;
/// let cut = Scenario::nodes(3).isolate(0, 300.0..700.0);
/// let apart = System::of(3, MultiValueRegister::new).simulate(&cut, Trials::runs(10));
/// assert_eq!((apart.lost().mean, apart.converged().mean), (0.0, 1.0));
/// ```
#[derive(Clone, Debug, Default)]
pub struct MultiValueRegister {
    writer: Option<u64>,
    held: BTreeMap<u64, MultiValue>,
}

encoded! { struct MultiValue { values, known } }
encoded! { struct MultiValueRegister { writer, held } }

impl MultiValueRegister {
    /// An empty replica.
    pub fn new(_node: usize) -> Self {
        Self::default()
    }
}

/// The messages and the timer of [`MultiValueRegister`].
#[derive(Clone, Debug, PartialEq)]
pub enum MultiValueMessage {
    /// The state of the register of each of some keys.
    State(BTreeMap<u64, MultiValue>),
    /// The timer after which a replica sends its whole state to another one.
    Gossip,
}

encoded! { enum MultiValueMessage { State(BTreeMap<u64, MultiValue>), Gossip } }

impl Actor for MultiValueRegister {
    type Object = MultiValueSpec;
    type Message = MultiValueMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(MultiValueMessage::Gossip, GOSSIP);
    }

    fn on_request(&mut self, request: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        let key = call.key;
        match call.call {
            RegisterCall::Read => {
                let held = self.held.get(&key);
                let values = held.into_iter().flat_map(|held| held.values.values().copied());
                cx.reply(request, MultiValueReply::Values(values.collect()));
            }
            RegisterCall::Write(value) => {
                // A writer is named after its first request. With a fixed name, a node that has lost its disk would
                // reuse the numbers of its old writes.
                let writer = *self.writer.get_or_insert(request.number() as u64);
                let held = self.held.entry(key).or_default();
                held.write(writer, value);
                cx.broadcast(MultiValueMessage::State(BTreeMap::from([(key, held.clone())])));
                cx.reply(request, MultiValueReply::Written);
            }
            RegisterCall::CompareAndSet(..) => cx.refuse(request),
        }
    }

    fn on_message(&mut self, _: usize, message: MultiValueMessage, cx: &mut Context<Self>) {
        match message {
            MultiValueMessage::State(told) => {
                for (key, told) in told {
                    self.held.entry(key).or_default().merge(&told);
                }
            }
            MultiValueMessage::Gossip => {
                cx.set_timer(MultiValueMessage::Gossip, GOSSIP);
                if let Some(to) = any_other(cx) {
                    cx.send(to, MultiValueMessage::State(self.held.clone()));
                }
            }
        }
    }
}
