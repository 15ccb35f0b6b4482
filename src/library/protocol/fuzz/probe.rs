//! Finds out, in a few runs, how fast a protocol is and what it supports.

use super::protocol::{Observed, Protocol, Subject};
use crate::cluster::{
    FaultKind, Indexes, Pace, REPLACED, Scenario, Swarm, Theme, Timers, panicked,
};
use crate::guarantees::Fuzzer;
use pillars_core::sim::{Distribution, Rng};
use std::panic::{AssertUnwindSafe, catch_unwind};

#[derive(Clone, Copy)]
pub(super) struct Abilities {
    /// Whether the nodes say how many entries they have compacted.
    pub indexes: Indexes,
    /// Whether the protocol carries out conditional requests. One that does not may refuse them, ignore them, take them
    /// for others, or panic.
    pub conditional: bool,
    /// Whether the nodes fall silent without requests, as those of Paxos do, while those of Raft elect a leader.
    pub needs_requests: bool,
    /// Whether the protocol has liveness guarantees of its own.
    pub owes: bool,
    timers: Timers,
}

impl Abilities {
    pub fn of(protocol: &dyn Protocol, subject: &Subject, fuzzer: &Fuzzer) -> Self {
        let roles = &subject.roles;
        let nodes = roles.iter().sum();
        let base = Scenario::nodes(nodes).roles(roles.clone()).caught();
        // The trials report a panic.
        let run = |scenario: Scenario| {
            catch_unwind(AssertUnwindSafe(|| protocol.run(&scenario))).map_err(panicked).ok()
        };
        let timers_in = |scenario: Scenario, pace: Pace| {
            let short = scenario.think(100.0).steps(4_000 * nodes as u64).measuring_timers();
            run(fuzzer.fitted(short, pace)).map(|it| it.watched.timers).unwrap_or_default()
        };
        let swarmed = |pace, seed| {
            let random = &mut Rng::new(seed, 0, "probe");
            let allows = |kind| seed > 0 && fuzzer.allows(kind);
            let swarm = Swarm::draw(Theme::Mixed, &allows, allows(FaultKind::Loss), random);
            timers_in(base.clone().swarmed(fuzzer.restrained(swarm)).seed(seed), pace)
        };
        let timers = Timers::measure(&swarmed);
        // Messages keep their order, so even a faulty protocol has no reason to delete entries.
        let calm = base.latency(Distribution::deterministic(1.0)).steps(40_000 * nodes as u64);
        let run = |it: Scenario| run(it.paced(timers.coarse_pace()));
        let busy = calm.clone().think(5.0).until(1_500.0).audited(Indexes::Exact);
        let is_shifted = |it: Observed| it.broken.is_some_and(|it| it.property == REPLACED);
        let indexes = match run(busy).is_some_and(is_shifted) {
            true => Indexes::UntilCompaction,
            false => Indexes::Exact,
        };
        let idle = calm.clone().clients(1).think(1e9).until(2_000.0);
        let needs_requests = run(idle).is_some_and(|it| it.messages.0 < 20 * nodes as u64);
        let mixed = calm.clients(1).think(5.0).until(2_000.0).reads(0.0).conditional(0.5);
        let conditional =
            subject.has_conditions && run(mixed).is_some_and(|it| has_conditions(&it));
        Self { indexes, conditional, needs_requests, owes: subject.owes, timers }
    }

    /// Draws the pace of a run, which may have to be long.
    pub fn pace(&self, is_long: bool, random: &mut Rng) -> Pace {
        let draw = if is_long { Timers::long_pace } else { Timers::pace };
        draw(&self.timers, random)
    }

    /// The milliseconds that the protocol gets to make progress in a run at this pace, before its lack is reported.
    pub fn patience(&self, pace: Pace) -> f64 {
        const UNITS: f64 = 5_000.0;
        self.timers.patience(pace, UNITS)
    }
}

/// Whether some conditional requests of a run have succeeded and some have failed.
fn has_conditions(outcome: &Observed) -> bool {
    outcome.broken.is_none() && [true, false].iter().all(|it| outcome.history.has_condition(*it))
}
