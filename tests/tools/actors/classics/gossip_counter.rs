//! An eventually consistent counter: each node adds to its own share, and tells the others.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::*;

data! {
    enum Message { Shares(Vec<(u32, i64)>), Gossip }
    /// Each share has a version and a sum.
    struct Node { period: Option<u32>, shares: Vec<(u32, i64)> }
}

impl Actor for Node {
    type Object = CounterSpec;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.broadcast(Message::Shares(self.shares.clone()));
        if let Some(period) = self.period {
            cx.set_timer(Message::Gossip, f64::from(period));
        }
    }

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(request, CounterReply::Value(self.shares.iter().map(|it| it.1).sum()));
        };
        let (version, sum) = self.shares[cx.node()];
        self.shares[cx.node()] = (version + 1, sum + amount);
        cx.reply(request, CounterReply::Added);
        self.on_start(cx);
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        let Message::Shares(shares) = message else { return self.on_start(cx) };
        self.shares.iter_mut().zip(shares).for_each(|(own, other)| *own = other.max(*own));
    }
}

fn system(period: Option<f64>) -> System<CounterSpec> {
    System::of(2, move |_| Node { period: period.map(|it| it as u32), shares: vec![(0, 0); 2] })
        .without(FaultKind::Crash)
        .consistency(Consistency::Eventual)
}

cases! {
    correct: holds(|unit| system(Some(50.0 * unit)));
    telling_only_once: fails_fuzz(Consistency::Eventual.name(), |_| system(None));
}

#[test]
fn the_model_checker_finds_that_one_lost_update_is_never_made_good() {
    let found = system(None).search().requests(2).run().counterexample().unwrap();
    assert_eq!(found.broken().unwrap().property, "the nodes agree in the end", "{found}");
    assert!(
        found.schedule().contains("misses") && !found.verdict().contains("deadlock"),
        "{found}"
    );
}
