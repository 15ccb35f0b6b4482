//! News floods a line of nodes, and then the nodes rest.

use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const INFORMED: &str = "all know the news";

data! {
    enum Message { News(u8), Tick, Complaint }
    struct Relay { hops: u8, ticks: bool, knows: bool }
}

impl Actor for Relay {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            cx.send(0, Message::News(self.hops));
        }
        if self.ticks {
            cx.send(cx.node(), Message::Tick);
        }
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        let Message::News(hops) = message else { return cx.set_timer(Message::Tick, 100.0) };
        self.knows = true;
        if hops > 0 && cx.node() + 1 < cx.nodes() {
            cx.send(cx.node() + 1, Message::News(hops - 1));
        }
    }
}

fn line(hops: u8, ticks: bool) -> System<NoClients> {
    reliable(System::of(4, move |_| Relay { hops, ticks, knows: false }))
}

fn all_know(nodes: &States) -> bool {
    nodes.of::<Relay>().all(|it| it.knows)
}

cases! {
    correct: holds(|_| line(3, false).at_end(INFORMED, all_know).sometimes(INFORMED, all_know));
    with_a_hop_too_few: breaks(INFORMED, |_| line(2, false).at_end(INFORMED, all_know));
}

/// Asserts that both checkers find no mistake, but doubt the system for this reason.
fn assert_doubted(system: &System<NoClients>, reason: &str) {
    let (checked, fuzzed) = (system.model_check(), system.fuzz(1));
    assert!(!checked.holds() && checked.counterexample().is_none(), "{checked}");
    assert!(!fuzzed.holds() && fuzzed.mistakes.is_empty(), "{:?}", fuzzed.counterexample());
    for doubt in [checked.doubt(), fuzzed.doubt.as_deref()] {
        assert!(doubt.is_some_and(|it| it.contains(reason)), "{doubt:?}");
    }
}

#[test]
fn a_condition_that_never_holds_is_doubted() {
    assert_doubted(&line(2, false).sometimes(INFORMED, all_know), "“all know the news” never held");
}

#[test]
fn a_promise_about_an_end_that_never_comes_is_doubted() {
    assert_doubted(&line(2, true).at_end(INFORMED, all_know), "no run came to an end");
}

#[test]
fn a_premise_that_never_holds_is_doubted() {
    assert_doubted(
        &line(2, false).leads_to("peace", all_know, |_| false),
        "the premise of “peace”",
    );
}

#[test]
fn a_system_in_which_nothing_happens_is_doubted() {
    assert_doubted(&line(0, false), "no message arrived");
}

#[test]
fn a_level_of_liveness_without_clients_or_promises_is_doubted() {
    assert_doubted(&line(3, false).liveness(Liveness::AfterFaults), "requires nothing");
}

#[test]
fn a_kind_of_message_that_never_arrives_is_named_but_not_doubted() {
    let system = line(3, true);
    let (checked, fuzzed) = (system.model_check(), system.fuzz(1));
    assert!(checked.holds() && fuzzed.holds(), "{checked}");
    assert_eq!(checked.never(), ["no message Complaint arrived"]);
    assert_eq!(fuzzed.never, checked.never());
}
