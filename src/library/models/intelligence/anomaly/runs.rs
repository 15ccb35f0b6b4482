//! Measures run lengths by simulation, also for charts with a window and for autocorrelated values.

use super::chart::ControlChart;
use pillars_core::checks::{at_least, positive, probability, several, within};
use pillars_core::sim::{Estimate, Rng, replicate};
use pillars_core::sorting::sort_numbers;

/// Measures the average run length: how many values a chart needs to detect a shift. The values
/// have mean 0 and standard deviation 1 before the shift.
///
/// ```
/// # use pillars_intelligence::{ControlChart, AverageRunLength};
/// let chart = ControlChart::cusum(0.5, 5.0);
/// let measured = AverageRunLength::of(&chart).shift(1.0).simulate(4000, 1);
/// assert!(measured.mean.error_in_half_widths(chart.run_length(1.0).unwrap()) < 2.5);
/// ```
#[derive(Clone, Debug)]
pub struct AverageRunLength {
    chart: ControlChart,
    shift: f64,
    lasts: usize,
    quiet: usize,
    correlation: f64,
    outliers: (f64, f64),
    most: usize,
}

/// The results of [`AverageRunLength::simulate`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RunLengths {
    /// The mean number of values from the shift to the alarm, including the value that raises it. A
    /// run that was given up counts with the values it had.
    pub mean: Estimate,
    /// The median of the same number. It is far below the mean, because run lengths are nearly
    /// geometric.
    pub median: f64,
    /// The share of runs (0 to 1) with a false alarm before the shift, after which the chart
    /// started anew.
    pub early: f64,
    /// The share of runs (0 to 1) that were given up without an alarm.
    pub silent: Estimate,
}

impl AverageRunLength {
    /// Runs of this chart, without a shift at first.
    pub fn of(chart: &ControlChart) -> Self {
        Self {
            chart: chart.clone(),
            shift: 0.0,
            lasts: usize::MAX,
            quiet: 0,
            correlation: 0.0,
            outliers: (0.0, 1.0),
            most: 1_000_000,
        }
    }

    /// Shifts the values by this many standard deviations. The default is 0.
    ///
    /// # Panics
    /// If `deviations` is not a finite number.
    #[track_caller]
    pub fn shift(self, deviations: f64) -> Self {
        assert!(
            deviations.is_finite(),
            "AverageRunLength::shift: the shift must be a finite number, but it is {deviations}; give 1.0"
        );
        Self { shift: deviations, ..self }
    }

    /// Ends the shift after this many values. By default it lasts for ever.
    ///
    /// # Panics
    /// If `values` is 0.
    #[track_caller]
    pub fn lasts(self, values: usize) -> Self {
        at_least("AverageRunLength::lasts", "values of the shift", values, 1);
        Self { lasts: values, ..self }
    }

    /// Adds this many normal values before the shift, beyond those that a window needs to learn.
    /// Alarms among them are false, and the chart then starts anew. The default is 0.
    pub fn after(self, values: usize) -> Self {
        Self { quiet: values, ..self }
    }

    /// Makes neighbouring values correlated, with a correlation from -0.99 to 0.99. Their standard
    /// deviation stays 1. The default is 0.
    ///
    /// # Panics
    /// If `correlation` is out of this range.
    #[track_caller]
    pub fn autocorrelated(self, correlation: f64) -> Self {
        let correlation =
            within("AverageRunLength::autocorrelated", "correlation", correlation, -0.99, 0.99);
        Self { correlation, ..self }
    }

    /// Adds outliers to the values from which a window learns: each is an outlier with the
    /// probability `chance`, and is then multiplied by `times`.
    ///
    /// # Panics
    /// If `chance` is not from 0 to 1, or `times` is not positive.
    #[track_caller]
    pub fn outliers(self, chance: f64, times: f64) -> Self {
        const PLACE: &str = "AverageRunLength::outliers";
        probability(PLACE, "chance of an outlier", chance);
        Self { outliers: (chance, positive(PLACE, "factor", times)), ..self }
    }

    /// Abandons a run after this many values. The default is a million.
    ///
    /// # Panics
    /// If `values` is 0.
    #[track_caller]
    pub fn most(self, values: usize) -> Self {
        at_least("AverageRunLength::most", "values of a run", values, 1);
        Self { most: values, ..self }
    }

    /// Simulates this many runs.
    ///
    /// # Panics
    /// If `runs` is below 2.
    #[track_caller]
    pub fn simulate(&self, runs: usize, seed: u64) -> RunLengths {
        several("AverageRunLength::simulate", runs);
        let all = replicate(runs, |replication| self.run(seed, replication));
        let mut lengths: Vec<f64> = all.iter().map(|run| run.0).collect();
        let mean = Estimate::of(&lengths);
        let part = |of: fn(&(f64, bool, bool)) -> bool| -> Vec<f64> {
            all.iter().map(|run| f64::from(u8::from(of(run)))).collect()
        };
        let silent = Estimate::of(&part(|run| run.2)).with_bound(1.0);
        let early = part(|run| run.1).iter().sum::<f64>() / runs as f64;
        sort_numbers(&mut lengths);
        RunLengths { mean, median: lengths[runs / 2], early, silent }
    }

    /// The run length, whether there was an alarm before the shift, and whether there was no alarm
    /// at all.
    fn run(&self, seed: u64, replication: u64) -> (f64, bool, bool) {
        let mut stream = Rng::new(seed, replication, "values");
        let mut strange = Rng::new(seed, replication, "outliers");
        let mut watcher = self.chart.watcher();
        let fresh = (1.0 - self.correlation * self.correlation).sqrt();
        let mut value = stream.normal();
        let mut next = move || {
            let this = value;
            value = self.correlation * value + fresh * stream.normal();
            this
        };
        let mut early = false;
        for _ in 0..self.chart.learns() + self.quiet {
            let mut value = next();
            if self.outliers.0 > 0.0 && strange.uniform() < self.outliers.0 {
                value *= self.outliers.1;
            }
            if watcher.shown(value) {
                early = true;
                watcher.begin_anew();
            }
        }
        for length in 1..=self.most {
            if length % 1024 == 0 {
                pillars_core::interrupt::tick();
            }
            let shift = if length <= self.lasts { self.shift } else { 0.0 };
            if watcher.shown(next() + shift) {
                return (length as f64, early, false);
            }
        }
        (self.most as f64, early, true)
    }
}
