//! Leader append-only: a leader never overwrites or deletes entries of its log (Ongaro 2014, figure
//! 3.2 and section 3.5).

use super::super::{Entry, Raft};
use super::PerNode;
use pillars_protocol::tools::actor::{Property, States};

/// Leader append-only: a leader only appends entries to its log.
///
/// Only the last entry is compared; log matching covers the ones before it.
#[derive(Clone, Debug, Default)]
pub struct LeaderAppendOnly {
    /// For each node that leads, its term, the index of its last entry, and that entry.
    last: PerNode<Option<(u64, u64, Option<Entry>)>>,
}

impl LeaderAppendOnly {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Raft> {
        Property::new("leader append-only (Ongaro 2014, fig. 3.2)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Raft, _: &States) -> Result<(), String> {
        if !replica.is_leader() {
            self.last.0[node] = None;
            return Ok(());
        }
        let (term, index) = (replica.term(), replica.last_index());
        if let Some((led, last, entry)) = &self.last.0[node]
            && *led == term
        {
            if index < *last {
                return Err(format!(
                    "node {node}, leader of term {term}, had {last} entries and now has {index}"
                ));
            }
            let now = replica.entry(*last);
            // A snapshot may have replaced the entry.
            if now.is_some() && now != entry.as_ref() {
                return Err(format!(
                    "node {node}, leader of term {term}, has replaced its entry {last}"
                ));
            }
            if index == *last {
                return Ok(());
            }
        }
        self.last.0[node] = Some((term, index, replica.entry(index).copied()));
        Ok(())
    }
}
