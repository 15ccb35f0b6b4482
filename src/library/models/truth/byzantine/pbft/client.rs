//! The client that runs on each replica's node. It is not part of the replica, and is honest even if the replica is
//! faulty.

use super::{Pbft, PbftMessage, RETRY};
use crate::paxos::Command;
use crate::retransmission::Retransmission;
use pillars_tools::cluster::{Outbox, Replica, Request};
use pillars_tools::consistency::{KeyValueCall, RegisterReply};
use pillars_tools::encoded;

/// A request that has not received f + 1 equal replies yet.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    request: Request,
    call: KeyValueCall,
    /// The replies, each with the replica that sent it.
    replies: Vec<(usize, RegisterReply)>,
    retransmission: Retransmission,
}

encoded! { struct Pending { request, call, replies, retransmission } }

impl Pbft {
    /// Sends a new request to the primary.
    pub(super) fn asks_primary(
        &mut self,
        request: Request,
        call: KeyValueCall,
        out: &mut Outbox<Self>,
    ) {
        // If the retry timer is already running, its next tick comes too soon.
        let (number, retransmission) =
            (request.number(), Retransmission::after(self.retries.into()));
        self.pending.insert(number, Pending { request, call, replies: vec![], retransmission });
        self.asks(
            self.primary(out.nodes()),
            vec![Command::Call { node: self.node, number, call }],
            out,
        );
        self.sets_retry_timer(out);
    }

    /// Sends the overdue requests to all replicas, and forgets those that nobody waits for.
    pub(super) fn asks_all(&mut self, out: &mut Outbox<Self>) {
        self.retries = false;
        self.pending.retain(|_, pending| !out.has_expired(pending.request));
        let mut commands = vec![];
        for (&number, pending) in &mut self.pending {
            if pending.retransmission.tick() {
                commands.push(Command::Call { node: self.node, number, call: pending.call });
            }
        }
        for to in (0..out.nodes()).filter(|_| !commands.is_empty()) {
            self.asks(to, commands.clone(), out);
        }
        self.sets_retry_timer(out);
    }

    fn sets_retry_timer(&mut self, out: &mut Outbox<Self>) {
        if !self.retries && !self.pending.is_empty() {
            self.retries = true;
            out.set_timer(self.patience, RETRY);
        }
    }

    /// Sends requests to a replica.
    fn asks(&mut self, to: usize, commands: Vec<Command>, out: &mut Outbox<Self>) {
        match to == self.node {
            true => self.message(to, PbftMessage::Request { commands }, out),
            false => out.send(to, PbftMessage::Request { commands }),
        }
    }

    /// Receives a reply. The client accepts a result that f + 1 replicas agree on.
    pub(super) fn hears_reply(
        &mut self,
        from: usize,
        number: usize,
        reply: RegisterReply,
        out: &mut Outbox<Self>,
    ) {
        let needed = self.most_faults(out.nodes()) + 1;
        let Some(pending) = self.pending.get_mut(&number) else { return };
        if !pending.replies.contains(&(from, reply)) {
            pending.replies.push((from, reply));
        }
        if pending.replies.iter().filter(|(_, other)| *other == reply).count() >= needed {
            out.reply(pending.request, reply);
            self.pending.remove(&number);
        }
    }
}
