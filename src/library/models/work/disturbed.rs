//! A run of a queue whose load and servers change, for a live view.

use super::discipline::Discipline;
use super::engine;
use super::queue::Queue;
use super::run::{Order, Outcome, Visit};
use pillars_core::checks::within;
use pillars_core::number::grouped;
use pillars_core::rate_schedule::RateSchedule;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::traffic::{Attempt, Fate, Frame, MOST_ATTEMPTS, Occupancy, Traffic};
use std::collections::BTreeSet;

/// Every run has this many servers, and those that are not wanted stand by.
const SERVERS: usize = 20;

impl Queue {
    /// Whether the same seed gives both queues the same arrivals.
    #[doc(hidden)]
    pub fn has_arrivals_of(&self, other: &Self) -> bool {
        self.arrivals == other.arrivals
    }

    /// Simulates the queue up to the time `until`, with a frame at each multiple of `frame`. `shifts` has
    /// the times at which the number of servers changes, in order. A server finishes its job before it leaves.
    #[doc(hidden)]
    pub fn disturbed(
        &self,
        until: f64,
        frame: f64,
        seed: u64,
        rates: &RateSchedule,
        shifts: &[(f64, usize)],
    ) -> Traffic {
        self.check("LiveView", 1);
        let shifts = [&[(0.0, self.servers)], shifts].concat();
        for (_, servers) in &shifts {
            within("LiveView", "number of servers", *servers, 1, SERVERS);
        }

        let ends = shifts.iter().skip(1).map(|(from, _)| *from).chain([until]);
        let unusual = shifts.iter().zip(ends).filter(|((_, servers), _)| *servers != self.servers);
        let staffed =
            unusual.map(|((from, servers), to)| (*from..to, format!("servers: {servers}")));
        let traffic = Traffic {
            faults: rates.periods(until).chain(staffed).collect(),
            calls: vec!["job".to_owned()],
            nodes: 1,
            occupancy: vec![Occupancy::until(until)],
            until,
            ..Traffic::default()
        };
        let is_shared = matches!(self.discipline, Discipline::Ps);
        let mut camera = Camera {
            traffic,
            frame,
            rates,
            shifts,
            is_shared,
            now: 0.0,
            present: 0,
            served: BTreeSet::new(),
        };
        let order = Order {
            seed,
            replication: 0,
            warmup: 0,
            counted: self.arrivals.count().unwrap_or(usize::MAX),
        };
        let mut attempts = vec![];
        let queue = Self { servers: SERVERS, ..self.clone() };
        engine::witnessed(&queue, order, |visit| attempts.push(departure(visit)), &mut camera);

        camera.films_until(f64::INFINITY);
        camera.traffic.attempts.extend(attempts);
        camera.traffic
    }
}

fn arrival(sent: f64) -> Attempt {
    Attempt {
        call: 0,
        client: 0,
        node: 0,
        sent,
        first_node: 0,
        first_sent: sent,
        ended: f64::INFINITY,
        fate: None,
    }
}

/// The end of a job. Its arrival has been counted already, because not every job leaves before the run ends.
fn departure(visit: &Visit) -> Attempt {
    let fate = match visit.outcome {
        Outcome::Served => Fate::Fresh,
        Outcome::Lost => Fate::Refused,
        Outcome::Abandoned => Fate::Unanswered,
    };
    Attempt {
        sent: f64::INFINITY,
        ended: visit.departure,
        fate: Some(fate),
        ..arrival(visit.arrival)
    }
}

struct Camera<'a> {
    traffic: Traffic,
    frame: f64,
    rates: &'a RateSchedule,
    shifts: Vec<(f64, usize)>,
    is_shared: bool,
    now: f64,
    /// The jobs in the system, and those of them that have a server.
    present: usize,
    served: BTreeSet<u64>,
}

impl Camera<'_> {
    fn servers(&self, time: f64) -> usize {
        self.shifts.iter().rfind(|(from, _)| *from <= time).map_or(1, |(_, servers)| *servers)
    }

    /// Takes the frames before this time.
    fn films_until(&mut self, now: f64) {
        loop {
            let time = self.traffic.frames.len() as f64 * self.frame;
            if time >= now || time > self.traffic.until {
                return;
            }
            let (load, servers) = (self.rates.at(time), Some(self.servers(time)));
            self.traffic.frames.push(Frame {
                present: vec![self.present],
                load,
                servers,
                ..Frame::default()
            });
        }
    }
}

impl Witness for Camera<'_> {
    const IS_PRESENT: bool = true;

    fn sees(&mut self, time: f64, site: usize, job: Job, change: Change) {
        self.films_until(time);
        self.now = time;
        if site > 0 {
            return;
        }

        self.present = self.present.saturating_add_signed(change.gain() as isize);
        match change {
            Change::Joins | Change::IsRejected => self.traffic.attempts.push(arrival(time)),
            Change::Starts { .. } => _ = self.served.insert(job.number),
            Change::Finishes | Change::IsInterrupted => _ = self.served.remove(&job.number),
            _ => {}
        }
        assert!(
            self.traffic.attempts.len() <= MOST_ATTEMPTS,
            "LiveView: a run may have {} arrivals and retries; lower the load, or shorten the run",
            grouped(MOST_ATTEMPTS)
        );

        let servers = self.servers(time);
        let served = self.served.len().min(if self.is_shared { servers } else { SERVERS });
        self.traffic.occupancy[0].set(
            time,
            self.present - served,
            served as f64 / servers.max(served) as f64,
        );
    }

    fn gap(&self, now: f64, gap: f64) -> f64 {
        self.rates.delay(now, gap)
    }

    fn shifts(&self) -> &[(f64, usize)] {
        &self.shifts
    }

    fn has_enough(&self) -> bool {
        self.now > self.traffic.until
    }
}
