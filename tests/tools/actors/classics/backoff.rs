//! Two nodes claim a resource. Both back off if their claims cross.

use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const WINS: &str = "a node gets the resource";

data! {
    enum Message { Retry, Claim, Free, Busy }
    #[derive(Default)]
    struct Rival { shortest: u32, longest: u32, claims: bool, owns: bool }
}

impl Actor for Rival {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.claims = false;
        cx.set_timer(Message::Retry, f64::from(self.shortest)..f64::from(self.longest));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Retry => {
                self.claims = true;
                cx.broadcast(Message::Claim);
            }
            Message::Claim => {
                cx.send(from, if self.claims { Message::Busy } else { Message::Free })
            }
            Message::Free => self.owns = true,
            Message::Busy => self.on_start(cx),
        }
    }
}

fn system(shortest: f64, longest: f64) -> System<NoClients> {
    let (shortest, longest) = (shortest as u32, longest as u32);
    reliable(System::of(2, move |_| Rival { shortest, longest, ..Rival::default() }))
        .without(FaultKind::Reordering)
        .invariant("one owner", |nodes| nodes.of::<Rival>().filter(|it| it.owns).count() <= 1)
        .eventually(WINS, |nodes| nodes.of::<Rival>().any(|it| it.owns))
}

// In a simulation, random latencies end the livelock of a fixed backoff.
cases! {
    at_random: holds(|unit| system(10.0 * unit, 50.0 * unit));
    for_a_fixed_time: fails_model_check(WINS, |unit| system(10.0 * unit, 10.0 * unit));
}
