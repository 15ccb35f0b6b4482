//! Learning: a value that a replica considers decided has really been chosen.

use super::single::{Ballot, Paxos};
use pillars_protocol::tools::actor::{Property, States};
use std::collections::{BTreeMap, BTreeSet};

/// A safety property of Paxos: a replica considers a value decided only if a quorum of acceptors
/// has accepted it in one ballot. This is the third safety requirement of Lamport (2001, section
/// 2.1).
#[derive(Clone, Debug, Default)]
pub struct Learning {
    /// The acceptors that were seen to accept a value in a ballot.
    votes: BTreeMap<(Ballot, i64), BTreeSet<usize>>,
}

impl Learning {
    /// The property, for `Actor::properties`.
    pub fn property() -> Property<Paxos> {
        Property::new("learning (Lamport 2001, section 2.1)", Self::default(), Self::check)
    }

    fn check(&mut self, node: usize, replica: &Paxos, all: &States) -> Result<(), String> {
        if let Some(vote) = replica.accepted() {
            self.votes.entry(vote).or_default().insert(node);
        }
        let Some(decided) = replica.decided_value() else { return Ok(()) };
        let (_, quorum) = replica.quorum_sizes(all.count());
        let is_chosen = |((_, value), voters): (&(Ballot, i64), &BTreeSet<usize>)| -> bool {
            *value == decided && voters.len() >= quorum
        };
        match self.votes.iter().any(is_chosen) {
            true => Ok(()),
            false => Err(format!(
                "node {node} considers {decided} decided, but no {quorum} acceptors have accepted \
                 it in one ballot"
            )),
        }
    }
}
