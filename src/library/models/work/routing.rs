//! Simulates a [`Network`]: the event loop that takes customers from station to station.

use super::flow::Flow;
use super::network::{Load, Network, Station};
use super::run::{BATCH, Order};
use super::tally::little;
use pillars_core::doubt::Doubt;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::steady::{Totals, Trend, heavy_tail, open_queues};
use pillars_core::sim::time::SimTime;
use pillars_core::sim::{Calendar, Estimate, Rng, Trials, replicate};
use std::collections::VecDeque;

impl Network {
    /// Simulates the network, starting empty, or with all customers at the first station if it is
    /// closed. `trials` counts customers that leave, or visits of the first station in a closed
    /// network.
    ///
    /// # Panics
    /// If `trials` has no customers, or customers of an open network reach a station from which
    /// they can never leave.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> Flow<Estimate> {
        let Trials { replications, customers: counted, warmup, seed } = trials;
        assert!(counted >= 1, "Network::simulate: each replication needs at least 1 customer");
        self.check("Network::simulate");
        let run = |replication| self.run(Order { seed, replication, warmup, counted }, &mut ());
        let (runs, totals): (Vec<_>, Vec<_>) = replicate(replications, run).into_iter().unzip();
        let doubt = self.doubt(&totals, replications as f64 * counted as f64);
        doubt.iter().for_each(Doubt::raise);

        let over =
            |of: &dyn Fn(&Flow<f64>) -> f64| Estimate::of(&runs.iter().map(of).collect::<Vec<_>>());
        let stations = 0..self.stations.len();
        Flow {
            time_in_system: over(&|flow| flow.time_in_system),
            throughput: over(&|flow| flow.throughput),
            utilization: stations.clone().map(|i| over(&|flow| flow.utilization[i])).collect(),
            number: stations.map(|i| over(&|flow| flow.number[i])).collect(),
            names: self.names(),
            doubt,
        }
    }

    #[track_caller]
    pub(super) fn check(&self, place: &str) {
        if let Some(station) = self.trap() {
            panic!(
                "{place}: customers must be able to leave from every station that they \
                 reach, but from `{station}` they never do; make its probabilities add up to less \
                 than 1"
            );
        }
    }

    /// Why runs with so many customers in all may not stand for the steady state.
    fn doubt(&self, runs: &[Totals], customers: f64) -> Option<Doubt> {
        let mut services = self.stations.iter().map(|station| &station.service);
        if let Load::Closed(_) = self.load {
            let heavy_tail = services.find_map(|times| heavy_tail(times, 1, customers));
            return heavy_tail.or_else(|| Trend::of(runs).doubt());
        }
        let load = |(rate, station): (f64, &Station)| {
            rate * station.service.mean() / station.servers as f64
        };
        let loads =
            self.arrival_rates().unwrap_or_default().into_iter().zip(&self.stations).map(load);
        open_queues(loads.fold(0.0, f64::max), services, runs)
    }

    /// Runs one replication, and tells a witness what happens.
    pub(super) fn run<T: Witness>(&self, order: Order, witness: &mut T) -> (Flow<f64>, Totals) {
        let n = self.stations.len();
        let mut outside = order.stream("arrivals");
        let mut routes = order.stream("routes");
        let mut services = self.streams(order);
        let mut lines: Vec<VecDeque<f64>> = vec![VecDeque::new(); n];
        // The numbers of the waiting customers, which only a witness needs.
        let mut numbers: Vec<VecDeque<u32>> = vec![VecDeque::new(); n];
        let job = |number: u32| Job::new(number.into(), 0);
        let starts = |work| Change::Starts { server: None, work: Some(work) };
        let mut busy = vec![0usize; n];
        // For each customer in service: its station, its number, and its arrival time (or the start
        // of its round).
        let mut departures: Calendar<(u32, u32, f64)> = Calendar::new();
        let (mut total, mut ends) = (0.0, vec![]);
        if let Load::Open(arrivals) = &self.load {
            ends = arrivals
                .iter()
                .map(|rate| {
                    total += rate;
                    total
                })
                .collect();
        }
        let mut areas = vec![(0.0, 0.0); n];
        let mut opened = (0.0, areas.clone());
        let (mut last, mut stayed, mut gone, mut batch) = (0.0, 0.0, 0usize, 0);
        // The total time in the network of all customers that have left, including the warm-up.
        let mut spent = 0.0;
        let mut totals = Totals::default();
        macro_rules! enters {
            ($station:expr, $number:expr, $since:expr, $now:expr) => {{
                let at: usize = $station;
                witness.sees($now, at, job($number), Change::Joins);
                if busy[at] < self.stations[at].servers {
                    busy[at] += 1;
                    let service = self.stations[at].service.sample(&mut services[at]);
                    departures.schedule(service, (at as u32, $number, $since));
                    witness.sees($now, at, job($number), starts(service));
                } else {
                    lines[at].push_back($since);
                    if T::IS_PRESENT {
                        numbers[at].push_back($number);
                    }
                }
            }};
        }
        if let Load::Closed(customers) = self.load {
            (0..customers).for_each(|number| enters!(0, number as u32, 0.0, 0.0));
        }
        let between = |stream: &mut Rng| match total > 0.0 {
            true => stream.exponential() / total,
            false => f64::INFINITY,
        };
        let mut arrival = between(&mut outside);
        let (all, mut arrived) = (order.warmup + order.counted, 0u32);
        let closed = matches!(self.load, Load::Closed(_));
        while gone < all && !witness.has_enough() {
            batch += 1;
            if batch == BATCH {
                pillars_core::interrupt::tick();
                batch = 0;
            }
            let departure = if arrival < departures.first() {
                departures.moves_to(SimTime::at(arrival));
                None
            } else {
                let Some(departure) = departures.next() else { break };
                Some(departure)
            };
            let now = departures.now();
            for (area, (line, busy)) in areas.iter_mut().zip(lines.iter().zip(&busy)) {
                area.0 += (now - last) * *busy as f64;
                area.1 += (now - last) * (*busy + line.len()) as f64;
            }
            last = now;
            let Some((from, number, since)) = departure else {
                let at = outside.uniform() * total;
                witness.arrives(now, None);
                enters!(ends.partition_point(|end| *end <= at).min(n - 1), arrived, now, now);
                arrived = arrived.wrapping_add(1);
                arrival = now + between(&mut outside);
                continue;
            };
            let from = from as usize;
            if closed && from == 0 {
                witness.arrives(now, None);
            }
            witness.sees(now, from, job(number), Change::Finishes);
            match lines[from].pop_front() {
                Some(next) => {
                    let service = self.stations[from].service.sample(&mut services[from]);
                    let number =
                        T::IS_PRESENT.then(|| numbers[from].pop_front()).flatten().unwrap_or(0);
                    departures.schedule(service, (from as u32, number, next));
                    witness.sees(now, from, job(number), starts(service));
                }
                None => busy[from] -= 1,
            }
            let mut left = routes.uniform();
            let to = self.routes[from].iter().position(|p| {
                left -= p;
                left < 0.0
            });
            // Rounding may leave a remainder, which counts for the last route.
            let to = if closed { Some(to.unwrap_or(n - 1)) } else { to };
            let ends = if closed { from == 0 } else { to.is_none() };
            if ends {
                gone += 1;
                spent += now - since;
                if gone > order.warmup {
                    stayed += now - since;
                    totals.note((gone - order.warmup) as u64, stayed);
                }
                if gone == order.warmup {
                    opened = (now, areas.clone());
                }
            }
            if let Some(to) = to {
                enters!(to, number, if closed && from == 0 { now } else { since }, now);
            }
        }
        while let Some((_, _, since)) = departures.next() {
            spent += last - since;
        }
        spent += lines.iter().flatten().map(|since| last - since).sum::<f64>();
        little(spent, areas.iter().map(|area| area.1).sum(), 0.0);
        let span = last - opened.0;
        let counted = (gone - order.warmup.min(gone)).max(1) as f64;
        let part = |i: usize, of: fn(&(f64, f64)) -> f64| (of(&areas[i]) - of(&opened.1[i])) / span;
        let flow = Flow {
            time_in_system: stayed / counted,
            throughput: counted / span,
            utilization: (0..n)
                .map(|i| match self.stations[i].servers {
                    usize::MAX => part(i, |area| area.0),
                    servers => part(i, |area| area.0) / servers as f64,
                })
                .collect(),
            number: (0..n).map(|i| part(i, |area| area.1)).collect(),
            names: self.names(),
            doubt: None,
        };
        (flow, totals)
    }

    /// A random stream for each station, by its name, so that changing one station does not change
    /// the service times of the others. Stations with the same name, or with that of another stream
    /// of the network, are distinguished by their number.
    fn streams(&self, order: Order) -> Vec<Rng> {
        let mut taken = vec!["arrivals".to_owned(), "routes".to_owned()];
        let of = |(number, station): (usize, &Station)| {
            let mut name = station.name.clone();
            while taken.contains(&name) {
                name += &format!(" {number}");
            }
            let stream = order.stream(&name);
            taken.push(name);
            stream
        };
        self.stations.iter().enumerate().map(of).collect()
    }
}
