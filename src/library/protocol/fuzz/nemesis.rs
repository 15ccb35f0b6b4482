//! Random fault injection, to test protocols that claim to tolerate faults.

use crate::cluster::{Scenario, shuffled};
use pillars_core::checks::positive;
use pillars_core::sim::Rng;
use std::ops::Range;

/// A generator of scenarios with random faults, like the nemesis of a Jepsen test. Each seed gives another scenario.
/// The faults are full, partial and one-way partitions, isolated nodes, single and repeated crashes, pauses, lost and
/// duplicated messages, and clock errors.
///
/// By default a scenario lasts 1 s and has 1 to 6 faults, and crashed nodes keep their disks. Each of the following
/// also applies to half of the scenarios: up to 10 % of the messages are lost; up to 10 % are duplicated; clocks are up
/// to 100 ms off and drift by up to 1 %. Each node has one client, which uses two keys and waits 10 ms on average
/// between its requests.
#[derive(Clone, Debug)]
pub struct Nemesis {
    nodes: usize,
    faults: usize,
    until: f64,
    loss: f64,
    duplication: f64,
    drift: f64,
    crashes: bool,
    cuts: bool,
    loses_disks: bool,
    shakes_bridges: bool,
}

/// The kinds of fault.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Partition,
    Bridge,
    OneWay,
    Isolation,
    Crash,
    Flapping,
    Pause,
}

impl Nemesis {
    /// Creates a generator for clusters of this many nodes.
    ///
    /// # Panics
    /// If there are no nodes, or more than 1,000.
    #[track_caller]
    pub fn new(nodes: usize) -> Self {
        assert!(
            (1..=1000).contains(&nodes),
            "Nemesis::new: there must be from 1 to 1000 nodes, but there are {nodes}"
        );
        Self {
            nodes,
            faults: 6,
            until: 1_000.0,
            loss: 0.1,
            duplication: 0.1,
            drift: 0.01,
            crashes: true,
            cuts: true,
            loses_disks: false,
            shakes_bridges: false,
        }
    }

    /// Sets the maximum number of faults in a scenario (default: 6).
    ///
    /// # Panics
    /// If the number is 0.
    #[track_caller]
    pub fn faults(self, most: usize) -> Self {
        assert!(most >= 1, "Nemesis::faults: there must be at least 1 fault, but there are 0");
        Self { faults: most, ..self }
    }

    /// Sets the time at which clients stop sending requests, in milliseconds (default: 1,000). All faults begin before
    /// this time.
    ///
    /// # Panics
    /// If it is not a positive number.
    #[track_caller]
    pub fn until(self, time: f64) -> Self {
        Self { until: positive("Nemesis::until", "end", time), ..self }
    }

    /// Sets the highest probabilities that a message is lost and that it is duplicated, from 0 to 1 (default: 0.1
    /// each).
    ///
    /// # Panics
    /// If they are not between 0 and 1.
    #[track_caller]
    pub fn network(self, loss: f64, duplication: f64) -> Self {
        assert!(
            (0.0..=1.0).contains(&loss) && (0.0..=1.0).contains(&duplication),
            "Nemesis::network: the probabilities must be between 0 and 1, but they are {loss} and \
             {duplication}"
        );
        Self { loss, duplication, ..self }
    }

    /// Sets the maximum drift of the clocks: 0.01, the default, lets a clock run up to 1 % fast or slow.
    ///
    /// # Panics
    /// If it is not at least 0 and below 1.
    #[track_caller]
    pub fn drift(self, most: f64) -> Self {
        assert!(
            (0.0..1.0).contains(&most),
            "Nemesis::drift: the drift must be at least 0 and below 1, but it is {most}; give 0.01 \
             for one percent"
        );
        Self { drift: most, ..self }
    }

    /// Leaves crashes out of the scenarios.
    pub fn without_crashes(self) -> Self {
        Self { crashes: false, ..self }
    }

    /// Leaves partitions of every kind out of the scenarios, so that the faults are only crashes and pauses. Lost and
    /// duplicated messages are set separately, by [`Nemesis::network`].
    pub fn only_crashes(self) -> Self {
        Self { cuts: false, ..self }
    }

    /// Lets some nodes lose their disks when they crash. Each scenario chooses a random minority of the nodes for this,
    /// and the other nodes keep their disks. Few protocols tolerate this fault.
    pub fn losing_disks(self) -> Self {
        Self { loses_disks: true, ..self }
    }

    /// Adds a fault to every scenario that tests what a node remembers after a restart. Two halves of the cluster can
    /// reach each other only through one node, the bridge, which crashes repeatedly for a few milliseconds. So the
    /// bridge may make a promise to one half, restart, and at once get a conflicting request from the other half.
    ///
    /// # Panics
    /// If there are fewer than 3 nodes.
    #[track_caller]
    pub fn shaking_bridges(self) -> Self {
        assert!(
            self.nodes >= 3,
            "Nemesis::shaking_bridges: a bridge needs a node on either side, so at least 3 in all, \
             but there are {}",
            self.nodes
        );
        Self { shakes_bridges: true, ..self }
    }

    /// Generates the scenario for a seed. You can change the result like any other [`Scenario`].
    pub fn run(&self, seed: u64) -> Scenario {
        let mut random = Rng::new(seed, 0, "nemesis");
        let base = Scenario::nodes(self.nodes)
            .generated()
            .seed(seed)
            .keys(2)
            .think(10.0)
            .until(self.until);
        let mut scenario = self.network_and_clocks(base, &mut random);
        let order = shuffled(self.nodes, &mut random);
        let forgetful = &order[..(self.nodes - 1) / 2];
        let kinds = self.kinds();
        for _ in 0..1 + random.below(self.faults) {
            let kind = kinds[random.below(kinds.len())];
            scenario = self.fault(scenario, kind, forgetful, &mut random);
        }
        match self.shakes_bridges {
            true => self.shaken_bridge(scenario, &mut Rng::new(seed, 0, "bridge")),
            false => scenario,
        }
    }

    /// Adds a bridge node that crashes repeatedly, for up to half of the scenario's time. In half of the scenarios the
    /// fault begins at time 0, when the first leader is elected.
    fn shaken_bridge(&self, scenario: Scenario, random: &mut Rng) -> Scenario {
        const SHAKES: usize = 10;
        let order = shuffled(self.nodes, random);
        let bridge = self.nodes / 2;
        let early = random.below(2) == 0;
        let from = if early { 0.0 } else { 0.5 * self.until * random.uniform() };
        let long = self.until * (0.1 + 0.4 * random.uniform());
        let groups = [&order[..=bridge], &order[bridge..]];
        (0..SHAKES).fold(scenario.bridge(groups, from..from + long), |scenario, _| {
            let down = from + long * random.uniform();
            scenario.crash(order[bridge], down..down + 1.0 + 4.0 * random.uniform())
        })
    }

    fn kinds(&self) -> Vec<Kind> {
        let mut kinds = vec![Kind::Pause];
        if self.crashes {
            kinds.extend([Kind::Crash, Kind::Flapping]);
        }
        if self.cuts && self.nodes >= 2 {
            kinds.extend([Kind::Partition, Kind::OneWay, Kind::Isolation]);
        }
        if self.cuts && self.nodes >= 3 {
            kinds.push(Kind::Bridge);
        }
        kinds
    }

    fn network_and_clocks(&self, mut scenario: Scenario, random: &mut Rng) -> Scenario {
        if random.below(2) == 0 {
            scenario = scenario.loss(self.loss * random.uniform());
        }
        if random.below(2) == 0 {
            scenario = scenario.duplication(self.duplication * random.uniform());
        }
        if random.below(2) == 0 {
            for node in 0..self.nodes {
                let ahead = 100.0 * (2.0 * random.uniform() - 1.0);
                let drift = self.drift * (2.0 * random.uniform() - 1.0);
                scenario = scenario.clock(node, ahead, drift);
            }
        }
        scenario
    }

    /// A random period for a fault. Its length is log-uniform, from a hundredth to half of the scenario's time.
    fn during(&self, random: &mut Rng) -> Range<f64> {
        let from = self.until * random.uniform();
        from..from + self.until * 0.01 * 50f64.powf(random.uniform())
    }

    fn fault(
        &self,
        scenario: Scenario,
        kind: Kind,
        forgetful: &[usize],
        random: &mut Rng,
    ) -> Scenario {
        let during = self.during(random);
        let order = shuffled(self.nodes, random);
        let node = order[0];
        let crash = |scenario: Scenario, during: Range<f64>| {
            if self.loses_disks && forgetful.contains(&node) {
                scenario.crash_and_lose_disk(node, during)
            } else {
                scenario.crash(node, during)
            }
        };
        match kind {
            Kind::Pause => scenario.pause(node, during),
            Kind::Isolation => scenario.isolate(node, during),
            Kind::Crash => crash(scenario, during),
            Kind::Flapping => {
                // The node crashes five times, and is down for as long as it is up.
                let step = (during.end - during.start) / 10.0;
                let times = (0..5).map(|time| during.start + 2.0 * step * f64::from(time));
                times.fold(scenario, |scenario, from| crash(scenario, from..from + step))
            }
            Kind::Partition => {
                let (a, b) = order.split_at(1 + random.below(self.nodes - 1));
                scenario.partition(&[a, b], during)
            }
            Kind::OneWay => {
                let (from, to) = order.split_at(1 + random.below(self.nodes - 1));
                scenario.one_way(from, to, during)
            }
            Kind::Bridge => {
                // The bridge is the node between the two sides.
                let at = 1 + random.below(self.nodes - 2);
                scenario.bridge([&order[..=at], &order[at..]], during)
            }
        }
    }
}
