//! Checks of arguments, shared by all models.
//!
//! A check takes `place`, the public function that was called, then `what`, the argument in words,
//! then the value, and then any limits. It returns the value, or panics at the caller's line with a
//! sentence that says what is wrong, where, and how to mend it.

use std::fmt::Display;

/// Returns `value` if it is finite and above 0.
#[track_caller]
pub fn positive(place: &str, what: &str, value: f64) -> f64 {
    assert!(
        value > 0.0 && value.is_finite(),
        "{place}: the {what} must be a positive number, but it is {value}; \
         give one above 0, as in 0.8"
    );
    value
}

/// Returns `value` if it is finite and at least 0.
#[track_caller]
pub fn not_negative(place: &str, what: &str, value: f64) -> f64 {
    assert!(
        value >= 0.0 && value.is_finite(),
        "{place}: the {what} must be a number of at least 0, but it is {value}; \
         give 0 or a finite number above it"
    );
    value
}

/// Returns `value` if it is finite.
#[track_caller]
pub fn finite(place: &str, what: &str, value: f64) -> f64 {
    assert!(
        value.is_finite(),
        "{place}: the {what} must be a finite number, but it is {value}; \
         look for a division by 0"
    );
    value
}

/// Returns `time` if it is at least 0. It may be infinite, for no limit.
#[track_caller]
pub fn time_limit(place: &str, what: &str, time: f64) -> f64 {
    assert!(
        time >= 0.0,
        "{place}: the {what} must be a number of at least 0, but it is {time}; \
         for no limit give f64::INFINITY"
    );
    time
}

/// Returns `value` if it is from `low` to `high`, both included.
#[track_caller]
pub fn within<T: PartialOrd + Display>(place: &str, what: &str, value: T, low: T, high: T) -> T {
    assert!(
        low <= value && value <= high,
        "{place}: the {what} must be from {low} to {high}, but it is {value}; \
         give a number in this range"
    );
    value
}

/// Returns `p` if it is a probability or a share: 0 ≤ p ≤ 1.
#[track_caller]
pub fn probability(place: &str, what: &str, p: f64) -> f64 {
    assert!(
        (0.0..=1.0).contains(&p),
        "{place}: the {what} must be between 0 and 1, but it is {p}; \
         for one in a hundred give 0.01"
    );
    p
}

/// Returns `p` if 0 ≤ p < 1. With a loss of 1, for example, a model would retry for ever.
#[track_caller]
pub fn below_one(place: &str, what: &str, p: f64) -> f64 {
    assert!(
        (0.0..1.0).contains(&p),
        "{place}: the {what} must be at least 0 and below 1, but it is {p}; \
         for one in a hundred give 0.01"
    );
    p
}

/// Returns `p` if 0 < p < 1.
#[track_caller]
pub fn strict_probability(place: &str, what: &str, p: f64) -> f64 {
    assert!(
        p > 0.0 && p < 1.0,
        "{place}: the {what} must be above 0 and below 1, but it is {p}; \
         for one in a hundred give 0.01"
    );
    p
}

/// Returns `p` if there is a `p`-quantile: 0 ≤ p < 1.
#[track_caller]
pub fn fraction(place: &str, p: f64) -> f64 {
    assert!(
        (0.0..1.0).contains(&p),
        "{place}: the fraction p must be at least 0 and below 1, but it is {p}; \
         for the 99th percentile give 0.99"
    );
    p
}

/// Returns `count` if it is at least `least`. `what` names the counted things, in the plural.
#[track_caller]
pub fn at_least(place: &str, what: &str, count: usize, least: usize) -> usize {
    assert!(
        count >= least,
        "{place}: the number of {what} must be at least {least}, but it is {count}; \
         give {least} or more"
    );
    count
}

/// Returns `replications` if there are enough for a confidence interval.
#[track_caller]
pub fn several(place: &str, replications: usize) -> usize {
    assert!(
        replications >= 2,
        "{place}: an interval needs at least 2 replications, but there are {replications}; \
         ask for more runs, such as 10"
    );
    replications
}

/// Checks that a series has at least `least` values, and that all of them are finite.
#[track_caller]
pub fn series(place: &str, what: &str, values: &[f64], least: usize) {
    assert!(
        values.len() >= least,
        "{place}: the {what} must have at least {least} values, but it has {}; give a longer one",
        values.len()
    );
    if let Some(at) = values.iter().position(|value| !value.is_finite()) {
        panic!(
            "{place}: each value of the {what} must be a finite number, but number {at} is {}; \
             leave it out or fill it in",
            values[at]
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::catch_unwind;

    #[test]
    fn each_check_accepts_its_range_and_nothing_else() {
        type Check = fn(f64) -> f64;
        let values = [-0.5, 0.0, 0.5, 1.0, 2.0, f64::INFINITY, f64::NAN];
        let cases: [(Check, &[f64]); 7] = [
            (|x| positive("f", "x", x), &[0.5, 1.0, 2.0]),
            (|x| not_negative("f", "x", x), &[0.0, 0.5, 1.0, 2.0]),
            (|x| within("f", "x", x, 0.5, 2.0), &[0.5, 1.0, 2.0]),
            (|x| probability("f", "x", x), &[0.0, 0.5, 1.0]),
            (|x| below_one("f", "x", x), &[0.0, 0.5]),
            (|x| strict_probability("f", "x", x), &[0.5]),
            (|x| fraction("f", x), &[0.0, 0.5]),
        ];
        for (check, range) in cases {
            let accepted = values.iter().filter_map(|&x| catch_unwind(|| check(x)).ok());
            assert_eq!(accepted.collect::<Vec<_>>(), range);
        }
    }

    #[test]
    #[should_panic(expected = "f: the number of nodes must be at least 3, but it is 2; give 3 or")]
    fn a_count_comes_before_its_limit() {
        assert_eq!(at_least("f", "nodes", 3, 3), 3);
        at_least("f", "nodes", 2, 3);
    }
}
