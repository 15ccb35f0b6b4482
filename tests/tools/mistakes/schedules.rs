//! For each mistake, a schedule that fails only with it. This shows that the mistake is real, whatever a search finds.

use super::adversary::Adversary;
use super::catalogue::Flaw;
use super::{paxos, raft};
use pillars_models::tools::consistency::KeyValueCall;
use pillars_models::truth::paxos::ConsensusCall;

const ALL: &[usize] = &[0, 1, 2, 3, 4];

/// The write that the schedules lose, and one to another key.
const WRITE: KeyValueCall = KeyValueCall::write(0, 1);
const OTHER: KeyValueCall = KeyValueCall::write(1, 2);

impl Adversary {
    /// Loses what is in flight. Then the first node of a group runs for up to three terms, until it is elected.
    fn elect(&mut self, group: &[usize]) -> &mut Self {
        let candidate = group[0];
        self.lose();
        for _ in 0..3 {
            self.fire(candidate, "Election");
            for &voter in &group[1..] {
                self.pass(candidate, voter, "RequestVote").pass(voter, candidate, "Vote");
            }
            if self.run.nodes()[candidate].label.starts_with("leader") {
                break;
            }
        }
        self
    }

    /// The first node of a group is elected, and replicates its log in the group.
    fn lead(&mut self, group: &[usize]) -> &mut Self {
        self.elect(group).settle(group)
    }

    /// A client reads the key of [`WRITE`] at the first node of a group.
    fn read(&mut self, group: &[usize]) -> &mut Self {
        self.call(group[0], KeyValueCall::read(0)).settle(group)
    }
}

/// Asserts that the moves break a promise with the flaw, and none without it.
fn breaks(flaw: Flaw, against: fn(Flaw) -> Adversary, moves: impl Fn(&mut Adversary)) {
    for flaw in [flaw, Flaw::None] {
        let mut it = against(flaw);
        moves(&mut it);
        assert_eq!(it.run.broken().is_none(), flaw == Flaw::None, "{flaw:?}: {}", it.run);
    }
}

fn raft(flaw: Flaw) -> Adversary {
    Adversary::of(&raft::system(flaw))
}

fn paxos(flaw: Flaw) -> Adversary {
    Adversary::of(&paxos::system(flaw))
}

#[test]
fn followers_lose_what_they_acknowledged_before_the_sync() {
    breaks(Flaw::AcknowledgesBeforeSync, raft, |it| {
        it.lead(ALL).stall(1).stall(2).call(0, WRITE).settle(&[0, 1, 2]).reboot(1).reboot(2);
        it.lead(&[1, 2, 3]).read(&[1, 2, 3]);
    });
}

#[test]
fn a_leader_loses_the_copy_that_it_counted() {
    breaks(Flaw::LeaderSkipsSync, raft, |it| {
        it.lead(ALL).call(0, WRITE).settle(&[0, 1, 2]).reboot(0);
        it.lead(&[3, 0, 4]).read(&[3, 0, 4]);
    });
}

#[test]
fn an_unchecked_heartbeat_acknowledges_a_lost_entry() {
    breaks(Flaw::HeartbeatSkipsLogCheck, raft, |it| {
        it.lead(ALL).call(0, WRITE).lose().fire(0, "Tick").settle(&[0, 1, 2]);
        it.lead(&[1, 2, 3]).read(&[1, 2, 3]);
    });
}

#[test]
fn a_long_log_of_an_old_term_wins() {
    breaks(Flaw::ComparesLogLengths, raft, |it| {
        it.lead(ALL).call(0, OTHER).call(0, OTHER).reboot(0);
        it.lead(&[1, 2, 3]).call(1, WRITE).settle(&[1, 2, 3]);
        it.lead(&[0, 2, 3]).read(&[0, 2, 3]);
    });
}

#[test]
fn an_old_acknowledgement_commits_a_new_entry() {
    breaks(Flaw::CountsOldAcknowledgements, raft, |it| {
        it.lead(ALL).call(0, OTHER).call(0, OTHER).call(0, OTHER).pass(0, 1, "Append").delay(1, 0);
        it.lead(&[2, 3, 4]).settle(&[0, 2]);
        it.lead(&[0, 3, 4]).call(0, WRITE).settle(&[0, 3]).pass(1, 0, "Appended");
        it.lead(&[4, 1, 2]).read(&[4, 1, 2]);
    });
}

#[test]
fn the_answer_to_a_heartbeat_commits_a_later_entry() {
    breaks(Flaw::MatchesWholeLog, raft, |it| {
        it.lead(ALL).fire(0, "Tick").pass(0, 1, "Append").pass(0, 2, "Append");
        it.call(0, WRITE).pass(1, 0, "Appended").pass(2, 0, "Appended");
        it.lead(&[1, 2, 3]).read(&[1, 2, 3]);
    });
}

#[test]
fn a_replaced_write_gets_the_reply_to_its_replacement() {
    breaks(Flaw::AnswersByIndex, raft, |it| {
        it.lead(ALL).call(0, OTHER).call(0, WRITE);
        it.lead(&[1, 2, 3]).call(1, OTHER).settle(&[1, 2, 3]);
        it.fire(1, "Tick").settle(&[0, 1]).read(&[1, 2, 3]);
    });
}

#[test]
fn two_of_five_nodes_are_the_mode() {
    breaks(Flaw::CommitsMode, raft, |it| {
        it.lead(ALL).call(0, OTHER).settle(&[0, 1, 2]).call(0, WRITE).settle(&[0, 1]);
        it.lead(&[2, 3, 4]).read(&[2, 3, 4]);
    });
}

#[test]
fn a_split_vote_is_never_resolved() {
    for (flaw, answers) in [(Flaw::CandidateWaitsForEver, 0), (Flaw::None, 1)] {
        let mut it = raft(flaw);
        for &node in ALL {
            it.fire(node, "Election");
        }
        it.settle(ALL).call(0, WRITE);
        for &node in ALL {
            it.fire(node, "Election").settle(ALL).fire(node, "Tick").settle(ALL);
        }
        assert_eq!(it.run.states().answered(), answers, "{flaw:?}: {}", it.run);
    }
}

#[test]
fn a_promise_makes_an_old_value_look_new() {
    breaks(Flaw::ReportsPromisedBallot, paxos, |it| {
        it.call(0, ConsensusCall::Propose(1)).pass(0, 1, "Prepare").pass(1, 0, "Promise").lose();
        it.call(2, ConsensusCall::Propose(2)).settle(&[1, 2]);
        it.fire(0, "Retry").lose().fire(0, "Retry").settle(&[0, 1]);
    });
}

/// Nodes 0, 1 and 2 commit [`WRITE`] as the last entry before their first snapshot. Only node 0 knows that yet.
fn fill_log(it: &mut Adversary) -> &mut Adversary {
    it.lead(&[0, 1, 2]);
    for _ in 0..14 {
        it.call(0, OTHER);
    }
    it.call(0, WRITE).settle(&[0, 1, 2])
}

#[test]
fn a_crash_during_a_snapshot_loses_the_log() {
    breaks(Flaw::SnapshotInPlace, raft, |it| {
        fill_log(it).stall(1).fire(0, "Tick").pass(0, 1, "Append").reboot(1);
        it.lead(&[3, 1, 4]).read(&[3, 1, 4]);
    });
}

#[test]
fn an_empty_log_votes_for_a_stale_one() {
    breaks(Flaw::EmptyLogHasTermZero, raft, |it| {
        it.lead(ALL);
        fill_log(it).fire(0, "Tick").pass(0, 1, "Append");
        it.lead(&[3, 1, 4]).read(&[3, 1, 4]);
    });
}

#[test]
fn a_truncated_entry_comes_back_and_decides_a_vote() {
    breaks(Flaw::ReplayKeepsTruncated, raft, |it| {
        it.lead(ALL).call(0, OTHER).call(0, OTHER).call(0, OTHER).pass(0, 1, "Append").reboot(0);
        it.elect(&[2, 3, 4]).call(2, WRITE).settle(&[1, 2, 3]).reboot(1);
        it.lead(&[0, 1, 4]).read(&[0, 1, 4]);
    });
}

#[test]
fn a_stale_entry_after_the_batch_is_applied() {
    breaks(Flaw::CommitsBeyondBatch, raft, |it| {
        it.lead(ALL).call(0, OTHER).call(0, OTHER).call(0, OTHER).settle(ALL).call(0, WRITE);
        it.lead(&[1, 2, 3]).lose().fire(1, "Tick").settle(&[0, 1]).read(&[1, 2, 3]);
    });
}

#[test]
fn a_new_leader_reads_from_its_old_commit_index() {
    breaks(Flaw::ReadsBeforeFirstCommit, raft, |it| {
        it.lead(ALL).call(0, WRITE).settle(&[0, 1, 2]);
        it.elect(&[1, 3, 4]).call(1, KeyValueCall::read(0));
        it.pass(1, 3, "Append").pass(1, 4, "Append").pass(3, 1, "Rejected").pass(4, 1, "Rejected");
    });
}

#[test]
fn one_voter_makes_a_majority() {
    breaks(Flaw::CountsDuplicateVotes, raft, |it| {
        it.fire(0, "Election").fire(0, "Tick").pass(0, 1, "RequestVote").pass(1, 0, "Vote");
        it.elect(&[2, 3, 4]);
    });
}

#[test]
fn a_lagging_follower_votes_again() {
    breaks(Flaw::FollowingClearsVote, raft, |it| {
        it.lead(&[0, 1, 3, 4]).elect(&[1, 0, 2]).pass(1, 2, "Append").elect(&[4, 2, 3]);
    });
}

#[test]
fn one_ballot_gets_two_values() {
    breaks(Flaw::ReusesBallots, paxos, |it| {
        it.call(0, ConsensusCall::Propose(1)).pass(0, 2, "Prepare");
        it.stall(0).pass(2, 0, "Promise").pass(0, 2, "Accept").reboot(0).lose();
        it.call(0, ConsensusCall::Propose(2)).settle(&[0, 1]).lose();
        it.call(2, ConsensusCall::Propose(3)).settle(&[1, 2]);
    });
}

#[test]
fn an_old_promise_hides_the_chosen_value() {
    breaks(Flaw::CountsOldPromises, paxos, |it| {
        it.call(0, ConsensusCall::Propose(1)).pass(0, 1, "Prepare").delay(1, 0).lose();
        it.call(2, ConsensusCall::Propose(2)).settle(&[1, 2]).lose();
        it.fire(0, "Retry").pass(1, 0, "Promise").settle(&[0, 2]);
    });
}

#[test]
fn a_lower_ballot_replaces_the_chosen_value() {
    breaks(Flaw::AcceptKeepsPromise, paxos, |it| {
        it.call(0, ConsensusCall::Propose(1)).pass(0, 1, "Prepare");
        it.call(1, ConsensusCall::Propose(2)).pass(1, 0, "Prepare");
        it.pass(0, 1, "Promise").pass(1, 2, "Accept").pass(2, 1, "Accepted");
        it.pass(1, 0, "Promise").pass(0, 2, "Accept").lose();
        it.fire(0, "Retry").settle(&[0, 2]);
    });
}
