//! The event calendar of a discrete-event simulation: future events in order of time.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

/// The event calendar of a discrete-event simulation: it stores future events and returns them in
/// order of time. Events at the same time are returned in the order in which they were scheduled,
/// so a simulation gives the same results on every machine.
///
/// Times are in any unit that the simulation uses throughout.
///
/// ```
/// # use pillars_core::sim::Calendar;
/// let mut calendar = Calendar::new();
/// calendar.schedule(5.0, "timeout");
/// calendar.schedule(2.0, "answer");
/// assert_eq!(calendar.next(), Some("answer"));
/// assert_eq!(calendar.now(), 2.0);
/// ```
#[derive(Clone, Debug)]
pub struct Calendar<E> {
    heap: BinaryHeap<Entry<E>>,
    now: f64,
    scheduled: u64,
    latest: u64,
}

#[derive(Clone, Debug)]
struct Entry<E> {
    /// The sort key: the bits of the time in the upper half, and the event's number in the lower half. Non-negative
    /// floats are ordered like their bits, so one branch-free comparison suffices. The heap spends most of its time
    /// comparing keys.
    key: u128,
    event: E,
}

impl<E> Entry<E> {
    fn time(&self) -> f64 {
        f64::from_bits((self.key >> 64) as u64)
    }
}

impl<E> Calendar<E> {
    /// Creates a calendar without events whose clock stands at 0.
    pub fn new() -> Self {
        Self { heap: BinaryHeap::new(), now: 0.0, scheduled: 0, latest: 0 }
    }

    /// Returns the simulated time: the time of the event that [`Calendar::next`] returned last, or
    /// 0 before the first one.
    pub fn now(&self) -> f64 {
        self.now
    }

    /// The number of the event that was scheduled last. Events are numbered from 1.
    #[inline]
    #[doc(hidden)]
    pub fn scheduled(&self) -> u64 {
        self.scheduled
    }

    /// The number of the event that was returned last.
    #[inline]
    #[doc(hidden)]
    pub fn latest(&self) -> u64 {
        self.latest
    }

    /// Moves the clock forward to `time` without an event.
    #[doc(hidden)]
    pub fn moves_to(&mut self, time: f64) {
        self.now = self.now.max(time);
    }

    /// Schedules an event that happens `delay` units of time from now.
    ///
    /// # Panics
    /// If the delay is negative or not a number.
    #[track_caller]
    pub fn schedule(&mut self, delay: f64, event: E) {
        assert!(
            delay >= 0.0,
            "Calendar::schedule: the delay must be a number of at least 0, but it is {delay}; nothing \
             can happen before now"
        );
        self.schedule_at(self.now + delay, event);
    }

    /// Schedules an event for the absolute time `time`.
    ///
    /// # Panics
    /// If the time is earlier than [`Calendar::now`], or not a number.
    #[inline]
    #[track_caller]
    pub fn schedule_at(&mut self, time: f64, event: E) {
        assert!(
            time >= self.now,
            "Calendar::schedule_at: the time must be a number of at least `now()`; nothing can happen before now"
        );
        self.scheduled += 1;
        // Adding 0 turns -0 into 0. The two are equal, but their bits would sort differently.
        let time = (time + 0.0).to_bits();
        self.heap.push(Entry { key: u128::from(time) << 64 | u128::from(self.scheduled), event });
    }

    /// Removes the next event from the calendar, moves the clock to its time, and returns it.
    /// Returns `None` when no event is left.
    #[inline]
    #[allow(clippy::should_implement_trait, reason = "events are scheduled in between")]
    pub fn next(&mut self) -> Option<E> {
        let entry = self.heap.pop()?;
        (self.now, self.latest) = (entry.time(), entry.key as u64);
        Some(entry.event)
    }

    /// Returns the time of the next event, or `None` if there is none. The clock does not move.
    pub fn upcoming(&self) -> Option<f64> {
        self.heap.peek().map(Entry::time)
    }

    /// The events that have yet to happen, in no order. Each has the value that `scheduled` had just after it was added.
    #[doc(hidden)]
    pub fn pending(&self) -> impl Iterator<Item = (u64, &E)> {
        self.heap.iter().map(|entry| (entry.key as u64, &entry.event))
    }

    /// Returns the number of events that are still to happen.
    pub fn len(&self) -> usize {
        self.heap.len()
    }

    /// Returns whether no event is left.
    pub fn is_empty(&self) -> bool {
        self.heap.is_empty()
    }
}

impl<E> Default for Calendar<E> {
    fn default() -> Self {
        Self::new()
    }
}

/// The order is reversed, because `BinaryHeap` is a max-heap and the earliest event must come first.
impl<E> Ord for Entry<E> {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        other.key.cmp(&self.key)
    }
}

impl<E> PartialOrd for Entry<E> {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for Entry<E> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl<E> Eq for Entry<E> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_come_by_time_and_those_of_one_time_as_they_were_booked() {
        let mut calendar = Calendar::new();
        for (delay, event) in [(2.0, 'c'), (1.0, 'a'), (2.0, 'd'), (1.0, 'b'), (0.0, 'z')] {
            calendar.schedule(delay, event);
        }
        let mut seen = String::new();
        while let Some(event) = calendar.next() {
            seen.push(event);
            if event == 'a' {
                calendar.schedule(1.0, 'e');
            }
        }
        assert_eq!((seen.as_str(), calendar.now()), ("zabcde", 2.0));
    }

    #[test]
    #[should_panic(expected = "the delay must be a number of at least 0, but it is -1")]
    fn nothing_happens_before_now() {
        Calendar::new().schedule(-1.0, ());
    }
}
