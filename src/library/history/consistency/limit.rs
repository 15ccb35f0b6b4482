//! The limits at which a search gives up: a number of configurations, and an optional time limit.

use pillars_core::deadline::Deadline;
use std::time::Duration;

/// The remaining budget of one search.
pub(super) struct Limit {
    /// The number of configurations that the search may still visit.
    left: usize,
    visited: usize,
    deadline: Deadline,
    /// Whether the time limit ended the search.
    pub(super) out_of_time: bool,
}

impl Limit {
    pub(super) fn new(visits: usize, time: Option<Duration>) -> Self {
        let deadline = Deadline::after(time);
        Self { left: visits, visited: 0, deadline, out_of_time: false }
    }

    pub(super) const fn visited(&self) -> usize {
        self.visited
    }

    /// Counts a visit to a configuration, and returns whether the search must give up.
    #[inline]
    pub(super) fn is_reached(&mut self) -> bool {
        if self.left == 0 {
            return true;
        }
        self.left -= 1;
        self.visited += 1;
        self.visited.is_multiple_of(512) && self.is_time_over()
    }

    fn is_time_over(&mut self) -> bool {
        pillars_core::interrupt::tick();
        if self.deadline.has_passed() {
            (self.left, self.out_of_time) = (0, true);
        }
        self.out_of_time
    }
}

/// Divides the budget among the searches of several objects. Each object gets the full number of visits, so a difficult
/// object takes none from the others. The remaining time is shared evenly by the objects that still wait. An object
/// that needs more than its share may get a second turn, with the time that the others have left over.
pub(super) struct Turns {
    visits: usize,
    deadline: Deadline,
    /// The number of second turns that may still be granted.
    spare: usize,
}

impl Turns {
    pub(super) fn new(visits: usize, time: Option<Duration>, objects: usize) -> Self {
        Self { visits, deadline: Deadline::after(time), spare: objects }
    }

    /// The limit for the next object, when `others` more objects are waiting.
    pub(super) fn next(&self, others: usize) -> Limit {
        let share = |left: Duration| left / u32::try_from(others + 1).unwrap_or(u32::MAX);
        Limit::new(self.visits, self.deadline.left().map(share))
    }

    /// Whether an object that ran out of time may have a second turn.
    pub(super) fn has_another(&mut self) -> bool {
        let has_another = self.spare > 0 && !self.deadline.has_passed();
        self.spare -= usize::from(has_another);
        has_another
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objects_share_the_time_and_not_the_visits() {
        let mut turns = Turns::new(7, Some(Duration::from_secs(4000)), 1);
        for (others, seconds) in [(3, 1000.0), (1, 2000.0), (0, 4000.0)] {
            let limit = turns.next(others);
            let share = limit.deadline.left().unwrap().as_secs_f64();
            assert!(limit.left == 7 && (share / seconds - 1.0).abs() < 0.1, "{share} s");
        }
        assert_eq!([turns.has_another(), turns.has_another()], [true, false]);
        assert!(!Turns::new(7, Some(Duration::ZERO), 1).has_another());
        assert!(Turns::new(7, None, 1).next(3).deadline.left().is_none());
    }
}
