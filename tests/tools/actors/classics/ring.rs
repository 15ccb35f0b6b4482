//! A ring in which each member knows a list of successors.

use super::verdicts::assert_replays;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const MEMBERS: usize = 4;
const CONNECTED: &str = "every member has a live successor";

data! { struct Member { successors: Vec<usize>, predecessor: Option<usize> } }

impl Actor for Member {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.send(self.successors[0], ());
    }

    fn on_message(&mut self, from: usize, (): (), _: &mut Context<Self>) {
        self.predecessor = Some(from);
    }
}

/// A list as long as the ring ends with the member itself.
fn system(known: usize) -> System<NoClients> {
    let successors = move |node: usize| (1..=known).map(|it| (node + it) % MEMBERS).collect();
    System::of(MEMBERS, move |node| Member { successors: successors(node), predecessor: None })
        .invariant(CONNECTED, |nodes| {
            let is_live = |node: &usize| nodes.get::<Member>(*node).is_some();
            nodes.of::<Member>().all(|it| it.successors.iter().any(is_live))
        })
}

cases! {
    correct: holds(|_| system(MEMBERS));
    correct_under_crash_stop: holds(|_| system(MEMBERS).without(FaultKind::Restart));
    one_successor: breaks(CONNECTED, |_| system(1));
    one_successor_under_crash_stop: breaks(CONNECTED, |_| system(1).without(FaultKind::Restart));
    two_successors: breaks(CONNECTED, |_| system(2));
}

#[test]
fn a_list_survives_one_crash_fewer_than_its_length() {
    for known in 1..MEMBERS {
        let stopping = system(known).without(FaultKind::Restart);
        for system in [system(known), system(known).without(FaultKind::Reordering), stopping] {
            assert!(system.search().crashes(known - 1).run().holds());
            let run = system.search().crashes(known).run().counterexample().unwrap();
            assert_eq!(run.steps().len(), known, "{run}");
            assert_replays(&system, &run, CONNECTED);
        }
    }
}
