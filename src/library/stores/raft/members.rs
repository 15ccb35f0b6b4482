//! Members of a cluster: sets of nodes, and majorities of one or two sets.

use pillars_protocol::encoded;
use std::fmt;

/// A set of nodes, numbered from 0 to 63.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Nodes(u64);

impl Nodes {
    /// The greatest possible number of nodes.
    pub(super) const MOST: usize = 64;

    /// The nodes with numbers below `count`, which is from 1 to 64.
    pub(super) const fn below(count: usize) -> Self {
        Self(u64::MAX >> (Self::MOST - count))
    }

    /// The set of these nodes, whose numbers are below 64.
    pub(super) fn of(nodes: &[usize]) -> Self {
        nodes.iter().fold(Self(0), |set, node| set.with(*node))
    }

    /// The set with one more node.
    pub(super) const fn with(self, node: usize) -> Self {
        Self(self.0 | 1 << node)
    }

    /// The set without a node.
    pub(super) const fn without(self, node: usize) -> Self {
        Self(self.0 & !(1 << node))
    }

    /// The intersection of two sets.
    pub(super) const fn and(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Returns whether a node is in the set.
    pub const fn contains(self, node: usize) -> bool {
        self.0 >> node & 1 == 1
    }

    /// Returns the number of nodes in the set.
    pub const fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    /// Returns the nodes in ascending order.
    pub fn iter(self) -> impl Iterator<Item = usize> {
        let mut left = self.0;
        std::iter::from_fn(move || {
            let node = left.trailing_zeros() as usize;
            left &= left.wrapping_sub(1);
            (node < Self::MOST).then_some(node)
        })
    }
}

/// Written as "{0, 2, 3}".
impl fmt::Debug for Nodes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// The members of a Raft cluster. While they change, both the old and the new members must agree
/// (joint consensus; Ongaro 2014, section 4.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Members {
    /// The nodes that vote.
    pub voters: Nodes,
    /// The new members, while a change is in progress. They vote too, and will vote alone when the
    /// change is complete.
    pub next: Option<Nodes>,
}

encoded! { struct Nodes(u64) }
encoded! { struct Members { voters, next } }

impl Members {
    pub(super) const fn of(voters: Nodes) -> Self {
        Self { voters, next: None }
    }

    /// Returns all nodes that vote.
    pub fn everyone(self) -> Nodes {
        self.next.map_or(self.voters, |next| self.voters.and(next))
    }

    /// Whether `nodes` are enough for a decision: a majority of each set, less `short`, which is 0
    /// unless the protocol is deliberately broken.
    pub(super) fn agree(self, nodes: Nodes, short: usize) -> bool {
        self.reached(short, |node| nodes.contains(node)).unwrap_or(false)
    }

    /// The greatest value that enough nodes have reached for a decision.
    pub(super) fn reached<T: PartialOrd + Copy>(
        self,
        short: usize,
        value: impl Fn(usize) -> T,
    ) -> Option<T> {
        let first = reached_by(self.voters, short, &value)?;
        let Some(next) = self.next else { return Some(first) };
        let second = reached_by(next, short, &value)?;
        Some(if second < first { second } else { first })
    }
}

fn reached_by<T: PartialOrd + Copy>(
    nodes: Nodes,
    short: usize,
    value: &impl Fn(usize) -> T,
) -> Option<T> {
    let needed = (nodes.count() / 2 + 1).saturating_sub(short).max(1);
    let mut greatest: Option<T> = None;
    for node in nodes.iter() {
        let it = value(node);
        let have = nodes.iter().filter(|other| value(*other) >= it).count();
        if have >= needed && greatest.is_none_or(|greatest| it > greatest) {
            greatest = Some(it);
        }
    }
    greatest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn majorities_and_what_they_reached() {
        let five = Members::of(Nodes::below(5));
        for (nodes, agree) in [(&[0, 1][..], false), (&[0, 1, 4], true), (&[0, 1, 7, 8], false)] {
            assert_eq!(five.agree(Nodes::of(nodes), 0), agree, "{nodes:?}");
        }
        assert!(five.agree(Nodes::of(&[0, 1]), 1));
        let matched = [9, 3, 7, 1, 5];
        assert_eq!(five.reached(0, |node| matched[node]), Some(5));
        assert_eq!(five.reached(1, |node| matched[node]), Some(7));
        assert_eq!(Members::of(Nodes::of(&[0, 3])).reached(0, |node| matched[node]), Some(1));
        assert_eq!(Members::of(Nodes::default()).reached(0, |_| 1), None);
        assert_eq!(Nodes::below(64).count(), 64);
    }

    #[test]
    fn while_it_changes_both_majorities_are_needed() {
        let joint = Members { voters: Nodes::below(3), next: Some(Nodes::of(&[2, 3, 4, 5, 6])) };
        for (nodes, agree) in
            [(&[0, 1][..], false), (&[2, 3, 4], false), (&[1, 2, 3, 4], true), (&[0, 1, 3], false)]
        {
            assert_eq!(joint.agree(Nodes::of(nodes), 0), agree, "{nodes:?}");
        }
        let matched = [9, 9, 2, 4, 5, 6, 1];
        assert_eq!(joint.reached(0, |node| matched[node]), Some(4));
        assert_eq!(format!("{:?}", joint.everyone()), "{0, 1, 2, 3, 4, 5, 6}");
    }
}
