//! The shards and the groups of servers of labs 4 and 5.

use crate::actor::{Actor, Context};
use std::ops::Range;

/// The number of shards.
pub const SHARDS: usize = 6;

/// The number of groups. Each is a role of its own: group 0 is "red", 1 is "green" and 2 is "blue".
pub const GROUPS: usize = 3;

pub(super) const NAMES: [&str; GROUPS] = ["red", "green", "blue"];

/// The shard of a key: `key % SHARDS`.
pub const fn shard_of(key: u64) -> usize {
    (key % SHARDS as u64) as usize
}

/// The group that owns a shard at first: `shard % GROUPS`.
pub const fn first_owner(shard: usize) -> usize {
    shard % GROUPS
}

/// What the context of a handler knows about the groups of labs 4 and 5.
pub trait Groups {
    /// The numbers of the servers in a group.
    ///
    /// # Panics
    /// If there is no such group.
    fn group(&self, group: usize) -> Range<usize>;

    /// The group of a node, or `None` if the node is not a server.
    fn group_of(&self, node: usize) -> Option<usize> {
        (0..GROUPS).find(|group| self.group(*group).contains(&node))
    }
}

impl<A: Actor> Groups for Context<'_, A> {
    #[track_caller]
    fn group(&self, group: usize) -> Range<usize> {
        assert!(group < GROUPS, "Context::group: the groups are 0, 1 and 2, but not {group}");
        self.role(NAMES[group])
    }
}
