//! Simultaneous events in a scenario, and measures that go by the order of events.

use crate::units::{Model, check_same, check_units};
use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::shedding::SheddingPolicy;
use pillars_core::sim::{Distribution, Trials};
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{FaultKind, Request, Scenario, Workload};
use pillars_models::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, History, KeyValueCall, KeyValueSpec, RegisterCall,
    RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec,
};
use pillars_models::work::Queue;
use std::collections::BTreeMap;

data! {
    /// A register whose writes wait for one other node, which syncs them, or until a timer fires.
    #[derive(Default)]
    struct Backed { wait: u64, value: Option<i64>, open: BTreeMap<i64, Request> }
    enum Note { Copy(i64), Copied(i64), Late(i64) }
}

impl Actor for Backed {
    type Object = RegisterSpec;
    type Message = Note;

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(value) = call else {
            return cx.reply(id, RegisterReply::Value(self.value));
        };
        self.value = Some(value);
        self.open.insert(value, id);
        cx.broadcast(Note::Copy(value));
        cx.set_timer(Note::Late(value), f64::from_bits(self.wait));
    }

    fn on_message(&mut self, from: usize, note: Note, cx: &mut Context<Self>) {
        match note {
            Note::Copy(value) => {
                self.value = Some(value);
                cx.write(value);
                cx.sync();
                cx.send(from, Note::Copied(value));
            }
            Note::Copied(value) => self
                .open
                .remove(&value)
                .into_iter()
                .for_each(|id| cx.reply(id, RegisterReply::Written)),
            Note::Late(value) => self.open.remove(&value).into_iter().for_each(|id| cx.refuse(id)),
        }
    }
}

fn backed(nodes: usize, wait: f64) -> System<RegisterSpec> {
    System::of(nodes, move |_| Backed { wait: wait.to_bits(), ..Backed::default() })
}

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

fn random_scenario(model: &mut Model) -> Scenario {
    let unit = model.unit;
    let mut scenario = Scenario::nodes(3)
        .latency(model.times(3))
        .disk(model.times(2))
        .service(model.times(2))
        .capacity(model.count(4))
        .timeout(model.time(12))
        .until(300.0 * unit)
        .settling(50.0 * unit);
    scenario = if model.count(3) == 1 {
        scenario.think(0.0)
    } else {
        scenario.arrivals(model.arrivals(300))
    };
    if model.coin() {
        scenario = scenario.retries(Backoff::constant(model.time(4), 2)).failover();
    }
    if model.coin() {
        scenario =
            scenario.load_from(model.time(100), 2.0).load_from(100.0 * unit + model.time(100), 0.5);
    }

    let (target, interval) = (model.time(2), model.time(6));
    scenario = match model.count(5) {
        1 => scenario.shedding(SheddingPolicy::deadline(target)),
        2 => scenario.shedding(SheddingPolicy::codel(target, interval)),
        3 => scenario.shedding(SheddingPolicy::controlled_delay(target, interval).newest_first()),
        _ => scenario,
    };
    (0..3).fold(scenario, |scenario, node| {
        let start = model.time(250);
        let during = start..start + model.time(40);
        match model.count(4) {
            1 => scenario.crash(node, during),
            2 => scenario.pause(node, during),
            3 => scenario.isolate(node, during),
            _ => scenario.slow(node, 3.0, during),
        }
    })
}

#[test]
fn a_scenario_does_not_depend_on_the_unit_of_time() {
    check_units(150, |model| {
        let system = backed(3, model.time(10));
        let system = if model.coin() { system.without(FaultKind::Reordering) } else { system };
        let results = system.simulate(&random_scenario(model), Trials::runs(2));
        let mut found = vec![];
        for it in results.runs().iter().flat_map(|run| run.history.operations()) {
            let fate = f64::from(u8::from(it.has_failed()) + 2 * u8::from(it.is_pending()));
            let value =
                if let Some(RegisterReply::Value(Some(value))) = it.reply() { *value } else { 0 };
            found.extend([it.invoked / model.unit, it.ended / model.unit, fate, value as f64]);
        }
        let shares =
            [results.stale_reads(), results.lost(), results.never_visible(), results.messages()];
        [found, shares.map(|it| it.mean).into()].concat()
    });
}

#[test]
fn a_node_and_a_queue_agree_on_the_same_model() {
    for (seed, unit) in (0..60).zip([1.0, 0.1, 1_000.0].into_iter().cycle()) {
        let model = &mut Model::new(seed, unit);
        let (trace, service, places) = (model.trace(200), fixed(model.time(4)), model.count(3));
        let queue = Queue::new(trace.clone(), service.clone(), 1).capacity(places);
        let queue = queue.simulate(Trials::new(2, 200).warmup(0));

        let node = Scenario::nodes(1).arrivals(trace).service(service).capacity(places).reads(1.0);
        let run = backed(1, 1.0).outcome(&node.timeout(100.0 * unit).until(1_000.0 * unit), 0);
        let answered = run.history.operations()[..200].iter().filter(|it| it.reply().is_some());
        let times = Vec::from_iter(answered.map(|it| it.ended - it.invoked));
        let found =
            [1.0 - times.len() as f64 / 200.0, times.iter().sum::<f64>() / times.len() as f64];
        check_same(&[queue.lost.mean, queue.time_in_system.mean], &found, &format!("model {seed}"));
    }
}

#[test]
fn a_response_exactly_at_a_timer_or_a_timeout_is_in_time() {
    // A write takes two messages and a sync.
    let writes = Scenario::nodes(2).clients(1).reads(0.0).latency(fixed(0.1)).disk(fixed(0.1));
    let answered = |wait, timeout| {
        let run = backed(2, wait).outcome(&writes.clone().timeout(timeout), 0);
        run.history.operations()[..20].iter().filter(|it| it.reply().is_some()).count()
    };
    assert_eq!([answered(0.3, 0.3), answered(0.2999, 1.0), answered(1.0, 0.2999)], [20, 0, 0]);
}

#[test]
fn requests_at_round_times_fall_into_the_periods_that_begin_there() {
    let steady =
        Scenario::nodes(1).reads(1.0).arrivals(fixed(0.1).into()).until(100.0).crash(0, 30.0..70.0);
    let run = backed(1, 1.0).outcome(&steady, 0);
    let requests = &run.history.operations()[..run.history.len() - 1];
    assert!(requests.iter().map(|it| it.invoked).eq((1..1_000).map(|it| f64::from(it) / 10.0)));
    assert!(requests.iter().all(|it| it.has_failed() == (30.0..70.0).contains(&it.invoked)));
}

#[test]
fn a_message_at_the_end_of_a_pause_does_not_overtake_those_that_have_waited() {
    let writes = Arrivals::trace(&[1.0, 2.0]);
    let paused = Scenario::nodes(2)
        .clients(1)
        .reads(0.0)
        .arrivals(writes)
        .latency(fixed(5.0))
        .pause(1, 0.0..7.0);
    let run = backed(2, 100.0).without(FaultKind::Reordering).outcome(&paused.disk(fixed(1.0)), 0);
    assert_eq!([0, 1].map(|at| run.history.operations()[at].ended), [13.0, 14.0]);
}

/// The stale reads if one client makes these calls, each at the very time at which the last has ended.
fn stale_without_a_break<O: Workload>(operations: Vec<(O::Call, O::Reply)>) -> Vec<usize> {
    let mut history = History::new();
    for (at, (call, reply)) in operations.into_iter().enumerate() {
        history.invoke(0, call, at as f64).returns(0, reply, at as f64 + 1.0);
    }
    O::stale_operations(&history).unwrap()
}

#[test]
fn a_read_that_begins_just_as_its_clients_update_has_ended_can_be_stale() {
    use RegisterReply::{Value, Written};
    let register = [
        (RegisterCall::Write(1), Written),
        (RegisterCall::Write(2), Written),
        (RegisterCall::Read, Value(Some(1))),
    ];
    let store = register.map(|(call, reply)| (KeyValueCall { key: 3, call }, reply));
    assert_eq!(stale_without_a_break::<RegisterSpec>(register.into()), [2]);
    assert_eq!(stale_without_a_break::<KeyValueSpec>(store.into()), [2]);

    let counter = vec![
        (CounterCall::Add(1), CounterReply::Added),
        (CounterCall::Read, CounterReply::Value(0)),
    ];
    assert_eq!(stale_without_a_break::<CounterSpec>(counter), [1]);

    let set = vec![
        (SetCall::Add(1), SetReply::Changed),
        (SetCall::Read, SetReply::Elements([].into())),
        (SetCall::Remove(1), SetReply::Changed),
        (SetCall::Contains(1), SetReply::Contained(true)),
    ];
    assert_eq!(stale_without_a_break::<SetSpec>(set), [1, 3]);
}

data! {
    /// A register whose first read after a write returns the old value.
    #[derive(Default)]
    struct Behind { old: Option<i64>, new: Option<i64> }
}

impl Actor for Behind {
    type Object = RegisterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        if let RegisterCall::Write(value) = call {
            self.old = self.new.replace(value);
            return cx.reply(id, RegisterReply::Written);
        }
        cx.reply(id, RegisterReply::Value(std::mem::replace(&mut self.old, self.new)));
    }

    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}

#[test]
fn clients_that_do_not_think_see_as_many_stale_reads() {
    let stale = |think| {
        let busy = Scenario::nodes(1).think(think).service(Distribution::exponential(1.0));
        System::of(1, |_| Behind::default()).simulate(&busy, Trials::runs(5)).stale_reads().mean
    };
    assert!((stale(0.0) - 0.5).abs() < 0.05 && (stale(0.0) - stale(1e-6)).abs() < 0.002);
}
