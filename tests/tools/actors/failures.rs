//! Handlers that panic, loop for ever or flood the network.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Scenario;
use pillars_models::tools::interrupt::tick;

data! {
    #[derive(Copy)]
    enum Failure { Panics, Loops, SendsInALoop, SendsToItself, Echoes, Counts }
    struct Failing { failure: Failure }
    struct Resting;
}

impl Actor for Resting {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.on_start(cx);
    }
}

impl Actor for Failing {
    type Object = NoClients;
    type Message = u64;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            cx.send(1, 0);
        }
    }

    fn on_message(&mut self, from: usize, number: u64, cx: &mut Context<Self>) {
        match self.failure {
            Failure::Panics => panic!("entry {number} is missing"),
            // The kernel puts a tick into every loop of a cell.
            Failure::Loops => loop {
                tick();
            },
            Failure::SendsInALoop => loop {
                cx.send(from, number);
            },
            Failure::SendsToItself => cx.send(cx.node(), number),
            Failure::Echoes => cx.broadcast(number),
            Failure::Counts => cx.send(from, number + 1),
        }
    }
}

fn failing(failure: Failure) -> System<NoClients> {
    System::of(3, move |_| Failing { failure })
}

#[test]
fn a_handler_that_fails_is_reported_with_its_step() {
    for (failure, promise, text) in [
        (Failure::Panics, "the program does not panic", "entry 0 is missing"),
        (Failure::Loops, "every handler returns", "has not returned"),
        (Failure::SendsInALoop, "the nodes do not flood the network", "without end"),
        (Failure::SendsToItself, "the nodes do not flood the network", "without end"),
    ] {
        let (checked, fuzzed) = (failing(failure).model_check(), failing(failure).fuzz(1));
        assert_eq!(fuzzed.mistakes[0].property, promise);
        for found in [checked.counterexample().unwrap(), fuzzed.counterexample().unwrap()] {
            let broken = found.broken().unwrap();
            assert_eq!(found.steps().last().unwrap(), "node 1 receives from node 0: 0");
            assert!(broken.property == promise && broken.what.contains(text), "{found}");
        }
    }
}

#[tier::full(library)]
fn messages_that_multiply_are_reported_by_the_fuzzer() {
    let fuzzed = failing(Failure::Echoes).fuzz(1);
    assert_eq!(fuzzed.mistakes[0].property, "the nodes do not flood the network");

    let found = fuzzed.counterexample().unwrap();
    let replayed = failing(Failure::Echoes).replay(&found.schedule());
    assert!(replayed.verdict().contains("Each one that arrives causes 2 more"), "{replayed}");
    assert!(found.steps().len() <= 10, "{found}");
}

#[test]
fn only_nodes_that_stay_busy_can_end_in_a_flood() {
    const END: &str = "the nodes never come to rest";
    assert!(failing(Failure::Counts).replay(END).verdict().contains("each step causes another"));
    assert!(System::of(1, |_| Resting).replay(END).stopped().is_some());
}

#[test]
fn new_messages_without_end_stop_the_model_checker() {
    let checked = failing(Failure::Counts).model_check();
    assert!(!checked.holds() && checked.to_string().contains("flood the network"), "{checked}");
}

#[test]
#[should_panic(expected = "a handler has not returned")]
fn a_simulation_does_not_hang() {
    failing(Failure::Loops).outcome(&Scenario::nodes(3), 0);
}
