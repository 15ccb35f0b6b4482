//! Simulates queues with unlimited servers, where nobody waits.

use super::queue::Queue;
use super::run::{BATCH, Order, Outcome, Run, Visit, earliest, instant};
use super::services::Services;
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::Calendar;
use pillars_core::sim::time::{Precedence, SimTime};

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
    // For each customer in service: its number, its class, its arrival and its service time.
    let mut departures: Calendar<(u64, u32, f64, f64)> = Calendar::new();
    let (mut number, mut gone, mut batch) = (0, 0, 0);
    let (mut time, mut arrival) = (queue.start(), SimTime::at(coming.next()));
    if order.warmup == 0 {
        tally.open();
    }
    while gone < order.warmup + order.counted && !witness.has_enough() {
        batch += 1;
        if batch == BATCH {
            pillars_core::interrupt::tick();
            batch = 0;
        }
        let horizon = time.horizon_of(earliest(departures.first(), arrival.exact()));
        if horizon == f64::INFINITY {
            break;
        }

        time.advance(instant(departures.first_time(), arrival, horizon));
        let (now, present) = (time.clock(), departures.len() as f64);
        tally.advance(now, 0.0, present, present);
        if departures.first() > horizon {
            let (class, service) = services.next();
            departures.insert(
                time.after(service),
                Precedence::Completion,
                (number, class, now, service),
            );
            let job = Job::new(number, class);
            witness.arrives(now, Some(service));
            witness.sees(now, 0, job, Change::Joins);
            witness.sees(now, 0, job, Change::Starts { server: None, work: Some(service) });
            number += 1;
            arrival = arrival.after(coming.next());
        } else if let Some((number, class, arrival, service)) = departures.next() {
            let (wait, departure, retries, outcome) = (0.0, now, 0, Outcome::Served);
            let visit =
                Visit { number, class, arrival, wait, service, departure, retries, outcome };
            witness.sees(now, 0, Job::new(visit.number, visit.class), Change::Finishes);
            tally.stayed += now - visit.arrival;
            tally.count(&visit);
            left(&visit);
            gone += 1;
            if gone == order.warmup {
                tally.open();
            }
        }
    }
    tally.close(queue.servers, departures.pending().map(|(_, (_, _, arrival, _))| *arrival))
}
