//! Fault schedules that correct Raft survives, but an implementation with a particular mistake does
//! not.

use super::node::Raft;
use pillars_core::sim::Distribution;
use pillars_protocol::tools::cluster::Scenario;

/// A schedule of faults that reveals one typical bug in implementations of Raft, with a correct
/// and a broken replica to compare.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::raft::FaultSchedule;
/// let faults = FaultSchedule::short_quorums();
/// let safe = |raft| System::of(5, raft).simulate(&faults.scenario, Trials::runs(20)).safe().mean;
/// assert!(safe(faults.sound) == 1.0 && safe(faults.broken) < 1.0);
/// ```
#[derive(Clone, Debug)]
pub struct FaultSchedule {
    /// The bug, in a few words.
    pub name: &'static str,
    /// The schedule of faults.
    pub scenario: Scenario,
    /// Creates the correct replica for a node.
    pub sound: fn(usize) -> Raft,
    /// Creates the broken replica for a node. It differs from the correct one only in the bug.
    pub broken: fn(usize) -> Raft,
}

impl FaultSchedule {
    /// Returns all fault schedules.
    pub fn all() -> Vec<Self> {
        vec![
            Self::earlier_terms(),
            Self::short_quorums(),
            Self::forgotten_votes(),
            Self::any_log(),
            Self::unchecked_reads(),
            Self::drifting_leases(),
            Self::applied_twice(),
            Self::changed_at_once(),
        ]
    }

    /// Figure 3.7 of Ongaro's thesis: a leader counts copies of an entry from an earlier term, and
    /// considers it committed although it can still be overwritten.
    ///
    /// Nodes 0 to 4 are S1 to S5 in the figure. Node 0 leads in term 1, and is cut off with node 1
    /// after it has written entries that only these two have; it crashes. Node 4 is elected in term
    /// 2, writes an entry that no other node receives, and crashes. Node 0 returns, is elected in
    /// term 3, and replicates its old entries one by one, so that a majority has the first one
    /// before any entry of term 3. It crashes again, and node 4 returns and overwrites the entry.
    pub fn earlier_terms() -> Self {
        fn sound(node: usize) -> Raft {
            // Only nodes 0 and 4 become candidates, at known times.
            let timeout = match node {
                0 => 60.0,
                4 => 100.0,
                _ => 1e6,
            };
            let raft = Raft::new(node).timeouts(timeout, timeout).heartbeat(20.0).led_by(0);
            raft.batch(1).without_first_entry()
        }
        let scenario = Scenario::nodes(5)
            .latency(Distribution::deterministic(1.0))
            .think(10.0)
            .timeout(1_000.0)
            .keys(50)
            .until(700.0)
            // (a) Entries of term 1 reach only node 1.
            .partition(&[&[0, 1], &[2, 3, 4]], 100.0..150.0)
            .crash(0, 140.0..320.0)
            // (b) Node 4 restarts at 110 ms, becomes a candidate at 210 and the leader at 212. What
            // it sends as the leader is lost.
            .crash(4, 100.0..110.0)
            .one_way(&[4], &[0, 1, 2, 3], 211.5..400.0)
            .crash(4, 300.0..450.0)
            // (c) Node 0 becomes a candidate at 380 ms in vain, because the term is taken, and
            // again at 440. Its old entry reaches nodes 2 and 3 at 445; it learns this at 446, and
            // tells a client of node 1.
            .one_way(&[0], &[2, 3, 4], 446.5..1_000.0)
            .crash(0, 447.5..1_000.0);
        Self {
            name: "counts replicas of earlier terms' entries",
            scenario,
            sound,
            broken: |node| sound(node).counting_earlier_terms(),
        }
    }

    /// Nodes that need one vote or copy too few for a majority: two of five nodes that are cut off
    /// decide on their own.
    pub fn short_quorums() -> Self {
        Self {
            name: "takes one fewer than a majority for enough",
            scenario: cut(),
            sound: Raft::new,
            broken: |node| Raft::new(node).with_short_quorums(),
        }
    }

    /// Nodes that forget their vote in a crash: nodes 0 and 1 become candidates at nearly the same
    /// time, and node 2 votes for one of them, crashes, returns, and votes for the other.
    pub fn forgotten_votes() -> Self {
        fn sound(node: usize) -> Raft {
            let timeout = match node {
                0 => 100.0,
                1 => 104.0,
                _ => 1_000.0,
            };
            Raft::new(node).timeouts(timeout, timeout)
        }
        let scenario = Scenario::nodes(3)
            .latency(Distribution::deterministic(5.0))
            .until(300.0)
            // The candidates' requests arrive at 105 and at 109 ms.
            .crash(2, 106.0..107.0);
        Self {
            name: "forgets in a crash whom it voted for",
            scenario,
            sound,
            broken: |node| sound(node).forgetting_votes(),
        }
    }

    /// Nodes that vote for candidates with outdated logs: node 4 is cut off while the others commit
    /// entries. It keeps standing for election, so that it has the highest term when it returns.
    pub fn any_log() -> Self {
        Self {
            name: "votes for candidates whose logs are behind",
            scenario: Scenario::nodes(5).think(10.0).isolate(4, 300.0..700.0),
            sound: |node| Raft::new(node).led_by(0),
            broken: |node| Raft::new(node).led_by(0).voting_for_any_log(),
        }
    }

    /// A leader that answers reads without checking whether it still leads: it is cut off and
    /// continues to answer, while the others have elected a new leader.
    pub fn unchecked_reads() -> Self {
        Self {
            name: "answers reads without asking whether it leads",
            scenario: cut(),
            sound: |node| Raft::new(node).confirmed_reads(),
            broken: |node| Raft::new(node).reading_unchecked(),
        }
    }

    /// A leader with a lease and a slow clock: it is cut off, and nodes with fast clocks elect a
    /// new leader before the lease has expired. The broken replica assumes that clocks do not
    /// drift; the correct one allows for more drift than there is.
    pub fn drifting_leases() -> Self {
        Self {
            name: "trusts in leases as if clocks did not drift",
            scenario: slow_leader(0.2),
            sound: |node| Raft::new(node).timeouts(150.0, 160.0).led_by(0).leases(1.5),
            broken: |node| Raft::new(node).timeouts(150.0, 160.0).led_by(0).leases(1.0),
        }
    }

    /// Replicas that execute repeated commands twice: messages are duplicated, including the
    /// clients' requests to the leader.
    pub fn applied_twice() -> Self {
        Self {
            name: "applies a command as often as it comes",
            scenario: Scenario::nodes(3).think(5.0).duplication(0.3).until(500.0),
            sound: Raft::new,
            broken: |node| Raft::new(node).applying_twice(),
        }
    }

    /// A change of members in a single step, as in figure 4.2 of Ongaro's thesis: three members
    /// become five while two of the three are cut off. These two are a majority of the old members,
    /// and the other three are a majority of the new ones.
    pub fn changed_at_once() -> Self {
        fn sound(node: usize) -> Raft {
            let raft = Raft::new(node).led_by(2).members_at_first(&[0, 1, 2]);
            raft.change_members(300.0, &[0, 1, 2, 3, 4])
        }
        Self {
            name: "changes members in one step",
            scenario: Scenario::nodes(5).partition(&[&[0, 1], &[2, 3, 4]], 290.0..900.0),
            sound,
            broken: |node| sound(node).changing_at_once(),
        }
    }
}

fn cut() -> Scenario {
    Scenario::nodes(5).think(10.0).partition(&[&[0, 1], &[2, 3, 4]], 300.0..700.0)
}

/// Node 0, the first leader, is cut off from the other nodes but not from its clients. Its clock is
/// slow by `drift`, and the others are fast by as much.
pub(super) fn slow_leader(drift: f64) -> Scenario {
    // Mostly reads: a client whose write waits at the isolated leader sends no more reads.
    let base = Scenario::nodes(5).clients(25).think(20.0).reads(0.9).until(700.0);
    let scenario = base.isolate(0, 300.0..600.0);
    (0..5).fold(scenario, |scenario, node| {
        scenario.clock(node, 0.0, if node == 0 { -drift } else { drift })
    })
}
