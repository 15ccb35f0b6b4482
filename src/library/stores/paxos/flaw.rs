//! Typical mistakes in implementations of Paxos.

/// A typical bug in an implementation of Paxos. Each one breaks agreement, but only in some
/// runs; [`PaxosFlaw::trap`] makes them more frequent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaxosFlaw {
    /// After a crash, an acceptor has forgotten its promises to refuse lower ballots.
    ForgetsPromises,
    /// After a crash, an acceptor has forgotten its promises and the value that it accepted.
    ForgetsAccepted,
    /// A proposer proposes its own value after phase 1, even if an acceptor has already accepted
    /// another one.
    IgnoresAccepted,
    /// A proposer adopts the accepted value that it heard of last, instead of the one from the
    /// highest ballot.
    TakesAnyAccepted,
    /// A proposer counts messages instead of senders, so a duplicated response counts twice towards a
    /// quorum.
    CountsTwice,
}
