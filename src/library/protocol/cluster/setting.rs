//! What a node can know about its scenario before a run.

/// The setting in which a node runs: the number of nodes and the speed of the network.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Setting {
    /// The number of nodes.
    pub nodes: usize,
    /// The mean time for a message and its response, in milliseconds, within a region; between
    /// regions it may be longer. It is 0 if there is only one node, or if the latency has no finite
    /// mean.
    pub round_trip: f64,
}

impl Setting {
    /// Checks that `timeout`, in milliseconds, is longer than the mean round trip. `place` and
    /// `what` name the method and the timeout in the message.
    ///
    /// # Panics
    /// If the timeout is not longer.
    #[track_caller]
    pub fn allows(&self, place: &str, what: &str, timeout: f64) {
        assert!(
            timeout > self.round_trip,
            "{place}: the {what} is {timeout} ms, but a message and its answer take {} ms on \
             average: it would be over before anybody can answer; give it more, or \
             Scenario::latency less",
            self.round_trip
        );
    }

    /// Checks that there are enough nodes for quorums of `size` nodes. `place` names the method in
    /// the message.
    ///
    /// # Panics
    /// If there are fewer nodes.
    #[track_caller]
    pub fn has_quorums(&self, place: &str, size: usize) {
        assert!(
            size <= self.nodes,
            "{place}: a quorum is of {size} nodes, but there are {}: nothing would ever be \
             decided; give smaller quorums, or Scenario::nodes more",
            self.nodes
        );
    }
}

/// How the settings of a scenario were made.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Origin {
    pub has_seed: bool,
    pub lists_calls: bool,
    pub has_disk: bool,
    pub has_steps: bool,
    pub has_think: bool,
    pub replaces_delays: bool,
    pub replaces_regions: bool,
    pub is_generated: bool,
}
