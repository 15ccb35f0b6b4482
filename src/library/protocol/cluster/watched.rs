//! What the checkers learn from a run besides its history: what has happened in it, and what is still owed at its end.

use super::faults::Timers;
use std::ops::BitOrAssign;

/// What has happened in some runs. Each number is a set: of the variants of the messages' enum, or of promises.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Seen {
    /// The kinds of message that were handled, and the kinds of timer that were set and that fired.
    pub handled: u64,
    pub set: u64,
    pub fired: u64,
    /// Whether a message from another node has arrived.
    pub has_arrived: bool,
    /// The liveness guarantees that have come due, and the `sometimes` conditions that have held.
    pub due: u32,
    pub sighted: u32,
}

impl Seen {
    /// The set that has only this variant. An enum's variants from the 64th on count as one.
    pub fn kind(variant: u64) -> u64 {
        1 << variant.min(63)
    }
}

impl BitOrAssign for Seen {
    fn bitor_assign(&mut self, other: Self) {
        self.handled |= other.handled;
        self.set |= other.set;
        self.fired |= other.fired;
        self.has_arrived |= other.has_arrived;
        self.due |= other.due;
        self.sighted |= other.sighted;
    }
}

/// A promise of progress that has come due, and has not been kept by the end of a run.
#[derive(Clone, Debug)]
pub(crate) struct Debt {
    pub property: &'static str,
    /// The time at which it came due, in milliseconds.
    pub since: f64,
    /// The request that waits, if the guarantee is about one, and otherwise the states of the nodes in words.
    pub request: Option<usize>,
    pub states: String,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Watched {
    pub seen: Seen,
    pub debts: Vec<Debt>,
    /// The times at which the nodes of a system have crashed.
    pub crashes: Vec<f64>,
    /// The nodes' timers, if the scenario measures them.
    pub timers: Timers,
}
