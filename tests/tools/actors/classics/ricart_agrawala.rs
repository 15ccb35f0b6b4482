//! Mutual exclusion by permission from all others (Ricart and Agrawala, 1981).

use super::spin::{Verdict, assert_agrees};
use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;

const EXCLUSION: &str = "at most one node is inside";
const ENTERS: &str = "whoever asks enters";

data! {
    /// What a node does with a request that has the same stamp as its own.
    #[derive(Copy, Default)]
    enum Tie { #[default] LowerNumberWins, Defers, Permits }
    enum Message { Want, Leave, Ask(u32), Permit }
    #[derive(Default)]
    struct Process {
        tie: Tie,
        unit: u32,
        clock: u32,
        stamp: Option<u32>,
        permits: usize,
        is_inside: bool,
        deferred: Vec<usize>,
    }
}

impl Process {
    fn defers(&self, node: usize, (other, stamp): (usize, u32)) -> bool {
        self.stamp.is_some_and(|own| match self.tie {
            Tie::LowerNumberWins => (own, node) < (stamp, other),
            Tie::Defers => own <= stamp,
            Tie::Permits => own < stamp,
        })
    }
}

impl Actor for Process {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Want, f64::from(self.unit)..f64::from(20 * self.unit));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Want => {
                self.clock += 1;
                self.stamp = Some(self.clock);
                cx.broadcast(Message::Ask(self.clock));
            }
            Message::Ask(stamp) => {
                self.clock = self.clock.max(stamp);
                match self.defers(cx.node(), (from, stamp)) {
                    true => self.deferred.push(from),
                    false => cx.send(from, Message::Permit),
                }
            }
            Message::Permit => {
                self.permits += 1;
                if self.permits == cx.nodes() - 1 {
                    self.is_inside = true;
                    cx.set_timer(Message::Leave, f64::from(10 * self.unit));
                }
            }
            Message::Leave => {
                (self.is_inside, self.stamp) = (false, None);
                self.deferred.drain(..).for_each(|to| cx.send(to, Message::Permit));
            }
        }
    }
}

fn system(unit: f64, tie: Tie) -> System<NoClients> {
    let system = System::of(3, move |_| Process { tie, unit: unit as u32, ..Process::default() })
        .invariant(EXCLUSION, |nodes| nodes.of::<Process>().filter(|it| it.is_inside).count() <= 1);
    (0..3).fold(reliable(system), |system, node| {
        system.leads_to(
            ENTERS,
            move |nodes| nodes.get::<Process>(node).is_some_and(|it| it.stamp.is_some()),
            move |nodes| nodes.get::<Process>(node).is_some_and(|it| it.is_inside),
        )
    })
}

cases! {
    correct: holds(|unit| system(unit, Tie::LowerNumberWins));
    both_defer: breaks(ENTERS, |unit| system(unit, Tie::Defers));
    both_permit: breaks(EXCLUSION, |unit| system(unit, Tie::Permits));
}

#[tier::full(library)]
fn spin_agrees() {
    let versions = [
        (system(1.0, Tie::LowerNumberWins), Verdict::Holds),
        (system(1.0, Tie::Defers), Verdict::NoProgress),
        (system(1.0, Tie::Permits), Verdict::Unsafe),
    ];
    assert_agrees(include_str!("promela/ricart_agrawala.pml"), &versions);
}
