//! What the judge of the labs arranges differently from the checkers of a `System`.

#[derive(Clone, Default)]
pub(crate) struct Policy {
    /// So many of the first nodes are clients. Each makes one call at a time, and waits for its response. If there are none,
    /// clients stand outside the system.
    pub client_nodes: usize,
    /// The nodes that never restart.
    pub spared: Vec<usize>,
    /// Whether calls must be answered after any faults, because only runs in which they can be are made.
    pub always_answers: bool,
    /// Whether stable storage is forbidden, because the use of the disk is a part of the task.
    pub needs_disks: bool,
}

impl Policy {
    pub fn has_client_nodes(&self) -> bool {
        self.client_nodes > 0
    }

    pub fn is_client(&self, node: usize) -> bool {
        node < self.client_nodes
    }
}
