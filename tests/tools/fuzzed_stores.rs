//! The fuzzer finds the mistakes that readers make in a store, and none in a sound store.

use super::store::{Flaw, Store};
use pillars_models::stores::Abd;
use pillars_models::tools::actor::{Actor, Fuzzed, System};
use pillars_models::truth::paxos::{MultiPaxos, Paxos};
use pillars_models::truth::raft::Raft;

type Check = fn(u64) -> Fuzzed;

fn of<A: Actor>(actor: impl Fn(usize) -> A + Send + Sync + 'static, seed: u64) -> Fuzzed {
    System::of(5, actor).fuzz(seed)
}

const ANSWERS: &str = "the answers are linearizable";
const COMPLETE: &str = "leader completeness";
const SAFE: &str = "election safety";

/// Mistakes, replicas that make them, and a property that each violates. The library's Raft has properties of its own;
/// the store has none, like most replicas of readers.
const MISTAKES: [(&str, Check, &str); 18] = [
    (
        "Raft commits entries of earlier terms by counting",
        |seed| of(|node| Raft::new(node).without_first_entry().counting_earlier_terms(), seed),
        COMPLETE,
    ),
    ("Raft forgets votes", |seed| of(|node| Raft::new(node).forgetting_votes(), seed), SAFE),
    (
        "Raft has too small a majority",
        |seed| of(|node| Raft::new(node).with_short_quorums(), seed),
        SAFE,
    ),
    (
        "Raft votes for any log",
        |seed| of(|node| Raft::new(node).voting_for_any_log(), seed),
        COMPLETE,
    ),
    (
        "Raft reads without asking",
        |seed| of(|node| Raft::new(node).reading_unchecked(), seed),
        ANSWERS,
    ),
    (
        "Raft has leases for perfect clocks",
        |seed| of(|node| Raft::new(node).leases(1.0), seed),
        ANSWERS,
    ),
    (
        "Raft applies commands twice",
        |seed| of(|node| Raft::new(node).applying_twice(), seed),
        ANSWERS,
    ),
    ("votes twice in a term", |seed| store(Flaw::VotesTwice, seed), ANSWERS),
    ("forgets votes in a crash", |seed| store(Flaw::ForgetsVotes, seed), ANSWERS),
    ("votes for any log", |seed| store(Flaw::VotesForAnyLog, seed), ANSWERS),
    ("too small a majority", |seed| store(Flaw::SmallMajority, seed), ANSWERS),
    (
        "commits entries of earlier terms by counting",
        |seed| store(Flaw::CountsEarlierTerms, seed),
        ANSWERS,
    ),
    ("reads from a deposed leader", |seed| store(Flaw::ReadsAlone, seed), ANSWERS),
    (
        "leases for perfect clocks",
        |seed| of(|_| Store::new(Flaw::LongLeases).with_leases(), seed),
        ANSWERS,
    ),
    (
        "snapshots without client sessions",
        |seed| of(|_| Store::new(Flaw::SnapshotsWithoutRequests).with_snapshots(), seed),
        ANSWERS,
    ),
    ("applies commands twice", |seed| store(Flaw::AppliesTwice, seed), ANSWERS),
    (
        "resets the election timer too often",
        |seed| store(Flaw::AlwaysPatient, seed),
        "requests are answered while a minority",
    ),
    (
        "waits for all nodes",
        |seed| store(Flaw::WaitsForAll, seed),
        "requests are answered while a minority",
    ),
];

fn store(flaw: Flaw, seed: u64) -> Fuzzed {
    of(move |_| Store::new(flaw), seed)
}

/// In how many checks with these seeds each mistake is found, and the longest check in seconds.
fn found(seeds: std::ops::RangeInclusive<u64>) -> Vec<(&'static str, usize, f64)> {
    let one = |(name, check, property): &(&'static str, Check, &str)| {
        let (mut count, mut longest) = (0, 0.0_f64);
        for seed in seeds.clone() {
            let begun = std::time::Instant::now();
            let found = check(seed);
            longest = longest.max(begun.elapsed().as_secs_f64());
            let Some(mistake) = found.mistakes.iter().find(|it| it.property.starts_with(property))
            else {
                println!("{name}, seed {seed}: {:?}", found.tried);
                continue;
            };
            for it in found.mistakes.iter().filter(|it| it.property.contains("are answered")) {
                assert!(it.what.contains("gets no answer"), "{name}, seed {seed}: {}", it.what);
            }
            println!("{name}, seed {seed}: {} ({} runs)", mistake.what, mistake.runs);
            assert!(!mistake.run.messages.is_empty(), "{name}, seed {seed}: no run is shown");
            count += 1;
        }
        (*name, count, longest)
    };
    MISTAKES.iter().map(one).collect()
}

#[tier::full(library)]
fn each_mistake_is_found() {
    for (name, count, _) in found(1..=1) {
        assert_eq!(count, 1, "{name}");
    }
}

#[tier::full(release)]
fn each_mistake_is_found_by_nine_of_ten_seeds() {
    let all = found(1..=10);
    for (name, count, longest) in &all {
        println!("{name}: {count} of 10, at most {longest:.1} s");
    }
    assert!(all.iter().all(|(_, count, _)| *count >= 9));
}

/// Replicas without a mistake.
const SOUND: [(&str, Check); 9] = [
    ("Paxos", |seed| of(Paxos::new, seed)),
    ("Multi-Paxos", |seed| of(MultiPaxos::new, seed)),
    ("ABD", |seed| of(Abd::new, seed)),
    ("Raft", |seed| of(Raft::new, seed)),
    ("Raft with leases", |seed| of(|node| Raft::new(node).leases(1.5), seed)),
    ("Raft with snapshots", |seed| of(|node| Raft::new(node).snapshots(20), seed)),
    ("Raft without first entries", |seed| of(|node| Raft::new(node).without_first_entry(), seed)),
    ("the store", |seed| store(Flaw::None, seed)),
    ("the store with leases and snapshots", |seed| {
        of(|_| Store::new(Flaw::None).with_leases().with_snapshots(), seed)
    }),
];

fn passes(checks: u64) {
    for (name, check) in SOUND {
        for seed in 1..=checks {
            let found = check(seed);
            let what: Vec<&String> = found.mistakes.iter().map(|it| &it.what).collect();
            assert!(found.holds(), "{name}, seed {seed}: {what:?}");
            assert!(found.tried.iter().map(|it| it.runs).sum::<usize>() >= 1_200);
        }
    }
}

#[tier::full(library)]
fn a_sound_replica_passes() {
    passes(1);
}

#[tier::full(release)]
fn a_sound_replica_passes_ten_thousand_runs() {
    passes(10);
}
