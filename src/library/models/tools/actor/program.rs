//! The code and the memory of a node, without their type.

use super::interface::{Actor, Context};
use super::io::Io;
use super::value::Value;
use crate::cluster::{LogEntry, Request, Setting};
use std::any::Any;
use std::fmt::Debug;

/// The reason for which a handler runs.
pub(super) enum Cause {
    Start,
    /// A start after a crash that the memory has survived.
    Restart,
    Request(Request, Value),
    Message(usize, Value),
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
    fn check(&self, setting: Setting);
    fn service_factor(&self, message: &Value) -> f64;
    fn has_stable_storage(&self) -> bool;

    /// Replaces the memory by an encoded one. Returns whether the bytes are valid.
    fn decode(&mut self, bytes: &[u8]) -> bool;
}

struct Acting<A>(A);

/// The program of an actor. Cells reuse the library's optimised instances of this function, and of what it refers to.
#[inline(never)]
pub(super) fn program_of<A: Actor>(actor: A) -> Box<dyn Program> {
    Box::new(Acting(actor))
}

impl<A: Actor> Program for Acting<A> {
    fn handle(&mut self, cause: Cause, io: Io) {
        let cx = &mut Context::new(io);
        match cause {
            Cause::Start => self.0.on_start(cx),
            Cause::Restart => self.0.on_restart(cx),
            Cause::Request(request, call) => self.0.on_request(request, call.unwrapped(), cx),
            Cause::Message(from, message) => self.0.on_message(from, message.unwrapped(), cx),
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
        message.with(|message| self.0.service_factor(message))
    }

    fn log(&self) -> (usize, Vec<LogEntry>) {
        (self.0.compacted(), self.0.entries())
    }

    fn check(&self, setting: Setting) {
        self.0.check_setting(setting);
    }

    fn has_stable_storage(&self) -> bool {
        self.0.has_stable_storage()
    }

    fn decode(&mut self, mut bytes: &[u8]) -> bool {
        A::read(&mut bytes).map(|actor| self.0 = actor).is_some()
    }
}
