//! The work that the clients of a scenario bring, and the speed at which its nodes do it.

use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::sim::Distribution;
use pillars_core::tempo::Tempo;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(super) struct Demand {
    pub arrivals: Option<Arrivals>,
    pub tempo: Tempo,
    pub retries: Option<Backoff>,
    pub fails_over: bool,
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
pub(super) struct Supply {
    pub service: Option<Distribution>,
    pub at_nodes: BTreeMap<usize, Distribution>,
    pub of_requests: Option<Distribution>,
    pub capacity: Option<usize>,
}

impl Supply {
    pub fn takes_time(&self) -> bool {
        self.all().next().is_some()
    }

    pub fn all(&self) -> impl Iterator<Item = &Distribution> {
        self.service.iter().chain(&self.of_requests).chain(self.at_nodes.values())
    }

    /// The time that a node needs for a client's request or for a message, if it needs any.
    pub fn service(&self, node: usize, is_request: bool) -> Option<&Distribution> {
        let of_requests = self.of_requests.as_ref().filter(|_| is_request);
        of_requests.or(self.at_nodes.get(&node)).or(self.service.as_ref())
    }
}
