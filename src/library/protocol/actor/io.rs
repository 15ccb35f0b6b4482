//! What a handler does, without types: the inside of a `Context`.

use super::disk::Change;
use super::roles::Roles;
use super::surroundings::Surroundings;
use super::value::Value;
use crate::cluster::{Request, Seen};
use crate::encoding::Data;
use std::collections::VecDeque;
use std::panic::Location;
use std::slice::from_ref;

/// The most that the handlers of one step may do.
const MOST: usize = 100_000;

/// Something that leaves a node.
#[derive(Clone, Debug)]
pub enum Output {
    /// A message for the node with this number.
    Send(usize, Value),
    /// The reply to a request.
    Reply(Request, Value),
    /// A request is refused.
    Refuse(Request),
    /// A timer with this name is due after this many milliseconds, unless it is cancelled or replaced.
    Timer(u64, f64),
    /// A sync begins. Nothing but timers leaves the node until it is complete.
    Sync,
}

/// Something that a handler does, and that waits for earlier syncs.
#[derive(Clone, Debug)]
pub(crate) enum Effect {
    Output(Output),
    Change(Change),
    /// A sync, at whose end the node receives this message from itself.
    SyncThen(Value),
}

impl Effect {
    /// Appends bytes that are equal only for equal effects.
    pub fn encode(&self, out: &mut Vec<u8>) {
        let (kind, number, values): (u8, usize, &[Value]) = match self {
            Self::Output(Output::Send(to, message)) => (0, *to, from_ref(message)),
            Self::Output(Output::Reply(request, reply)) => (1, request.number(), from_ref(reply)),
            Self::Output(Output::Refuse(request)) => (2, request.number(), &[]),
            Self::Output(Output::Sync | Output::Timer(..)) => (3, 0, &[]),
            Self::SyncThen(message) => (4, 0, from_ref(message)),
            Self::Change(Change::Append(record)) => (5, 0, from_ref(record)),
            Self::Change(Change::Rewrite(records)) => (6, records.len(), records),
        };
        (kind, number).write(out);
        values.iter().for_each(|value| value.encode(out));
    }
}

/// A timer that a step sets: its name, and its shortest and its longest delay.
pub(crate) type TimerSetting = (u64, (f64, f64));

#[derive(Clone, Debug)]
pub(crate) struct Timer {
    pub name: u64,
    pub value: Value,
    /// The time on the node's monotonic clock at which it is due.
    pub deadline: f64,
    /// The time and the step of a run without time in which it was set, and the place in the code.
    pub set_at: f64,
    pub set_in: usize,
    pub site: &'static Location<'static>,
    /// Its shortest and its longest delay.
    pub delays: (f64, f64),
    /// Whether the network has been empty since it was set. A timer that waits for messages fires only then.
    pub has_waited: bool,
}

impl Timer {
    /// Equal timers have the same name. It is never that of the simulator's sync.
    pub fn name_of(value: &Value) -> u64 {
        value.fingerprint() >> 1
    }

    /// The time at which it is due if its delay is the longest.
    pub fn latest(&self) -> f64 {
        self.set_at + self.delays.1
    }

    pub fn is_random(&self) -> bool {
        self.delays.0 < self.delays.1
    }
}

pub(crate) struct Io<'a> {
    pub node: usize,
    pub roles: &'a Roles,
    pub around: &'a mut Surroundings,
    /// The records on the disk, while the node starts.
    pub records: Option<&'a [Value]>,
    pub effects: &'a mut VecDeque<Effect>,
    pub timers: &'a mut Vec<Timer>,
    pub outputs: &'a mut Vec<Output>,
}

impl Io<'_> {
    fn count(&mut self) {
        self.around.done += 1;
        assert!(
            self.around.done <= MOST,
            "a handler sends, writes or sets timers without end: 100,000 times in one step"
        );
    }

    #[track_caller]
    pub fn send(&mut self, to: usize, message: Value) {
        let nodes = self.roles.nodes();
        assert!(
            to < nodes,
            "Context::send: there are {nodes} nodes, numbered from 0, but the message is to {to}"
        );
        if to == self.node {
            self.count();
            return self.around.own.push_back(message);
        }
        self.output(Output::Send(to, message));
    }

    pub fn output(&mut self, output: Output) {
        self.effect(Effect::Output(output));
    }

    pub fn change(&mut self, change: Change) {
        self.effect(Effect::Change(change));
    }

    #[inline]
    pub fn effect(&mut self, effect: Effect) {
        self.count();
        self.effects.push_back(effect);
    }

    /// Sets a timer with a delay from `least` to `most`, in place of an equal one.
    #[track_caller]
    pub fn set_timer(&mut self, value: Value, (least, most): (f64, f64)) {
        assert!(
            0.0 <= least && least <= most && most.is_finite(),
            "Context::set_timer: the delay must be a number of at least 0 or a rising range of such \
             numbers, in milliseconds, but it is from {least} to {most}"
        );
        self.count();
        let (name, delay) = (Timer::name_of(&value), self.around.delay(least, most));
        self.timers.retain(|timer| timer.name != name);
        self.around.seen.set |= Seen::kind(value.variant());
        self.timers.push(Timer {
            name,
            value,
            deadline: self.around.now + delay,
            set_at: self.around.now,
            set_in: self.around.step,
            site: Location::caller(),
            delays: (least, most),
            has_waited: false,
        });
        self.outputs.push(Output::Timer(name, delay));
    }

    pub fn cancel_timer(&mut self, value: &Value) {
        let name = Timer::name_of(value);
        self.timers.retain(|timer| timer.name != name);
    }

    #[track_caller]
    pub fn choose(&mut self, options: usize) -> usize {
        assert!(options >= 1, "Context::choose: there must be at least 1 option, but there are 0");
        self.count();
        self.around.choose(options)
    }
}
