//! View changes, which replace the primary (Castro and Liskov, 1999, section 4.4), and catching up for a replica that
//! lags behind.

use super::message::PbftMessage::{Committed, Fetch, NewView, ViewChange};
use super::slots::first_slots;
use super::{ByzantineFault, Certificates, Pbft, PreparedCertificate};
use crate::paxos::Command;
use crate::retransmission::Retransmission;
use pillars_protocol::tools::actor::Context;

impl Pbft {
    /// Leaves the current view, and asks all replicas to move to this one.
    pub(super) fn start_view_change(&mut self, view: u64, cx: &mut Context<Self>) {
        (self.view, self.is_changing_view, self.is_view_timer_set) = (view, true, false);
        self.failed_views += 1;
        self.next_view_change = Retransmission::after(0);
        self.start_view_timer(cx);
        self.send_view_change(cx);
    }

    pub(super) fn send_view_change(&mut self, cx: &mut Context<Self>) {
        let slots = self.slots.range(self.stable..);
        let prepared = slots.filter_map(|(slot, state)| {
            let (view, command) = state.prepared?;
            Some(PreparedCertificate { slot: *slot, view, command })
        });

        let (stable, applied) = (self.stable, self.store.applied());
        let certificates = match self.equivocates() {
            true => Certificates { stable: 0, applied: 0, prepared: vec![] },
            false => Certificates { stable, applied, prepared: prepared.collect() },
        };
        self.multicast(&ViewChange { view: self.view, certificates }, cx);
    }

    pub(super) fn on_view_change(
        &mut self,
        from: usize,
        view: u64,
        certificates: Certificates,
        cx: &mut Context<Self>,
    ) {
        if view <= self.view && !self.is_changing_view {
            // The sender has missed the start of the view.
            if let Some(new_view) = self.new_view.clone().filter(|_| from != self.node) {
                self.send(from, new_view, cx);
            }
            if view < self.view {
                return;
            }
        }

        if self.view_changes.get(&from).is_some_and(|(latest, _)| *latest > view) {
            return;
        }
        self.view_changes.insert(from, (view, certificates));

        // If f + 1 replicas have moved on, one of them is honest, so this replica need not wait for its own timeout.
        let higher =
            self.view_changes.values().map(|(view, _)| *view).filter(|view| *view > self.view);
        if higher.clone().count() > self.tolerated_faults(cx.nodes()) {
            let least = higher.min().unwrap_or(self.view);
            return self.start_view_change(least, cx);
        }

        // The next primary begins its view once a quorum has asked for it.
        let mut view_changes = vec![];
        for (node, (their_view, certificates)) in &self.view_changes {
            if *their_view == self.view {
                view_changes.push((*node, certificates.clone()));
            }
        }
        let is_next = self.is_changing_view && self.primary(cx.nodes()) == self.node;
        if is_next && view_changes.len() >= self.quorum_of(cx.nodes()) {
            let new_view = NewView { view: self.view, view_changes };
            self.new_view = Some(new_view.clone());
            self.multicast(&new_view, cx);
        }
    }

    pub(super) fn on_new_view(
        &mut self,
        view: u64,
        view_changes: &[(usize, Certificates)],
        cx: &mut Context<Self>,
    ) {
        let is_later = view > self.view || view == self.view && self.is_changing_view;
        if !is_later || view_changes.len() < self.quorum_of(cx.nodes()) {
            return;
        }

        // Each replica computes the view's first slots itself, so the new primary cannot lie about them.
        (self.view, self.is_changing_view, self.is_view_timer_set) = (view, false, false);
        let (stable, commands) = first_slots(view_changes, self.quorum_of(cx.nodes()));
        self.stable = self.stable.max(stable);
        self.next_slot = stable + commands.len() as u64;
        for state in self.slots.values_mut() {
            state.prepares.forget_before(view);
            state.commits.forget_before(view);
        }

        // A request that has a slot or a result must not get another slot.
        let id = |command: &Command| match *command {
            Command::Call { node, number, .. } => Some((node, number)),
            Command::Nothing => None,
        };
        self.assigned = commands.iter().filter_map(id).collect();
        self.assigned.extend(self.results.keys());

        for (slot, command) in (stable..).zip(commands) {
            self.accept_pre_prepare(slot, command, cx);
        }
        let early = std::mem::take(&mut self.early_pre_prepares);
        for (at, slot, command) in early {
            match at == view {
                true => self.accept_pre_prepare(slot, command, cx),
                false if at > view => self.early_pre_prepares.push((at, slot, command)),
                false => {}
            }
        }

        // The new primary may never have heard of the requests that are still waiting.
        self.start_view_timer(cx);
        self.relay_to_primary(self.requests.values().copied().collect(), cx);
    }

    /// Sends a replica all committed slots from the first one that it is missing.
    pub(super) fn on_fetch(&mut self, to: usize, from: u64, cx: &mut Context<Self>) {
        let lies = self.behaviour == Some(ByzantineFault::Lies);
        let report = |(slot, command): (&u64, &Command)| {
            (*slot, if lies { Command::Nothing } else { *command })
        };
        let slots: Vec<(u64, Command)> = self.committed.range(from..).map(report).collect();
        if !slots.is_empty() {
            self.send(to, Committed { slots }, cx);
        }
    }

    /// Receives a committed command. If f + 1 replicas report the same one, at least one of them is
    /// honest.
    pub(super) fn on_committed(
        &mut self,
        from: usize,
        slot: u64,
        command: Command,
        cx: &mut Context<Self>,
    ) {
        if self.committed.contains_key(&slot) {
            return;
        }
        let reports = self.fetched.entry(slot).or_default();
        if !reports.contains(&(from, command)) {
            reports.push((from, command));
        }
        let alike = reports.iter().filter(|(_, other)| *other == command).count();
        if alike > self.tolerated_faults(cx.nodes()) {
            self.fetched.remove(&slot);
            self.commit(slot, command, cx);
        }
    }

    /// Checks regularly whether this replica is missing something.
    pub(super) fn on_tick(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(super::PbftMessage::Tick, self.client_timeout);

        let applied = self.store.applied();
        let waits = !self.requests.is_empty() || self.committed.range(applied..).next().is_some();
        if !waits || applied != self.applied_at_last_tick {
            // A request can be under way for a whole tick without being lost.
            self.next_fetch = Retransmission::after(1);
        } else if self.next_fetch.tick() {
            self.multicast(&Fetch { from: applied }, cx);
        }
        self.applied_at_last_tick = applied;

        if self.is_changing_view && self.next_view_change.tick() {
            self.send_view_change(cx);
        }
    }
}
