//! Which reads have missed which acknowledged updates. Stale reads and the time until an update is visible both
//! follow from that.
//!
//! A read can miss only an update that was acknowledged before the read began. As for linearizability, "before" refers
//! to the order of the history's events, because a client may begin a read at the very time at which its write has
//! ended. All starts and ends in these modules are therefore *positions* in that order, not times.

use pillars_history::consistency::{EventKind, History};

/// The positions of the start and the end of each operation. The end is infinite unless there is a reply, because an
/// unanswered update may take effect at any later time.
pub(crate) fn positions<Call, Reply>(history: &History<Call, Reply>) -> Vec<(f64, f64)> {
    let mut positions = vec![(0.0, f64::INFINITY); history.len()];
    for (position, event) in history.events().iter().enumerate() {
        match event.kind {
            EventKind::Invoked => positions[event.operation].0 = position as f64,
            EventKind::Returned => positions[event.operation].1 = position as f64,
            EventKind::TimedOut | EventKind::Failed => {}
        }
    }
    positions
}

/// The reads and the acknowledged updates of one key, or of a whole counter or set.
#[derive(Debug, Default)]
pub struct Misses {
    pub(crate) reads: Vec<JudgedRead>,
    /// Each update's index in the history, and the start of the last read that missed it, if any did.
    pub(crate) updates: Vec<(usize, Option<f64>)>,
}

/// An answered read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct JudgedRead {
    /// Its index in the history.
    pub index: usize,
    /// If the read is stale, the acknowledgement of the oldest update that it missed. A read of an
    /// invented value is always stale; if there was no update to miss, this is its own start.
    pub stale_since: Option<f64>,
    /// Whether it could have shown every update of its key, which a question about one element of a set cannot.
    pub is_whole: bool,
}

pub(crate) fn stale_operations(keys: &[Misses]) -> Vec<usize> {
    let reads = keys.iter().flat_map(|key| &key.reads);
    reads.filter(|read| read.stale_since.is_some()).map(|read| read.index).collect()
}

/// The number of stale reads, and of all answered reads, among the first `count` operations.
pub(crate) fn stale_reads(keys: &[Misses], count: usize) -> (usize, usize) {
    let reads = || keys.iter().flat_map(|key| &key.reads).filter(|read| read.index < count);
    (reads().filter(|read| read.stale_since.is_some()).count(), reads().count())
}

/// An acknowledged update, with its index in the history.
#[derive(Clone, Copy)]
pub(crate) struct Acknowledged {
    pub index: usize,
    pub invoked: f64,
    pub ended: f64,
}

/// Acknowledged updates in an order in which a read that misses one also misses the later ones. A read then costs
/// the same, however many updates it misses.
pub(crate) struct Backlog {
    pub updates: Vec<Acknowledged>,
    /// For each update, the earliest acknowledgement from there on.
    earliest: Vec<f64>,
    /// For each update, the latest start of a read whose misses begin there.
    latest_read: Vec<f64>,
}

impl Backlog {
    pub fn of(updates: Vec<Acknowledged>) -> Self {
        let mut earliest = vec![f64::INFINITY; updates.len() + 1];
        for (at, update) in updates.iter().enumerate().rev() {
            earliest[at] = earliest[at + 1].min(update.ended);
        }
        Self { latest_read: vec![f64::NEG_INFINITY; earliest.len()], earliest, updates }
    }

    /// Notes that a read, which `began` at that position, shows none of the updates from the index `first` on. Returns
    /// the oldest acknowledgement that it has missed, if any.
    pub fn miss_from(&mut self, first: usize, began: f64) -> Option<f64> {
        self.latest_read[first] = self.latest_read[first].max(began);
        Some(self.earliest[first]).filter(|it| *it < began)
    }

    /// The same for a read that returned the effect of an update which ended at the position `version`. It shows no
    /// update that began later. The updates must be in the order of their starts.
    pub fn miss_after(&mut self, version: f64, began: f64) -> Option<f64> {
        self.miss_from(self.first_after(version), began)
    }

    /// Whether such a read would miss an update. Nothing is noted.
    pub fn is_missed(&self, version: f64, began: f64) -> bool {
        self.earliest[self.first_after(version)] < began
    }

    fn first_after(&self, version: f64) -> usize {
        self.updates.partition_point(|it| it.invoked <= version)
    }

    /// Each update's index in the history, and the start of the last read that missed it.
    pub fn last_misses(&self) -> impl Iterator<Item = (usize, Option<f64>)> {
        let mut latest = f64::NEG_INFINITY;
        self.updates.iter().zip(&self.latest_read).map(move |(update, began)| {
            latest = latest.max(*began);
            (update.index, (latest > update.ended).then_some(latest))
        })
    }
}

/// The earlier of two positions, either of which may be missing.
pub(crate) fn earlier(one: Option<f64>, other: Option<f64>) -> Option<f64> {
    one.into_iter().chain(other).reduce(f64::min)
}
