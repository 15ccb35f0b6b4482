//! What an eventually consistent store owes its clients besides agreement. It may be late, but it may not invent a
//! value, and it can guarantee to keep the updates that it has acknowledged.

mod counters;
mod own_objects;
mod registers;
mod sets;
mod sums;
mod superseded;

pub use counters::FinalSums;
pub use sets::required_members;

pub(crate) use counters::COUNTER;
pub(crate) use registers::{KEY_VALUE, MULTI_VALUE, REGISTER};
pub(crate) use sets::SET;

use super::history::{EventKind, History, Operation};
use super::specification::Specification;
use super::validity::{Crashes, EventualChecks, ReadValidity, Retention};

impl<Call, Reply> History<Call, Reply> {
    /// Checks that no read returns an invented value, as eventual consistency requires; see
    /// [`ReadValidity`]. The check is complete for registers, key-value stores, counters and sets. For
    /// transactions it checks each key separately. For any other object it checks the reads that
    /// return before a second update is called.
    pub fn read_validity<S: Specification<Call = Call, Reply = Reply>>(
        &self,
        object: &S,
    ) -> ReadValidity {
        match object.eventual_checks() {
            Some(checks) => (checks.validity)(self),
            None => own_objects::validity(object, self),
        }
    }

    /// The calls and the replies in the order in which they happened. Each has the index of its operation, and a call
    /// has no reply. Refused operations are left out, because they must have no effect.
    pub(crate) fn calls_and_replies(
        &self,
    ) -> impl Iterator<Item = (usize, &Operation<Call, Reply>, Option<&Reply>)> {
        self.events().iter().filter_map(|event| {
            let operation = &self.operations()[event.operation];
            match event.kind {
                EventKind::Invoked if !operation.has_failed() => {
                    Some((event.operation, operation, None))
                }
                EventKind::Returned => Some((event.operation, operation, operation.reply())),
                _ => None,
            }
        })
    }

    /// The operations that began before the time `settled` and were not refused. The fuzzer makes a few more updates
    /// after the final reads, perhaps in the same instant, and the reads owe nothing to those.
    fn before_final_reads(&self, settled: f64) -> impl Iterator<Item = &Operation<Call, Reply>> {
        self.operations().iter().filter(move |it| it.invoked < settled && !it.has_failed())
    }

    /// The calls of those operations, and the replies that had come by the time `settled`, in their order.
    fn events_before_final_reads(
        &self,
        settled: f64,
    ) -> impl Iterator<Item = (usize, &Operation<Call, Reply>, Option<&Reply>)> {
        self.calls_and_replies().filter(move |(_, it, reply)| {
            it.invoked < settled && (reply.is_none() || it.is_acknowledged_by(settled))
        })
    }

    /// The replies to the operations that began at the time `settled` or later, each with its index and its call.
    fn final_replies(&self, settled: f64) -> impl Iterator<Item = (usize, &Call, &Reply)> {
        let all = self.operations().iter().enumerate();
        all.filter(move |(_, it)| it.invoked >= settled)
            .filter_map(|(index, it)| Some((index, &it.call, it.reply()?)))
    }

    /// The operations that were called before this one returned.
    fn called_before(&self, operation: usize) -> impl Iterator<Item = &Operation<Call, Reply>> {
        let events = self.events().iter();
        events
            .take_while(move |it| (it.operation, it.kind) != (operation, EventKind::Returned))
            .filter(|it| it.kind == EventKind::Invoked)
            .map(|it| &self.operations()[it.operation])
    }
}

impl<Call, Reply> Operation<Call, Reply> {
    fn is_acknowledged_by(&self, time: f64) -> bool {
        self.reply().is_some() && self.ended <= time
    }
}

/// The verdict on a reply of the wrong kind, such as "ok" for a read.
fn wrong_kind(operation: usize) -> ReadValidity {
    ReadValidity::Invented {
        operation,
        why: "that reply belongs to another kind of call".to_owned(),
    }
}

fn was_refused(call: &impl std::fmt::Display) -> String {
    format!("“{call}” was refused, so it must have no effect")
}

fn misses(call: &impl std::fmt::Display) -> String {
    format!("which misses the acknowledged update “{call}”")
}

#[cfg(test)]
mod tests;
