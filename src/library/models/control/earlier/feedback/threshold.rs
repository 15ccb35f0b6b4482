//! An autoscaler with two thresholds.

use super::{Reading, Scaler};
use pillars_core::checks::{at_least, not_negative};

/// An autoscaler that adds servers when the metric is above one threshold, removes servers when it
/// is below another, and keeps them in between. By default it changes one server at a time, without
/// a pause.
///
/// An earlier model, succeeded by `Hpa`.
#[derive(Clone, Debug, PartialEq)]
pub struct Threshold {
    low: f64,
    high: f64,
    by: f64,
    pause: f64,
    changed: f64,
}

impl Threshold {
    /// Removes servers while the metric is below `low`, and adds servers while it is above `high`.
    /// A wide gap between the two prevents flapping.
    ///
    /// # Panics
    /// If it is not 0 <= `low` < `high`.
    #[track_caller]
    pub fn new(low: f64, high: f64) -> Self {
        assert!(
            0.0 <= low && low < high && high.is_finite(),
            "Threshold::new: the thresholds must be numbers with 0 <= low < high, but they are {low} \
             and {high}; as in Threshold::new(0.3, 0.7)"
        );
        Self { low, high, by: 1.0, pause: 0.0, changed: f64::NEG_INFINITY }
    }

    /// Sets how many servers it adds or removes at a time. The default is 1.
    ///
    /// # Panics
    /// If `servers` is 0.
    #[track_caller]
    pub fn by(self, servers: usize) -> Self {
        at_least("Threshold::by", "servers", servers, 1);
        Self { by: servers as f64, ..self }
    }

    /// Sets the cool-down: how long it waits after each change, in seconds. The default is 0.
    ///
    /// # Panics
    /// If `seconds` is negative or not a number.
    #[track_caller]
    pub fn pause(self, seconds: f64) -> Self {
        Self { pause: not_negative("Threshold::pause", "pause", seconds), ..self }
    }
}

impl Scaler for Threshold {
    fn wants(&mut self, seen: Reading) -> f64 {
        let by = if seen.value > self.high {
            self.by
        } else if seen.value < self.low {
            -self.by
        } else {
            0.0
        };
        if by == 0.0 || seen.now - self.changed < self.pause {
            return seen.wanted;
        }
        self.changed = seen.now;
        seen.wanted + by
    }
}
