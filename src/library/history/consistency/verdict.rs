//! The result of a check for linearizability.

use super::history::{History, rounded};
use pillars_core::holds::{Holds, clause};
use std::fmt::Display;

/// The maximum number of operations that an explanation lists for a valid order.
const MOST: usize = 20;
/// The number of operations that an explanation lists from the end of the order before a violation.
const LAST: usize = 3;

/// The result of a check for linearizability. Operations are given by their index in the history.
#[derive(Clone, Debug, PartialEq)]
pub enum Verdict {
    /// The history is linearizable.
    Linearizable {
        /// An order in which the operations may have taken effect. It contains all answered
        /// operations, and those pending ones whose effects later operations in this order need.
        order: Vec<usize>,
    },
    /// The history is not linearizable.
    Violation(Violation),
    /// The checker reached its limit before it knew the answer.
    Unknown {
        /// The number of configurations that were searched. With several objects it is that of the
        /// object with the most.
        visited: usize,
        /// Whether it was the time limit.
        out_of_time: bool,
    },
}

/// Why a history is not linearizable.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The object with the violation, such as its key, if the specification has several.
    pub key: Option<u64>,
    /// The number of events from the start of the history that no order explains. The last of them
    /// is a reply, or the notice that an operation failed.
    pub prefix: usize,
    /// The time of the last of these events.
    pub at: f64,
    /// The operations on the object that had started by then.
    pub operations: Vec<usize>,
    /// The operation that the last of these events ended. If `shortest` is true, no order has a
    /// place for it, or if the operation failed, no order explains the other replies without it.
    pub unplaced: usize,
    /// An order that explains the events before the last one. If `shortest` is false, it may
    /// explain only some of them.
    pub order: Vec<usize>,
    /// Whether this is known to be the shortest prefix that no order explains. It is, unless the
    /// checker reached a limit.
    pub shortest: bool,
    /// Whether the history was read from a file of Jepsen, and no violation is found if its reads of nil
    /// are ignored. Here such a read means that the register is empty, whereas Jepsen's checker
    /// accepts it at any time.
    pub differs_from_jepsen: bool,
}

impl Violation {
    /// The sentence that explains why Jepsen gives another verdict, if it does.
    #[doc(hidden)]
    pub const fn note_on_jepsen(&self) -> Option<&'static str> {
        let note = "This verdict rests on a read of nil, which here means that the register is empty. Jepsen's checker \
                    accepts such a read at any time; to do the same, check `history.ignoring_reads_of_nil()`.";
        if self.differs_from_jepsen { Some(note) } else { None }
    }
}

impl Verdict {
    /// Whether the history is known to be linearizable. That includes a history that
    /// [proves nothing](Verdict::proves_nothing); `claim` takes the verdict itself, and refuses those.
    pub const fn is_linearizable(&self) -> bool {
        matches!(self, Self::Linearizable { .. })
    }

    /// Whether no operation was answered. Such a history is linearizable whatever the system does.
    pub const fn proves_nothing(&self) -> bool {
        matches!(self, Self::Linearizable { order } if order.is_empty())
    }

    /// Whether the history is known not to be linearizable.
    pub const fn is_violation(&self) -> bool {
        matches!(self, Self::Violation(_))
    }

    /// Explains the result in words. `history` is the history that was checked.
    pub fn explain<Call: Display, Reply: Display>(&self, history: &History<Call, Reply>) -> String {
        let list = |operations: &[usize]| -> String {
            let line = |&it: &usize| format!("\n  {}", history.operations()[it]);
            operations.iter().map(line).collect()
        };
        match self {
            Self::Linearizable { .. } if self.proves_nothing() => format!(
                "The history proves nothing: of its {} operations, none was answered",
                history.len()
            ),
            Self::Linearizable { order } => {
                let (first, more) = order.split_at(order.len().min(MOST));
                let more = match more.len() {
                    0 => String::new(),
                    more => format!("\n  and {more} more"),
                };
                let first = list(first);
                format!("Linearizable. The operations may have taken effect as{first}{more}")
            }
            Self::Violation(violation) => {
                let Violation { key, prefix, at, unplaced, order, shortest, .. } = violation;
                let note =
                    violation.note_on_jepsen().map_or_else(String::new, |it| format!("\n{it}"));
                let object = key.map_or_else(String::new, |key| format!(" on object {key}"));
                let at = rounded(*at);
                let what = format!(
                    "Not linearizable. No order explains the replies{object} up to event {prefix}, \
                     at {at}"
                );
                if !shortest {
                    return format!(
                        "{what}; the limit was reached before it was known which is the first \
                         without a place{note}"
                    );
                }
                let last = match order.is_empty() {
                    true => " nothing".to_owned(),
                    false => list(&order[order.len().saturating_sub(LAST)..]),
                };
                let unplaced = list(&[*unplaced]);
                format!(
                    "{what}: there is no place for{unplaced}\nAn order that explains all before it \
                     ends with{last}{note}"
                )
            }
            Self::Unknown { visited, out_of_time } => {
                let which = if *out_of_time { "time limit" } else { "limit" };
                format!(
                    "Unknown. The {which} was reached after {visited} configurations; raise it, or \
                     check a shorter history"
                )
            }
        }
    }
}

/// Holds if the history is linearizable, and at least one of its operations was answered.
impl Holds for Verdict {
    fn verdict(&self) -> (bool, String) {
        let found = match self {
            _ if self.proves_nothing() => {
                "the history proves nothing, because no operation was answered".to_owned()
            }
            Self::Linearizable { .. } => String::new(),
            Self::Violation(it) => {
                let note =
                    it.note_on_jepsen().map_or_else(String::new, |it| format!("; {}", clause(it)));
                format!("no order explains the first {} events of the history{note}", it.prefix)
            }
            Self::Unknown { .. } => {
                "the checker reached its limit before it knew the answer".to_owned()
            }
        };
        (found.is_empty(), found)
    }
}
