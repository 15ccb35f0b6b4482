//! The only clock of the library: a time limit that a reader may set for a search. With a limit,
//! the result depends on the speed of the machine, so there is none unless the reader asks for it.

use std::time::{Duration, Instant};

/// The moment at which a search gives up, if there is a limit.
#[derive(Clone, Copy, Debug)]
pub struct Deadline(Option<Instant>);

impl Deadline {
    /// A deadline `time` from now, or none.
    pub fn after(time: Option<Duration>) -> Self {
        Self(time.and_then(|time| Instant::now().checked_add(time)))
    }

    /// Whether the deadline has passed.
    pub fn has_passed(self) -> bool {
        self.0.is_some_and(|deadline| Instant::now() >= deadline)
    }

    /// The time left, which is 0 after the deadline; `None` if there is no deadline.
    pub fn left(self) -> Option<Duration> {
        self.0.map(|deadline| deadline.saturating_duration_since(Instant::now()))
    }
}
