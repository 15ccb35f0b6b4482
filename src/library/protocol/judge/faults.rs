//! The nodes of a run, and the faults that strike them.

use crate::cluster::{FaultKind, Scenario, Swarm, Theme, log_uniform};
use pillars_core::sim::Rng;
use std::ops::Range;

/// The number of clients in a simulated run. They are the first nodes.
pub(super) const CLIENTS: usize = 4;

/// The number of clients in a crowd. Their calls can fill more than one batch of entries at a leader that is cut off.
pub(super) const CROWD: usize = 40;

/// A time that no run reaches, in milliseconds.
pub(super) const NEVER: f64 = 1e9;

/// The nodes of a system, by what may happen to them.
#[derive(Clone)]
pub(super) struct Layout {
    /// The number of nodes in each role.
    pub roles: Vec<usize>,
    /// The servers, group by group.
    pub groups: Vec<Range<usize>>,
    /// The nodes that do not restart: the clients and the view service.
    pub spared: Vec<usize>,
}

impl Layout {
    pub fn servers(&self) -> impl Iterator<Item = usize> {
        self.groups.iter().cloned().flatten()
    }

    /// A scenario without faults, in which clients make calls for so many milliseconds.
    pub fn calm(&self, until: f64, random: &mut Rng) -> Scenario {
        let scenario = Scenario::nodes(self.roles.iter().sum()).roles(self.roles.clone());
        let clients = scenario.clients(CLIENTS).think(log_uniform(2.0, 60.0, random)).reads(0.35);
        clients.until(until).settling(300.0).sparing(self.spared.clone()).seed(random.bits())
    }

    /// A scenario in which an adversary injects faults of these kinds, as it does for the fuzzer.
    pub fn attacked(&self, kinds: &[FaultKind], random: &mut Rng) -> Scenario {
        use Theme::*;
        let has_elections = self.groups[0].len() > 1 && kinds.contains(&FaultKind::Partition);
        let themes: &[Theme] = match has_elections {
            true => &[Mixed, Mixed, Traffic, Divergence, Divergence, Outage, Rivalry, Failover],
            false => &[Mixed, Traffic],
        };
        let theme = themes[random.below(themes.len())];
        let swarm = Swarm::draw(theme, &|kind| kinds.contains(&kind), true, random);
        let until = if has_elections { 1_000.0..4_000.0 } else { 200.0..1_500.0 };
        let until = log_uniform(until.start, until.end, random);
        // In half of the runs, clients mostly wait until the adversary wants a call.
        let think = [3.0, 20.0, 300.0, 1_000.0][random.below(4)];
        self.calm(until, random).think(think).swarmed(swarm)
    }
}

/// Crashes nodes for good.
pub(super) fn lost(
    scenario: Scenario,
    nodes: impl IntoIterator<Item = usize>,
    at: f64,
) -> Scenario {
    nodes.into_iter().fold(scenario, |scenario, node| scenario.crash(node, at..NEVER))
}

/// A random time in a period.
pub(super) fn during(period: Range<f64>, random: &mut Rng) -> f64 {
    period.start + (period.end - period.start) * random.uniform()
}
