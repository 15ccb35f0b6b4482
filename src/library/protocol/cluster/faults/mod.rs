//! Faults, and the periods in which they are active.

mod adversary;
mod archive;
mod pace;
mod reactive;
mod scenes;
mod swarm;

pub(crate) use adversary::{NodeStep, Order, SwarmAdversary};
pub(crate) use archive::Envelope;
pub(crate) use pace::{Pace, Timers};
pub(crate) use reactive::{Adversary, Wish};
pub(crate) use swarm::{Swarm, Theme, log_uniform, shuffled};

use std::ops::Range;

/// A kind of fault that the checkers try. `System::without` rules one out.
///
/// ```
/// # use pillars_stores::Abd;
/// # use pillars_protocol::tools::{actor::*, fuzz::*};
/// let crash_stop = System::of(3, Abd::new).without(FaultKind::Restart);
/// assert!(crash_stop.fuzz(1).holds());
/// ```
///
/// With all kinds of fault, the system is asynchronous, its links are fair-loss links, and its nodes crash
/// and recover. Each kind that you rule out makes this model stronger.
///
/// **Nodes.** A node may crash between two events, or while it waits for a sync. It then loses its memory,
/// its timers, and any of its latest writes that were not synced. On every kind of link, a crash may also
/// lose any of the node's messages that are still in flight. A node can therefore crash halfway through a
/// broadcast, including one that it makes at its start. On a FIFO link it loses the last messages, and
/// leaves no gap.
///
/// **Links.** A link may lose, repeat and reorder messages, but it never invents one.
///
/// **Time.** In an asynchronous system a timer may fire at any moment. A system without `Delay` and `Pause`
/// is *synchronous*, unless a partition can hold messages back. Messages then take negligible time: a timer
/// fires only if the network has been empty since it was set, and timers fire in the order of their
/// deadlines. Requests and restarts still come at any time.
///
/// **Clocks.** Clocks may run a fifth fast or slow. Without `ClockDrift` they are exact, and nodes that
/// start together and set equal timers run in *lockstep*: all timers of a round fire before its first
/// message arrives. See also `System::clock_skew`, and `Liveness` for the runs in which progress is
/// required.
///
/// The model is tested against the following known results. In each row, both the fuzzer and the model
/// checker pass the first protocol and find a counterexample to the second. In a clone of the repository,
/// `cargo test -p pillars-course theorems::` runs these tests.
///
/// | result | passes | fails |
/// |---|---|---|
/// | consensus takes *f* + 1 rounds (Fischer and Lynch) | `FloodSet` with 2 rounds for 1 crash, and 3 for 2 | a round fewer, or a crash more |
/// | it needs synchrony (Fischer, Lynch and Paterson) | `FloodSet` | with delays |
/// | it needs reliable links (the two generals) | `FloodSet` | with losses |
/// | two-phase commit blocks (Skeen) | without crashes | with one |
/// | reliable broadcast needs relaying (Hadzilacos and Toueg) | relayed; best effort without crashes | best effort with one crash |
/// | order needs FIFO links | numbered messages, despite crashes; the alternating bit; the snapshot of Chandy and Lamport | each with reordering |
/// | a perfect link can be built on a fair-loss link | repeating and remembering | without either |
/// | *R* + *W* must exceed *N* (Gifford) | 2 + 2 of 3 | 1 + 2 of 3 |
/// | a register needs more than 2*f* nodes (Attiya, Bar-Noy and Dolev) | 3 nodes for 1 crash | 2 nodes, which block or lose the write |
/// | masking Byzantine faults needs more than 4*f* nodes (Malkhi and Reiter) | 5 nodes for 1 Byzantine node | 4 nodes |
/// | a perfect failure detector needs synchrony (Chandra and Toueg) | a timeout of 110 ms for beats every 100 | with delays, or with 90 ms |
/// | its timeout must allow for drift | 160 ms | 140 ms |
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
pub(crate) enum Fault {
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
pub(crate) struct Jump {
    pub node: usize,
    pub by: f64,
    pub at: f64,
}

/// The links between nodes of different groups, in both directions.
pub(crate) fn between(groups: &[&[usize]]) -> Vec<(usize, usize)> {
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

/// What an adversary knows of the scenario that it attacks. Times are in the units of the scenario's pace.
#[derive(Debug)]
pub(crate) struct Target {
    pub nodes: usize,
    pub clients: usize,
    /// The number of nodes in each role.
    pub roles: Vec<usize>,
    /// The nodes that it leaves alone.
    pub spared: Vec<usize>,
    /// The drift of each node's clock.
    pub drifts: Vec<f64>,
    pub restarts: bool,
    pub until: f64,
    /// The mean time of a sync.
    pub sync: f64,
    pub seed: u64,
}

impl Target {
    /// The role of a node, and all nodes of that role.
    pub fn role_of(&self, node: usize) -> (usize, Range<usize>) {
        let (mut role, mut first) = (0, 0);
        while node >= first + self.roles[role] {
            (role, first) = (role + 1, first + self.roles[role]);
        }
        (role, first..first + self.roles[role])
    }
}
