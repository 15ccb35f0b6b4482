//! Clients and the leader (Ongaro 2014, chapter 6).

use super::log::{ClientCommand, Command, CommandId, Entry};
use super::message::RaftMessage;
use super::node::Raft;
use super::settings::Reads;
use super::store::Known;
use crate::retransmission::Retransmission;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::Context;
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{KeyValueCall, RegisterCall, RegisterReply};
use std::collections::BTreeMap;

/// A request of this node's clients that has not been answered.
#[derive(Clone, Copy, Debug)]
pub(super) struct Open {
    request: Request,
    call: KeyValueCall,
    retransmission: Retransmission,
}

encoded! { struct Open { request, call, retransmission } }

impl Raft {
    /// Receives a request from a client of this node.
    pub(super) fn handle_client_request(
        &mut self,
        request: Request,
        call: KeyValueCall,
        cx: &mut Context<Self>,
    ) {
        if self.serial == 0 {
            self.session = request.number() as u64;
        }
        // If the retry timer is already running, its next tick comes too soon.
        let (serial, retransmission) = (self.serial, Retransmission::after(self.retries.into()));
        self.serial += 1;
        self.open.insert(serial, Open { request, call, retransmission });
        self.forward_requests(&[serial], cx);
        self.set_retry_timer(cx);
    }

    /// Sends all open requests to a new leader.
    pub(super) fn forward_open_requests(&mut self, cx: &mut Context<Self>) {
        self.forget_expired_requests(cx);
        for open in self.open.values_mut() {
            open.retransmission = Retransmission::after(1);
        }
        let serials: Vec<u64> = self.open.keys().copied().collect();
        self.forward_requests(&serials, cx);
    }

    /// Repeats the requests that are overdue, because they may have been lost.
    pub(super) fn retry_requests(&mut self, cx: &mut Context<Self>) {
        self.retries = false;
        self.forget_expired_requests(cx);
        let mut overdue = vec![];
        for (serial, open) in &mut self.open {
            if open.retransmission.tick() {
                overdue.push(*serial);
            }
        }
        self.forward_requests(&overdue, cx);
        if !self.open.is_empty() {
            self.set_retry_timer(cx);
        }
    }

    fn set_retry_timer(&mut self, cx: &mut Context<Self>) {
        if !self.retries {
            self.retries = true;
            cx.set_timer(RaftMessage::Retry, self.settings.heartbeat);
        }
    }

    fn forget_expired_requests(&mut self, cx: &Context<Self>) {
        self.open.retain(|_, open| !cx.has_expired(open.request));
    }

    /// Sends open requests to the leader, if one is known. They share one message, so that a backlog does not flood it.
    fn forward_requests(&mut self, serials: &[u64], cx: &mut Context<Self>) {
        let Some(leader) = self.leader.filter(|_| !serials.is_empty()) else { return };
        let Some((&oldest, _)) = self.open.first_key_value() else { return };
        let command = |&serial: &u64| {
            let id = CommandId { node: self.node, session: self.session, serial };
            ClientCommand { id, oldest, call: self.open[&serial].call }
        };
        let commands = serials.iter().map(command).collect();
        if leader == self.node {
            self.handle_commands(leader, commands, cx);
        } else {
            cx.send(leader, RaftMessage::Forward(commands));
        }
    }

    /// Receives the commands of one node's clients, as the leader.
    pub(super) fn handle_commands(
        &mut self,
        from: usize,
        commands: Vec<ClientCommand>,
        cx: &mut Context<Self>,
    ) {
        // The sender is wrong about the leader, and will try again.
        if !self.is_leader() {
            return;
        }

        let (last_index, reads, mut replies) = (self.last_index(), self.reads.len(), vec![]);
        for command in commands {
            match self.store.known(command.id) {
                Known::Replied(reply) if !self.settings.broken.applies_twice => {
                    replies.push((command.id, reply));
                }
                Known::Forgotten => {}
                _ => self.take_command(command),
            }
        }
        if !replies.is_empty() {
            self.send_replies(from, replies, cx);
        }

        let has_new_reads = self.reads.len() > reads;
        if self.last_index() > last_index {
            self.replicate(cx);
        }
        if has_new_reads {
            self.serve_reads(cx);
            if !self.reads.is_empty() {
                self.begin_round(cx);
            }
        }
    }

    /// Adds a command to the log or to the waiting reads, unless it is there already.
    fn take_command(&mut self, command: ClientCommand) {
        if !self.under_way.insert(command.id) && !self.settings.broken.applies_twice {
            return;
        }
        match (command.call.call, self.settings.reads) {
            (RegisterCall::Read, Reads::Unchecked) => self.reads.push((0, command)),
            (RegisterCall::Read, Reads::Confirmed | Reads::Leased(_)) => {
                self.reads.push((self.round + 1, command))
            }
            _ => self.log.push(Entry { term: self.term, command: Command::Client(command) }),
        }
    }

    /// Answers the reads that are ready. The leader must know everything that was committed before
    /// its term, and that it still led after the reads arrived (Ongaro 2014, section 6.4).
    pub(super) fn serve_reads(&mut self, cx: &mut Context<Self>) {
        if self.reads.is_empty() {
            return;
        }
        let is_unchecked = self.settings.reads == Reads::Unchecked;
        if !is_unchecked && self.log.term(self.commit) != Some(self.term) {
            return;
        }
        let confirmed = if self.has_lease(cx) { u64::MAX } else { self.confirmed_round() };
        let ready = self.reads.partition_point(|(round, _)| *round <= confirmed);
        let mut replies: BTreeMap<usize, Vec<_>> = BTreeMap::new();
        for (_, ClientCommand { id, call, .. }) in self.reads.drain(..ready) {
            self.under_way.remove(&id);
            replies.entry(id.node).or_default().push((id, self.store.read(call.key)));
        }
        for (node, replies) in replies {
            self.send_replies(node, replies, cx);
        }
    }

    /// Whether the leader holds a lease. After a round that a majority has answered, no other leader can be elected
    /// before their timeout, whatever their clocks show (section 6.4.1).
    fn has_lease(&self, cx: &mut Context<Self>) -> bool {
        let Reads::Leased(bound) = self.settings.reads else { return false };
        let confirmed = self.confirmed_round();
        let latest = self.round_times.iter().rfind(|(round, _)| *round <= confirmed);
        latest.is_some_and(|(_, began)| cx.now() < began + self.settings.timeouts.0 / bound)
    }

    /// Sends the replies to commands of one node's clients: the leader to that node, and that node to its clients.
    pub(super) fn send_replies(
        &mut self,
        node: usize,
        replies: Vec<(CommandId, RegisterReply)>,
        cx: &mut Context<Self>,
    ) {
        if node == self.node {
            self.handle_replies(replies, cx);
        } else if self.is_leader() {
            cx.send(node, RaftMessage::Reply(replies));
        }
    }

    /// Passes replies on to the clients of this node, unless it has crashed since their requests.
    pub(super) fn handle_replies(
        &mut self,
        replies: Vec<(CommandId, RegisterReply)>,
        cx: &mut Context<Self>,
    ) {
        for (id, reply) in replies {
            if id.session == self.session
                && let Some(open) = self.open.remove(&id.serial)
            {
                cx.reply(open.request, reply);
            }
        }
    }
}
