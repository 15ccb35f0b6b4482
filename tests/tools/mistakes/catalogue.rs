//! Mistakes that people have made in Raft and Paxos, each with the public account that describes it.
//!
//! The Students' Guide is Jon Gjengset's, at <https://thesquareplanet.com/blog/students-guide-to-raft/>.

use pillars_models::data;

data! {
    /// What is wrong with a node.
    #[derive(Copy)]
    pub enum Flaw {
        /// Nothing.
        None,
        /// A follower acknowledges entries before it syncs them.
        /// <https://github.com/tikv/tikv/issues/994>
        AcknowledgesBeforeSync,
        /// A leader counts its own copy of an entry, although it has not synced it.
        /// <https://github.com/goraft/raft/pull/150>, <https://github.com/etcd-io/etcd/pull/14407>
        LeaderSkipsSync,
        /// A follower acknowledges a heartbeat without comparing the logs.
        /// Students' Guide, "The importance of details"
        HeartbeatSkipsLogCheck,
        /// A candidate starts no new election when its timer fires.
        /// Students' Guide, "Livelocks"
        CandidateWaitsForEver,
        /// A voter compares only the lengths of the logs.
        /// Students' Guide, "Incorrect RPC handlers"
        ComparesLogLengths,
        /// A leader counts acknowledgements that were sent in an earlier term.
        /// Students' Guide, "Term confusion"
        CountsOldAcknowledgements,
        /// A leader takes an acknowledgement to cover its whole log, which may have grown since.
        /// Students' Guide, "Term confusion"
        MatchesWholeLog,
        /// A request is answered by whichever command is applied at the index that it was given.
        /// Students' Guide, "Applying client operations" and "Re-appearing indices"
        AnswersByIndex,
        /// A leader commits the most frequent match index instead of the median.
        /// raft-42 in <https://colin-scott.github.io/blog/2015/10/07/fuzzing-raft-for-fun-and-profit/>
        CommitsMode,
        /// A Paxos acceptor reports its value with the ballot that it promised, not the one that it accepted.
        /// Kongfy, "Paxos revisit", question 2, copied in <https://github.com/guevara/read-it-later/issues/2002>
        ReportsPromisedBallot,
        /// A node empties its file before it writes the new snapshot.
        /// <https://github.com/uwplse/verdi-raft/issues/51>
        SnapshotInPlace,
        /// On recovery an entry replaces the one at its index, but the entries after it come back.
        /// <https://github.com/etcd-io/etcd/issues/22442>
        ReplayKeepsTruncated,
        /// A follower commits up to the leader's commit index, even beyond the entries that it was sent.
        /// Students' Guide, "Incorrect RPC handlers"
        CommitsBeyondBatch,
        /// A new leader answers reads before it has committed an entry of its own term.
        /// <https://github.com/etcd-io/etcd/issues/7331>
        ReadsBeforeFirstCommit,
        /// A candidate counts a repeated vote twice.
        /// <https://github.com/ktoso/akka-raft/issues/45>
        CountsDuplicateVotes,
        /// A node forgets its vote when it hears from the leader of that term. In the account a candidate does.
        /// raft-56 in <https://colin-scott.github.io/blog/2015/10/07/fuzzing-raft-for-fun-and-profit/>
        FollowingClearsVote,
        /// A voter whose whole log is in its snapshot takes its last term to be 0.
        /// <https://github.com/eBay/NuRaft/pull/668>
        EmptyLogHasTermZero,
        /// A Paxos proposer does not recover its round, and uses a ballot again. The account asks about this danger.
        /// <https://github.com/Tencent/phxpaxos/issues/145>
        ReusesBallots,
        /// A Paxos proposer counts promises for its earlier ballots.
        /// <https://github.com/luohaha/MyPaxos/issues/18>
        CountsOldPromises,
        /// A Paxos acceptor does not raise its promise when it accepts a higher ballot.
        /// "The Bug in Paxos Made Simple" in <https://github.com/drmingdrmer/consensus-essence>
        AcceptKeepsPromise,
    }
}
