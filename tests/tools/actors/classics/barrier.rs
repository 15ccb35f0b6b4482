//! A barrier among five nodes that may stop. Node 0 passes it once enough nodes have arrived.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeSet;

const PASS: &str = "node 0 passes, unless it stops";

data! {
    enum Message { Arrive, Here }
    struct Walker { delay: u32, here: BTreeSet<usize> }
}

impl Actor for Walker {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Arrive, f64::from(self.delay));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Arrive => cx.send(0, Message::Here),
            Message::Here => _ = self.here.insert(from),
        }
    }
}

fn system(unit: f64, needed: usize) -> System<NoClients> {
    System::of(5, move |_| Walker { delay: (100.0 * unit) as u32, here: BTreeSet::new() })
        .without(FaultKind::Loss)
        .without(FaultKind::Duplication)
        .without(FaultKind::Restart)
        .eventually(PASS, move |nodes| {
            nodes.get::<Walker>(0).is_none_or(|it| it.here.len() >= needed)
        })
}

cases! {
    a_majority: holds(|unit| system(unit, 3));
    all_but_one: breaks(PASS, |unit| system(unit, 4));
    all: breaks(PASS, |unit| system(unit, 5));
    all_with_a_modest_promise: holds(|unit| system(unit, 5).liveness(Liveness::AfterFaults));
}
