//! The alternating bit protocol, which needs FIFO links, and Stenning's, which numbers all items.

use super::spin::{Verdict, assert_agrees};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const ITEMS: u8 = 3;
const IN_ORDER: &str = "the items arrive once and in order";
const ARRIVE: &str = "all items arrive";

data! {
    enum Message { Item { tag: u8, item: u8 }, Acknowledge(u8), Resend }
    struct Sender { tags: u8, timeout: Option<u32>, next: u8 }
    struct Receiver { tags: u8, items: Vec<u8> }
}

impl Actor for Sender {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if self.next == ITEMS {
            return cx.cancel_timer(Message::Resend);
        }
        cx.send(1, Message::Item { tag: self.next % self.tags, item: self.next });
        if let Some(timeout) = self.timeout {
            cx.set_timer(Message::Resend, f64::from(timeout));
        }
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Acknowledge(tag) if self.next < ITEMS && tag == self.next % self.tags => {
                self.next += 1;
                self.on_start(cx);
            }
            Message::Resend => self.on_start(cx),
            _ => {}
        }
    }
}

impl Actor for Receiver {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let Message::Item { tag, item } = message else { return };
        if tag == self.items.len() as u8 % self.tags {
            self.items.push(item);
        }
        cx.send(from, Message::Acknowledge(tag));
    }
}

fn system(tags: u8, timeout: Option<f64>) -> System<NoClients> {
    let items = |nodes: &States| nodes.get::<Receiver>(1).unwrap().items.clone();
    System::new()
        .role("sender", 1, move |_| Sender { tags, timeout: timeout.map(|it| it as u32), next: 0 })
        .role("receiver", 1, move |_| Receiver { tags, items: vec![] })
        .without(FaultKind::Crash)
        .invariant(IN_ORDER, move |nodes| (0..).zip(items(nodes)).all(|(at, item)| at == item))
        .eventually(ARRIVE, move |nodes| items(nodes).len() == usize::from(ITEMS))
}

cases! {
    on_fifo_links: holds(|unit| system(2, Some(20.0 * unit)).without(FaultKind::Reordering));
    with_reordering: breaks(IN_ORDER, |unit| system(2, Some(20.0 * unit)));
    with_a_number_for_each_item: holds(|unit| system(ITEMS + 1, Some(20.0 * unit)));
    without_a_bit: breaks(IN_ORDER, |unit| system(1, Some(20.0 * unit)).without(FaultKind::Reordering));
    never_resending: breaks(ARRIVE, |_| system(2, None).without(FaultKind::Reordering));
}

#[tier::full(library)]
fn spin_agrees() {
    let versions = [
        (system(2, Some(20.0)).without(FaultKind::Reordering), Verdict::Holds),
        (system(2, Some(20.0)), Verdict::Unsafe),
        (system(2, None).without(FaultKind::Reordering), Verdict::NoProgress),
    ];
    assert_agrees(include_str!("promela/alternating_bit.pml"), &versions);
}
