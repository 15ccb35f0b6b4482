//! Raft with its log on the simulated disk.

use pillars_core::sim::Distribution;
use pillars_protocol::tools::actor::System;
use pillars_protocol::tools::cluster::Scenario;
use pillars_protocol::tools::consistency::KeyValueSpec;
use pillars_stores::raft::Raft;

type Change = fn(Raft) -> Raft;

fn on_disk(nodes: usize, change: Change) -> System<KeyValueSpec> {
    System::of(nodes, move |node| change(Raft::new(node).on_disk()))
}

#[test]
fn the_fuzzer_passes_raft_on_the_disk_and_finds_a_deleted_sync() {
    for sound in [|it| it, |it: Raft| it.snapshots(3)] {
        let found = on_disk(3, sound).fuzz(1);
        assert!(found.holds(), "{:?}", found.mistakes.first().map(|it| &it.what));
    }
    for seed in 1..=3 {
        assert!(!on_disk(3, Raft::without_sync).fuzz(seed).mistakes.is_empty(), "seed {seed}");
    }
}

#[test]
fn the_model_checker_passes_raft_on_the_disk_and_finds_a_deleted_sync() {
    let alone =
        |change| on_disk(1, change).search().requests(2).crashes(1).timeouts(1).safety_only().run();
    // Three nodes have too many states for a complete search, so this one begins after the first answer.
    let together = |change| {
        let first = on_disk(3, change).search().requests(1);
        let first = first.goal("an answer", |nodes| nodes.answered() == 1).run();
        first.example().unwrap().search().requests(1).crashes(1).depth(11).safety_only().run()
    };

    let (sound, broken): (Change, Change) = (|it| it.led_by(0), |it| it.led_by(0).without_sync());
    for (sound, broken) in [(alone(sound), alone(broken)), (together(sound), together(broken))] {
        assert!(sound.holds(), "{sound:?}");
        assert!(broken.counterexample().is_some(), "{broken:?}");
    }
}

/// One node with many clients writes all that has arrived during a sync in the next, so they take turns in two batches.
#[test]
fn a_sync_costs_its_own_time_and_that_of_its_records() {
    for (clients, sync, record) in
        [(1, 10.0, 0.0), (1, 10.0, 5.0), (40, 10.0, 0.0), (40, 10.0, 0.5)]
    {
        let busy = Scenario::nodes(1).clients(clients).think(0.0).reads(0.0).until(10_000.0);
        let busy = busy.disk(Distribution::deterministic(sync)).disk_per_record(record);
        let answered = on_disk(1, |it| it.led_by(0)).outcome(&busy, 0).history.len() as f64;

        let round = sync * clients.min(2) as f64 + record * clients as f64;
        let expected = 10_000.0 / round * clients as f64;
        assert!((answered / expected - 1.0).abs() < 0.02, "{answered} instead of {expected}");
    }
}
