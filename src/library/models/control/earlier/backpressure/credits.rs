//! Credit-based flow control: a sender may have a limited number of items in flight, and gets a
//! credit back when an item has been served.

use pillars_core::checks::{at_least, not_negative, positive};
use pillars_core::sim::{Calendar, Estimate, Rng, Trials, replicate};
use std::collections::VecDeque;

/// Credit-based flow control between a sender that always has another item and a receiver with
/// exponential service times.
///
/// An earlier model, succeeded by `TandemQueue`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Credits {
    credits: usize,
    rate: f64,
    round_trip: f64,
}

/// The results of [`Credits::simulate`], as means with confidence intervals over the replications.
///
/// An earlier model, succeeded by `TandemQueue`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CreditSurvey {
    /// Items served per unit of time.
    pub throughput: Estimate,
    #[doc(hidden)]
    pub standing: Estimate,
}

impl CreditSurvey {
    /// The mean number of items at the receiver, waiting or in service.
    pub fn number_in_system(&self) -> Estimate {
        self.standing
    }
}

impl Credits {
    /// A sender with this many credits, a receiver that serves `rate` items per unit of time, and
    /// the time for an item to get there and its credit to come back.
    ///
    /// # Panics
    /// If `credits` is 0, `rate` is not positive, or `round_trip` is negative.
    #[track_caller]
    pub fn new(credits: usize, rate: f64, round_trip: f64) -> Self {
        const PLACE: &str = "Credits::new";
        at_least(PLACE, "credits", credits, 1);
        positive(PLACE, "service rate", rate);
        Self { credits, rate, round_trip: not_negative(PLACE, "round trip", round_trip) }
    }

    /// The exact throughput (items per unit of time) and mean number of items at the receiver.
    ///
    /// Credits circulate in a closed queueing network, which mean value analysis solves (Reiser and
    /// Lavenberg, 1980); only the mean of the round trip matters. With few credits the throughput
    /// is close to credits / (round trip + service time), with many it is the service rate.
    pub fn theory(&self) -> (f64, f64) {
        let (mut through, mut standing) = (0.0, 0.0);
        for credits in 1..=self.credits {
            let stay = (1.0 + standing) / self.rate;
            through = credits as f64 / (stay + self.round_trip);
            standing = through * stay;
        }
        (through, standing)
    }

    /// Simulates the flow control with a constant round trip, over `trials.customers` services
    /// after a warm-up of `trials.warmup`.
    pub fn simulate(&self, trials: Trials) -> CreditSurvey {
        let runs = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "services");
            // The times at which items in flight will be back at the receiver.
            let mut under_way: VecDeque<f64> = (0..self.credits).map(|_| self.round_trip).collect();
            let mut service: Calendar<()> = Calendar::new();
            let (mut standing, mut area, mut now, mut begin, mut done) = (0usize, 0.0, 0.0, 0.0, 0);
            while done < trials.warmup + trials.customers {
                let arrives = under_way.front().copied().unwrap_or(f64::INFINITY);
                let ends = service.upcoming().unwrap_or(f64::INFINITY);
                let next = arrives.min(ends);
                area += standing as f64 * (next - now);
                now = next;
                if ends <= arrives {
                    service.next();
                    standing -= 1;
                    under_way.push_back(now + self.round_trip);
                    done += 1;
                    if done % 1024 == 0 {
                        pillars_core::interrupt::tick();
                    }
                    if done == trials.warmup {
                        (area, begin) = (0.0, now);
                    }
                } else {
                    under_way.pop_front();
                    standing += 1;
                }
                if standing > 0 && service.is_empty() {
                    service.schedule_at(now + stream.exponential() / self.rate, ());
                }
            }
            let span = now - begin;
            [trials.customers as f64 / span, area / span]
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        CreditSurvey { throughput: of(0), standing: of(1) }
    }
}
