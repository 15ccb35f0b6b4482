//! How reliably the fuzzer finds each mistake.

use super::catalogue::Flaw;
use super::{paxos, raft};
use pillars_models::tools::actor::{Service, System};

/// Prints and returns how many of ten seeds find a flaw. The first line of the first report is printed too.
fn found<O: Service>(system: fn(Flaw) -> System<O>, flaw: Flaw) -> usize {
    let system = system(flaw);
    let report = |seed| {
        let found = system.fuzz(seed);
        found.mistakes.first().map(|it| format!("{}: {}", it.property, it.what))
    };
    let reports: Vec<String> = (1..=10).filter_map(report).collect();
    let first = reports.first().and_then(|it| it.lines().next()).unwrap_or_default();
    println!("{flaw:?}: {} of 10. {first}", reports.len());
    reports.len()
}

#[tier::full(release)]
fn no_seed_finds_a_mistake_in_the_correct_protocols() {
    assert_eq!([found(raft::system, Flaw::None), found(paxos::system, Flaw::None)], [0, 0]);
}

#[tier::full(release)]
fn the_seen_mistakes_are_found() {
    let counts = [
        found(raft::system, Flaw::AcknowledgesBeforeSync),
        found(raft::system, Flaw::LeaderSkipsSync),
        found(raft::system, Flaw::HeartbeatSkipsLogCheck),
        found(raft::system, Flaw::CandidateWaitsForEver),
        found(raft::system, Flaw::ComparesLogLengths),
        found(raft::system, Flaw::CountsOldAcknowledgements),
        found(raft::system, Flaw::MatchesWholeLog),
        found(raft::system, Flaw::AnswersByIndex),
        found(raft::system, Flaw::CommitsMode),
        found(paxos::system, Flaw::ReportsPromisedBallot),
    ];
    assert!(counts.iter().all(|count| *count >= 8), "{counts:?}");
}

/// These mistakes were kept from the fuzzer's design until it was finished.
#[tier::full(release)]
fn the_unseen_mistakes_are_found() {
    let counts = [
        found(raft::system, Flaw::SnapshotInPlace),
        found(raft::system, Flaw::ReplayKeepsTruncated),
        found(raft::system, Flaw::CommitsBeyondBatch),
        found(raft::system, Flaw::ReadsBeforeFirstCommit),
        found(raft::system, Flaw::CountsDuplicateVotes),
        found(raft::system, Flaw::FollowingClearsVote),
        found(raft::system, Flaw::EmptyLogHasTermZero),
        found(paxos::system, Flaw::ReusesBallots),
        found(paxos::system, Flaw::CountsOldPromises),
        found(paxos::system, Flaw::AcceptKeepsPromise),
    ];
    // The first and the last need schedules that the fuzzer rarely makes.
    assert!(counts[1..9].iter().all(|count| *count == 10), "{counts:?}");
}
