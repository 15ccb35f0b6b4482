//! Simulates processor sharing: all customers are served at the same time, each with an equal
//! share.

use super::discipline::Rank;
use super::queue::Queue;
use super::run::{BATCH, Order, Outcome, Run, Visit, earliest, instant};
use super::services::Services;
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::time::SimTime;
use pillars_core::sorting::SharedSort as _;
use std::cmp::Reverse;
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
    // The further customers that leave at this instant, with the earliest arrival on top.
    let mut leaving: Vec<Rank> = vec![];
    let mut visits: Vec<Visit> = vec![];
    let mut free: Vec<u32> = vec![];
    let (mut time, mut given, mut number, mut gone, mut batch) = (queue.start(), 0.0f64, 0, 0, 0);
    // The latest time with more customers than servers.
    let mut shared = 0.0f64;
    let mut arrival = SimTime::at(witness.gap(0.0, coming.next()));
    while gone < order.warmup + order.counted && !witness.has_enough() {
        batch += 1;
        if batch == BATCH {
            pillars_core::interrupt::tick();
            batch = 0;
        }
        let count = present.len() as f64;
        let (rate, slowdown) = ((servers / count).min(1.0), (count / servers).max(1.0));
        let departure = match present.peek() {
            _ if !leaving.is_empty() => time.time,
            Some(next) => time.after((next.key - given) * slowdown),
            None => SimTime::NEVER,
        };
        let shift = witness.shifts().get(shifts).copied();
        let change = shift.map_or(f64::INFINITY, |(at, _)| at);
        let horizon =
            time.horizon_of(earliest(earliest(departure.exact(), change), arrival.exact()));
        if horizon == f64::INFINITY {
            break;
        }

        let departs = departure.exact() <= time.horizon_of(earliest(change, arrival.exact()));
        let before = time.time;
        time.advance(instant(
            if departs { departure } else { SimTime::at(change) },
            arrival,
            horizon,
        ));
        let now = time.clock();
        tally.advance(now, (count - servers).max(0.0), count, count.min(servers));
        given += time.time.since(before) * rate;
        shared = if (rate < 1.0) & (now > before.clock) { now } else { shared };

        if departs {
            let next = next_to_leave(&mut present, &mut leaving, time.rounding() * rate);
            let Some(Rank { key, place, .. }) = next else { break };
            given = key;
            free.push(place);
            let visit = &mut visits[place as usize];
            // A customer that never shared a server has not waited, in spite of rounding.
            let wait = now - visit.arrival - visit.service;
            let has_waited = shared > visit.arrival && wait > 0.0;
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
        } else if let Some((_, count)) = shift.filter(|_| change <= horizon) {
            (servers, shifts) = (count as f64, shifts + 1);
        } else {
            let (class, service) = services.next();
            let (wait, departure, retries, outcome) = (0.0, 0.0, 0, Outcome::Served);
            let visit =
                Visit { number, class, arrival: now, wait, service, departure, retries, outcome };
            let job = Job::new(number, class);
            witness.arrives(now, Some(service));
            number += 1;
            arrival = arrival.after(witness.gap(now, coming.next()));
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
    let inside = present.iter().chain(&leaving).map(|rank| visits[rank.place as usize].arrival);
    tally.close(queue.servers, inside.collect::<Vec<_>>().into_iter())
}

/// Removes the customer that leaves next. Those who need at most `rounding` more service leave with it, in the
/// order of their arrival, and wait for their turn in `leaving`.
#[inline(always)]
fn next_to_leave(
    present: &mut BinaryHeap<Rank>,
    leaving: &mut Vec<Rank>,
    rounding: f64,
) -> Option<Rank> {
    if leaving.is_empty() {
        let first = present.pop()?;
        while present.peek().is_some_and(|next| next.key <= first.key + rounding) {
            leaving.extend(present.pop());
        }
        if leaving.is_empty() {
            return Some(first);
        }
        leaving.push(first);
        leaving.order_by_key(|rank| Reverse(rank.number));
    }
    leaving.pop()
}
