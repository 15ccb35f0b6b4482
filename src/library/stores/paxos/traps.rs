//! Fault schedules that correct Paxos survives, but an implementation with a particular mistake
//! does not.

use super::flaw::PaxosFlaw;
use pillars_core::sim::Distribution;
use pillars_protocol::tools::cluster::Scenario;

impl PaxosFlaw {
    /// All bugs.
    pub const ALL: [Self; 5] = [
        Self::ForgetsPromises,
        Self::ForgetsAccepted,
        Self::IgnoresAccepted,
        Self::TakesAnyAccepted,
        Self::CountsTwice,
    ];

    /// Returns a schedule of faults in which single-decree Paxos with this bug violates
    /// agreement in some of a few hundred runs. Use it with replicas from `Paxos::new`.
    pub fn trap(self) -> Scenario {
        match self {
            Self::CountsTwice => split(100.0),
            Self::TakesAnyAccepted => {
                // Only node 4 accepts the value of node 0. Node 1 then decides another value with
                // nodes 2 and 3, and is cut off before it can announce it. Node 0 tries again.
                let random = Distribution::uniform(3.0, 7.0);
                let scenario = Scenario::nodes(5).latency(random).clients(2).think(15.0);
                let scenario = scenario.until(100.0).settling(100.0);
                let cut = scenario.partition(&[&[0, 4], &[1, 2, 3]], 15.0..45.0);
                cut.isolate(1, 45.0..300.0).one_way(&[3], &[0], 45.0..300.0)
            }
            Self::ForgetsPromises | Self::ForgetsAccepted | Self::IgnoresAccepted => {
                // Two proposers cannot communicate with each other. The node that hears both
                // crashes often, but too briefly for the others to notice.
                let latency = Distribution::lognormal(2.0, 4.0);
                let scenario = Scenario::nodes(3).latency(latency).clients(2).think(2.0);
                let scenario = scenario.until(30.0).settling(30.0);
                let scenario =
                    scenario.one_way(&[0], &[1], 0.0..30.0).one_way(&[1], &[0], 0.0..30.0);
                frail(scenario, 1.5)
            }
        }
    }

    /// Returns a schedule of faults in which a replicated log with this bug violates agreement
    /// in some of a few hundred runs.
    ///
    /// Use it with short timeouts: `MultiPaxos::new(node).timing(5.0, 20.0)`.
    pub fn log_trap(self) -> Scenario {
        match self {
            Self::CountsTwice => split(400.0),
            Self::TakesAnyAccepted => {
                // Node 0 leads, is cut off, and continues to assign commands to slots where nobody
                // sees them. Another leader fills the same slots, and is cut off soon after. The
                // remaining node hears of both.
                let scenario = Scenario::nodes(3).clients(12).think(20.0).until(200.0).keys(4);
                let scenario = scenario.isolate(0, 50.0..84.0);
                scenario.isolate(1, 84.0..300.0).one_way(&[2], &[1], 81.0..84.0)
            }
            Self::ForgetsPromises | Self::ForgetsAccepted | Self::IgnoresAccepted => {
                let scenario = Scenario::nodes(3).think(5.0).until(200.0).keys(2);
                let scenario = scenario.one_way(&[0], &[1], 20.0..200.0);
                frail(scenario.one_way(&[1], &[0], 20.0..200.0), 2.5)
            }
        }
    }
}

/// Messages are duplicated, and two of five nodes are cut off from the others.
fn split(until: f64) -> Scenario {
    let scenario = Scenario::nodes(5).duplication(0.9).until(until).settling(until);
    scenario.partition(&[&[0, 1], &[2, 3, 4]], 1.0..until)
}

/// Node 2 crashes again and again for 0.2 ms, up to 80 times.
fn frail(scenario: Scenario, every: f64) -> Scenario {
    let times = (1..=80).map(|time| every * f64::from(time));
    times.fold(scenario, |scenario, at| scenario.crash(2, at..at + 0.2))
}
