//! Election safety: at most one leader is elected in a term (Ongaro 2014, figure 3.2 and section
//! 3.4).

use super::super::Raft;
use super::PerNode;
use pillars_protocol::tools::actor::{Property, States};
use std::collections::BTreeMap;

/// Election safety: at most one leader is elected in each term.
#[derive(Clone, Debug, Default)]
pub struct ElectionSafety {
    leaders: BTreeMap<u64, usize>,
    /// For each node, the last term in which it was seen to lead.
    seen: PerNode<u64>,
}

impl ElectionSafety {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Raft> {
        Property::new("election safety (Ongaro 2014, fig. 3.2)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Raft, _: &States) -> Result<(), String> {
        let term = replica.term();
        if !replica.is_leader() || self.seen.0[node] == term {
            return Ok(());
        }
        self.seen.0[node] = term;
        match *self.leaders.entry(term).or_insert(node) {
            leader if leader == node => Ok(()),
            leader => Err(format!("nodes {leader} and {node} were both elected in term {term}")),
        }
    }
}
