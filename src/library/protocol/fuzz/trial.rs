//! The kinds of fault with which a node is tested, and their scenarios. Times are in the units of a run's pace.

use super::nemesis::Nemesis;
use super::probe::Abilities;
use crate::cluster::{Attack, FaultKind, Scenario, Swarm, Theme, log_uniform};
use crate::guarantees::{DRIFT, Fuzzer};
use pillars_core::sim::{Distribution, Rng};

/// A kind of fault with which the fuzzer tests a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trial {
    /// There are no faults.
    Healthy,
    /// Fewer than half of the nodes are down.
    Minority,
    /// Messages are delayed, lost or duplicated.
    Network,
    /// The network is partitioned.
    Partitions,
    /// Nodes crash and restart.
    Crashes,
    /// Clocks run fast or slow, and the network is partitioned.
    Clocks,
    /// An adversary watches the messages, and partitions the network or crashes a node at a critical moment.
    Aimed,
    /// Faults of all kinds are combined at random.
    Everything,
}

impl Trial {
    /// All trials, in the order in which they are run.
    pub const ALL: [Self; 8] = [
        Self::Healthy,
        Self::Minority,
        Self::Network,
        Self::Partitions,
        Self::Crashes,
        Self::Clocks,
        Self::Aimed,
        Self::Everything,
    ];

    /// The faults of the trial, in words.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Healthy => "nothing",
            Self::Minority => "a minority of the nodes is down all the time",
            Self::Network => "slow, lost and repeated messages",
            Self::Partitions => "partitions",
            Self::Crashes => "crashes",
            Self::Clocks => "clocks, with partitions",
            Self::Aimed => "crashes and partitions at the worst moment",
            Self::Everything => "everything at random",
        }
    }

    /// The kinds of fault that the trial may inject.
    const fn kinds(self) -> &'static [FaultKind] {
        use FaultKind::*;
        match self {
            Self::Healthy => &[],
            Self::Minority => &[Crash],
            Self::Network => &[Loss, Duplication, Delay],
            Self::Partitions => &[Partition, Pause],
            Self::Crashes => &[Crash, Restart, Pause],
            Self::Clocks => &[ClockDrift, ClockJump, Partition, Delay, Pause, Crash, Restart],
            Self::Aimed => &[Partition, Crash, Restart, Delay, Duplication],
            Self::Everything => {
                &[Loss, Duplication, Delay, Partition, Pause, Crash, Restart, ClockDrift, ClockJump]
            }
        }
    }

    /// The themes of the trial's runs of swarm testing, each as often as it is wanted.
    const fn themes(self) -> &'static [Theme] {
        use Theme::*;
        match self {
            Self::Healthy | Self::Minority | Self::Partitions => &[Mixed],
            Self::Network | Self::Crashes => &[Mixed, Traffic],
            Self::Clocks => &[Failover, Failover, Failover, Mixed],
            Self::Aimed => &[
                Divergence, Divergence, Divergence, Divergence, Divergence, Outage, Outage, Rivalry,
            ],
            Self::Everything => {
                &[Mixed, Mixed, Mixed, Mixed, Traffic, Traffic, Traffic, Divergence]
            }
        }
    }

    /// The number of runs with busy clients and planned faults, and the number of further runs of swarm testing. Both are
    /// 0 if the faults that make up the trial are switched off.
    pub(super) fn runs(self, fuzzer: &Fuzzer) -> (usize, usize) {
        let defining = match self {
            Self::Healthy => return (30, 0),
            Self::Network | Self::Everything => self.kinds(),
            Self::Minority | Self::Partitions | Self::Crashes => &self.kinds()[..1],
            Self::Clocks | Self::Aimed => &self.kinds()[..2],
        };
        match self {
            _ if !defining.iter().any(|kind| fuzzer.allows(*kind)) => (0, 0),
            Self::Healthy | Self::Minority => (20, 0),
            Self::Network => (8, 42),
            Self::Partitions => (12, 0),
            Self::Crashes => (8, 56),
            Self::Clocks => (16, 164),
            Self::Aimed => (64, 536),
            Self::Everything => (6, 238),
        }
    }

    /// The scenario of the run with this number, for roles with these numbers of nodes.
    pub(super) fn scenario(
        self,
        fuzzer: &Fuzzer,
        roles: &[usize],
        run: usize,
        abilities: Abilities,
    ) -> Scenario {
        let nodes = roles.iter().sum();
        let seed = fuzzer.seed.wrapping_mul(1_000_003).wrapping_add(run as u64);
        // The partitions of planned runs lose messages.
        let loses = self.kinds().contains(&FaultKind::Partition).then_some(&FaultKind::Loss);
        let crashes_too_many =
            fuzzer.most_down.is_some() && self.kinds().contains(&FaultKind::Crash);
        let is_whole = self == Self::Minority
            || !crashes_too_many && self.kinds().iter().chain(loses).all(|it| fuzzer.allows(*it));
        let mut scenario = match run < self.runs(fuzzer).0 && is_whole {
            true => self
                .planned(fuzzer, roles, seed, abilities)
                .seed(seed)
                .settling(1_000.0)
                .steps(20_000 * nodes as u64),
            false => self.swarmed(fuzzer, nodes, seed, abilities),
        };
        if !fuzzer.allows(FaultKind::ClockDrift) {
            scenario = (0..nodes).fold(scenario, |it, node| it.clock(node, 0.0, 0.0));
        }
        // Where nodes act only on requests, the adversary need not wait for their timers.
        let is_long = self == Self::Aimed && !abilities.needs_requests;
        let pace = abilities.pace(is_long, &mut Rng::new(seed, self as u64, "pace"));
        scenario = fuzzer.fitted(scenario, pace);
        // A protocol's own promises are judged at the end of the run, so the minority stays down.
        if self == Self::Minority && abilities.owes {
            scenario = scenario.restarting(false);
        }
        let scenario = scenario.roles(roles.to_vec()).with_final_changes(abilities.conditional);
        scenario.audited(abilities.indexes).caught()
    }

    /// A scenario of swarm testing. Its clients are mostly idle until the adversary wants a request, which makes the run
    /// cheap and keeps the logs short.
    fn swarmed(self, fuzzer: &Fuzzer, nodes: usize, seed: u64, abilities: Abilities) -> Scenario {
        let random = &mut Rng::new(seed, self as u64, "swarm");
        let allows = |kind: FaultKind| self.kinds().contains(&kind) && fuzzer.allows(kind);
        let theme = self.themes()[random.below(self.themes().len())];
        let lossy = fuzzer.allows(FaultKind::Loss);
        let mut swarm = fuzzer.restrained(Swarm::draw(theme, &allows, lossy, random));
        swarm.needs_requests = abilities.needs_requests;
        let (until, think) = match theme {
            Theme::Outage => (2_500.0..4_000.0, [RARELY; 3]),
            Theme::Rivalry => (1_000.0..2_000.0, [RARELY; 3]),
            Theme::Divergence | Theme::Failover => (1_500.0..3_500.0, [RARELY; 3]),
            Theme::Traffic => (500.0..1_500.0, [RARELY, RARELY, 100.0]),
            Theme::Mixed if swarm.has_elections() => (800.0..2_500.0, [RARELY, RARELY, 500.0]),
            Theme::Mixed => (150.0..1_000.0, [RARELY, 100.0, 25.0]),
        };
        // Nobody waits for an election timeout in a protocol that acts only on requests.
        let pace = if abilities.needs_requests { 0.5 } else { 1.0 };
        let until = pace * log_uniform(until.start, until.end, random);
        // A patient client still waits when its node hears of the next leader.
        let timeout =
            [200.0, 200.0, 1_500.0][random.below(if theme == Theme::Failover { 2 } else { 3 })];
        let (clients, keys) = match theme {
            Theme::Failover => (3, 1),
            Theme::Traffic => (1, [1, 2, 4][random.below(3)]),
            _ => ([1, 1, 2][random.below(3)], [1, 1, 2][random.below(3)]),
        };
        let mut scenario = Scenario::nodes(nodes)
            .swarmed(swarm)
            .until(until)
            .think(think[random.below(3)])
            .clients(nodes * clients)
            .timeout(timeout)
            .keys(keys)
            .reads([0.2, 0.2, 0.5, 0.7][random.below(4)]);
        if matches!(theme, Theme::Mixed | Theme::Traffic)
            && random.below(3) > 0
            && abilities.conditional
        {
            scenario = scenario.keys(1).reads(0.3).conditional(0.4);
        }
        let mut is_on = |kind: FaultKind| {
            allows(kind) && random.below(3) < 1 + usize::from(self == Self::Clocks)
        };
        let (drifts, jumps) = (is_on(FaultKind::ClockDrift), is_on(FaultKind::ClockJump));
        // Either one clock is slow and all others are fast, or each has a speed of its own.
        let slow = random.below(nodes + nodes.div_ceil(3));
        for node in (0..nodes).filter(|_| drifts) {
            let drift = match slow < nodes {
                true if node == slow => -DRIFT,
                true => DRIFT,
                false => DRIFT * (2.0 * random.uniform() - 1.0),
            };
            scenario = scenario.clock(node, 100.0 * random.uniform(), drift);
        }
        for _ in 0..if jumps { 1 + random.below(4 * nodes) } else { 0 } {
            let by = log_uniform(20.0, 5_000.0, random) * [-1.0, 1.0][random.below(2)];
            scenario = scenario.clock_jump(random.below(nodes), by, until * random.uniform());
        }
        scenario.seed(random.bits()).settling(350.0).steps(40_000 * nodes as u64)
    }

    /// A scenario with faults on a schedule, or with an adversary that follows one strategy.
    fn planned(
        self,
        fuzzer: &Fuzzer,
        roles: &[usize],
        seed: u64,
        abilities: Abilities,
    ) -> Scenario {
        let nodes = roles.iter().sum();
        let calm = Scenario::nodes(nodes).keys(2).think(10.0);
        let has_latecomers = roles.len() == 1
            && nodes >= 3
            && !abilities.owes
            && fuzzer.most_down.is_none()
            && [FaultKind::Restart, FaultKind::ClockDrift].iter().all(|it| fuzzer.allows(*it));
        let nemesis = Nemesis::new(nodes);
        match self {
            Self::Healthy => calm.think(80.0).until(2_000.0),
            Self::Minority if seed.is_multiple_of(2) && has_latecomers => {
                let few = nodes / 2 + 1..nodes;
                let fast = few.fold(calm, |it, node| it.clock(node, 0.0, DRIFT));
                fast.think(80.0).until(2_500.0).attacked(Attack::Latecomers)
            }
            Self::Minority => {
                let mut random = Rng::new(seed, 0, "minority");
                let (mut scenario, mut start) = (calm.think(80.0).until(2_000.0), 0);
                let mut left = fuzzer.most_down.unwrap_or(nodes);
                for &size in roles {
                    let (first, down) = (random.below(size), left.min((size - 1) / 2));
                    left -= down;
                    for node in 0..down {
                        let from =
                            if abilities.owes { log_uniform(0.1, 600.0, &mut random) } else { 0.0 };
                        scenario = scenario.crash(start + (first + node) % size, from..2_000.0);
                    }
                    start += size;
                }
                scenario
            }
            Self::Network => {
                let slow = Distribution::lognormal(8.0, 4.0);
                calm.latency(slow).loss(0.1).duplication(0.2)
            }
            Self::Partitions => nemesis.network(0.0, 0.0).drift(0.0).without_crashes().run(seed),
            Self::Crashes => nemesis.network(0.0, 0.0).drift(0.0).only_crashes().run(seed),
            Self::Clocks if seed.is_multiple_of(2) => {
                let fast = (0..nodes).fold(calm, |it, node| it.clock(node, 0.0, DRIFT));
                let slow = fast.clock(seed as usize / 2 % nodes, 0.0, -DRIFT);
                let busy = slow.clients(3 * nodes).reads(0.9).timeout(50.0);
                busy.until(1_100.0).attacked(Attack::SlowLeader)
            }
            Self::Clocks => nemesis.network(0.0, 0.0).drift(DRIFT).without_crashes().run(seed),
            Self::Aimed => match seed % 16 {
                0 => calm.attacked(Attack::Chase),
                1..8 => {
                    let rare = calm.keys(4).think(RARELY).timeout(3_000.0).until(3_000.0);
                    rare.attacked(Attack::TwoLogs)
                }
                8..15 => calm.think(RARELY).until(1_500.0).attacked(Attack::TwoHalves),
                _ => calm.keys(1).think(5.0).until(1_500.0).attacked(Attack::PowerFailure),
            },
            Self::Everything if nodes >= 3 && seed.is_multiple_of(2) => {
                nemesis.shaking_bridges().run(seed)
            }
            Self::Everything => nemesis.run(seed),
        }
    }
}

/// A think time so long that clients send requests only when the adversary makes them.
const RARELY: f64 = 1e9;

/// A run in which one node cannot hear, cannot be heard, or is cut off from one other node, from some time to
/// the end. The node is one of `spare`, whose roles keep a majority without it.
pub(super) fn partial_partition(
    fuzzer: &Fuzzer,
    roles: &[usize],
    spare: &[usize],
    run: usize,
    abilities: Abilities,
) -> Scenario {
    let (nodes, random) = (roles.iter().sum(), &mut Rng::new(fuzzer.seed, run as u64, "partial"));
    let node = spare[random.below(spare.len())];
    let others: Vec<usize> = (0..nodes).filter(|other| *other != node).collect();
    let (other, during) = (others[random.below(others.len())], 1_000.0 * random.uniform()..RARELY);

    let calm = Scenario::nodes(nodes).think(40.0).until(2_500.0).settling(1_000.0);
    let mut cut = match run % 3 {
        0 => calm.one_way(&others, &[node], during),
        1 => calm.one_way(&[node], &others, during),
        _ => calm.one_way(&[node], &[other], during.clone()).one_way(&[other], &[node], during),
    };
    cut.stays_cut = true;

    let cut = cut.seed(random.bits()).steps(40_000 * nodes as u64).roles(roles.to_vec());
    fuzzer.fitted(cut, abilities.pace(false, random)).audited(abilities.indexes).caught()
}
