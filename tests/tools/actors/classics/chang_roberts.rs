//! Election on a ring: the highest number travels all the way round (Chang and Roberts, 1979).

use super::spin::{Verdict, assert_agrees};
use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;

const ONE_LEADER: &str = "at most one node leads";
const ELECTS: &str = "a node leads";

data! {
    #[derive(Copy)]
    enum Forwards { Higher, All, Nothing }
    struct Candidate { forwards: Forwards, leads: bool }
}

impl Actor for Candidate {
    type Object = NoClients;
    type Message = usize;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.send((cx.node() + 1) % cx.nodes(), cx.node());
    }

    fn on_message(&mut self, _: usize, number: usize, cx: &mut Context<Self>) {
        let is_forwarded = match self.forwards {
            Forwards::Higher => number > cx.node(),
            Forwards::All => true,
            Forwards::Nothing => false,
        };
        if number == cx.node() {
            self.leads = true;
        } else if is_forwarded {
            cx.send((cx.node() + 1) % cx.nodes(), number);
        }
    }
}

fn system(forwards: Forwards) -> System<NoClients> {
    let leaders = |nodes: &States| nodes.of::<Candidate>().filter(|it| it.leads).count();
    System::of(3, move |_| Candidate { forwards, leads: false })
        .invariant(ONE_LEADER, move |nodes| leaders(nodes) <= 1)
        .eventually(ELECTS, move |nodes| leaders(nodes) > 0)
}

cases! {
    correct: holds(|_| reliable(system(Forwards::Higher)));
    forwarding_all: breaks(ONE_LEADER, |_| reliable(system(Forwards::All)));
    forwarding_nothing: breaks(ELECTS, |_| reliable(system(Forwards::Nothing)));
    with_faults: breaks(ELECTS, |_| system(Forwards::Higher));
}

#[tier::full(library)]
fn spin_agrees() {
    let versions = [
        (reliable(system(Forwards::Higher)), Verdict::Holds),
        (reliable(system(Forwards::All)), Verdict::Unsafe),
        (reliable(system(Forwards::Nothing)), Verdict::NoProgress),
    ];
    assert_agrees(include_str!("promela/chang_roberts.pml"), &versions);
}
