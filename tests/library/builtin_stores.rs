//! The library's stores run by the same calls as a reader's actors.

use pillars::prelude::*;
use pillars::tools::data::Data;
use pillars::tools::doubt::{Cause, with_doubts};

const SEED: u64 = 29;

/// Crashes, a partition, losses and queues, so that every source of random numbers is used.
fn rough() -> Scenario {
    Scenario::nodes(4)
        .arrivals(Arrivals::poisson(0.05))
        .service(Distribution::exponential(0.1))
        .retries(Backoff::constant(5.0, 1))
        .loss(0.01)
        .crash(0, 300.0..500.0)
        .isolate(1, 600.0..800.0)
}

/// Checks that nothing but the seed decides the runs of a store, and that the states of its nodes can be encoded.
#[track_caller]
fn depends_only_on_its_seed<R: Actor>(store: fn(usize) -> R) {
    let (system, scenario) = (System::of(4, store), rough().seed(SEED));
    let story =
        |run: &Outcome<_>| format!("{:?}", (&run.history, run.messages, run.steps, &run.broken));
    let simulated = |it: &System<_>| it.simulate(&rough(), Trials::runs(3).seed(SEED));
    let plain = simulated(&system);
    assert!(plain.share("answered").mean > 0.2);
    for other in [
        simulated(&System::new().role("replica", 4, store)),
        simulated(&system.clone().invariant("true", |_| true)),
        scenario.survey(store, 3),
    ] {
        assert!(plain.runs().iter().map(story).eq(other.runs().iter().map(story)));
    }
    assert_eq!(story(&system.outcome(&scenario, 2)), story(&plain.runs()[2]));
    assert_eq!(story(&system.trace(&scenario, 2).0), story(&plain.runs()[2]));

    let watched = system.invariant("a state can be read back", |nodes| {
        nodes.of::<R>().all(|node| {
            let mut bytes = vec![];
            Data::write(node, &mut bytes);
            format!("{:?}", <R as Data>::read(&mut &bytes[..]).unwrap()) == format!("{node:?}")
        })
    });
    let run = watched.outcome(&Scenario::nodes(4).until(400.0).settling(50.0), 0);
    assert!(run.broken.is_none() && run.history.operations().iter().any(|it| it.reply().is_some()));
}

#[test]
fn a_store_has_the_same_runs_under_any_role_name_and_with_any_true_invariant() {
    depends_only_on_its_seed(Abd::new);
    depends_only_on_its_seed(|_| Dynamo::new(3, 2, 2));
    depends_only_on_its_seed(|_| Dynamo::new(3, 2, 2).sloppy());
    depends_only_on_its_seed(LastWriterWins::new);
    depends_only_on_its_seed(MultiValueRegister::new);
    depends_only_on_its_seed(OrSet::new);
    depends_only_on_its_seed(PnCounter::new);
    depends_only_on_its_seed(Paxos::new);
    depends_only_on_its_seed(MultiPaxos::new);
    depends_only_on_its_seed(Raft::new);
    depends_only_on_its_seed(|node| Raft::new(node).on_disk().snapshots(5).leases(1.1));
    depends_only_on_its_seed(Pbft::new);
}

#[test]
fn a_store_s_own_properties_are_checked_with_and_without_invariants() {
    let flawed = |node| Raft::new(node).with_short_quorums();
    let (cut, trials) = (Scenario::nodes(3).isolate(0, 0.0..900.0), Trials::runs(5));
    let results = System::of(3, flawed).simulate(&cut, trials);
    assert!(results.broken().is_some());
    assert_eq!(results.broken(), cut.survey(flawed, 5).broken());
    assert!(
        System::of(3, flawed).invariant("true", |_| true).simulate(&cut, trials).broken().is_some()
    );
}

#[test]
fn an_invariant_on_a_store_is_checked() {
    let system = System::of(3, Raft::new).invariant("nothing is logged", |nodes| {
        nodes.of::<Raft>().all(|it| it.entries().is_empty())
    });
    let results = system.simulate(&Scenario::nodes(3), Trials::runs(2));
    assert_eq!(results.broken().unwrap().1.property, "nothing is logged");
}

#[test]
fn the_model_checker_takes_a_store() {
    let hasty = System::of(3, |node| Paxos::new(node).flaw(PaxosFlaw::IgnoresAccepted));
    assert!(!hasty.search().requests(2).run().holds());
}

#[test]
fn a_disk_is_reported_as_unused() {
    let scenario = Scenario::nodes(3).disk(Distribution::deterministic(5.0));
    let (_, doubts) = with_doubts(|| System::of(3, Abd::new).simulate(&scenario, Trials::runs(2)));
    assert!(
        doubts.iter().any(|it| it.cause == Cause::UnusedSetting && it.sentence.contains("`disk`"))
    );
    let on_disk = System::of(3, |node| Raft::new(node).on_disk());
    assert!(with_doubts(|| on_disk.outcome(&scenario, 0)).1.is_empty());
}
