//! A counter on one server, which recovers from its disk.

use super::verdicts::{LINEARIZABLE, RECOVERS};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;

data! {
    #[derive(Copy)]
    enum Mistake { None, StaysReadOnly, NeverSyncs }
    struct Server { mistake: Mistake, sum: i64, has_recovered: bool }
}

impl Actor for Server {
    type Object = CounterSpec;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let amounts = cx.read::<i64>();
        (self.sum, self.has_recovered) = (amounts.iter().sum(), !amounts.is_empty());
    }

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        match call {
            CounterCall::Read => cx.reply(request, CounterReply::Value(self.sum)),
            CounterCall::Add(_) if self.has_recovered && self.mistake == Mistake::StaysReadOnly => {
            }
            CounterCall::Add(amount) => {
                self.sum += amount;
                cx.write(amount);
                if self.mistake != Mistake::NeverSyncs {
                    cx.sync();
                }
                cx.reply(request, CounterReply::Added);
            }
        }
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

fn system(mistake: Mistake) -> System<CounterSpec> {
    System::of(1, move |_| Server { mistake, sum: 0, has_recovered: false })
}

cases! {
    correct: holds(|_| system(Mistake::None));
    ignoring_writes_after_a_restart: breaks(RECOVERS, |_| system(Mistake::StaysReadOnly));
    without_syncs: breaks(LINEARIZABLE, |_| system(Mistake::NeverSyncs));
}
