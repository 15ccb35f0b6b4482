//! Scenarios under load agree with theory, and their results over time with their histories.

use crate::said::said;
use pillars::prelude::*;
use pillars::tools::doubt::{Cause, with_doubts};

data! {
    /// Answers a read when so many other nodes have echoed it.
    struct Echo { quorum: usize, heard: BTreeMap<Request, usize> }
}

impl Actor for Echo {
    type Object = RegisterSpec;
    type Message = (Request, bool);

    fn on_request(&mut self, id: Request, _: RegisterCall, cx: &mut Context<Self>) {
        cx.broadcast((id, false));
        self.on_message(0, (id, true), cx);
    }

    fn on_message(&mut self, from: usize, (id, is_echo): (Request, bool), cx: &mut Context<Self>) {
        if !is_echo {
            return cx.send(from, (id, true));
        }
        let heard = self.heard.entry(id).or_default();
        if *heard == self.quorum {
            cx.reply(id, RegisterReply::Value(None));
        }
        *heard += 1;
    }
}

fn echo(nodes: usize, quorum: usize) -> System<RegisterSpec> {
    System::of(nodes, move |_| Echo { quorum, heard: BTreeMap::new() })
}

fn open(nodes: usize, rate: f64) -> Scenario {
    Scenario::nodes(nodes).arrivals(Arrivals::poisson(rate)).reads(1.0)
}

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

fn results(system: System<RegisterSpec>, scenario: &Scenario) -> OverTime {
    system.simulate(scenario, Trials::runs(8)).over_time(100.0)
}

#[track_caller]
fn agrees(found: Estimate, exact: f64) {
    let margin = 2.0 * found.half_width + 1e-9;
    assert!((found.mean - exact).abs() <= margin && margin < 0.2 * exact, "{found} is not {exact}");
}

#[test]
fn one_node_is_mm1_and_mg1() {
    for service in [Distribution::exponential(1.0), fixed(1.0), Distribution::lognormal(1.0, 2.0)] {
        for load in [0.3, 0.7] {
            let found =
                results(echo(1, 0), &open(1, load).service(service.clone()).until(20_000.0));
            let wait = load * (1.0 + service.scv()) / (2.0 * (1.0 - load));
            agrees(found.mean_latency(), 1.0 + wait);
            let total = found.total();
            assert!((total.utilization.unwrap() / load - 1.0).abs() < 0.03, "{total:?}");
            assert!((total.queue.unwrap() / (load * wait) - 1.0).abs() < 0.15, "{total:?}");
            if service == Distribution::exponential(1.0) {
                agrees(found.latency_quantile(0.9), 10_f64.ln() / (1.0 - load));
            }
        }
    }
}

#[test]
fn a_bounded_node_refuses_what_mm1k_loses() {
    let full = open(1, 1.5).service(Distribution::exponential(1.0)).capacity(3).until(3000.0);
    agrees(results(echo(1, 0), &full).share("refused"), 3.375 / (1.0 + 1.5 + 2.25 + 3.375));
}

#[test]
fn an_idle_quorum_waits_for_an_order_statistic() {
    let idle = Scenario::nodes(6)
        .clients(1)
        .reads(1.0)
        .arrivals(fixed(50.0).into())
        .latency(fixed(0.25))
        .service_at(&[1, 2, 3, 4, 5], Distribution::exponential(2.0))
        .until(20_000.0);
    for quorum in 1..=5 {
        let kth: f64 = (0..quorum).map(|done| 2.0 / (5 - done) as f64).sum();
        agrees(results(echo(6, quorum), &idle).mean_latency(), 0.5 + kth);
    }
}

#[test]
fn two_loaded_replicas_are_a_fork_join_queue() {
    let loaded = open(3, 0.6)
        .clients(1)
        .latency(fixed(0.0))
        .service_at(&[1, 2], Distribution::exponential(1.0))
        .until(10_000.0);
    agrees(results(echo(3, 2), &loaded).mean_latency(), (12.0 - 0.6) / 8.0 / (1.0 - 0.6));
}

#[test]
fn links_and_slow_periods_take_their_times() {
    let delays = [[0.0, 5.0, 20.0], [7.0, 0.0, 30.0], [20.0, 30.0, 0.0]];
    let base = Scenario::nodes(3)
        .reads(1.0)
        .clients(1)
        .arrivals(Arrivals::trace(&[100.0, 400.0, 700.0]))
        .latency(fixed(1.0))
        .region_delays(&[&[0], &[1], &[2]], &delays);
    let times = |quorum, scenario: Scenario| -> Vec<f64> {
        echo(3, quorum)
            .outcome(&scenario, 0)
            .over_time(100.0)
            .intervals()
            .iter()
            .filter_map(|it| it.mean)
            .collect()
    };
    assert_eq!(times(1, base.clone()), [14.0; 3]);
    assert_eq!(times(2, base.clone()), [42.0; 3]);
    assert_eq!(times(1, base.clone().link(2, 0, fixed(3.0))), [6.0; 3]);
    assert_eq!(times(1, base.clone().slow_link(1, 0, 2.0, 300.0..600.0)), [14.0, 28.0, 14.0]);

    let served = base.service(fixed(1.0)).request_service(fixed(4.0));
    assert_eq!(times(1, served.clone().slow(1, 9.0, 300.0..600.0)), [20.0, 28.0, 20.0]);
    assert_eq!(times(1, served.clone().pause(0, 402.0..454.0)), [20.0, 70.0, 20.0]);
    assert_eq!(times(1, served.crash(0, 402.0..403.0)), [20.0, 20.0]);
}

#[test]
fn a_request_counts_once_and_its_latency_includes_its_retries() {
    for clients in [open(2, 0.2), Scenario::nodes(2).reads(1.0)] {
        let down = clients.crash(0, 0.0..1100.0).retries(Backoff::constant(7.0, 3));
        let stuck = results(echo(2, 0), &down).nodes(&[0]).total();
        assert_eq!(stuck.refused, stuck.requests);
        assert!((3.9..=4.0).contains(&(stuck.attempts as f64 / stuck.requests as f64)));

        let moved = echo(2, 0).simulate(&down.failover(), Trials::runs(8));
        assert_eq!(moved.availability(&[0]).mean, 1.0);
        agrees(moved.latency(&[0], 0.5), 7.0);
        agrees(moved.over_time(100.0).nodes(&[0]).mean_latency(), 7.0);
    }
}

#[test]
fn arrivals_do_not_wait_for_answers() {
    let cut = open(5, 0.5).partition(&[&[0, 1], &[2, 3, 4]], 0.0..1500.0);
    let (found, doubts) =
        with_doubts(|| echo(5, 2).simulate(&cut, Trials::runs(8)).availability(&[0, 1, 2, 3, 4]));
    agrees(found, 0.6);
    assert_eq!(doubts, []);

    let steady = Scenario::nodes(1).reads(1.0).arrivals(fixed(7.0).into()).load_from(500.0, 2.0);
    assert_eq!(
        echo(1, 0).outcome(&steady, 0).over_time(500.0).table().column("requests"),
        [71.0, 143.0]
    );
}

#[test]
fn a_simulation_takes_the_same_arrivals() {
    let arrivals = Load::step(100.0, 700.0, 1.0).arrivals(2.0, 0.001);
    let model = Simulation::run(Trials::runs(8), |sim| {
        sim.observe(1000.0..2000.0);
        sim.arrivals_by("jobs", arrivals.clone(), async move || sim.wait(1.0).await);
    });
    agrees(model.throughput("jobs"), 0.7);
}

#[test]
fn the_table_agrees_with_the_definition_of_a_stale_read() {
    for seed in 0..10 {
        let cut = open(3, 0.3)
            .reads(0.6)
            .keys(2)
            .isolate(0, 200.0..600.0)
            .crash(1, 500.0..700.0)
            .seed(seed);
        let run = System::of(cut.setting().nodes, LastWriterWins::new).outcome(&cut, 0);
        let answered = || {
            run.history.operations().iter().filter(|it| it.reply().is_some() && it.invoked < 1000.0)
        };
        let stale = answered()
            .filter(|read| {
                let Some(RegisterReply::Value(value)) = read.reply() else { return false };
                let source =
                    answered().find(|it| Some(it.call.call) == value.map(RegisterCall::Write));
                let mut writes = answered().filter(|it| {
                    it.call.key == read.call.key && it.call.call != RegisterCall::Read
                });
                writes.any(|it| {
                    it.ended < read.invoked && source.is_none_or(|source| source.ended < it.invoked)
                })
            })
            .count();

        let table = run.over_time(130.0).by_call().by_node().table();
        let sum = |name| table.column(name).iter().sum::<f64>() as usize;
        assert!(stale > 10 && sum("refused") > 0);
        assert_eq!(
            (table.rows(), sum("stale"), sum("fresh")),
            (8 * 2 * 3, stale, answered().count() - stale)
        );
        assert_eq!(run.history.over_time(130.0).during(0.0..1000.0).total().stale, stale);
    }
}

#[test]
fn a_loaded_run_is_the_same_when_it_is_traced() {
    let hard = open(3, 0.4)
        .reads(0.5)
        .service(Distribution::exponential(1.0))
        .capacity(6)
        .timeout(30.0)
        .retries(Backoff::exponential(5.0, 50.0, 2))
        .failover()
        .crash(1, 300.0..400.0)
        .pause(2, 500.0..550.0);
    let store = System::of(3, Abd::new);
    for run in 0..5 {
        assert_eq!(store.trace(&hard, run).0.history, store.outcome(&hard, run).history);
    }
}

#[test]
fn an_overload_is_doubted_and_a_flood_is_refused() {
    let overloaded = open(1, 1.2).service(fixed(1.0)).timeout(1e5).until(3000.0);
    let (_, doubts) =
        with_doubts(|| echo(1, 0).simulate(&overloaded, Trials::runs(8)).latency(&[0], 0.5));
    assert!(doubts.iter().any(|it| it.cause == Cause::NoSteadyState), "{doubts:?}");

    let storm = open(1, 0.1).crash(0, 0.0..900.0).retries(Backoff::constant(1e-9, u32::MAX));
    for flood in [open(1, 1e12).service(fixed(1.0)), storm] {
        assert!(said(|| drop(echo(1, 0).outcome(&flood, 0))).contains("may have 250,000 attempts"));
    }
}

#[test]
fn no_setting_is_ignored_in_silence() {
    let base = || open(2, 0.01);
    for scenario in [
        base().think(5.0),
        base().failover(),
        base().capacity(3),
        base().slow(0, 2.0, 1.0..9.0),
        base().load_from(2000.0, 2.0),
    ] {
        let (_, doubts) = with_doubts(|| echo(2, 1).outcome(&scenario, 0));
        assert_eq!(Vec::from_iter(doubts.iter().map(|it| it.cause)), [Cause::UnusedSetting]);
    }
}

#[test]
fn runs_that_end_differently_are_doubted() {
    let edge = open(1, 0.8)
        .service(Distribution::exponential(1.0))
        .timeout(20.0)
        .retries(Backoff::constant(1.0, 3))
        .until(2000.0);
    let found =
        echo(1, 0).simulate(&edge, Trials::runs(30)).over_time(100.0).during(1500.0..2000.0);
    assert!((1..30).contains(&(0..30).filter(|run| found.run(*run).total().fresh == 0).count()));
    assert!(found.bundle().text("text/plain").unwrap().contains("? The runs end differently"));
    assert!(!found.run(0).bundle().text("text/plain").unwrap().contains('?'));
}

#[test]
fn a_request_that_has_timed_out_once_is_not_refused() {
    let lost = Scenario::nodes(1)
        .arrivals(Arrivals::trace(&[100.0, 400.0]))
        .service(fixed(5.0))
        .retries(Backoff::constant(1.0, 1))
        .crash(0, 102.0..900.0);
    let total = echo(1, 0).outcome(&lost, 0).over_time(100.0).total();
    assert_eq!((total.attempts, total.unanswered, total.refused), (4, 1, 1));
}

#[test]
fn the_check_of_an_overloaded_history_gives_up_early() {
    let storm = open(3, 0.6)
        .reads(0.5)
        .service(Distribution::exponential(0.6))
        .capacity(20)
        .timeout(30.0)
        .retries(Backoff::constant(1.0, 5));
    for verdict in storm.survey(Abd::new, 2).verdicts() {
        assert!(
            matches!(
                verdict,
                Verdict::Linearizable { .. } | Verdict::Unknown { visited: ..50_000, .. }
            ),
            "{verdict:?}"
        );
    }
}

#[test]
fn messages_that_grow_with_the_run_are_limited() {
    data! { struct Hoarder(String); }
    impl Actor for Hoarder {
        type Object = RegisterSpec;
        type Message = String;
        fn on_request(&mut self, _: Request, _: RegisterCall, cx: &mut Context<Self>) {
            self.0 += "one more entry";
            cx.broadcast(self.0.clone());
        }
        fn on_message(&mut self, _: usize, _: String, _: &mut Context<Self>) {}
    }
    assert!(
        said(|| drop(System::of(2, |_| Hoarder(String::new())).outcome(&open(2, 100.0), 0)))
            .contains("add up to 2 GB")
    );
}

#[test]
fn an_actor_says_what_a_message_costs() {
    data! { struct Priced(f64); }
    impl Actor for Priced {
        type Object = RegisterSpec;
        type Message = (Request, bool);
        fn on_request(&mut self, id: Request, _: RegisterCall, cx: &mut Context<Self>) {
            cx.broadcast((id, false));
        }
        fn on_message(
            &mut self,
            from: usize,
            (id, is_echo): Self::Message,
            cx: &mut Context<Self>,
        ) {
            if is_echo {
                cx.reply(id, RegisterReply::Value(None))
            } else {
                cx.send(from, (id, true))
            }
        }
        fn service_factor(&self, _: &Self::Message) -> f64 {
            self.0
        }
    }
    let scenario = open(2, 0.001).service(fixed(4.0)).latency(fixed(1.0)).until(20_000.0);
    let quickest = |factor: f64| {
        let run = System::of(2, move |_| Priced(factor)).outcome(&scenario, 0);
        let answered = run.history.operations().iter().filter(|it| it.reply().is_some());
        answered.map(|it| it.ended - it.invoked).fold(f64::INFINITY, f64::min)
    };

    // The request costs 4, and two messages travel for 1 each.
    for (factor, expected) in [(0.0, 6.0), (1.0, 14.0), (2.5, 26.0)] {
        assert!((quickest(factor) - expected).abs() < 1e-6, "{factor}: {}", quickest(factor));
    }
    assert!(said(|| _ = quickest(-1.0)).contains("0 or more"));
}
