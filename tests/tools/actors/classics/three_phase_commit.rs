//! Three-phase commit (Skeen, 1981), whose timeouts are safe only in a synchronous network.

use super::verdicts::{reliable, synchronous};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeSet;

const AGREEMENT: &str = "no node commits while another aborts";

data! {
    #[derive(Copy)]
    enum Phase { Initial, Ready, Precommitted, Committed, Aborted }
    enum Message { Enter(Phase), Entered(Phase), Timeout }
    /// Node 0 coordinates.
    struct Site { timeout: u32, phase: Phase, followers: BTreeSet<usize> }
}

impl Site {
    fn is_decided(&self) -> bool {
        matches!(self.phase, Phase::Committed | Phase::Aborted)
    }

    fn enter(&mut self, phase: Phase, cx: &mut Context<Self>) {
        (self.phase, self.followers) = (phase, BTreeSet::new());
        match cx.node() {
            0 => cx.broadcast(Message::Enter(phase)),
            _ => cx.send(0, Message::Entered(phase)),
        }
        match self.is_decided() {
            true => cx.cancel_timer(Message::Timeout),
            false => cx.set_timer(Message::Timeout, f64::from(self.timeout)),
        }
    }
}

impl Actor for Site {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            self.enter(Phase::Ready, cx);
        }
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let is_precommitted = self.phase == Phase::Precommitted;
        match message {
            _ if self.is_decided() => {}
            Message::Enter(phase) if phase as u8 > self.phase as u8 => self.enter(phase, cx),
            Message::Entered(phase) if phase == self.phase => {
                self.followers.insert(from);
                if self.followers.len() == cx.nodes() - 1 {
                    self.enter(
                        if is_precommitted { Phase::Committed } else { Phase::Precommitted },
                        cx,
                    );
                }
            }
            Message::Timeout => {
                self.enter(if is_precommitted { Phase::Committed } else { Phase::Aborted }, cx);
            }
            _ => {}
        }
    }
}

fn system(unit: f64) -> System<NoClients> {
    let timeout = (100.0 * unit) as u32;
    System::of(3, move |_| Site { timeout, phase: Phase::Initial, followers: BTreeSet::new() })
        .without(FaultKind::Crash)
        .invariant(AGREEMENT, |nodes| {
            let is_in = |phase| nodes.of::<Site>().any(|it| it.phase == phase);
            !(is_in(Phase::Committed) && is_in(Phase::Aborted))
        })
}

fn committing(system: System<NoClients>) -> System<NoClients> {
    system
        .eventually("all commit", |nodes| nodes.of::<Site>().all(|it| it.phase == Phase::Committed))
}

cases! {
    in_a_synchronous_network: holds(|unit| committing(synchronous(system(unit)).without(FaultKind::Loss)));
    with_losses: breaks(AGREEMENT, |unit| synchronous(system(unit)));
    with_delays: breaks(AGREEMENT, |unit| reliable(system(unit)));
    with_partitions: breaks(AGREEMENT, system);
}
