//! Histories of what clients saw, and whether a consistency model allows them.
//!
//! ```
//! # use pillars_history::consistency::*;
//! let mut history = RegisterHistory::new();
//! history.invoke(0, RegisterCall::Write(1), 0.0).returns(0, RegisterReply::Written, 1.0);
//! history.invoke(1, RegisterCall::Read, 2.0).returns(1, RegisterReply::Value(None), 3.0);
//! let verdict = ConsistencyChecker::new().check(&RegisterSpec, &history);
//! assert!(verdict.is_violation());
//! println!("{}", verdict.explain(&history));
//! assert!(ConsistencyChecker::new().sequential(&RegisterSpec, &history).is_consistent());
//! ```

mod accesses;
mod calls;
mod causal;
mod convergence;
mod edn;
mod eventual;
mod graph;
mod hint;
mod history;
mod history_error;
mod initial_value;
mod jepsen;
mod jepsen_calls;
mod jepsen_log;
#[cfg(test)]
mod jepsen_tests;
mod lanes;
mod limit;
mod linearizable;
mod lookahead;
mod machine;
mod memo;
mod must;
mod numbered;
mod objects;
mod packed_set;
mod random;
mod real_time;
mod search;
mod sequential;
mod session;
mod specification;
mod transactions;
mod validity;
mod verdict;
mod words;

pub use accesses::{AmbiguousRead, RegisterAccess};
pub use calls::{
    CounterCall, CounterReply, KeyValueCall, MultiValueReply, QueueCall, QueueReply, RegisterCall,
    RegisterReply, SetCall, SetReply,
};
pub use causal::{BadPattern, Causal, CausalModel};
pub use convergence::Convergence;
pub use edn::Edn;
pub use hint::{Finds, Hint, RegisterHint};
#[doc(hidden)]
pub use history::Printable;
pub use history::{End, Event, EventKind, History, Operation};
pub use history_error::HistoryError;
pub use initial_value::WithInitialValue;
pub use jepsen::{JepsenCall, ReadError};
pub use lanes::{Lane, Lanes, Mark, Span};
pub use linearizable::ConsistencyChecker;
pub use objects::{CounterSpec, KeyValueSpec, MultiValueSpec, QueueSpec, RegisterSpec, SetSpec};
pub use random::RandomHistory;
pub use sequential::Sequential;
pub use session::{SessionReport, StaleRead};
pub use specification::Specification;
pub use transactions::{Committed, Transaction, TransactionSpec};
pub use validity::ReadValidity;
pub use verdict::{Verdict, Violation};

/// The history of a register: the operations of its clients, with their replies and times.
pub type RegisterHistory = History<RegisterCall, RegisterReply>;
/// The history of a key-value store: the operations of its clients, with their replies and times.
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = KeyValueHistory::new();
/// history.invoke(0, KeyValueCall::write(1, 7), 0.0).returns(0, RegisterReply::Written, 1.0);
/// assert_eq!(history.operations()[0].label(), "write k1 7");
/// ```
pub type KeyValueHistory = History<KeyValueCall, RegisterReply>;

#[doc(hidden)]
pub use eventual::{FinalSums, required_members};
#[doc(hidden)]
pub use validity::Retention;

#[doc(hidden)]
pub use linearizable::judge;
#[doc(hidden)]
pub use specification::judged_here;
#[doc(hidden)]
pub use validity::EventualChecks;
