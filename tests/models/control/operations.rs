//! Coordination against its closed forms.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_control::operations::{Coordination, Workflow};
use pillars_core::sim::{Distribution, Estimate, Trials};

fn close(what: &str, measured: Estimate, exact: f64) {
    println!("{what}: {measured} and {exact:.5}");
    let is_same = (measured.mean - exact).abs() < 1e-9;
    assert!(is_same || measured.error_within(0.1, exact) < 2.0, "{what}: {measured} and {exact}");
}

#[test]
fn workflows_take_as_long_as_the_formulas_say() {
    use Coordination::{Choreographed, Orchestrated};
    let trials = Trials::new(20, 5000).seed(5);
    let new = || Workflow::new(4, Distribution::exponential(10.0)).hop(1.0);
    // By hand: a constant time-out for each asking that fails, and a doubling one that never comes to an end.
    let often = new().lost(0.99).time_out(60.0).latency(Orchestrated);
    let fails = 1.0 - 0.01f64.powi(2);
    assert!((often / (4.0 * (12.0 + 60.0 * fails / (1.0 - fails))) - 1.0).abs() < 1e-9, "{often}");
    let doubling = |p: f64| new().lost(p).time_outs(|asked| 50.0 * 2f64.powi(asked as i32));
    let fails = 1.0 - 0.71f64.powi(2);
    let truth = 4.0 * (12.0 + 50.0 * fails / (1.0 - 2.0 * fails));
    assert!((doubling(0.29).latency(Orchestrated) / truth - 1.0).abs() < 1e-6);
    assert_eq!(doubling(0.3).latency(Orchestrated), f64::INFINITY);
    let growing = new().lost(0.97).time_outs(|asked| 50.0 * (asked + 1) as f64);
    let fails = 1.0 - 0.03f64.powi(2);
    let truth = 4.0 * (12.0 + 50.0 * fails / (1.0 - fails).powi(2));
    assert!((growing.latency(Orchestrated) / truth - 1.0).abs() < 1e-6);
    let cases = [
        ("healthy", new()),
        ("lost", new().lost(0.1).time_out(60.0)),
        (
            "longer each time",
            new().lost(0.2).time_outs(|asked| 30.0 * 2f64.powi(asked.min(6) as i32)),
        ),
        ("outages", new().outages(100.0, 20.0)),
        ("both", new().lost(0.1).time_out(60.0).outages(100.0, 20.0)),
    ];
    for (name, workflow) in cases {
        for by in [Orchestrated, Choreographed] {
            let run = workflow.simulate(by, trials);
            close(name, run.messages, workflow.messages(by));
            close(name, run.completed, workflow.completed(by));
            close(name, run.latency, workflow.latency(by));
        }
    }
    assert_eq!((new().least_messages(Orchestrated), new().least_messages(Choreographed)), (8, 5));
    assert_eq!((new().latency(Orchestrated), new().latency(Choreographed)), (48.0, 45.0));
    // A lost event that nobody looks for is never seen; with a sweep all end, later.
    let lossy = new().lost(0.05);
    assert_eq!(lossy.seen_after(Choreographed), f64::INFINITY);
    let swept = lossy.clone().sweep(20.0, 60.0);
    let run = swept.simulate(Choreographed, trials);
    assert_eq!((run.completed.mean, swept.seen_after(Choreographed)), (1.0, 70.0));
    close("messages", run.messages, swept.messages(Choreographed));
    // First-order: the phase of the sweep is not quite uniform after the first loss.
    let exact = swept.latency(Choreographed);
    assert!((run.latency.mean / exact - 1.0).abs() < 0.03, "{} and {exact}", run.latency);
    assert!(
        (new().services_up(0.99).outages(99.0, 1.0).availability(Orchestrated) - 0.99f64.powi(5))
            .abs()
            < 1e-12
    );
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let workflow = Workflow::new(3, Distribution::exponential(1.0)).lost(0.1).outages(5.0, 1.0);
    let all = || {
        format!("{:?}", workflow.simulate(Coordination::Orchestrated, Trials::new(6, 500).seed(11)))
    };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(3));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let exponential = || Distribution::exponential(1.0);
    let cases: Vec<Case> = vec![
        (Box::new(move || drop(Workflow::new(0, exponential()))), "services must be at least 1"),
        (Box::new(move || drop(Workflow::new(1, exponential()).lost(1.0))), "nothing is ever done"),
        (
            Box::new(move || {
                let never = Workflow::new(1, exponential()).lost(0.5).time_outs(|_| -1.0);
                _ = never.latency(Coordination::Orchestrated);
            }),
            "the timeout must be a positive number",
        ),
    ];
    each_says(cases);
}
