//! The event calendar of a discrete-event simulation: future events in order of time.

use super::agenda::Agenda;
use super::time::{Now, Precedence, SimTime, horizon};
use crate::sorting::SharedSort as _;
use std::collections::VecDeque;

/// The event calendar of a discrete-event simulation: it stores future events and returns them in
/// order of time. Events at the same time are returned in the order in which they were scheduled,
/// so a simulation gives the same results on every machine. Times that differ only by rounding,
/// such as 0.1 + 0.2 and 0.3, count as the same.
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
    /// For each precedence, the events of the present instant with their numbers, in order.
    due: [VecDeque<(u64, E)>; PRECEDENCES],
    /// A bit for each of these queues that is not empty.
    filled: u32,
    later: Agenda<Entry<E>>,
    now: Now,
    scheduled: u64,
    /// The order of the event that was returned last.
    latest: Order,
}

const PRECEDENCES: usize = Precedence::Arrival as usize + 1;

#[derive(Clone, Debug)]
struct Entry<E> {
    time: SimTime,
    order: Order,
    event: E,
}

/// The precedence of an event in the highest bits, and its number in the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Order(u64);

impl Order {
    const NUMBER_BITS: u32 = 61;

    #[inline(always)]
    fn of(precedence: usize, number: u64) -> Self {
        Self((precedence as u64) << Self::NUMBER_BITS | number)
    }

    #[inline(always)]
    fn precedence(self) -> usize {
        (self.0 >> Self::NUMBER_BITS) as usize
    }

    #[inline(always)]
    fn number(self) -> u64 {
        self.0 & ((1 << Self::NUMBER_BITS) - 1)
    }
}

impl<E> Calendar<E> {
    /// Creates a calendar without events whose clock stands at 0.
    pub fn new() -> Self {
        let (due, later) = ([const { VecDeque::new() }; PRECEDENCES], Agenda::new());
        Self { due, filled: 0, later, now: Now::start(true), scheduled: 0, latest: Order(0) }
    }

    /// Returns the simulated time: the time of the event that [`Calendar::next`] returned last, or
    /// 0 before the first one.
    pub fn now(&self) -> f64 {
        self.now.clock()
    }

    /// Schedules an event that happens `delay` units of time from now.
    ///
    /// # Panics
    /// If the delay is negative or not a number.
    #[inline]
    #[track_caller]
    pub fn schedule(&mut self, delay: f64, event: E) {
        self.schedule_as(delay, Precedence::Timer, event);
    }

    /// Schedules an event for the absolute time `time`.
    ///
    /// # Panics
    /// If the time is earlier than [`Calendar::now`], or not a number.
    #[inline]
    #[track_caller]
    pub fn schedule_at(&mut self, time: f64, event: E) {
        assert!(
            time >= self.now() || horizon(time) >= self.now().min(self.now.time.exact()),
            "Calendar::schedule_at: the time must be a number of at least `now()`; nothing can happen before now"
        );
        // A time that the model has computed from the clock may have the clock's error.
        let time = if time == self.now() { self.now.time } else { SimTime::at(time) };
        self.insert(time, Precedence::Timer, event);
    }

    /// Removes the next event from the calendar, moves the clock to its time, and returns it.
    /// Returns `None` when no event is left.
    #[inline(always)]
    #[allow(clippy::should_implement_trait, reason = "events are scheduled in between")]
    pub fn next(&mut self) -> Option<E> {
        if self.filled == 0 {
            let first = self.later.pop()?;
            self.moves_to(first.time);
            if !self.has_reached(self.later.first_time()) {
                self.latest = first.order;
                return Some(first.event);
            }
            self.gather(first);
        }

        let precedence = self.filled.trailing_zeros() as usize;
        let (number, event) = self.due[precedence].pop_front()?;
        self.filled ^= u32::from(self.due[precedence].is_empty()) << precedence;
        self.latest = Order::of(precedence, number);
        Some(event)
    }

    /// Returns the time of the next event, or `None` if there is none. The clock does not move.
    #[inline]
    pub fn upcoming(&self) -> Option<f64> {
        if self.filled != 0 {
            return Some(self.now());
        }
        self.later.first().map(|entry| entry.time.not_before(self.now()).clock)
    }

    /// Returns the number of events that are still to happen.
    #[inline]
    pub fn len(&self) -> usize {
        let due = if self.filled == 0 { 0 } else { self.due.iter().map(VecDeque::len).sum() };
        due + self.later.len()
    }

    /// Returns whether no event is left.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Makes the `first` event of a new instant due, and all that are simultaneous with it.
    #[inline(never)]
    fn gather(&mut self, first: Entry<E>) {
        let (mut last, mut is_sorted) = (first.order, true);
        self.make_due(first.order, first.event);
        while self.has_reached(self.later.first_time())
            && let Some(Entry { time, order, event }) = self.later.pop()
        {
            // The instant takes its exact time from its last event. That is an arrival if there is one, so a
            // simulation stays in step with the times of a trace.
            let exact = if order > last { time } else { self.now.time };
            self.now.time = exact.not_before(time.clock).not_before(self.now());
            last = last.max(order);
            is_sorted &= self.due[order.precedence()].back().is_none_or(|it| it.0 < order.number());
            self.make_due(order, event);
        }

        if !is_sorted {
            self.due.iter_mut().for_each(|queue| queue.make_contiguous().order_by_key(|it| it.0));
        }
    }

    #[inline(always)]
    fn make_due(&mut self, order: Order, event: E) {
        self.due[order.precedence()].push_back((order.number(), event));
        self.filled |= 1 << order.precedence();
    }
}

/// What the library's own simulators need besides.
#[doc(hidden)]
impl<E> Calendar<E> {
    /// Schedules an event that has a precedence over others at the same time.
    #[inline(always)]
    #[track_caller]
    pub fn schedule_as(&mut self, delay: f64, precedence: Precedence, event: E) {
        assert!(
            delay >= 0.0,
            "Calendar::schedule: the delay must be a number of at least 0, but it is {delay}; nothing \
             can happen before now"
        );
        self.insert(self.after(delay, precedence), precedence, event);
    }

    /// The time of an event after a delay.
    ///
    /// Ten delays of 0.1 add up to slightly less than 1, and a model that compares its clock with 1 would notice. So
    /// a step from one short decimal number to another ends at that number, or just above it if the plain sum does.
    #[inline(always)]
    pub fn after(&self, delay: f64, precedence: Precedence) -> SimTime {
        let time = self.now.after(delay);
        if !self.is_on_decimal() {
            return time;
        }
        let Some(decimal) = time.decimal() else { return time };
        // No model has computed the time of an arrival for itself, so there the clock may lose its error.
        let least = if precedence == Precedence::Arrival { self.now() } else { time.clock };
        SimTime::at(decimal).not_before(least)
    }

    #[inline(always)]
    fn is_on_decimal(&self) -> bool {
        self.now.time.decimal() == Some(self.now.time.exact())
    }

    /// Schedules an event for a time that is not in the past.
    #[inline(always)]
    pub fn insert(&mut self, time: SimTime, precedence: Precedence, event: E) {
        self.scheduled += 1;
        let order = Order::of(precedence as usize, self.scheduled);
        // A delay that shows on the clock must move it, however short it is. Otherwise a loop could stand still.
        if time.clock <= self.now() && self.has_reached(time.exact()) {
            self.make_due(order, event);
        } else {
            self.later.push(time.exact(), Entry { time, order, event });
        }
    }

    /// Moves the clock forward without an event.
    #[inline(always)]
    pub fn moves_to(&mut self, time: SimTime) {
        let (least, reach) = (self.now.horizon, horizon(time.exact()));
        self.now.horizon = if reach > least { reach } else { least };
        self.now.time = time.not_before(self.now());
    }

    #[inline(always)]
    pub fn present(&self) -> Now {
        self.now
    }

    /// Whether a time is now or earlier.
    #[inline(always)]
    pub fn has_reached(&self, time: f64) -> bool {
        time <= self.now.horizon
    }

    /// The time of the next event, or `SimTime::NEVER`.
    #[inline(always)]
    pub fn first_time(&self) -> SimTime {
        if self.filled != 0 {
            return self.now.time;
        }
        self.later.first().map_or(SimTime::NEVER, |entry| entry.time)
    }

    /// The exact value of that time.
    #[inline(always)]
    pub fn first(&self) -> f64 {
        if self.filled != 0 {
            return self.now.time.exact();
        }
        self.later.first_time()
    }

    /// Whether an event of the present instant is left that comes before those with this precedence.
    #[inline]
    pub fn has_due_before(&self, precedence: Precedence) -> bool {
        self.filled.trailing_zeros() < precedence as u32
    }

    /// The number of the event that was scheduled last. Events are numbered from 1.
    #[inline]
    pub fn scheduled(&self) -> u64 {
        self.scheduled
    }

    /// The number of the event that was returned last.
    #[inline]
    pub fn latest(&self) -> u64 {
        self.latest.number()
    }

    /// Whether that event had this precedence.
    #[inline]
    pub fn latest_was(&self, precedence: Precedence) -> bool {
        self.latest.precedence() == precedence as usize
    }

    /// The events that have yet to happen, with their numbers, in no order.
    pub fn pending(&self) -> impl Iterator<Item = (u64, &E)> {
        let due = self.due.iter().flatten().map(|(number, event)| (*number, event));
        due.chain(self.later.iter().map(|entry| (entry.order.number(), &entry.event)))
    }

    /// The number of events after the present instant.
    #[inline]
    pub fn later_events(&self) -> usize {
        self.later.len()
    }

    /// Of the events after the present instant, keeps only those that `is_wanted` accepts, given their numbers.
    pub fn retain(&mut self, is_wanted: impl Fn(u64, &E) -> bool) {
        self.later.retain(|entry| is_wanted(entry.order.number(), &entry.event));
    }
}

impl<E> Default for Calendar<E> {
    fn default() -> Self {
        Self::new()
    }
}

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
    fn rounding_does_not_decide_between_events() {
        let mut calendar = Calendar::new();
        calendar.schedule_as(0.3, Precedence::Limit, "limit");
        calendar.schedule(0.1, "first step");
        calendar.next();
        calendar.schedule(0.2, "second step");
        calendar.schedule_at(0.3, "alarm");
        let order: Vec<_> = std::iter::from_fn(|| calendar.next()).collect();
        assert_eq!(order, ["second step", "alarm", "limit"]);
    }

    #[test]
    fn the_clock_is_behind_neither_the_plain_sum_nor_the_decimal_one() {
        let mut calendar = Calendar::new();
        for tenths in 1..100_000 {
            let sum = calendar.now() + 0.1;
            calendar.schedule(0.1, ());
            calendar.next();
            assert_eq!(calendar.now(), sum.max(f64::from(tenths) / 10.0));
        }
    }

    #[test]
    fn the_shortest_delay_moves_the_clock() {
        let mut calendar = Calendar::new();
        for delay in [1.0, f64::EPSILON] {
            calendar.schedule(delay, ());
            calendar.next();
        }
        assert_eq!(calendar.now(), 1.0 + f64::EPSILON);
    }

    #[test]
    #[should_panic(expected = "the delay must be a number of at least 0, but it is -1")]
    fn nothing_happens_before_now() {
        Calendar::new().schedule(-1.0, ());
    }
}
