//! A server that grants a lock to three clients, which want it again and again.

use super::spin::{Verdict, assert_agrees};
use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const ENTERS: &str = "the last client gets the lock whenever it waits";
const SERVER: usize = 3;

data! {
    enum Message { Acquire, Grant, Done, Release }
    struct Client { work: u32, holds: bool }
    struct Server { prefers_low_numbers: bool, is_taken: bool, waiting: Vec<usize> }
}

impl Actor for Client {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.send(SERVER, Message::Acquire);
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        self.holds = message == Message::Grant;
        if self.holds {
            return cx.set_timer(Message::Done, f64::from(self.work));
        }
        cx.send(SERVER, Message::Release);
        self.on_start(cx);
    }
}

impl Actor for Server {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Acquire => self.waiting.push(from),
            _ => self.is_taken = false,
        }
        if self.prefers_low_numbers {
            self.waiting.sort_unstable();
        }
        if !self.is_taken && !self.waiting.is_empty() {
            self.is_taken = true;
            cx.send(self.waiting.remove(0), Message::Grant);
        }
    }
}

fn system(unit: f64, prefers_low_numbers: bool) -> System<NoClients> {
    let holds = |nodes: &States| nodes.get::<Client>(2).is_some_and(|it| it.holds);
    let system = System::new()
        .role("client", 3, move |_| Client { work: (20.0 * unit) as u32, holds: false })
        .role("server", 1, move |_| Server {
            prefers_low_numbers,
            is_taken: false,
            waiting: vec![],
        });
    let holders = |nodes: &States| nodes.of::<Client>().filter(|it| it.holds).count();
    reliable(system)
        .without(FaultKind::Reordering)
        .invariant("one holder", move |it| holders(it) <= 1)
        .leads_to(ENTERS, move |it| !holds(it), holds)
}

cases! {
    first_come_first_served: holds(|unit| system(unit, false));
    with_priorities: breaks(ENTERS, |unit| system(unit, true));
}

#[test]
fn starvation_is_shown_as_a_stem_and_a_loop() {
    let system = system(1.0, true);
    for run in [system.search().timeouts(1).run().counterexample(), system.fuzz(1).counterexample()]
    {
        let run = run.unwrap();
        let cycle = run.cycle().unwrap_or_else(|| panic!("{run}"));
        assert!(cycle.start > 0, "{run}");
        let repeated = run.steps()[cycle].join("\n");
        let enters = |client: usize| repeated.contains(&format!("client {client} times out: Done"));
        assert_eq!([0, 1, 2].map(enters), [true, true, false], "{run}");
    }
}

#[tier::full(library)]
fn spin_agrees() {
    let versions = [(system(1.0, false), Verdict::Holds), (system(1.0, true), Verdict::NoProgress)];
    assert_agrees(include_str!("promela/lock_server.pml"), &versions);
}
