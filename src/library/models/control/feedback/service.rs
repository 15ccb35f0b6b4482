//! A service with a variable number of servers, and the metric by which it is scaled.

use super::Load;
use super::plant::Plant;
use pillars_core::checks::{at_least, not_negative, positive};

/// The metric that an autoscaler reads. It is averaged over a window and delayed; see
/// [`Service::seen_after`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metric {
    /// Utilisation: the share of the time that servers are busy. It never exceeds 1, however long
    /// the queue is. Kubernetes scales by CPU utilisation in the same way.
    Busy,
    /// Arriving requests divided by the capacity of the working servers. It exceeds 1 in overload,
    /// so it shows how many servers are missing.
    Demand,
    /// Waiting requests per working server. Choose it for work that may queue, such as background
    /// jobs.
    Backlog,
}

/// A service whose number of servers changes with its load.
///
/// By default it starts with 1 server and may have 1 to 1000, which start at once. The autoscaler
/// reads [`Metric::Busy`] every 15 seconds, averaged over 15 seconds and without delay. A request
/// that waits longer than 1 second is late. Time advances in steps of 1 second, and all times are
/// rounded to whole steps.
///
/// ```
/// # use pillars_control::{Load, Reading, Service};
/// let flash_crowd = Load::spike(50.0, 400.0, 600.0, 1800.0);
/// let service = Service::new(flash_crowd, 10.0).servers(10).start_up(60.0);
/// let scaled = service.run(|seen: Reading| seen.ready * seen.value / 0.7, 3600.0);
/// assert!(scaled.late_requests > 0.1);
/// ```
#[derive(Clone, Debug)]
pub struct Service {
    pub(super) load: Load,
    pub(super) rate: f64,
    pub(super) start_up: f64,
    pub(super) first: f64,
    pub(super) least: f64,
    pub(super) most: f64,
    pub(super) period: f64,
    pub(super) delay: f64,
    pub(super) window: f64,
    pub(super) metric: Metric,
    pub(super) goal: f64,
    pub(super) step: f64,
    pub(super) fractional: bool,
}

impl Service {
    /// A service under this load. Each server answers `rate` requests per second.
    ///
    /// # Panics
    /// If `rate` is not a positive number.
    #[track_caller]
    pub fn new(load: Load, rate: f64) -> Self {
        Self {
            load,
            rate: positive("Service::new", "rate of a server", rate),
            start_up: 0.0,
            first: 1.0,
            least: 1.0,
            most: 1000.0,
            period: 15.0,
            delay: 0.0,
            window: 15.0,
            metric: Metric::Busy,
            goal: 1.0,
            step: 1.0,
            fractional: false,
        }
    }

    /// Sets how long a new server takes to start, in seconds. The default is 0.
    ///
    /// Servers that are no longer wanted are removed at once; those that still start are removed
    /// first.
    ///
    /// # Panics
    /// If `seconds` is negative or not a number.
    #[track_caller]
    pub fn start_up(self, seconds: f64) -> Self {
        Self { start_up: not_negative("Service::start_up", "time to start", seconds), ..self }
    }

    /// Sets the initial number of servers. The default is 1.
    ///
    /// # Panics
    /// If `first` is 0.
    #[track_caller]
    pub fn servers(self, first: usize) -> Self {
        at_least("Service::servers", "servers", first, 1);
        Self { first: first as f64, ..self }
    }

    /// Sets the smallest and the largest number of servers allowed. The defaults are 1 and 1000.
    ///
    /// # Panics
    /// If it is not 1 <= `least` <= `most`.
    #[track_caller]
    pub fn between(self, least: usize, most: usize) -> Self {
        assert!(
            1 <= least && least <= most,
            "Service::between: the limits must be 1 <= least <= most, but they are {least} and \
             {most}; as in between(2, 50)"
        );
        Self { least: least as f64, most: most as f64, ..self }
    }

    /// Sets how often the autoscaler reads the metric, in seconds. The default is 15.
    ///
    /// # Panics
    /// If `seconds` is not a positive number.
    #[track_caller]
    pub fn period(self, seconds: f64) -> Self {
        Self { period: positive("Service::period", "period", seconds), ..self }
    }

    /// Sets how old the metric is when the autoscaler reads it, and the window over which it is
    /// averaged, both in seconds. The defaults are 0 and 15.
    ///
    /// # Panics
    /// If `delay` is negative, or `window` is not a positive number.
    #[track_caller]
    pub fn seen_after(self, delay: f64, window: f64) -> Self {
        let delay = not_negative("Service::seen_after", "delay", delay);
        Self { delay, window: positive("Service::seen_after", "window", window), ..self }
    }

    /// Sets the metric that the autoscaler reads. The default is [`Metric::Busy`].
    pub fn metric(self, metric: Metric) -> Self {
        Self { metric, ..self }
    }

    /// Sets the longest acceptable wait, in seconds. A request that waits longer is late. The
    /// default is 1.
    ///
    /// # Panics
    /// If `wait` is negative or not a number.
    #[track_caller]
    pub fn goal(self, wait: f64) -> Self {
        Self { goal: not_negative("Service::goal", "longest wait", wait), ..self }
    }

    /// Sets the time step of the simulation, in seconds. The default is 1.
    ///
    /// # Panics
    /// If `seconds` is not a positive number.
    #[track_caller]
    pub fn step(self, seconds: f64) -> Self {
        Self { step: positive("Service::step", "step of time", seconds), ..self }
    }

    /// Allows fractional numbers of servers, such as 3.7, as control theory assumes. Only
    /// [`Service::run`] can simulate them.
    pub fn fractional(self) -> Self {
        Self { fractional: true, ..self }
    }

    /// A linear model of this service for a controller that keeps the metric at `goal` under a load
    /// of `load` requests per second, valid for small changes.
    ///
    /// One more server lowers [`Metric::Demand`] (or [`Metric::Busy`], as long as it is below 1) by
    /// goal / servers, and this shows after the start-up time, the delay and the window. The model
    /// ignores that servers stop sooner than they start.
    ///
    /// # Panics
    /// If `goal` or `load` is not a positive number.
    #[track_caller]
    pub fn plant(&self, goal: f64, load: f64) -> Plant {
        positive("Service::plant", "goal", goal);
        positive("Service::plant", "load", load);
        let servers = load / (self.rate * goal);
        let periods = |time: f64| (time / self.period).round() as usize;
        Plant::new(goal / servers, self.period)
            .dead_time(periods(self.start_up + self.delay))
            .window(periods(self.window).max(1))
    }

    pub(super) fn steps(&self, time: f64) -> usize {
        (time / self.step).round() as usize
    }
}
