//! Simulates processor sharing: all customers are served at the same time, each with an equal
//! share.

use super::discipline::Rank;
use super::queue::Queue;
use super::run::{BATCH, Order, Outcome, Run, Visit};
use super::services::Services;
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use std::collections::BinaryHeap;

/// Runs one replication. With n customers and c servers each is served at the rate min(1, c / n),
/// so all get the same service in the same time. A customer leaves when the service that each has
/// received since the start has grown by its own service time.
pub(super) fn run(
    queue: &Queue,
    order: Order,
    mut left: impl FnMut(&Visit),
    witness: &mut impl Witness,
) -> Run {
    let mut coming = queue.arrivals.begin(order.stream("arrivals"));
    let mut services = Services::of(queue, order);
    let (mut servers, mut shifts) = (queue.servers as f64, 0);
    let mut tally = Tally::of(queue.classes.len());
    if order.warmup == 0 {
        tally.open();
    }
    // The customers in the system, by the total service at which they leave.
    let mut present: BinaryHeap<Rank> = BinaryHeap::new();
    let mut visits: Vec<Visit> = vec![];
    let mut free: Vec<u32> = vec![];
    let (mut now, mut given, mut number, mut gone, mut batch) = (0.0f64, 0.0f64, 0, 0, 0);
    // The latest time with more customers than servers.
    let (mut shared, rounding) = (0.0f64, queue.rounding());
    let mut arrival = witness.gap(0.0, coming.next());
    while gone < order.warmup + order.counted && !witness.has_enough() {
        batch += 1;
        if batch == BATCH {
            pillars_core::interrupt::tick();
            batch = 0;
        }
        let count = present.len() as f64;
        let rate = if count > servers { servers / count } else { 1.0 };
        let departure =
            present.peek().map_or(f64::INFINITY, |next| now + (next.key - given) / rate);
        let shift =
            witness.shifts().get(shifts).copied().filter(|it| it.0 <= departure.min(arrival));
        let to = shift.map_or(departure.min(arrival), |(time, _)| time);
        if to == f64::INFINITY {
            break;
        }
        tally.advance(to, (count - servers).max(0.0), count, count.min(servers));
        given += (to - now) * rate;
        now = to;
        if rate < 1.0 {
            shared = now;
        }
        if let Some((_, count)) = shift {
            (servers, shifts) = (count as f64, shifts + 1);
        } else if departure <= arrival {
            let Some(Rank { key, place, .. }) = present.pop() else { break };
            given = key;
            free.push(place);
            let visit = &mut visits[place as usize];
            // A customer that never shared a server has not waited, in spite of rounding.
            let wait = now - visit.arrival - visit.service;
            let has_waited = shared > visit.arrival && wait > rounding * now;
            (visit.wait, visit.departure) = (if has_waited { wait } else { 0.0 }, now);
            witness.sees(now, 0, Job::new(visit.number, visit.class), Change::Finishes);
            tally.stayed += now - visit.arrival;
            tally.count(visit);
            left(visit);
            gone += 1;
            if gone == order.warmup {
                tally.open();
            }
            if present.is_empty() {
                // The system is empty, so reset the total to keep it accurate.
                given = 0.0;
            }
        } else {
            let (class, service) = services.next();
            let (wait, departure, retries, outcome) = (0.0, 0.0, 0, Outcome::Served);
            let visit =
                Visit { number, class, arrival: now, wait, service, departure, retries, outcome };
            let job = Job::new(number, class);
            witness.arrives(now, Some(service));
            number += 1;
            arrival = now + witness.gap(now, coming.next());
            if queue.capacity.is_some_and(|capacity| present.len() >= capacity) {
                witness.sees(now, 0, job, Change::IsRejected);
                let visit = Visit { departure: now, outcome: Outcome::Lost, ..visit };
                tally.count(&visit);
                left(&visit);
                gone += 1;
                if gone == order.warmup {
                    tally.open();
                }
                continue;
            }
            witness.sees(now, 0, job, Change::Joins);
            witness.sees(now, 0, job, Change::Starts { server: None, work: Some(service) });
            let place = free.pop().unwrap_or(visits.len() as u32);
            match visits.get_mut(place as usize) {
                Some(old) => *old = visit,
                None => visits.push(visit),
            }
            present.push(Rank { key: given + service, number: visit.number, place });
        }
    }
    let inside = present.iter().map(|rank| visits[rank.place as usize].arrival);
    tally.close(queue.servers, inside.collect::<Vec<_>>().into_iter())
}
