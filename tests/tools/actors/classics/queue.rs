//! A queue on one server.

use super::verdicts::{LINEARIZABLE, reliable, synchronous};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::cluster::Scenario;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;
use pillars_models::tools::sim::Trials;

data! {
    #[derive(Default)]
    struct Server { is_stack: bool, delay: Option<u32>, items: Vec<i64> }
}

/// A timer is a reply that is held back.
impl Actor for Server {
    type Object = QueueSpec;
    type Message = (Request, QueueReply);

    fn on_request(&mut self, request: Request, call: QueueCall, cx: &mut Context<Self>) {
        let reply = match call {
            QueueCall::Enqueue(item) => {
                self.items.insert(if self.is_stack { self.items.len() } else { 0 }, item);
                QueueReply::Enqueued
            }
            QueueCall::Dequeue => QueueReply::Dequeued(self.items.pop()),
        };
        match self.delay.filter(|_| reply == QueueReply::Enqueued) {
            Some(delay) => cx.set_timer((request, reply), 0.0..f64::from(delay)),
            None => cx.reply(request, reply),
        }
    }

    fn on_message(&mut self, _: usize, (request, reply): Self::Message, cx: &mut Context<Self>) {
        cx.reply(request, reply);
    }
}

fn system(is_stack: bool, delay: Option<u32>) -> System<QueueSpec> {
    System::of(1, move |_| Server { is_stack, delay, items: vec![] }).without(FaultKind::Crash)
}

cases! {
    correct: holds(|_| system(false, None));
    as_a_stack: breaks(LINEARIZABLE, |_| system(true, None));
}

#[tier::full(library)]
fn a_history_that_is_too_hard_is_undecided_and_not_wrong() {
    let crowd = Scenario::nodes(1).clients(30).think(1.0).reads(0.3).until(200.0);
    let runs = system(false, Some(50)).simulate(&crowd, Trials::runs(2));
    assert_eq!(runs.undecided(), 2);
    assert!(runs.counterexample().is_none());
}

#[tier::full(library)]
fn a_fuzzer_that_decides_too_few_histories_is_in_doubt() {
    // The fuzzer has a client for each node, and they all call the server.
    let crowded = system(false, Some(50)).role("bystander", 40, |_| Server::default());
    let calm = synchronous(reliable(crowded)).without(FaultKind::ClockDrift);
    let fuzzed = calm.without(FaultKind::ClockJump).without(FaultKind::Restart).fuzz(1);
    assert!(!fuzzed.holds() && fuzzed.mistakes.is_empty() && fuzzed.undecided > 0);
    assert!(fuzzed.doubt.as_ref().is_some_and(|it| it.contains("could not decide")));
}
