//! Sequential specifications: which replies an object gives if it handles one operation after the
//! other.

use super::hint::Hint;
use super::linearizable::judge;
use super::validity::EventualChecks;
use super::{ConsistencyChecker, History, Verdict};
use std::fmt::Display;
use std::hash::Hash;

/// The sequential specification of an object, as a state machine: it defines which replies a single
/// client may see. A [`ConsistencyChecker`] tests whether the replies that many concurrent clients saw can be
/// explained by it.
///
/// ```
/// # use pillars_history::consistency::*;
/// struct Lock;
/// impl Specification for Lock {
///     type Call = &'static str; // "lock", "unlock"
///     type Reply = bool; // whether it succeeded
///     type State = bool; // whether the lock is held
///     fn initial(&self) -> bool {
///         false
///     }
///     fn step(&self, held: &bool, call: &&'static str, reply: Option<&bool>) -> Option<bool> {
///         let succeeds = (*call == "lock") != *held;
///         let agrees = reply.is_none_or(|reply| *reply == succeeds);
///         agrees.then_some(if succeeds { !held } else { *held })
///     }
/// }
/// let mut history = History::new();
/// history.invoke(0, "lock", 0.0).invoke(1, "lock", 1.0);
/// history.returns(0, true, 2.0).returns(1, true, 3.0); // both got the lock
/// assert!(ConsistencyChecker::new().check(&Lock, &history).is_violation());
/// ```
pub trait Specification {
    /// The operations that clients can call.
    type Call: Clone + Eq + Hash + Display;
    /// The replies that they can get.
    type Reply: Clone + Eq + Hash + Display;
    /// The state of the object.
    type State: Clone + Eq + Hash;

    /// The state before the first operation.
    fn initial(&self) -> Self::State;

    /// The state after `call`, or `None` if the object would not give this reply in this state.
    /// Without a reply (the operation is still pending) every reply is possible. The next state
    /// must depend only on the state and the call, not on the reply.
    fn step(
        &self,
        state: &Self::State,
        call: &Self::Call,
        reply: Option<&Self::Reply>,
    ) -> Option<Self::State>;

    /// The number of the independent object that the call is about, such as its key, or `None` if
    /// there is only one object. A checker then checks each object separately, which gives the same
    /// result (linearizability is local: Herlihy and Wing, 1990) and is much faster. By default
    /// there is one object.
    fn partition(&self, _call: &Self::Call) -> Option<u64> {
        None
    }

    /// What the call and its reply say about the operation without knowing the state. Correct hints
    /// make a check faster, especially with many concurrent operations; wrong hints make its result
    /// wrong. By default there is no hint.
    fn hint(&self, _call: &Self::Call, _reply: Option<&Self::Reply>) -> Hint {
        Hint::Nothing
    }

    /// For each operation, the index of an answered operation that precedes it in every correct
    /// order. The operations are calls with their replies, or without one if they are pending.
    /// Like hints, correct predecessors only make a check faster. By default the list is empty.
    fn predecessors(
        &self,
        _operations: &[(&Self::Call, Option<&Self::Reply>)],
    ) -> Vec<Option<usize>> {
        vec![]
    }

    /// The value that each register holds at first, if the hints describe registers that do not start with nil.
    #[doc(hidden)]
    fn initial_value(&self) -> Option<i64> {
        None
    }

    /// The checks of eventual consistency, which only the library's own objects have.
    #[doc(hidden)]
    fn eventual_checks(&self) -> Option<EventualChecks<Self::Call, Self::Reply>> {
        None
    }

    /// Checks a history for linearizability; call [`ConsistencyChecker::check`] instead. You need not
    /// implement it: the library's own objects do, with the same body, so that they are compiled
    /// with full optimisation.
    fn judge(
        &self,
        checker: &ConsistencyChecker,
        history: &History<Self::Call, Self::Reply>,
    ) -> Verdict
    where
        Self: Sized,
    {
        judge(self, checker, history)
    }
}

#[doc(hidden)]
#[macro_export]
macro_rules! judged_here {
    () => {
        fn judge(
            &self,
            checker: &$crate::consistency::ConsistencyChecker,
            history: &$crate::consistency::History<Self::Call, Self::Reply>,
        ) -> $crate::consistency::Verdict {
            $crate::consistency::judge(self, checker, history)
        }
    };
}
#[doc(hidden)]
pub use judged_here;
