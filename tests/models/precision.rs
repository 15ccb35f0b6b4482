//! Compares a simulation with theory. The noisier a simulation is, the wider is its confidence interval, and the more
//! easily the interval covers any value. So each comparison also bounds the width, and panics beyond that bound.

#![allow(dead_code, reason = "each test program uses its part")]

use pillars_core::sim::Estimate;

/// The usual bound on the half-width of an interval, as a share of its mean.
const PRECISE: f64 = 0.05;

pub trait Precision: Sized {
    /// The estimate itself, whose half-width must be at most `share` of its mean, or at most `floor`. The floor is for
    /// quantities near 0.
    #[track_caller]
    fn bounded(self, share: f64, floor: f64) -> Estimate;

    /// The distance from `exact` in half-widths, with the usual bound.
    #[track_caller]
    fn precise_error(self, exact: f64) -> f64 {
        self.error_within(PRECISE, exact)
    }

    /// The same with a wider bound, for rare events and heavy tails.
    #[track_caller]
    fn error_within(self, share: f64, exact: f64) -> f64 {
        self.bounded(share, 1e-12).error_in_half_widths(exact)
    }

    /// The same for a quantity that may be near 0, with the usual bound or a half-width of at most `floor`.
    #[track_caller]
    fn error_near_zero(self, floor: f64, exact: f64) -> f64 {
        self.bounded(PRECISE, floor).error_in_half_widths(exact)
    }

    /// The half-width, with the usual bound.
    #[track_caller]
    fn precise_half_width(self) -> f64 {
        self.bounded(PRECISE, 1e-12).half_width
    }
}

impl Precision for Estimate {
    fn bounded(self, share: f64, floor: f64) -> Self {
        // The bound on an event that no run saw is no noise. Such a result must be exact.
        if [0.0, 1.0].contains(&self.mean) && self.half_width > floor {
            return Self { half_width: 0.0, ..self };
        }
        let bound = (share * self.mean.abs()).max(floor);
        assert!(self.half_width <= bound, "{self} is too noisy to be compared with theory");
        self
    }
}
