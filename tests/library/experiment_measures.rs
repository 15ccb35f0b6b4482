//! Throughput, outages, the distribution of latencies and paired differences, against exact values.

use pillars::prelude::*;
use pillars::tools::doubt::{Cause, Doubt, with_doubts};

data! {
    /// Answers at once, or after a sync.
    struct Server { syncs: bool }
}

impl Actor for Server {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, _: CounterCall, cx: &mut Context<Self>) {
        if self.syncs {
            cx.write(());
            cx.sync();
        }
        cx.reply(id, CounterReply::Value(0));
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

type Results = ScenarioResults<CounterSpec>;

/// One node, which gets so many reads in a millisecond.
fn loaded(rate: f64) -> Scenario {
    Scenario::nodes(1).reads(1.0).arrivals(Arrivals::poisson(rate))
}

fn with_trials(scenario: &Scenario, trials: Trials) -> Results {
    System::of(1, |_| Server { syncs: false }).simulate(scenario, trials)
}

fn served(scenario: &Scenario) -> Results {
    with_trials(scenario, Trials::runs(10))
}

fn is_near(value: f64, target: f64, margin: f64) -> bool {
    (value - target).abs() <= margin
}

fn causes(doubts: &[Doubt]) -> Vec<Cause> {
    doubts.iter().map(|it| it.cause).collect()
}

fn plain(shown: impl Rich) -> String {
    shown.bundle().text("text/plain").unwrap().to_owned()
}

/// The percentages of 100 seeds whose interval misses the exact value without a doubt, and that have a doubt.
fn misses(exact: f64, estimate: impl Fn(Trials) -> Estimate + Sync) -> (usize, usize) {
    let all = replicate(100, |seed| with_doubts(|| estimate(Trials::runs(10).seed(seed))));
    let missed = all.iter().filter(|(it, doubts)| doubts.is_empty() && !it.covers(exact)).count();
    let rates = (missed, all.iter().filter(|it| !it.1.is_empty()).count());
    println!("exact {exact}, first {}, missed and doubted {rates:?}", all[0].0);
    rates
}

#[track_caller]
fn is_calibrated(exact: f64, estimate: impl Fn(Trials) -> Estimate + Sync) {
    let (missed, doubted) = misses(exact, estimate);
    assert!(missed <= 10 && doubted <= 10, "{missed} % miss, and {doubted} % are in doubt");
}

#[test]
fn results_and_selections_have_the_same_measures() {
    let scenario = loaded(0.5).service(Distribution::exponential(1.0)).crash(0, 200.0..400.0);
    let results = served(&scenario);
    for all in [
        results.over_time(7.0),
        results.nodes(&[0]),
        results.calls("read"),
        results.during(0.0..1e9),
    ] {
        assert_eq!(results.share("answered"), all.share("answered"));
        assert_eq!(results.latency_quantile(0.9), all.latency_quantile(0.9));
        assert_eq!(results.mean_latency(), all.mean_latency());
        assert_eq!(results.throughput(), all.throughput());
        assert_eq!(results.longest_outage(), all.longest_outage());
        assert_eq!(results.latencies(), all.latencies());
    }
    assert_eq!(results.during(100.0..400.0).over_time(100.0).intervals().len(), 3);
    // The earlier form counts only the time of the fault.
    assert_eq!(results.availability(&[0]).mean, 0.0);
}

#[test]
fn the_throughput_is_that_of_a_queue_with_a_limit() {
    // M/M/1/K at a load of 1 refuses one request in K + 1.
    let scenario = loaded(0.1).service(Distribution::exponential(10.0)).capacity(3).until(1200.0);
    is_calibrated(75.0, |trials| with_trials(&scenario, trials).during(200.0..1200.0).throughput());
}

#[test]
fn an_overloaded_node_gets_no_credit_for_its_backlog() {
    let scenario = loaded(1.3).service(Distribution::deterministic(1.0)).timeout(5000.0);
    let results = served(&scenario);
    assert_eq!(results.share("answered").mean, 1.0);
    assert!(is_near(results.during(200.0..1000.0).throughput().mean, 1000.0, 2.0));
}

#[test]
fn an_empty_start_puts_the_throughput_in_doubt() {
    let results = served(
        &Scenario::nodes(1).reads(1.0).think(0.0).service(Distribution::deterministic(100.0)),
    );
    assert_eq!(causes(&with_doubts(|| results.throughput()).1), [Cause::ShortRuns]);
    let (later, doubts) = with_doubts(|| results.during(150.0..950.0).throughput());
    assert_eq!((later.mean, doubts), (10.0, vec![]));
}

#[test]
fn an_outage_lasts_from_the_first_request_that_waits_to_the_next_answer() {
    // The first request comes 5 ms after the fault has begun, on average. A paused node answers it as soon as the fault
    // ends, but a node that has crashed answers only the next request.
    let outage = |scenario: Scenario| move |trials| with_trials(&scenario, trials).longest_outage();
    let short = loaded(0.2).until(500.0).timeout(1000.0);
    is_calibrated(295.0, outage(short.clone().pause(0, 100.0..400.0)));
    is_calibrated(300.0, outage(short.crash(0, 100.0..400.0)));
}

#[test]
fn a_time_without_requests_is_no_outage() {
    let idle = loaded(0.01)
        .service(Distribution::deterministic(2.0))
        .load_from(300.0, 0.0)
        .load_from(700.0, 1.0);
    let (outage, doubts) = with_doubts(|| served(&idle).longest_outage());
    assert!(
        is_near(outage.mean, 2.0, 1e-6) && !causes(&doubts).contains(&Cause::ShortRuns),
        "{outage} {doubts:?}"
    );
}

#[test]
fn an_outage_is_in_doubt_if_it_has_not_ended_or_was_hardly_observed() {
    let down = served(&loaded(0.5).crash(0, 600.0..1000.0));
    let (outage, doubts) = with_doubts(|| down.longest_outage());
    assert!(
        is_near(outage.mean, 398.0, 3.0) && causes(&doubts) == [Cause::ShortRuns],
        "{outage} {doubts:?}"
    );
    assert_eq!(down.during(700.0..900.0).longest_outage().mean, 200.0);

    let rare = served(&loaded(0.01).crash(0, 200.0..600.0).until(2000.0));
    assert_eq!(causes(&with_doubts(|| rare.longest_outage()).1), [Cause::FewObservations]);
}

#[test]
fn the_outage_of_raft_is_about_one_election_timeout() {
    let crash =
        Scenario::nodes(3).arrivals(Arrivals::poisson(0.3)).crash(0, 500.0..2000.0).until(2000.0);
    let results =
        System::of(3, |node| Raft::new(node).led_by(0)).simulate(&crash, Trials::runs(10));
    let (outage, doubts) = with_doubts(|| results.longest_outage());
    assert!((150.0..320.0).contains(&outage.mean) && doubts.is_empty(), "{outage} {doubts:?}");
}

#[test]
fn the_latencies_are_those_of_m_m_1_and_are_drawn() {
    let results = served(&loaded(0.5).service(Distribution::exponential(1.0)).until(4000.0));
    let latencies = results.latencies();
    assert_eq!(latencies.len(), results.over_time(100.0).total().requests);
    let slower = latencies.iter().filter(|it| **it > 4.0).count() as f64 / latencies.len() as f64;
    assert!(is_near(slower, f64::exp(-2.0), 0.02), "{slower}");
    for chart in [results.latency_cdf("One node"), results.latency_tail("One node")] {
        let words = plain(chart);
        assert!(words.contains("latency (ms)") && !words.contains("formula"), "{words}");
    }

    let hasty = served(&loaded(0.5).service(Distribution::exponential(1.0)).timeout(4.0));
    assert!(
        hasty.latency_tail("").bundle().text("text/html").unwrap().contains("% without a response")
    );
}

#[test]
fn the_same_seed_gives_two_designs_the_same_requests() {
    let scenario =
        Scenario::nodes(3).arrivals(Arrivals::poisson(0.2)).keys(5).crash(0, 300.0..600.0);
    let requests = |system: System<KeyValueSpec>, scenario: &Scenario| {
        let run = system.outcome(scenario, 3);
        let all =
            run.history.operations().iter().zip(&run.asked).filter(|(_, asked)| !asked.is_final);
        all.map(|(it, asked)| (it.invoked, asked.node, it.call.to_string())).collect::<Vec<_>>()
    };
    let first = requests(System::of(3, Abd::new), &scenario);
    assert!(first.len() > 150);
    let slower = scenario.clone().service(Distribution::exponential(0.3)).timeout(50.0);
    assert_eq!(first, requests(System::of(3, Raft::new), &slower));

    // Retries come in addition.
    let retried = requests(
        System::of(3, Raft::new),
        &scenario.retries(Backoff::exponential(5.0, 50.0, 2)).failover(),
    );
    assert!(retried.len() > first.len() && first.iter().all(|it| retried.contains(it)));
}

#[test]
fn a_paired_difference_covers_the_exact_one_and_is_narrower() {
    // The time in M/M/1 is exponential, with the mean 1 / (1 / service - rate).
    let design = |service, trials| {
        with_trials(&loaded(0.3).service(Distribution::exponential(service)), trials)
    };
    let exact = 1.0 / (1.0 / 1.1 - 0.3) - 1.0 / 0.7;
    is_calibrated(exact, |trials| {
        design(1.1, trials).minus(&design(1.0, trials), OverTime::mean_latency)
    });
    is_calibrated(exact * 10_f64.ln(), |trials| {
        design(1.1, trials).minus(&design(1.0, trials), |it| it.latency_quantile(0.9))
    });

    let (slow, fast) = (design(1.1, Trials::runs(45)), design(1.0, Trials::runs(45)));
    let unpaired = slow.mean_latency().half_width.hypot(fast.mean_latency().half_width);
    let paired = slow.minus(&fast, OverTime::mean_latency);
    assert!(paired.half_width < unpaired / 3.0 && paired.n == 45, "{paired} {unpaired}");
}

#[test]
fn a_difference_of_means_has_the_paired_t_interval() {
    let (few, many) = (served(&loaded(0.1)), served(&loaded(0.2)));
    let rate = |results: &Results, run| results.over_time(100.0).run(run).total().requests as f64;
    let by_hand =
        Estimate::of(&Vec::from_iter((0..10).map(|run| rate(&many, run) - rate(&few, run))));
    let paired = many.minus(&few, OverTime::throughput);
    assert!(
        is_near(paired.mean, by_hand.mean, 1e-9)
            && is_near(paired.half_width, by_hand.half_width, 1e-9)
    );
}

#[test]
fn a_difference_that_never_varies_is_in_doubt() {
    let (none, doubts) =
        with_doubts(|| served(&loaded(0.1)).minus(&served(&loaded(0.2)), |it| it.share("refused")));
    assert_eq!((none.mean, causes(&doubts)), (0.0, vec![Cause::FewObservations]));
}

#[test]
fn two_queues_have_a_paired_difference() {
    let designs = |trials: Trials| {
        let trials = Trials::new(10, 10_000).seed(trials.seed);
        (Queue::mm1(0.5, 1.0).simulate(trials), Queue::mm1(0.5, 1.02).simulate(trials))
    };
    let exact = 1.0 / 0.5 - 1.0 / 0.52;
    let gain = |measure: fn(&Estimates) -> Estimate| {
        move |trials| {
            let (old, new) = designs(trials);
            old.minus(&new, measure)
        }
    };
    is_calibrated(exact, gain(|it| it.time_in_system));
    is_calibrated(exact * 100_f64.ln(), gain(|it| it.time_quantile(0.99)));

    let (old, new) = designs(Trials::runs(10));
    assert!(
        old.minus(&new, |it| it.time_in_system).half_width < old.time_in_system.half_width / 5.0
    );
}

#[test]
#[should_panic(expected = "one design has the seed 1 and the other 2")]
fn a_difference_needs_the_same_seed() {
    served(&loaded(0.1))
        .minus(&with_trials(&loaded(0.1), Trials::runs(10).seed(2)), OverTime::throughput);
}

#[test]
#[should_panic(expected = "one design has 10 and the other 5")]
fn a_difference_needs_the_same_number_of_runs() {
    served(&loaded(0.1)).minus(&with_trials(&loaded(0.1), Trials::runs(5)), OverTime::throughput);
}

#[test]
fn tables_of_results_show_availability_and_latency() {
    let steady = loaded(0.1).service(Distribution::deterministic(0.25));
    let down = served(&steady.clone().crash(0, 700.0..1000.0));
    let words = plain(&down);
    for column in
        ["messages per request", "availability", "median latency (ms)", "p99 latency (ms)"]
    {
        assert!(words.lines().skip(1).any(|line| line.contains(column)), "{words}");
    }
    // Results without answers, or without requests, can end a cell too.
    assert!(plain(served(&steady.crash(0, 0.0..1000.0))).contains('∞'));
    assert!(!plain(served(&loaded(1e-9))).contains("median latency"));
}

fn synced(scenario: &Scenario) -> Results {
    System::of(1, |_| Server { syncs: true }).simulate(scenario, Trials::runs(5))
}

fn blames_disk<T>(measure: impl FnOnce() -> T) -> bool {
    let names = ["disk of node 0", "takes 1 ms", "`group_commit()`"];
    with_doubts(measure).1.iter().any(|it| names.iter().all(|name| it.sentence.contains(name)))
}

#[test]
fn an_overloaded_disk_is_shown_and_named() {
    let busy = loaded(1.2).service(Distribution::exponential(0.1)).timeout(5000.0).until(3000.0);
    let results = synced(&busy);
    let total = results.over_time(500.0).total();
    assert!(total.utilization.unwrap() < 0.2 && total.disk_utilization.unwrap() > 0.98);
    assert!(results.over_time(500.0).table().column("disk_queue").is_sorted());

    assert!(blames_disk(|| results.latency(&[0], 0.5)));
    assert!(blames_disk(|| results.mean_latency()));
    assert!(blames_disk(|| results.during(2500.0..3000.0).latency_quantile(0.5)));
    assert!(blames_disk(|| synced(&busy.clone().timeout(20.0)).share("answered")));
    assert!(plain(&results).contains("group_commit()"));
    assert!(!blames_disk(|| synced(&busy.clone().group_commit()).mean_latency()));
}

#[test]
fn a_disk_that_keeps_up_is_not_blamed() {
    let results = synced(&loaded(0.8).until(5000.0));
    assert!(is_near(results.over_time(500.0).total().disk_utilization.unwrap(), 0.8, 0.03));
    assert!(!blames_disk(|| results.mean_latency()));
    // Clients that wait keep the disk busy, but its queue does not grow.
    assert!(!blames_disk(
        || synced(&Scenario::nodes(1).reads(1.0).clients(50).think(0.0)).throughput()
    ));

    let rush = synced(&loaded(0.5).load_from(1000.0, 3.0).until(2000.0));
    assert!(
        blames_disk(|| rush.mean_latency())
            && !blames_disk(|| rush.during(0.0..1000.0).mean_latency())
    );
    assert!(served(&loaded(0.5)).over_time(500.0).total().disk_queue.is_none());
}
