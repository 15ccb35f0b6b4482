//! A node counts down with a timer, so a mistake lies behind more timeouts than the search for safety allows.

use super::verdicts::{assert_replays, reliable};
use pillars_models::data;
use pillars_models::tools::actor::*;

data! { struct Countdown { left: u32 } }

impl Actor for Countdown {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _from: usize, (): (), cx: &mut Context<Self>) {
        self.left -= 1;
        if self.left > 0 {
            self.on_start(cx);
        }
    }
}

#[tier::full(library)]
fn an_invariant_that_only_the_search_for_progress_sees_broken_is_reported() {
    let system = reliable(System::of(1, |_| Countdown { left: 2000 }))
        .invariant("the count is never 7", |nodes| nodes.of::<Countdown>().all(|it| it.left != 7))
        .eventually("the count ends", |nodes| nodes.of::<Countdown>().all(|it| it.left == 0));
    let checked = system.model_check();
    let run = checked.counterexample().unwrap_or_else(|| panic!("{checked}"));
    assert_replays(&system, &run, "the count is never 7");
}
