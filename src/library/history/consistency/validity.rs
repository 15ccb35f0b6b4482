//! The results of the checks for eventual consistency, and the form in which a specification offers these checks.

use super::history::History;

/// Whether every read of a history is explained by updates that had been called when the read
/// returned, each applied at most once. `Consistency::Eventual` requires this of a store: a read may
/// be stale, but it may not return an invented value, or count an addition twice.
///
/// An update without a response may have taken effect, and a refused update has not.
///
/// If a client tries again, each attempt counts as a call of its own. If a node sends its own message
/// again, the update still counts only once.
///
/// | object | a read may return |
/// |---|---|
/// | register, key-value store | nil, or a value that was written to its key. A successful compare-and-set counts as a read of the value that it expected |
/// | counter | the sum of any selection of the additions |
/// | set | any of the elements that were added |
/// | transactions | for each key that it reads, nil or a value that another transaction wrote |
/// | any other | until a second update is called, a reply that the specification gives before or after the first update |
///
/// The check has three limits. In the first two cases, the verdict names the gap after "Not checked:".
///
/// - It does not check whether transactions are atomic and isolated.
/// - A specification of your own does not say how two concurrent updates merge, so reads after a second
///   update are only compared with each other at the end. If the specification has a `partition`, the
///   updates of each part are counted separately.
/// - Large and irregular amounts can give a counter too many different sums to list. The history then
///   counts as undecided.
///
/// No read may invent a value in any run, under any faults. In contrast, the nodes must agree, and show the
/// updates that `System::keeps_updates` guarantees, only at the end of a fair run.
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = History::new();
/// history.invoke(0, CounterCall::Add(3), 0.0).returns(0, CounterReply::Added, 1.0);
/// history.invoke(1, CounterCall::Read, 2.0).returns(1, CounterReply::Value(0), 3.0);
/// assert_eq!(history.read_validity(&CounterSpec), ReadValidity::Valid); // the read is only stale
/// history.invoke(1, CounterCall::Read, 4.0).returns(1, CounterReply::Value(6), 5.0);
/// assert!(matches!(history.read_validity(&CounterSpec), ReadValidity::Invented { operation: 2, .. }));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReadValidity {
    /// Every read is explained.
    Valid,
    /// A reply is not explained.
    Invented {
        /// The index of the first such operation in the history.
        operation: usize,
        /// The reason, as a clause such as "no client had asked to write 7".
        why: String,
    },
    /// Nothing wrong was found, but the object can be checked only in part. The clause names what
    /// is left out.
    PartlyChecked(&'static str),
    /// The check gave up, because the additions to a counter have too many different sums.
    Unknown,
}

/// Whether the final reads of a history show the updates that were acknowledged before them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Retention {
    NoUpdates,
    Kept,
    /// The index of a final read, and a clause that says what is wrong with its reply.
    Lost(usize, String),
    Unknown,
}

/// The times at which nodes have crashed during a history, or `None` if they may have crashed at any time.
pub(super) type Crashes<'a> = Option<&'a [f64]>;

/// Judges the reads that began at a time or later.
type RetentionCheck<Call, Reply> = fn(&History<Call, Reply>, f64, Crashes) -> Retention;

/// The checks of one of the library's objects.
#[doc(hidden)]
pub struct EventualChecks<Call, Reply> {
    pub(crate) validity: fn(&History<Call, Reply>) -> ReadValidity,
    /// Without it, `Workload::lost` decides.
    #[doc(hidden)]
    pub retention: Option<RetentionCheck<Call, Reply>>,
}
