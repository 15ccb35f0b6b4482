//! A client that writes to one quorum, and then reads from another.

use super::{ASYNCHRONOUS, Protocol, with_only};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind::Crash;

data! {
    enum Access { Write, Written, Read, Value(bool) }
    struct Client { r: usize, w: usize, witnesses: usize, acks: usize, values: Vec<bool> }
    struct Store { lies: bool, has_value: bool }
}

impl Actor for Client {
    type Object = NoClients;
    type Message = Access;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.to_role("store", Access::Write);
    }

    fn on_message(&mut self, _: usize, message: Access, cx: &mut Context<Self>) {
        match message {
            Access::Value(value) if self.values.len() < self.r => self.values.push(value),
            Access::Written if self.acks < self.w => {
                self.acks += 1;
                if self.acks == self.w {
                    cx.to_role("store", Access::Read);
                }
            }
            _ => {}
        }
    }
}

impl Actor for Store {
    type Object = NoClients;
    type Message = Access;

    fn on_message(&mut self, from: usize, message: Access, cx: &mut Context<Self>) {
        if matches!(message, Access::Write) {
            self.has_value = !self.lies;
            cx.send(from, Access::Written);
        } else {
            cx.send(from, Access::Value(self.has_value));
        }
    }
}

/// The last `liars` stores deny the write, and the client believes a value only if more than so many report it.
fn system(stores: usize, (r, w): (usize, usize), liars: usize) -> Protocol {
    let client = move |_| Client { r, w, witnesses: liars + 1, acks: 0, values: vec![] };
    let store = move |node| Store { lies: node + liars > stores, has_value: false };
    let is_right = |it: &Client| {
        it.values.len() < it.r || it.values.iter().filter(|is_new| **is_new).count() >= it.witnesses
    };
    let system = System::new().role("client", 1, client).role("store", stores, store);
    with_only(system, &[&ASYNCHRONOUS[..], &[Crash]].concat())
        .invariant("the read sees the write", move |nodes| nodes.of::<Client>().all(is_right))
}

pub fn register(stores: usize, r: usize, w: usize, f: usize) -> Protocol {
    system(stores, (r, w), 0)
        .at_most_down(f)
        .eventually("the read ends", |nodes| nodes.of::<Client>().all(|it| it.values.len() == it.r))
}

/// One store lies. It might as well be silent, so a quorum has all but one.
pub fn masking(stores: usize) -> Protocol {
    system(stores, (stores - 1, stores - 1), 1).at_most_down(0)
}
