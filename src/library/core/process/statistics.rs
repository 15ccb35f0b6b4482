//! The results of a model of processes, as estimates over its replications.

use super::executor::Replication;
use super::measures::{Measure, Sample, Tally};
use crate::checks::fraction;
use crate::columns::Columns;
use crate::doubt::{Cause, Doubt};
use crate::number::short;
use crate::sim::Estimate;
use crate::sim::pooled;
use crate::sim::steady::Trend;
use std::collections::BTreeSet;
use std::fmt;

/// What [`Simulation::run`](super::Simulation::run) has measured, as estimates with 95 % confidence
/// intervals. Each method takes the name of a resource, a class of customers, a tally or a gauge.
/// At the end of a cell, it shows as a table.
///
/// A method panics if nothing of that name has the measure, or if there are no observations.
/// Quantiles are those of all replications together.
///
/// ```
/// # use pillars_core::{process::Simulation, sim::Distribution, sim::Trials};
/// let measured = Simulation::run(Trials::new(10, 5_000), |sim| {
///     let server = sim.resource("server", 2);
///     sim.arrivals("jobs", Distribution::with_rate(1.0), async move || server.serve(1.5).await);
/// });
/// assert!(measured.utilization("server").error_in_half_widths(0.75) < 2.0);
/// assert!(measured.wait_quantile("server", 0.99).mean > measured.wait("server").mean);
/// ```
#[derive(Clone)]
pub struct Statistics {
    replications: Vec<Replication>,
    doubts: Vec<Doubt>,
}

impl Statistics {
    /// Panics if the replications, of `customers` each, show no steady state.
    #[track_caller]
    pub(super) fn of(replications: Vec<Replication>, customers: usize) -> Self {
        let growth = Estimate::of(&replications.iter().map(|it| it.growth).collect::<Vec<_>>());
        let mut statistics = Self { replications, doubts: vec![] };
        statistics.doubts = statistics.find_doubts();
        // At a load of 1 the population grows with the square root of the number of customers, and
        // above 1 in proportion to it. In a steady state it does not grow.
        if growth.low() > 0.0 && growth.mean > 5.0 + 0.5 * (customers as f64).sqrt() {
            let queues = statistics.keys().into_iter().filter(|key| key.1 == Measure::QueueLength);
            let longest = queues
                .filter_map(|(name, measure)| Some((statistics.pooled(name, measure)?.mean, name)))
                .filter(|(length, _)| *length >= 1.0)
                .max_by(|a, b| a.0.total_cmp(&b.0));
            let at = longest.map(|(_, name)| format!(" (the longest queue is at {name:?})"));
            panic!(
                "Simulation::run: the system is not in a steady state: it grew by {} processes \
                 while {customers} customers came{}, so the means would depend on the length of \
                 the run; lower the load, lengthen the warm-up and the run, or measure a fixed \
                 period with `sim.observe`",
                short(growth.mean.round(), 6),
                at.unwrap_or_default()
            );
        }
        statistics.doubts().iter().for_each(Doubt::raise);
        statistics
    }

    /// Why the means may be further off than their intervals say.
    pub fn doubts(&self) -> &[Doubt] {
        &self.doubts
    }

    /// Runs are too short if the times in the system say so, of the name that has most of that time.
    fn find_doubts(&self) -> Vec<Doubt> {
        let stays = self.keys().into_iter().filter(|key| key.1 == Measure::TimeInSystem);
        let total =
            |samples: &[Option<&Sample>]| samples.iter().flatten().map(|it| it.sum).sum::<f64>();
        let longest = stays
            .map(|(name, of)| self.samples(name, of))
            .max_by(|a, b| total(a).total_cmp(&total(b)));
        let tallies = longest.into_iter().flatten().filter_map(|sample| sample?.tally.as_ref());
        let short = Trend::of(tallies.map(|tally| &tally.totals)).doubt();

        let is_steady = self.replications.iter().all(|it| it.is_steady);
        let heavy_tail = self.replications.iter().find_map(|it| it.heavy_tail.clone());
        heavy_tail.or(short.filter(|_| is_steady)).into_iter().collect()
    }

    /// How many events, such as rejections, come in one burst: about as many as customers are present.
    fn burst(&self) -> f64 {
        let present = self.keys().into_iter().filter(|key| key.1 == Measure::NumberInSystem);
        1.0 + present.filter_map(|(name, of)| Some(self.pooled(name, of)?.mean)).fold(0.0, f64::max)
    }

    /// The mean time in a resource's queue, Wq, of the requests that got a server.
    #[track_caller]
    pub fn wait(&self, resource: &str) -> Estimate {
        self.estimate("Statistics::wait", resource, Measure::Wait)
    }

    /// The `p`-quantile of that time: use 0.99 for the 99th percentile.
    #[track_caller]
    pub fn wait_quantile(&self, resource: &str, p: f64) -> Estimate {
        self.estimate_quantile("Statistics::wait_quantile", resource, Measure::Wait, p)
    }

    /// The mean time in the system, W. For a resource it is the wait and the service of the
    /// completed requests. For customers it lasts until their process ends, even if it ends because
    /// they were turned away; only cancelled customers are left out.
    #[track_caller]
    pub fn time_in_system(&self, name: &str) -> Estimate {
        self.estimate("Statistics::time_in_system", name, Measure::TimeInSystem)
    }

    /// The `p`-quantile of the time in the system.
    #[track_caller]
    pub fn time_quantile(&self, name: &str, p: f64) -> Estimate {
        self.estimate_quantile("Statistics::time_quantile", name, Measure::TimeInSystem, p)
    }

    /// The time average of the number of requests that wait for a resource, Lq.
    #[track_caller]
    pub fn queue_length(&self, resource: &str) -> Estimate {
        self.estimate("Statistics::queue_length", resource, Measure::QueueLength)
    }

    /// The time average of the number of requests at a resource, or of the customers of a class, L.
    #[track_caller]
    pub fn number_in_system(&self, name: &str) -> Estimate {
        self.estimate("Statistics::number_in_system", name, Measure::NumberInSystem)
    }

    /// The share of the servers' time in which they are busy, from 0 to 1.
    #[track_caller]
    pub fn utilization(&self, resource: &str) -> Estimate {
        self.estimate("Statistics::utilization", resource, Measure::Utilization)
    }

    /// The number of completed requests to a resource, or of customers whose process has ended, per
    /// unit of time.
    #[track_caller]
    pub fn throughput(&self, name: &str) -> Estimate {
        self.estimate("Statistics::throughput", name, Measure::Throughput)
    }

    /// The share of the requests to a resource that found its waiting room full, from 0 to 1.
    #[track_caller]
    pub fn rejected(&self, resource: &str) -> Estimate {
        self.estimate("Statistics::rejected", resource, Measure::Rejected)
    }

    /// The share of the requests to a resource that lost patience, timed out or were cancelled, or
    /// the share of the customers of a class that were cancelled, from 0 to 1.
    #[track_caller]
    pub fn abandoned(&self, name: &str) -> Estimate {
        self.estimate("Statistics::abandoned", name, Measure::Abandoned)
    }

    /// The mean of the values given to [`Simulation::record`](super::Simulation::record), or the
    /// time average of a [`Gauge`](super::Gauge).
    #[track_caller]
    pub fn mean(&self, name: &str) -> Estimate {
        self.estimate("Statistics::mean", name, Measure::Mean)
    }

    /// The `p`-quantile of the values given to [`Simulation::record`](super::Simulation::record).
    #[track_caller]
    pub fn quantile(&self, name: &str, p: f64) -> Estimate {
        self.estimate_quantile("Statistics::quantile", name, Measure::Mean, p)
    }

    /// All means as a table. Shares of rejected and abandoned requests appear unless they are 0,
    /// and a measure without enough observations is NaN.
    pub fn columns(&self) -> Columns {
        self.doubts.iter().for_each(Doubt::raise);
        let rows = self.rows();
        rows.iter().filter_map(|row| self.rare_state(row.0, row.1)).for_each(|it| it.raise());
        let names: Vec<&str> = rows.iter().map(|row| row.0).collect();
        let measures: Vec<&str> = rows.iter().map(|row| row.1.words()).collect();
        let of = |part: fn(Estimate) -> f64| -> Vec<f64> {
            rows.iter().map(|row| row.2.map_or(f64::NAN, part)).collect()
        };
        Columns::new("measured, with 95 % confidence intervals")
            .texts("name", &names)
            .texts("measure", &measures)
            .numbers("mean", &of(|estimate| estimate.mean))
            .numbers("±", &of(|estimate| estimate.half_width))
    }

    fn rows(&self) -> Vec<(&str, Measure, Option<Estimate>)> {
        let rows = self.keys().into_iter().map(|(name, of)| (name, of, self.pooled(name, of)));
        rows.filter(|(_, measure, estimate)| {
            !matches!(measure, Measure::Rejected | Measure::Abandoned)
                || estimate.is_some_and(|share| share.mean > 0.0)
        })
        .collect()
    }

    fn keys(&self) -> BTreeSet<(&str, Measure)> {
        let keys = self.replications.iter().flat_map(|it| it.samples.keys());
        keys.map(|(name, measure)| (name.as_str(), *measure)).collect()
    }

    /// The sample of each replication, or `None` where the name was never used.
    fn samples(&self, name: &str, measure: Measure) -> Vec<Option<&Sample>> {
        let key = (name.to_owned(), measure);
        self.replications.iter().map(|it| it.samples.get(&key)).collect()
    }

    /// The ratio estimate, if at least two replications have observations.
    fn pooled(&self, name: &str, measure: Measure) -> Option<Estimate> {
        let samples = self.samples(name, measure);
        let is_over_time = samples.iter().flatten().all(|sample| sample.tally.is_none())
            && !matches!(measure, Measure::Rejected | Measure::Abandoned);
        // Where a class or a gauge never appeared, its time average is 0 and not unknown.
        let parts = samples.iter().zip(&self.replications).map(|(sample, of)| match sample {
            Some(sample) => (sample.sum, sample.weight),
            None => (0.0, if is_over_time { of.span } else { 0.0 }),
        });
        let parts: Vec<(f64, f64)> = parts.collect();
        if parts.iter().filter(|part| part.1 > 0.0).count() < 2 {
            return None;
        }

        let is_yes_or_no =
            |sample: &&Sample| sample.tally.as_ref().is_some_and(|it| !it.has_amounts);
        let is_share = matches!(measure, Measure::Rejected | Measure::Abandoned)
            || measure == Measure::Mean && samples.iter().flatten().all(is_yes_or_no);
        let ratio = Estimate::of_ratio(&parts);
        Some(if is_share { ratio.in_bursts(&parts, self.burst()) } else { ratio })
    }

    /// The warning about a gauge that has hardly changed. Nothing then tells how often or for how long it takes other values.
    fn rare_state(&self, name: &str, measure: Measure) -> Option<Doubt> {
        const FEW: u64 = 20;
        let changes = || self.replications.iter().filter_map(|it| it.changes.get(name));
        let (total, is_ever_constant) = (changes().sum::<u64>(), changes().any(|it| *it == 0));
        (measure == Measure::Mean && is_ever_constant && total < FEW).then(|| {
            let how = if total == 0 { "never changed" } else { "hardly ever changed" };
            let sentence = format!(
                "The gauge {name:?} has {how}, so its interval leaves out the states that are too rare for these runs; \
                 simulate for longer, or use a `MarkovChain`."
            );
            Doubt::new(Cause::FewObservations, sentence)
        })
    }

    #[track_caller]
    fn estimate(&self, place: &str, name: &str, measure: Measure) -> Estimate {
        self.check_name(place, name, measure);
        self.rare_state(name, measure).iter().for_each(Doubt::raise);
        self.doubts.iter().for_each(Doubt::raise);
        let Some(estimate) = self.pooled(name, measure) else {
            panic!(
                "{place}: {name:?} has no observations after the warm-up, or has them in only one \
                 replication; check that the model uses it and that time passes, or run longer"
            )
        };
        estimate
    }

    #[track_caller]
    fn estimate_quantile(&self, place: &str, name: &str, measure: Measure, p: f64) -> Estimate {
        fraction(place, p);
        // A quantile needs observations as the mean does, and shares its doubts.
        self.estimate(place, name, measure);

        let samples = self.samples(name, measure);
        assert!(
            samples.iter().flatten().all(|sample| sample.tally.is_some()),
            "{place}: {name:?} is a gauge, which has only a time average; use `mean`"
        );
        let none = Tally::default();
        pooled::quantile(
            samples.iter().map(|sample| sample.and_then(|it| it.tally.as_ref()).unwrap_or(&none)),
            p,
        )
    }

    #[track_caller]
    fn check_name(&self, place: &str, name: &str, measure: Measure) {
        if self.samples(name, measure).iter().any(Option::is_some) {
            return;
        }
        let kind = match measure {
            Measure::Wait | Measure::QueueLength | Measure::Utilization | Measure::Rejected => {
                "resource"
            }
            Measure::Mean => "tally or gauge",
            _ => "resource or class of customers",
        };
        let known = self.keys().into_iter().filter(|key| key.1 == measure);
        let known: Vec<String> = known.take(20).map(|(name, _)| format!("{name:?}")).collect();
        let remedy = match known.is_empty() {
            true => "the model has used none".to_owned(),
            false => format!("choose from {}", known.join(", ")),
        };
        panic!("{place}: there is no {kind} called {name:?}; {remedy}");
    }
}

/// One line for each measure.
impl fmt::Debug for Statistics {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.rows().into_iter().try_for_each(|(name, measure, estimate)| match estimate {
            Some(estimate) if let Some(doubt) = self.rare_state(name, measure) => {
                writeln!(f, "{name}, {}: {estimate}\n{doubt}", measure.words())
            }
            Some(estimate) => writeln!(f, "{name}, {}: {estimate}", measure.words()),
            None => writeln!(f, "{name}, {}: too few observations", measure.words()),
        })
    }
}
