//! Leader completeness: an entry that is committed in a term is in the logs of the leaders of all
//! later terms (Ongaro 2014, figure 3.2 and section 3.6).

use super::super::Raft;
use super::PerNode;
use pillars_protocol::tools::actor::{Property, States};

/// Leader completeness: the log of a leader contains every entry that was committed in an earlier
/// term.
///
/// Only the last such entry is checked; log matching covers the ones before it.
#[derive(Clone, Debug, Default)]
pub struct LeaderCompleteness {
    /// For each term in which entries were committed: that term, and the index and term of the last such entry.
    committed: Vec<(u64, u64, u64)>,
    /// For each node, the commit index that was last observed, and the last term in which the node was seen to lead.
    seen: PerNode<(u64, u64)>,
}

impl LeaderCompleteness {
    /// The last entry that was committed before this term.
    fn before(&self, term: u64) -> Option<(u64, u64, u64)> {
        let count = self.committed.partition_point(|(in_term, ..)| *in_term < term);
        // The index from the last term can be lower than an earlier one, if that leader learned of
        // the commitment late.
        self.committed[..count].iter().copied().max_by_key(|(_, index, _)| *index)
    }

    fn lacks(&self, node: usize, replica: &Raft) -> Result<(), String> {
        let Some((in_term, index, term)) = self.before(replica.term()) else { return Ok(()) };
        match replica.log.term(index) {
            Some(own) if own == term => Ok(()),
            None if index < replica.log.base().0 => Ok(()),
            _ => Err(format!(
                "node {node} leads in term {} without entry {index} of term {term}, which was \
                 committed in term {in_term}",
                replica.term()
            )),
        }
    }
}

impl LeaderCompleteness {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Raft> {
        Property::new("leader completeness (Ongaro 2014, fig. 3.2)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Raft, all: &States) -> Result<(), String> {
        let (term, commit) = (replica.term(), replica.committed());
        let (seen, led) = self.seen.0[node];
        // Only a leader commits; the others learn of it.
        if replica.is_leader() && commit > seen {
            let at = self.committed.partition_point(|(in_term, ..)| *in_term < term);
            let entry = (term, commit, replica.log.term(commit).unwrap_or(0));
            match self.committed.get_mut(at) {
                Some(last) if last.0 == term => *last = entry,
                _ => self.committed.insert(at, entry),
            }
            for other in all.of::<Raft>().filter(|it| it.is_leader() && it.term() > term) {
                self.lacks(other.node, other)?;
            }
        }
        let leads = if replica.is_leader() { term } else { 0 };
        self.seen.0[node] = (commit, leads);
        if leads != led && leads != 0 { self.lacks(node, replica) } else { Ok(()) }
    }
}
