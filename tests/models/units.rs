//! Random models with constant and discrete times, in any unit. In whole units all sums are exact, so those runs show
//! what the rule for simultaneous events demands.

#![allow(dead_code, reason = "each test program uses its part")]

use pillars_core::arrivals::Arrivals;
use pillars_core::sim::{Distribution, Rng};

/// Draws the parts of a model. The same seed gives the same model in each unit.
pub struct Model {
    random: Rng,
    pub unit: f64,
}

impl Model {
    pub fn new(seed: u64, unit: f64) -> Self {
        Self { random: Rng::new(seed, 0, "model"), unit }
    }

    /// A number from 1 to `most`.
    pub fn count(&mut self, most: usize) -> usize {
        1 + self.random.below(most)
    }

    pub fn coin(&mut self) -> bool {
        self.count(2) == 1
    }

    /// A time of 1 to `most` units.
    pub fn time(&mut self, most: usize) -> f64 {
        self.count(most) as f64 * self.unit
    }

    /// A constant, or a choice among three such times.
    pub fn times(&mut self, most: usize) -> Distribution {
        match self.coin() {
            true => Distribution::deterministic(self.time(most)),
            false => Distribution::empirical(&[0; 3].map(|_| self.time(most))),
        }
    }

    /// Gaps of up to three units, or a trace of that `length`.
    pub fn arrivals(&mut self, length: usize) -> Arrivals {
        if self.count(3) == 1 { self.trace(length) } else { self.times(3).into() }
    }

    /// A trace with batches. Its times are products, or running sums with their rounding errors.
    pub fn trace(&mut self, length: usize) -> Arrivals {
        let (is_summed, mut units, mut sum) = (self.coin(), 0.0, 0.0);
        let next = |_| {
            let gap = self.random.below(4) as f64;
            (units, sum) = (units + gap, sum + gap * self.unit);
            if is_summed { sum } else { units * self.unit }
        };
        Arrivals::trace(&Vec::from_iter((0..length).map(next)))
    }
}

/// Checks that the `results` of each of so many models, with their times in units, do not depend on the unit.
#[track_caller]
pub fn check_units(models: u64, results: impl Fn(&mut Model) -> Vec<f64>) {
    for seed in 0..models {
        let whole = results(&mut Model::new(seed, 1.0));
        for unit in [0.1, 1_000.0, 1.0 / 3.0] {
            let scaled = results(&mut Model::new(seed, unit));
            check_same(&whole, &scaled, &format!("model {seed} in units of {unit}"));
        }
    }
}

#[track_caller]
pub fn check_same(expected: &[f64], found: &[f64], case: &str) {
    for (at, (a, b)) in expected.iter().zip(found).enumerate() {
        assert!(
            a == b || (a - b).abs() <= 1e-9 * a.abs().max(1.0),
            "{case}, result {at}: {b}, not {a}"
        );
    }
    assert_eq!(expected.len(), found.len(), "{case}");
}
