//! The methods that put a scenario under load, and give its nodes queues.

use super::scenario::Scenario;
use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::checks::{at_least, not_negative};
use pillars_core::sim::Distribution;

impl Scenario {
    /// Lets requests arrive whether or not earlier ones were answered: an open system, whose load can be
    /// time-varying. Rates are per millisecond and for the whole cluster, so `Arrivals::poisson(0.5)` brings
    /// 500 requests a second. Each comes from one of the [`Scenario::clients`], chosen at random. In the
    /// history, client k has the processes whose numbers are k modulo the number of clients.
    ///
    /// A run may have 250,000 attempts, and panics beyond that.
    ///
    /// ```
    /// # use pillars_core::{arrivals::Arrivals, sim::Distribution};
    /// # use pillars_tools::cluster::Scenario;
    /// // M/M/1 at a load of 0.8.
    /// let busy = Scenario::nodes(1).arrivals(Arrivals::poisson(0.8)).service(Distribution::exponential(1.0));
    /// ```
    pub fn arrivals(mut self, arrivals: Arrivals) -> Self {
        self.demand.arrivals = Some(arrivals);
        self
    }

    /// Makes the load `factor` times the usual one, from a time in milliseconds to the next such change.
    /// Clients without [`Scenario::arrivals`] think so many times as fast. A factor of 0 stops the requests.
    ///
    /// # Panics
    /// If the time or the factor is negative.
    #[track_caller]
    pub fn load_from(mut self, time: f64, factor: f64) -> Self {
        const PLACE: &str = "Scenario::load_from";
        let factor = not_negative(PLACE, "factor", factor);
        self.demand.tempo.set(not_negative(PLACE, "time", time), factor);
        self
    }

    /// Lets clients retry a request that is refused or times out. Each *attempt* is an operation of its
    /// own in the history, so a write may take effect twice. Availability and latency are those of whole
    /// requests, from the first attempt to the end of the last. Retries end when the final reads begin.
    pub fn retries(mut self, backoff: Backoff) -> Self {
        self.demand.retries = Some(backoff);
        self
    }

    /// Sends each retry to a node that the request has not tried, chosen at random. After trying all, it
    /// begins again. In the results, a request belongs to the node that it tried first.
    pub fn failover(mut self) -> Self {
        self.demand.fails_over = true;
        self
    }

    /// Sets the time that a node needs for a client's request or another node's message, in milliseconds
    /// (default: none). It serves them one at a time, first come, first served, and the handler runs when
    /// the service ends, even if the client has given up. Timers and a node's messages to itself take no
    /// time. A crash empties the queue.
    pub fn service(mut self, time: Distribution) -> Self {
        self.supply.service = Some(time);
        self
    }

    /// Gives some nodes a [service time](Scenario::service) of their own.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn service_at(mut self, nodes: &[usize], time: Distribution) -> Self {
        for node in nodes {
            self.supply.at_nodes.insert(self.node("Scenario::service_at", *node), time.clone());
        }
        self
    }

    /// Gives the clients' requests a [service time](Scenario::service) of their own, at every node.
    /// Messages that have no service time pass the queue.
    pub fn request_service(mut self, time: Distribution) -> Self {
        self.supply.of_requests = Some(time);
        self
    }

    /// Bounds the queue of each node to so many requests and messages, including the one in service.
    /// A full node refuses requests, and loses messages.
    ///
    /// # Panics
    /// If the number is 0.
    #[track_caller]
    pub fn capacity(mut self, places: usize) -> Self {
        self.supply.capacity = Some(at_least("Scenario::capacity", "places", places, 1));
        self
    }

    pub(crate) fn can_flood(&self) -> bool {
        self.demand.can_flood()
    }
}
