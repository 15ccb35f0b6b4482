//! Failure detectors that suspect after a timeout.

use super::{Detector, Heartbeat};
use pillars_core::checks::positive;

/// A failure detector that suspects a sender after a fixed time without a heartbeat.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Timeout(f64);

impl Timeout {
    /// Suspects after this many seconds of silence.
    ///
    /// # Panics
    /// If `seconds` is not a positive number.
    #[track_caller]
    pub fn new(seconds: f64) -> Self {
        Self(positive("Timeout::new", "timeout", seconds))
    }
}

impl Detector for Timeout {
    fn hears(&mut self, beat: Heartbeat) -> f64 {
        beat.at + self.0
    }
}
