//! The stages of each lab, from easy to hard.

use super::budget::Budget;
use super::faults::{CLIENTS, CROWD, Layout};
use super::objects::{ShardSpec, StoreSpec};
use super::run::Run;
use super::stage::{Heading, Stage, Trial, Walks};
use super::trials::*;
use crate::check::Bounds;
use pillars_core::sim::Rng;
use pillars_history::consistency::TransactionSpec;

impl<O: Object> Stage<O> {
    const fn new(name: &'static str, points: usize, next_step: &'static str) -> Self {
        Self {
            heading: Heading { name, points, next_step },
            trials: vec![],
            walks: vec![],
            search: None,
        }
    }

    /// Adds so many runs with so many servers in each group.
    fn runs(mut self, runs: usize, servers: usize, draw: fn(&Layout, &mut Rng) -> Run<O>) -> Self {
        self.trials.push(Trial { runs, servers, draw });
        self
    }

    fn walks(mut self, steps: usize, servers: usize, clients: usize, crashes: bool) -> Self {
        self.walks.push(Walks { steps, servers, clients, crashes });
        self
    }

    fn search(self, servers: usize, [requests, crashes, timeouts]: [usize; 3]) -> Self {
        Self { search: Some((servers, Bounds { requests, crashes, timeouts })), ..self }
    }
}

const fn budget(costs: [f64; 4], memory: f64, disk: f64) -> Budget {
    Budget { costs: Some(costs), memory, disk }
}

pub(super) fn key_value() -> Vec<Stage<StoreSpec>> {
    const BUDGET: Budget = budget([15.0, 3.0, 150.0, 300.0], 4_000.0, 8_000.0);
    vec![
        Stage::new("No faults", 15, "Send each call to the server, and its result back.")
            .runs(16, 1, one_client)
            .runs(32, 1, calm),
        Stage::new("Lost messages", 25, "Retry, and apply no call twice.").runs(200, 1, lossy),
        Stage::new("Old messages", 20, "Recognise requests and replies that come late.")
            .runs(400, 1, partitions)
            .search(1, [3, 0, 1]),
        Stage::new("Crashes", 25, "Make durable whatever a reply depends on.")
            .runs(200, 1, crashes)
            .runs(400, 1, everything)
            .search(1, [3, 1, 1]),
        Stage::new("Budget", 15, "Keep nothing that grows with the number of calls.").runs(
            2,
            1,
            |it, random| priced(it, random, BUDGET),
        ),
    ]
}

pub(super) fn primary_backup() -> Vec<Stage<StoreSpec>> {
    const BUDGET: Budget = budget([45.0, 10.0, 500.0, 1.0], 6_000.0, 64.0);
    vec![
        Stage::new("No faults", 10, "Choose a primary, and let the clients find it.")
            .runs(16, 3, one_client)
            .runs(32, 3, calm),
        Stage::new("Failover", 20, "Replace a server that has crashed, and transfer the state.")
            .runs(64, 3, failovers),
        Stage::new("Rejoining", 20, "Notice that a server has restarted and lost its state.")
            .runs(96, 3, rejoinings),
        Stage::new("Partitions", 25, "Expect false suspicions, and messages of earlier views.")
            .runs(100, 3, lossy)
            .runs(1200, 3, partitions)
            .runs(1200, 3, cuts),
        Stage::new("Everything", 15, "Give no answer rather than a wrong one.")
            .runs(16, 3, rejoinings)
            .runs(1500, 3, ruin)
            .search(3, [2, 1, 2]),
        Stage::new("Budget", 10, "Send only changes, and keep the view service out of them.")
            .runs(16, 3, unmanaged)
            .runs(2, 3, |it, random| priced(it, random, BUDGET)),
    ]
}

pub(super) fn replicated_log() -> Vec<Stage<StoreSpec>> {
    const BUDGET: Budget = budget([35.0, 14.0, 1_200.0, 1_200.0], 12_000.0, 12_000.0);
    vec![
        Stage::new("No faults", 10, "Elect a leader, and let the clients find it.")
            .runs(16, 3, one_client)
            .runs(16, 3, calm)
            .runs(16, 5, calm),
        Stage::new("Failover", 15, "Replicate the log, and replace a leader that has crashed.")
            .runs(64, 3, minority_lost)
            .runs(48, 5, minority_lost),
        Stage::new("Partitions", 20, "Repair logs that have diverged, and apply no call twice.")
            .runs(64, 3, lossy)
            .runs(1200, 3, partitions)
            .runs(800, 3, cuts)
            .runs(400, 5, partitions)
            .search(3, [2, 0, 2])
            .walks(800_000, 5, CLIENTS, false)
            .walks(1_600_000, 3, CROWD, false),
        Stage::new("Crashes", 25, "Make durable whatever a message promises.")
            .runs(100, 3, crashes)
            .runs(2000, 3, everything)
            .runs(400, 5, everything)
            .walks(800_000, 3, CLIENTS, true),
        Stage::new("Snapshots", 20, "Compact the log, and send snapshots to servers that lag.")
            .runs(32, 3, laggard)
            .runs(600, 3, busy),
        Stage::new("Budget", 10, "Send and write each entry about once for each server.").runs(
            2,
            3,
            |it, random| priced(it, random, BUDGET),
        ),
    ]
}

pub(super) fn sharded_store() -> Vec<Stage<ShardSpec>> {
    const BUDGET: Budget = budget([35.0, 20.0, 1_500.0, 1_200.0], 30_000.0, 30_000.0);
    vec![
        Stage::new("Fixed shards", 10, "Send each call to the group that owns its key.")
            .runs(32, 1, calm)
            .runs(24, 1, group_lost)
            .runs(16, 1, unmanaged),
        Stage::new("Moves", 20, "Hand a shard over, while the other shards are served.")
            .runs(100, 1, |it, random| moving(calm(it, random), random))
            .runs(24, 1, evacuation)
            .runs(24, 1, stuck_move),
        Stage::new("Partitions", 20, "Make each step of a move safe to repeat, early or late.")
            .runs(200, 1, |it, random| moving(lossy(it, random), random))
            .runs(1200, 1, |it, random| moving(partitions(it, random), random))
            .search(1, [3, 0, 1]),
        Stage::new("Crashes", 15, "Let a move go on after any node has restarted.")
            .runs(300, 1, |it, random| moving(crashes(it, random), random))
            .runs(1200, 1, |it, random| moving(everything(it, random), random)),
        Stage::new("Replication", 25, "Put every step of a group into its replicated log.")
            .runs(48, 3, |it, random| moving(minority_lost(it, random), random))
            .runs(300, 3, |it, random| moving(everything(it, random), random)),
        Stage::new("Budget", 10, "Cache the routes, and keep nothing of finished moves.")
            .runs(1, 3, |it, random| priced(it, random, BUDGET))
            .runs(1, 3, |it, random| many_moves(it, random, BUDGET)),
    ]
}

pub(super) fn transactions() -> Vec<Stage<TransactionSpec>> {
    const BUDGET: Budget = budget([100.0, 60.0, 5_000.0, 5_000.0], 30_000.0, 30_000.0);
    vec![
        Stage::new("One client", 10, "Send each part of a transaction to its group.")
            .runs(32, 1, one_client)
            .runs(24, 1, |it, random| {
                let run = group_lost(it, random);
                Run { scenario: run.scenario.clients(1), ..run }
            }),
        Stage::new("Conflicts", 20, "Isolate concurrent transactions, without deadlock.")
            .runs(200, 1, calm)
            .runs(24, 1, group_lost)
            .search(1, [2, 0, 0]),
        Stage::new("Partitions", 15, "Make each message safe to repeat, early or late.")
            .runs(200, 1, lossy)
            .runs(1200, 1, partitions),
        Stage::new("Crashes", 15, "Make locks and decisions durable.")
            .runs(300, 1, crashes)
            .runs(1200, 1, everything),
        Stage::new("Lost clients", 10, "Finish or undo a transaction without its client.").runs(
            100,
            1,
            clients_lost,
        ),
        Stage::new("Replication", 20, "Put every step of a group into its replicated log.")
            .runs(48, 3, minority_lost)
            .runs(16, 3, clients_lost)
            .runs(300, 3, everything),
        Stage::new("Budget", 10, "Keep nothing of finished transactions.").runs(
            2,
            3,
            |it, random| priced(it, random, BUDGET),
        ),
    ]
}
