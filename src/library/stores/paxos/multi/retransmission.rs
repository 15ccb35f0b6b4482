//! Sends the messages of Multi-Paxos again when they are overdue.
//!
//! A message that is only crossing an ocean should not be repeated, so the first timeout follows the round trips that the
//! replica has measured. There is one tick for each heartbeat. At each tick, a replica sends another one at most one
//! repeated message of each kind, however long its backlog is.

use super::super::command::Command;
use super::super::multi_message::MultiPaxosMessage::{Accept, Fetch, Forward};
use super::{Leadership, MultiPaxos, Role};
use crate::retransmission::Retransmission;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::Context;
use std::collections::VecDeque;

/// The number of recent round trips that are remembered.
const SAMPLES: usize = 16;

/// The timeout as a multiple of the shortest recent round trip. The shortest is used because a round trip that has
/// needed a second attempt says nothing about the network.
const MARGIN: f64 = 5.0;

/// The recent round trips of one kind of message, in milliseconds.
#[derive(Clone, Debug, Default)]
pub(super) struct RoundTrips(VecDeque<f64>);

/// A message that has not been answered: when it was first sent, and when to repeat it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Unanswered {
    sent: f64,
    retransmission: Retransmission,
}

encoded! { struct RoundTrips(VecDeque<f64>) }
encoded! { struct Unanswered { sent, retransmission } }

impl RoundTrips {
    /// Measures the round trip of a message that has just been answered. `heartbeat` is the length of a tick.
    pub fn record(&mut self, message: Unanswered, now: f64, heartbeat: f64) {
        if self.0.len() == SAMPLES {
            self.0.pop_front();
        }
        // Without this bound, an outage would make the next timeouts as long as the outage itself.
        let timeout = message.retransmission.timeout as f64 * heartbeat;
        self.0.push_back((now - message.sent).min(timeout));
    }
}

impl MultiPaxos {
    /// A message that has just been sent. Before the first measurement, it is repeated after an election timeout.
    pub(super) fn unanswered(&self, round_trips: &RoundTrips, now: f64) -> Unanswered {
        let shortest = round_trips.0.iter().copied().reduce(f64::min);
        let timeout = shortest.map_or(self.timeout, |time| MARGIN * time);
        let ticks = (timeout / self.heartbeat).ceil().max(1.0);
        Unanswered { sent: now, retransmission: Retransmission::after(ticks as u64) }
    }

    /// Stops repeating a forwarded call that has been decided. Its round trip is measured now and not when the call is
    /// executed, because that wait depends on earlier slots, whose decisions may have been lost.
    pub(super) fn stop_forwarding(&mut self, command: Command, cx: &mut Context<Self>) {
        if let Command::Call { node, number, .. } = command
            && node == cx.node()
            && let Some(waiting) = self.waiting.get_mut(&number)
            && let Some(forwarded) = waiting.forwarded.take()
        {
            self.forwarding_times.record(forwarded, cx.now(), self.heartbeat);
        }
    }

    pub(super) fn forget_expired_calls(&mut self, cx: &Context<Self>) {
        self.waiting.retain(|_, waiting| !cx.has_expired(waiting.request));
    }

    /// Counts a tick, and repeats what is overdue, because it may have been lost.
    pub(super) fn resend_overdue(&mut self, cx: &mut Context<Self>) {
        self.forget_expired_calls(cx);
        if let Role::Leader(leadership) = &mut self.role {
            leadership.resend_proposals(cx);
        } else if let Some(leader) = self.leader {
            self.resend_calls(leader, cx);
            self.ask_for_decisions(leader, cx);
        }
    }

    fn resend_calls(&mut self, leader: usize, cx: &mut Context<Self>) {
        let mut commands = vec![];
        for (&number, waiting) in &mut self.waiting {
            if waiting.forwarded.as_mut().is_some_and(|it| it.retransmission.tick()) {
                commands.push(Command::Call { node: cx.node(), number, call: waiting.call });
            }
        }
        if !commands.is_empty() {
            cx.send(leader, Forward { commands });
        }
    }

    /// Asks for the decisions that this node is missing. They may only have been overtaken, so they get some time to arrive.
    fn ask_for_decisions(&mut self, leader: usize, cx: &mut Context<Self>) {
        let applied = self.store.applied();
        if self.missing.is_none_or(|(decided, _)| applied >= decided) {
            let Unanswered { retransmission, .. } =
                self.unanswered(&self.forwarding_times, cx.now());
            self.missing = (applied < self.decided).then_some((self.decided, retransmission));
        }
        if self.missing.as_mut().is_some_and(|(_, retransmission)| retransmission.tick()) {
            cx.send(leader, Fetch { from: applied });
        }
    }
}

impl Leadership {
    /// Sends each replica the overdue proposals that it has not accepted.
    fn resend_proposals(&mut self, cx: &mut Context<MultiPaxos>) {
        let mut overdue = vec![];
        for (&slot, proposal) in &mut self.open {
            if proposal.unanswered.retransmission.tick() {
                overdue.push((slot, &*proposal));
            }
        }
        for to in 0..cx.nodes() {
            let unanswered = overdue.iter().filter(|(_, it)| !it.votes.contains(&to));
            let slots: Vec<_> = unanswered.map(|(slot, it)| (*slot, it.command)).collect();
            if !slots.is_empty() {
                cx.send(to, Accept { ballot: self.ballot, slots });
            }
        }
    }
}
