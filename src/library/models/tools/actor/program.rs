//! The code and the memory of a node, without their type: an actor, or a replica behind an adapter.

use super::interface::{Actor, Context, Service};
use super::io::{Io, Output};
use super::value::{Payload, Value};
use crate::cluster::{Effects, LogEntry, Outbox, Replica, Request, Setting};
use pillars_core::sim::Rng;
use std::any::Any;
use std::fmt::Debug;

/// The reason for which a handler runs.
pub(super) enum Cause<'a> {
    Start,
    /// A start after a crash that the memory has survived.
    Restart,
    Request(Request, &'a Value),
    Message(usize, &'a Value),
    Timer(&'a Value),
}

pub(super) trait Program: Send + Sync {
    fn handle(&mut self, cause: Cause, io: Io);
    fn copy(&self) -> Box<dyn Program>;
    fn state(&self) -> &dyn Any;
    fn shown(&self) -> &dyn Debug;
    fn encode(&self, out: &mut Vec<u8>);
    fn label(&self) -> String;
    fn message_label(&self, message: &Value) -> String;
    fn log(&self) -> (usize, Vec<LogEntry>);

    fn check(&self, _setting: Setting) {}

    fn service_factor(&self, _message: &Value) -> f64 {
        1.0
    }

    /// Whether the memory survives a crash, as that of a replica does.
    fn is_persistent(&self) -> bool {
        false
    }

    /// Replaces a persistent memory by an encoded one. Returns whether the bytes are valid.
    fn decode(&mut self, _bytes: &[u8]) -> bool {
        false
    }
}

pub(super) struct Acting<A>(pub A);

impl<A: Actor> Program for Acting<A> {
    fn handle(&mut self, cause: Cause, io: Io) {
        let (node, cx) = (io.node, &mut Context::new(io));
        match cause {
            Cause::Start | Cause::Restart => self.0.on_start(cx),
            Cause::Request(request, call) => self.0.on_request(request, call.expect(), cx),
            Cause::Message(from, message) => self.0.on_message(from, message.expect(), cx),
            Cause::Timer(timer) => self.0.on_message(node, timer.expect(), cx),
        }
    }

    fn copy(&self) -> Box<dyn Program> {
        Box::new(Self(self.0.clone()))
    }

    fn state(&self) -> &dyn Any {
        &self.0
    }

    fn shown(&self) -> &dyn Debug {
        &self.0
    }

    fn encode(&self, out: &mut Vec<u8>) {
        self.0.write(out);
    }

    fn label(&self) -> String {
        self.0.label()
    }

    fn message_label(&self, message: &Value) -> String {
        A::message_label(&message.expect())
    }

    fn service_factor(&self, message: &Value) -> f64 {
        self.0.service_factor(&message.expect())
    }

    fn log(&self) -> (usize, Vec<LogEntry>) {
        (self.0.compacted(), self.0.entries())
    }
}

/// A `Replica` that can be a node of a `System`: one whose state and messages are defined in
/// `data!`.
pub trait DataReplica: Payload + Replica<Object: Service, Message: Payload> {}

impl<R: Payload + Replica<Object: Service, Message: Payload>> DataReplica for R {}

pub(super) struct Replicating<R>(pub R);

impl<R: DataReplica> Program for Replicating<R> {
    fn handle(&mut self, cause: Cause, mut io: Io) {
        // The seed counts as a choice only if the replica draws from it.
        let random = Rng::new(io.around.choose(0) as u64, io.node as u64, "replica");
        let out = &mut Outbox::outside(io.node, io.roles.nodes(), random.clone());
        out.set_now(io.around.now);
        out.expired = io.around.expired;
        match cause {
            Cause::Start => self.0.start(out),
            Cause::Restart => self.0.restart(out),
            Cause::Request(request, call) => self.0.call(request, call.expect(), out),
            Cause::Message(from, message) => self.0.message(from, message.expect(), out),
            Cause::Timer(name) => self.0.timer(name.expect(), out),
        }
        if out.random().bits() == { random }.bits() {
            io.around.chosen.pop();
        }
        io.around.has_read_now |= out.has_read_clock();
        let Effects { sends, replies, refusals, timers } = out.take();
        for (to, message) in sends {
            io.send(to, Value::new(message));
        }
        for (request, reply) in replies {
            io.output(Output::Reply(request, Value::new(reply)));
        }
        for request in refusals {
            io.output(Output::Refuse(request));
        }
        for (delay, name) in timers.into_iter().filter(|(delay, _)| delay.is_finite()) {
            io.set_timer(Value::new(name), (delay, delay), false);
        }
    }

    fn copy(&self) -> Box<dyn Program> {
        Box::new(Self(self.0.clone()))
    }

    fn state(&self) -> &dyn Any {
        &self.0
    }

    fn shown(&self) -> &dyn Debug {
        &self.0
    }

    fn encode(&self, out: &mut Vec<u8>) {
        self.0.write(out);
    }

    fn label(&self) -> String {
        self.0.label()
    }

    fn message_label(&self, message: &Value) -> String {
        R::message_label(&message.expect())
    }

    fn log(&self) -> (usize, Vec<LogEntry>) {
        (self.0.compacted(), self.0.entries())
    }

    fn check(&self, setting: Setting) {
        self.0.check(setting);
    }

    fn is_persistent(&self) -> bool {
        true
    }

    fn decode(&mut self, mut bytes: &[u8]) -> bool {
        R::read(&mut bytes).map(|replica| self.0 = replica).is_some()
    }
}
