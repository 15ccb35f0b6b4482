//! The client that runs on each replica's node. It is not part of the replica, and is honest even if the replica is
//! faulty.

use super::{Pbft, PbftMessage};
use crate::paxos::Command;
use crate::retransmission::Retransmission;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context};
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{KeyValueCall, RegisterReply};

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
    pub(super) fn send_request(
        &mut self,
        request: Request,
        call: KeyValueCall,
        cx: &mut Context<Self>,
    ) {
        // If the retry timer is already running, its next tick comes too soon.
        let (number, retransmission) =
            (request.number(), Retransmission::after(self.is_retry_timer_set.into()));
        self.pending.insert(number, Pending { request, call, replies: vec![], retransmission });
        self.send_requests_to(
            self.primary(cx.nodes()),
            vec![Command::Call { node: self.node, number, call }],
            cx,
        );
        self.set_retry_timer(cx);
    }

    /// Sends the overdue requests to all replicas, and forgets those that nobody waits for.
    pub(super) fn retransmit_requests(&mut self, cx: &mut Context<Self>) {
        self.is_retry_timer_set = false;
        self.pending.retain(|_, pending| !cx.has_expired(pending.request));

        let mut commands = vec![];
        for (&number, pending) in &mut self.pending {
            if pending.retransmission.tick() {
                commands.push(Command::Call { node: self.node, number, call: pending.call });
            }
        }

        // The primary may be faulty. Backups that hear of a request will replace it if it does not order that request.
        for to in (0..cx.nodes()).filter(|_| !commands.is_empty()) {
            self.send_requests_to(to, commands.clone(), cx);
        }
        self.set_retry_timer(cx);
    }

    fn set_retry_timer(&mut self, cx: &mut Context<Self>) {
        if !self.is_retry_timer_set && !self.pending.is_empty() {
            self.is_retry_timer_set = true;
            cx.set_timer(PbftMessage::Retry, self.client_timeout);
        }
    }

    /// Sends requests to a replica.
    fn send_requests_to(&mut self, to: usize, commands: Vec<Command>, cx: &mut Context<Self>) {
        match to == self.node {
            true => self.on_message(to, PbftMessage::Request { commands }, cx),
            false => cx.send(to, PbftMessage::Request { commands }),
        }
    }

    /// Receives a reply. The client accepts a result that f + 1 replicas agree on.
    pub(super) fn on_reply(
        &mut self,
        from: usize,
        number: usize,
        reply: RegisterReply,
        cx: &mut Context<Self>,
    ) {
        let needed = self.tolerated_faults(cx.nodes()) + 1;
        let Some(pending) = self.pending.get_mut(&number) else { return };
        if !pending.replies.contains(&(from, reply)) {
            pending.replies.push((from, reply));
        }
        if pending.replies.iter().filter(|(_, other)| *other == reply).count() >= needed {
            cx.reply(pending.request, reply);
            self.pending.remove(&number);
        }
    }
}
