//! Queues fitted to logs and load tests of systems whose parameters are known.

use pillars_core::sim::{Distribution, Rng};
use pillars_work::{Arrivals, Finding, Queue};

const SYSTEMS: u64 = 200;
const REQUESTS: usize = 2000;

/// A log of requests: when they came, and how long each took.
fn log(system: u64, between: &Distribution, service: &Distribution) -> (Vec<f64>, Vec<f64>) {
    let mut chance = Rng::new(system, 0, "log");
    let mut now = 0.0;
    let requests = (0..REQUESTS).map(|_| {
        now += between.sample(&mut chance);
        (now, service.sample(&mut chance))
    });
    requests.unzip()
}

/// Of 200 systems without anything unusual at most 5 % are suspected, and the intervals cover the truth as often as they say.
#[tier::full(library)]
fn intervals_are_honest_and_a_usual_log_is_not_suspected() {
    for (letters, between, service) in [
        ("M/M/2", Distribution::exponential(0.1), Distribution::exponential(0.15)),
        ("M/G/2", Distribution::exponential(0.1), Distribution::lognormal(0.15, 2.0)),
        ("G/G/2", Distribution::erlang(3, 0.1), Distribution::uniform(0.05, 0.25)),
    ] {
        let (mut rate, mut mean, mut suspected, mut named) = (0, 0, 0, 0);
        for system in 0..SYSTEMS {
            let (came, took) = log(system, &between, &service);
            let fitted = Queue::fit_log(&came, &took, 2);
            rate += u32::from(fitted.arrival_rate.covers(1.0 / between.mean()));
            mean += u32::from(fitted.service.covers(service.mean()));
            suspected += u32::from(!fitted.findings.is_empty());
            named += u32::from(fitted.name == letters);
        }
        println!(
            "{letters}: rate {rate}, service {mean}, suspected {suspected}, named {named} of {SYSTEMS}"
        );
        // 95 % of 200, give or take three standard deviations.
        assert!(
            (181..=199).contains(&rate) && (181..=199).contains(&mean),
            "{letters}: {rate}, {mean}"
        );
        assert!(suspected <= 10, "{letters}: {suspected} of {SYSTEMS} are suspected");
        assert!(named >= 190, "{letters}: {named} of {SYSTEMS} are recognised");
    }
}

/// Of 200 systems each that break an assumption at least 90 % are told of, by the right name.
#[tier::full(library)]
fn a_log_that_no_queue_explains_says_why() {
    let usual =
        |system| log(system, &Distribution::exponential(0.1), &Distribution::exponential(0.05));
    type Log = (Vec<f64>, Vec<f64>);
    type Change = (&'static str, fn(&Finding) -> bool, fn(Log, &mut Rng) -> Log);
    let changes: [Change; 6] = [
        (
            "a trend",
            |it| matches!(it, Finding::Trend { rises: true }),
            |(came, took), _| {
                // Twice as many requests at the end.
                (came.iter().map(|time| (1.0 + 0.03 * time).ln()).collect(), took)
            },
        ),
        (
            "bursts",
            |it| matches!(it, Finding::Bursts),
            |(_, took), chance| {
                let (mut now, mut fast) = (0.0, false);
                let came = took.iter().map(|_| {
                    fast ^= chance.uniform() < 0.02;
                    now += chance.exponential() * if fast { 0.03 } else { 0.2 };
                    now
                });
                (came.collect(), took)
            },
        ),
        (
            "retries",
            |it| matches!(it, Finding::Bursts),
            |(came, took), chance| {
                // Every tenth request is sent up to five times more, a moment later each.
                let mut all: Vec<f64> = came.clone();
                for time in &came {
                    if chance.uniform() < 0.1 {
                        all.extend((1..=5).map(|again| time + 0.005 * f64::from(again)));
                    }
                }
                all.sort_by(f64::total_cmp);
                all.truncate(took.len());
                (all, took)
            },
        ),
        (
            "slower services",
            |it| matches!(it, Finding::ServiceTrend { rises: true }),
            |(came, took), _| {
                let grown = took
                    .iter()
                    .enumerate()
                    .map(|(at, it)| it * (1.0 + at as f64 / REQUESTS as f64));
                (came, grown.collect())
            },
        ),
        (
            "a shared part",
            |it| matches!(it, Finding::ServiceDependsOnLoad { rises: true }),
            |(came, took), _| {
                let recent = |at: usize| {
                    came.iter().take(at).rev().take_while(|it| came[at] - **it < 1.0).count()
                };
                let longer =
                    took.iter().enumerate().map(|(at, it)| it * (1.0 + recent(at) as f64 / 10.0));
                let longer = longer.collect();
                (came, longer)
            },
        ),
        (
            "two kinds",
            |it| matches!(it, Finding::TwoKinds { .. }),
            |(came, took), chance| {
                let kinds = took.iter().map(|_| {
                    let long = if chance.uniform() < 0.2 { 1.0 } else { 0.01 };
                    long * (0.3 * chance.normal()).exp()
                });
                (came, kinds.collect())
            },
        ),
    ];
    for (what, is_it, change) in changes {
        let told = (0..SYSTEMS).filter(|system| {
            let (came, took) = change(usual(*system), &mut Rng::new(*system, 1, "change"));
            Queue::fit_log(&came, &took, 2).findings.iter().any(is_it)
        });
        let told = told.count();
        println!("{what}: {told} of {SYSTEMS}");
        assert!(told >= 180, "{what}: told in {told} of {SYSTEMS}");
    }
}

/// Logs as services write them: a line when a request ends, with the second in which it came.
#[test]
fn a_log_may_be_rounded_and_in_the_order_of_the_ends() {
    let mut right = 0;
    for system in 0..SYSTEMS {
        let (came, took) =
            log(system, &Distribution::exponential(0.7), &Distribution::exponential(1.0));
        let mut lines: Vec<(f64, f64)> = came.into_iter().zip(took).collect();
        lines.sort_by(|a, b| (a.0 + a.1).total_cmp(&(b.0 + b.1)));
        let (came, took): (Vec<f64>, Vec<f64>) =
            lines.iter().map(|(came, took)| (1.77e9 + came.floor(), *took)).unzip();
        let fitted = Queue::fit_log(&came, &took, 2);
        right += u32::from(fitted.name == "M/M/2" && fitted.findings.is_empty());
    }
    println!("{right} of {SYSTEMS}");
    assert!(right >= 180, "{right} of {SYSTEMS}");
}

#[test]
fn a_replay_has_the_requests_of_the_log() {
    let (came, took) = log(1, &Distribution::exponential(0.1), &Distribution::exponential(0.05));
    let fitted = Queue::fit_log(&came, &took, 1);
    assert_eq!(fitted.arrivals().count(), Some(REQUESTS - 1));
    assert!((fitted.replay().arrival_rate() - fitted.arrival_rate.mean).abs() < 1e-6);
    assert!(matches!(fitted.queue.theory(), Ok(theory) if theory.wait > 0.0));
    let _: Arrivals = fitted.arrivals();
}

/// Of 200 load tests whose response times err by 3 % the intervals cover the rate of a server, where the servers are recognised.
#[tier::full(library)]
fn a_load_test_gives_the_queue_that_it_came_from() {
    let (mut right, mut covered, mut near) = (0, 0, 0);
    for system in 0..SYSTEMS {
        let mut chance = Rng::new(system, 0, "load test");
        let servers = 1 + (system % 4) as usize;
        let loads = [0.1, 0.2, 0.35, 0.5, 0.6, 0.7, 0.8, 0.85, 0.9, 0.95];
        let measured = loads.map(|load| {
            let rate = load * 20.0 * servers as f64;
            let response = Queue::mmc(rate, 20.0, servers).theory().unwrap().time_in_system;
            (rate, response * (0.03 * chance.normal()).exp())
        });
        let fitted = Queue::fit(&measured);
        if fitted.servers == servers {
            right += 1;
            covered += u32::from(fitted.service_rate.covers(20.0));
        }
        let (truth, found) = (measured[9].1, fitted.response(measured[9].0));
        near += u32::from((found / truth).ln().abs() < 0.15);
    }
    println!("servers {right}, rates {covered}, responses {near} of {SYSTEMS}");
    assert!(right >= 170 && near >= 190, "{right}, {near}");
    assert!(f64::from(covered) >= 0.9 * f64::from(right), "{covered} of {right}");
}
