//! A counter on a disk, for the tests of scenarios.

use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{CounterCall, CounterReply, CounterSpec};

data! {
    /// Syncs each addition before it replies, and answers a read from its memory.
    struct Journal { total: i64 }
}

impl Actor for Journal {
    type Object = CounterSpec;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.total = cx.read::<i64>().iter().sum();
    }

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(id, CounterReply::Value(self.total));
        };
        self.total += amount;
        cx.write(amount);
        cx.sync();
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
}

pub fn journal() -> System<CounterSpec> {
    System::of(1, |_| Journal { total: 0 })
}
