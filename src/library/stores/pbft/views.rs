//! View changes, which replace the primary (Castro and Liskov, 1999, section 4.4), and catching up for a replica that
//! lags behind.

use super::message::PbftMessage::{Committed, Lacks, NewView, ViewChange};
use super::slots::begin;
use super::{Baggage, ByzantineFault, Certificate, Pbft};
use crate::paxos::Command;
use crate::retransmission::Retransmission;
use pillars_protocol::tools::actor::Context;

impl Pbft {
    pub(super) fn wants(&mut self, view: u64, cx: &mut Context<Self>) {
        (self.view, self.is_between, self.is_armed) = (view, true, false);
        self.changes += 1;
        self.demanding = Retransmission::after(0);
        self.arms(cx);
        self.tells_what_it_wants(cx);
    }

    pub(super) fn tells_what_it_wants(&mut self, cx: &mut Context<Self>) {
        let slots = self.slots.range(self.stable..);
        let prepared = slots.filter_map(|(slot, known)| {
            let (view, command) = known.prepared?;
            Some(Certificate { slot: *slot, view, command })
        });
        let (stable, applied) = (self.stable, self.store.applied());
        let baggage = match self.equivocates() {
            true => Baggage { stable: 0, applied: 0, prepared: vec![] },
            false => Baggage { stable, applied, prepared: prepared.collect() },
        };
        self.tell_all(&ViewChange { view: self.view, baggage }, cx);
    }

    pub(super) fn hears_wish(
        &mut self,
        from: usize,
        view: u64,
        baggage: Baggage,
        cx: &mut Context<Self>,
    ) {
        if view <= self.view && !self.is_between {
            // The sender has missed the start of the view.
            if let Some(begun) = self.begun.clone().filter(|_| from != self.node) {
                self.tell(from, begun, cx);
            }
            if view < self.view {
                return;
            }
        }
        if self.wanted.get(&from).is_some_and(|(latest, _)| *latest > view) {
            return;
        }
        self.wanted.insert(from, (view, baggage));
        let higher = self.wanted.values().map(|(view, _)| *view).filter(|view| *view > self.view);
        if higher.clone().count() > self.most_faults(cx.nodes()) {
            let least = higher.min().unwrap_or(self.view);
            return self.wants(least, cx);
        }
        let mut votes = vec![];
        for (node, (wanted, baggage)) in &self.wanted {
            if *wanted == self.view {
                votes.push((*node, baggage.clone()));
            }
        }
        let is_next = self.is_between && self.primary(cx.nodes()) == self.node;
        if is_next && votes.len() >= self.quorum_of(cx.nodes()) {
            let begun = NewView { view: self.view, votes };
            self.begun = Some(begun.clone());
            self.tell_all(&begun, cx);
        }
    }

    pub(super) fn hears_of_view(
        &mut self,
        view: u64,
        votes: &[(usize, Baggage)],
        cx: &mut Context<Self>,
    ) {
        let is_later = view > self.view || view == self.view && self.is_between;
        if !is_later || votes.len() < self.quorum_of(cx.nodes()) {
            return;
        }
        (self.view, self.is_between, self.is_armed) = (view, false, false);
        let (stable, commands) = begin(votes, self.quorum_of(cx.nodes()));
        self.stable = self.stable.max(stable);
        self.next = stable + commands.len() as u64;
        for known in self.slots.values_mut() {
            known.prepares.forget_before(view);
            known.commits.forget_before(view);
        }
        let id = |command: &Command| match *command {
            Command::Call { node, number, .. } => Some((node, number)),
            Command::Nothing => None,
        };
        self.known = commands.iter().filter_map(id).collect();
        self.known.extend(self.results.keys());
        for (slot, command) in (stable..).zip(commands) {
            self.accepts(slot, command, cx);
        }
        let early = std::mem::take(&mut self.early);
        for (at, slot, command) in early {
            match at == view {
                true => self.accepts(slot, command, cx),
                false if at > view => self.early.push((at, slot, command)),
                false => {}
            }
        }
        self.arms(cx);
        self.tells_primary(self.requests.values().copied().collect(), cx);
    }

    /// Sends a replica all committed slots from the first one that it is missing.
    pub(super) fn helps(&mut self, to: usize, from: u64, cx: &mut Context<Self>) {
        let lies = self.behaviour == Some(ByzantineFault::Lies);
        let told = |(slot, command): (&u64, &Command)| {
            (*slot, if lies { Command::Nothing } else { *command })
        };
        let slots: Vec<(u64, Command)> = self.committed.range(from..).map(told).collect();
        if !slots.is_empty() {
            self.tell(to, Committed { slots }, cx);
        }
    }

    /// Receives a committed command. If f + 1 replicas report the same one, at least one of them is
    /// honest.
    pub(super) fn hears_of_slot(
        &mut self,
        from: usize,
        slot: u64,
        command: Command,
        cx: &mut Context<Self>,
    ) {
        if self.committed.contains_key(&slot) {
            return;
        }
        let told = self.told.entry(slot).or_default();
        if !told.contains(&(from, command)) {
            told.push((from, command));
        }
        let alike = told.iter().filter(|(_, other)| *other == command).count();
        if alike > self.most_faults(cx.nodes()) {
            self.told.remove(&slot);
            self.commits(slot, command, cx);
        }
    }

    /// Checks regularly whether this replica is missing something.
    pub(super) fn ticks(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(super::PbftMessage::Tick, self.patience);
        let applied = self.store.applied();
        let waits = !self.requests.is_empty() || self.committed.range(applied..).next().is_some();
        if !waits || applied != self.before {
            // A request can be under way for a whole tick without being lost.
            self.lacking = Retransmission::after(1);
        } else if self.lacking.tick() {
            self.tell_all(&Lacks { from: applied }, cx);
        }
        self.before = applied;
        if self.is_between && self.demanding.tick() {
            self.tells_what_it_wants(cx);
        }
    }
}
