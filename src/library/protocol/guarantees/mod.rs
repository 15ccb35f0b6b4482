//! What a protocol guarantees and assumes, and how a check says whether that holds. All tools share these.

mod assumptions;
mod explain;
pub mod liveness;
mod successes;
pub mod verdict;

pub(crate) use assumptions::{ANSWERED, AVAILABLE, CHECKER, DRIFT, Fuzzer, PARTIAL, RECOVERS};
pub use assumptions::{Consistency, Liveness};
pub(crate) use explain::{Inconsistency, Undecided, listed, not_valid};
pub(crate) use liveness::{
    LivenessProperties, LivenessProperty, MOST, Marks, Obligations, Premise, members, never_applied,
};
pub(crate) use successes::{Fate, Successes, quoted};
pub(crate) use verdict::{Judgement, Sign};
