//! Progress after a crash and during a partial partition, and a bound on clock skew.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};
use pillars_models::tools::fuzz::FaultKind::*;
use pillars_models::tools::fuzz::{Consistency, Liveness};
use std::collections::BTreeSet;

data! {
    enum Roll { Call, Here }
    /// Calls the roll again and again, and is content with so many answers.
    struct Caller { wanted: usize, present: BTreeSet<usize>, is_content: bool }
}

impl Actor for Caller {
    type Object = NoClients;
    type Message = Roll;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Roll::Call, 100.0);
    }

    fn on_message(&mut self, from: usize, message: Roll, cx: &mut Context<Self>) {
        match message {
            Roll::Call if from == cx.node() => {
                self.is_content = std::mem::take(&mut self.present).len() >= self.wanted;
                cx.broadcast(Roll::Call);
                cx.set_timer(Roll::Call, 100.0);
            }
            Roll::Call => cx.send(from, Roll::Here),
            Roll::Here => _ = self.present.insert(from),
        }
    }
}

fn callers(wanted: usize) -> System<NoClients> {
    System::of(3, move |_| Caller { wanted, present: BTreeSet::new(), is_content: false }).leads_to(
        "content",
        |_| true,
        |nodes| nodes.of::<Caller>().any(|it| it.is_content),
    )
}

#[test]
fn a_protocol_that_needs_every_node_stalls_in_a_partial_partition() {
    let promising = |wanted| callers(wanted).without(Crash).survives_partial_partitions();
    assert!(callers(2).without(Crash).fuzz(1).holds());
    let mistake = &promising(2).fuzz(1).mistakes[0].clone();
    assert!(
        mistake.property.contains("partial") && mistake.what.contains("No message passes from"),
        "{mistake:?}"
    );
    assert!(promising(1).fuzz(1).holds());
    assert!(!promising(1).search().limit(20_000).run().holds());
}

#[test]
fn a_small_search_gives_no_tick_to_what_one_crash_stops() {
    for states in [500, 1_000, 2_000, 4_000, 8_000] {
        let checked = callers(2).search().limit(states).run();
        assert!(!checked.holds(), "{checked}");
        assert!(callers(1).search().limit(states).run().counterexample().is_none());
    }
}

data! {
    enum Stamped { Ask(Request, i64, RegisterCall), Waited(Request) }
    /// Node 0 keeps the value with the latest timestamp. A write is answered after a wait.
    struct Stamping { wait: u32, latest: (i64, Option<i64>) }
}

impl Actor for Stamping {
    type Object = RegisterSpec;
    type Message = Stamped;

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let stamp = (1000.0 * cx.wall_clock()) as i64;
        cx.send(0, Stamped::Ask(id, stamp, call));
    }

    fn on_message(&mut self, _: usize, message: Stamped, cx: &mut Context<Self>) {
        match message {
            Stamped::Ask(id, _, RegisterCall::Read) => {
                cx.reply(id, RegisterReply::Value(self.latest.1))
            }
            Stamped::Ask(id, stamp, RegisterCall::Write(value)) => {
                self.latest = self.latest.max((stamp, Some(value)));
                cx.set_timer(Stamped::Waited(id), f64::from(self.wait));
            }
            Stamped::Ask(id, ..) => cx.refuse(id),
            Stamped::Waited(id) => cx.reply(id, RegisterReply::Written),
        }
    }
}

#[test]
fn a_write_must_wait_out_the_clock_skew() {
    let holds = |wait, skew| {
        let system = System::of(2, move |_| Stamping { wait, latest: (0, None) }).without(Crash);
        let eventual = system.consistency(Consistency::Eventual);
        eventual.liveness(Liveness::NotRequired).keeps_updates().clock_skew(skew).fuzz(1).holds()
    };
    assert_eq!([holds(51, 50.0), holds(25, 50.0), holds(51, 100.0)], [true, false, false]);
}
