//! The availability and the latency of some requests, and what the clients' own behaviour hides of them.

use super::facts::{Facts, Timed};
use super::scenario::Scenario;
use pillars_core::doubt::{Cause, Doubt};
use pillars_core::number::label;
use pillars_core::sim::steady::drift;
use pillars_core::sim::{Estimate, pooled};
use pillars_core::sorting::SharedSort as _;
use std::ops::Range;

/// For each run, the requests that were sent to some nodes in some periods.
pub(super) struct Requests<'a> {
    scenario: &'a Scenario,
    during: Vec<Range<f64>>,
    runs: Vec<Vec<&'a Timed>>,
}

impl<'a> Requests<'a> {
    pub fn of(
        scenario: &'a Scenario,
        runs: &'a [Facts],
        nodes: &[usize],
        during: Vec<Range<f64>>,
    ) -> Self {
        let counts = |it: &&Timed| {
            !it.asked.is_final
                && nodes.contains(&it.asked.node)
                && period_at(&during, it.sent).is_some()
        };
        let runs = runs.iter().map(|run| run.requests.iter().filter(counts).collect()).collect();
        Self { scenario, during, runs }
    }

    pub fn is_empty(&self) -> bool {
        self.runs.iter().all(Vec::is_empty)
    }

    pub fn availability(&self) -> Estimate {
        if let Some(share) = self.at_a_fixed_rate(&|it| it.is_answered) {
            let sentence = format!(
                "Clients send fewer requests while they wait (coordinated omission), and at a fixed rate the \
                 availability would be about {}; measure each side and period apart, or use `arrivals`.",
                label(share, 2)
            );
            Doubt::new(Cause::NeverSent, sentence).raise();
        }
        self.share(&|it| it.is_answered)
    }

    /// The quantile of the answered requests, if at least two runs have some.
    pub fn latency(&self, p: f64) -> Option<Estimate> {
        let answered = |run: &Vec<&Timed>| {
            run.iter().filter(|it| it.is_answered).map(|it| it.waited).collect()
        };
        let runs: Vec<Vec<f64>> = self.runs.iter().map(answered).collect();
        runs.iter().filter(|run| !run.is_empty()).nth(1)?;
        let latency = pooled::quantile(&runs, p);
        if self.scenario.supply.takes_time() {
            drift(&runs).inspect(Doubt::raise);
        }

        // Timeouts matter if counting them would move the quantile through half of its interval.
        let is_slow = |it: &Timed| {
            it.has_timed_out
                || it.is_answered && it.waited > latency.mean + latency.half_width / 2.0
        };
        let count = |is: &dyn Fn(&Timed) -> bool| {
            self.runs.iter().flatten().filter(|it| is(it)).count() as f64
        };
        let (timed_out, all) =
            (count(&|it| it.has_timed_out), count(&|it| it.has_timed_out || it.is_answered));
        if timed_out > 0.0 && count(&is_slow) > (1.0 - p) * all {
            let sentence = format!(
                "The latency is too low, because it leaves out the {} % of the requests that got no answer within \
                 {} ms; raise the `timeout`, or read it together with the availability.",
                label(100.0 * timed_out / all, 2),
                self.scenario.timeout
            );
            Doubt::new(Cause::TimedOut, sentence).raise();
        } else if self.at_a_fixed_rate(&is_slow).is_some_and(|share| share > 1.0 - p) {
            let sentence = "The latency is too low, because clients send fewer requests while answers are slow \
                            (coordinated omission); measure each node apart, or use `arrivals`.";
            Doubt::new(Cause::NeverSent, sentence).raise();
        }
        Some(latency)
    }

    fn share(&self, is: &dyn Fn(&Timed) -> bool) -> Estimate {
        let part =
            |run: &Vec<&Timed>| (run.iter().filter(|it| is(it)).count() as f64, run.len() as f64);
        Estimate::of_parts(&self.runs.iter().map(part).collect::<Vec<_>>())
    }

    /// The share among the requests that follow one of the same client without the property, and one with it.
    fn successors(&self, is: &dyn Fn(&Timed) -> bool) -> [f64; 2] {
        // Without evidence, an outcome is taken to last.
        let mut counts = [(0.0, 1.0), (1.0, 1.0)];
        for run in &self.runs {
            let mut last = vec![None; self.scenario.clients];
            for request in run {
                if let Some(before) = last[request.client].replace(usize::from(is(request))) {
                    counts[before].0 += f64::from(is(request));
                    counts[before].1 += 1.0;
                }
            }
        }
        counts.map(|(part, all)| part / all)
    }

    /// The time between the requests of a client that is not held up. Without a think time, it is a typical latency.
    fn usual_interval(&self) -> Option<f64> {
        if !self.scenario.demand.has_no_think {
            return Some(self.scenario.think);
        }
        let answered = self.runs.iter().flatten().filter(|it| it.is_answered && it.waited > 0.0);
        let mut latencies: Vec<f64> = answered.map(|it| it.waited).collect();
        latencies.order_by(f64::total_cmp);
        latencies.get(latencies.len() / 2).copied()
    }

    /// How long a request has held up its client. Without a think time, an instant refusal costs a timeout.
    fn time_taken(&self, request: &Timed) -> f64 {
        let is_instant_refusal = !request.is_answered && request.waited == 0.0;
        if is_instant_refusal && self.scenario.demand.has_no_think {
            self.scenario.timeout
        } else {
            request.waited
        }
    }

    /// What a share would be if clients did not wait for answers, if that is clearly another.
    ///
    /// The requests that a waiting client has not sent are taken to fare as requests do after one with
    /// the same outcome. So a lasting fault gains weight, and the independent loss of a message does not.
    fn at_a_fixed_rate(&self, is: &dyn Fn(&Timed) -> bool) -> Option<f64> {
        if self.scenario.demand.arrivals.is_some() {
            return None;
        }
        let (after, interval) = (self.successors(is), self.usual_interval()?);
        let part = |run: &Vec<&Timed>| {
            let (mut part, mut all) = (0.0, 0.0);
            for request in run {
                let period = period_at(&self.during, request.sent);
                let left =
                    period.map_or(0.0, |period| period.end.min(self.scenario.until) - request.sent);
                let unsent = self.time_taken(request).min(left) / interval;
                part += f64::from(is(request)) + unsent * after[usize::from(is(request))];
                all += 1.0 + unsent;
            }
            (part, all)
        };
        let (sent, fixed) =
            (self.share(is), Estimate::of_ratio(&self.runs.iter().map(part).collect::<Vec<_>>()));
        let negligible = (sent.half_width + fixed.half_width)
            .max(0.2 * sent.mean.min(1.0 - sent.mean))
            .max(0.02);
        ((fixed.mean - sent.mean).abs() > negligible).then_some(fixed.mean)
    }
}

/// The period that contains a time. The periods are in order, and do not overlap.
fn period_at(periods: &[Range<f64>], time: f64) -> Option<&Range<f64>> {
    periods.get(periods.partition_point(|it| it.end <= time)).filter(|it| it.contains(&time))
}
