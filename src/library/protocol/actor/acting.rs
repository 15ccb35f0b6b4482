//! An actor as the program of a node.

use super::interface::{Actor, Context};
use super::io::Io;
use super::program::{Cause, Program};
use super::value::Value;
use crate::cluster::{LogEntry, Setting};
use std::any::Any;
use std::fmt::Debug;

struct Acting<A>(A);

/// The program of an actor. Cells reuse the library's optimised instances of this function, and of what it refers to.
#[inline(never)]
pub(crate) fn program_of<A: Actor>(actor: A) -> Box<dyn Program> {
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
