//! The code and the memory of a node, without their type.

use super::io::Io;
use super::value::Value;
use crate::cluster::{LogEntry, Request, Setting};
use std::any::Any;
use std::fmt::Debug;

/// The reason for which a handler runs.
pub(crate) enum Cause {
    Start,
    /// A start after a crash that the memory has survived.
    Restart,
    Request(Request, Value),
    Message(usize, Value),
}

pub(crate) trait Program: Send + Sync {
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
