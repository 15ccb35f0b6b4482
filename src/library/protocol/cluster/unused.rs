//! The settings of a scenario that have no effect on its runs.

use super::faults::Fault;
use super::scenario::Scenario;
use super::workload::Workload;
use pillars_core::doubt::unused;
use pillars_core::sim::Rng;

impl Scenario {
    /// Raises a doubt for each setting that runs with the object `O` ignore.
    pub(crate) fn check_use<O: Workload>(&self) {
        if self.origin.lists_calls && !self.origin.is_generated && self.keys > 1 {
            unused(
                "`keys` and `skewed_keys` have no effect, because the system lists its `calls`; put the keys into that \
                 list, or leave `calls` out.",
            );
        }

        let has_keys = self.keys == 1 || O::read_all(1) != O::read_all(3);
        self.check_settings(O::HAS_CLIENTS, has_keys || self.popularity().is_some());

        let random = &mut Rng::new(0, 0, "unused");
        if self.popularity().is_some_and(|keys| O::next_skewed(0, 0.5, keys, random).is_none()) {
            unused(
                "`skewed_keys` has no effect, because the object does not draw its keys by popularity; use \
                 `KeyValueSpec`, or implement `Workload::next_skewed`.",
            );
        }
    }

    fn check_settings(&self, has_clients: bool, has_keys: bool) {
        if self.origin.is_generated {
            return;
        }

        // A run lasts until its faults are over, so only clients can miss one.
        let periods = || self.faults.iter().map(Fault::during);
        // An earlier fault can keep their last requests open until the timeout.
        let open = periods()
            .filter(|it| it.start < self.until)
            .fold(self.until, |open, it| open.max(it.end));
        if has_clients && periods().any(|it| it.start >= open.min(self.until + self.timeout)) {
            unused(
                "A fault begins after the clients have stopped, so no request meets it; raise `until`.",
            );
        }
        let end = if has_clients { self.until } else { self.settled().end };
        if self.jumps.iter().any(|jump| jump.at >= end) {
            unused("A clock jumps after the end of the scenario; raise `until`.");
        }
        if self
            .faults
            .iter()
            .any(|fault| matches!(fault, Fault::Cut { links, .. } if links.is_empty()))
        {
            unused("A partition cuts no link; put different nodes on each of its sides.");
        }
        if self.origin.replaces_regions {
            unused(
                "A second call of `regions` has replaced the first; name all regions in one call.",
            );
        }
        if self.regions.as_ref().is_some_and(|(of, _)| of.iter().all(|region| *region == of[0])) {
            unused(
                "`regions` has no effect, because all nodes are in one region; name two, or set the `latency`.",
            );
        }
        if self.origin.replaces_delays {
            unused(
                "A second call of `region_delays` has replaced the first; name all regions in one call.",
            );
        }
        self.check_load(has_clients);
        self.check_remedies();
        if self.demand.popularity.is_some() && self.popularity().is_none() {
            unused(
                "`skewed_keys` has no effect, because a later call of `keys` has set another number of keys; leave \
                 `keys` out.",
            );
        }
        if !has_keys {
            unused(
                "`keys` has no effect, because the object has no keys; leave it out, or use `KeyValueSpec`.",
            );
        }
    }

    fn check_load(&self, has_clients: bool) {
        let (demand, supply) = (&self.demand, &self.supply);
        if (demand.arrivals.is_some() || demand.retries.is_some()) && !has_clients {
            unused(
                "`arrivals` and `retries` have no effect, because the object has no clients; leave them out.",
            );
        }
        if demand.arrivals.is_some() && self.origin.has_think {
            unused(
                "`think` has no effect, because requests come by `arrivals`; leave one of them out.",
            );
        }
        if demand.fails_over && demand.retries.is_none() {
            unused("`failover` has no effect, because no request is repeated; add `retries`.");
        }
        if demand.rates.last_change().is_some_and(|time| time >= self.until) {
            unused("The load changes after the clients have stopped; raise `until`.");
        }
        if demand.has_no_think && demand.arrivals.is_none() && demand.rates.changes_speed() {
            unused(
                "`load_from` and `warm_up` have no effect, because the clients do not think; give them a `think` time, or use \
                 `arrivals`.",
            );
        }
        if supply.capacity.is_some() && !supply.takes_time() {
            unused(
                "`capacity` has no effect, because nothing waits at a node; give the nodes a `service` time.",
            );
        }
        let slows_nothing = |fault: &Fault| matches!(fault, Fault::Slow { node, .. } if supply.service(*node, true).is_none());
        if !self.origin.has_disk && self.faults.iter().any(slows_nothing) {
            unused(
                "`slow` delays no message, because the node has no `service` time; set one, or use `slow_link`.",
            );
        }
    }

    fn check_remedies(&self) {
        if self.demand.retry_budget.is_some() && self.demand.retries.is_none() {
            unused("`retry_budget` has no effect, because no request is repeated; add `retries`.");
        }
        if self.policies.common.is_some() && !self.supply.takes_time() {
            unused(
                "`shedding` has no effect, because nothing waits at a node; give the nodes a `service` time.",
            );
        }
        let has_no_queue = |node: &&usize| self.supply.service(**node, true).is_none();
        if let Some(node) = self.policies.at_nodes.keys().find(has_no_queue) {
            unused(&format!(
                "`shedding_at` has no effect at node {node}, because nothing waits there; give the node a `service` time."
            ));
        }
    }

    /// Raises a doubt if a run that has ended had no syncs to merge.
    pub(crate) fn check_syncs(&self, has_synced: bool) {
        if self.has_group_commit && !has_synced {
            unused(
                "`group_commit` has no effect, because no node has synced a write; only an `Actor` that calls `write` \
                 and `sync` uses its disk.",
            );
        }
    }

    /// Whether a message takes time at this node.
    pub(crate) fn has_service(&self, node: usize) -> bool {
        self.supply.service(node, false).is_some()
    }

    /// Raises a doubt if a node has given a cost to a message that it has sent to itself.
    pub(crate) fn check_own_costs(&self, has_own_cost: bool) {
        if has_own_cost && !self.origin.is_generated {
            unused(
                "`service_factor` has no effect on a message that a node sends to itself, so that work takes no time; \
                 let another node send the message, or give it the factor 0.",
            );
        }
    }

    /// Raises a doubt if the scenario describes disks that no node needs.
    pub(crate) fn check_disks(&self, is_all_stable: impl FnOnce() -> bool) {
        if self.origin.has_disk && !self.origin.is_generated && is_all_stable() {
            unused(
                "`disk` has no effect, because the nodes have stable storage; leave it out, or use nodes that sync, \
                 such as `Raft::on_disk`.",
            );
        }
    }

    /// The scenario with the seed of some trials, which replaces its own.
    pub(crate) fn reseeded(self, seed: u64) -> Self {
        if self.origin.has_seed && self.seed != seed && !self.origin.is_generated {
            unused(
                "`simulate` uses the seed of its trials, and not that of the scenario; set it with `Trials::seed`.",
            );
        }
        self.seed(seed)
    }

    /// Notes whether the clients make the calls that a system lists.
    pub(crate) fn listing(mut self, lists_calls: bool) -> Self {
        self.origin.lists_calls = lists_calls;
        self
    }

    /// Marks settings that were drawn at random, and so need not all matter.
    pub(crate) fn generated(mut self) -> Self {
        self.origin.is_generated = true;
        self
    }
}
