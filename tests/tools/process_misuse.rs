//! A mistake in a model written as processes gets a sentence, not a hang or a wrong number.

use crate::said::each_says;
use pillars_models::tools::interrupt::tick;
use pillars_models::tools::process::{Resource, Simulation, Statistics};
use pillars_models::tools::sim::{Distribution, Trials};
use std::sync::OnceLock;

type Case = (Box<dyn Fn()>, &'static str);

const TRIALS: Trials = Trials::new(2, 100);

fn model(told: &'static str, model: fn(Simulation)) -> Case {
    (Box::new(move || drop(Simulation::run(TRIALS, model))), told)
}

/// A server, and a customer in each unit of time.
fn served(
    trials: Trials,
    customer: impl AsyncFn(Simulation, Resource) + Copy + Sync + 'static,
) -> Statistics {
    Simulation::run(trials, |sim| {
        let server = sim.resource("server", 1);
        let gaps = Distribution::deterministic(1.0);
        sim.arrivals("jobs", gaps, async move || customer(sim, server).await);
    })
}

fn job(
    told: &'static str,
    job: impl AsyncFn(Simulation, Resource) + Copy + Sync + 'static,
) -> Case {
    (Box::new(move || drop(served(TRIALS, job))), told)
}

#[test]
fn bad_arguments_are_named() {
    each_says([
        job("delay must be a number of at least 0, but it is -1", async |sim, _| {
            sim.wait(-1.0).await
        }),
        job("delay must be a number of at least 0, but it is NaN", async |sim, _| {
            sim.wait(f64::NAN).await;
        }),
        job("Resource::serve: the service time", async |_, it| it.serve(f64::INFINITY).await),
        job("the priority must be", async |_, it| it.serve(0.5).priority(f64::NAN).await),
        job("the patience must be", async |_, it| _ = it.try_serve(0.5).patience(-1.0).await),
        job("the limit must be", async |sim, it| _ = sim.timeout(f64::NAN, it.serve(0.5)).await),
        job("number of processes must be at least 1", async |sim, _| _ = sim.first(&[]).await),
        job("already a resource called \"server\"", async |sim, _| _ = sim.resource("server", 1)),
        job("already a gauge called", async |sim, _| _ = sim.gauge("stock", 1.0)),
        job("call `observe` once", async |sim, _| sim.observe(0.0..5.0)),
        model("Simulation::record: the value must be", |sim| sim.record("x", f64::NAN)),
        model("Gauge::set: the value must be", |sim| sim.gauge("x", 0.0).set(f64::INFINITY)),
        model("number of servers must be at least 1", |sim| _ = sim.resource("none", 0)),
        model("the mean must be", |sim| _ = sim.exponential("work", -1.0)),
        model("must end after its start", |sim| sim.observe(5.0..5.0)),
        model("two things that are measured have the name \"x\"", |sim| {
            sim.record("x", sim.gauge("x", 1.0).get());
        }),
        model("more than 10000 names", |sim| {
            (0..20_000).for_each(|n| sim.record(&format!("{n}"), n))
        }),
    ]);
}

#[test]
fn slips_that_would_give_wrong_numbers_are_caught() {
    each_says([
        job("Simulation::wait: nothing waits for this call", async |sim, _| drop(sim.wait(1.0))),
        job("Resource::serve: nothing waits for this call", async |_, it| drop(it.serve(0.5))),
        job("Simulation::timeout: nothing waits", async |sim, _| drop(sim.timeout(1.0, async {}))),
        job("\"server\" is always released as soon as", async |sim, server| {
            let _ = server.acquire().await;
            sim.wait(0.5).await;
        }),
        job("use `try_serve`", async |_, server| server.waiting_room(5).serve(0.5).await),
        model("ended after 5 customers, but the trials ask for 100", |sim| {
            (0..5).for_each(|_| _ = sim.customer("jobs", sim.wait(1.0)));
        }),
        job("steady state: it grew by 50 processes", async |_, server| server.serve(2.0).await),
        job("the longest queue is at \"server\"", async |sim, it| _ = sim.spawn(it.serve(2.0))),
    ]);
}

#[test]
fn a_handle_belongs_to_its_run() {
    static KEPT: OnceLock<Resource> = OnceLock::new();
    served(TRIALS, async |_, server| _ = KEPT.set(server));
    const TOLD: &str = "this handle belongs to another run";
    each_says([
        job(TOLD, async |_, _| KEPT.get().unwrap().serve(0.5).await),
        (Box::new(|| _ = KEPT.get().unwrap().queue_length()), TOLD),
    ]);
}

#[test]
fn a_deadlock_names_the_resources() {
    each_says([
        model(
            "at time 1: no event is left, but processes still wait (1 for \"a\", 1 for \"b\")",
            |sim| {
                let (a, b) = (sim.resource("a", 1), sim.resource("b", 1));
                for (first, second) in [(a, b), (b, a)] {
                    sim.spawn(async move {
                        let _held = first.acquire().await;
                        sim.wait(1.0).await;
                        second.serve(1.0).await;
                    });
                }
            },
        ),
        model("(1 for another process or future)", |sim| _ = sim.spawn(std::future::pending())),
        job("\"server\", which has served nobody since time 1,", async |_, server| {
            let _held = server.acquire().await;
            server.serve(0.5).await;
        }),
    ]);
}

#[test]
fn a_model_that_cannot_end_is_stopped() {
    let long = Trials::new(2, 10_000_000);
    let overload = move || drop(served(long, async |_, server| server.serve(9.0).await));
    each_says([
        (Box::new(overload) as Box<dyn Fn()>, "is overloaded"),
        job("the clock has stood at 1 ", async |sim, _| {
            loop {
                sim.wait(0.0).await
            }
        }),
        // The kernel puts a tick into each loop of a cell.
        job("without waiting, so it never lets time pass", async |_, _| {
            loop {
                tick()
            }
        }),
        model("never lets time pass", |sim| while sim.now() < 1.0 {}),
        model("more would fill the memory", |sim| {
            loop {
                sim.spawn(async {});
            }
        }),
        model("only 0 have come", |sim| {
            _ = sim.spawn(async move {
                loop {
                    sim.wait(1.0).await
                }
            })
        }),
        job("1 of the customers or their processes have not ended", async |sim, _| {
            if sim.now() == 50.0 {
                std::future::pending().await
            }
        }),
    ]);
}

#[test]
fn a_statistic_needs_a_known_name_and_observations() {
    let asked = |told, ask: fn(&Statistics)| -> Case {
        let run = || {
            served(TRIALS, async |sim, _| {
                sim.record("one", 1);
                if sim.now() == 1.0 {
                    sim.record("early", sim.gauge("stock", 1.0).get());
                }
            })
        };
        (Box::new(move || ask(&run())), told)
    };
    each_says([
        asked("no resource called \"sever\"; choose from \"server\"", |it| _ = it.wait("sever")),
        asked("no resource called \"jobs\"", |it| _ = it.utilization("jobs")),
        asked("choose from \"early\", \"one\", \"stock\"", |it| _ = it.mean("server")),
        asked("\"server\" has no observations", |it| _ = it.wait("server")),
        asked("\"early\" has no observations", |it| _ = it.mean("early")),
        asked("is a gauge", |it| _ = it.quantile("stock", 0.5)),
        asked("for the 99th percentile give 0.99", |it| _ = it.quantile("one", 99.0)),
    ]);
}
