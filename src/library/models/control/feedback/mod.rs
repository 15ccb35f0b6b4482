//! Autoscaling: a controller adds and removes servers of a service by a delayed metric of its load.
//!
//! Between a change of the load and new servers lie the delay of the metric, the window over which
//! it is averaged, the period of the controller, and the start-up time of a server. A controller
//! that acts on old readings overshoots, and above a gain that is known exactly it oscillates for
//! ever.
//!
//! [`Service::run`] treats requests as a fluid in small time steps; [`Service::simulate`] has
//! random requests in a queue before the same servers: two methods for one system.
//!
//! ```
//! # use pillars_control::{Load, Reading, Service};
//! let load = Load::step(50.0, 150.0, 600.0);
//! let service = Service::new(load, 10.0).start_up(60.0).servers(10);
//! // Ask for enough servers that each is half busy.
//! let scaled = service.run(|seen: Reading| seen.ready * seen.value / 0.5, 3600.0);
//! assert!(scaled.late_time > 0.0 && scaled.server_hours > 10.0);
//! ```

mod fleet;
mod fluid;
mod load;
mod pid;
mod plant;
mod queue;
mod scaled;
mod service;

pub use load::Load;
pub use pid::Pid;
pub use plant::{Margins, Plant, Unstable};
pub use scaled::{Scaled, ScaledSurvey};
pub use service::{Metric, Service};

/// What a scaler sees in each period.
///
/// ```
/// # use pillars_control::{Load, Reading, Service};
/// // A scaler of your own: enough servers for half of their capacity.
/// let mine = |seen: Reading| (seen.ready * seen.value / 0.5).ceil();
/// let scaled = Service::new(Load::constant(95.0), 10.0).servers(10).run(mine, 600.0);
/// assert_eq!(scaled.wanted.last(), Some(&19.0));
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    /// The current time, in seconds.
    pub now: f64,
    /// The time since the last reading, in seconds.
    pub period: f64,
    /// The value of the service's [`Metric`], averaged over its window and as old as its delay.
    pub value: f64,
    /// The number of servers that work now.
    pub ready: f64,
    /// The number of wanted servers: those that work and those that start.
    pub wanted: f64,
    /// The smallest number of servers allowed.
    pub least: f64,
    /// The largest number of servers allowed.
    pub most: f64,
}

/// An autoscaler, which decides how many servers a service should have. A closure from a
/// [`Reading`] to a number is one.
///
/// The number is rounded to the nearest whole number (unless the service is
/// [`Service::fractional`]) and kept within the service's limits.
pub trait Scaler {
    /// The number of servers wanted from now on.
    fn wants(&mut self, seen: Reading) -> f64;
}

impl<F: FnMut(Reading) -> f64> Scaler for F {
    fn wants(&mut self, seen: Reading) -> f64 {
        self(seen)
    }
}
