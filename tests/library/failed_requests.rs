//! A store that fails is not flattered: not by its percentiles, and not by clients that wait for their timeouts.

use pillars::prelude::*;
use pillars::tools::doubt::Cause;

const RUNS: usize = 20;

fn abd(scenario: &Scenario) -> ScenarioResults<KeyValueSpec> {
    System::of(3, Abd::new).simulate(scenario, Trials::runs(RUNS))
}

fn three() -> Scenario {
    Scenario::nodes(3).until(3000.0)
}

fn at_a_fixed_rate(scenario: Scenario) -> Scenario {
    scenario.arrivals(Arrivals::poisson(0.3))
}

fn causes<T>(measure: impl FnOnce() -> T) -> Vec<Cause> {
    with_doubts(measure).1.iter().map(|it| it.cause).collect()
}

#[test]
fn a_request_without_a_response_is_infinitely_late() {
    let faults = [three().crash(0, 0.0..3000.0), three().isolate(0, 0.0..3000.0)];
    for scenario in faults.into_iter().flat_map(|it| [at_a_fixed_rate(it.clone()), it]) {
        let results = abd(&scenario);
        let ((tail, median), doubts) =
            with_doubts(|| (results.latency_quantile(0.8), results.latency_quantile(0.25)));
        assert_eq!((tail.to_string(), doubts), ("∞".to_owned(), vec![]));
        assert!(median.mean < 20.0 && results.latency(&[0], 0.5).mean.is_infinite());

        let total = results.over_time(1000.0).total();
        assert_eq!([total.p99, total.slowest], [Some(f64::INFINITY); 2]);
        assert!(results.answered().latency_quantile(0.99).mean < 50.0);
        assert_eq!(causes(|| results.mean_latency()), [Cause::TimedOut]);
        assert_eq!(causes(|| results.answered().mean_latency()), []);
    }
}

#[test]
fn tables_and_charts_say_that_requests_got_no_response() {
    let results = abd(&at_a_fixed_rate(three().crash(0, 1000.0..2000.0)));
    let text = |shown: &dyn Rich| shown.bundle().text("text/plain").unwrap().to_owned();

    let table = results.over_time(1000.0).table();
    assert_eq!(
        Vec::from_iter(table.column("p99").iter().map(|it| it.is_finite())),
        [true, false, true]
    );
    assert!(text(&table).contains("∞ means no response"));
    assert!(
        text(&results.over_time(500.0).latency_chart(""))
            .contains("because requests got no response")
    );
    assert!(text(&results.latency_cdf("")).contains("11 % without a response"));
    assert!(!text(&results.answered().latency_cdf("")).contains("without a response"));

    let tails = sweep("p", &[0.5, 0.99]).measured("latency", |p| results.latency_quantile(p));
    assert!(text(&tails.chart("latency")).contains("“latency” is infinite at 0.99"));
    assert!(text(&tails.table()).contains('∞'));
}

#[test]
fn waiting_clients_measure_the_availability_that_a_fixed_rate_gives() {
    let apart: &[&[usize]] = &[&[0], &[1], &[2]];
    let scenarios = [
        three().partition(apart, 1000.0..2000.0),
        three().partition(apart, 1000.0..2000.0).timeout(900.0),
        three().partition(apart, 1000.0..1150.0),
        three().partition(apart, 1000.0..2000.0).clients(9).think(0.0),
        three().isolate(0, 500.0..2500.0),
        three().isolate(0, 0.0..3000.0),
        three().crash(0, 0.0..3000.0),
        three().crash(0, 500.0..2500.0).think(0.0),
        (0..3).fold(three(), |it, node| it.crash(node, 1000.0..2000.0)),
        three().loss(0.2),
    ];
    for (at, closed) in scenarios.into_iter().enumerate() {
        let (expected, _) = with_doubts(|| abd(&at_a_fixed_rate(closed.clone())).share("answered"));
        let (found, doubts) = with_doubts(|| abd(&closed).share("answered"));
        let noise = expected.half_width + found.half_width;
        assert!((found.mean - expected.mean).abs() < 0.02 + noise, "{at}: {found}, not {expected}");
        assert_eq!(doubts, [], "{at}");
    }
}

#[test]
fn no_unsent_request_counts_as_answered_while_nothing_is() {
    for timeout in [90.0, 200.0, 300.0] {
        let results = abd(&three().partition(&[&[0], &[1], &[2]], 300.0..700.0).timeout(timeout));
        assert_eq!(results.during(300.0..690.0).share("answered").mean, 0.0, "{timeout}");
    }
}

#[test]
fn slow_responses_that_hold_clients_up_give_a_warning() {
    let slow = three()
        .service(Distribution::deterministic(0.5))
        .slow(0, 50.0, 1000.0..2000.0)
        .timeout(5000.0);
    for scenario in [slow, three().pause(0, 1000.0..2000.0).timeout(5000.0)] {
        assert!(causes(|| abd(&scenario).latency_quantile(0.95)).contains(&Cause::NeverSent));
        assert!(causes(|| abd(&scenario).mean_latency()).contains(&Cause::NeverSent));
    }
    assert_eq!(
        causes(|| abd(&three().crash(0, 1000.0..2000.0)).nodes(&[1]).latency_quantile(0.9)),
        []
    );
}
