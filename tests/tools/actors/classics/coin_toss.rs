//! Two equal nodes break their symmetry: each shows a coin, until the coins differ.

use super::verdicts::reliable;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const ELECTS: &str = "exactly one node leads";

data! { struct Player { sides: usize, coin: usize, leads: bool } }

impl Actor for Player {
    type Object = NoClients;
    type Message = usize;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.coin = cx.choose(self.sides);
        cx.broadcast(self.coin);
    }

    fn on_message(&mut self, _: usize, coin: usize, cx: &mut Context<Self>) {
        self.leads = self.coin > coin;
        if self.coin == coin {
            self.on_start(cx);
        }
    }
}

fn system(sides: usize) -> System<NoClients> {
    reliable(System::of(2, move |_| Player { sides, coin: 0, leads: false }))
        .without(FaultKind::Reordering)
        .eventually(ELECTS, |nodes| nodes.of::<Player>().filter(|it| it.leads).count() == 1)
}

cases! {
    correct: holds(|_| system(2));
    with_a_coin_of_one_side: breaks(ELECTS, |_| system(1));
}

#[test]
fn a_livelock_is_shown_as_a_loop() {
    let system = system(1);
    for run in [system.model_check().counterexample(), system.fuzz(1).counterexample()] {
        let run = run.unwrap();
        assert_eq!(run.cycle().map(|it| it.len()), Some(2), "{run}");
    }
}
