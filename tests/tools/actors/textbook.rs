//! ABD, Paxos and two-phase commit: each text passes, and each mistake is found by the fuzzer and by the model checker.

use super::protocols::*;
use pillars::experiment::Measures as _;
use pillars_models::stores::Abd;
use pillars_models::tools::actor::{Replay, Service, System};
use pillars_models::tools::cluster::Scenario;
use pillars_models::tools::sim::{Distribution, Trials};
use pillars_models::truth::paxos::{Paxos, PaxosFlaw};

fn passes<O: Service>(system: &System<O>) {
    let checked = system.search().requests(2).crashes(1).run();
    assert!(checked.holds() && checked.covers(2, 1, 0), "{checked}");
    let fuzzed = system.fuzz(1);
    assert!(fuzzed.holds(), "{:?}", fuzzed.mistakes.iter().map(|it| &it.what).collect::<Vec<_>>());
}

#[test]
fn the_correct_texts_pass() {
    passes(&abd::system());
    passes(&paxos::system());
    passes(&commit::system());
}

/// The counterexamples of the model checker and of the fuzzer. Both are short, and as text they fail again, but not in
/// the correct system.
fn counterexamples<O: Service>(wrong: &System<O>, correct: &System<O>) -> [Replay; 2] {
    let found = [wrong.model_check().counterexample(), wrong.fuzz(1).counterexample()];
    found.map(|found| {
        let found = found.expect("the mistake is found");
        assert!(!found.holds() && found.steps().len() <= 25, "{found}");
        assert_eq!(wrong.replay(&found.schedule()).to_string(), found.to_string());
        assert!(correct.replay(&found.schedule()).broken().is_none(), "{found}");
        found
    })
}

#[test]
fn a_missing_write_back_is_found_with_the_two_reads_that_disagree() {
    for found in counterexamples(&abd_without_write_back::system(), &abd::system()) {
        let reads = found.operations().iter().filter(|it| it.contains(": read → ")).count();
        assert!(reads >= 2, "{found}");
    }
}

#[test]
fn a_missing_sync_is_found_with_the_write_that_it_loses() {
    let all = [
        counterexamples(&abd_without_sync::system(), &abd::system()),
        counterexamples(&paxos_without_sync::system(), &paxos::system()),
        counterexamples(&commit_without_sync::system(), &commit::system()),
    ];
    for found in all.iter().flatten() {
        assert!(found.schedule().contains("crashes and loses"), "{found}");
    }
}

#[test]
fn the_same_seed_gives_the_same_report() {
    let report = |seed| format!("{:?}", abd_without_sync::system().fuzz(seed));
    assert_eq!(report(3), report(3));
    assert_ne!(report(3), report(4));
}

#[test]
fn a_simulated_crash_harms_paxos_and_two_phase_commit_only_without_their_syncs() {
    fn linearizable<O: Service>(system: System<O>) -> f64 {
        let crashes = (0..3).fold(Scenario::nodes(3), |it, node| it.crash(node, 300.0..400.0));
        system.simulate(&crashes, Trials::runs(10)).linearizable().mean
    }
    assert_eq!([linearizable(paxos::system()), linearizable(commit::system())], [1.0; 2]);
    assert!(linearizable(paxos_without_sync::system()) < 1.0);
    assert!(linearizable(commit_without_sync::system()) < 1.0);
}

#[test]
fn a_write_takes_two_round_trips_and_a_sync() {
    let fixed = Distribution::deterministic;
    let calm = Scenario::nodes(3).clients(1).think(50.0).latency(fixed(5.0)).disk(fixed(3.0));
    let time = |reads: f64| {
        abd::system().simulate(&calm.clone().reads(reads), Trials::runs(4)).latency(&[0], 0.5).mean
    };
    assert!((time(0.0) - 23.0).abs() < 1e-6, "{}", time(0.0));
    assert!((time(1.0) - 20.0).abs() < 1e-6, "{}", time(1.0));
}

#[test]
fn the_built_in_protocols_are_model_checked_as_they_are() {
    let checked = |system: System<_>| system.search().requests(2).crashes(1).run();
    assert!(checked(System::of(3, Paxos::new)).holds());
    for flaw in [PaxosFlaw::ForgetsAccepted, PaxosFlaw::IgnoresAccepted, PaxosFlaw::CountsTwice] {
        let system = System::of(3, move |node| Paxos::new(node).flaw(flaw));
        // With three nodes, one answer besides its own is a quorum for a proposer anyway.
        let is_harmless = flaw == PaxosFlaw::CountsTwice;
        assert_eq!(checked(system).counterexample().is_none(), is_harmless, "{flaw:?}");
    }
    assert!(System::of(3, Abd::new).search().requests(2).crashes(1).run().holds());
    let hasty = System::of(3, |node| Abd::new(node).without_write_back());
    assert!(hasty.model_check().counterexample().is_some());
}
