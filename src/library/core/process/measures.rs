//! What one replication measures: tallies of observations, and time averages.

use crate::sim::Histogram;
use crate::sim::pooled::{ByRank, Observations};
use crate::sim::steady::Totals;

/// A quantity that is measured under a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Measure {
    Wait,
    TimeInSystem,
    QueueLength,
    NumberInSystem,
    Utilization,
    Throughput,
    Rejected,
    Abandoned,
    /// A tally or a gauge of the reader's.
    Mean,
}

impl Measure {
    pub fn words(self) -> &'static str {
        match self {
            Self::Wait => "mean wait",
            Self::TimeInSystem => "mean time in system",
            Self::QueueLength => "mean queue length",
            Self::NumberInSystem => "mean number in system",
            Self::Utilization => "utilization",
            Self::Throughput => "throughput",
            Self::Rejected => "share rejected",
            Self::Abandoned => "share abandoned",
            Self::Mean => "mean",
        }
    }
}

/// One replication's result for a measure, whose mean is `sum / weight`.
#[derive(Clone, Debug)]
pub(super) struct Sample {
    pub sum: f64,
    /// A number of observations, or a length of time.
    pub weight: f64,
    /// The observations, if the mean is that of a tally.
    pub tally: Option<Tally>,
}

impl Sample {
    pub fn ratio(sum: f64, weight: f64) -> Self {
        Self { sum, weight, tally: None }
    }
}

impl From<Tally> for Sample {
    fn from(tally: Tally) -> Self {
        Self { sum: tally.sum, weight: tally.count(), tally: Some(tally) }
    }
}

/// Observations of equal weight.
#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    sum: f64,
    not_negative: Histogram,
    /// The absolute values of the negative observations.
    negative: Histogram,
    pub totals: Totals,
    /// Whether an observation is neither 0 nor 1. Otherwise the mean is a share.
    pub has_amounts: bool,
}

impl Tally {
    #[inline]
    pub fn record(&mut self, value: f64) {
        self.sum += value;
        self.has_amounts |= value != 0.0 && value != 1.0;
        if value < 0.0 {
            self.negative.record(-value)
        } else {
            self.not_negative.record(value)
        }
        self.totals.note(self.negative.len() + self.not_negative.len(), self.sum);
    }
}

impl Observations for Tally {
    fn count(&self) -> f64 {
        self.negative.count() + self.not_negative.count()
    }

    fn above(&self, value: f64) -> f64 {
        if value < 0.0 {
            self.count() - self.negative.above(-value)
        } else {
            self.not_negative.above(value)
        }
    }

    fn pooled(runs: &[&Self]) -> ByRank {
        let (negative, others): (Vec<_>, Vec<_>) =
            runs.iter().map(|run| (&run.negative, &run.not_negative)).unzip();
        let below: f64 = negative.iter().map(|run| run.count()).sum();
        let (negative, others) = (Histogram::pooled(&negative), Histogram::pooled(&others));
        Box::new(move |rank| {
            if rank <= below { -negative((below - rank).max(0.5)) } else { others(rank - below) }
        })
    }

    fn resolution(value: f64) -> f64 {
        Histogram::resolution(value)
    }
}

/// A step function of time, and its integral. The times are those of `Window::clock`.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct TimeAverage {
    pub value: f64,
    since: f64,
    area: f64,
    /// How often the value has changed after the beginning.
    pub changes: u64,
}

impl TimeAverage {
    pub fn set(&mut self, clock: f64, value: f64) {
        let changes = self.changes + u64::from(value != self.value && clock > 0.0);
        *self = Self { value, since: clock, area: self.area_until(clock), changes };
    }

    pub fn add(&mut self, clock: f64, change: f64) {
        self.set(clock, self.value + change);
    }

    pub fn restart(&mut self, clock: f64) {
        (self.since, self.area, self.changes) = (clock, 0.0, 0);
    }

    pub fn area_until(&self, clock: f64) -> f64 {
        self.area + self.value * (clock - self.since)
    }
}

/// What is measured both of a resource and of a class of customers.
#[derive(Default)]
pub(super) struct Flow {
    pub present: TimeAverage,
    pub times: Tally,
    /// The number of counted arrivals.
    pub arrivals: f64,
    /// The number of counted arrivals that gave up.
    pub abandoned: f64,
    /// The number of completions within the observation period.
    pub completions: f64,
}

impl Flow {
    pub fn restart(&mut self, clock: f64) {
        self.present.restart(clock);
        *self = Self { present: self.present, ..Self::default() };
    }

    pub fn samples(self, end: f64, span: f64) -> [(Measure, Sample); 4] {
        [
            (Measure::TimeInSystem, self.times.into()),
            (Measure::NumberInSystem, Sample::ratio(self.present.area_until(end), span)),
            (Measure::Throughput, Sample::ratio(self.completions, span)),
            (Measure::Abandoned, Sample::ratio(self.abandoned, self.arrivals)),
        ]
    }
}

/// Things of one kind with their names, in the order of their first use.
pub(super) struct Named<T> {
    pub names: Vec<String>,
    pub items: Vec<T>,
}

/// The limit on the names of one kind. A name for each customer would fill the memory.
const MOST_NAMES: usize = 10_000;

impl<T> Named<T> {
    pub fn new() -> Self {
        Self { names: vec![], items: vec![] }
    }

    pub fn find(&self, name: &str) -> Option<usize> {
        self.names.iter().position(|known| known == name)
    }

    /// The index of `name`, which is added if it is new.
    pub fn index(&mut self, name: &str, new: impl FnOnce() -> T) -> usize {
        self.find(name).unwrap_or_else(|| {
            assert!(
                self.names.len() < MOST_NAMES,
                "Simulation::run: the model uses more than {MOST_NAMES} names, such as {name:?}; \
                 use one name for all customers of a kind"
            );
            self.names.push(name.to_owned());
            self.items.push(new());
            self.items.len() - 1
        })
    }

    pub fn into_pairs(self) -> impl Iterator<Item = (String, T)> {
        self.names.into_iter().zip(self.items)
    }
}
