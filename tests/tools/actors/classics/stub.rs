//! Remote procedure calls: a stub retransmits, and the server remembers its replies.

use super::verdicts::{LINEARIZABLE, assert_replays};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeMap;

data! {
    enum Message { Call(Request, CounterCall), Return(Request, CounterCall, CounterReply) }
    struct Stub { timeout: Option<u32> }
    struct Server { remembers: bool, sum: i64, replies: BTreeMap<usize, CounterReply> }
}

impl Actor for Stub {
    type Object = CounterSpec;
    type Message = Message;

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        cx.send(1, Message::Call(request, call));
        if let Some(timeout) = self.timeout {
            cx.set_timer(Message::Call(request, call), f64::from(timeout));
        }
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Call(request, call) => self.on_request(request, call, cx),
            Message::Return(request, call, reply) => {
                cx.cancel_timer(Message::Call(request, call));
                cx.reply(request, reply);
            }
        }
    }
}

impl Actor for Server {
    type Object = CounterSpec;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let Message::Call(request, call) = message else { return };
        let reply = match (self.replies.get(&request.number()), call) {
            (Some(reply), _) => *reply,
            (None, CounterCall::Read) => CounterReply::Value(self.sum),
            (None, CounterCall::Add(amount)) => {
                self.sum += amount;
                CounterReply::Added
            }
        };
        if self.remembers {
            self.replies.insert(request.number(), reply);
        }
        cx.send(from, Message::Return(request, call, reply));
    }
}

fn system(timeout: Option<f64>, remembers: bool) -> System<CounterSpec> {
    System::new()
        .role("stub", 1, move |_| Stub { timeout: timeout.map(|it| it as u32) })
        .role("server", 1, move |_| Server { remembers, sum: 0, replies: BTreeMap::new() })
        .without(FaultKind::Crash)
}

cases! {
    correct: holds(|unit| system(Some(50.0 * unit), true).answers_every_call());
    without_retransmission: breaks("every call is answered", |_| system(None, true).answers_every_call());
    answering_only_new_calls: holds(|_| system(None, true));
    executing_a_call_twice: fails_fuzz(LINEARIZABLE, |unit| system(Some(50.0 * unit), false));
}

/// One addition that is repeated for ever has infinitely many states, so bounds that rise never get to a read.
#[test]
fn a_call_that_is_executed_twice_is_found_with_two_requests() {
    let system = system(Some(50.0), false);
    assert!(!system.search().limit(5_000).run().holds());
    let run = system.search().requests(2).run().counterexample().unwrap();
    assert_replays(&system, &run, LINEARIZABLE);
}
