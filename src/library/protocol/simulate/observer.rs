//! Somebody who watches each step of a simulated run.

use crate::actor::{Event, Node, Output, Surroundings};

pub(crate) trait Observer {
    /// The node with this number is about to handle an event.
    fn before(&mut self, number: usize, node: &Node, event: &Event);

    /// The node has handled the event.
    fn after(&mut self, number: usize, node: &Node, around: &Surroundings, outputs: &[Output]);

    /// Sees the nodes at the end of the run.
    fn ends(&mut self, _nodes: &[Node]) {}
}
