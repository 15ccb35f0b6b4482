//! Broadcast by a sender that may crash.

use super::{ASYNCHRONOUS, Protocol, with_only};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind::{self, *};

data! {
    struct Member { relays: bool, has_delivered: bool }
    struct Listener { heard: Vec<usize> }
}

impl Actor for Member {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            cx.send(0, ());
        }
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        if !std::mem::replace(&mut self.has_delivered, true) && (self.relays || cx.node() == 0) {
            cx.broadcast(());
        }
    }
}

pub fn spread(relays: bool, f: usize) -> Protocol {
    let members = System::of(4, move |_| Member { relays, has_delivered: false });
    let agree = |nodes: &States| {
        [true, false].into_iter().any(|all| nodes.of::<Member>().all(|it| it.has_delivered == all))
    };
    with_only(members, &[&ASYNCHRONOUS[..], &[Crash]].concat())
        .at_most_down(f)
        .at_end("all or none deliver", agree)
}

impl Actor for Listener {
    type Object = NoClients;
    type Message = usize;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            [0, 1, 0].into_iter().for_each(|it| cx.broadcast(it));
        }
    }

    fn on_message(&mut self, _: usize, number: usize, _: &mut Context<Self>) {
        self.heard.push(number);
    }
}

pub fn numbered(faults: &[FaultKind]) -> Protocol {
    with_only(System::of(3, |_| Listener { heard: vec![] }), &[faults, &[Delay]].concat())
        .invariant("in order", |nodes| {
            nodes.of::<Listener>().all(|it| [0, 1, 0].starts_with(&it.heard))
        })
}
