//! A failure detector: node 1 watches the heartbeats of node 0, which come every 100 ms.

use super::{Protocol, with_only};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind::{self, *};

data! {
    enum Pulse { Tick, Beat, Timeout }
    struct Watcher { timeout: f64, suspects: bool }
}

impl Actor for Watcher {
    type Object = NoClients;
    type Message = Pulse;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match cx.node() {
            0 => cx.set_timer(Pulse::Tick, 100.0),
            _ => cx.set_timer(Pulse::Timeout, self.timeout),
        }
    }

    fn on_message(&mut self, _: usize, message: Pulse, cx: &mut Context<Self>) {
        match message {
            Pulse::Timeout => return self.suspects = true,
            Pulse::Tick => cx.send(1, Pulse::Beat),
            Pulse::Beat => {}
        }
        self.on_start(cx);
    }
}

pub fn detector(timeout: f64, faults: &[FaultKind]) -> Protocol {
    let is_down = |nodes: &States| nodes.get::<Watcher>(0).is_none();
    let suspects = |nodes: &States| nodes.of::<Watcher>().any(|it| it.suspects);
    let watchers = System::of(2, move |_| Watcher { timeout, suspects: false });
    with_only(watchers, &[faults, &[Crash]].concat())
        .at_most_down(1)
        .invariant("accuracy", move |nodes| is_down(nodes) || !suspects(nodes))
        .leads_to("completeness", is_down, suspects)
}
