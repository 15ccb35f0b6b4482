//! An election that a node begins after ten ticks without news.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeSet;

const ONE_LEADER: &str = "at most one node leads";

data! {
    enum Message { Tick, Elect, Vote }
    #[derive(Default)]
    struct Voter { period: u32, quorum: usize, ticks: u8, has_voted: bool, votes: BTreeSet<usize> }
}

impl Voter {
    fn leads(&self) -> bool {
        self.votes.len() >= self.quorum
    }
}

impl Actor for Voter {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Tick, f64::from(self.period));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Tick if self.ticks == 9 => cx.to_all(Message::Elect),
            Message::Tick => {
                self.ticks += 1;
                self.on_start(cx);
            }
            Message::Elect if self.has_voted => {}
            Message::Elect => {
                self.has_voted = true;
                cx.cancel_timer(Message::Tick);
                cx.send(from, Message::Vote);
            }
            Message::Vote => _ = self.votes.insert(from),
        }
    }
}

fn system(unit: f64, quorum: usize) -> System<NoClients> {
    let period = move |node: usize| (unit * (20.0 + 5.0 * node as f64)) as u32;
    System::of(2, move |node| Voter { period: period(node), quorum, ..Voter::default() })
        .without(FaultKind::Crash)
        .invariant(ONE_LEADER, |nodes| nodes.of::<Voter>().filter(|it| it.leads()).count() <= 1)
}

cases! {
    correct: holds(|unit| system(unit, 2).sometimes("a node leads", |nodes| nodes.of::<Voter>().any(Voter::leads)));
    content_with_its_own_vote: breaks(ONE_LEADER, |unit| system(unit, 1));
}

#[test]
fn a_search_in_which_no_timer_may_fire_is_empty() {
    let checked = system(1.0, 1).search().requests(2).run();
    assert!(!checked.holds() && checked.counterexample().is_none(), "{checked}");
    assert!(checked.doubt().unwrap().contains("no timer fired"), "{checked}");
    assert!(checked.never().contains(&"no timer Tick fired".to_owned()), "{checked}");
}

#[test]
fn a_search_that_ends_before_the_tenth_tick_says_what_it_has_not_seen() {
    let checked = system(1.0, 1).search().timeouts(9).run();
    assert_eq!(checked.never(), ["no message Elect or Vote arrived"]);
}
