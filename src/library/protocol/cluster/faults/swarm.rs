//! Swarm testing (Groce and others, 2012): each run switches on a random subset of the kinds of fault, and draws how
//! often each of them strikes. One kind of fault often hides the effects of another, so runs with few kinds reach states
//! that runs with all kinds do not.

use super::FaultKind;
use pillars_core::sim::Rng;

/// What a run concentrates on. Some situations need several settings to agree, which chance alone would seldom bring about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Theme {
    /// All settings are independent.
    Mixed,
    /// Leaders change often and reach few nodes, so that logs diverge.
    Divergence,
    /// Reigns are long enough for leaders to react to missing nodes, and often one node stays away.
    Outage,
    /// Two candidates compete for the same voters, which restart.
    Rivalry,
    /// A leader is replaced while it still serves.
    Failover,
    /// Many requests fill the logs, while nodes fall behind and old messages arrive.
    Traffic,
}

/// The faults of one run, as probabilities. A probability of 0 switches its fault off.
#[derive(Clone, Debug, Default)]
pub(crate) struct Swarm {
    /// That a message is lost, and that it arrives twice.
    pub(crate) loss: f64,
    pub(crate) duplication: f64,
    /// That a message lags far behind the others.
    pub(crate) lagging: f64,
    /// Whether closed links may lose their messages, and whether they may hold them back.
    pub(crate) cuts: bool,
    pub(crate) holds: bool,
    /// That a closed link holds its messages back, if it may do both.
    pub(crate) holding: f64,
    /// That the next scene is an election, and otherwise that links are closed in it.
    pub(crate) elections: f64,
    pub(crate) splits: f64,
    /// That a leader reaches a majority in a scene, and the most scenes that it has.
    pub(crate) reach: f64,
    pub(crate) reign: usize,
    /// That the successor of a leader is elected while the leader still serves, and is asked to write at once.
    pub(crate) haste: f64,
    /// That an election is unusual: it has too few or too many voters, or voters with better logs.
    pub(crate) oddity: f64,
    /// That a candidate has a rival.
    pub(crate) rivals: f64,
    /// Whether one node takes no part in elections and reigns, so that the others have to do without it.
    pub(crate) has_outcast: bool,
    /// That a leader crashes when the next election begins.
    pub(crate) depositions: f64,
    /// That a scene stops one kind of message on all links.
    pub(crate) censoring: f64,
    /// The shortest and the longest duration of a scene other than an election.
    pub(crate) brief: f64,
    pub(crate) tempo: f64,
    /// That old messages arrive at a telling moment, and whether those may have arrived before.
    pub(crate) echoes: f64,
    pub(crate) repeats: bool,
    /// The mean time between the other moments at which old messages may arrive.
    pub(crate) echo_gap: f64,
    /// Whether nodes act only when a client asks, so that a candidate needs a request.
    pub(crate) needs_requests: bool,
    /// That nodes crash when a scene begins, after a node has sent something new or answered a client, and during a sync.
    pub(crate) scene_crashes: f64,
    pub(crate) reply_crashes: f64,
    pub(crate) sync_crashes: f64,
    /// That a crash strikes all nodes together.
    pub(crate) power_failures: f64,
    /// That a node is paused at a telling moment.
    pub(crate) pauses: f64,
    /// The factor by which the disks are slower while the faults last.
    pub(crate) disk: f64,
    /// That the adversary makes clients send requests during a scene.
    pub(crate) asking: f64,
    /// That such a request goes to the leader, and the most requests that a scene has on average.
    pub(crate) focus: f64,
    pub(crate) load: f64,
    /// How often the adversary tries to elect a node that lacks a committed entry.
    pub(crate) stale_elections: u32,
}

impl Swarm {
    /// Draws the faults of a run from those kinds that `allows` accepts. If links are not `lossy`, a partition holds
    /// messages back.
    pub fn draw(
        theme: Theme,
        allows: &dyn Fn(FaultKind) -> bool,
        lossy: bool,
        random: &mut Rng,
    ) -> Self {
        use FaultKind::{Crash, Delay, Duplication, Loss, Partition, Pause};
        let cuts = allows(Partition) && lossy;
        // With probability `on`, a log-uniform number from `low` to `high`, and otherwise 0.
        let mut rate = |is_allowed: bool, on: f64, low: f64, high: f64| {
            let (is_on, rate) = (random.uniform() < on, log_uniform(low, high, random));
            if is_allowed && is_on { rate } else { 0.0 }
        };
        let closes = allows(Partition) || allows(Delay);
        let remembers = allows(Delay) && (allows(Duplication) || allows(Partition));
        let tempo = rate(true, 1.0, 10.0, 500.0);
        let common = Self {
            loss: rate(allows(Loss), 0.2, 0.02, 0.3),
            duplication: rate(allows(Duplication), 0.2, 0.02, 0.3),
            lagging: rate(allows(Delay), 0.2, 0.05, 0.5),
            cuts,
            holds: allows(Delay) || allows(Partition) && !cuts,
            holding: rate(true, 0.3, 0.2, 1.0),
            elections: rate(closes, 0.6, 0.5, 1.0),
            splits: rate(closes, 0.9, 0.6, 1.0),
            reach: rate(true, 1.0, 0.25, 0.9),
            reign: 3,
            oddity: rate(true, 1.0, 0.3, 1.0),
            rivals: rate(true, 0.7, 0.1, 0.6),
            has_outcast: false,
            haste: rate(true, 0.3, 0.2, 1.0),
            depositions: rate(allows(Crash), 0.3, 0.3, 1.0),
            censoring: rate(closes, 0.25, 0.1, 0.6),
            brief: tempo / 8.0,
            tempo,
            echoes: rate(remembers, 0.55, 0.1, 1.0),
            repeats: allows(Duplication),
            echo_gap: 30.0,
            needs_requests: false,
            scene_crashes: rate(allows(Crash), 0.6, 0.15, 0.8),
            reply_crashes: rate(allows(Crash), 0.4, 0.03, 0.5),
            sync_crashes: rate(allows(Crash), 0.5, 0.01, 0.3),
            power_failures: rate(true, 0.35, 0.1, 0.7),
            pauses: rate(allows(Pause), 0.15, 0.02, 0.2),
            disk: rate(allows(Crash), 0.6, 2.0, 20.0).max(1.0),
            asking: rate(true, 1.0, 0.4, 1.0),
            focus: rate(true, 1.0, 0.3, 1.0),
            load: rate(true, 1.0, 3.0, 12.0),
            stale_elections: rate(closes, 0.8, 2.0, 6.0) as u32,
        };
        // Elections take long if other faults disturb them.
        let orderly = Self {
            elections: f64::from(closes),
            oddity: 0.1,
            rivals: 0.03,
            echo_gap: 300.0,
            loss: 0.0,
            lagging: 0.0,
            pauses: 0.0,
            censoring: 0.0,
            scene_crashes: rate(allows(Crash), 0.3, 0.1, 0.4),
            reply_crashes: rate(allows(Crash), 0.15, 0.03, 0.3),
            holding: rate(true, 0.15, 0.2, 1.0),
            ..common
        };
        match theme {
            Theme::Mixed => common,
            Theme::Divergence => Self {
                reach: rate(true, 1.0, 0.05, 0.3),
                reign: 1 + usize::from(rate(true, 0.3, 1.0, 1.0) > 0.0),
                haste: 0.0,
                depositions: rate(allows(Crash), 0.5, 0.8, 1.0),
                brief: 10.0,
                tempo: 100.0,
                echoes: rate(remembers, 0.6, 0.7, 1.0),
                asking: 0.9,
                focus: 1.0,
                load: 3.0,
                stale_elections: 6 * u32::from(closes),
                ..orderly
            },
            Theme::Outage => Self {
                has_outcast: rate(true, 0.6, 1.0, 1.0) > 0.0,
                reach: 0.5,
                reign: 1,
                haste: 0.0,
                depositions: 0.0,
                brief: 200.0,
                tempo: 400.0,
                asking: 0.8,
                focus: 1.0,
                load: 2.0,
                stale_elections: 6 * u32::from(closes),
                ..orderly
            },
            Theme::Rivalry => Self {
                rivals: 1.0,
                reach: 1.0,
                reign: 2,
                haste: 0.0,
                reply_crashes: rate(allows(Crash), 0.8, 0.5, 1.0),
                power_failures: 0.0,
                brief: 10.0,
                tempo: 40.0,
                ..orderly
            },
            Theme::Failover => Self {
                reach: 1.0,
                reign: 1,
                haste: 1.0,
                depositions: 0.0,
                scene_crashes: rate(allows(Crash), 0.5, 0.3, 1.0),
                brief: 10.0,
                tempo: 60.0,
                asking: 1.0,
                load: 3.0,
                stale_elections: 0,
                ..orderly
            },
            Theme::Traffic => Self {
                elections: rate(closes, 0.4, 0.1, 0.4),
                splits: rate(closes, 0.8, 0.2, 0.7),
                lagging: rate(allows(Delay), 0.5, 0.05, 0.5),
                reach: 0.8,
                brief: 20.0,
                tempo: rate(true, 1.0, 60.0, 300.0),
                echoes: rate(remembers, 0.8, 0.1, 1.0),
                asking: 1.0,
                focus: 0.3,
                load: rate(true, 1.0, 6.0, 40.0),
                ..common
            },
        }
    }

    /// The same faults on FIFO links, where neither one kind of message nor an old one can be held back alone.
    pub fn in_order(self) -> Self {
        Self { censoring: 0.0, echoes: 0.0, ..self }
    }

    /// The same faults, with disks that are never slow enough for a timer to notice.
    pub fn with_quick_disks(self) -> Self {
        Self { disk: 1.0, ..self }
    }

    /// Whether the run is mostly a series of elections, which take time.
    pub fn has_elections(&self) -> bool {
        self.elections >= 0.5
    }
}

/// A random number from `low` to `high` whose logarithm is uniformly distributed.
pub(crate) fn log_uniform(low: f64, high: f64, random: &mut Rng) -> f64 {
    low * (high / low).powf(random.uniform())
}

/// The numbers below `count` in a random order (Fisher and Yates).
pub(crate) fn shuffled(count: usize, random: &mut Rng) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    for last in (1..count).rev() {
        order.swap(last, random.below(last + 1));
    }
    order
}
