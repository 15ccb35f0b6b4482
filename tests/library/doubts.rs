//! Each cause of doubt, beside a twin that has none.

use super::calibration::Echo;
use pillars::experiment::Measures as _;
use pillars_models::stores::{Abd, Dynamo};
use pillars_models::tools::actor::System;
use pillars_models::tools::cluster::Scenario;
use pillars_models::tools::doubt::Cause::{self, *};
use pillars_models::tools::doubt::with_doubts;
use pillars_models::tools::process::Simulation;
use pillars_models::tools::sim::{
    Distribution, Estimate, Trials, batch_means, replicate, replicate_until,
};
use pillars_models::truth::raft::Raft;
use pillars_models::work::{Arrivals, Balancer, Discipline, Queue};

const TRIALS: Trials = Trials::new(10, 40_000);

fn causes<T>(compute: impl FnOnce() -> T) -> Vec<Cause> {
    with_doubts(compute).1.iter().map(|doubt| doubt.cause).collect()
}

#[test]
fn more_runs_bring_a_percentile_closer() {
    let found = Queue::mm1(0.9, 1.0).simulate(Trials::runs(1000)).time_quantile(0.999);
    assert!((found.mean / 69.08 - 1.0).abs() < 0.1, "{found}");
    let runs =
        System::of(2, |_| Echo {}).simulate(&Scenario::nodes(2).reads(1.0), Trials::runs(1000));
    assert!((runs.latency(&[0], 0.999).mean / 13.82 - 1.0).abs() < 0.1);
    assert_eq!(causes(|| runs.latency(&[0], 0.999_999)), [FewObservations]);
}

#[test]
fn only_an_event_that_can_happen_gets_a_bound() {
    let lost = Queue::mm1(0.8, 1.0).capacity(70).simulate(TRIALS).lost;
    assert!(lost.mean == 0.0 && lost.covers(3.3e-8) && lost.high() < 1e-4, "{lost}");
    assert_eq!(Queue::mm1(0.8, 1.0).simulate(TRIALS).lost.half_width, 0.0);
    assert_eq!(Estimate::of_parts(&[(50.0, 50.0); 2]).to_string(), "1.000 ± 0.037");
}

#[test]
fn a_queue_names_the_cause_of_its_doubt() {
    let (unit, constant) = (Distribution::exponential(1.0), Distribution::deterministic(1.0));
    let day =
        |customers: f64| Arrivals::schedule(&[(0.25, 2.0 * customers), (1.0, customers / 2.0)]);
    let cases = [
        (Queue::mm1(0.8, 1.0), None),
        (Queue::mm1(0.99, 1.0), Some(ShortRuns)),
        (Queue::mm1(1.0, 1.0), Some(NoSteadyState)),
        (Queue::new(constant.clone(), constant, 1), None),
        (Queue::mm1(1.1, 1.0).discipline(Discipline::Lifo), Some(NoSteadyState)),
        (Queue::mm1(1.1, 1.0).capacity(10), None),
        (Queue::mm1(1.5, 1.0).balking(|_| 0.1), Some(NoSteadyState)),
        (Queue::mm1(0.6, 1.0).breakdowns(unit.clone(), unit.clone()), Some(NoSteadyState)),
        (Queue::mg1(0.4, Distribution::pareto(2.0, 1.0)), Some(HeavyTail)),
        (Queue::new(day(30_000.0), unit.clone(), 2), Some(PartOfCycle)),
        (Queue::new(day(20_000.0), unit, 2), None),
        (Queue::mm1(0.5, 1.0).discipline(Discipline::Priority), Some(UnusedSetting)),
    ];
    for (queue, cause) in cases {
        assert_eq!(causes(|| queue.simulate(TRIALS).wait.mean), cause.as_slice(), "{queue}");
    }
    assert_eq!(
        causes(|| Balancer::memoryless(0.7, 2).speeds(&[1.5, 0.5]).simulate(TRIALS)),
        [NoSteadyState]
    );
}

#[test]
fn the_remedies_say_when_they_fail() {
    let until = |load| Queue::mm1(load, 1.0).simulate_until(1e-4, 40, TRIALS);
    assert_eq!((until(1.1).wait.n, causes(|| until(1.1))), (10, vec![NoSteadyState]));
    assert_eq!((until(0.5).wait.n, causes(|| until(0.5))), (40, vec![Imprecise]));
    assert_eq!(causes(|| replicate_until(0.1, 20, |_| 0.0)), [FewObservations]);
    for (load, cause) in [(0.8, None), (0.99, Some(ShortRuns)), (1.1, Some(ShortRuns))] {
        assert_eq!(causes(|| Queue::mm1(load, 1.0).settled(Trials::runs(10))), cause.as_slice());
    }
    assert_eq!(
        causes(|| batch_means(&(0..1000).map(f64::from).collect::<Vec<_>>(), 20)),
        [ShortRuns]
    );
}

#[test]
fn a_model_of_processes_knows_what_it_has_sampled() {
    for (shape, cause) in [(2.5, Some(HeavyTail)), (6.0, None)] {
        let model = move |sim: Simulation| {
            let server = sim.resource("server", 1);
            sim.arrivals("jobs", Distribution::with_rate(0.3), async move || {
                server.serve(sim.sample("work", &Distribution::pareto(shape, 1.0))).await;
            });
        };
        assert_eq!(causes(|| Simulation::run(Trials::new(10, 2_000), model)), cause.as_slice());
    }
}

#[test]
fn the_doubts_of_parallel_runs_reach_their_caller_in_order() {
    let (_, doubts) = with_doubts(|| {
        replicate(8, |n| Queue::mm1(2.0 + n as f64, 1.0).simulate(Trials::runs(2)).wait)
    });
    std::assert_matches!(&doubts[..], [only] if only.sentence.contains("a load of 2 "));
}

#[test]
fn requests_without_a_response_count_or_are_named() {
    let apart =
        |far| Scenario::nodes(3).regions(&[&[0], &[1], &[2]], Distribution::deterministic(far));
    let tail = |timeout| {
        let runs =
            apart(55.0).until(5000.0).timeout(timeout).survey(|n| Raft::new(n).led_by(0), 20);
        runs.latency(&[0, 1, 2], 0.99).mean
    };
    assert!(tail(200.0).is_infinite() && tail(2000.0).is_finite());
    assert_eq!(causes(|| apart(60.0).survey(Abd::new, 10).linearizable()), [NothingAnswered]);

    for timeout in [200.0, 3_000.0] {
        let cut = Scenario::nodes(5)
            .timeout(timeout)
            .until(6000.0)
            .partition(&[&[0, 1], &[2, 3, 4]], 1000.0..5000.0);
        let runs = cut.survey(Abd::new, 10);
        let (all, doubts) = with_doubts(|| runs.availability(&[0, 1, 2, 3, 4]));
        assert!((all.mean - 0.6).abs() < 0.03 && doubts.is_empty(), "{all}, {doubts:?}");
        assert_eq!(causes(|| runs.availability(&[2, 3, 4])), []);
    }
    let lossy = System::of(2, |_| Echo {})
        .simulate(&Scenario::nodes(2).reads(1.0).loss(0.05).until(5000.0), TRIALS);
    assert_eq!(causes(|| lossy.availability(&[0, 1])), []);
}

#[test]
fn no_setting_is_ignored_in_silence() {
    let (three, far) = (|| Scenario::nodes(3), || Distribution::deterministic(6.0));
    let cases = [
        (three().crash(0, 2000.0..3000.0), "until"),
        (three().disk(far()), "disk"),
        (three().clock_jump(0, 5.0, 2000.0), "until"),
        (three().partition(&[&[0, 1, 2]], 0.0..100.0), "no link"),
        (three().regions(&[&[0, 1], &[2]], far()).regions(&[&[0], &[1, 2]], far()), "second call"),
    ];
    for (scenario, word) in cases {
        let (_, doubts) = with_doubts(|| scenario.survey(|_| Dynamo::new(3, 2, 2), 2));
        std::assert_matches!(&doubts[..], [only] if only.sentence.contains(word));
    }
    assert_eq!(
        causes(
            || System::of(3, Abd::new).outcome(&three().crash(0, 2000.0..3000.0).until(2500.0), 0)
        ),
        []
    );

    let seeded = |seed| {
        causes(|| {
            System::of(2, |_| Echo {}).simulate(&Scenario::nodes(2).seed(2), TRIALS.seed(seed))
        })
    };
    assert_eq!([seeded(1), seeded(2)], [vec![UnusedSetting], vec![]]);
}
