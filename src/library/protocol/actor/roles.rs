//! The roles of a system, and the numbers of their nodes.

use std::ops::Range;

/// The name of the only role of a system whose nodes are all alike.
pub(crate) const NODE: &str = "node";

/// The name and the nodes of each role.
#[derive(Clone, Debug, Default)]
pub(crate) struct Roles(pub Vec<(String, Range<usize>)>);

impl Roles {
    pub fn nodes(&self) -> usize {
        self.0.last().map_or(0, |(_, nodes)| nodes.end)
    }

    /// The index of a node's role.
    pub fn of(&self, node: usize) -> usize {
        self.0.partition_point(|(_, nodes)| nodes.end <= node)
    }

    /// The number of nodes that clients call.
    pub fn serving(&self) -> usize {
        self.0.first().map_or(0, |(_, nodes)| nodes.end)
    }

    pub fn sizes(&self) -> Vec<usize> {
        self.0.iter().map(|(_, nodes)| nodes.len()).collect()
    }

    /// Whether more than half of the nodes of each role are up.
    pub fn have_majorities(&self, is_up: impl Fn(usize) -> bool) -> bool {
        self.0
            .iter()
            .all(|(_, nodes)| 2 * nodes.clone().filter(|it| is_up(*it)).count() > nodes.len())
    }

    /// The name of a node: "shard 2" for node 2, or "coordinator" if it is the only one of its role.
    pub fn name(&self, node: usize) -> String {
        match &self.0[self.of(node)] {
            (role, nodes) if nodes.len() == 1 && role != NODE => role.clone(),
            (role, _) => format!("{role} {node}"),
        }
    }

    #[track_caller]
    pub fn named(&self, place: &str, name: &str) -> Range<usize> {
        let Some((_, nodes)) = self.0.iter().find(|(role, _)| role == name) else {
            let roles: Vec<&String> = self.0.iter().map(|(role, _)| role).collect();
            panic!("{place}: there is no role {name:?}; the roles are {roles:?}");
        };
        nodes.clone()
    }
}
