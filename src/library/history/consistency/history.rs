//! Histories: the operations that clients called, with their replies and times.

use super::history_error::HistoryError;
use std::collections::BTreeMap;
use std::fmt::{self, Display};

/// The history of an object: the operations of its clients (processes), with their replies and
/// times, in the order in which they started. Each process has at most one operation at a time.
/// Times may be in any unit, on one clock; simulated clusters use milliseconds.
///
/// Build it event by event, or from whole operations with [`History::of`].
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = RegisterHistory::new();
/// history.invoke(0, RegisterCall::Write(1), 0.0).invoke(1, RegisterCall::Read, 1.0);
/// history.returns(0, RegisterReply::Written, 2.0).times_out(1, 3.0);
/// let labels: Vec<String> = history.operations().iter().map(Operation::label).collect();
/// assert_eq!(labels, ["write 1", "read ?"]);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct History<Call, Reply> {
    operations: Vec<Operation<Call, Reply>>,
    events: Vec<Event>,
    notes: Vec<(f64, String)>,
    /// The open operation of each process that has one.
    open: BTreeMap<usize, usize>,
    latest: f64,
    origin: Origin,
}

/// Whether a history was read from a file of Jepsen. Histories with the same events are equal wherever they come from.
#[derive(Clone, Copy, Debug)]
enum Origin {
    Recorded,
    Jepsen,
}

impl PartialEq for Origin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// An operation of a client: who called it, when, and how it ended.
///
/// ```
/// # use pillars_history::consistency::*;
/// let read = Operation::new(2, RegisterCall::Read, RegisterReply::Value(Some(3)), 0.5, 1.25);
/// assert_eq!(read.to_string(), "process 2: read → 3 [0.5, 1.25]");
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Operation<Call, Reply> {
    /// The number of the client that called it.
    pub process: usize,
    /// The operation that it called.
    pub call: Call,
    /// The time at which it started.
    pub invoked: f64,
    /// How it ended, or `None` if it was still open at the end of the history.
    pub end: Option<End<Reply>>,
    /// The time at which it ended; infinite if it did not end.
    pub ended: f64,
}

/// How an operation ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End<Reply> {
    /// It returned this reply.
    Returned(Reply),
    /// The client stopped waiting for a reply. The operation may still take effect at any later
    /// time, or never, so it stays pending.
    TimedOut,
    /// The client knows that the operation had no effect.
    Failed,
}

/// The start or the end of an operation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Event {
    /// The time of the event.
    pub at: f64,
    /// The index of the operation in the history.
    pub operation: usize,
    /// What happened to the operation.
    pub kind: EventKind,
}

/// What happened to an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// It started.
    Invoked,
    /// It returned a reply.
    Returned,
    /// Its process stopped waiting for a reply.
    TimedOut,
    /// Its process learned that it had no effect.
    Failed,
}

impl<Call, Reply> Operation<Call, Reply> {
    /// An operation that was answered. The last two arguments are the times at which it started and
    /// returned.
    pub const fn new(
        process: usize,
        call: Call,
        reply: Reply,
        invoked: f64,
        returned: f64,
    ) -> Self {
        Self { process, call, invoked, end: Some(End::Returned(reply)), ended: returned }
    }

    /// An operation that timed out at once, so it stays pending from the time `invoked`, and its
    /// process can start another one.
    pub const fn pending(process: usize, call: Call, invoked: f64) -> Self {
        Self { process, call, invoked, end: Some(End::TimedOut), ended: invoked }
    }

    /// The reply, if there was one.
    pub const fn reply(&self) -> Option<&Reply> {
        match &self.end {
            Some(End::Returned(reply)) => Some(reply),
            _ => None,
        }
    }

    /// Whether nobody knows if the operation took effect, because it timed out or was still open at
    /// the end.
    pub const fn is_pending(&self) -> bool {
        matches!(self.end, None | Some(End::TimedOut))
    }

    /// Whether the operation is known to have had no effect.
    pub const fn has_failed(&self) -> bool {
        matches!(self.end, Some(End::Failed))
    }
}

/// An operation whose call and reply can only be printed. Code that takes these is compiled once for all objects.
#[doc(hidden)]
pub type Printable<'a> = Operation<&'a dyn Display, &'a dyn Display>;

impl<Call: Display, Reply: Display> History<Call, Reply> {
    #[doc(hidden)]
    pub fn printable(&self) -> Vec<Printable<'_>> {
        let all =
            self.operations().iter().map(|Operation { process, call, invoked, end, ended }| {
                let end = end.as_ref().map(|end| match end {
                    End::Returned(reply) => End::Returned(reply as &dyn Display),
                    End::TimedOut => End::TimedOut,
                    End::Failed => End::Failed,
                });
                Printable { process: *process, call, invoked: *invoked, end, ended: *ended }
            });
        all.collect()
    }
}

impl<Call: Display, Reply: Display> Operation<Call, Reply> {
    /// The operation in words: "write 3", "read → 3", "cas 1 2 ?" if it is pending, "write 4
    /// failed". The reply "ok" is left out.
    pub fn label(&self) -> String {
        let call = &self.call;
        match &self.end {
            None | Some(End::TimedOut) => format!("{call} ?"),
            Some(End::Failed) => format!("{call} failed"),
            Some(End::Returned(reply)) => match reply.to_string() {
                text if text == "ok" => call.to_string(),
                text => format!("{call} → {text}"),
            },
        }
    }
}

/// Written as "process 2: read → 3 [0.5, 1.25]".
impl<Call: Display, Reply: Display> Display for Operation<Call, Reply> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "process {}: {} [{}, ", self.process, self.label(), rounded(self.invoked))?;
        if self.is_pending() { write!(f, "∞)") } else { write!(f, "{}]", rounded(self.ended)) }
    }
}

/// A time without the error of binary arithmetic, which turns 146.866745 into 146.86674499999998.
pub(super) fn rounded(time: f64) -> f64 {
    let near = (time * 1e6).round() / 1e6;
    if (near - time).abs() <= 2.0 * f64::EPSILON * time.abs() { near } else { time }
}

impl<Call, Reply> Default for History<Call, Reply> {
    fn default() -> Self {
        Self::new()
    }
}

impl<Call, Reply> History<Call, Reply> {
    /// An empty history.
    pub const fn new() -> Self {
        Self {
            operations: vec![],
            events: vec![],
            notes: vec![],
            open: BTreeMap::new(),
            latest: f64::NEG_INFINITY,
            origin: Origin::Recorded,
        }
    }

    /// An empty history for the events of a Jepsen test.
    pub(super) fn of_jepsen() -> Self {
        Self { origin: Origin::Jepsen, ..Self::new() }
    }

    pub(super) const fn is_from_jepsen(&self) -> bool {
        matches!(self.origin, Origin::Jepsen)
    }

    /// Lets the operations fail that have returned with such a reply.
    pub(super) fn fail_if(&mut self, is_void: impl Fn(&Reply) -> bool) {
        for event in self.events.iter_mut().filter(|event| event.kind == EventKind::Returned) {
            let operation = &mut self.operations[event.operation];
            if operation.reply().is_some_and(&is_void) {
                (operation.end, event.kind) = (Some(End::Failed), EventKind::Failed);
            }
        }
    }

    /// The operations, in the order in which they started.
    pub fn operations(&self) -> &[Operation<Call, Reply>] {
        &self.operations
    }

    /// The starts and ends of all operations, in the order in which they happened. The order also
    /// tells which of two events at the same time happened first.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// Other events with their times, such as the faults that the nemesis of a Jepsen test
    /// injected.
    pub fn notes(&self) -> &[(f64, String)] {
        &self.notes
    }

    /// The number of operations.
    pub fn len(&self) -> usize {
        self.operations.len()
    }

    /// Whether there are no operations.
    pub fn is_empty(&self) -> bool {
        self.operations.is_empty()
    }

    /// The history after its first `events` events. Operations that had not ended by then are open
    /// in it. All notes are kept.
    pub fn prefix(&self, events: usize) -> Self
    where
        Call: Clone,
        Reply: Clone,
    {
        let mut prefix = Self { notes: self.notes.clone(), origin: self.origin, ..Self::new() };
        for &event in self.events.iter().take(events) {
            let operation = &self.operations[event.operation];
            if event.kind == EventKind::Invoked {
                prefix.open.insert(operation.process, event.operation);
                let open = Operation { end: None, ended: f64::INFINITY, ..operation.clone() };
                prefix.operations.push(open);
            } else {
                prefix.open.remove(&operation.process);
                prefix.operations[event.operation] = operation.clone();
            }
            prefix.happens(event);
        }
        prefix
    }

    /// The history of the first `count` operations alone. Unlike a prefix, it keeps their ends, however late they are.
    #[doc(hidden)]
    pub fn first_operations(&self, count: usize) -> Self
    where
        Call: Clone,
        Reply: Clone,
    {
        Self {
            operations: self.operations[..count].to_vec(),
            events: self.events.iter().filter(|it| it.operation < count).copied().collect(),
            notes: self.notes.clone(),
            open: self.open.iter().filter(|it| *it.1 < count).map(|(a, b)| (*a, *b)).collect(),
            latest: self.latest,
            origin: self.origin,
        }
    }

    /// Adds a note about another event at this time.
    pub fn note(&mut self, at: f64, text: &str) -> &mut Self {
        self.notes.push((at, text.to_owned()));
        self
    }

    /// Ends the open operation of a process with a reply.
    ///
    /// # Panics
    /// If the process has no open operation, or if `at` is earlier than the previous event.
    #[track_caller]
    pub fn returns(&mut self, process: usize, reply: Reply, at: f64) -> &mut Self {
        self.ends("History::returns", process, End::Returned(reply), at)
    }

    /// Ends the open operation of a process with a timeout. Nobody knows whether the operation
    /// takes effect, so it stays pending. The process can start another operation.
    ///
    /// # Panics
    /// If the process has no open operation, or if `at` is earlier than the previous event.
    #[track_caller]
    pub fn times_out(&mut self, process: usize, at: f64) -> &mut Self {
        self.ends("History::times_out", process, End::TimedOut, at)
    }

    /// Ends the open operation of a process with a failure: the process knows that the operation
    /// had no effect.
    ///
    /// # Panics
    /// If the process has no open operation, or if `at` is earlier than the previous event.
    #[track_caller]
    pub fn fails(&mut self, process: usize, at: f64) -> &mut Self {
        self.ends("History::fails", process, End::Failed, at)
    }

    #[track_caller]
    fn ends(&mut self, place: &str, process: usize, end: End<Reply>, at: f64) -> &mut Self {
        if let Err(error) = self.try_end(process, end, at) {
            panic!("{place}: {error}");
        }
        self
    }

    /// Ends the open operation of a process, like [`History::returns`], [`History::times_out`] and
    /// [`History::fails`], but returns an error instead of panicking.
    ///
    /// # Errors
    /// If the process has no open operation, or if `at` is earlier than the previous event.
    pub fn try_end(
        &mut self,
        process: usize,
        end: End<Reply>,
        at: f64,
    ) -> Result<(), HistoryError> {
        self.check_time(process, at)?;
        let Some(operation) = self.open.remove(&process) else {
            return Err(HistoryError::NotInvoked { process, at });
        };
        let kind = match end {
            End::Returned(_) => EventKind::Returned,
            End::TimedOut => EventKind::TimedOut,
            End::Failed => EventKind::Failed,
        };
        self.operations[operation].end = Some(end);
        self.operations[operation].ended = at;
        self.happens(Event { at, operation, kind });
        Ok(())
    }

    fn happens(&mut self, event: Event) {
        self.latest = event.at;
        self.events.push(event);
    }

    fn check_time(&self, process: usize, at: f64) -> Result<(), HistoryError> {
        if !at.is_finite() {
            return Err(HistoryError::NotATime { process, at });
        }
        if at < self.latest {
            return Err(HistoryError::Backwards { process, at, before: self.latest });
        }
        Ok(())
    }

    /// Replaces the reply of an answered operation.
    pub(super) fn replace_reply(&mut self, operation: usize, reply: Reply) {
        self.operations[operation].end = Some(End::Returned(reply));
    }

    /// The call of a process's open operation.
    pub(super) fn waits_for(&self, process: usize) -> Option<&Call> {
        self.open.get(&process).map(|&operation| &self.operations[operation].call)
    }
}

impl<Call: Display, Reply> History<Call, Reply> {
    /// Starts an operation of a process.
    ///
    /// # Panics
    /// If the process still has an open operation, or if `at` is earlier than the previous event.
    #[track_caller]
    pub fn invoke(&mut self, process: usize, call: Call, at: f64) -> &mut Self {
        if let Err(error) = self.try_invoke(process, call, at) {
            panic!("History::invoke: {error}");
        }
        self
    }

    /// Starts an operation of a process, like [`History::invoke`], but returns an error instead of
    /// panicking.
    ///
    /// # Errors
    /// If the process still has an open operation, or if `at` is earlier than the previous event.
    pub fn try_invoke(&mut self, process: usize, call: Call, at: f64) -> Result<(), HistoryError> {
        self.check_time(process, at)?;
        if let Some(&open) = self.open.get(&process) {
            let open = &self.operations[open];
            return Err(HistoryError::Overlap {
                process,
                open: (open.call.to_string(), open.invoked),
                next: (call.to_string(), at),
            });
        }
        let operation = self.operations.len();
        self.open.insert(process, operation);
        self.operations.push(Operation {
            process,
            call,
            invoked: at,
            end: None,
            ended: f64::INFINITY,
        });
        self.happens(Event { at, operation, kind: EventKind::Invoked });
        Ok(())
    }

    /// A history of whole operations, which may be in any order. An operation precedes another only
    /// if it ended before the other started. If it ended at the very time at which the other
    /// started, the two are concurrent, except if they belong to the same process. Sometimes
    /// several processes end one operation and start the next at the same time, and no single order
    /// can show this; then each operation that ends precedes each one that starts.
    ///
    /// # Errors
    /// If two operations of a process overlap, if an operation ends before it starts, or if a time
    /// is not finite.
    pub fn of(mut operations: Vec<Operation<Call, Reply>>) -> Result<Self, HistoryError> {
        operations.sort_by(|a, b| {
            let by_time = a.invoked.total_cmp(&b.invoked).then(a.ended.total_cmp(&b.ended));
            a.process.cmp(&b.process).then(by_time)
        });
        // The starts and ends of the operations, which are sorted by time, then by rank, and then by index.
        let mut events = Vec::with_capacity(2 * operations.len());
        let (mut process, mut last, mut rank) = (usize::MAX, f64::NAN, 0u32);
        for (index, operation) in operations.iter().enumerate() {
            if operation.process != process {
                (process, last) = (operation.process, f64::NAN);
            }
            let end = operation.end.as_ref().map(|_| operation.ended);
            if let Some(at) = end.filter(|&at| at < operation.invoked) {
                return Err(HistoryError::Backwards { process, at, before: operation.invoked });
            }
            let next = operations.get(index + 1).filter(|next| next.process == process);
            let goes_on = next.is_some_and(|next| end == Some(next.invoked));
            for (at, is_end) in [(Some(operation.invoked), false), (end, true)] {
                let Some(at) = at else { continue };
                // The rank orders events that have the same time. Starts have even ranks and ends have odd ranks, so a
                // process can end one operation and start the next. An end that is not followed at once by a start of
                // the same process comes last.
                rank = if at == last { rank + 1 } else { u32::from(is_end) };
                last = at;
                let place = if is_end && !goes_on { u32::MAX } else { rank };
                events.push((at, place, index, is_end));
            }
        }
        events.sort_by(|a, b| a.0.total_cmp(&b.0).then((a.1, a.2).cmp(&(b.1, b.2))));
        let mut history = Self::new();
        let (mut calls, mut ends) = (vec![], vec![]);
        for operation in operations {
            calls.push(Some((operation.process, operation.call)));
            ends.push(operation.end.map(|end| (operation.process, end)));
        }
        for (at, _, index, is_end) in events {
            if is_end {
                let Some((process, end)) = ends[index].take() else { continue };
                history.try_end(process, end, at)?;
            } else {
                let Some((process, call)) = calls[index].take() else { continue };
                history.try_invoke(process, call, at)?;
            }
        }
        Ok(history)
    }
}

#[cfg(test)]
#[path = "history_tests.rs"]
mod tests;
