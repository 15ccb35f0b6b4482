//! A token that circles for ever, so that timers fire while a message is in flight.

use super::verdicts::{reliable, synchronous};
use pillars_models::data;
use pillars_models::tools::actor::*;

const SERVED: &str = "the last station sends what it has";

data! {
    enum Message { Token, Frame }
    struct Station { period: u32, overlooks_frames: bool, has_frame: bool }
}

impl Actor for Station {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Frame, f64::from(self.period));
        if cx.node() == 0 {
            cx.send(1, Message::Token);
        }
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Frame => {
                self.has_frame = true;
                cx.set_timer(Message::Frame, f64::from(self.period));
            }
            Message::Token => {
                self.has_frame &= self.overlooks_frames;
                cx.send((cx.node() + 1) % cx.nodes(), Message::Token);
            }
        }
    }
}

fn system(unit: f64, overlooks_frames: bool) -> System<NoClients> {
    let period = (20.0 * unit) as u32;
    let waits = |nodes: &States| nodes.get::<Station>(2).is_some_and(|it| it.has_frame);
    reliable(System::of(3, move |_| Station { period, overlooks_frames, has_frame: false }))
        .leads_to(SERVED, waits, move |nodes| !waits(nodes))
}

cases! {
    correct: holds(|unit| system(unit, false));
    overlooking_frames: breaks(SERVED, |unit| system(unit, true));
}

#[test]
fn a_search_in_which_timers_wait_for_ever_is_doubted() {
    let ring = synchronous(system(1.0, true));
    let checked = ring.search().timeouts(2).run();
    assert!(!checked.holds() && checked.doubt().unwrap().contains("timers wait"), "{checked}");

    // The fuzzer has a clock, so the default check finds the bug.
    let checked = ring.model_check();
    assert!(checked.verdict().contains(SERVED) && checked.doubt().is_none(), "{checked}");
}
