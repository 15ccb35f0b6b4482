//! Simulates queues with unlimited servers, where nobody waits.

use super::queue::Queue;
use super::run::{BATCH, Order, Outcome, Run, Visit};
use super::services::Services;
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::Calendar;

/// Runs one replication, which starts empty, and calls `left` for each customer that leaves.
pub(super) fn run(queue: &Queue, order: Order, left: impl FnMut(&Visit)) -> Run {
    witnessed(queue, order, left, &mut ())
}

/// The same, and tells a witness what happens.
pub(super) fn witnessed(
    queue: &Queue,
    order: Order,
    mut left: impl FnMut(&Visit),
    witness: &mut impl Witness,
) -> Run {
    let mut coming = queue.arrivals.begin(order.stream("arrivals"));
    let mut services = Services::of(queue, order);
    let mut tally = Tally::of(queue.classes.len());
    let mut departures: Calendar<Visit> = Calendar::new();
    let (mut number, mut gone, mut batch) = (0, 0, 0);
    let mut arrival = coming.next();
    if order.warmup == 0 {
        tally.open();
    }
    while gone < order.warmup + order.counted && !witness.has_enough() {
        batch += 1;
        if batch == BATCH {
            pillars_core::interrupt::tick();
            batch = 0;
        }
        let now = departures.upcoming().unwrap_or(f64::INFINITY).min(arrival);
        if now == f64::INFINITY {
            break;
        }
        let present = departures.len() as f64;
        tally.advance(now, 0.0, present, present);
        if arrival <= now {
            let (class, service) = services.next();
            let (wait, departure) = (0.0, now + service);
            let (retries, outcome) = (0, Outcome::Served);
            let visit =
                Visit { number, class, arrival: now, wait, service, departure, retries, outcome };
            departures.schedule_at(departure, visit);
            let job = Job::new(number, class);
            witness.arrives(now, Some(service));
            witness.sees(now, 0, job, Change::Joins);
            witness.sees(now, 0, job, Change::Starts { server: None, work: Some(service) });
            number += 1;
            arrival = now + coming.next();
        } else if let Some(visit) = departures.next() {
            witness.sees(now, 0, Job::new(visit.number, visit.class), Change::Finishes);
            tally.stayed += visit.departure - visit.arrival;
            tally.count(&visit);
            left(&visit);
            gone += 1;
            if gone == order.warmup {
                tally.open();
            }
        }
    }
    let mut inside = vec![];
    while let Some(visit) = departures.next() {
        inside.push(visit.arrival);
    }
    tally.close(queue.servers, inside.into_iter())
}
