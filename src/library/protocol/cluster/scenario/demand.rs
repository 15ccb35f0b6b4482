//! The work that the clients of a scenario bring, and the speed at which its nodes do it.

use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::latency::Latency;
use pillars_core::popularity::Popularity;
use pillars_core::rate_schedule::RateSchedule;
use pillars_core::shedding::SheddingPolicy;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(crate) struct Demand {
    pub arrivals: Option<Arrivals>,
    pub rates: RateSchedule,
    pub retries: Option<Backoff>,
    /// The retries that each new request adds to the budget.
    pub retry_budget: Option<f64>,
    pub fails_over: bool,
    pub popularity: Option<Popularity>,
    /// Whether the think time is 0.
    pub has_no_think: bool,
}

impl Demand {
    /// Whether nothing but the limits of a run bounds the number of its attempts.
    pub fn can_flood(&self) -> bool {
        self.arrivals.is_some() || self.retries.is_some() || self.has_no_think
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Supply {
    pub service: Option<Latency>,
    pub at_nodes: BTreeMap<usize, Latency>,
    pub of_requests: Option<Latency>,
    pub capacity: Option<usize>,
}

impl Supply {
    pub fn takes_time(&self) -> bool {
        self.all().next().is_some()
    }

    pub fn all(&self) -> impl Iterator<Item = &Latency> {
        self.service.iter().chain(&self.of_requests).chain(self.at_nodes.values())
    }

    /// The time that a node needs for a client's request or for a message, if it needs any.
    pub fn service(&self, node: usize, is_request: bool) -> Option<&Latency> {
        let of_requests = self.of_requests.as_ref().filter(|_| is_request);
        of_requests.or(self.at_nodes.get(&node)).or(self.service.as_ref())
    }
}

/// The nodes' shedding policies. They may hold a user's code, so they are not part of the [`Supply`], which outcomes keep.
#[derive(Clone, Debug, Default)]
pub(crate) struct Policies {
    pub common: Option<SheddingPolicy>,
    pub at_nodes: BTreeMap<usize, SheddingPolicy>,
}

impl Policies {
    pub fn of(&self, node: usize) -> Option<&SheddingPolicy> {
        self.at_nodes.get(&node).or(self.common.as_ref())
    }
}

/// The number of retries with which a budget begins, and up to which it saves.
const SAVED_RETRIES: f64 = 10.0;

/// The token bucket that limits the retries of all clients in a run.
pub(crate) struct RetryBudget {
    per_request: f64,
    left: f64,
}

impl RetryBudget {
    pub const fn new(per_request: f64) -> Self {
        Self { per_request, left: SAVED_RETRIES }
    }

    /// Adds the share of a new request.
    pub fn deposit(&mut self) {
        self.left = (self.left + self.per_request).min(self.per_request.max(SAVED_RETRIES));
    }

    /// Pays for a retry, and returns whether the budget had enough.
    pub fn withdraw(&mut self) -> bool {
        let has_enough = self.left >= 1.0;
        self.left -= f64::from(has_enough);
        has_enough
    }
}
