//! A run, reduced to what the clients and the queues show in each of some periods.

use crate::tools::actor::Probe;
use pillars_core::traffic::{Attempt, Fate, Traffic};
use std::collections::BTreeMap;
use std::ops::Range;

/// Some requests, and how many of them have failed, or have got a stale response.
#[derive(Clone, Copy, Debug, Default)]
pub struct Count {
    pub requests: usize,
    pub failed: usize,
    pub stale: usize,
}

impl Count {
    pub fn failing(self) -> f64 {
        self.failed as f64 / self.requests.max(1) as f64
    }

    /// The share of the responses that are stale.
    pub fn staleness(self) -> f64 {
        self.stale as f64 / self.answered().max(1) as f64
    }

    pub const fn answered(self) -> usize {
        self.requests - self.failed
    }

    pub const fn plus(self, other: Self) -> Self {
        Self {
            requests: self.requests + other.requests,
            failed: self.failed + other.failed,
            stale: self.stale + other.stale,
        }
    }

    pub fn total<'a>(windows: impl IntoIterator<Item = &'a Window>) -> Self {
        windows.into_iter().fold(Self::default(), |sum, it| sum.plus(it.all))
    }
}

/// A part of the requests, which may be down while the others are answered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    Node(usize),
    Call(String),
}

#[derive(Clone, Debug, Default)]
pub struct Window {
    /// The requests that began in the period.
    pub all: Count,
    pub groups: BTreeMap<Group, Count>,
    /// The mean number of jobs that wait at all nodes and disks together.
    pub queue: f64,
    /// The mean age of the attempts that got their replies in the period, even if their clients had given up. It shows
    /// a backlog inside an actor, which no queue of the simulator holds.
    pub age: Option<f64>,
    /// The answered requests per millisecond, if clients wait for their responses. Such clients send fewer requests to a
    /// slow system, which may therefore collapse without a single failure.
    pub throughput: Option<f64>,
}

impl Window {
    pub fn count(&self, group: &Group) -> Count {
        self.groups.get(group).copied().unwrap_or_default()
    }

    /// The mean number of those clients that wait for a response, by Little's law.
    pub fn waiting(&self) -> f64 {
        self.throughput.unwrap_or(0.0) * self.age.unwrap_or(0.0)
    }
}

/// Divides a period of a run into so many windows. A request that is not answered within `patience` has failed.
pub fn windows(probe: &Probe, period: Range<f64>, count: usize, patience: f64) -> Vec<Window> {
    let (traffic, length) = (&probe.traffic, (period.end - period.start) / count as f64);
    let index = |time: f64| {
        period.contains(&time).then(|| (((time - period.start) / length) as usize).min(count - 1))
    };

    // Each window has a count for each node, and then one for each kind of call.
    let mut counts = vec![vec![Count::default(); traffic.nodes + traffic.calls.len()]; count];
    for request in traffic.attempts.iter().filter(|it| it.fate.is_some()) {
        let failed = usize::from(request.latency().is_none_or(|it| it > patience));
        let stale = usize::from(failed == 0 && request.fate == Some(Fate::Stale));
        for at in times_of(request, traffic, patience).filter_map(index) {
            for group in [request.first_node, traffic.nodes + request.call] {
                counts[at][group] = counts[at][group].plus(Count { requests: 1, failed, stale });
            }
        }
    }

    let mut ages = vec![(0.0, 0.0); count];
    for &(attempt, time) in &probe.replies {
        if let (Some(at), Some(attempt)) = (index(time), traffic.attempts.get(attempt)) {
            ages[at] = (ages[at].0 + time - attempt.sent, ages[at].1 + 1.0);
        }
    }

    let window = |at: usize| {
        let during = period.start + at as f64 * length..period.start + (at + 1) as f64 * length;
        let nodes = (0..traffic.nodes).map(Group::Node);
        let groups = nodes.chain(traffic.calls.iter().cloned().map(Group::Call));
        let queues = traffic.occupancy.iter().chain(&traffic.disks);
        let all = counts[at][..traffic.nodes].iter().copied().fold(Count::default(), Count::plus);
        Window {
            all,
            groups: groups.zip(counts[at].iter().copied()).collect(),
            queue: queues.map(|it| it.waiting.mean(&during)).sum(),
            age: (ages[at].1 > 0.0).then(|| ages[at].0 / ages[at].1),
            throughput: traffic.is_closed.then(|| all.answered() as f64 / length),
        }
    };
    (0..count).map(window).collect()
}

/// The times at which a request counts. A client that waits for its answer sends nothing else while it retries, so an
/// outage would leave no trace in later windows. Its request therefore counts again whenever its patience is used up.
fn times_of(request: &Attempt, traffic: &Traffic, patience: f64) -> impl Iterator<Item = f64> {
    let first = request.first_sent;
    let life = if traffic.is_closed { request.ended.min(traffic.until) - first } else { 0.0 };
    (0..((life / patience) as usize).max(1)).map(move |turn| first + turn as f64 * patience)
}
