//! A *narrow* search looks for a lost change behind more timeouts than a complete search can afford. One client makes a change,
//! timeouts follow, and then a read. It proves nothing.

use super::explore::REST;
use super::sites::{Kind, Move};
use super::space::{Choice, Space};
use super::visited::Visited;
use crate::replay::Action;
use pillars_core::numbering::hash_of;

impl Space<'_> {
    /// Keeps the moves of that story. The change is made at the first node, and no timer fires while a call is open.
    pub fn narrow(&self, history: u32, moves: &mut Vec<Choice>) {
        let known = &self.histories.all[history as usize];
        let is_between_calls = known.requests == known.answered;
        moves.retain(|(node, it, _)| {
            match &self.sites.reactions.stimuli[it.stimulus as usize].action {
                Action::Request { call, .. } if known.requests == 0 => {
                    *node == 0 && !self.design.object.is_read(call)
                }
                Action::Request { call, .. } => {
                    is_between_calls && self.design.object.is_read(call)
                }
                _ => {
                    is_between_calls && known.requests < 2
                        || known.ledger.waiting() > 0 && it.kind == Kind::Receive
                }
            }
        });
    }

    /// Whether a narrow search goes on after a move of a node from the state `before`. It does if the node's memory is new beside
    /// that of some other node, under this history: a search of width 2 (Lipovetzky and Geffner, 2012). A move that changes no
    /// memory counts by its stimulus instead.
    pub fn is_novel(
        &self,
        visited: &mut Visited,
        before: &[u32],
        state: &[u32],
        node: usize,
        it: Move,
    ) -> bool {
        let (sites, rest) = state.split_at(state.len() - REST);
        let own = self.sites.memory_of(sites[node]);
        let cause = (own == self.sites.memory_of(before[node])).then_some(it.stimulus);
        let pairs = sites.iter().enumerate().map(|(other, site)| {
            hash_of(&(rest[0], rest[3], node, own, cause, other, self.sites.memory_of(*site)))
        });
        visited.has_new_feature(pairs) || !self.histories.all[rest[0] as usize].is_consistent
    }
}
