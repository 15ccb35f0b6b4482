//! Zero is accepted wherever it is a usual value, and gives the result that one would expect.

use crate::precision::Precision as _;
use crate::said::said;
use pillars::prelude::*;
use pillars::tools::doubt::with_doubts;

const TRIALS: Trials = Trials::new(8, 4_000);

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

#[track_caller]
fn agrees(found: Estimate, exact: f64) {
    assert!(found.error_within(0.1, exact) < 2.0, "{found} is not {exact}");
}

#[test]
fn clients_without_a_think_time_send_one_request_for_each_latency() {
    // A write of ABD takes two round trips, which are 4 ms here.
    let benchmark = Scenario::nodes(3).think(0.0).reads(0.0).latency(fixed(1.0));
    let runs = benchmark.survey(Abd::new, 2);
    let (latency, doubts) = with_doubts(|| runs.latency(&[0, 1, 2], 0.5));
    assert_eq!((latency.mean, doubts), (4.0, vec![]));
    assert_eq!(runs.over_time(100.0).total().requests, 2 * 3 * 250);
}

#[test]
fn time_passes_although_a_node_refuses_at_once() {
    let down = Scenario::nodes(3).think(0.0).crash(0, 0.0..1000.0);
    for scenario in [down.clone(), down.retries(Backoff::constant(0.0, 3))] {
        let runs = scenario.survey(Abd::new, 4);
        // The client of node 0 tries once in each timeout of 200 ms.
        assert_eq!(runs.over_time(100.0).nodes(&[0]).total().refused, 4 * 5);
        let (share, doubts) = with_doubts(|| runs.availability(&[0, 1, 2]));
        assert!((share.mean - 2.0 / 3.0).abs() < 0.03 && doubts.is_empty(), "{share}, {doubts:?}");
    }
}

#[test]
fn a_benchmark_of_a_store_that_takes_no_time_is_refused() {
    let message = said(|| {
        drop(System::of(3, PnCounter::new).outcome(&Scenario::nodes(3).think(0.0).reads(1.0), 0))
    });
    assert!(message.contains("after 0 ms") && message.contains("`service`"), "{message}");
}

#[test]
fn a_retry_can_follow_at_once() {
    for backoff in [Backoff::constant(0.0, 1), Backoff::exponential(0.0, 0.0, 1)] {
        let down = Scenario::nodes(3).arrivals(Arrivals::poisson(0.1)).crash(0, 0.0..1100.0);
        let runs = down.retries(backoff).failover().survey(LastWriterWins::new, 3);
        assert_eq!((runs.availability(&[0]).mean, runs.latency(&[0], 0.5).mean), (1.0, 0.0));

        // A customer who retries at once finds the queue as full as before.
        let full = Queue::mm1(0.9, 1.0).capacity(3);
        agrees(full.clone().retries(backoff).simulate(TRIALS).lost, full.theory().unwrap().lost);
    }

    let endless = Backoff::exponential(0.0, f64::INFINITY, u32::MAX);
    assert_eq!(endless.delay(5_000, 0.0, &mut Rng::new(1, 0, "backoff")), Some(0.0));
    assert!(said(|| drop(Queue::mm1(0.9, 1.0).retries(endless))).contains("at most 1,000 retries"));
}

#[test]
fn a_load_of_zero_stops_the_requests() {
    let open = Scenario::nodes(3).arrivals(Arrivals::poisson(0.1));
    for clients in [open, Scenario::nodes(3), Scenario::nodes(3).think(0.0)] {
        let breaks = clients.load_from(200.0, 0.0).load_from(400.0, 1.0).load_from(800.0, 0.0);
        let runs = breaks.survey(Abd::new, 2);
        let sent = |period| runs.over_time(100.0).during(period).total().requests;
        assert!(sent(200.0..400.0) == 0 && sent(400.0..800.0) > 0 && sent(800.0..1000.0) == 0);
        assert_eq!(runs.converged().mean, 1.0);
    }
}

#[test]
fn a_hedge_without_a_delay_asks_two_servers_at_once() {
    // The quicker of two exponential times has half their mean.
    let both = Fanout::new(Distribution::exponential(1.0), 1).hedge_after(0.0);
    agrees(both.simulate(TRIALS).mean, 0.5);
    assert!(both.asked() == 2.0 && (both.quantile(0.5) - 2_f64.ln() / 2.0).abs() < 1e-9);

    // Two servers that share every request are one server of twice the speed.
    let found = Balancer::memoryless(0.5, 2).hedge_after(0.0).simulate(TRIALS);
    agrees(found.time_in_system, 1.0);
    assert_eq!(found.attempts.mean, 2.0);
}

#[test]
fn a_setting_of_zero_is_the_same_as_none() {
    let servers = Balancer::memoryless(0.8, 4).policy(LoadBalancingPolicy::LeastConnections);
    assert_eq!(servers.clone().stale(0.0).simulate(TRIALS).wait, servers.simulate(TRIALS).wait);
    assert_eq!(Wars::lnkd_ssd().distance(0.0), Wars::lnkd_ssd());

    let history = |replica: fn(usize) -> Paxos| {
        System::of(3, replica).outcome(&Scenario::nodes(3), 0).history
    };
    assert_eq!(
        history(|node| Paxos::new(node).back_off(0.0)),
        history(|node| Paxos::new(node).without_back_off())
    );

    let endless = Distribution::pareto(0.5, 1.0);
    assert_eq!(Latency::mixture(&[(1.0, fixed(2.0)), (0.0, endless)]).mean(), 2.0);
}

#[test]
fn other_models_take_zero() {
    let forgetful = Serverless::new(1.0, fixed(1.0), fixed(2.0), 0.0).simulate(TRIALS);
    assert_eq!((forgetful.cold.mean, forgetful.latency.mean), (1.0, 3.0));

    let perfect = CommitWait::nodes(3).uncertainty(0.0).work(0.0).run(0);
    assert!(perfect.iter().all(|it| (it.acknowledged - it.started).abs() < 1e-6));

    let nodes = Placement::bounded(4, 10, 0.0).assign(1_000);
    assert!((0..4).all(|node| nodes.iter().filter(|it| **it == node).count() == 250));

    let never_open = CircuitBreakerConfig::consecutive(3).open_for(0.0);
    assert_eq!(never_open.refused_in_health(10.0, 0.1), Some(0.0));
}
