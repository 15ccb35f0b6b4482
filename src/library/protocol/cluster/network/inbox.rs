//! The queue of a node.

use crate::cluster::scenario::Scenario;
use pillars_core::shedding::{Seen, Shedder};
use pillars_core::sim::Rng;
use pillars_core::sim::time::SimTime;
use pillars_core::traffic::Occupancy;
use std::collections::VecDeque;

#[derive(Clone, Copy)]
pub(crate) enum Job {
    Message { from: usize, message: u32, factor: f64 },
    Request(usize),
}

/// A job at a node.
#[derive(Clone, Copy)]
pub(crate) struct Queued {
    pub job: Job,
    /// The calendar number of its arrival, by which a script knows the job.
    pub arrival: u64,
    /// The time of its arrival.
    pub since: SimTime,
}

pub(crate) struct Inbox {
    pub in_service: Option<Queued>,
    /// The other jobs, in the order of their arrival.
    waiting: VecDeque<Queued>,
    /// The waiting messages of each sender, if the newest job goes first although links are FIFO. Otherwise it is empty.
    by_sender: Vec<VecDeque<Queued>>,
    shedder: Option<Shedder>,
    is_newest_first: bool,
    pub random: Rng,
    pub occupancy: Occupancy,
    /// The jobs that have been turned away or shed.
    pub dropped: usize,
}

impl Inbox {
    /// `stream` gives the random numbers with a name.
    pub fn new(scenario: &Scenario, node: usize, stream: impl Fn(&str) -> Rng) -> Self {
        let policy = scenario.policies.of(node);
        let is_newest_first = policy.is_some_and(|it| it.is_newest_first());
        let senders = if is_newest_first && scenario.is_ordered { scenario.nodes } else { 0 };
        Self {
            in_service: None,
            waiting: VecDeque::new(),
            by_sender: vec![VecDeque::new(); senders],
            shedder: policy.map(|it| it.start(stream(&format!("shedding {node}")))),
            is_newest_first,
            random: stream(&format!("service {node}")),
            occupancy: Occupancy::until(scenario.until),
            dropped: 0,
        }
    }

    /// The number of jobs that wait or are in service.
    pub fn present(&self) -> usize {
        self.waiting.len() + usize::from(self.in_service.is_some())
    }

    /// Adds a job that has just arrived, unless the policy drops it. Returns whether the job was added.
    pub fn offer(&mut self, queued: Queued) -> bool {
        if self.drops(Seen { now: queued.since.exact(), standing: self.present(), waited: None }) {
            return false;
        }
        if let Some(link) = self.link_of(queued.job) {
            link.push_back(queued);
        }
        self.waiting.push_back(queued);
        true
    }

    /// Removes the waiting job whose turn has come.
    pub fn take_next(&mut self) -> Option<Queued> {
        let next =
            if self.is_newest_first { self.waiting.pop_back() } else { self.waiting.pop_front() }?;
        // On a FIFO link, a message gives its turn to the oldest message from the same sender.
        self.link_of(next.job).map_or(Some(next), VecDeque::pop_front)
    }

    /// Whether the policy drops the job that has just been taken from the queue.
    pub fn sheds(&mut self, queued: Queued, now: SimTime) -> bool {
        let waited = Some(now.since(queued.since).max(0.0));
        self.drops(Seen { now: now.exact(), standing: self.waiting.len() + 1, waited })
    }

    /// Removes and returns all jobs, because the node has crashed. The policy loses its memory too.
    pub fn clear(&mut self) -> Vec<Queued> {
        if let Some(shedder) = &mut self.shedder {
            shedder.restart();
        }
        let in_service = self.in_service.take();
        in_service.into_iter().chain(std::iter::from_fn(|| self.take_next())).collect()
    }

    pub fn has_changed(&mut self, now: f64, is_busy: bool) {
        self.occupancy.set(now, self.waiting.len(), f64::from(is_busy));
    }

    fn drops(&mut self, seen: Seen) -> bool {
        self.shedder.as_mut().is_some_and(|it| it.drops(seen))
    }

    fn link_of(&mut self, job: Job) -> Option<&mut VecDeque<Queued>> {
        let Job::Message { from, .. } = job else { return None };
        self.by_sender.get_mut(from)
    }
}
