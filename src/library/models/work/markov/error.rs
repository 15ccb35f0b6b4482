//! Why a question about a chain has no answer.

use std::fmt;

/// The reason why a question about a [`MarkovChain`](super::MarkovChain) has no answer. States are
/// given as they print.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChainError {
    /// There are several stationary distributions, because the chain can settle near either of these
    /// states, and then never reaches the other.
    NotUnique(String, String),
    /// No state is absorbing.
    NoAbsorbingState,
    /// No state meets the condition.
    NoSuchState,
    /// The mean time is infinite, because the chain never arrives from this state.
    NeverArrives(String),
    /// The mean time is finite, but beyond the range of `f64`.
    Overflow,
    /// Elimination would take too much time or memory, and iteration is not accurate enough.
    TooLarge,
    /// The chain makes too many transitions in the given time.
    TooLong,
}

impl fmt::Display for ChainError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotUnique(one, other) => write!(
                f,
                "the chain has no unique stationary distribution, because neither of the states \
                 {one} and {other} leads to the other; add the missing transitions, or ask for \
                 `probability_of_reaching` one of them"
            ),
            Self::NoAbsorbingState => write!(
                f,
                "no state is absorbing, since each has a transition to another; list no transitions \
                 for the final states, or give `time_until` a condition"
            ),
            Self::NoSuchState => write!(
                f,
                "none of the states that the chain can reach meets the condition; compare it with \
                 `states()`"
            ),
            Self::NeverArrives(state) => write!(
                f,
                "the mean time is infinite, because the chain can get to the state {state}, from \
                 which it never arrives; add the missing transitions, or ask for \
                 `probability_of_reaching` the goal"
            ),
            Self::Overflow => write!(
                f,
                "the mean time is above 1e308, the largest number; choose a goal that is less rare"
            ),
            Self::TooLarge => write!(
                f,
                "the chain is too large to solve by elimination, and iteration cannot guarantee seven \
                 digits, which happens if some of its states are very hard to reach from others; \
                 truncate it earlier, or merge states that behave alike"
            ),
            Self::TooLong => write!(
                f,
                "following the chain for so long would take more than 5 billion steps; choose a \
                 shorter time, or use `stationary` for the long run"
            ),
        }
    }
}

/// The message too, because `unwrap` shows it.
impl fmt::Debug for ChainError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl std::error::Error for ChainError {}
