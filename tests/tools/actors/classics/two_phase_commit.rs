//! Two-phase commit of additions, one batch at a time. The coordinator answers reads itself.

use super::verdicts::RECOVERS;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeSet;

data! {
    enum Message { Prepare(u32), Prepared(u32), Commit(u32), Committed(u32), Resend }
    #[derive(Default)]
    struct Coordinator {
        timeout: Option<u32>,
        sum: i64,
        waiting: Vec<(Request, i64)>,
        batch: Vec<(Request, i64)>,
        number: u32,
        /// The message that the participants in `missing` have not answered yet.
        asked: Option<Message>,
        missing: BTreeSet<usize>,
    }
    struct Participant;
}

impl Coordinator {
    fn ask(&mut self, message: Message, cx: &mut Context<Self>) {
        (self.asked, self.missing) = (Some(message), cx.role("participant").collect());
        self.send(cx);
    }

    fn send(&self, cx: &mut Context<Self>) {
        let Some(message) = &self.asked else { return };
        self.missing.iter().for_each(|to| cx.send(*to, message.clone()));
        if let Some(timeout) = self.timeout {
            cx.set_timer(Message::Resend, f64::from(timeout));
        }
    }

    fn begin(&mut self, cx: &mut Context<Self>) {
        if self.asked.is_none() && !self.waiting.is_empty() {
            self.batch = std::mem::take(&mut self.waiting);
            self.number += 1;
            self.ask(Message::Prepare(self.number), cx);
        }
    }

    /// Takes note of an answer to a message, and returns whether it was the last one missing.
    fn is_last(&mut self, from: usize, asked: Message) -> bool {
        self.asked == Some(asked) && self.missing.remove(&from) && self.missing.is_empty()
    }
}

impl Actor for Coordinator {
    type Object = CounterSpec;
    type Message = Message;

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(request, CounterReply::Value(self.sum));
        };
        self.waiting.push((request, amount));
        self.begin(cx);
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepared(number) if self.is_last(from, Message::Prepare(number)) => {
                for (request, amount) in self.batch.drain(..) {
                    self.sum += amount;
                    cx.reply(request, CounterReply::Added);
                }
                self.ask(Message::Commit(number), cx);
            }
            Message::Committed(number) if self.is_last(from, Message::Commit(number)) => {
                self.asked = None;
                cx.cancel_timer(Message::Resend);
                self.begin(cx);
            }
            Message::Resend => self.send(cx),
            _ => {}
        }
    }
}

impl Actor for Participant {
    type Object = CounterSpec;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare(number) => cx.send(from, Message::Prepared(number)),
            Message::Commit(number) => cx.send(from, Message::Committed(number)),
            _ => {}
        }
    }
}

fn system(timeout: Option<f64>) -> System<CounterSpec> {
    let timeout = timeout.map(|it| it as u32);
    System::new()
        .role("coordinator", 1, move |_| Coordinator { timeout, ..Coordinator::default() })
        .role("participant", 2, |_| Participant)
        .without(FaultKind::Crash)
}

cases! {
    correct: holds(|unit| system(Some(50.0 * unit)));
    resending_slowly: holds(|unit| system(Some(3_000.0 * unit)));
    never_resending: breaks(RECOVERS, |_| system(None));
}

#[test]
fn the_run_that_blocks_shows_the_lost_message() {
    let system = system(None);
    let checked = system.search().requests(2).run();
    for run in [checked.counterexample().unwrap(), system.fuzz(1).counterexample().unwrap()] {
        assert_eq!(run.schedule().matches("misses").count(), 1, "{run}");
        assert!(run.is_endless() && run.steps().len() < 20, "{run}");
    }
}

#[test]
fn a_promise_of_progress_holds_only_if_its_search_reaches_the_requests_that_were_set() {
    let system = system(Some(50.0)).answers_every_call();
    let checks = (4..16).map(|power| system.search().requests(2).limit(1 << power).run());
    let checks: Vec<_> = checks.map(|it| (it.holds(), it.to_string())).collect();
    for (holds, text) in &checks {
        assert!(!holds || text.contains("Progress is checked with up to 2 requests"), "{text}");
    }
    assert!(checks.iter().any(|(_, text)| text.contains("with up to 1 request")));
    assert!(checks.iter().any(|(holds, _)| *holds));
}
