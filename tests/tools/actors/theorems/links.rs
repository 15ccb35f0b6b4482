//! What it takes to build on each kind of link. Node 0 sends to node 1.

use super::{ASYNCHRONOUS, Protocol, with_only};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind::{self, *};

data! {
    enum Packet { Data(usize), Ack(usize), Retry }
    struct End { repeats: bool, remembers: bool, deliveries: usize }
    #[derive(Default)]
    struct Alternating { next: usize, received: Vec<usize> }
    enum Cut { Token, Marker }
    #[derive(Default)]
    struct Holder { has_token: bool, recorded: Option<bool> }
}

impl Actor for End {
    type Object = NoClients;
    type Message = Packet;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            cx.send(1, Packet::Data(0));
        }
        if cx.node() == 0 && self.repeats {
            cx.set_timer(Packet::Retry, 10.0);
        }
    }

    fn on_message(&mut self, _: usize, packet: Packet, cx: &mut Context<Self>) {
        match packet {
            Packet::Retry => self.on_start(cx),
            Packet::Ack(_) => cx.cancel_timer(Packet::Retry),
            Packet::Data(_) => {
                self.deliveries = if self.remembers { 1 } else { self.deliveries + 1 };
                cx.send(0, Packet::Ack(0));
            }
        }
    }
}

pub fn delivery(repeats: bool, remembers: bool) -> Protocol {
    let deliveries = |nodes: &States| nodes.of::<End>().map(|it| it.deliveries).sum::<usize>();
    let ends = System::of(2, move |_| End { repeats, remembers, deliveries: 0 });
    with_only(ends, &[&ASYNCHRONOUS[..], &[Loss]].concat())
        .invariant("at most once", move |nodes| deliveries(nodes) <= 1)
        .eventually("it arrives", move |nodes| deliveries(nodes) >= 1)
}

const ITEMS: [usize; 3] = [0, 1, 2];

/// The bit of an item is its parity, and the receiver looks at nothing else.
impl Actor for Alternating {
    type Object = NoClients;
    type Message = Packet;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 && self.next < ITEMS.len() {
            cx.send(1, Packet::Data(self.next));
            cx.set_timer(Packet::Retry, 10.0);
        }
    }

    fn on_message(&mut self, _: usize, packet: Packet, cx: &mut Context<Self>) {
        match packet {
            Packet::Ack(bit) if bit != self.next % 2 => {}
            Packet::Ack(_) | Packet::Retry => {
                self.next += usize::from(matches!(packet, Packet::Ack(_)));
                self.on_start(cx);
            }
            Packet::Data(item) => {
                self.received.extend((item % 2 == self.received.len() % 2).then_some(item));
                cx.send(0, Packet::Ack(item % 2));
            }
        }
    }
}

pub fn alternating_bit(faults: &[FaultKind]) -> Protocol {
    with_only(System::of(2, |_| Alternating::default()), &[faults, &[Pause]].concat())
        .invariant("in order", |nodes| {
            nodes.of::<Alternating>().all(|it| ITEMS.starts_with(&it.received))
        })
}

/// Node 0 records its state, sends a marker, and then passes its token on.
impl Actor for Holder {
    type Object = NoClients;
    type Message = Cut;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            self.recorded = Some(true);
            cx.send(1, Cut::Marker);
            cx.send(1, Cut::Token);
        }
    }

    fn on_message(&mut self, _: usize, message: Cut, _: &mut Context<Self>) {
        match message {
            Cut::Token => self.has_token = true,
            Cut::Marker => self.recorded = Some(self.has_token),
        }
    }
}

pub fn snapshot(faults: &[FaultKind]) -> Protocol {
    let tokens =
        |nodes: &States| nodes.of::<Holder>().filter(|it| it.recorded == Some(true)).count();
    with_only(System::of(2, |_| Holder::default()), faults)
        .invariant("the token counts once", move |nodes| tokens(nodes) == 1)
}
