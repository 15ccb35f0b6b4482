//! Breakers, buckets, shedding, health checks: what they say about bad arguments.

use crate::said::each_says;
use pillars_control::{
    Call, CircuitBreakerConfig, FixedWindow, HealthCheck, LeakyBucket, SheddingPolicy, TokenBucket,
    bucket,
};
use pillars_core::sim::Trials;

/// What is called, and what it is to say.
type Case = (Box<dyn Fn()>, &'static str);

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = CircuitBreakerConfig::consecutive(0)), "must be at least 1, but it is 0"),
        (
            Box::new(|| _ = CircuitBreakerConfig::rate(0.0, 10, 5)),
            "above 0 and at most 1, but it is 0",
        ),
        (Box::new(|| _ = CircuitBreakerConfig::rate(f64::NAN, 10, 5)), "but it is NaN"),
        (Box::new(|| _ = CircuitBreakerConfig::rate(0.5, 10, 11)), "`calls` must be from 1 to 64"),
        (
            Box::new(|| _ = CircuitBreakerConfig::rate_per_window(0.5, 0.0, 1)),
            "the window must be a positive",
        ),
        (
            Box::new(|| _ = CircuitBreakerConfig::consecutive(2).open_for(-1.0)),
            "the time must be a number of at least 0",
        ),
        (Box::new(|| _ = CircuitBreakerConfig::consecutive(2).run_length(1.5)), "between 0 and 1"),
        (
            Box::new(|| {
                _ = CircuitBreakerConfig::rate_per_window(0.5, 1.0, 1).run_length_at(1.0, 1.5)
            }),
            "CircuitBreakerConfig::run_length_at: the probability of a failure must be between 0",
        ),
        (
            Box::new(|| {
                let never = CircuitBreakerConfig::custom("never", || |_: Call| false);
                never.measured_run_length(1.0, 0.5, Trials::new(2, 1));
            }),
            "ten million calls",
        ),
        (Box::new(|| _ = TokenBucket::new(f64::NAN, 1)), "the rate of tokens must be a positive"),
        (Box::new(|| _ = TokenBucket::new(1.0, 0)), "tokens in a full bucket must be at least 1"),
        (Box::new(|| _ = LeakyBucket::new(1.0, 0)), "LeakyBucket::new: the number of requests"),
        (Box::new(|| _ = FixedWindow::new(5, 0.0)), "the window must be a positive number"),
        (Box::new(|| _ = bucket::excess(&[], 1.0)), "the trace is empty"),
        (Box::new(|| _ = bucket::excess(&[1.0, 0.5], 1.0)), "in ascending order"),
        (Box::new(|| _ = bucket::excess(&[f64::NAN], 1.0)), "must be numbers in ascending order"),
        (Box::new(|| _ = SheddingPolicy::probability(5, 5)), "`to` must be above `from`"),
        (Box::new(|| _ = SheddingPolicy::codel(0.0, 1.0)), "the target must be a positive number"),
        (Box::new(|| _ = HealthCheck::new(0.0, 1, 1)), "the period must be a positive number"),
        (Box::new(|| _ = HealthCheck::new(1.0, 0, 1)), "failures in a row must be at least 1"),
        (Box::new(|| _ = HealthCheck::of_last(1.0, 6, 1, 5)), "must be from 1 to `of`"),
    ];
    each_says(cases);
}
