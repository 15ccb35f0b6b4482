//! State-machine safety: if a node has executed an entry, no other node ever executes a different
//! entry at the same index (Ongaro 2014, figure 3.2 and section 3.6.3).

use super::super::{Entry, Raft};
use super::PerNode;
use pillars_protocol::tools::actor::{Property, States};

/// State-machine safety: all nodes execute the same commands in the same order.
#[derive(Clone, Debug, Default)]
pub struct StateMachineSafety {
    /// For each index, the entry that was executed first and its node, or `None` if it is only
    /// known from a snapshot.
    applied: Vec<Option<(Entry, usize)>>,
    /// For each node, how many entries it has executed.
    seen: PerNode<u64>,
}

impl StateMachineSafety {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Raft> {
        Property::new("state machine safety (Ongaro 2014, fig. 3.2)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Raft, _: &States) -> Result<(), String> {
        let (seen, now) = (self.seen.0[node], replica.applied());
        // After a crash, the node executes its log again.
        self.seen.0[node] = now;
        for index in seen + 1..=now {
            let at = index as usize - 1;
            if at >= self.applied.len() {
                self.applied.resize(at + 1, None);
            }
            let Some(entry) = replica.entry(index) else { continue };
            let (known, first) = self.applied[at].get_or_insert((*entry, node));
            if known != entry {
                let other =
                    if *first == node { "later".to_owned() } else { format!("node {node}") };
                return Err(format!(
                    "node {first} has executed an entry {index} of term {}, but {other} a \
                     different one of term {}",
                    known.term, entry.term
                ));
            }
        }
        Ok(())
    }
}
