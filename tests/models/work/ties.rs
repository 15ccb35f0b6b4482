//! Simultaneous events in queues, load balancers, networks and models written as processes.

use crate::precision::Precision;
use crate::units::{Model, check_same, check_units};
use pillars_core::process::{Simulation, Statistics};
use pillars_core::sim::{Distribution, Trials};
use pillars_work::{
    Arrivals, Backoff, Balancer, Discipline, Estimates, ForkJoin, Jitter, LoadBalancingPolicy,
    Network, Queue, Station,
};

const CUSTOMERS: usize = 400;

fn trials() -> Trials {
    Trials::new(2, CUSTOMERS).warmup(50)
}

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

fn measures(found: &Estimates, unit: f64) -> Vec<f64> {
    let shares = [
        found.lost,
        found.abandoned,
        found.attempts,
        found.probability_of_waiting,
        found.utilization,
    ];
    let times =
        [found.wait.mean / unit, found.time_in_system.mean / unit, found.throughput.mean * unit];
    shares.iter().map(|it| it.mean).chain(times).chain([found.number_in_system.mean]).collect()
}

#[test]
fn a_queue_does_not_depend_on_the_unit_of_time() {
    use Discipline::*;
    check_units(500, |model| {
        let servers = [1, 1, 2, 3, 20][model.count(5) - 1];
        let discipline =
            [Fifo, Fifo, Lifo, Siro, Sjf, Priority, Srpt, LifoPreemptive, PriorityPreemptive];
        let choice = model.count(9) - 1;
        let mut queue = Queue::new(model.arrivals(1_000), model.times(3 * servers), servers)
            .discipline(discipline[choice].clone());
        if matches!(discipline[choice], Priority | PriorityPreemptive) {
            queue =
                queue.classes(&[(1.0, model.times(2 * servers)), (2.0, model.times(3 * servers))]);
        }
        // Under overload, a preemptive discipline may never finish anybody.
        if model.coin() || choice >= 6 {
            queue = queue.capacity(servers + model.count(4) - 1);
        }
        if model.coin() && choice < 6 {
            queue = queue.patience(model.times(4));
        }
        if model.count(3) == 1 {
            queue = queue.retries(
                Backoff::exponential(model.time(2), model.unit * 8.0, 3).jitter(Jitter::None),
            );
        }
        if model.count(3) == 1 {
            queue = queue.breakdowns(model.times(30), model.times(3));
        }
        measures(&queue.simulate(trials()), model.unit)
    });
}

#[test]
fn shared_and_unlimited_servers_do_not_depend_on_the_unit_of_time() {
    check_units(100, |model| {
        let (arrivals, service, servers) = (model.arrivals(1_000), model.times(4), model.count(3));
        let unlimited = Queue::new(arrivals.clone(), service.clone(), usize::MAX);
        let shared = Queue::new(arrivals, service, servers).discipline(Discipline::Ps);
        let queues = [unlimited, shared.capacity(servers + model.count(2) - 1)];
        queues.iter().flat_map(|it| measures(&it.simulate(trials()), model.unit)).collect()
    });
}

#[test]
fn a_balancer_does_not_depend_on_the_unit_of_time() {
    use LoadBalancingPolicy::*;
    check_units(200, |model| {
        let (servers, decay) = ([2, 3, 20][model.count(3) - 1], model.time(20));
        let two = LoadBalancingPolicy::TWO_CHOICES;
        let policies = [
            Random,
            RoundRobin,
            LeastConnections,
            LeastWork,
            two,
            PeakEwma { decay },
            JoinIdleQueue,
        ];
        let choice = model.count(7) - 1;
        let speeds = Vec::from_iter((0..servers).map(|_| model.count(2) as f64));
        let balancer = Balancer::new(model.arrivals(1_000), model.times(3 * servers), servers)
            .policy(policies[choice].clone())
            .speeds(&speeds);
        let balancer = match model.count(4) {
            1 if choice < 6 => balancer.stale(model.time(5)),
            2 => balancer.hedge_after(model.time(4)),
            3 => balancer.hedge_after(model.time(4)).without_cancelling(),
            _ => balancer,
        };
        let found = balancer.simulate(trials());
        [measures(&found, model.unit), vec![found.share_of_server(0).mean]].concat()
    });
}

#[test]
fn networks_and_forks_do_not_depend_on_the_unit_of_time() {
    check_units(60, |model| {
        let stations =
            ["a", "b", "c"].map(|name| Station::new(name, model.times(5), model.count(2)));
        let routes = [[0.0, 0.5, 0.5], [0.5, 0.0, 0.5], [1.0, 0.0, 0.0]];
        let rate = 0.15 / model.unit;
        let networks =
            [Network::closed(&stations, model.count(6), &routes), Network::tandem(rate, &stations)];
        let mut found =
            vec![ForkJoin::new(rate, model.times(5), 3).simulate(trials()).mean / model.unit];
        for flow in networks.map(|it| it.simulate(trials())) {
            found.push(flow.time_in_system.mean / model.unit);
            found.extend(flow.number.iter().map(|it| it.mean));
        }
        found
    });
}

#[test]
fn a_simulation_does_not_depend_on_the_unit_of_time() {
    check_units(150, |model| {
        let (arrivals, work, unit) = (model.arrivals(1_000), model.times(4), model.unit);
        let (servers, room) =
            ([model.count(2), model.count(3)], [model.count(3) - 1, model.count(2) - 1]);
        let (patience, limit, period) =
            (model.time(3), model.time(8), model.time(30)..30.0 * unit + model.time(500));
        let (think, is_timed) = (model.time(7), model.coin());
        let found = Simulation::run(trials(), |sim| {
            if is_timed {
                sim.observe(period.start..period.end + 20.0 * unit);
            }
            let front = sim.resource("front", servers[0]).waiting_room(room[0]);
            let back = sim.resource("back", servers[1]).waiting_room(room[1]);
            let work = work.clone();
            sim.arrivals_by("jobs", arrivals.clone(), async move || {
                let (first, second) = (sim.sample("first", &work), sim.sample("second", &work));
                let visit = async move {
                    let Some(_held) = front.try_acquire().patience(patience).await else {
                        return false;
                    };
                    sim.wait(first).await;
                    back.try_serve(second).priority(second).await
                };
                sim.record("served", sim.timeout(limit, visit).await == Some(true));
            });
            sim.spawn(async move {
                loop {
                    sim.wait(think).await;
                    back.try_serve(unit).await;
                }
            });
        });
        let at = |name| {
            [found.rejected(name), found.abandoned(name), found.utilization(name)].map(|it| it.mean)
        };
        let all = [
            found.mean("served").mean,
            found.time_in_system("jobs").mean / unit,
            found.wait("back").mean / unit,
        ];
        [at("front"), at("back"), all].concat()
    });
}

/// A queue with its trace, as a `Simulation`. The ways to hold a server must not matter.
fn as_processes(model: &mut Model, way: usize) -> (Estimates, Statistics) {
    let (trace, service, servers) = (model.trace(CUSTOMERS), model.times(5), model.count(3));
    let (room, patience) = (model.count(4) - 1, model.time(6));
    let (is_shortest_first, trials) = (model.coin(), Trials::new(2, CUSTOMERS).warmup(0));
    let queue = Queue::new(trace.clone(), service.clone(), servers)
        .classes(&[(1.0, service.clone())])
        .capacity(servers + room)
        .patience(fixed(patience))
        .discipline(if is_shortest_first { Discipline::Sjf } else { Discipline::Fifo });

    let own = Simulation::run(trials, |sim| {
        sim.observe(0.0..f64::INFINITY);
        let (desk, service) = (sim.resource("desk", servers).waiting_room(room), service.clone());
        sim.arrivals_by("jobs", trace.clone(), async move || {
            let work = sim.sample("services", &service);
            let priority = if is_shortest_first { work } else { 0.0 };
            if way == 0 {
                desk.try_serve(work).priority(priority).patience(patience).await;
            } else if let Some(_held) =
                desk.try_acquire().priority(priority).patience(patience).await
            {
                sim.wait(work).await;
            }
        });
    });
    (queue.simulate(trials), own)
}

#[test]
fn a_queue_and_a_simulation_agree_on_the_same_model() {
    for (seed, unit) in (0..200).zip([1.0, 0.1, 1_000.0].into_iter().cycle()) {
        for way in 0..2 {
            let (queue, own) = as_processes(&mut Model::new(seed, unit), way);
            let expected = [queue.lost, queue.abandoned, queue.wait_of_class(0)];
            let found = [own.rejected("desk"), own.abandoned("desk"), own.wait("desk")];
            check_same(
                &expected.map(|it| it.mean),
                &found.map(|it| it.mean),
                &format!("model {seed}, way {way}"),
            );
        }
    }
}

/// With gaps and services of 1, 2 or 3 units and no waiting room, 10/37 of the customers are lost if departures come
/// first, and 45 % if arrivals do.
#[test]
fn a_loss_system_with_discrete_times_has_its_exact_loss() {
    let (times, trials) = (Distribution::empirical(&[0.1, 0.2, 0.3]), Trials::new(10, 10_000));
    let queue = Queue::new(times.clone(), times.clone(), 1).capacity(1);
    assert!(queue.simulate(trials).lost.precise_error(10.0 / 37.0) < 2.0);

    // The customers come from a loop of the model's own, and release the server themselves.
    let own = Simulation::run(trials, |sim| {
        let (desk, times) = (sim.resource("desk", 1).waiting_room(0), times.clone());
        sim.spawn(async move {
            loop {
                sim.wait(sim.sample("gaps", &times)).await;
                let work = sim.sample("work", &times);
                sim.customer("jobs", async move {
                    if let Some(_held) = desk.try_acquire().await {
                        sim.wait(work).await;
                    }
                });
            }
        });
    });
    assert!(own.rejected("desk").precise_error(10.0 / 37.0) < 2.0);
}

#[test]
fn servers_that_just_keep_up_lose_and_delay_nobody_however_long_the_run() {
    for (gap, work, servers) in [(0.1, 0.3, 3), (0.1, 0.7, 7), (1.0, 1.0, 1), (0.07, 2.1, 30)] {
        let (queue, trials) =
            (Queue::new(fixed(gap), fixed(work), servers), Trials::new(2, 400_000));
        let balancer =
            Balancer::new(fixed(gap), fixed(work), servers).policy(LoadBalancingPolicy::RoundRobin);
        let plain = queue.simulate(trials);
        assert_eq!(plain.doubts(), [], "{gap}");
        let never = [
            plain.probability_of_waiting,
            plain.wait_exceeds(gap),
            balancer.simulate(trials).probability_of_waiting,
            queue.clone().patience(fixed(0.0)).simulate(trials).abandoned,
            queue.capacity(servers).simulate(trials).lost,
        ];
        // Nothing is random, so the bound on what no run has seen is small.
        assert!(never.iter().all(|it| it.mean == 0.0 && it.half_width < 2e-5), "{gap}: {never:?}");
    }
}

#[test]
fn a_wait_that_equals_the_threshold_does_not_exceed_it() {
    for unit in [1.0, 0.1, 1_000.0] {
        // Four customers arrive together, and wait 0, 1, 2 and 3 units.
        let times = Vec::from_iter((0..4_000).map(|it| f64::from(it / 4 * 5) * unit));
        let found = Queue::new(Arrivals::trace(&times), fixed(unit), 1)
            .simulate(Trials::new(2, 4_000).warmup(0));
        let shares = [0.5, 1.0, 2.0, 2.999, 3.0].map(|it| found.wait_exceeds(it * unit).mean);
        assert_eq!(shares, [0.75, 0.5, 0.25, 0.25, 0.0], "{unit}");
    }
}

#[test]
fn many_short_waits_end_in_time_for_a_limit_of_their_sum() {
    for (steps, step, limit) in [(3, 0.1, 0.3), (1_000, 0.001, 1.0), (7, 1.0 / 7.0, 1.0)] {
        let found = Simulation::run(Trials::new(2, 300), |sim| {
            sim.arrivals("jobs", Distribution::with_rate(1.0), async move || {
                let work = async || {
                    for _ in 0..steps {
                        sim.wait(step).await;
                    }
                };
                sim.record("in time", sim.timeout(limit, work()).await.is_some());
                sim.record("too slow", sim.timeout(limit * (1.0 - 1e-9), work()).await.is_none());
            });
        });
        assert_eq!((found.mean("in time").mean, found.mean("too slow").mean), (1.0, 1.0), "{step}");
    }
}

#[test]
fn a_loop_that_watches_the_clock_takes_the_same_rounds_in_tenths() {
    let found = Simulation::run(Trials::runs(2), |sim| {
        sim.spawn(async move {
            let mut rounds = 0;
            while sim.now() < 1.0 {
                sim.wait(0.1).await;
                rounds += 1;
            }
            sim.record("rounds", rounds);
        });
    });
    assert_eq!(found.mean("rounds").mean, 10.0);
}
