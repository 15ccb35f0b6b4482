//! The exact order of events in models written as processes, what is counted, and reproducibility.

use pillars_models::tools::process::{Simulation, Statistics};
use pillars_models::tools::sim::{Distribution, Rng, Trials};

/// Runs one process to its end, and checks that it gets there.
fn script(process: impl AsyncFn(Simulation) + Copy + Sync + 'static) -> Statistics {
    let measured = Simulation::run(Trials::runs(2), |sim| {
        sim.spawn(async move {
            process(sim).await;
            sim.record("ended", true);
        });
    });
    assert_eq!(measured.mean("ended").mean, 1.0);
    measured
}

#[test]
fn requests_are_served_by_priority_then_by_arrival_without_preemption() {
    let measured = script(async |sim| {
        let server = sim.resource("server", 1);
        for (priority, end) in [(9.0, 1.0), (0.5, 5.0), (0.0, 3.0), (-0.0, 4.0), (-7.0, 2.0)] {
            sim.spawn(async move {
                server.serve(1.0).priority(priority).await;
                assert_eq!(sim.now(), end);
            });
        }
        sim.wait(0.5).await;
        assert_eq!((server.queue_length(), server.number_in_system()), (4, 5));
    });
    assert_eq!(measured.wait("server").mean, 2.0);
    assert_eq!(measured.queue_length("server").mean, 2.0);
    assert_eq!(measured.utilization("server").mean, 1.0);
}

#[test]
fn a_timeout_cancels_a_block_but_not_a_process() {
    let measured = script(async |sim| {
        let server = sim.resource("server", 1);
        let block = async move {
            let _held = server.acquire().await;
            let later = sim.wait(1.0);
            sim.wait(5.0).await;
            later.await;
        };
        assert_eq!(sim.timeout(2.0, block).await, None);
        assert_eq!((sim.now(), server.number_in_system()), (2.0, 0));
        let process = sim.spawn(server.serve(5.0));
        assert_eq!(sim.timeout(2.0, process).await, None);
        assert_eq!((process.has_ended(), server.number_in_system()), (false, 1));
        assert_eq!(sim.timeout(f64::INFINITY, process).await, Some(()));
        process.await;
        assert_eq!(sim.timeout(0.0, async { sim.now() }).await, Some(7.0));
    });
    assert_eq!(measured.abandoned("server").mean, 0.5);
    assert_eq!(measured.time_in_system("server").mean, 5.0);
}

#[test]
fn what_ends_exactly_at_a_limit_is_in_time() {
    script(async |sim| {
        let server = sim.resource("server", 1);
        assert!(sim.timeout(1.0, sim.spawn(server.serve(1.0))).await.is_some());
        sim.spawn(async move {
            let _held = server.acquire().await;
            sim.wait(1.0).await;
            sim.wait(1.0).await;
        });
        sim.wait(0.0).await;
        assert!(!server.try_serve(9.0).patience(0.5).await);
        assert!(server.try_serve(9.0).patience(1.5).await);
        assert_eq!(sim.now(), 12.0);
    });
}

#[test]
fn a_cancelled_process_gives_up_its_server_and_its_place() {
    script(async |sim| {
        let server = sim.resource("server", 1);
        let [served, queued, next, unstarted] = [0; 4].map(|_| sim.spawn(server.serve(10.0)));
        unstarted.cancel();
        sim.wait(1.0).await;
        queued.cancel();
        served.cancel();
        served.cancel();
        assert_eq!(sim.first(&[next, served]).await, 1);
        next.await;
        assert_eq!(sim.now(), 11.0);
    });
}

#[test]
fn unused_time_limits_neither_disturb_events_nor_lengthen_the_run() {
    let measured = script(async |sim| {
        let (server, slow) = (sim.resource("server", 1), sim.spawn(sim.wait(4_999.5)));
        for step in 1..=5_000 {
            assert!(sim.timeout(1e9, server.serve(1.0)).await.is_some());
            assert_eq!((sim.now(), slow.has_ended()), (f64::from(step), step == 5_000));
        }
    });
    assert_eq!(measured.utilization("server").mean, 1.0);
}

#[test]
fn the_counted_customers_are_those_after_the_warm_up_however_late_they_leave() {
    // Customer n arrives at time n. Both plans count the customers 4 to 8.
    for is_timed in [false, true] {
        let measured = Simulation::run(Trials::new(2, 5).warmup(3), |sim| {
            if is_timed {
                sim.observe(4.0..9.0);
            }
            let latest = sim.gauge("latest", 0.0);
            sim.arrivals("jobs", Distribution::deterministic(1.0), async move || {
                let number = sim.now();
                latest.set(number);
                sim.spawn(async move {
                    sim.wait(if number == 8.0 { 100.0 } else { 0.0 }).await;
                    sim.record("number", number);
                });
                sim.wait(if number == 7.0 { 50.0 } else { 0.0 }).await;
            });
        });
        assert_eq!(measured.mean("number").mean, 6.0);
        assert_eq!(measured.mean("latest").mean, 6.0);
        assert_eq!(measured.time_in_system("jobs").mean, 10.0);
        assert_eq!(measured.number_in_system("jobs").mean, 0.4);
    }
}

#[test]
fn an_overload_can_be_observed_for_a_fixed_period() {
    let measured = Simulation::run(Trials::runs(2), |sim| {
        sim.observe(0.0..100.5);
        let server = sim.resource("server", 1);
        sim.arrivals("jobs", Distribution::deterministic(1.0), move || server.serve(2.0));
    });
    // Customer n waits n - 1 units of time, and 49 have left by the end.
    assert_eq!(measured.wait("server").mean, 49.5);
    assert_eq!(measured.throughput("jobs").mean, 49.0 / 100.5);
}

fn queue(seed: u64, servers: usize) -> Statistics {
    Simulation::run(Trials::new(4, 500).seed(seed), |sim| {
        let server = sim.resource("server", servers);
        sim.arrivals("jobs", Distribution::with_rate(0.5), async move || {
            let work = sim.exponential("work", 1.0);
            sim.record("work", work);
            server.serve(work).await;
        });
    })
}

#[test]
fn the_seed_alone_decides_the_results() {
    let on = |threads| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        pool.install(|| queue(7, 1).columns())
    };
    assert_eq!(on(1), on(3));
    assert_ne!(on(1), queue(8, 1).columns());
}

#[test]
fn variants_meet_the_same_customers() {
    let (one, two) = (queue(7, 1), queue(7, 2));
    assert_eq!(one.mean("work"), two.mean("work"));
    assert!(two.wait("server").high() < one.wait("server").low());
    let measured = script(async |sim| sim.record("first", sim.uniform("coin")));
    let first = |replication| Rng::new(1, replication, "coin").uniform();
    assert_eq!(measured.mean("first").mean, (first(0) + first(1)) / 2.0);
}

#[test]
fn a_process_may_run_a_simulation_of_its_own() {
    script(async |sim| {
        sim.wait(3.0).await;
        assert!(queue(7, 1).wait("server").mean > 0.0);
        assert_eq!(sim.now(), 3.0);
    });
}
