//! Parallel work against its laws, published results, and second methods.

use crate::columns::Named as _;
use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_core::columns::Columns;
use pillars_core::sim::{Distribution, Estimate, Rng, Trials};
use pillars_work::{
    Backoff, Fanout, MapReduce, RetryStorm, Scalability, Serverless, amdahl, gustafson,
};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

/// Dean and Barroso: if one leaf in a hundred is slow, 63 of 100 requests to a hundred are.
#[test]
fn a_tail_of_one_per_cent_is_most_requests_at_scale() {
    let leaf = Distribution::hyperexponential(&[(0.99, 0.001), (0.01, 1e6)]);
    let slow = Fanout::new(leaf, 100).exceeds(1.0);
    assert!((slow - 0.634).abs() < 0.001, "{slow}");
    // Measured times come again and again: longer than 10 is none of those that took 10.
    for unit in [1.0, 0.01] {
        let times: Vec<f64> = (0..100).map(|k| if k == 0 { 1000.0 } else { 10.0 } * unit).collect();
        let fan = Fanout::new(Distribution::empirical(&times), 100);
        let (theory, run) =
            (fan.exceeds(10.0 * unit), fan.simulate(Trials::new(20, 2_000).seed(3)));
        let measured = run.exceeds(10.0 * unit);
        assert!(
            (theory - 0.634).abs() < 0.001 && measured.precise_error(theory) < 2.5,
            "{measured}"
        );
        assert_eq!(run.exceeds(9.9 * unit).mean, 1.0);
    }
}

#[test]
fn fan_out_and_hedges_are_those_of_the_formula() {
    let leaf = || Distribution::lognormal(10.0, 4.0);
    let trials = Trials::new(20, 20_000).seed(1917);
    for fan in [
        Fanout::new(leaf(), 1),
        Fanout::new(leaf(), 50),
        Fanout::new(leaf(), 50).hedge_after(30.0),
        Fanout::new(leaf(), 1).hedge_after(10.0),
    ] {
        let run = fan.simulate(trials);
        for p in [0.5, 0.95, 0.99] {
            let gap = run.quantile(p).precise_error(fan.quantile(p));
            assert!(gap < 2.5, "{fan:?} at {p}: {} and {}", run.quantile(p), fan.quantile(p));
            assert!((fan.exceeds(fan.quantile(p)) - (1.0 - p)).abs() < 1e-9);
        }
        assert!(run.asked.precise_error(fan.asked()) < 2.5, "{} and {}", run.asked, fan.asked());
    }
    // A few per cent more questions, and a tail of half the length.
    let hedged = Fanout::new(leaf(), 50).hedge_after(leaf().quantile(0.95));
    assert!(near(hedged.asked(), 1.05, 1e-9));
    assert!(hedged.quantile(0.99) < 0.5 * Fanout::new(leaf(), 50).quantile(0.99));
}

#[test]
fn laws_of_scaling_by_hand() {
    assert!(near(amdahl(0.05, 20.0), 10.256, 1e-4) && near(amdahl(0.05, 1e9), 20.0, 1e-6));
    assert!(near(gustafson(0.05, 20.0), 19.05, 1e-12));
    let law = Scalability::new(995.65, 0.02671, 0.000769);
    // Gunther's own example: the greatest throughput at about 35.6 users.
    assert!(near(law.peak(), 35.58, 1e-3), "{}", law.peak());
    let without = Scalability::new(1.0, 0.05, 0.0);
    assert!((1..=64).all(|n| near(
        without.speedup(f64::from(n)),
        amdahl(0.05, f64::from(n)),
        1e-12
    )));
    // At the ends of what is allowed: numbers, and no NaN.
    assert_eq!((without.peak(), Scalability::new(1.0, 1.0, 0.0).peak()), (f64::INFINITY, 0.0));
    assert_eq!(Scalability { gamma: 1.0, sigma: 0.05, kappa: -1e-4 }.peak(), f64::INFINITY);
    assert_eq!(Scalability { gamma: 1.0, sigma: 1.2, kappa: 1e-4 }.peak(), 0.0);
    assert_eq!([0.05, 1.0].map(|s| gustafson(s, f64::INFINITY)), [f64::INFINITY, 1.0]);
    let best = law.throughput(law.peak());
    assert!(law.throughput(law.peak() * 1.1) < best && law.throughput(law.peak() / 1.1) < best);
}

#[test]
fn a_fit_finds_the_coefficients_and_its_intervals_cover_them() {
    let law = Scalability::new(1000.0, 0.03, 0.0005);
    let sizes = [1.0, 2.0, 4.0, 8.0, 12.0, 16.0, 24.0, 32.0, 48.0, 64.0];
    let exact: Vec<(f64, f64)> = sizes.iter().map(|n| (*n, law.throughput(*n))).collect();
    // Errors that grow with the throughput, and errors that do not.
    type Way = (fn(&[(f64, f64)]) -> Scalability<Estimate>, fn(f64) -> f64);
    let ways: [Way; 2] = [(Scalability::fit, |x| 0.03 * x), (Scalability::fit_ordinary, |_| 200.0)];
    for (fit, error) in ways {
        let found = fit(&exact);
        for (found, truth) in [(found.gamma, 1000.0), (found.sigma, 0.03), (found.kappa, 0.0005)] {
            assert!(near(found.mean, truth, 1e-6), "{found} and {truth}");
        }
        let mut covered = [0; 3];
        for seed in 0..200 {
            let mut noise = Rng::new(seed, 0, "noise");
            let measured: Vec<(f64, f64)> =
                exact.iter().map(|(n, x)| (*n, x + error(*x) * noise.normal())).collect();
            let found = fit(&measured);
            let truths = [(found.gamma, 1000.0), (found.sigma, 0.03), (found.kappa, 0.0005)];
            for (count, (found, truth)) in covered.iter_mut().zip(truths) {
                *count += u32::from(found.covers(truth));
            }
        }
        assert!(covered.iter().all(|count| (178..=200).contains(count)), "{covered:?}");
    }
}

/// The SPEC SDM benchmark of 1991, as R's package `usl` has it with what it finds.
#[test]
fn an_ordinary_fit_is_that_of_textbooks() {
    let loads = [1.0, 18.0, 36.0, 72.0, 108.0, 144.0, 216.0];
    let throughputs = [64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2];
    let measured: Vec<(f64, f64)> = loads.into_iter().zip(throughputs).collect();
    let fit = Scalability::fit_ordinary(&measured);
    println!("{fit}");
    assert!(near(fit.sigma.mean, 0.0277, 0.01) && near(fit.kappa.mean, 0.000104, 0.01), "{fit}");
}

#[test]
fn jobs_end_with_their_last_task() {
    let trials = Trials::new(20, 200).seed(4);
    // One task each: the greatest of n exponentials.
    let job = MapReduce::new(50, Distribution::exponential(2.0), 50);
    let run = job.simulate(trials);
    assert!(run.makespan.precise_error(MapReduce::last_of(50, 2.0)) < 2.0, "{}", run.makespan);
    assert!(run.work.precise_error(100.0) < 2.0 && run.backups.mean == 0.0);
    // Constant tasks: as many rounds as it takes.
    let rounds = MapReduce::new(101, Distribution::deterministic(3.0), 50).simulate(trials);
    assert_eq!((rounds.makespan.mean, rounds.work.mean), (9.0, 303.0));
}

/// OSDI 2004: without backup tasks the sort of 10^10 records took 44 % longer, 1283 s and not
/// 891. Here the direction and the order of size, with one machine in a hundred five times slower.
#[test]
fn backup_tasks_save_a_job_from_its_stragglers() {
    let trials = Trials::new(10, 20).seed(9);
    let job = MapReduce::new(4000, Distribution::lognormal(1.0, 0.1), 400).stragglers(0.01, 5.0);
    let (without, with) = (job.simulate(trials), job.clone().backups(true).simulate(trials));
    let ratio = without.makespan.mean / with.makespan.mean;
    assert!((1.2..1.8).contains(&ratio), "{ratio}");
    assert!(with.work.mean < 1.05 * without.work.mean, "{} and {}", with.work, without.work);
    // The healthy control: nobody is slow, and there is little to save.
    let healthy = MapReduce::new(4000, Distribution::lognormal(1.0, 0.1), 400);
    let (without, with) =
        (healthy.simulate(trials), healthy.clone().backups(true).simulate(trials));
    assert!(near(without.makespan.mean, with.makespan.mean, 0.1));
}

#[test]
fn functions_start_cold_when_nobody_came_for_a_while() {
    let trials = Trials::new(20, 20_000).seed(2);
    let of = |rate, service, keep| {
        let (service, start) =
            (Distribution::exponential(service), Distribution::deterministic(1.0));
        Serverless::new(rate, service, start, keep)
    };
    for keep in [1.0, 3.0, 8.0] {
        // Its own start is part of the time that it is busy: it must be short beside the rest.
        let start = Distribution::deterministic(1e-9);
        let rare = Serverless::new(0.5, Distribution::exponential(1e-6), start, keep);
        let run = rare.simulate(trials);
        assert!(run.cold.precise_error(rare.cold_when_rare()) < 2.0, "{keep}: {}", run.cold);
    }
    let (short, long) = (of(20.0, 0.5, 1.0).simulate(trials), of(20.0, 0.5, 60.0).simulate(trials));
    assert!(long.cold.mean < short.cold.mean && long.instances.mean > short.instances.mean);
    // Whoever is not cold is served at once: nobody waits for anybody.
    assert!(near(long.latency.mean, 0.5 + long.cold.mean, 0.02), "{}", long.latency);
}

/// If the instance that became idle last is reused, and instances start at once, their number is the greatest number
/// of concurrent requests within the last keep-alive period. Here that is sampled from the chain of M/M/∞.
#[test]
fn a_function_keeps_as_many_instances_as_it_has_recently_needed() {
    let (rate, keep) = (10.0, 2.0);
    let peak = |replication| {
        let mut random = pillars_core::sim::Rng::new(1, replication, "chain");
        let (mut now, mut busy, mut most) = (0.0, 0.0, 0.0f64);
        // The first 20 units of time are the warm-up.
        while now < 20.0 + keep {
            now += random.exponential() / (rate + busy);
            most = if now > 20.0 { most.max(busy) } else { most };
            busy += if random.uniform() * (rate + busy) < rate { 1.0 } else { -1.0 };
        }
        most
    };
    let peaks = (0..10_000).map(peak).sum::<f64>() / 10_000.0;
    let (service, start) = (Distribution::exponential(1.0), Distribution::deterministic(1e-9));
    let run = Serverless::new(rate, service, start, keep).simulate(Trials::new(20, 20_000));
    assert!(near(run.instances.mean, peaks, 0.01), "{} and {peaks}", run.instances);
}

/// The same load, two lives: before and after a spike.
#[test]
fn a_retry_storm_outlives_its_cause() {
    let system = RetryStorm::new(0.7, 1.0, 25.0, 3);
    let equilibria = system.equilibria();
    assert_eq!(equilibria.len(), 3, "{equilibria:?}");
    for attempts in &equilibria {
        assert!(near(system.caused(*attempts), *attempts, 1e-6));
    }
    assert!(equilibria[0] < 0.75 && equilibria[2] > 1.0);
    // However many retries there are: the first two solve a (1 - e^(-25 (1 - a))) = 0.7, and in the
    // last all attempts fail.
    for retries in [1_000_000, u32::MAX] {
        let found = RetryStorm::new(0.7, 1.0, 25.0, retries).equilibria();
        let all = [0.700_391, 0.946_140, 0.7 * (f64::from(retries) + 1.0)];
        let fits = found.iter().zip(all).all(|(found, truth)| near(*found, truth, 1e-5));
        assert!(found.len() == 3 && fits, "{found:?} and {all:?}");
    }
    let spiked = system.clone().spike(500.0..600.0, 3.0);
    let (calm, stormy) =
        (system.observed(2000.0, 100.0, 20, 1), spiked.observed(2000.0, 100.0, 20, 1));
    let at_the_end = |table: &Columns| *table.column("answered").last().unwrap();
    assert!(at_the_end(&calm) > 0.6, "{}", at_the_end(&calm));
    assert!(at_the_end(&stormy) < 0.3, "{}", at_the_end(&stormy));
    // The healthy control: without retries the same spike is forgotten.
    let patient = RetryStorm::new(0.7, 1.0, 25.0, 0);
    assert_eq!(patient.equilibria().len(), 1);
    let forgotten = patient.spike(500.0..600.0, 3.0).observed(2000.0, 100.0, 20, 1);
    assert!(at_the_end(&forgotten) > 0.6, "{}", at_the_end(&forgotten));
}

/// The chance that the first of two lines takes longer is the square of one's: tied requests have
/// the latency of the shorter wait, by the formula and by simulation, and ask nobody twice.
#[test]
fn tied_requests_wait_in_the_shorter_line() {
    let (wait, service) = (|| Distribution::exponential(8.0), || Distribution::exponential(2.0));
    let trials = Trials::new(20, 20_000).seed(3);
    let queued = |leaves| Fanout::new(service(), leaves).queued(wait());
    for fan in
        [queued(1), queued(20), queued(1).tied(), queued(20).tied(), queued(5).hedge_after(9.0)]
    {
        let run = fan.simulate(trials);
        for p in [0.5, 0.9, 0.99] {
            let gap = run.quantile(p).precise_error(fan.quantile(p));
            assert!(gap < 2.5, "{fan:?} at {p}: {} and {}", run.quantile(p), fan.quantile(p));
        }
        assert!(run.asked.precise_error(fan.asked()) < 2.5, "{} and {}", run.asked, fan.asked());
    }
    // By hand: exponential waits of mean 8, and 4 for the shorter of two, before a service of 2.
    for (fan, mean) in [(queued(1), 8.0), (queued(1).tied(), 4.0)] {
        let by_hand = |t: f64| (mean * (-t / mean).exp() - 2.0 * (-t / 2.0).exp()) / (mean - 2.0);
        for t in [0.5, 3.0, 20.0, 60.0] {
            assert!(
                (fan.exceeds(t) - by_hand(t)).abs() < 1e-9,
                "{t}: {} and {}",
                fan.exceeds(t),
                by_hand(t)
            );
        }
        assert_eq!(fan.asked(), 1.0);
    }
    // A service that is always the same, or one of two, begins when the wait ends.
    for (service, times) in [
        (Distribution::deterministic(2.0), [2.0, 2.0]),
        (Distribution::empirical(&[1.0, 3.0]), [1.0, 3.0]),
    ] {
        let fan = Fanout::new(service, 1).queued(wait());
        for (fan, mean) in [(fan.clone(), 8.0), (fan.tied(), 4.0)] {
            for t in [0.5f64, 3.5, 20.0, 60.0] {
                let later = times.map(|time: f64| (-(t - time).max(0.0) / mean).exp());
                let by_hand = (later[0] + later[1]) / 2.0;
                assert!((fan.exceeds(t) - by_hand).abs() < 1e-9, "{fan:?} at {t}: {by_hand}");
            }
        }
    }
    // One that is nearly always the same: the mean of e^(-(60 - time) / 8) over its times.
    let steady = Fanout::new(Distribution::uniform(9.9, 10.1), 1).queued(wait());
    let by_hand = 8.0 / 0.2 * ((-49.9f64 / 8.0).exp() - (-50.1f64 / 8.0).exp());
    assert!(near(steady.exceeds(60.0), by_hand, 1e-9), "{} and {by_hand}", steady.exceeds(60.0));
}

/// Without a budget the storm outlives its cause; with one it ends, and asking later does not end
/// it.
#[test]
fn a_budget_for_retries_ends_a_storm_and_backoff_does_not() {
    let storm = RetryStorm::new(0.7, 1.0, 25.0, 3).queue_capacity(200).spike(500.0..600.0, 3.0);
    let end = |storm: &RetryStorm| {
        let table = storm.observed(3000.0, 100.0, 20, 1);
        let [attempts, answered] = ["attempts", "answered"].map(|name| table.column(name));
        (*attempts.last().unwrap(), *answered.last().unwrap())
    };
    let (without, with) = (end(&storm), end(&storm.clone().budget(0.1)));
    let later = end(&storm.clone().backoff(Backoff::exponential(20.0, 400.0, 3)));
    println!("{without:?} {with:?} {later:?}");
    assert!(without.1 < 0.1 && without.0 > 2.0, "{without:?}");
    assert!(with.1 > 0.65 && with.0 < 0.75, "{with:?}");
    assert!(later.1 < 0.1 && later.0 > 2.0, "{later:?}");
    // The same by the mean field: of three roots the good one is left.
    assert_eq!(storm.equilibria().len(), 3);
    let roots = storm.clone().budget(0.1).equilibria();
    assert!(roots.len() == 1 && roots[0] < 0.75, "{roots:?}");
    // A budget of more than all retries is none.
    let (all, enough) = (storm.observed(1000.0, 100.0, 4, 1), storm.clone().budget(1e6));
    assert_eq!(enough.observed(1000.0, 100.0, 4, 1), all);
}

/// One task on one machine that fails: it is begun anew until a machine lasts for all of it, and
/// that takes (e^(D / F) - 1) (F + R) for a task of length D, mean times F to fail and R to return.
#[test]
fn a_task_is_begun_anew_until_a_machine_lasts() {
    let trials = Trials::new(20, 2_000).seed(6);
    let exponential = Distribution::exponential;
    for (length, fails, away) in [(1.0f64, 2.0, 0.5), (3.0, 2.0, 1.0)] {
        let job = MapReduce::new(1, Distribution::deterministic(length), 1)
            .failures(exponential(fails), exponential(away));
        let run = job.simulate(trials);
        let losses = (length / fails).exp() - 1.0;
        assert!(run.makespan.precise_error(losses * (fails + away)) < 2.0, "{}", run.makespan);
        assert!(run.lost.precise_error(losses) < 2.0, "{}", run.lost);
        assert!(run.work.precise_error(losses * fails) < 2.0, "{}", run.work);
    }
    // One more machine makes it no later: whoever has lost its backup gets another.
    let on = |machines| {
        let job = MapReduce::new(1, exponential(1.0), machines).backups(true);
        job.failures(exponential(1.0), exponential(0.2)).simulate(trials).makespan
    };
    assert!(on(3).high() < on(2).low(), "{} and {}", on(3), on(2));
    // Failures cost a job of many tasks time and work, and backups help.
    let job = |backups| MapReduce::new(400, Distribution::lognormal(1.0, 0.1), 40).backups(backups);
    let failing = |backups| job(backups).failures(exponential(20.0), exponential(2.0));
    let trials = Trials::new(10, 20).seed(9);
    let (calm, worse) = (job(true).simulate(trials), failing(true).simulate(trials));
    assert!(calm.lost.mean == 0.0 && worse.lost.mean > 5.0, "{}", worse.lost);
    assert!(worse.makespan.low() > calm.makespan.high() && worse.work.mean > calm.work.mean);
    assert!(worse.makespan.mean < failing(false).simulate(trials).makespan.mean);
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let unit = || Distribution::exponential(1.0);
    let cases: [Case; _] = [
        (Box::new(move || drop(Fanout::new(unit(), 0))), "at least 1 leaf"),
        (
            Box::new(move || drop(Fanout::new(unit(), 1).hedge_after(-1.0))),
            "the delay must be a number of at least 0",
        ),
        (Box::new(|| _ = amdahl(1.5, 2.0)), "between 0 and 1, but it is 1.5"),
        (Box::new(|| _ = Scalability::fit(&[(1.0, 1.0); 3])), "at least 4 measurements"),
        (Box::new(|| _ = Scalability::fit(&[(2.0, 1.0); 5])), "3 different numbers"),
        (Box::new(move || drop(MapReduce::new(0, unit(), 1))), "at least 1 task and 1 machine"),
        (
            Box::new(move || drop(MapReduce::new(1, unit(), 1).stragglers(0.1, 0.5))),
            "at least 1 times as long",
        ),
        (
            Box::new(|| _ = RetryStorm::new(1.0, 1.0, 0.0, 1)),
            "the timeout must be a positive number",
        ),
        (Box::new(move || drop(Fanout::new(unit(), 1).tied())), "in the queues of two replicas"),
        (
            Box::new(|| _ = RetryStorm::new(1.0, 1.0, 1.0, 1).budget(-0.1)),
            "a number of at least 0, but it is -0.1",
        ),
        (
            Box::new(|| {
                let short = Distribution::deterministic(1.0);
                let job = MapReduce::new(1, Distribution::deterministic(2.0), 1);
                _ = job.failures(short.clone(), short).simulate(Trials::new(2, 1));
            }),
            "let machines work for longer than a task takes",
        ),
    ];
    each_says(cases);
}

/// With two stable states the answer depends on the past; with one it does not.
#[test]
fn a_storm_remembers_and_a_calm_queue_does_not() {
    let loads = [0.1, 0.2, 0.3, 0.5, 0.7, 0.8, 1.1];
    let of = |retries| {
        let storm = RetryStorm::new(0.7, 1.0, 25.0, retries).queue_capacity(200);
        let table = storm.hysteresis_columns(&loads, 4_000.0, 6, 3);
        (table.column("up"), table.column("down"))
    };
    let (up, down) = of(0);
    assert!(up.iter().zip(&down).all(|(a, b)| (a - b).abs() < 0.03), "{up:?} {down:?}");
    let (up, down) = of(3);
    println!("{up:?} {down:?}");
    // Up to 0.7 hardly anything fails on the way up; on the way down nearly all does, until the
    // attempts of everybody, four times the requests, are fewer than the server can serve.
    assert!(up[..5].iter().all(|answered| *answered > 0.95), "{up:?}");
    assert!(down[2..].iter().all(|answered| *answered < 0.2), "{down:?}");
    assert!(down[..2].iter().all(|answered| *answered > 0.95), "{down:?}");
}
