//! The exponential distribution as a type of its own. It is faster than [`super::Distribution`],
//! because the compiler knows which distribution it samples.

use super::Rng;
use crate::checks::positive;
use rand_distr::{Distribution as _, Exp1, StandardNormal};

/// The exponential distribution as a type of its own, for simulations in which speed matters;
/// elsewhere use `Distribution::exponential`.
///
/// ```
/// # use pillars_core::sim::{Exponential, Rng};
/// let arrivals = Exponential::with_rate(4.0); // four requests per second
/// let gap = arrivals.sample(&mut Rng::new(1, 0, "arrivals"));
/// assert!(gap > 0.0 && arrivals.mean() == 0.25);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Exponential {
    mean: f64,
}

impl Exponential {
    /// The exponential distribution with this rate, in events per unit of time.
    ///
    /// # Panics
    /// If the rate is not a positive, finite number.
    #[track_caller]
    pub fn with_rate(rate: f64) -> Self {
        Self { mean: 1.0 / positive("Exponential::with_rate", "rate", rate) }
    }

    /// The exponential distribution of a given mean, which is known to be positive.
    pub(super) fn with_mean(mean: f64) -> Self {
        Self { mean }
    }

    /// Draws a random time, by the ziggurat method (Marsaglia and Tsang, 2000; Doornik, 2005).
    #[inline]
    pub fn sample(&self, stream: &mut Rng) -> f64 {
        self.mean * stream.exponential()
    }

    /// Returns the mean, in units of time: 1 / rate.
    pub fn mean(&self) -> f64 {
        self.mean
    }
}

impl Rng {
    /// Returns a random number from the exponential distribution with mean 1.
    #[inline]
    pub fn exponential(&mut self) -> f64 {
        Exp1.sample(self.generator())
    }

    /// Returns a random number from the normal distribution with mean 0 and variance 1.
    #[inline]
    pub fn normal(&mut self) -> f64 {
        StandardNormal.sample(self.generator())
    }
}
