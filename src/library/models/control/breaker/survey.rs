//! Measures a circuit breaker on a healthy service and during an outage.

use super::{CircuitBreakerConfig, CircuitState, Rule};
use pillars_core::checks::{positive, probability, several};
use pillars_core::columns::Columns;
use pillars_core::sim::{Calendar, Estimate, Rng, Trials, replicate};

/// The results of [`CircuitBreakerConfig::outage`], as means with confidence intervals over the
/// replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct OutageSurvey {
    /// The number of calls sent to the service while it was down.
    pub sent: Estimate,
    /// The number of calls that would have been sent to it without a breaker.
    pub without: Estimate,
    /// The total time that callers waited for these calls to time out, in seconds.
    pub waited: Estimate,
    /// The number of calls refused after the service was back.
    pub refused_after: Estimate,
    /// The time from the end of the outage until the circuit was closed, in seconds; 0 if it never
    /// opened.
    pub closed_after: Estimate,
}

impl OutageSurvey {
    /// The results as a table with one row for each quantity and the columns `what`, `mean` and
    /// `half_width`.
    pub fn columns(&self) -> Columns {
        let rows = [
            ("calls sent into the outage", self.sent),
            ("the same without a breaker", self.without),
            ("seconds waited", self.waited),
            ("calls refused afterwards", self.refused_after),
            ("seconds until closed", self.closed_after),
        ];
        Columns::new("an outage behind a circuit breaker")
            .texts("what", &rows.map(|(what, _)| what))
            .numbers("mean", &rows.map(|(_, estimate)| estimate.mean))
            .numbers("half_width", &rows.map(|(_, estimate)| estimate.half_width))
    }
}

impl CircuitBreakerConfig {
    /// The mean number of calls until the circuit opens, measured on a healthy service: Poisson
    /// calls at `rate` per second that each fail with probability `p`.
    ///
    /// Each replication starts from a closed circuit `trials.customers` times and takes the mean.
    ///
    /// # Panics
    /// If `rate` is not positive, `p` is not above 0 and below 1, or ten million calls do not open
    /// the circuit.
    #[track_caller]
    pub fn measured_run_length(&self, rate: f64, p: f64, trials: Trials) -> Estimate {
        const PLACE: &str = "CircuitBreakerConfig::measured_run_length";
        const MOST: u64 = 10_000_000;
        positive(PLACE, "rate of calls", rate);
        assert!(
            p > 0.0 && p < 1.0,
            "{PLACE}: the probability of a failure must be above 0 and below 1, but it is {p}"
        );
        let lengths = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "calls");
            let mut total = 0u64;
            for _ in 0..trials.customers {
                let (mut circuit, mut now, mut calls) = (self.start(), 0.0, 0);
                while circuit.state() == CircuitState::Closed && calls < MOST {
                    if calls % 1024 == 0 {
                        pillars_core::interrupt::tick();
                    }
                    now += stream.exponential() / rate;
                    calls += 1;
                    circuit.hears(now, stream.uniform() >= p);
                }
                if calls == MOST {
                    return None;
                }
                total += calls;
            }
            Some(total as f64 / trials.customers as f64)
        });
        match lengths.into_iter().collect::<Option<Vec<f64>>>() {
            Some(lengths) => Estimate::of(&lengths),
            None => panic!(
                "{PLACE}: ten million calls that fail with probability {p} did not open the \
                 circuit; use CircuitBreakerConfig::run_length, or give a larger probability"
            ),
        }
    }

    /// The share of calls (0 to 1) to a healthy service that the breaker refuses, measured over
    /// `trials.customers` calls per replication. Calls are Poisson at `rate` per second, fail with
    /// probability `p`, and are answered at once.
    ///
    /// # Panics
    /// If `rate` is not positive, or `p` is not from 0 to 1.
    #[track_caller]
    pub fn measured_refused(&self, rate: f64, p: f64, trials: Trials) -> Estimate {
        const PLACE: &str = "CircuitBreakerConfig::measured_refused";
        positive(PLACE, "rate of calls", rate);
        probability(PLACE, "probability of a failure", p);
        let shares = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "calls");
            let (mut circuit, mut now, mut refused) = (self.start(), 0.0, 0);
            for call in 0..trials.warmup + trials.customers {
                if call % 1024 == 0 {
                    pillars_core::interrupt::tick();
                }
                now += stream.exponential() / rate;
                if circuit.allows(now) {
                    circuit.hears(now, stream.uniform() >= p);
                } else {
                    refused += usize::from(call >= trials.warmup);
                }
            }
            refused as f64 / trials.customers as f64
        });
        Estimate::of(&shares).with_bound(trials.customers as f64)
    }

    /// Simulates an outage: the service answers at once, is down for `outage` seconds, and then
    /// works again. Calls are Poisson at `rate` per second. A call to the service while it is down
    /// fails after `timeout` seconds, and only then does the breaker learn of it.
    ///
    /// # Panics
    /// If `rate`, `timeout` or `outage` is not positive, or there are fewer than 2 replications.
    #[track_caller]
    pub fn outage(
        &self,
        rate: f64,
        timeout: f64,
        outage: f64,
        replications: usize,
        seed: u64,
    ) -> OutageSurvey {
        const PLACE: &str = "CircuitBreakerConfig::outage";
        positive(PLACE, "rate of calls", rate);
        positive(PLACE, "timeout", timeout);
        positive(PLACE, "length of the outage", outage);
        several(PLACE, replications);
        let runs = replicate(replications, |replication| {
            let mut stream = Rng::new(seed, replication, "calls");
            self.one_outage(rate, timeout, outage, &mut stream)
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        OutageSurvey {
            sent: of(0),
            without: of(1),
            waited: of(2),
            refused_after: of(3),
            closed_after: of(4),
        }
    }

    /// Calls sent during the outage, all calls during it, seconds waited, calls refused afterwards,
    /// and the time until the circuit closed.
    fn one_outage(&self, rate: f64, timeout: f64, outage: f64, stream: &mut Rng) -> [f64; 5] {
        // Each open time ends with a probe; your own rule may open the circuit again and again.
        let end = outage + timeout + 100.0 * (self.open + f64::from(self.probes) / rate);
        let mut circuit = self.start();
        let (mut results, mut trips) = (Calendar::new(), 0);
        let [mut sent, mut all, mut refused, mut closed] = [0.0, 0.0, 0.0, end - outage];
        let mut arrival = stream.exponential() / rate;
        while arrival < end {
            pillars_core::interrupt::tick();
            if trips < circuit.trips() {
                // Calls made before the circuit opened are no longer reported to it.
                (results, trips) = (Calendar::new(), circuit.trips());
            }
            let known = results.upcoming().unwrap_or(f64::INFINITY);
            if known <= arrival {
                results.next();
                circuit.hears(known, false);
            } else {
                let now = arrival;
                arrival += stream.exponential() / rate;
                let (down, allowed) = (now < outage, circuit.allows(now));
                all += f64::from(u8::from(down));
                match (allowed, down) {
                    (true, true) => {
                        sent += 1.0;
                        results.schedule_at(now + timeout, ());
                    }
                    (true, false) => circuit.hears(now, true),
                    (false, true) => {}
                    (false, false) => refused += 1.0,
                }
                // Failures that are still to be reported may open it again.
                if !down && results.is_empty() && circuit.state() == CircuitState::Closed {
                    closed = if circuit.trips() == 0 { 0.0 } else { now - outage };
                    break;
                }
            }
        }
        [sent, all, sent * timeout, refused, closed]
    }

    /// The approximate number of calls that reach the service during an outage of `outage` seconds,
    /// for [`CircuitBreakerConfig::consecutive`]; `None` for other rules. `rate` is in calls per
    /// second, `timeout` in seconds.
    ///
    /// These are the calls until the circuit opens (k failures, and the calls made before the k-th
    /// has timed out), then one probe for each open time.
    ///
    /// # Panics
    /// If `rate`, `timeout` or `outage` is not positive.
    #[track_caller]
    pub fn sent_into_outage(&self, rate: f64, timeout: f64, outage: f64) -> Option<f64> {
        const PLACE: &str = "CircuitBreakerConfig::sent_into_outage";
        positive(PLACE, "rate of calls", rate);
        positive(PLACE, "timeout", timeout);
        positive(PLACE, "length of the outage", outage);
        let Rule::Consecutive(k) = self.rule else { return None };
        let trips = f64::from(k) / rate + timeout;
        if trips >= outage {
            return Some(rate * outage);
        }
        // After the circuit opens, each cycle is the open time, the wait for the next call, and the
        // timeout of that probe.
        let cycle = self.open + 1.0 / rate + timeout;
        let probes = ((outage - trips - self.open - 1.0 / rate) / cycle + 1.0).floor().max(0.0);
        Some(f64::from(k) + rate * timeout + probes)
    }
}
