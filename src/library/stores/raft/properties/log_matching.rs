//! Log matching: two logs that have an entry with the same index and term are equal up to there
//! (Ongaro 2014, figure 3.2 and section 3.5).

use super::super::{Entry, Raft};
use super::PerNode;
use pillars_protocol::tools::actor::{Property, States};

/// Log matching: if two logs have an entry with the same index and term, they are equal up to that
/// entry.
///
/// It is enough to check that index and term determine the entry and the term of the entry before
/// it.
#[derive(Clone, Debug, Default)]
pub struct LogMatching {
    /// For each index and term, the entry, the term of the entry before it, and the node that had
    /// it first.
    known: Vec<Vec<(Entry, u64, usize)>>,
    /// For each node, the index up to which its log has been checked, and how often entries had
    /// been deleted by then.
    seen: PerNode<(u64, u64)>,
}

impl LogMatching {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Raft> {
        Property::new("log matching (Ongaro 2014, fig. 3.2)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Raft, _: &States) -> Result<(), String> {
        let log = &replica.log;
        let (seen, cuts) = self.seen.0[node];
        let (now, from) = log.cuts();
        let (last, _) = log.last();
        let same = match now.wrapping_sub(cuts) {
            0 => seen.min(last),
            1 => seen.min(from - 1),
            // Entries were deleted more than once, or the disk was replaced, so the whole log is
            // checked.
            _ => 0,
        };
        self.seen.0[node] = (last, now);
        for index in same.max(log.base().0) + 1..=last {
            let (Some(entry), Some(before)) = (log.entry(index), log.term(index - 1)) else {
                continue;
            };
            if self.known.len() <= index as usize {
                self.known.resize(index as usize + 1, vec![]);
            }
            let known = &mut self.known[index as usize];
            let Some((same, other, first)) = known.iter().find(|it| it.0.term == entry.term) else {
                known.push((*entry, before, node));
                continue;
            };
            let holders = || match *first == node {
                true => format!("two versions of the log of node {node}"),
                false => format!("nodes {first} and {node}"),
            };
            if same != entry {
                return Err(format!(
                    "{} have different entries {index}, both of term {}",
                    holders(),
                    entry.term
                ));
            }
            if *other != before {
                return Err(format!(
                    "{} have an entry {index} of term {}, but the entries \
                     before it have the terms {other} and {before}",
                    holders(),
                    entry.term
                ));
            }
        }
        Ok(())
    }
}
