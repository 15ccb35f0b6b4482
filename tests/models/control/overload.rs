//! Breakers, buckets, health checks: against theory, published values and
//! second methods.

use crate::columns::Named as _;
use crate::precision::Precision as _;
use pillars_control::{
    Call, CircuitBreakerConfig, CircuitState, FixedWindow, HealthCheck, LeakyBucket, Limiter,
    TokenBucket, bucket,
};
use pillars_core::sim::{Rng, Trials};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

#[test]
fn a_circuit_goes_through_its_states() {
    let mut circuit = CircuitBreakerConfig::consecutive(3).open_for(10.0).probes(2).start();
    for (now, ok) in [(0.0, false), (1.0, false), (2.0, true), (3.0, false), (4.0, false)] {
        assert!(circuit.allows(now));
        circuit.hears(now, ok);
        assert_eq!(circuit.state(), CircuitState::Closed);
    }
    circuit.hears(5.0, false);
    assert_eq!((circuit.state(), circuit.trips()), (CircuitState::Open, 1));
    assert!(!circuit.allows(14.9));
    // One probe at a time.
    assert!(circuit.allows(15.0) && !circuit.allows(15.0));
    circuit.hears(15.5, true);
    assert_eq!(circuit.state(), CircuitState::HalfOpen);
    assert!(circuit.allows(15.6));
    circuit.hears(15.7, false);
    assert!(!circuit.allows(25.6) && circuit.allows(25.7));
    circuit.hears(25.8, true);
    assert!(circuit.allows(25.9));
    circuit.hears(26.0, true);
    assert_eq!((circuit.state(), circuit.trips()), (CircuitState::Closed, 1));
    // 7 of 25 are 28 %.
    let breaker = CircuitBreakerConfig::rate(0.28, 25, 25);
    let mut circuit = breaker.start();
    (0..25).for_each(|call| circuit.hears(f64::from(call), call >= 7));
    assert_eq!(circuit.state(), CircuitState::Open);
    assert_eq!(breaker.to_string(), "28 % of the latest 25");
    // 10 seconds after 6.4 it is 16.4.
    let mut circuit = CircuitBreakerConfig::consecutive(1).open_for(10.0).start();
    circuit.hears(6.4, false);
    assert!(!circuit.allows(16.3) && circuit.allows(16.4));
}

/// How often it trips for nothing: by simulation, and by Feller's formula, the chain of the window,
/// the chance of a bad window.
#[test]
fn false_alarms_of_breakers_are_those_of_theory() {
    let trials = Trials::new(20, 200).seed(5);
    for (breaker, p) in [
        (CircuitBreakerConfig::consecutive(1), 0.02),
        (CircuitBreakerConfig::consecutive(3), 0.1),
        (CircuitBreakerConfig::consecutive(5), 0.4),
        (CircuitBreakerConfig::rate(0.5, 10, 5), 0.15),
        (CircuitBreakerConfig::rate(0.4, 5, 5), 0.1),
        (CircuitBreakerConfig::rate(1.0, 3, 3), 0.1),
        (CircuitBreakerConfig::rate_per_window(0.3, 2.0, 5), 0.1),
        (CircuitBreakerConfig::rate_per_window(0.5, 1.0, 1), 0.05),
    ] {
        let theory = breaker.run_length_at(7.0, p).unwrap();
        let measured = breaker.measured_run_length(7.0, p, trials);
        assert!(measured.precise_error(theory) < 2.0, "{breaker:?}, {p}: {measured} and {theory}");
        let refused = breaker.clone().open_for(3.0).probes(2);
        let theory = refused.refused_in_health(7.0, p).unwrap();
        let measured = refused.measured_refused(7.0, p, Trials::new(20, 50_000).seed(6));
        assert!(measured.error_within(0.15, theory) < 2.0, "{refused:?}: {measured} and {theory}");
    }
    // Windows of many calls, by the binomial chance of each number of failures among each number of
    // calls; and one of 64 in which a second failure is needed only when it is nearly full.
    let long = |rate, p| {
        CircuitBreakerConfig::rate_per_window(0.5, 10.0, 20).run_length_at(rate, p).unwrap()
    };
    assert!(near(long(70.0, 0.45), 164_027.556, 1e-8), "{}", long(70.0, 0.45));
    assert!(near(long(100.0, 0.48), 9_455.524_077, 1e-8), "{}", long(100.0, 0.48));
    assert_eq!(long(7.0, 0.0), f64::INFINITY);
    let late = CircuitBreakerConfig::rate(0.02, 64, 10).run_length(0.001).unwrap();
    assert!(near(late, 16_571.595_217, 1e-8), "{late}");
    // All of the latest three failed: three in a row.
    let (row, window) =
        (CircuitBreakerConfig::consecutive(3), CircuitBreakerConfig::rate(1.0, 3, 3));
    for p in [0.001, 0.1, 0.7] {
        assert!(near(row.run_length(p).unwrap(), window.run_length(p).unwrap(), 1e-8));
    }
    assert_eq!(row.run_length(0.0), Some(f64::INFINITY));
    assert_eq!(row.run_length(1.0), Some(3.0));
    // A rule needs more failures, a longer window more calls: rarer alarms.
    let length = |calls| CircuitBreakerConfig::rate(0.5, calls, calls).run_length(0.1).unwrap();
    assert!(length(4) < length(8) && length(8) < length(12));
}

#[test]
fn breakers_spare_a_service_that_is_down() {
    let breaker = CircuitBreakerConfig::consecutive(5).open_for(10.0);
    let found = breaker.outage(20.0, 1.0, 120.0, 50, 3);
    assert!(found.without.precise_error(2400.0) < 2.0, "{found:?}");
    // 5 until it knows, 20 under way meanwhile, and a probe each 11 seconds.
    let theory = breaker.sent_into_outage(20.0, 1.0, 120.0).unwrap();
    assert!((found.sent.mean - theory).abs() < 1.0, "{} and {theory}", found.sent);
    assert!(near(found.waited.mean, found.sent.mean, 1e-9));
    // The price: it finds out late that the service is back.
    assert!(found.closed_after.mean > 0.5 && found.closed_after.mean < 11.0, "{found:?}");
    let longer = breaker.clone().open_for(40.0).outage(20.0, 1.0, 120.0, 50, 3);
    assert!(longer.sent.mean < found.sent.mean);
    assert!(longer.closed_after.mean > found.closed_after.mean);
    assert_eq!(found.columns().column("mean").len(), 5);
    // One that never opens is closed when the service is back.
    let never = CircuitBreakerConfig::consecutive(10_000).outage(20.0, 1.0, 120.0, 4, 3);
    assert_eq!((never.refused_after.mean, never.closed_after.mean), (0.0, 0.0));
    // Its own rule as first-class as the others.
    let mine = CircuitBreakerConfig::custom("mine", || {
        let mut run = 0;
        move |call: Call| {
            run = if call.ok { 0 } else { run + 1 };
            run == 5
        }
    });
    assert_eq!(mine.open_for(10.0).outage(20.0, 1.0, 120.0, 50, 3), found);
    // Calls from before it tripped that time out while it is half-open are no probes.
    let hasty = CircuitBreakerConfig::consecutive(5).open_for(1.0);
    let theory = hasty.sent_into_outage(20.0, 5.0, 60.0).unwrap();
    let sent = hasty.outage(20.0, 5.0, 60.0, 50, 3).sent;
    assert!(sent.precise_error(theory) < 2.0, "{sent} and {theory}");
}

/// Both buckets against M/D/1/K, and each other.
#[test]
fn buckets_drop_as_many_as_a_queue_of_their_room() {
    // Published: M/D/1/1 loses ρ / (1 + ρ) as any queue without room (Erlang); M/D/1/2 has the
    // blocking 1 - 1 / (e^-ρ + ρ).
    for load in [0.3, 1.0, 2.5] {
        assert!(near(TokenBucket::new(1.0, 1).drops(load), load / (1.0 + load), 1e-12));
        let two = 1.0 - 1.0 / ((-load).exp() + load);
        assert!(near(TokenBucket::new(1.0, 2).drops(load), two, 1e-12));
    }
    let trials = Trials::new(20, 50_000).seed(7);
    for (load, burst) in [(5.0, 1), (8.0, 3), (10.0, 10), (12.0, 5), (30.0, 20)] {
        let token = TokenBucket::new(10.0, burst);
        let leaky = LeakyBucket::new(10.0, burst);
        let through = bucket::simulate(&token, load, 10.0, trials);
        let shaped = bucket::simulate(&leaky, load, 10.0, trials);
        let (drops, wait) = leaky.theory(load);
        assert_eq!(token.drops(load), drops);
        assert!(
            through.dropped.precise_error(drops) < 2.0,
            "{load}, {burst}: {through:?}, {drops}"
        );
        assert!(near(shaped.dropped.mean, through.dropped.mean, 1e-3), "{shaped:?}, {through:?}");
        if burst > 1 {
            assert!(shaped.delay.precise_error(wait) < 2.0, "{load}, {burst}: {shaped:?}, {wait}");
        }
        assert_eq!(through.delay.mean, 0.0);
        // The one lets its whole burst through, the other no two at once.
        assert!(through.excess.high() <= burst as f64 + 1e-6, "{through:?}");
        assert!(shaped.excess.mean <= 1.0 + 1e-6, "{shaped:?}");
    }
    // Also what is hardly ever dropped: by the same chain with 120 digits (mpmath).
    for (burst, load, drops) in [(60, 5.0, 2.114_283_707e-33), (40, 8.0, 8.736_981_307e-9)] {
        assert!(near(TokenBucket::new(10.0, burst).drops(load), drops, 1e-9), "{burst}");
    }
    // A large burst is answered for too: what no burst could save is dropped.
    assert!(near(TokenBucket::new(1.0, 100_000).drops(2.0), 0.5, 1e-12));
    // A thousand times too much: who gets the fifth place comes .001 after it is free.
    let (drops, wait) = LeakyBucket::new(1.0, 5).theory(1000.0);
    assert!(near(drops, 0.999, 1e-12) && near(wait, 4.0 - 0.001, 1e-9), "{drops}, {wait}");
}

/// The envelope holds for whatever comes, and a reader's own rules are limited alike.
#[test]
fn no_trace_breaks_the_envelope() {
    for seed in 0..50 {
        let mut stream = Rng::new(seed, 0, "trace");
        let (mut now, rate, burst) = (0.0, 0.5 + 5.0 * stream.uniform(), 1 + stream.below(10));
        let times: Vec<f64> = (0..2000)
            .map(|_| {
                // Bursts and pauses.
                now += if stream.below(20) == 0 { 3.0 * stream.uniform() } else { 0.0 };
                now
            })
            .collect();
        let mut token = TokenBucket::new(rate, burst);
        let admitted: Vec<f64> = times.iter().copied().filter(|now| token.admits(*now)).collect();
        assert!(bucket::excess(&admitted, rate) <= burst as f64 + 1e-6);
        // By hand: the excess over all pairs.
        let short = &admitted[..admitted.len().min(60)];
        let mut worst = 0.0f64;
        for (i, from) in short.iter().enumerate() {
            for (j, to) in short.iter().enumerate().skip(i) {
                worst = worst.max((j - i + 1) as f64 - rate * (to - from));
            }
        }
        assert!((bucket::excess(short, rate) - worst).abs() < 1e-9);
        // The two buckets are one rule.
        let mut leaky = LeakyBucket::new(rate, burst);
        let held: Vec<f64> = times.iter().copied().filter(|now| leaky.admits(*now)).collect();
        assert_eq!(admitted, held);
    }
    // The fixed window: 5 a second, and 10 within a tenth of one.
    let mut window = FixedWindow::new(5, 1.0);
    let times: Vec<f64> = (0..20).map(|i| 0.95 + 0.005 * f64::from(i)).collect();
    let admitted = times.iter().filter(|now| window.admits(**now)).count();
    assert_eq!(admitted, 10);
    // One in each tenth of a second.
    let mut tenths = FixedWindow::new(1, 0.1);
    assert!((0..50).all(|tenth| tenths.admits(f64::from(tenth) / 10.0)));
    let mut evens = 0;
    let own = move |_now: f64| {
        evens += 1;
        evens % 2 == 0
    };
    let found = bucket::simulate(&own, 4.0, 4.0, Trials::new(2, 1000));
    assert_eq!(found.dropped.mean, 0.5);
}

#[test]
fn checks_flap_and_find_as_their_chains_say() {
    let trials = Trials::new(20, 50_000).seed(17);
    for (check, p) in [
        (HealthCheck::new(1.0, 1, 1), 0.1),
        (HealthCheck::new(5.0, 2, 3), 0.2),
        (HealthCheck::new(10.0, 3, 2), 0.3),
        (HealthCheck::new(10.0, 3, 1), 0.6),
        (HealthCheck::of_last(1.0, 3, 4, 5), 0.3),
        (HealthCheck::of_last(2.0, 2, 3, 8), 0.1),
    ] {
        let found = check.simulate(p, trials);
        let (flaps, out) = (check.flaps(p).unwrap(), check.out(p).unwrap());
        assert!(found.flaps.precise_error(flaps) < 2.0, "{check:?}, {p}: {found:?} and {flaps}");
        assert!(found.out.precise_error(out) < 2.0, "{check:?}, {p}: {found:?} and {out}");
        for seen in [1.0, 0.7] {
            let time = check.detection(seen).unwrap();
            let measured = check.measured_detection(seen, Trials::new(20, 2000).seed(18));
            assert!(measured.precise_error(time) < 2.0, "{check:?}, {seen}: {measured} and {time}");
        }
    }
    // In a row is the special case of all of the latest.
    for p in [0.05, 0.5] {
        let (row, last) = (HealthCheck::new(1.0, 3, 2), HealthCheck::of_last(1.0, 3, 2, 3));
        assert!(near(row.stays(p).unwrap().0, 1.0 / p + 1.0 / p / p + p.powi(-3), 1e-9));
        assert!(last.stays(p).unwrap().0 <= row.stays(p).unwrap().0 * (1.0 + 1e-9));
    }
    // Hysteresis: each more in a row means fewer flaps and later detection.
    let (mut flaps, mut time) = (f64::INFINITY, 0.0);
    for falls in 1..6 {
        let check = HealthCheck::new(10.0, falls, 2);
        assert!(check.flaps(0.05).unwrap() < flaps && check.detection(1.0).unwrap() > time);
        (flaps, time) = (check.flaps(0.05).unwrap(), check.detection(1.0).unwrap());
    }
    assert_eq!(HealthCheck::new(1.0, 2, 2).flaps(0.0), Some(0.0));
    let mine = HealthCheck::custom("never out", 1.0, || |_: bool| true);
    assert_eq!(mine.simulate(0.5, Trials::new(2, 100)).out.mean, 0.0);
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || -> Vec<String> {
        let trials = Trials::new(6, 500).seed(41);
        let breaker = CircuitBreakerConfig::consecutive(2);
        vec![
            format!("{:?}", breaker.measured_run_length(5.0, 0.2, Trials::new(6, 20))),
            format!("{:?}", breaker.outage(5.0, 1.0, 50.0, 6, 1)),
            format!("{:?}", bucket::simulate(&TokenBucket::new(1.0, 3), 1.0, 1.0, trials)),
            format!("{:?}", HealthCheck::new(1.0, 2, 2).simulate(0.3, trials)),
        ]
    };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(2));
}
