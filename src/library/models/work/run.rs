//! The measurements of one replication of a queue.

use pillars_core::arrivals::Arrivals;
use pillars_core::sim::steady::Totals;
use pillars_core::sim::time::{Now, SimTime};
use pillars_core::sim::{Distribution, Histogram, Rng};

/// The totals of the measured window.
#[derive(Clone, Debug, Default)]
pub struct Run {
    pub servers: usize,
    /// The length of the window, in units of time.
    pub span: f64,
    /// The sums of the waits and of the service times of the served customers.
    pub wait_sum: f64,
    pub service_sum: f64,
    /// Histograms of their waits and of their times in the system.
    pub waits: Histogram,
    pub times: Histogram,
    /// The running total of those times.
    pub totals: Totals,
    /// The number of customers that were rejected or balked, for good.
    pub lost: u64,
    /// The number of customers that lost patience, for good.
    pub abandoned: u64,
    /// The total number of attempts of all these customers.
    pub attempts: u64,
    /// The total busy time of the servers.
    pub busy: f64,
    /// The integrals of the number of customers waiting and in the system.
    pub waiting: f64,
    pub present: f64,
    /// For each class, the number of customers served, and the sum of their waits.
    pub classes: Vec<(u64, f64)>,
    /// For each server of a load balancer, the number of customers sent to it; and for a ring, how
    /// many customers were sent to another server than the one for their key.
    pub sent: Vec<u64>,
    pub away: Option<u64>,
}

impl Run {
    /// The number of customers served.
    pub fn served(&self) -> f64 {
        self.waits.len() as f64
    }

    /// The mean time in the system of the served customers.
    pub fn time(&self) -> f64 {
        ratio(self.wait_sum + self.service_sum, self.served())
    }

    /// The number of customers that left, served or not.
    pub fn customers(&self) -> f64 {
        self.served() + (self.lost + self.abandoned) as f64
    }
}

/// How a customer's visit ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Served,
    Lost,
    Abandoned,
}

/// One customer's record, in units of time.
#[derive(Clone, Copy, Debug)]
pub struct Visit {
    pub number: u64,
    pub class: u32,
    pub arrival: f64,
    pub wait: f64,
    pub service: f64,
    pub departure: f64,
    pub retries: u32,
    pub outcome: Outcome,
}

/// The parameters of one replication.
#[derive(Clone, Copy, Debug)]
pub(super) struct Order {
    pub seed: u64,
    pub replication: u64,
    /// The numbers of departures before and during the measurements.
    pub warmup: usize,
    pub counted: usize,
}

impl Order {
    pub fn stream(&self, name: &str) -> Rng {
        Rng::new(self.seed, self.replication, name)
    }
}

/// The number of events between two checks for an interrupt.
pub(super) const BATCH: u32 = 1024;

/// Whether single times of a distribution have a positive probability, so that sums of them can be equal.
pub(super) fn is_discrete(times: &Distribution) -> bool {
    times.is_deterministic() || times.measured().is_some()
}

/// The load, or exactly 1 if it differs from that only by rounding, as with gaps of 0.1 and three services of 0.3.
pub(super) fn full_if_near(load: f64) -> f64 {
    if (load - 1.0).abs() < 1e-12 { 1.0 } else { load }
}

/// The start of a run with these arrivals and service times.
pub(super) fn start<'a>(
    arrivals: &Arrivals,
    services: impl IntoIterator<Item = &'a Distribution>,
) -> Now {
    let has_steps = arrivals.count().is_some() || arrivals.between().is_some_and(is_discrete);
    Now::start(has_steps || services.into_iter().any(is_discrete))
}

/// The earlier of two times, as a single instruction; `f64::min` also handles NaN.
#[inline(always)]
pub(super) fn earliest(a: f64, b: f64) -> f64 {
    if a < b { a } else { b }
}

/// The time of the instant that has this event and ends at `horizon`. If the next arrival belongs to it, that is
/// the time of the arrival, so that the servers stay in step with a trace whose own times have rounding errors.
#[inline(always)]
pub(super) fn instant(event: SimTime, arrival: SimTime, horizon: f64) -> SimTime {
    if arrival.exact() <= horizon {
        std::hint::cold_path();
        return arrival;
    }
    event
}

/// The quotient, or 0 for an empty whole.
pub(super) fn ratio(part: f64, whole: f64) -> f64 {
    if whole == 0.0 { 0.0 } else { part / whole }
}
