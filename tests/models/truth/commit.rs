//! Atomic commitment: Paxos commit by exhaustive search, and the costs against Gray and Lamport (2006).

use crate::said::each_says;
use pillars_protocol::tools::model_check::{Explored, ModelChecker, Verdict};
use pillars_truth::commit::{CommitCost, PaxosCommitSpec, PaxosCommitState};

fn broken<S, A>(found: &Explored<S, A>, name: &str) -> usize {
    assert_eq!(found.verdict, Verdict::Broken(name.to_owned()), "{found}");
    found.counterexample().map_or(0, |path| path.len())
}

/// Paxos commit with three acceptors ends without any one of them, and not without two; with all
/// its acceptors down at once nothing wrong is said either.
#[test]
fn paxos_commit_does_without_a_minority_of_acceptors() {
    let spec = PaxosCommitSpec::new(1, 3, 2);
    for (crashes, ends) in [(0, true), (1, true), (2, false)] {
        let spec = spec.clone().acceptors_may_crash(crashes);
        let found = ModelChecker::of(&spec).possible("over", PaxosCommitState::is_over).run();
        assert_eq!(found.holds(), ends, "{crashes} down: {found}");
        assert!(ModelChecker::of(&spec).run().holds());
    }
    // Two-phase commit is Paxos commit with one acceptor.
    let one = PaxosCommitSpec::new(2, 1, 2).acceptors_may_crash(1);
    let found = ModelChecker::of(&one).possible("over", PaxosCommitState::is_over).run();
    assert_eq!(broken(&found, "over"), 2);
}

#[test]
fn broken_paxos_commits_are_caught() {
    let spec = PaxosCommitSpec::new(2, 3, 2);
    let decided = |spec: &PaxosCommitSpec| broken(&ModelChecker::of(spec).run(), "one decision");
    assert_eq!(decided(&spec.clone().with_quorums_of(1)), 10);
    assert_eq!(decided(&spec.without_looking_back()), 14);
    // Also where there is nobody to disagree with.
    decided(&PaxosCommitSpec::new(1, 3, 2).with_quorums_of(1));
}

/// Gray and Lamport (2006), section 5: N resource managers, F failures. Messages apart and together,
/// message delays, writes, write delays.
#[test]
fn costs_are_those_of_the_paper() {
    for n in 2..=10 {
        let two = (CommitCost::two_phase(n), CommitCost::two_phase_together(n));
        assert_eq!((two.0.messages, two.1.messages), (3 * n - 1, 3 * n - 3));
        assert_eq!((two.0.delays, two.1.delays), (4, 3));
        assert_eq!((two.0.writes, two.0.write_delays), (n + 1, 3));
        for f in 0..n {
            let paxos = (CommitCost::paxos(n, f), CommitCost::paxos_together(n, f));
            let messages = ((n + 1) * (f + 3) - 4, n * (f + 3) - 3);
            assert_eq!((paxos.0.messages, paxos.1.messages), messages, "{n}, {f}");
            let faster = (CommitCost::faster_paxos(n, f), CommitCost::faster_paxos_together(n, f));
            let messages = (n * (2 * f + 3) - 1, (n - 1) * (2 * f + 3));
            assert_eq!((faster.0.messages, faster.1.messages), messages, "{n}, {f}");
            assert_eq!((faster.0.delays, faster.1.delays), (4, 3));
            // With one acceptor it is two-phase commit. Of two the second is where the second
            // resource manager is, and hears of both a message sooner.
            let together = if f == 0 || n == 2 { 3 } else { 4 };
            let delays = (if f == 0 { 4 } else { 5 }, together);
            assert_eq!((paxos.0.delays, paxos.1.delays), delays, "{n}, {f}");
            for cost in [paxos.0, paxos.1, faster.0, faster.1] {
                assert_eq!((cost.writes, cost.write_delays), (n + f + 1, 3), "{n}, {f}");
            }
        }
    }
    // The example that the paper gives: five resource managers, one failure, together.
    let messages = [
        CommitCost::two_phase_together(5),
        CommitCost::paxos_together(5, 1),
        CommitCost::faster_paxos_together(5, 1),
    ];
    assert_eq!(messages.map(|cost| cost.messages), [12, 17, 20]);
}

#[test]
fn what_makes_no_sense_is_told() {
    each_says([
        (
            Box::new(|| _ = CommitCost::two_phase(0)) as Box<dyn Fn()>,
            "from 1 to 10 resource managers",
        ),
        (Box::new(|| _ = CommitCost::paxos(2, 2)), "takes 3 acceptors"),
        (Box::new(|| drop(PaxosCommitSpec::new(2, 3, 2).with_quorums_of(4))), "from 1 to 3"),
    ]);
}
