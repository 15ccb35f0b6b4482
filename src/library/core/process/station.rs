//! The state of a resource: its servers, its queue and its measures.

use super::measures::{Flow, Measure, Sample, Tally, TimeAverage};
use std::collections::BTreeMap;

/// A place in a queue: the priority, then the order of arrival.
pub(super) type Place = (i64, u64);

#[derive(Default)]
pub(super) struct Station {
    pub servers: usize,
    pub busy: usize,
    /// The number of places for waiting, if it is limited.
    pub room: Option<usize>,
    /// The tickets of the waiting requests.
    pub queue: BTreeMap<Place, usize>,
    /// The number of requests of this instant that have yet to be admitted or rejected.
    pub arriving: usize,
    /// The number of requests that have ever joined the queue.
    joined: u64,
    /// The number of requests since a server was last given to one.
    pub unanswered: usize,
    pub last_grant: f64,
    /// Whether a server was ever released by a process that had not waited since acquiring it.
    pub was_dropped_at_once: bool,
    /// Whether a server was ever released later than that.
    pub was_kept: bool,
    pub flow: Flow,
    pub waiting: TimeAverage,
    pub waits: Tally,
    pub rejected: f64,
}

impl Station {
    pub fn new(servers: usize) -> Self {
        Self { servers, ..Self::default() }
    }

    pub fn is_full(&self) -> bool {
        self.busy == self.servers && self.room.is_some_and(|room| self.queue.len() >= room)
    }

    /// The number of requests that wait or are in service, with the arriving ones for which there is room.
    pub fn present(&self) -> usize {
        let places = self.room.map_or(usize::MAX, |room| room.saturating_add(self.servers));
        let admitted = self.queue.len() + self.busy;
        admitted + self.arriving.min(places.saturating_sub(admitted))
    }

    pub fn enqueue(&mut self, clock: f64, priority: f64, ticket: usize) -> Place {
        // Flipping the other bits of a negative number gives integers in the order of the floats.
        let bits = (priority + 0.0).to_bits() as i64;
        self.joined += 1;
        let place = (if bits < 0 { bits ^ i64::MAX } else { bits }, self.joined);
        self.queue.insert(place, ticket);
        self.waiting.add(clock, 1.0);
        place
    }

    pub fn restart(&mut self, clock: f64) {
        self.flow.restart(clock);
        self.waiting.restart(clock);
        (self.waits, self.rejected) = (Tally::default(), 0.0);
    }

    pub fn samples(self, end: f64, span: f64) -> impl Iterator<Item = (Measure, Sample)> {
        let waiting = self.waiting.area_until(end);
        let busy = self.flow.present.area_until(end) - waiting;
        let own = [
            (Measure::Wait, self.waits.into()),
            (Measure::QueueLength, Sample::ratio(waiting, span)),
            (Measure::Utilization, Sample::ratio(busy / self.servers as f64, span)),
            (Measure::Rejected, Sample::ratio(self.rejected, self.flow.arrivals)),
        ];
        own.into_iter().chain(self.flow.samples(end, span))
    }
}
