//! Records a simulated run for its moving picture.

use crate::cluster::nodes::Nodes;
use crate::cluster::recording::{Cause, Countdown, Moment, NodeView, Recording, Sent};
use crate::cluster::turn::{Input, SYNC};
use pillars_history::consistency::{End, Operation};
use std::collections::BTreeMap;
use std::fmt::Display;

/// The most bytes of a record. Each moment has the whole state of its node, so a long run would fill the memory.
const MOST: usize = 32_000_000;

/// A timer's name, and the times at which it was set and is due.
type Pending = (u64, f64, f64);

#[derive(Debug)]
pub(crate) struct Recorder {
    recording: Recording,
    /// The index of each message in flight, by the simulator's number for it.
    flying: BTreeMap<u32, usize>,
    timers: Vec<Vec<Pending>>,
    bytes: usize,
}

impl Recorder {
    pub fn new(nodes: Vec<String>) -> Self {
        let timers = vec![vec![]; nodes.len()];
        let recording = Recording { nodes, ..Recording::default() };
        Self { recording, flying: BTreeMap::new(), timers, bytes: 0 }
    }

    /// Begins a moment. Until the run has ended, a call has the number of its request in place of its client.
    pub fn begins(&mut self, time: f64, node: usize, cause: Cause) {
        if self.bytes > MOST {
            self.recording.cut_short.get_or_insert(time);
            return;
        }
        self.bytes += size_of::<Moment>();
        self.recording.moments.push(Moment { time, node, cause, ..Moment::default() });
    }

    fn latest(&mut self) -> Option<&mut Moment> {
        let Recording { moments, cut_short, .. } = &mut self.recording;
        moments.last_mut().filter(|_| cut_short.is_none())
    }

    /// Begins the moment in which a node handles an input. `clock` is the time by the node's own clock.
    pub fn handles(&mut self, nodes: &dyn Nodes, node: usize, input: Input, time: f64, clock: f64) {
        let cause = match input {
            Input::Start => Cause::Start,
            Input::Restart { .. } => Cause::Restart,
            Input::Message { message, .. } => {
                self.flying.get(&message).map_or(Cause::Unknown, |at| Cause::Arrival(*at))
            }
            Input::Timer(SYNC) => Cause::Sync,
            Input::Timer(name) => {
                nodes.due_timer(node, name, clock).map_or(Cause::Unknown, Cause::Timer)
            }
            Input::Request(request) => Cause::Call(request, String::new()),
        };
        self.begins(time, node, cause);
    }

    pub fn sets_timer(&mut self, node: usize, timer: Pending) {
        if self.recording.cut_short.is_none() {
            self.timers[node].push(timer);
        }
    }

    /// Records the state of a node after its step or its crash.
    pub fn sees(&mut self, nodes: &dyn Nodes, node: usize, is_up: bool) {
        let Some(now) = self.latest().map(|it| it.time) else { return };
        let view = NodeView { is_up, ..nodes.view(node) };
        let pending = &mut self.timers[node];
        pending.retain(|(.., due)| is_up && *due > now);
        let countdown = |text, &(_, set, due): &Pending| Countdown { text, set, due: Some(due) };
        // A timer replaces the earlier ones of its name.
        let latest = |name| pending.iter().rfind(|it| it.0 == name);
        let named = nodes.timers(node).into_iter();
        let timers = Vec::from_iter(named.filter_map(|it| Some(countdown(it.1, latest(it.0)?))));
        let lists = [&view.synced, &view.unsynced, &view.waiting].into_iter().flatten();
        self.bytes +=
            view.fields.len() + lists.map(|it| it.len() + size_of::<String>()).sum::<usize>();
        self.bytes += size_of_val(&view.entries[..]) + size_of_val(&timers[..]);
        if let Some(moment) = self.latest() {
            (moment.after, moment.timers) = (Some(view), timers);
        }
    }

    pub fn sends(&mut self, number: u32, message: Sent) {
        let at = self.recording.messages.len();
        let Some(moment) = self.latest() else { return };
        moment.sent.push(at);
        self.bytes += size_of::<Sent>() + message.text.len();
        self.flying.insert(number, at);
        self.recording.messages.push(message);
    }

    pub fn loses(&mut self, number: u32) {
        if let Some(&at) = self.flying.get(&number)
            && let Some(moment) = self.latest()
        {
            moment.lost.push(at);
        }
    }

    pub fn answers(&mut self, request: usize) {
        if let Some(moment) = self.latest() {
            moment.answers.push((request, String::new()));
        }
    }

    pub fn alarms(&mut self, text: String) {
        if let Some(moment) = self.latest() {
            moment.alarms.push(text);
        }
    }

    /// The record, in which requests are still numbers.
    pub fn ends(self) -> Recording {
        self.recording
    }
}

/// Replaces the number of each request in a record by its client and its text.
pub(crate) fn name_requests<Call: Display, Reply: Display>(
    recording: &mut Recording,
    operations: &[Operation<Call, Reply>],
) {
    for moment in &mut recording.moments {
        if let Cause::Call(request, _) = moment.cause {
            let operation = &operations[request];
            moment.cause = Cause::Call(operation.process, operation.call.to_string());
        }
        for answer in &mut moment.answers {
            let operation = &operations[answer.0];
            *answer = match &operation.end {
                Some(End::Returned(reply)) => (operation.process, reply.to_string()),
                _ => (operation.process, "refused".to_owned()),
            };
        }
    }
}
