//! A seed gives the same run in every version. If a digest has to change, the changelog must say so.

use super::journal::journal;
use pillars_core::{arrivals::Arrivals, backoff::Backoff, latency::Latency};
use pillars_models::control::SheddingPolicy;
use pillars_models::stores::{Abd, Dynamo};
use pillars_models::tools::actor::System;
use pillars_models::tools::cluster::{Outcome, Scenario, Workload};
use pillars_models::tools::sim::Distribution;
use pillars_models::truth::raft::Raft;

/// The hash FNV-1a.
fn digest(text: &str) -> u64 {
    let add = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    text.bytes().fold(0xcbf2_9ce4_8422_2325, add)
}

/// Times are rounded, because the last bits of a logarithm depend on the platform.
fn of_run<O: Workload>(run: &Outcome<O>) -> u64 {
    let operations = run.history.operations().iter();
    let mut text: Vec<String> =
        operations.map(|it| format!("{} {:?} {:.4}", it.call, it.reply(), it.ended)).collect();
    let queues = run.traffic().occupancy;
    text.extend(queues.iter().map(|it| format!("{:.4}", it.waiting.mean(&(0.0..1000.0)))));
    digest(&format!("{text:?} {:?} {}", run.messages, run.steps))
}

#[test]
fn runs_keep_their_digests() {
    let faulty = Scenario::nodes(3).keys(5).loss(0.05).crash(1, 300.0..400.0);
    let loaded = faulty
        .clone()
        .arrivals(Arrivals::poisson(0.3))
        .service(Distribution::exponential(1.0))
        .service_at(&[2], Distribution::lognormal(1.0, 2.0))
        .capacity(12)
        .timeout(40.0)
        .retries(Backoff::exponential(5.0, 50.0, 2))
        .failover()
        .pause(2, 500.0..550.0)
        .slow(0, 3.0, 700.0..800.0);
    let tail = [(0.9, Distribution::exponential(1.0)), (0.1, Distribution::uniform(5.0, 9.0))];
    let spread = faulty.clone().latency(tail[1].1.clone()).link(0, 1, Latency::mixture(&tail));
    let syncing = Scenario::nodes(1)
        .arrivals(Arrivals::poisson(0.5))
        .request_service(Distribution::exponential(0.5))
        .disk(Distribution::erlang(2, 3.0))
        .crash(0, 400.0..450.0);
    let overloaded = syncing.clone().arrivals(Arrivals::poisson(3.0));
    let shed = |policy| of_run(&journal().outcome(&overloaded.clone().shedding(policy), 5));

    let digests = [
        of_run(&System::of(3, Raft::new).outcome(&faulty, 0)),
        of_run(&System::of(3, Abd::new).outcome(&loaded, 1)),
        of_run(&System::of(3, Raft::new).outcome(&loaded.seed(7), 2)),
        of_run(&System::of(3, |_| Dynamo::new(3, 2, 2)).outcome(&spread, 3)),
        of_run(&journal().outcome(&syncing, 4)),
        shed(SheddingPolicy::codel(2.0, 10.0)),
        shed(SheddingPolicy::probability(2, 9).newest_first()),
    ];
    assert_eq!(
        digests,
        [
            18151661894391616350,
            6021472943180689521,
            1782934214464050645,
            1698554220563285952,
            2232354850334981073,
            6423584849806594681,
            17626743722744887054
        ]
    );
}
