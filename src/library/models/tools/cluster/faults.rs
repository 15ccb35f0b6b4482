//! Faults, and the periods in which they are active.

use std::ops::Range;

/// A kind of fault that the checkers try. `System::without` and `Fuzzer::without` rule one out.
///
/// ```
/// # use pillars_state::protocols::Abd;
/// # use pillars_tools::fuzz::*;
/// let crash_stop = Fuzzer::new().without(FaultKind::Restart);
/// assert!(crash_stop.check(3, Abd::new).holds());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaultKind {
    /// A message is lost. Without this kind a partition only holds messages back, and a message is lost
    /// only if its sender or its receiver crashes.
    Loss,
    /// A message arrives more than once.
    Duplication,
    /// A message is held back for longer than timeouts last. Without this kind, pauses and partitions,
    /// the system is synchronous: timers wait for messages, and fire in the order of their deadlines.
    Delay,
    /// The network is partitioned.
    Partition,
    /// A node is paused.
    Pause,
    /// A node crashes.
    Crash,
    /// A node that has crashed starts again. Without this kind, a crash is permanent.
    Restart,
    /// Clocks run fast or slow, or differ from the start.
    ClockDrift,
    /// A wall clock jumps.
    ClockJump,
    /// A message overtakes an earlier one from the same sender. Without this kind, links are FIFO.
    Reordering,
}

/// One fault.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Fault {
    /// The links drop all messages. Each link is a pair of a sender and a receiver.
    Cut { links: Vec<(usize, usize)>, during: Range<f64> },
    /// The node is down. It restarts with its disk, or with an empty disk if `loses_disk` is set.
    Crash { node: usize, during: Range<f64>, loses_disk: bool },
    /// The node is paused. Its messages, timers and requests wait until it continues.
    Pause { node: usize, during: Range<f64> },
    /// The node's services and syncs take longer.
    Slow { node: usize, factor: f64, during: Range<f64> },
    /// Messages on the links take longer.
    Lag { links: Vec<(usize, usize)>, factor: f64, during: Range<f64> },
}

impl Fault {
    /// Its label in a chart.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Cut { .. } => "partition",
            Self::Crash { .. } => "crash",
            Self::Pause { .. } => "pause",
            Self::Slow { .. } => "slow node",
            Self::Lag { .. } => "slow link",
        }
    }

    /// Whether it strikes this node, or one of its links.
    pub fn touches(&self, other: usize) -> bool {
        match self {
            Self::Cut { links, .. } | Self::Lag { links, .. } => {
                links.iter().any(|it| it.0 == other || it.1 == other)
            }
            Self::Crash { node, .. } | Self::Pause { node, .. } | Self::Slow { node, .. } => {
                *node == other
            }
        }
    }

    /// The period in which the fault is active, in milliseconds.
    pub fn during(&self) -> &Range<f64> {
        match self {
            Self::Cut { during, .. }
            | Self::Crash { during, .. }
            | Self::Pause { during, .. }
            | Self::Slow { during, .. }
            | Self::Lag { during, .. } => during,
        }
    }

    /// A mutable reference to the period in which the fault is active.
    pub fn during_mut(&mut self) -> &mut Range<f64> {
        match self {
            Self::Cut { during, .. }
            | Self::Crash { during, .. }
            | Self::Pause { during, .. }
            | Self::Slow { during, .. }
            | Self::Lag { during, .. } => during,
        }
    }
}

/// A jump of a node's wall clock, by some milliseconds at some time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Jump {
    pub node: usize,
    pub by: f64,
    pub at: f64,
}

/// The links between nodes of different groups, in both directions.
pub(super) fn between(groups: &[&[usize]]) -> Vec<(usize, usize)> {
    let mut links = vec![];
    for (at, group) in groups.iter().enumerate() {
        for other in groups.iter().skip(at + 1) {
            for &a in *group {
                links.extend(other.iter().flat_map(|&b| [(a, b), (b, a)]));
            }
        }
    }
    links
}

/// The strategy of an adversary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Attack {
    /// Nodes crash or are cut off just after they have sent something.
    Chase,
    /// Two leaders each write entries that do not reach a majority. The first leader comes back, and is cut off again
    /// as soon as its entry is committed; then the second leader comes back (Ongaro 2014, figure 3.7).
    TwoLogs,
    /// Both halves of a cluster elect a leader with the vote of the same node, which restarts in between.
    TwoHalves,
    /// The node with the slowest clock becomes the leader, and is cut off from the other nodes.
    SlowLeader,
    /// A node is cut off while the leader has the request of its client, and all other nodes restart.
    PowerFailure,
    /// The leader crashes permanently just as nodes with fast clocks and empty logs start.
    Latecomers,
}
