//! The records from which moving pictures are drawn agree with the models' other results.

use crate::columns::Named;
use crate::precision::Precision;
use crate::said::each_says;
use pillars_core::process::Simulation;
use pillars_core::recording::{Change, Ending, MOST_MOVES, Recording};
use pillars_core::sim::{Distribution, Estimate, Trials};
use pillars_work::{
    Arrivals, Backoff, Balancer, Discipline, LoadBalancingPolicy, Network, Queue, Station,
};
use std::collections::BTreeMap;

const SEED: u64 = 1917;

fn exponential(mean: f64) -> Distribution {
    Distribution::exponential(mean)
}

/// The time of each job's last departure from a station, by its number.
fn departures(recording: &Recording, site: usize) -> BTreeMap<u64, f64> {
    let ends = [Change::Finishes, Change::GivesUp, Change::IsRejected];
    let moves = recording.moves.iter().filter(|it| it.site == site && ends.contains(&it.change));
    moves.map(|it| (it.job.number, it.time)).collect()
}

/// The integral of the number of jobs at a station, up to the end of the record.
fn area(recording: &Recording, site: usize) -> f64 {
    let moves = recording.moves.iter().filter(|it| it.site == site);
    moves.map(|it| f64::from(it.change.gain()) * (recording.end - it.time)).sum()
}

#[test]
fn every_kind_of_queue_is_recorded_as_it_is_observed() {
    let two = || Queue::mmc(1.8, 1.0, 2);
    let classes = [(1.0, exponential(0.5)), (1.0, exponential(1.5))];
    let mut queues = vec![
        two().capacity(4),
        two().balking(|present| (present as f64 / 8.0).min(1.0)),
        two().patience(exponential(1.0)),
        two().capacity(3).patience(exponential(1.0)).retries(Backoff::constant(1.0, 3)),
        two().breakdowns(exponential(9.0), exponential(0.5)),
        two().breakdowns(exponential(9.0), exponential(0.5)).discipline(Discipline::Srpt),
        two().capacity(4).discipline(Discipline::Ps),
        Queue::mm_infinity(5.0, 1.0),
        Queue::new(Arrivals::schedule(&[(0.5, 20.0), (2.0, 10.0)]), exponential(1.0), 1),
    ];
    let disciplines = [
        Discipline::Fifo,
        Discipline::Lifo,
        Discipline::LifoPreemptive,
        Discipline::Siro,
        Discipline::Sjf,
        Discipline::Srpt,
        Discipline::Ps,
        Discipline::Priority,
        Discipline::PriorityPreemptive,
        Discipline::choose(|waiting, _| waiting.len() / 2),
    ];
    queues.extend(disciplines.map(|it| two().classes(&classes).discipline(it)));
    for queue in queues {
        let (recording, observed) = (queue.recorded(400, SEED), queue.observed(200, SEED));
        let departures = departures(&recording, 0);
        let [numbers, arrivals, left] =
            ["number", "arrival", "departure"].map(|it| observed.column(it));
        assert_eq!((numbers.len(), recording.arrivals.len()), (200, 400));
        for (row, number) in numbers.into_iter().enumerate() {
            assert_eq!(recording.arrivals[number as usize].0, arrivals[row], "{queue}");
            assert_eq!(departures[&(number as u64)], left[row], "{queue}");
        }
    }
}

#[test]
fn the_recorded_waits_are_those_of_the_recursion() {
    let queue = Queue::mmc(2.7, 1.0, 3);
    let (recording, observed) = (queue.recorded(300, SEED), queue.observed(200, SEED));
    let starts = recording.moves.iter().filter(|it| matches!(it.change, Change::Starts { .. }));
    let waits: Vec<f64> =
        starts.map(|it| it.time - recording.arrivals[it.job.number as usize].0).collect();
    assert_eq!(waits[..200], observed.column("wait"));
}

#[test]
fn a_balancer_is_recorded_as_it_is_observed_and_gets_the_jobs_of_a_queue() {
    let shared = Queue::mmc(3.2, 1.0, 4).recorded(300, SEED);
    for policy in [LoadBalancingPolicy::Random, LoadBalancingPolicy::TWO_CHOICES] {
        let balancer = Balancer::memoryless(0.8, 4).policy(policy);
        let (recording, observed) = (balancer.recorded(300, SEED), balancer.observed(200, SEED));
        let [numbers, servers, left] =
            ["number", "server", "departure"].map(|it| observed.column(it));
        for row in 0..200 {
            let departures = departures(&recording, servers[row] as usize);
            assert_eq!(departures[&(numbers[row] as u64)], left[row]);
        }
        assert_eq!(recording.arrivals, shared.arrivals);
    }
}

#[test]
fn jobs_keep_their_numbers_on_their_way_through_a_network() {
    let stations = [Station::new("a", exponential(0.8), 1), Station::new("b", exponential(0.7), 1)];
    let recording = Network::tandem(1.0, &stations).recorded(200, SEED);
    // Without overtaking, a job starts when it has come and the one before it has left.
    for site in 0..2 {
        let left = departures(&recording, site);
        assert!(left.len() > 150);
        for it in recording.moves.iter().filter(|it| it.site == site) {
            let Change::Starts { work: Some(work), .. } = it.change else { continue };
            let number = it.job.number;
            let came = [
                recording.arrivals[number as usize].0,
                departures(&recording, 0).get(&number).copied().unwrap_or(0.0),
            ][site];
            let free = number.checked_sub(1).map_or(0.0, |before| left[&before]);
            assert_eq!(it.time, came.max(free));
            assert!(left.get(&number).is_none_or(|time| *time == it.time + work));
        }
    }

    let closed = Network::closed(&stations, 5, &[[0.0, 1.0], [1.0, 0.0]]).recorded(100, SEED);
    assert!((area(&closed, 0) + area(&closed, 1) - 5.0 * closed.end).abs() < 1e-6);
    assert_eq!(departures(&closed, 1).into_keys().collect::<Vec<_>>(), [0, 1, 2, 3, 4]);
}

#[test]
fn a_simulation_is_recorded_as_the_queue_that_it_describes() {
    let recording = Simulation::recorded(300, SEED, &|sim| {
        let server = sim.resource("server", 2).waiting_room(3);
        sim.arrivals("arrivals", Distribution::with_rate(2.0), async move || {
            server.try_serve(sim.exponential("services", 1.0)).await;
        });
    });
    let queue = Queue::mmc(2.0, 1.0, 2).capacity(5).recorded(300, SEED);
    assert!(recording.moves.iter().any(|it| it.change == Change::IsRejected));
    assert_eq!(departures(&recording, 0), departures(&queue, 0));
    assert_eq!(recording.sites[0].room, queue.sites[0].room);
}

#[test]
fn a_customer_may_hold_one_resource_and_give_up_at_another() {
    let recording = Simulation::recorded(10, SEED, &|sim| {
        let (thread, disk) = (sim.resource("thread", 1), sim.resource("disk", 1));
        sim.spawn(async move { disk.serve(3.0).await });
        sim.customer("requests", async move {
            let _held = thread.acquire().await;
            sim.spawn(async move { _ = sim.timeout(2.0, disk.serve(1.0)).await }).await;
        });
    });
    assert_eq!(recording.classes, ["requests", "other processes"]);
    let own = recording.moves.iter().filter(|it| it.job.class == 0 && it.change.gain() != 0);
    assert_eq!(
        own.map(|it| (it.time, it.site, it.job.number, it.change)).collect::<Vec<_>>(),
        [
            (0.0, 0, 0, Change::Joins),
            (0.0, 1, 0, Change::Joins),
            (2.0, 1, 0, Change::GivesUp),
            (2.0, 0, 0, Change::Finishes)
        ]
    );
    assert_eq!((recording.ending, recording.end), (Ending::Drained, 3.0));
}

#[test]
fn the_running_mean_approaches_the_formula() {
    let stations = [Station::new("a", exponential(0.8), 1), Station::new("b", exponential(1.0), 2)];
    let models: [&dyn Fn(u64) -> Recording; 4] = [
        &|seed| Queue::mm1(0.8, 1.0).recorded(100, seed),
        &|seed| Queue::mmc(2.0, 1.0, 2).patience(exponential(2.0)).recorded(100, seed),
        &|seed| Balancer::memoryless(0.8, 4).recorded(100, seed),
        &|seed| Network::tandem(1.0, &stations).recorded(100, seed),
    ];
    for model in models {
        let runs: Vec<Recording> = (0..5).map(model).collect();
        let count = &runs[0].counts[0];
        let formula = count.formula.unwrap();
        let means = |at: fn(usize) -> usize| -> Vec<f64> {
            let mean = |run: &Recording| {
                run.later[at(run.later.len())].means[count.sites.clone()].iter().sum()
            };
            runs.iter().map(mean).collect()
        };
        let (early, late) = (means(|_| 0), means(|all| all - 1));
        let error = |means: &[f64]| means.iter().map(|mean| (mean - formula).abs()).sum::<f64>();
        assert!(error(&late) < error(&early) / 5.0, "{early:?}, {late:?}");
        assert!(Estimate::of(&late).precise_error(formula) < 2.0, "{late:?}, {formula}");
        assert_eq!(runs[0].later.last().unwrap().arrivals, 1_000_000);

        // The later means go on from the recorded part of the run.
        let first = area(&runs[0], 0) / runs[0].end;
        assert!((runs[0].later[0].means[0] - first).abs() < 1e-9);
    }
}

#[test]
fn there_is_no_formula_where_theory_does_not_apply() {
    let rush = Arrivals::schedule(&[(0.5, 100.0), (1.5, 50.0), (0.5, 200.0)]);
    let rush = Queue::new(rush, exponential(1.0), 1).recorded(200, SEED);
    assert_eq!(rush.rushes, [(100.0, 150.0)]);
    let trace = Queue::new(Arrivals::trace(&[1.0, 2.0]), exponential(1.0), usize::MAX);
    let trace = trace.recorded(200, SEED);
    assert_eq!((trace.ending, trace.arrivals.len()), (Ending::Drained, 2));
    for run in [rush, trace, Queue::mm1(1.2, 1.0).recorded(200, SEED)] {
        assert_eq!((run.counts[0].formula, run.later.len()), (None, 0), "{}", run.name);
    }
    let two = Balancer::memoryless(0.8, 4).policy(LoadBalancingPolicy::TWO_CHOICES);
    assert_eq!(two.recorded(10, SEED).counts[0].formula, None);
}

#[test]
fn a_schedule_has_the_rate_of_each_period() {
    let day = Arrivals::schedule(&[(0.5, 6.0), (0.0, 1.0), (4.0, 3.0)]);
    let queue = Queue::new(day, Distribution::deterministic(0.0), 1);
    let rate_within = |from: f64, to: f64| {
        let rate = |seed| {
            let times = queue.observed(20_000, seed).column("arrival");
            let within = |time: &&f64| **time < 10_000.0 && (from..to).contains(&(*time % 10.0));
            times.iter().filter(within).count() as f64 / (1000.0 * (to - from))
        };
        Estimate::of(&(0..10).map(rate).collect::<Vec<_>>())
    };
    assert!(rate_within(0.0, 6.0).precise_error(0.5) < 2.0);
    assert_eq!(rate_within(6.0, 7.0).mean, 0.0);
    assert!(rate_within(7.0, 10.0).precise_error(4.0) < 2.0);
    assert!(queue.simulate(Trials::new(2, 100)).wait.mean == 0.0 && queue.theory().is_err());
}

#[test]
fn a_long_run_is_cut() {
    let recording = Queue::mm1(1.2, 1.0).recorded(usize::MAX, SEED);
    assert_eq!(recording.ending, Ending::Cut);
    assert!((MOST_MOVES - 2..=MOST_MOVES).contains(&recording.moves.len()));
}

#[test]
fn what_cannot_be_drawn_is_refused() {
    let without_resource = |sim: Simulation| {
        sim.arrivals("jobs", exponential(1.0), async move || sim.wait(1.0).await);
    };
    let crowd = || Network::closed(&[Station::new("a", exponential(1.0), 1)], 20_000, &[[1.0]]);
    let batch = || Queue::new(Arrivals::trace(&[1.0; 9]), exponential(1.0), 1);
    let cases: [(Box<dyn Fn()>, _); 8] = [
        (
            Box::new(|| drop(Queue::mm1(0.5, 1.0).recorded(0, 1))),
            "Queue::animate: the number of customers",
        ),
        (Box::new(|| drop(Balancer::memoryless(0.5, 101).recorded(9, 1))), "at most 100 queues"),
        (Box::new(|| drop(Balancer::memoryless(0.5, 2).hedge_after(1.0).recorded(9, 1))), "hedged"),
        (
            Box::new(move || drop(Simulation::recorded(9, 1, &without_resource))),
            "no process has used one",
        ),
        (Box::new(move || drop(crowd().recorded(9, 1))), "start with fewer jobs"),
        (Box::new(move || drop(batch().recorded(5, 1))), "ask for more customers"),
        (Box::new(|| drop(Arrivals::schedule(&[(0.0, 1.0)]))), "a rate above 0"),
        (Box::new(|| drop(Arrivals::schedule(&[(1.0, 0.0)]))), "duration of each period"),
    ];
    each_says(cases);
}
