//! How nodes work off their queues. To a script, a job is an arrival that has been postponed.

use super::Machine;
use super::event::Event;
use super::inbox::{Job, Queued};
use crate::cluster::nodes::Nodes;
use crate::cluster::script::Happens;

impl Machine<'_> {
    pub fn takes_time(&self, node: usize, is_request: bool) -> bool {
        !self.inboxes.is_empty() && self.scenario.supply.service(node, is_request).is_some()
    }

    /// The job for a message that has arrived, or `None` if it costs its receiver no time.
    pub fn job_for(&self, from: usize, to: usize, message: u32, code: &dyn Nodes) -> Option<Job> {
        if from == to || !self.takes_time(to, false) {
            return None;
        }
        let factor = code.service_factor(to, message);
        assert!(
            factor >= 0.0 && factor.is_finite(),
            "`service_factor` of node {to} gives {factor} for {}: return a finite number that is 0 or more.",
            code.message(message)
        );
        (factor > 0.0).then_some(Job::Message { from, message, factor })
    }

    /// Puts a job that has just arrived into a node's queue, if the queue has room and its policy takes the job.
    pub fn admits(&mut self, node: usize, job: Job) -> bool {
        let (inbox, now) = (&mut self.inboxes[node], self.calendar.present().time);
        let is_full = self.scenario.supply.capacity.is_some_and(|places| inbox.present() >= places);
        if is_full || !inbox.offer(Queued { job, arrival: self.calendar.latest(), since: now }) {
            inbox.dropped += 1;
            return false;
        }
        self.serves_next(node);
        true
    }

    /// If a node is idle, begins to serve the next job that its policy does not shed.
    fn serves_next(&mut self, node: usize) {
        while self.inboxes[node].in_service.is_none()
            && let Some(next) = self.inboxes[node].take_next()
        {
            if self.inboxes[node].sheds(next, self.calendar.present().time) {
                self.inboxes[node].dropped += 1;
                let event = match next.job {
                    Job::Request(request) => Event::ShedRequest(request as u32),
                    Job::Message { message, .. } => Event::ShedMessage(message),
                };
                self.postpones(next.arrival, 0.0, event);
            } else {
                self.begins_service(node, next);
            }
        }
        self.has_changed(node);
    }

    /// Records the queue of a node, if it has one. A paused node keeps its job, but does not work on it.
    pub(super) fn has_changed(&mut self, node: usize) {
        let (now, is_running) = (self.now(), self.has_reached(self.nodes[node].paused));
        let Some(inbox) = self.inboxes.get_mut(node) else { return };
        let job = inbox.in_service.filter(|_| is_running).map(|it| it.job);
        inbox.has_changed(now, job.is_some());
        if let Some(profiler) = &mut self.profiler {
            profiler.serves(node, job, now);
        }
    }

    fn begins_service(&mut self, node: usize, queued: Queued) {
        let (inbox, Queued { job, arrival, .. }) = (&mut self.inboxes[node], queued);
        inbox.in_service = Some(queued);
        let service = self.scenario.supply.service(node, matches!(job, Job::Request(_)));
        let factor = if let Job::Message { factor, .. } = job { factor } else { 1.0 };
        let time = service.map_or(0.0, |it| it.sample(&mut inbox.random)) * self.slowness(node);
        self.postpones(
            arrival,
            time * factor,
            Event::Served { node: node as u16, life: self.nodes[node].life },
        );
    }

    /// Ends a service, and returns what the node must now handle.
    pub fn has_served(&mut self, node: usize) -> Option<Happens> {
        let Queued { job, .. } = self.inboxes[node].in_service.take()?;
        self.serves_next(node);
        Some(match job {
            Job::Request(request) => Happens::Calls { request },
            Job::Message { from, message, .. } => {
                self.delivered += 1;
                Happens::Arrives { from, to: node, message }
            }
        })
    }

    /// Loses the jobs of a node that has crashed.
    pub fn empties(&mut self, node: usize) {
        let Some(inbox) = self.inboxes.get_mut(node) else { return };
        let jobs = inbox.clear();
        self.has_changed(node);
        for Queued { job, arrival, .. } in jobs {
            if let Job::Message { from, message, .. } = job {
                // It arrives again, at a node that is down.
                self.postpones(
                    arrival,
                    0.0,
                    Event::Message { from: from as u16, to: node as u16, message },
                );
            }
        }
    }

    fn postpones(&mut self, arrival: u64, delay: f64, event: Event) {
        self.calendar.schedule_as(delay, event.precedence(delay == 0.0), event);
        if let Some(script) = &mut self.script {
            script.moved(arrival, self.calendar.scheduled());
        }
    }
}
