//! Fork-join queues: work that is done when all of its parts are.

use super::run::{BATCH, Order};
use super::tally::little;
use super::theory::TheoryError;
use pillars_core::checks::positive;
use pillars_core::doubt::Doubt;
use pillars_core::sim::steady::{Totals, open_queues};
use pillars_core::sim::{Distribution, Estimate, Trials, replicate};

/// A fork-join queue: each customer is split into one task for each server, and leaves when the
/// last task is done. As in a [`Queue`](super::Queue), a task that ends just as a customer arrives does not
/// delay that customer.
#[derive(Clone, Debug, PartialEq)]
pub struct ForkJoin {
    rate: f64,
    service: Distribution,
    servers: usize,
}

impl ForkJoin {
    /// Poisson arrivals at `arrival_rate` per unit of time, and this many servers with a queue
    /// each. `service` is the distribution of the time of one task.
    ///
    /// # Panics
    /// If `arrival_rate` is not a positive number, or `servers` is 0.
    #[track_caller]
    pub fn new(arrival_rate: f64, service: Distribution, servers: usize) -> Self {
        let rate = positive("ForkJoin::new", "arrival rate", arrival_rate);
        assert!(servers >= 1, "ForkJoin::new: there must be at least 1 server, but there are 0");
        Self { rate, service, servers }
    }

    /// The mean time from the arrival to the end of the last task, in units of time, for
    /// exponential service times.
    ///
    /// It is exact for one and for two servers (Flatto and Hahn, 1984). For more servers it is the
    /// approximation of Nelson and Tantawi (1988), which is within 5 % up to 32 servers.
    ///
    /// # Errors
    /// If the servers are overloaded, or the service times are not exponential.
    pub fn theory(&self) -> Result<f64, TheoryError> {
        let Some(service) = self.service.rate_if_exponential() else {
            return Err(TheoryError::Unknown("fork and join of other services than exponential"));
        };
        let load = self.rate / service;
        if load >= 1.0 {
            return Err(TheoryError::Unstable { servers: 1, offered: load });
        }
        let one = 1.0 / (service - self.rate);
        let two = (12.0 - load) / 8.0 * one;
        if self.servers <= 2 {
            return Ok(if self.servers == 1 { one } else { two });
        }
        let harmonic: f64 = (1..=self.servers).map(|k| 1.0 / k as f64).sum();
        let ratio = harmonic / 1.5;
        Ok((ratio + 4.0 / 11.0 * (1.0 - ratio) * load) * two)
    }

    /// The mean time from the arrival to the end of the last task, in units of time, measured by
    /// Lindley's recursion at each server.
    pub fn simulate(&self, trials: Trials) -> Estimate {
        let Trials { replications, customers: counted, warmup, seed } = trials;
        let runs = replicate(replications, |replication| {
            let order = Order { seed, replication, warmup, counted };
            let (mut arrivals, mut services) = (order.stream("arrivals"), order.stream("services"));
            let mut backlog = vec![0.0f64; self.servers];
            let (mut sum, mut totals) = (0.0, Totals::default());
            // A second count, as a check: when each server finishes its work, and when customers
            // arrive and leave.
            let (mut now, mut done, mut area) = (0.0f64, vec![0.0f64; self.servers], 0.0);
            for customer in 0..warmup + counted {
                if customer % BATCH as usize == 0 {
                    pillars_core::interrupt::tick();
                }
                let gap = arrivals.exponential() / self.rate;
                now += gap;
                let (mut last, mut joined) = (0.0f64, 0.0f64);
                for (left, done) in backlog.iter_mut().zip(&mut done) {
                    let service = self.service.sample(&mut services);
                    *left = (*left - gap).max(0.0) + service;
                    last = last.max(*left);
                    *done = done.max(now) + service;
                    joined = joined.max(*done);
                }
                if customer >= warmup {
                    sum += last;
                    totals.note((customer - warmup + 1) as u64, sum);
                    area += joined - now;
                }
            }
            little(sum, area, f64::EPSILON * counted as f64 * now);
            (sum / counted as f64, totals)
        });
        let (means, totals): (Vec<f64>, Vec<Totals>) = runs.into_iter().unzip();
        open_queues(self.rate * self.service.mean(), [&self.service], &totals)
            .iter()
            .for_each(Doubt::raise);
        Estimate::of(&means)
    }
}
