//! Consensus in rounds, and atomic commit.

use super::{ASYNCHRONOUS, Protocol, with_only};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind::{self, *};
use std::collections::BTreeSet;

data! {
    enum Flood { Round, Values(BTreeSet<usize>) }
    struct Flooder { rounds: usize, values: BTreeSet<usize>, decision: Option<usize> }
    enum Commit { Prepare, Yes, Decide }
    #[derive(Default)]
    struct Party { votes: usize, has_decided: bool }
}

impl Actor for Flooder {
    type Object = NoClients;
    type Message = Flood;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Flood::Round, 10.0);
    }

    fn on_message(&mut self, _: usize, message: Flood, cx: &mut Context<Self>) {
        if let Flood::Values(values) = message {
            self.values.extend(values);
        } else if self.rounds == 0 {
            self.decision = self.values.first().copied();
        } else {
            self.rounds -= 1;
            cx.broadcast(Flood::Values(self.values.clone()));
            self.on_start(cx);
        }
    }
}

pub fn flood_set(nodes: usize, f: usize, rounds: usize, faults: &[FaultKind]) -> Protocol {
    let flooder =
        move |node| Flooder { rounds, values: [usize::from(node > 0)].into(), decision: None };
    let decisions =
        |nodes: &States| -> BTreeSet<_> { nodes.of::<Flooder>().map(|it| it.decision).collect() };
    with_only(System::of(nodes, flooder), &[faults, &[Crash]].concat())
        .at_most_down(f)
        .invariant("agreement", move |nodes| decisions(nodes).iter().flatten().count() <= 1)
        .eventually("termination", move |nodes| !decisions(nodes).contains(&None))
}

impl Actor for Party {
    type Object = NoClients;
    type Message = Commit;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            cx.broadcast(Commit::Prepare);
        }
    }

    fn on_message(&mut self, _: usize, message: Commit, cx: &mut Context<Self>) {
        match message {
            Commit::Prepare => cx.send(0, Commit::Yes),
            Commit::Yes if self.votes + 2 < cx.nodes() => self.votes += 1,
            Commit::Yes => (0..cx.nodes()).for_each(|node| cx.send(node, Commit::Decide)),
            Commit::Decide => self.has_decided = true,
        }
    }
}

pub fn commit(f: usize) -> Protocol {
    with_only(System::of(3, |_| Party::default()), &[&ASYNCHRONOUS[..], &[Crash]].concat())
        .at_most_down(f)
        .eventually("all decide", |nodes| nodes.of::<Party>().all(|it| it.has_decided))
}
