//! The five safety properties of Raft (Ongaro 2014, figure 3.2), which a simulation checks after
//! every step.

mod election_safety;
mod leader_append_only;
mod leader_completeness;
mod log_matching;
mod state_machine_safety;

pub use election_safety::ElectionSafety;
pub use leader_append_only::LeaderAppendOnly;
pub use leader_completeness::LeaderCompleteness;
pub use log_matching::LogMatching;
pub use state_machine_safety::StateMachineSafety;

use super::members::Nodes;
use super::node::Raft;
use pillars_protocol::tools::actor::Property;

/// Returns all five properties.
pub fn all() -> Vec<Property<Raft>> {
    vec![
        ElectionSafety::property(),
        LeaderAppendOnly::property(),
        LogMatching::property(),
        LeaderCompleteness::property(),
        StateMachineSafety::property(),
    ]
}

/// What a property remembers of each node.
#[derive(Clone, Debug)]
struct PerNode<T>([T; Nodes::MOST]);

impl<T: Copy + Default> Default for PerNode<T> {
    fn default() -> Self {
        Self([T::default(); Nodes::MOST])
    }
}
