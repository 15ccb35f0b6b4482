//! Numbers that would be wrong without anybody noticing.

use pillars::prelude::*;

#[test]
fn a_gauge_whose_state_is_too_rare_has_a_warning() {
    let warnings = |life: f64| {
        let results = Simulation::run(Trials::runs(5), |sim| {
            sim.observe(0.0..1000.0);
            let is_up = sim.gauge("up", 1.0);
            sim.spawn(async move {
                loop {
                    sim.wait(sim.exponential("life", life)).await;
                    is_up.set(0.0);
                    sim.wait(1.0).await;
                    is_up.set(1.0);
                }
            });
        });
        with_doubts(|| results.mean("up")).1.len()
    };
    assert_eq!([1e9, 3000.0, 20.0].map(warnings), [1, 1, 0]);
}

data! {
    enum Word { Hello, Again }
    struct Greeter { count: u32 }
}

impl Actor for Greeter {
    type Object = RegisterSpec;
    type Message = (u32, Word);

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        self.count += 1;
        cx.send(
            1,
            (self.count, if self.count.is_multiple_of(10) { Word::Hello } else { Word::Again }),
        );
        let is_read = call == RegisterCall::Read;
        cx.reply(id, if is_read { RegisterReply::Value(None) } else { RegisterReply::Written });
    }

    fn on_message(&mut self, _: usize, _: (u32, Word), _: &mut Context<Self>) {}
}

#[test]
fn the_load_follows_the_kinds_of_message_and_call_and_the_pauses() {
    let greeter = |_| Greeter { count: 0 };
    let system = System::new().role("front", 1, greeter).role("back", 1, greeter);
    let scenario = Scenario::nodes(2)
        .arrivals(Arrivals::poisson(0.5))
        .reads(0.2)
        .service(Distribution::exponential(1.0))
        .until(4000.0)
        .profiled();
    let results = system.simulate(&scenario, Trials::runs(5)).during(0.0..4000.0);
    let reads = results.calls("read");
    for (found, expected) in [
        (results.load("Hello"), 50.0),
        (results.load("Again"), 450.0),
        (reads.load("first attempts"), 100.0),
    ] {
        assert!((found.mean / expected - 1.0).abs() < 0.1, "{found} against {expected}");
    }
    assert_eq!(with_doubts(|| reads.load("Hello")).1.len(), 1);

    let paused = system.simulate(&scenario.pause(0, 1000.0..2000.0), Trials::runs(5));
    let table = paused.during(1100.0..1900.0).nodes(&[0]).load_table();
    assert_eq!(table.column("utilization"), [0.0]);
}

#[test]
fn the_size_of_a_message_does_not_limit_raft_on_a_disk() {
    let busy = Scenario::nodes(3).reads(0.0).disk(Distribution::deterministic(10.0));
    let busy = busy.latency(Distribution::deterministic(0.2)).think(0.4).clients(120).until(600.0);
    let [small, large] = [10, 1000].map(|batch| {
        let system = System::of(3, move |node| Raft::new(node).on_disk().led_by(0).batch(batch));
        system.simulate(&busy, Trials::runs(2)).during(200.0..600.0).throughput().mean
    });
    assert!(small > 0.9 * large, "{small} against {large}");
}
