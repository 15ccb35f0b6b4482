//! Mutual exclusion by a replicated queue of requests (Lamport, 1978). It needs FIFO links.

use super::spin::{Verdict, assert_agrees};
use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeSet;

const EXCLUSION: &str = "at most one node is inside";

data! {
    enum Message { Want, Leave, Ask(u32), Acknowledge, Release }
    #[derive(Default)]
    struct Process {
        unit: u32,
        clock: u32,
        queue: BTreeSet<(u32, usize)>,
        acknowledgements: usize,
        is_inside: bool,
        is_done: bool,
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
            Message::Want => cx.to_all(Message::Ask(self.clock + 1)),
            Message::Ask(stamp) => {
                self.clock = self.clock.max(stamp);
                self.queue.insert((stamp, from));
                cx.send(from, Message::Acknowledge);
            }
            Message::Acknowledge => self.acknowledgements += 1,
            Message::Leave => {
                (self.is_inside, self.is_done, self.acknowledgements) = (false, true, 0);
                cx.to_all(Message::Release);
            }
            Message::Release => self.queue.retain(|(_, node)| *node != from),
        }
        let is_first = self.queue.first().is_some_and(|(_, node)| *node == cx.node());
        if is_first && self.acknowledgements == cx.nodes() && !self.is_inside {
            self.is_inside = true;
            cx.set_timer(Message::Leave, f64::from(10 * self.unit));
        }
    }
}

fn system(unit: f64) -> System<NoClients> {
    reliable(System::of(2, move |_| Process { unit: unit as u32, ..Process::default() }))
        .invariant(EXCLUSION, |nodes| nodes.of::<Process>().filter(|it| it.is_inside).count() <= 1)
        .eventually("all have been inside", |nodes| nodes.of::<Process>().all(|it| it.is_done))
}

cases! {
    on_fifo_links: holds(|unit| system(unit).without(FaultKind::Reordering));
    with_reordering: breaks(EXCLUSION, system);
}

#[tier::full(library)]
fn spin_agrees() {
    let versions = [
        (system(1.0).without(FaultKind::Reordering), Verdict::Holds),
        (system(1.0), Verdict::Unsafe),
    ];
    assert_agrees(include_str!("promela/lamport_mutex.pml"), &versions);
}
