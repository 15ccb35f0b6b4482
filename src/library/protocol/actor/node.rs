//! A node at run time: its memory, timers and disk. This is the one definition of what a handler's calls mean; the
//! simulator, the model checker, a replay and a real process differ only in the events that they give it.

use super::disk::{Change, Disk};
use super::io::{Effect, Io, Output, Timer, TimerSetting};
use super::program::{Cause, Program};
use super::roles::Roles;
use super::surroundings::Surroundings;
use super::value::Value;
use crate::cluster::{Request, Seen};
use crate::encoding::Data;
use std::collections::VecDeque;
use std::sync::Arc;

/// Makes the initial memory of the node with a number.
pub(crate) type Make = Arc<dyn Fn(usize) -> Box<dyn Program> + Send + Sync>;

/// What a node can be given.
#[derive(Clone, Debug)]
pub enum Event {
    /// The node starts, at first or after a crash.
    Start,
    /// The request of a client arrives.
    Request(Request, Value),
    /// A message from the node with this number arrives.
    Message(usize, Value),
    /// The timer with this name fires, if it is set.
    Timer(u64),
    /// The sync that the node waits for is complete.
    Synced,
}

/// A node at run time.
pub struct Node {
    number: usize,
    roles: Arc<Roles>,
    make: Make,
    /// Whether it may not restart from stable storage.
    needs_disk: bool,
    pub(crate) program: Box<dyn Program>,
    pub(crate) is_up: bool,
    /// Whether the memory is that from before a crash.
    has_run: bool,
    pub(crate) disk: Disk,
    pub(crate) timers: Vec<Timer>,
    /// What the handlers have done since the sync that is in progress.
    pub(crate) held: VecDeque<Effect>,
    pub(crate) is_syncing: bool,
    /// The messages that the node receives when that sync ends.
    after_sync: Vec<Value>,
}

impl Clone for Node {
    fn clone(&self) -> Self {
        Self {
            roles: self.roles.clone(),
            make: self.make.clone(),
            program: self.program.copy(),
            disk: self.disk.clone(),
            timers: self.timers.clone(),
            held: self.held.clone(),
            after_sync: self.after_sync.clone(),
            ..*self
        }
    }
}

impl Node {
    pub(crate) fn new(number: usize, roles: Arc<Roles>, make: Make, needs_disk: bool) -> Self {
        Self {
            number,
            roles,
            program: make(number),
            make,
            needs_disk,
            is_up: false,
            has_run: false,
            disk: Disk::default(),
            timers: vec![],
            held: VecDeque::new(),
            is_syncing: false,
            after_sync: vec![],
        }
    }

    pub(crate) const fn number(&self) -> usize {
        self.number
    }

    /// Handles an event, and appends to `outputs` what leaves the node.
    pub fn handle(&mut self, event: Event, around: &mut Surroundings, outputs: &mut Vec<Output>) {
        self.run(event, around, outputs);
        self.release(outputs);
    }

    /// Runs the handler of an event, and those of the messages that the node sends to itself.
    pub(crate) fn run(&mut self, event: Event, around: &mut Surroundings, out: &mut Vec<Output>) {
        self.begin(event, around, out);
        while !around.own.is_empty() {
            self.go_on(around, out);
        }
    }

    /// Runs the first of these handlers. A checker looks at the node before it lets it [go on](Node::go_on).
    pub(crate) fn begin(&mut self, event: Event, around: &mut Surroundings, out: &mut Vec<Output>) {
        around.done = 0;
        let is_start = matches!(event, Event::Start);
        let cause = match event {
            Event::Start => Some(self.starts()),
            Event::Request(request, call) => Some(Cause::Request(request, call)),
            Event::Message(from, message) => {
                around.seen.has_arrived = true;
                around.seen.handled |= Seen::kind(message.variant());
                Some(Cause::Message(from, message))
            }
            Event::Timer(name) => {
                let Some(at) = self.timers.iter().position(|it| it.name == name) else { return };
                let timer = self.timers.remove(at).value;
                around.seen.fired |= Seen::kind(timer.variant());
                Some(Cause::Message(self.number, timer))
            }
            Event::Synced => {
                self.is_syncing = false;
                self.disk.sync();
                around.own.extend(self.after_sync.drain(..));
                None
            }
        };
        if let Some(cause) = cause {
            self.call(cause, is_start, around, out);
        }
    }

    /// Runs the handler of the next message that the node has sent to itself.
    pub(crate) fn go_on(&mut self, around: &mut Surroundings, out: &mut Vec<Output>) {
        if let Some(message) = around.own.pop_front() {
            around.seen.handled |= Seen::kind(message.variant());
            self.call(Cause::Message(self.number, message), false, around, out);
        }
    }

    #[inline]
    fn call(
        &mut self,
        cause: Cause,
        is_start: bool,
        around: &mut Surroundings,
        out: &mut Vec<Output>,
    ) {
        let io = Io {
            node: self.number,
            roles: &self.roles,
            around,
            records: is_start.then_some(&self.disk.synced),
            effects: &mut self.held,
            timers: &mut self.timers,
            outputs: out,
        };
        self.program.handle(cause, io);
    }

    fn starts(&mut self) -> Cause {
        self.is_up = true;
        if !std::mem::replace(&mut self.has_run, true) {
            return Cause::Start;
        }
        if self.program.has_stable_storage() {
            assert!(
                !self.needs_disk,
                "in the labs a crash erases a node's memory; remove `has_stable_storage`, and use `write` and `sync`"
            );
            return Cause::Restart;
        }
        self.program = (self.make)(self.number);
        Cause::Start
    }

    /// Carries out what the handlers have done, up to the first sync that has something to do.
    pub(crate) fn release(&mut self, outputs: &mut Vec<Output>) {
        while !self.is_syncing
            && let Some(effect) = self.held.pop_front()
        {
            match effect {
                Effect::Change(change) => self.disk.unsynced.push(change),
                Effect::Output(Output::Sync) if self.disk.unsynced.is_empty() => {}
                Effect::Output(output) => {
                    self.is_syncing = matches!(output, Output::Sync);
                    outputs.push(output);
                }
                Effect::SyncThen(message) => {
                    self.is_syncing = true;
                    self.after_sync.push(message);
                    outputs.push(Output::Sync);
                }
            }
        }
    }

    /// Lets the sync that has just begun do the work of all syncs that wait behind it (group commit). The messages and
    /// replies between those syncs stay held until it ends, so none leaves before the writes that preceded it are durable.
    pub(crate) fn merge_syncs(&mut self) {
        let is_sync =
            |effect: &Effect| matches!(effect, Effect::Output(Output::Sync) | Effect::SyncThen(_));
        let Some(last) = self.held.iter().rposition(is_sync) else { return };
        let later = self.held.split_off(last + 1);
        for effect in std::mem::take(&mut self.held) {
            match effect {
                Effect::Change(change) => self.disk.unsynced.push(change),
                Effect::Output(Output::Sync) => {}
                Effect::SyncThen(message) => self.after_sync.push(message),
                output => self.held.push_back(output),
            }
        }
        self.held.extend(later);
    }

    /// Forgets the order of the messages that wait side by side for a sync, and their repetitions. That changes nothing on
    /// a network that may reorder and repeat messages itself.
    pub(crate) fn merge_held_messages(&mut self) {
        let is_send = |effect: &Effect| matches!(effect, Effect::Output(Output::Send(..)));
        let encoded = |effect: &Effect| {
            let mut bytes = vec![];
            effect.encode(&mut bytes);
            bytes
        };
        let mut held = Vec::from(std::mem::take(&mut self.held));
        held.split_mut(|effect| !is_send(effect)).for_each(|it| it.sort_by_cached_key(encoded));
        held.dedup_by(|one, other| is_send(one) && encoded(one) == encoded(other));
        self.held = held.into();
    }

    /// Whether a handler will run when the sync in progress ends.
    pub(crate) fn awaits_sync(&self) -> bool {
        !self.after_sync.is_empty()
    }

    pub(crate) fn timer(&self, name: u64) -> Option<&Timer> {
        self.timers.iter().find(|timer| timer.name == name)
    }

    /// The timers that a step with these outputs has set, and has not cancelled.
    pub(crate) fn settings(&self, outputs: &[Output]) -> Vec<TimerSetting> {
        let setting = |output: &Output| match output {
            Output::Timer(name, _) => Some((*name, self.timer(*name)?.delays)),
            _ => None,
        };
        outputs.iter().filter_map(setting).collect()
    }

    /// The text of a timer in pictures.
    pub(crate) fn timer_text(&self, timer: &Value) -> String {
        let label = self.program.message_label(timer);
        if label.is_empty() { timer.line() } else { label }
    }

    /// The name of the timer that is due first, and its time on the monotonic clock.
    pub fn next_timer(&self) -> Option<(u64, f64)> {
        let timers = self.timers.iter().map(|timer| (timer.name, timer.deadline));
        timers.min_by(|a, b| a.1.total_cmp(&b.1))
    }

    /// Lets time pass, so that timers which wait for messages may fire.
    pub(crate) fn let_time_pass(&mut self) {
        self.timers.iter_mut().for_each(|timer| timer.has_waited = true);
    }

    /// Crashes the node, which loses up to this many of its unsynced writes.
    pub(crate) fn crash(&mut self, loses: usize) {
        (self.is_up, self.is_syncing) = (false, false);
        self.disk.crash(loses);
        self.timers.clear();
        self.held.clear();
        self.after_sync.clear();
    }

    /// Replaces the node by one that has never run.
    pub(crate) fn lose_disk(&mut self) {
        *self = Self::new(self.number, self.roles.clone(), self.make.clone(), self.needs_disk);
    }

    /// Appends bytes that are equal only for nodes that behave alike, if timers may fire at any time.
    pub(crate) fn encode(&self, out: &mut Vec<u8>) {
        (self.number, self.is_up, self.has_run).write(out);
        let mut timers: Vec<u64> = self.timers.iter().map(|timer| timer.name).collect();
        timers.sort_unstable();
        timers.write(out);
        if self.is_up || self.has_stable_storage() {
            self.program.encode(out);
        }
        if self.awaits_sync() {
            (self.after_sync.len(), self.held.len()).write(out);
            self.after_sync.iter().for_each(|message| message.encode(out));
            self.held.iter().for_each(|effect| effect.encode(out));
        }
    }

    /// The changes since the last sync.
    pub fn unsynced(&self) -> &[Change] {
        &self.disk.unsynced
    }

    /// Removes and returns the changes since the last sync, for a caller that keeps a real disk.
    pub fn take_changes(&mut self) -> Vec<Change> {
        self.disk.synced = vec![];
        std::mem::take(&mut self.disk.unsynced)
    }

    /// Gives a node that has not started the records of a real disk. With stable storage, the last of them is its memory.
    /// Returns whether they are valid.
    pub fn recover(&mut self, records: Vec<Value>) -> bool {
        if !self.has_stable_storage() {
            self.disk.synced = records;
            return true;
        }
        self.has_run = !records.is_empty();
        records.last().is_none_or(|memory| self.program.decode(&memory.bytes()))
    }

    /// Whether the memory survives a crash.
    pub fn has_stable_storage(&self) -> bool {
        self.program.has_stable_storage()
    }

    /// Appends the encoded memory to `out`.
    pub fn memory(&self, out: &mut Vec<u8>) {
        self.program.encode(out);
    }
}
