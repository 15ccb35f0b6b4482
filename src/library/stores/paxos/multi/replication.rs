//! The way of a command under one leader: it is forwarded, proposed, accepted, decided and executed.

use super::super::command::Command;
use super::super::flaw::PaxosFlaw;
use super::super::multi_message::MultiPaxosMessage::{Accept, Chosen, Forward};
use super::super::single::Ballot;
use super::{MultiPaxos, Proposal, Role};
use pillars_protocol::tools::actor::Context;

impl MultiPaxos {
    /// Forwards all waiting calls to a new leader.
    pub(super) fn forward_all(&mut self, cx: &mut Context<Self>) {
        self.forget_expired_calls(cx);
        let numbers: Vec<usize> = self.waiting.keys().copied().collect();
        self.forward(&numbers, cx);
    }

    /// Forwards waiting calls to the leader, if one is known.
    pub(super) fn forward(&mut self, numbers: &[usize], cx: &mut Context<Self>) {
        let Some(leader) = self.leader else { return };
        let (node, unanswered) = (cx.node(), self.unanswered(&self.forwarding_times, cx.now()));
        let mut commands = vec![];
        for &number in numbers {
            let Some(waiting) = self.waiting.get_mut(&number) else { continue };
            waiting.forwarded = (leader != node).then_some(unanswered);
            commands.push(Command::Call { node, number, call: waiting.call });
        }
        if !commands.is_empty() {
            self.send(leader, Forward { commands }, cx);
        }
    }

    /// Proposes the commands that are not in the log yet, if this node leads.
    pub(super) fn on_forward(&mut self, commands: Vec<Command>, cx: &mut Context<Self>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let mut slots = vec![];
        for command in commands {
            if let Command::Call { node, number, .. } = command
                && !leader.proposed.contains(&(node, number))
            {
                slots.push((leader.next, command));
                leader.next += 1;
            }
        }
        self.propose(slots, cx);
    }

    /// Begins phase 2 for these slots.
    pub(super) fn propose(&mut self, slots: Vec<(u64, Command)>, cx: &mut Context<Self>) {
        let unanswered = self.unanswered(&self.proposal_times, cx.now());
        let Role::Leader(leader) = &mut self.role else { return };
        for &(slot, command) in &slots {
            if let Command::Call { node, number, .. } = command {
                leader.proposed.insert((node, number));
            }
            leader.open.insert(slot, Proposal { command, votes: vec![], unanswered });
        }
        if !slots.is_empty() {
            let ballot = leader.ballot;
            self.send_to_all(Accept { ballot, slots }, cx);
        }
    }

    /// Counts a replica's votes, and announces the slots that have a quorum.
    pub(super) fn on_accepted(
        &mut self,
        from: usize,
        ballot: Ballot,
        slots: &[u64],
        cx: &mut Context<Self>,
    ) {
        let (_, quorum) = self.quorum_sizes(cx.nodes());
        let Role::Leader(leader) = &mut self.role else { return };
        if leader.ballot != ballot {
            return;
        }

        let mut chosen = vec![];
        for slot in slots {
            let Some(proposal) = leader.open.get_mut(slot) else { continue };
            if !proposal.votes.contains(&from) || self.flaw == Some(PaxosFlaw::CountsTwice) {
                proposal.votes.push(from);
            }
            if proposal.votes.len() >= quorum {
                self.proposal_times.record(proposal.unanswered, cx.now(), self.heartbeat);
                chosen.push((*slot, proposal.command));
                leader.open.remove(slot);
            }
        }
        if !chosen.is_empty() {
            self.send_to_all(Chosen { slots: chosen }, cx);
        }
    }

    /// Learns decisions, executes all commands that have become ready, and answers this node's clients.
    pub(super) fn learn(&mut self, slots: Vec<(u64, Command)>, cx: &mut Context<Self>) {
        for (slot, command) in slots {
            self.chosen.entry(slot).or_insert(command);
            self.decided = self.decided.max(slot + 1);
            self.stop_forwarding(command, cx);
        }

        // All replicas execute the slots in the same order, so a decision waits for those before it.
        while let Some(command) = self.chosen.get(&self.store.applied()) {
            let Some((node, number, reply)) = self.store.apply(command) else { continue };
            if node == cx.node()
                && let Some(waiting) = self.waiting.remove(&number)
            {
                cx.reply(waiting.request, reply);
            }
        }
    }

    /// Sends a replica all decisions from the first one that it is missing.
    pub(super) fn on_fetch(&self, to: usize, first: u64, cx: &mut Context<Self>) {
        let slots: Vec<_> = self.chosen.range(first..).map(|(slot, it)| (*slot, *it)).collect();
        if !slots.is_empty() {
            cx.send(to, Chosen { slots });
        }
    }
}
