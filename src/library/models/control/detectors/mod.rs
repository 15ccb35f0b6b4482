//! Failure detectors: a process that is silent for too long is taken to be dead, rightly or
//! wrongly.
//!
//! No detector is both fast and always right: a short timeout finds crashes early, and also
//! suspects processes that are only slow. [`Link`] measures speed and accuracy for any detector
//! (with the metrics of Chen, Toueg and Aguilera, 2002); [`Swim`] simulates a group whose members
//! watch each other.
//!
//! ```
//! # use pillars_control::{Heartbeat, Link, PhiAccrualDetector, Timeout};
//! # use pillars_core::sim::{Distribution, Trials};
//! let link = Link::new(1.0, Distribution::exponential(0.05)).loss(0.01);
//! let trials = Trials::new(4, 20_000);
//! let hasty = link.healthy(Timeout::new(1.5), trials);
//! let calm = link.healthy(Timeout::new(4.5), trials);
//! assert!(hasty.mistakes.mean > 100.0 * calm.mistakes.mean);
//! // A detector of your own returns the time from which it suspects the sender.
//! let mine = |beat: Heartbeat| beat.at + 1.5;
//! assert_eq!(link.healthy(mine, trials), hasty);
//! ```

mod heartbeat;
mod link;
mod measure;
mod members;
mod phi;
mod swim;

pub use heartbeat::Timeout;
pub use link::Link;
pub use measure::Watched;
pub use phi::PhiAccrualDetector;
pub use swim::{Crash, FalseAlarms, Swim};

/// A heartbeat that was received.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Heartbeat {
    /// The sequence number: heartbeat n is sent at the time n × period.
    pub number: u64,
    /// The time at which it was received, in seconds.
    pub at: f64,
}

/// A failure detector, which decides when a silence has lasted too long. A closure from a
/// [`Heartbeat`] to a time in seconds is one.
pub trait Detector {
    /// Receives a heartbeat, and returns the time, in seconds, from which the sender is suspected
    /// if no other heartbeat arrives. Heartbeats come in the order of their numbers; one that was
    /// overtaken is left out.
    fn hears(&mut self, beat: Heartbeat) -> f64;
}

impl<F: FnMut(Heartbeat) -> f64> Detector for F {
    fn hears(&mut self, beat: Heartbeat) -> f64 {
        self(beat)
    }
}
