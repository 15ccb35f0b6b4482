//! Schedules as text, and the steps that a player is offered.

use super::protocols::{abd, abd_without_write_back, commit, paxos_without_sync};
use pillars_models::stores::Abd;
use pillars_models::tools::actor::{Replay, Service, StepKind, System};
use pillars_models::tools::fuzz::FaultKind;
use pillars_models::tools::sim::Rng;

/// Takes random steps among those that are offered. Each must be possible, and the schedule must give the same run.
fn walk<O: Service>(system: &System<O>, seed: u64) -> Replay {
    let (mut run, mut random) = (system.replay(""), Rng::new(seed, 0, "walk"));
    while run.steps().len() < 40 && run.holds() {
        let possible = run.possible();
        let next = run.then(&possible[random.below(possible.len())].line);
        assert_eq!((next.stopped(), next.steps().len()), (None, run.steps().len() + 1), "{next}");
        assert_eq!(next.prefix(run.steps().len()).nodes(), run.nodes());
        run = next;
    }
    let again = system.replay(&run.schedule());
    assert_eq!((again.nodes(), again.steps()), (run.nodes(), run.steps()));
    assert_eq!((again.diagram(), again.operations()), (run.diagram(), run.operations()));
    run
}

#[test]
fn every_step_that_is_offered_can_be_taken_and_written_down() {
    let mut has_twins = false;
    for seed in 0..8 {
        walk(&abd::system(), seed);
        walk(&commit::system(), seed);
        walk(&paxos_without_sync::system(), seed);
        // The text of these messages leaves out the operation.
        has_twins |= walk(&System::of(3, Abd::new), seed).schedule().contains(" #2");
    }
    assert!(has_twins);
}

const ASKED: &str = "node 0 gets request 0 from client 0: write 7
                     node 1 receives from node 0: Query(Request(0))";

#[test]
fn faults_that_are_assumed_away_are_not_offered() {
    let kinds = |system: System<_>| -> Vec<StepKind> {
        let kinds = system.replay(ASKED).possible().into_iter().map(|it| it.kind);
        kinds.collect::<std::collections::BTreeSet<_>>().into_iter().collect()
    };
    use StepKind::*;
    assert_eq!(kinds(abd::system()), [Request, Receive, Lose, Repeat, Crash]);
    let calm = [FaultKind::Loss, FaultKind::Duplication, FaultKind::Crash];
    assert_eq!(kinds(calm.into_iter().fold(abd::system(), System::without)), [Request, Receive]);
}

#[test]
fn a_schedule_stops_at_a_step_that_is_not_possible() {
    let lost = "node 2 misses from node 0: Query(Request(0))";
    let run = abd::system().replay(&format!(
        "{ASKED}\n{lost}\n{}\nnode 0 crashes",
        lost.replace("misses", "receives")
    ));
    assert_eq!(run.steps().len(), 3);
    assert!(run.stopped().unwrap().starts_with("line 4, “node 2 receives"), "{run}");
}

#[test]
fn a_line_that_is_no_step_is_refused_wherever_it_stands() {
    for (line, why) in [
        ("node 3 crashes", "the nodes are called node 0, node 1, node 2"),
        ("node 0 receives from shard 1: Ping", "the nodes are called"),
        ("node 0 explodes", "after its name a node"),
        ("node 0 gets request 1 from client 0: add 1", "“add 1” is not a call such as"),
        ("node 0 gets request -1 from client 0: read", "must be a whole number"),
        ("-5 ms pass", "at least 0"),
    ] {
        let replay = || abd::system().replay(&format!("node 0 restarts\n{line}"));
        let text = *std::panic::catch_unwind(replay).unwrap_err().downcast::<String>().unwrap();
        assert!(text.starts_with("System::replay: line 2") && text.contains(why), "{text}");
    }
}

#[test]
fn a_schedule_by_hand_can_be_brief() {
    let run = abd::system().replay(
        "node 0 gets request 0 from client 0: write 7
         all messages arrive among node 0, node 1
         node 2 receives from node 0: Store",
    );
    assert_eq!(run.operations(), ["client 0: write 7 → ok"]);
    assert!(run.holds() && run.steps().last().unwrap().contains("value: Some(7)"), "{run}");
    assert_eq!(run.steps().iter().filter(|line| line.contains("node 2")).count(), 1);
    let quiet = run.then("all messages arrive");
    assert!(
        quiet.possible().iter().all(|it| !matches!(it.kind, StepKind::Receive | StepKind::Sync))
    );
    // A mistyped message must not pass for a schedule that holds.
    assert!(!run.then("node 2 receives from node 0: Quer").holds());
}

#[test]
fn a_report_blames_only_a_write_that_the_reply_misses() {
    let run = abd_without_write_back::system().replay(
        "node 0 gets request 0 from client 0: write 8
         all messages arrive
         node 0 gets request 1 from client 0: write 9
         node 1 receives from node 0: Query
         node 0 receives from node 1: Found
         node 0 syncs
         node 0 gets request 2 from client 3: read
         node 2 receives from node 0: Query(Request(2))
         node 0 receives from node 2: Found
         node 1 gets request 3 from client 1: read
         all messages arrive among node 1, node 2",
    );
    assert_eq!(
        run.broken().unwrap().what,
        "client 1 gets “8” for “read”, where “9” was expected. This contradicts “write 8” by client 0 and \
         “read → 9” by client 3"
    );
}
