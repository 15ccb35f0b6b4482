//! The outage finder: it finds the outages that there are, raises no false alarm, and gives no tick to an empty search.

mod causes;
mod silent;
mod stores;
mod systems;

use crate::said::said;
use pillars::experiment::Holds;
use pillars::prelude::*;
use systems::{
    clerk, desk_and_archive, flustered, half_load, monarchy, one_queue, scribe, server, shards,
    store,
};

fn retries(count: u32) -> Backoff {
    Backoff::constant(1.0, count)
}

#[track_caller]
fn says(search: &OutageSearch, words: &str) {
    assert!(search.to_string().contains(words), "{search}");
}

#[track_caller]
fn passes(search: &OutageSearch) {
    assert!(Holds::verdict(search).0 && !search.found().0, "{search}");
}

#[track_caller]
fn finds(search: &OutageSearch, words: &str) {
    assert!(search.found().0 && !Holds::verdict(search).0, "{search}");
    says(search, words);
}

/// No claim holds, in either direction.
#[track_caller]
fn decides_nothing(search: &OutageSearch, words: &str) {
    assert!(!search.found().0 && !Holds::verdict(search).0, "{search}");
    says(search, "? ");
    says(search, words);
}

/// Whether a server that does one job a millisecond stays overloaded after a pause, in a fluid model with steps of a
/// millisecond. An attempt that would wait for longer than the timeout returns as a retry, but is served all the same.
fn fluid_stays_down(load: f64, timeout: usize, retries: usize, pause: usize) -> bool {
    let (end, delay) = (pause + 100 * timeout, timeout + 1);
    // For each time, the rate of first attempts, of second attempts, and so on.
    let mut rates = vec![vec![0.0; retries + 1]; end + delay];
    let mut backlog = 0.0_f64;
    for now in 0..end {
        rates[now][0] = load;
        if backlog + pause.saturating_sub(now) as f64 > timeout as f64 {
            for attempt in 0..retries {
                rates[now + delay][attempt + 1] = rates[now][attempt];
            }
        }
        let served = if now < pause { 0.0 } else { 1.0 };
        backlog = (backlog + rates[now].iter().sum::<f64>() - served).max(0.0);
    }
    backlog > timeout as f64
}

#[test]
fn the_threshold_of_a_server_with_retries_is_that_of_a_fluid_model() {
    for (load, timeout, count) in [(0.5, 200, 3), (0.3, 150, 4), (0.7, 300, 1)] {
        let tips = |step: &usize| fluid_stays_down(load, timeout, count, step * timeout / 20);
        let fluid = ((1..100).find(tips).unwrap() * timeout / 20) as f64;

        let scenario = one_queue(load, timeout as f64).retries(retries(count as u32));
        let finder = server().outage_finder(&scenario).kinds(&["pause"]);
        let search = finder.watch(60.0 * timeout as f64).run(1);
        finds(&search, "The backlog keeps growing");
        let attempts = search.to_string().split("send about ").nth(1).unwrap()[..3].parse::<f64>();
        assert!((attempts.unwrap() / (count + 1) as f64 - 1.0).abs() < 0.1, "{search}");
        let found = search.threshold().unwrap();
        assert!((found / fluid - 1.0).abs() < 0.15, "{found} against {fluid} at load {load}");
    }
}

#[test]
fn retries_that_the_server_can_bear_cause_no_outage() {
    // Even if every request is sent three times, the load is only 0.9.
    assert!(!fluid_stays_down(0.3, 30, 2, 100));
    passes(&server().find_outage(&one_queue(0.3, 30.0).retries(retries(2)), 1));
}

fn passes_without_retries(seeds: std::ops::Range<u64>) {
    for (load, timeout) in [(0.5, 15.0), (0.8, 30.0), (0.95, 100.0)] {
        for seed in seeds.clone() {
            passes(&server().find_outage(&one_queue(load, timeout), seed));
        }
    }
}

#[test]
fn a_server_without_retries_raises_no_alarm() {
    passes_without_retries(0..2);
}

#[tier::full(library)]
fn a_server_without_retries_raises_no_alarm_with_twenty_seeds() {
    passes_without_retries(0..20);
}

#[test]
fn a_short_timeout_near_saturation_is_unhealthy_and_no_outage() {
    for seed in 0..3 {
        let search = server().find_outage(&one_queue(0.95, 20.0), seed);
        decides_nothing(&search, "of the requests fail");
        assert!(search.is_unhealthy());
        // About 5 % of the requests wait for longer than this, so the scenario may count as healthy or not.
        assert!(!server().find_outage(&one_queue(0.95, 60.0), seed).found().0);
    }
}

#[test]
fn a_backlog_that_drains_is_no_outage_wherever_it_is() {
    let arriving = Scenario::nodes(1).arrivals(Arrivals::poisson(0.95)).reads(1.0).timeout(200.0);
    let places =
        [(server(), one_queue(0.95, 200.0)), (scribe(), arriving.clone()), (clerk(), arriving)];
    for (system, scenario) in places {
        // The pause leaves 1,900 jobs, which take 38 s to drain. No client gets an answer within the watch.
        let finder = system.outage_finder(&scenario).kinds(&["pause"]);
        let search = finder.longest_fault(2000.0).watch(16_000.0).run(1);
        passes(&search);
        says(
            &search,
            "pauses for 2 s, the system has not recovered within 16 s. But its backlog is shrinking",
        );
    }
}

#[test]
fn a_storm_is_found_on_a_disk_and_inside_an_actor() {
    let arriving = Scenario::nodes(1).arrivals(Arrivals::poisson(0.5)).reads(1.0);
    let scenario = arriving.timeout(30.0).retries(retries(3));
    for system in [scribe(), clerk()] {
        finds(&system.find_outage(&scenario, 1), "The backlog keeps growing");
    }
}

#[tier::full(library)]
fn the_store_of_the_guide_has_an_outage() {
    for seed in 1..=3 {
        let search = store(3).find_outage(&half_load(), seed);
        finds(&search, "does not recover within 20 s");

        // The scenario shows the outage with yet other seeds, and through the ordinary calls.
        let scenario = search.scenario();
        let end = scenario.troubled().unwrap().end;
        let results = store(3).simulate(&scenario, Trials::runs(4).seed(99)).over_time(100.0);
        let late = results.during(end + 3000.0..end + 4000.0).total();
        assert!(late.unanswered > late.requests / 2, "{search}\n{late:?}");
    }
}

#[tier::full(library)]
fn a_store_with_a_cure_passes() {
    let cures = [
        half_load().capacity(20),
        half_load().shedding(SheddingPolicy::deadline(10.0)),
        half_load().retry_budget(0.1),
    ];
    for cured in cures {
        let search = store(3).find_outage(&cured, 1);
        passes(&search);
        says(
            &search,
            "pauses, crashes, partitions, one-way partitions, slow nodes and bursts of load",
        );
    }
}

#[test]
fn the_times_follow_the_scenario() {
    let threshold = |unit: f64| {
        let scenario = Scenario::nodes(1)
            .arrivals(Arrivals::poisson(0.5 / unit))
            .service(Distribution::exponential(unit))
            .reads(1.0)
            .timeout(50.0 * unit)
            .retries(Backoff::constant(unit, 3));
        server().find_outage(&scenario, 1).threshold().unwrap() / unit
    };
    let (quick, slow) = (threshold(0.01), threshold(20.0));
    assert!((quick / slow - 1.0).abs() < 0.3, "{quick} and {slow}");
}

#[test]
fn closed_clients_cause_an_outage_only_if_there_are_enough_of_them() {
    let closed = |clients: usize| {
        let server = Scenario::nodes(1).service(Distribution::exponential(1.0)).reads(1.0);
        server.clients(clients).think(2.0 * clients as f64).timeout(40.0).retries(retries(3))
    };
    finds(&server().find_outage(&closed(300), 1), "The backlog keeps growing");
    passes(&server().find_outage(&closed(10), 1));
}

#[tier::full(library)]
fn a_throughput_that_stays_down_is_an_outage_although_nothing_fails() {
    let users = Scenario::nodes(1).clients(60).think(100.0).reads(1.0).timeout(500.0);
    for slowdown in [5.0, 8.0] {
        finds(&flustered(slowdown).find_outage(&users, 1), "the throughput is");
    }
    passes(&flustered(1.0).find_outage(&users, 1));
}

#[tier::full(library)]
fn a_storm_behind_one_key_of_many_is_an_outage() {
    for keys in [20, 60] {
        // The archive has a load of 0.4, and of 1.6 if each request is sent four times.
        let scenario = Scenario::nodes(2)
            .arrivals(Arrivals::poisson(0.02 * keys as f64))
            .reads(1.0)
            .keys(keys)
            .timeout(300.0)
            .service_at(&[1], Distribution::deterministic(20.0));
        let search = desk_and_archive().find_outage(&scenario.retries(retries(3)), 1);
        finds(&search, "The backlog keeps growing");
    }
}

#[test]
fn a_leader_that_is_never_replaced_is_an_outage_without_any_load() {
    let search = monarchy(5, 3).find_outage(&Scenario::nodes(5).reads(1.0), 1);
    finds(&search, "After node 3 crashes");
    says(&search, "No backlog explains this");
    assert_eq!(search.threshold(), None);

    // Among many nodes, the leader is found because it is the busiest.
    let many = Scenario::nodes(30).reads(1.0).think(100.0).timeout(50.0);
    finds(&monarchy(30, 17).find_outage(&many, 1), "After node 17 crashes");

    let without_restarts = monarchy(5, 3).without(FaultKind::Restart);
    passes(&without_restarts.find_outage(&Scenario::nodes(5).reads(1.0), 1));
}

#[test]
fn one_node_that_stays_down_is_an_outage() {
    let rare = Scenario::nodes(60).reads(1.0).think(200.0).timeout(50.0);
    // A client that retries without end begins no further request, and must count all the same.
    let endless = Scenario::nodes(60).reads(1.0).retries(retries(u32::MAX));
    for scenario in [rare, endless] {
        finds(&shards(60).find_outage(&scenario, 1), "(100 % at node 59)");
    }
}

#[test]
fn raft_recovers_from_faults_that_outlast_its_timers() {
    let scenario = Scenario::nodes(3).think(100.0).timeout(50.0);
    let search = System::of(3, Raft::new).find_outage(&scenario, 1);
    passes(&search);
    says(&search, "of up to 2 s");
}

#[test]
fn an_unhealthy_scenario_is_neither_found_nor_passed() {
    let cases = [
        (one_queue(1.3, 30.0), "of the requests fail"),
        (one_queue(1.005, 5000.0), "the backlog keeps growing"),
        (one_queue(0.8, 30.0).retries(retries(3)), "tips over"),
    ];
    for (scenario, words) in cases {
        let search = server().find_outage(&scenario, 1);
        decides_nothing(&search, words);
        assert!(search.is_unhealthy());
        assert!(said(|| drop(search.scenario())).contains("there is no outage to show"));
    }
}

#[test]
fn a_search_that_cannot_judge_gives_no_tick() {
    let calm = one_queue(0.5, 30.0);
    let finder = server().outage_finder(&calm);
    let idle = server().outage_finder(&one_queue(0.01, 30.0));
    decides_nothing(&idle.watch(1000.0).run(1), "too few requests");
    decides_nothing(&finder.clone().longest_fault(500.0).watch(500.0).run(1), "to at least 4 s");
    decides_nothing(&finder.clone().watch(1e12).run(1), "limit of 250,000 attempts");
    decides_nothing(&finder.kinds(&["partition"]).run(1), "no fault to try");
    decides_nothing(&server().find_outage(&one_queue(0.5, 1e9), 1), "limit of 250,000 attempts");

    let trace = calm.clone().arrivals(Arrivals::trace(&[1.0, 5.0, 9.0]));
    decides_nothing(&server().find_outage(&trace, 1), "the trace of arrivals");
    decides_nothing(&server().find_outage(&calm.steps(1500), 1), "a limit of the simulator");
}

#[test]
fn the_search_evaluates_no_invariant() {
    let watched = server().invariant("nothing works", |_| panic!("the invariant was evaluated"));
    let [with, without] = [watched, server()].map(|it| it.find_outage(&one_queue(0.5, 30.0), 1));
    assert_eq!(with.bundle().data, without.bundle().data);
}

#[tier::full(library)]
fn retries_without_end_do_not_exhaust_the_simulator() {
    let scenario = one_queue(0.5, 30.0).retries(retries(u32::MAX));
    let finder = server().outage_finder(&scenario).kinds(&["pause"]);
    finds(&finder.longest_fault(200.0).watch(6000.0).run(1), "The backlog keeps growing");
}

#[test]
fn bad_input_gets_one_sentence() {
    let calm = || one_queue(0.5, 30.0);
    let searched = |scenario: Scenario| said(|| drop(server().find_outage(&scenario, 1)));
    assert!(searched(calm().crash(0, 1.0..2.0)).contains("already has faults"));
    assert!(searched(calm().load_from(5.0, 2.0)).contains("leave out `load_from`"));
    assert!(searched(Scenario::nodes(2)).contains("use Scenario::nodes(1)"));

    let finder = || server().outage_finder(&calm());
    assert!(said(|| drop(finder().kinds(&["flood"]))).contains("choose some of"));
    assert!(said(|| drop(finder().watch(f64::NAN))).contains("OutageFinder::watch"));
    assert!(said(|| drop(finder().longest_fault(0.0))).contains("OutageFinder::longest_fault"));
}

#[test]
fn the_result_is_drawn_and_opens_as_a_live_view_of_a_run_that_stays_down() {
    let scenario = one_queue(0.5, 30.0).retries(retries(3));
    let search = server().find_outage(&scenario, 1);
    let bundle = search.bundle();
    assert_eq!(bundle.text("text/plain"), Some(&*search.to_string()));
    let html = bundle.text("text/html").unwrap();
    assert!(html.contains("✗ After") && html.contains("<img") && bundle.has("image/png"));

    let intervals = search.live_view().results(100.0)[0].intervals();
    assert!(intervals[0].unanswered == 0 && intervals[intervals.len() - 2].unanswered > 20);
    assert_eq!(intervals[intervals.len() - 2].fresh, 0);
}

#[test]
fn the_result_does_not_depend_on_the_number_of_cores() {
    let search = |cores: usize| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(cores).build().unwrap();
        let scenario = one_queue(0.5, 30.0).retries(retries(3));
        pool.install(|| server().find_outage(&scenario, 7).to_string())
    };
    assert_eq!(search(1), search(5));
}
