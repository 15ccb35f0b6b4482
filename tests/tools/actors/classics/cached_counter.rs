//! A cache with a lease that timers alone keep (Gray and Cheriton, 1989). Node 0 owns the counter.

use super::verdicts::LINEARIZABLE;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;

data! {
    enum Message {
        Fetch(Request),
        Value { request: Request, sum: i64, is_leased: bool },
        /// The lease ends for the cache, and later for the owner.
        Expire,
        Reclaim,
    }
    #[derive(Default)]
    struct Node {
        lease: u32,
        /// Whether the cache counts its lease from the answer, and not from its question.
        counts_late: bool,
        sum: i64,
        is_leased: bool,
        asked: Option<Request>,
        additions: Vec<(Request, i64)>,
    }
}

impl Node {
    fn add(&mut self, cx: &mut Context<Self>) {
        while !self.is_leased
            && let Some((request, amount)) = self.additions.pop()
        {
            self.sum += amount;
            cx.reply(request, CounterReply::Added);
        }
    }
}

impl Actor for Node {
    type Object = CounterSpec;
    type Message = Message;

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        match call {
            CounterCall::Add(amount) if cx.node() == 0 => {
                self.additions.push((request, amount));
                self.add(cx);
            }
            CounterCall::Add(_) => cx.refuse(request),
            CounterCall::Read if cx.node() == 0 || self.is_leased => {
                cx.reply(request, CounterReply::Value(self.sum));
            }
            CounterCall::Read => {
                self.asked = Some(request);
                cx.send(0, Message::Fetch(request));
                if !self.counts_late {
                    cx.set_timer(Message::Expire, f64::from(self.lease));
                }
            }
        }
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Fetch(request) => {
                let is_leased = self.additions.is_empty();
                cx.send(from, Message::Value { request, sum: self.sum, is_leased });
                if is_leased {
                    self.is_leased = true;
                    cx.set_timer(Message::Reclaim, 2.0 * f64::from(self.lease));
                }
            }
            Message::Value { request, sum, is_leased } => {
                cx.reply(request, CounterReply::Value(sum));
                if is_leased && self.asked.take_if(|it| *it == request).is_some() {
                    (self.sum, self.is_leased) = (sum, true);
                    if self.counts_late {
                        cx.set_timer(Message::Expire, f64::from(self.lease));
                    }
                }
            }
            Message::Expire => (self.is_leased, self.asked) = (false, None),
            Message::Reclaim => {
                self.is_leased = false;
                self.add(cx);
            }
        }
    }
}

fn system(unit: f64, counts_late: bool) -> System<CounterSpec> {
    System::of(2, move |_| Node { lease: (50.0 * unit) as u32, counts_late, ..Node::default() })
        .without(FaultKind::Crash)
        .liveness(Liveness::NotRequired)
}

cases! {
    correct: passes_fuzz(|unit| system(unit, false));
    counting_from_the_answer: breaks(LINEARIZABLE, |unit| system(unit, true));
    correct_but_searched_without_time: fails_model_check(LINEARIZABLE, |unit| system(unit, false));
}

#[test]
fn the_walks_keep_the_order_of_timers() {
    let (walks, wrong) = system(1.0, false).fuzz(1).walks();
    assert!(walks > 100 && wrong == 0, "{wrong} of {walks}");
}
