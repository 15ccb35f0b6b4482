//! A node answers a call once a quorum has acknowledged it. Only progress is promised.

use super::verdicts::AVAILABLE;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;
use std::collections::BTreeMap;

data! {
    enum Message { Ask(Request, CounterCall), Acknowledge(Request, CounterCall) }
    struct Node { quorum: u32, heard: BTreeMap<usize, u8> }
}

impl Actor for Node {
    type Object = CounterSpec;
    type Message = Message;

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        self.heard.insert(request.number(), 0);
        cx.to_all(Message::Ask(request, call));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Ask(request, call) => cx.send(from, Message::Acknowledge(request, call)),
            Message::Acknowledge(request, call) => {
                let Some(heard) = self.heard.get_mut(&request.number()) else { return };
                *heard |= 1 << from;
                if heard.count_ones() == self.quorum {
                    self.heard.remove(&request.number());
                    let is_read = call == CounterCall::Read;
                    cx.reply(
                        request,
                        if is_read { CounterReply::Value(0) } else { CounterReply::Added },
                    );
                }
            }
        }
    }
}

fn system(quorum: u32) -> System<CounterSpec> {
    System::of(3, move |_| Node { quorum, heard: BTreeMap::new() })
        .consistency(Consistency::Unchecked)
}

cases! {
    a_majority: holds(|_| system(2));
    all: breaks(AVAILABLE, |_| system(3));
    all_with_a_modest_promise: holds(|_| system(3).liveness(Liveness::AfterFaults));
}
