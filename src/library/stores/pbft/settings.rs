//! The settings of a PBFT replica, and whether they can work.

use super::{ByzantineFault, Pbft};
use pillars_core::checks::positive;
use pillars_protocol::tools::cluster::Setting;

impl Pbft {
    /// Sets the number of faulty replicas to tolerate (default: the largest number below n / 3).
    /// With too few nodes for it, the protocol is broken.
    ///
    /// If there are not more nodes than faults, the simulation panics.
    pub fn faults(self, faults: usize) -> Self {
        Self { faults: Some(faults), ..self }
    }

    /// Sets the size of a quorum (default: (n + f) / 2 + 1). If two quorums can have only faulty
    /// replicas in common, the protocol is broken.
    ///
    /// # Panics
    /// If the size is 0. If it is greater than the number of nodes, the simulation panics.
    ///
    /// ```
    /// # use pillars_core::sim::Trials;
    /// # use pillars_protocol::tools::actor::System;
    /// # use pillars_protocol::tools::cluster::Scenario;
    /// # use pillars_stores::pbft::*;
    /// // With quorums of two of four replicas, a lying primary makes the others disagree.
    /// let liar = |node| Pbft::new(node).quorum(2).traitor(0, ByzantineFault::Equivocates);
    /// let runs = System::of(4, liar).simulate(&Scenario::nodes(4), Trials::runs(3));
    /// assert_eq!(runs.safe().mean, 0.0);
    /// ```
    #[track_caller]
    pub fn quorum(self, replicas: usize) -> Self {
        assert!(
            replicas >= 1,
            "Pbft::quorum: a quorum must have at least 1 replica, but the size is 0"
        );
        Self { quorum: Some(replicas), ..self }
    }

    /// Makes the replica with the number `node` faulty: it deviates from the protocol as `behaviour` says. Call it on
    /// every replica, as in `|it| Pbft::new(it).traitor(0, ByzantineFault::Silent)`.
    ///
    /// If there is no such node, the simulation panics.
    pub fn traitor(self, node: usize, behaviour: ByzantineFault) -> Self {
        let of_this = if self.node == node { Some(behaviour) } else { self.behaviour };
        let mut traitors = self.traitors;
        traitors.push(node);
        Self { behaviour: of_this, traitors, ..self }
    }

    /// Sets the timeouts, in milliseconds. A client without a response asks all replicas after
    /// `patience` (default: 50). Replicas demand another primary if nothing is executed for
    /// `timeout` (default: 100).
    ///
    /// # Panics
    /// If one of them is not a positive number.
    #[track_caller]
    pub fn timing(self, patience: f64, timeout: f64) -> Self {
        const PLACE: &str = "Pbft::timing";
        let client_timeout = positive(PLACE, "patience of clients", patience);
        let view_timeout = positive(PLACE, "timeout of replicas", timeout);
        Self { client_timeout, view_timeout, ..self }
    }

    pub(super) fn tolerated_faults(&self, nodes: usize) -> usize {
        self.faults.unwrap_or((nodes - 1) / 3)
    }

    pub(super) fn quorum_of(&self, nodes: usize) -> usize {
        self.quorum.unwrap_or((nodes + self.tolerated_faults(nodes)) / 2 + 1)
    }

    /// Panics if the settings can never work in this scenario.
    pub(super) fn check_sizes(&self, setting: Setting) {
        let Setting { nodes, .. } = setting;
        let faults = self.tolerated_faults(nodes);
        assert!(
            faults < nodes,
            "Pbft::faults: clients believe what {faults} + 1 replicas say, but there are {nodes}; \
             give fewer faults, or Scenario::nodes more: 3 f + 1"
        );
        setting.has_quorums("Pbft::quorum", self.quorum_of(nodes));
        if let Some(traitor) = self.traitors.iter().find(|traitor| **traitor >= nodes) {
            panic!(
                "Pbft::traitor: there are {nodes} nodes, numbered from 0, but node {traitor} is to \
                 be a traitor"
            );
        }
    }
}
