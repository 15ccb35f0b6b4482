//! Redundancy against closed forms and pulled plugs.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_core::sim::Trials;
use pillars_intelligence::Redundancy;

fn near(a: f64, b: f64) -> bool {
    (a - b).abs() <= 1e-12
}

#[test]
fn redundancy_is_binomial_if_nothing_is_common() {
    // 1 - (1 - a)^n, and what a student computes on paper.
    assert!(near(Redundancy::new(3, 0.99).availability(), 0.999_999));
    assert!(near(
        Redundancy::new(3, 0.999).needs(2).availability(),
        3.0 * 0.998_001 - 2.0 * 0.997_002_999
    ));
    assert!(near(Redundancy::new(4, 0.9).needs(4).availability(), 0.6561));
    assert!(near(Redundancy::new(1, 0.7).common(1.0).availability(), 0.7));
    let [none, all] = [0.0, 1.0].map(|a| Redundancy::new(5, a).needs(3).availability());
    assert_eq!((none, all), (0.0, 1.0));
    // The load of two, of three that are each up half the time: 1/8, 3/8, 3/8, 1/8.
    assert!(near(Redundancy::new(3, 0.5).served(2.0), 0.375 * 0.5 + 0.5));
}

#[test]
fn whatever_is_common_each_replica_is_as_good_as_before() {
    for redundancy in [
        Redundancy::new(6, 0.9).common(0.3),
        Redundancy::new(6, 0.9).zones(3, 0.4),
        Redundancy::new(7, 0.95).zones(3, 0.5).common(0.5),
        Redundancy::new(5, 0.0).common(0.2),
    ] {
        let up = redundancy.up();
        let replicas = (up.len() - 1) as f64;
        let mean: f64 = up.iter().enumerate().map(|(n, chance)| n as f64 * chance).sum();
        let alone = mean / replicas;
        let told = [0.9, 0.95, 0.0].into_iter().any(|a| near(alone, a));
        assert!(told && near(up.iter().sum(), 1.0), "{redundancy:?}: {alone}");
    }
    // What is common is a floor that no number of replicas gets below.
    let many = |n| 1.0 - Redundancy::new(n, 0.99).common(0.1).availability();
    assert!(many(3) > 900.0 * 1e-6 && near(many(40), 0.001), "{} {}", many(3), many(40));
}

#[test]
fn pulled_plugs_agree_with_the_formula() {
    let trials = Trials::new(20, 20_000).seed(5);
    for redundancy in [
        Redundancy::new(3, 0.9),
        Redundancy::new(5, 0.8).needs(3),
        Redundancy::new(6, 0.9).needs(4).zones(3, 0.5),
        Redundancy::new(7, 0.9).needs(5).zones(3, 0.3).common(0.4),
    ] {
        let pulled = redundancy.simulate(trials);
        let gap = pulled.error_within(0.15, redundancy.outage());
        assert!(gap < 2.0, "{redundancy:?}: {pulled} and {}", redundancy.outage());
    }
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    each_says([
        (Box::new(|| _ = Redundancy::new(0, 0.9)) as Box<dyn Fn()>, "replicas must be at least 1"),
        (
            Box::new(|| _ = Redundancy::new(3, 99.0)),
            "availability of a replica must be between 0 and 1",
        ),
        (Box::new(|| _ = Redundancy::new(3, 0.9).needs(4)), "from 1 to 3 replicas can be needed"),
        (
            Box::new(|| _ = Redundancy::new(3, 0.9).common(0.7).zones(3, 0.4)),
            "must add up to at most 1",
        ),
    ]);
}
