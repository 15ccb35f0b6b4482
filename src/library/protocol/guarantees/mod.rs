//! What a protocol guarantees and assumes, and how a check says whether that holds. All tools share these.

mod assumptions;
mod explain;
pub mod liveness;
mod successes;
pub mod verdict;

pub use assumptions::{Liveness, Consistency};
pub(crate) use assumptions::{Fuzzer, ANSWERED, AVAILABLE, RECOVERS, DRIFT, PARTIAL, CHECKER};
pub(crate) use liveness::{Marks, Promises, Obligations, Premise, Promise, members, MOST, never_applied};
pub(crate) use successes::{Fate, Successes, quoted};
pub(crate) use explain::{Undecided, listed, not_valid, Inconsistency};
pub(crate) use verdict::{Judgement, Sign};


