//! The methods that put a scenario under load, and give its nodes queues.

use super::scenario::Scenario;
use pillars_core::arrivals::Arrivals;
use pillars_core::backoff::Backoff;
use pillars_core::checks::{at_least, not_negative};
use pillars_core::latency::Latency;
use pillars_core::shedding::SheddingPolicy;

impl Scenario {
    /// Lets requests arrive whether or not earlier ones were answered: an open system, whose load can be
    /// time-varying. Rates are per millisecond and for the whole cluster, so `Arrivals::poisson(0.5)` brings
    /// 500 requests a second. Each comes from one of the [`Scenario::clients`], chosen at random. In the
    /// history, client k has the processes whose numbers are k modulo the number of clients.
    ///
    /// A run may have 250,000 attempts, and panics beyond that.
    ///
    /// `Arrivals::schedule`, `Arrivals::modulated` and `Arrivals::trace` give rush hours, bursts and
    /// recorded times, and `Load::arrivals` converts a `Load`.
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

    /// Limits the [retries](Scenario::retries) of all clients together. Each new request adds
    /// `per_request` retries to a common budget, and a client retries only if the budget holds a
    /// whole retry. With 0.1, retries add at most 10 % to the load in the long run.
    ///
    /// The budget begins with ten retries. It saves up to ten, or what one request adds if that is
    /// more. `RetryStorm::budget` follows the same rule.
    ///
    /// # Panics
    /// If the number is negative or not finite.
    #[track_caller]
    pub fn retry_budget(mut self, per_request: f64) -> Self {
        let what = "number of retries for each request";
        self.demand.retry_budget = Some(not_negative("Scenario::retry_budget", what, per_request));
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
    ///
    /// The time is a `Distribution` or a `Latency::mixture`.
    pub fn service(mut self, time: impl Into<Latency>) -> Self {
        self.supply.service = Some(time.into());
        self
    }

    /// Gives some nodes a [service time](Scenario::service) of their own.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn service_at(mut self, nodes: &[usize], time: impl Into<Latency>) -> Self {
        let time = time.into();
        for node in nodes {
            self.supply.at_nodes.insert(self.node("Scenario::service_at", *node), time.clone());
        }
        self
    }

    /// Gives the clients' requests a [service time](Scenario::service) of their own, at every node.
    /// Messages that have no service time pass the queue.
    pub fn request_service(mut self, time: impl Into<Latency>) -> Self {
        self.supply.of_requests = Some(time.into());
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

    /// Gives the queue of each node a load shedding policy, whose times are in milliseconds. A node
    /// has a queue only if it has a [service time](Scenario::service).
    ///
    /// ```
    /// # use pillars_core::{shedding::SheddingPolicy, sim::Distribution};
    /// # use pillars_tools::cluster::Scenario;
    /// // A node spends no time on anything that has waited for more than 20 ms.
    /// let busy = Scenario::nodes(3).service(Distribution::exponential(1.0));
    /// let protected = busy.shedding(SheddingPolicy::deadline(20.0));
    /// ```
    ///
    /// The policy treats clients' requests and other nodes' messages alike, because most of the
    /// backlog of a replicated store consists of messages. A request that is shed is refused, and a
    /// message that is shed is lost, so the protocol must tolerate loss. Shedding takes no time. To
    /// shed only requests, set [`Scenario::request_service`] in place of [`Scenario::service`].
    ///
    /// A request to a replicated store passes several queues, so choose a deadline well below the
    /// clients' timeout. Serving the newest job first reorders messages, unless the `System` rules
    /// out `FaultKind::Reordering`. In that case each sender's messages keep their order.
    ///
    /// The policy sees only the jobs for which [`Scenario::capacity`] has room. Jobs go on arriving
    /// at a paused node, where they are judged as usual and grow older. A crash empties the queue
    /// and resets the policy.
    pub fn shedding(mut self, policy: SheddingPolicy) -> Self {
        self.policies.common = Some(policy);
        self
    }

    /// Gives some nodes a [shedding policy](Scenario::shedding) of their own.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn shedding_at(mut self, nodes: &[usize], policy: SheddingPolicy) -> Self {
        for node in nodes {
            let node = self.node("Scenario::shedding_at", *node);
            self.policies.at_nodes.insert(node, policy.clone());
        }
        self
    }

    pub(crate) fn can_flood(&self) -> bool {
        self.demand.can_flood()
    }
}
