//! Models written as processes agree with the closed forms of queueing theory.

use crate::precision::Precision;
use pillars_models::tools::process::{Simulation, Statistics};
use pillars_models::tools::sim::{Distribution, Estimate, Trials};

const TRIALS: Trials = Trials::new(10, 20_000).seed(1917);

#[track_caller]
fn agree<const N: usize>(pairs: [(Estimate, f64); N]) {
    for (index, (estimate, exact)) in pairs.into_iter().enumerate() {
        assert!(estimate.precise_error(exact) < 2.0, "number {index}: {estimate} is not {exact}");
    }
}

/// The stationary distribution of a birth-death process with the states 0 to `last`.
fn birth_death(last: usize, birth: impl Fn(f64) -> f64, death: impl Fn(f64) -> f64) -> Vec<f64> {
    let mut weights = vec![1.0];
    for n in 0..last {
        weights.push(weights[n] * birth(n as f64) / death(n as f64 + 1.0));
    }
    weights.iter().map(|weight| weight / weights.iter().sum::<f64>()).collect()
}

fn mean_of(states: &[f64], value: impl Fn(f64) -> f64) -> f64 {
    states.iter().enumerate().map(|(n, p)| p * value(n as f64)).sum()
}

fn mmc(rate: f64, servers: usize) -> Statistics {
    Simulation::run(TRIALS, |sim| {
        let server = sim.resource("server", servers);
        sim.arrivals("jobs", Distribution::with_rate(rate), async move || {
            server.serve(sim.exponential("work", 1.0)).await;
        });
    })
}

#[test]
fn mm1_has_the_known_means_and_quantiles() {
    let measured = mmc(0.5, 1);
    agree([
        (measured.wait("server"), 1.0),
        (measured.time_in_system("server"), 2.0),
        (measured.time_in_system("jobs"), 2.0),
        (measured.queue_length("server"), 0.5),
        (measured.number_in_system("server"), 1.0),
        (measured.number_in_system("jobs"), 1.0),
        (measured.utilization("server"), 0.5),
        (measured.throughput("server"), 0.5),
        (measured.throughput("jobs"), 0.5),
        (measured.time_quantile("jobs", 0.9), 2.0 * 10f64.ln()),
        (measured.wait_quantile("server", 0.9), 2.0 * 5f64.ln()),
    ]);
    assert_eq!(measured.wait_quantile("server", 0.4).mean, 0.0);
}

#[test]
fn mmc_has_the_wait_of_erlang_c() {
    // With 3 servers and an offered load of 2, a customer waits with probability 4/9.
    let measured = mmc(2.0, 3);
    agree([(measured.wait("server"), 4.0 / 9.0), (measured.utilization("server"), 2.0 / 3.0)]);
}

#[test]
fn a_limited_waiting_room_rejects_as_mm1k_does() {
    for places in [0, 4] {
        let measured = Simulation::run(TRIALS, |sim| {
            let server = sim.resource("server", 1).waiting_room(places);
            sim.arrivals("jobs", Distribution::with_rate(1.2), async move || {
                let held = server.try_acquire().await;
                sim.record("lost", held.is_none());
                if held.is_some() {
                    sim.wait(sim.exponential("work", 1.0)).await;
                }
            });
        });
        let states = birth_death(places + 1, |_| 1.2, |_| 1.0);
        let (full, present) = (states[places + 1], mean_of(&states, |n| n));
        agree([
            (measured.rejected("server"), full),
            (measured.mean("lost"), full),
            (measured.number_in_system("server"), present),
            (measured.throughput("server"), 1.2 * (1.0 - full)),
            (measured.time_in_system("server"), present / (1.2 * (1.0 - full))),
        ]);
    }
}

#[test]
fn priorities_give_the_waits_of_cobham() {
    let measured = Simulation::run(TRIALS, |sim| {
        let server = sim.resource("server", 1);
        for (class, priority) in [("low", 3), ("high", -2), ("middle", -1)] {
            sim.arrivals(class, Distribution::with_rate(0.2), async move || {
                server.serve(1.0).priority(priority).await;
            });
        }
    });
    let time = |above: f64| 1.0 + 0.3 / ((1.0 - above) * (0.8 - above));
    agree([
        (measured.time_in_system("high"), time(0.0)),
        (measured.time_in_system("middle"), time(0.2)),
        (measured.time_in_system("low"), time(0.4)),
    ]);
}

#[test]
fn reneging_agrees_with_erlang_a_by_patience_and_by_timeout() {
    let states = birth_death(100, |_| 3.0, |n| n.min(2.0) + 0.5 * (n - 2.0).max(0.0));
    let waiting = mean_of(&states, |n| (n - 2.0).max(0.0));
    for by_timeout in [false, true] {
        let measured = Simulation::run(TRIALS, |sim| {
            let agents = sim.resource("agents", 2);
            sim.arrivals("calls", Distribution::with_rate(3.0), async move || {
                let (talk, patience) = (sim.exponential("talk", 1.0), sim.exponential("wait", 2.0));
                if !by_timeout {
                    agents.try_serve(talk).patience(patience).await;
                } else if let Some(_held) = sim.timeout(patience, agents.acquire()).await {
                    sim.wait(talk).await;
                }
            });
        });
        agree([
            (measured.queue_length("agents"), waiting),
            (measured.abandoned("agents"), 0.5 * waiting / 3.0),
            (measured.throughput("agents"), 3.0 - 0.5 * waiting),
        ]);
    }
}

#[test]
fn a_tandem_with_retries_has_the_product_form_and_obeys_littles_law() {
    let measured = Simulation::run(TRIALS, |sim| {
        let (first, second) = (sim.resource("first", 1), sim.resource("second", 1));
        sim.arrivals("jobs", Distribution::with_rate(0.4), async move || {
            for retry in 0..3 {
                sim.wait(f64::from(retry)).await;
                first.serve(sim.exponential("first", 1.0)).await;
                second.serve(sim.exponential("second", 0.5)).await;
                if sim.uniform("faults") >= 0.25 {
                    break;
                }
            }
        });
    });
    let attempts = 1.0 + 0.25 + 0.0625;
    let (first, second) = (1.0 / (1.0 - 0.4 * attempts), 1.0 / (2.0 - 0.4 * attempts));
    let time = attempts * (first + second) + 0.25 * 1.0 + 0.0625 * 2.0;
    agree([
        (measured.time_in_system("first"), first),
        (measured.time_in_system("second"), second),
        (measured.time_in_system("jobs"), time),
    ]);
    // Little's law holds in each run, but for the customers at the two ends of the period.
    for name in ["first", "second", "jobs"] {
        let product = measured.throughput(name).mean * measured.time_in_system(name).mean;
        assert!((product / measured.number_in_system(name).mean - 1.0).abs() < 1e-3, "{name}");
    }
}

#[test]
fn a_fork_and_join_of_two_queues_has_the_time_of_flatto_and_hahn() {
    let measured = Simulation::run(TRIALS, |sim| {
        let shards = ["left", "right"].map(|name| sim.resource(name, 1));
        sim.arrivals("jobs", Distribution::with_rate(0.5), async move || {
            for part in shards.map(|shard| sim.spawn(shard.serve(sim.exponential("work", 1.0)))) {
                part.await;
            }
        });
    });
    agree([(measured.time_in_system("jobs"), (12.0 - 0.5) / 8.0 * 2.0)]);
}

#[test]
fn a_hedged_request_takes_the_shorter_of_two_times() {
    let measured = Simulation::run(TRIALS, |sim| {
        let pool = sim.resource("pool", 1_000);
        sim.arrivals("jobs", Distribution::with_rate(1.0), async move || {
            let send = || sim.spawn(pool.serve(sim.exponential("work", 1.0)));
            let original = send();
            if sim.timeout(1.0, original).await.is_none() {
                let copies = [original, send()];
                let winner = sim.first(&copies).await;
                sim.record("the copy wins", winner == 1);
                copies[1 - winner].cancel();
            }
        });
    });
    let late = (-1f64).exp();
    agree([
        (measured.time_in_system("jobs"), 1.0 - late / 2.0),
        (measured.mean("the copy wins"), 0.5),
        (measured.abandoned("pool"), late / (1.0 + late)),
        (measured.number_in_system("pool"), 1.0),
    ]);
}

#[test]
fn machines_and_a_repairman_agree_with_the_closed_model_by_time_and_by_count() {
    let states = birth_death(4, |n| (4.0 - n) / 5.0, |_| 1.0);
    for is_timed in [false, true] {
        let measured = Simulation::run(TRIALS, |sim| {
            if is_timed {
                sim.observe(1_000.0..20_000.0);
            }
            let (repairman, up) = (sim.resource("repairman", 1), sim.gauge("up", 4.0));
            for _ in 0..4 {
                sim.spawn(async move {
                    loop {
                        sim.wait(sim.exponential("life", 5.0)).await;
                        up.change_by(-1.0);
                        let repair = repairman.serve(sim.exponential("repair", 1.0));
                        if is_timed {
                            repair.await
                        } else {
                            sim.customer("faults", repair).await
                        }
                        up.change_by(1.0);
                    }
                });
            }
        });
        let down = mean_of(&states, |n| n);
        agree([
            (measured.mean("up"), 4.0 - down),
            (measured.utilization("repairman"), 1.0 - states[0]),
            (measured.time_in_system("repairman"), down / (1.0 - states[0])),
        ]);
    }
}

#[test]
fn a_tally_has_quantiles_on_both_sides_of_zero() {
    let measured = Simulation::run(TRIALS, |sim| {
        let spread = Distribution::uniform(0.0, 4.0);
        sim.arrivals("draws", Distribution::deterministic(1.0), async move || {
            sim.record("x", sim.sample("x", &spread) - 1.0);
        });
    });
    agree([(measured.mean("x"), 1.0), (measured.quantile("x", 0.1), -0.6)]);
    agree([(measured.quantile("x", 0.75), 2.0)]);
    assert!((measured.quantile("x", 0.0).mean + 1.0).abs() < 0.005);
}
