//! Simulates a [`Balancer`] without hedging: the event loop that sends each customer to a server.

use super::balance::Balancer;
use super::policy::{Chooser, LoadBalancingPolicy, Servers};
use super::run::{BATCH, Order, Outcome, Run, Visit, earliest, instant, start};
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::clocks::Clocks;
use pillars_core::sim::drawn::Drawn;
use pillars_core::sim::time::SimTime;
use std::collections::VecDeque;

impl Balancer {
    /// Runs one replication, calls `left` for each customer that leaves, and tells a witness what happens.
    pub(super) fn witnessed(
        &self,
        order: Order,
        mut left: impl FnMut(&Visit, usize),
        witness: &mut impl Witness,
    ) -> Run {
        let starts = |work| Change::Starts { server: None, work: Some(work) };
        let count = self.speeds.len();
        let mut coming = self.arrivals.begin(order.stream("arrivals"));
        let mut services = Drawn::new(&self.service, order.stream("services"));
        let mut chooser = Chooser::new(&self.policy, count, order);
        let mut servers = Servers::new(count);
        let mut lines: Vec<VecDeque<(u64, f64, f64)>> = vec![VecDeque::new(); count];
        let mut departures = Clocks::new(count);
        // The start of the current service at each server.
        let mut began = vec![0.0; count];
        let mut tally = Tally::of(0);
        if order.warmup == 0 {
            tally.open();
        }
        let (mut number, mut gone, mut batch) = (0u64, 0, 0);
        let (mut present, mut busy) = (0usize, 0usize);
        let (mut sent, mut away) = (vec![0u64; count], 0u64);
        let mut news = self.stale.unwrap_or(f64::INFINITY);
        let (mut time, mut arrival) =
            (start(&self.arrivals, [&self.service]), SimTime::at(coming.next()));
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

            let departure = (departures.first() <= time.horizon_of(arrival.exact()))
                .then(|| departures.due(horizon));
            time.advance(departure.map_or(arrival, |(_, end)| instant(end, arrival, horizon)));
            let now = time.clock();
            tally.advance(now, (present - busy) as f64, present as f64, busy as f64);
            servers.now = now;
            if let Some(every) = self.stale {
                // An update sees the departures of its own instant, but not the arrivals.
                let rounding = if departure.is_some() { -time.rounding() } else { time.rounding() };
                let until = time.time.exact() + rounding;
                if news <= until {
                    // Nothing has changed since, so the information of the latest update is current.
                    let updates = (until / every).floor();
                    servers.update(updates * every);
                    news = (updates + 1.0) * every;
                }
            } else {
                servers.told = time.time.exact();
            }

            if let Some((at, _)) = departure {
                let Some((number, came, service)) = lines[at].pop_front() else { break };
                let wait = std::mem::replace(&mut began[at], now) - came;
                servers.present[at] -= 1;
                present -= 1;
                witness.sees(now, at, Job::new(number, 0), Change::Finishes);
                match lines[at].front() {
                    Some(&(next, _, work)) => {
                        departures.set(at, time.after(work));
                        witness.sees(now, at, Job::new(next, 0), starts(work));
                    }
                    None => {
                        departures.set(at, SimTime::NEVER);
                        busy -= 1;
                    }
                }
                if self.stale.is_none() {
                    servers.lengths[at] -= 1;
                }
                chooser.left(at, now - came, now, lines[at].is_empty());
                tally.stayed += now - came;
                let visit = Visit {
                    number,
                    class: 0,
                    arrival: came,
                    wait,
                    service,
                    departure: now,
                    retries: 0,
                    outcome: Outcome::Served,
                };
                tally.count(&visit);
                left(&visit, at);
                gone += 1;
                if gone == order.warmup {
                    tally.open();
                }
            } else {
                let at = chooser.choose(&servers);
                let work = services.next();
                let service = work / self.speeds[at];
                witness.arrives(now, Some(work));
                witness.sees(now, at, Job::new(number, 0), Change::Joins);
                servers.present[at] += 1;
                present += 1;
                servers.ends[at] = servers.start(at, &time).after(service);
                if self.stale.is_none() {
                    servers.lengths[at] += 1;
                    servers.done[at] = servers.ends[at].exact();
                }
                if tally.opened.is_some() {
                    sent[at] += 1;
                    away += u64::from(chooser.is_away);
                }
                if lines[at].is_empty() {
                    busy += 1;
                    began[at] = now;
                    departures.set(at, time.after(service));
                    witness.sees(now, at, Job::new(number, 0), starts(service));
                }
                lines[at].push_back((number, now, service));
                number += 1;
                arrival = arrival.after(coming.next());
            }
        }
        let inside = lines.iter().flatten().map(|(_, came, _)| *came).collect::<Vec<_>>();
        let has_own = matches!(self.policy, LoadBalancingPolicy::Ring { .. });
        Run { sent, away: has_own.then_some(away), ..tally.close(count, inside.into_iter()) }
    }
}
