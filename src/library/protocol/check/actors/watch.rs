//! Shows the guarantees each state through which a move leads, also between two messages that a node sends to itself.

use super::memories::BROKEN;
use super::sites::Move;
use super::space::{Look, Space};
use crate::actor::{Node, Nodes, States};

impl Space<'_> {
    /// Checks the states through which a node passes within a move, and shows all of its states to the properties. The
    /// `sites` and the `history` are those after the move. Returns whether all is well.
    pub fn watch(
        &mut self,
        sites: &[u32],
        (before, history): (u32, u32),
        (node, it): (usize, Move),
        memory: &mut u32,
    ) -> bool {
        let mut passing = sites.to_vec();
        for local in self.sites.reactions.all[it.reaction as usize].passes.clone() {
            passing[node] = self.sites.site(&[local]);
            if self.look(&passing, before, 0).0 == Look::Broken
                || !self.remember(&passing, before, node, memory)
            {
                return false;
            }
        }
        self.remember(sites, history, node, memory)
    }

    fn remember(&mut self, sites: &[u32], history: u32, node: usize, memory: &mut u32) -> bool {
        if self.design.monitor.is_empty() {
            return true;
        }
        let answered = self.histories.all[history as usize].answered;
        let fields = sites.iter().map(|site| self.sites.memory_of(*site));
        let view = Vec::from_iter([node as u32, answered].into_iter().chain(fields));
        let view = self.memories.views.number(&view).0;

        *memory = self.memories.after.get(*memory, view).unwrap_or_else(|| {
            let nodes: Vec<&Node> = sites.iter().map(|site| self.sites.node(*site)).collect();
            let states = States { nodes: Nodes::Gathered(&nodes), answered: answered as usize };
            let next = self.memories.check(*memory, node, &states);
            self.memories.after.insert(*memory, view, next)
        });
        *memory != BROKEN
    }
}
