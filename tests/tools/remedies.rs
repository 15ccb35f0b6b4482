//! Shedding, the retry budget and group commit in a scenario agree with theory, and cure what they are meant to cure.

use super::journal::journal;
use super::single_server;
use crate::precision::Precision as _;
use crate::said::said;
use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::sim::{Distribution, Estimate};
use pillars_core::traffic::{Attempt, Fate, Traffic};
use pillars_models::control::{Seen, SheddingPolicy};
use pillars_models::data;
use pillars_models::stores::Abd;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{FaultKind, Request, Scenario};
use pillars_models::tools::consistency::{
    ConsistencyChecker, CounterCall, CounterReply, CounterSpec, KeyValueSpec,
};
use pillars_models::truth::raft::Raft;
use std::ops::Range;

fn open(nodes: usize, rate: f64) -> Scenario {
    Scenario::nodes(nodes).arrivals(Arrivals::poisson(rate))
}

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

/// A measure of one run, with its interval over eight runs.
fn measured(
    system: &System<CounterSpec>,
    scenario: &Scenario,
    measure: impl Fn(&Traffic) -> f64,
) -> Estimate {
    let of_run = |run| measure(&system.outcome(scenario, run).traffic());
    Estimate::of(&Vec::from_iter((0..8).map(of_run)))
}

/// The last attempts of the requests that began in a period.
fn requests(run: &Traffic, during: Range<f64>) -> Vec<&Attempt> {
    run.attempts.iter().filter(|it| it.fate.is_some() && during.contains(&it.first_sent)).collect()
}

fn answered(run: &Traffic, during: Range<f64>) -> f64 {
    let requests = requests(run, during);
    requests.iter().filter(|it| it.latency().is_some()).count() as f64 / requests.len() as f64
}

fn mean_latency(run: &Traffic) -> f64 {
    let latencies: Vec<f64> = run.attempts.iter().filter_map(Attempt::latency).collect();
    latencies.iter().sum::<f64>() / latencies.len() as f64
}

#[test]
fn each_policy_has_the_goodput_of_the_single_server() {
    let server = open(1, 1.3).reads(1.0).service(Distribution::exponential(1.0));
    let server = server.timeout(10.0).until(3000.0);
    let goodput = |run: &Traffic| 1.3 * answered(run, 200.0..3000.0);
    let every_second = || {
        let mut count = 0;
        move |seen: Seen| {
            count += usize::from(seen.waited.is_none());
            seen.waited.is_none() && count.is_multiple_of(2)
        }
    };
    for policy in [
        SheddingPolicy::capacity(3),
        SheddingPolicy::deadline(8.0),
        SheddingPolicy::newest(),
        SheddingPolicy::deadline(1.0).newest_first(),
        SheddingPolicy::probability(1, 6),
        SheddingPolicy::codel(1.0, 3.0),
        SheddingPolicy::controlled_delay(1.0, 20.0),
        SheddingPolicy::custom("every second", every_second),
    ] {
        let found = measured(&journal(), &server.clone().shedding(policy.clone()), goodput);
        let runs = (0..8).map(|run| single_server::goodput(1.3, 10.0, &policy, run));
        let expected = Estimate::of(&Vec::from_iter(runs));
        let margin = 2.0 * found.precise_half_width().hypot(expected.precise_half_width());
        assert!((found.mean - expected.mean).abs() < margin, "{policy:?}: {found}, {expected}");
    }

    // M/M/1/K, and M/M/1 with a constant patience (Barrer, 1957).
    for (policy, exact) in
        [(SheddingPolicy::capacity(3), 0.837_241), (SheddingPolicy::deadline(8.0), 0.949_980)]
    {
        let found = measured(&journal(), &server.clone().shedding(policy.clone()), goodput);
        assert!(found.precise_error(exact) < 2.0, "{policy:?}: {found} is not {exact}");
    }
}

fn troubled() -> Scenario {
    open(3, 0.4)
        .keys(20)
        .service(Distribution::exponential(1.0))
        .timeout(60.0)
        .retries(Backoff::exponential(5.0, 50.0, 2))
        .crash(1, 300.0..400.0)
        .pause(2, 500.0..550.0)
        .slow(0, 3.0, 600.0..700.0)
}

#[test]
fn simple_policies_give_the_runs_of_the_plain_queue() {
    let history = |scenario: Scenario| System::of(3, Abd::new).outcome(&scenario, 0).history;
    assert_eq!(history(troubled().shedding(SheddingPolicy::none())), history(troubled()));

    let bounded = history(troubled().capacity(5));
    assert_ne!(bounded, history(troubled()));
    let own = troubled().shedding_at(&[0, 1, 2], SheddingPolicy::capacity(5));
    assert_eq!(history(own.shedding(SheddingPolicy::newest())), bounded);
    assert_eq!(history(troubled().capacity(5).shedding(SheddingPolicy::capacity(9))), bounded);
}

#[test]
fn a_run_that_sheds_is_linearizable_and_the_same_when_it_is_traced() {
    for policy in [SheddingPolicy::deadline(4.0).newest_first(), SheddingPolicy::probability(2, 9)]
    {
        let scenario = troubled().shedding(policy).retry_budget(0.2);
        let run = System::of(3, Abd::new).outcome(&scenario, 1);
        assert!(run.history.operations().iter().any(|it| it.has_failed()));
        assert!(ConsistencyChecker::new().check(&KeyValueSpec, &run.history).is_linearizable());
        assert_eq!(System::of(3, Abd::new).trace(&scenario, 1).0.history, run.history);
    }
}

#[test]
fn a_deadline_refuses_what_has_waited_through_a_pause() {
    let server = open(1, 0.1).reads(1.0).service(fixed(0.1)).timeout(1000.0).pause(0, 100.0..600.0);
    let run = journal().outcome(&server.shedding(SheddingPolicy::deadline(50.0)), 0).traffic();

    // The first request of the pause is already in service.
    let stale = &requests(&run, 100.0..550.0)[1..];
    assert!(stale.len() > 20);
    assert!(stale.iter().all(|it| it.fate == Some(Fate::Refused) && it.ended == 600.0));
    assert_eq!(answered(&run, 560.0..1000.0), 1.0);
    assert!(run.occupancy[0].waiting.mean(&(500.0..600.0)) > 20.0);
    assert!(run.occupancy[0].waiting.mean(&(610.0..700.0)) < 1.0);
}

#[test]
fn a_crash_resets_the_policy() {
    let first_five = SheddingPolicy::custom("first five", || {
        let mut served = 0;
        move |seen: Seen| {
            served += usize::from(seen.waited.is_some());
            served > 5
        }
    });
    let server = open(1, 0.1).reads(1.0).service(fixed(0.001)).crash(0, 500.0..510.0);
    let run = journal().outcome(&server.shedding(first_five), 0).traffic();
    assert_eq!(run.attempts.iter().filter_map(Attempt::latency).count(), 10);
}

data! {
    /// Node 0 sends rising numbers, and node 1 notes whether one has overtaken another.
    #[derive(Default)]
    struct Counting { latest: usize, is_reordered: bool }
}

impl Actor for Counting {
    type Object = CounterSpec;
    type Message = usize;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.node() == 0 {
            (1..=20).for_each(|number| cx.send(1, number));
        }
    }

    fn on_request(&mut self, id: Request, _call: CounterCall, cx: &mut Context<Self>) {
        cx.reply(id, CounterReply::Value(i64::from(self.is_reordered)));
    }

    fn on_message(&mut self, _from: usize, number: usize, _cx: &mut Context<Self>) {
        self.is_reordered |= number != self.latest + 1;
        self.latest = number;
    }
}

#[test]
fn newest_first_keeps_the_order_of_fifo_links() {
    let scenario = Scenario::nodes(2).reads(1.0).latency(fixed(1.0)).service(fixed(1.0));
    let scenario = scenario.shedding(SheddingPolicy::newest());
    let is_reordered = |system: System<CounterSpec>| {
        let history = system.outcome(&scenario, 0).history;
        history.operations().iter().any(|it| it.reply() == Some(&CounterReply::Value(1)))
    };
    let system = || System::of(2, |_| Counting::default());
    assert!(is_reordered(system()));
    assert!(!is_reordered(system().without(FaultKind::Reordering)));
}

#[test]
fn shedding_ends_the_retry_storm_of_one_server() {
    let day = open(1, 0.28).reads(1.0).service(Distribution::exponential(1000.0 / 300.0));
    let day = day.timeout(1000.0).retries(Backoff::constant(0.001, 1)).until(60_000.0);
    let day = day.load_from(10_000.0, 2.0).load_from(15_000.0, 1.0);
    let after = |policy| {
        let scenario = day.clone().shedding(policy);
        measured(&journal(), &scenario, |run| answered(run, 40_000.0..60_000.0))
    };
    assert_eq!(after(SheddingPolicy::none()).mean, 0.0);
    for policy in [SheddingPolicy::newest(), SheddingPolicy::deadline(100.0)] {
        let cured = after(policy);
        assert!(cured.mean > 0.99, "{cured}");
    }
}

#[test]
fn the_remedies_end_the_retry_storms_of_replicated_stores() {
    let busy = open(3, 0.17).keys(20).service(Distribution::exponential(1.0)).until(5000.0);
    let busy = busy.retries(Backoff::constant(0.0, 3));
    let storm = busy.pause(0, 500.0..1200.0).pause(1, 500.0..1200.0);
    let at_the_end = |run: Traffic| answered(&run, 4000.0..5000.0);
    let after = |policy| {
        let scenario = storm.clone().shedding(policy);
        [
            System::of(3, Abd::new).outcome(&scenario, 0).traffic(),
            System::of(3, Raft::new).outcome(&scenario, 0).traffic(),
        ]
        .map(at_the_end)
    };

    // A request passes several queues, so half of the timeout is too long a deadline. Raft may recover anyway,
    // because it sends its backlog in batches.
    for policy in [SheddingPolicy::none(), SheddingPolicy::deadline(100.0)] {
        let [abd, _] = after(policy);
        assert!(abd < 0.1);
    }
    for policy in [SheddingPolicy::newest(), SheddingPolicy::deadline(20.0)] {
        assert!(after(policy).iter().all(|it| *it > 0.95));
    }
    assert!(
        at_the_end(System::of(3, Abd::new).outcome(&storm.retry_budget(0.1), 0).traffic()) > 0.95
    );
}

data! {
    /// Refuses two in five requests at random.
    struct Flaky {}
}

impl Actor for Flaky {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, _call: CounterCall, cx: &mut Context<Self>) {
        if cx.choose(5) < 2 { cx.refuse(id) } else { cx.reply(id, CounterReply::Value(0)) }
    }

    fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
}

/// Three retries would add 0.4 + 0.16 + 0.064 attempts to a request. A smaller budget is always spent, and every attempt
/// succeeds with probability 0.6.
#[test]
fn a_budget_bounds_the_load_of_retries() {
    let flaky = System::of(1, |_| Flaky {});
    let retrying = open(1, 1.0).reads(1.0).retries(Backoff::constant(0.0, 3)).until(4000.0);
    for (budget, exact) in [(0.0, 1.0), (0.1, 1.1), (0.25, 1.25), (3.0, 1.624)] {
        let (scenario, late) = (retrying.clone().retry_budget(budget), 200.0..4000.0);
        let load = measured(&flaky, &scenario, |run| {
            let attempts = run.attempts.iter().filter(|it| late.contains(&it.first_sent));
            attempts.count() as f64 / requests(run, late.clone()).len() as f64
        });
        assert!((load.mean - exact).abs() < 2.0 * load.precise_half_width() + 1e-3, "{load}");
        let success = measured(&flaky, &scenario, |run| answered(run, late.clone()));
        assert!(success.precise_error(0.6 * exact) < 2.0, "{budget}: {success}");
    }
    assert!(said(|| drop(retrying.retry_budget(-0.1))).contains("Scenario::retry_budget"));
}

/// Let x be the mean number of arrivals during a sync. A sync is the last of its busy period with probability e^-x, so
/// that period has e^x syncs on average, and the idle period after it lasts as long as 1 / x syncs. A write that finds
/// the disk busy waits for half a sync on average, before its own begins.
#[test]
fn group_commit_agrees_with_theory() {
    for (rate, until) in [(0.05, 30_000.0), (0.5, 4000.0), (5.0, 1000.0)] {
        let scenario = open(1, rate).reads(0.0).disk(fixed(10.0)).group_commit().until(until);
        let x: f64 = 10.0 * rate;
        let busy = x.exp() / (x.exp() + 1.0 / x);

        let latency = measured(&journal(), &scenario, mean_latency);
        assert!(latency.precise_error(10.0 + 5.0 * busy) < 2.0, "{rate}: {latency}");
        let used = measured(&journal(), &scenario, |run| run.disks[0].busy.mean(&(100.0..until)));
        assert!((used.mean - busy).abs() < 2.0 * used.precise_half_width() + 1e-6, "{used}");
    }
}

#[test]
fn a_disk_without_group_commit_is_an_md1_queue() {
    let scenario = open(1, 0.06).disk(fixed(20.0)).timeout(1e4).until(150_000.0);
    let all = 0.0..150_000.0;
    let used = measured(&journal(), &scenario, |run| run.disks[0].busy.mean(&all));
    assert!(used.precise_error(0.6) < 2.0, "{used}");
    let waiting = measured(&journal(), &scenario, |run| run.disks[0].waiting.mean(&all));
    assert!(waiting.error_within(0.15, 0.36 / 0.8) < 2.0, "{waiting}");

    assert!(journal().outcome(&open(1, 0.1).reads(1.0), 0).traffic().disks.is_empty());
    let crashed = open(1, 0.5).disk(fixed(20.0)).crash(0, 500.0..600.0);
    let disk = &journal().outcome(&crashed, 0).traffic().disks[0];
    assert!(disk.waiting.mean(&(400.0..500.0)) > 50.0);
    assert!(disk.waiting.mean(&(500.0..600.0)) + disk.busy.mean(&(500.0..600.0)) < 1e-9);
}

#[test]
fn group_commit_acknowledges_only_durable_writes() {
    for run in 0..30 {
        let scenario = open(1, 1.0).reads(0.0).disk(fixed(10.0)).group_commit().until(200.0);
        let outcome = journal().outcome(&scenario.crash(0, 190.0..200.0), run);
        assert!(
            outcome.traffic().attempts.iter().filter_map(Attempt::latency).all(|it| it > 9.999)
        );

        let replies: Vec<_> =
            outcome.history.operations().iter().filter_map(|it| it.reply()).collect();
        let added = replies.iter().filter(|it| ***it == CounterReply::Added).count() as i64;
        assert!(
            matches!(replies.last(), Some(CounterReply::Value(kept)) if *kept >= added && added > 100)
        );
    }
}
