//! What charts find in a load with a daily cycle: from its raw values, or after the cycle has been
//! removed.

use super::super::trace::Trace;
use super::chart::{ControlChart, by_median};
use pillars_core::checks::{at_least, positive, several};
use pillars_core::sim::{Estimate, Rng, replicate};

/// Inserts incidents into a synthetic load, to measure how well a chart finds them.
///
/// An earlier model, succeeded by `ControlChart`.
#[derive(Clone, Debug)]
pub struct Watch {
    trace: Trace,
    train: usize,
    steps: usize,
    seasonal: bool,
    incidents: (usize, f64, usize),
}

/// The results of [`Watch::by`], as means with confidence intervals over the replications.
///
/// ```
/// # use pillars_intelligence::{ControlChart, Trace, Watch};
/// let load = Trace::level(400.0).day(24, 0.5).noise(0.03);
/// let watch = Watch::new(&load, 240, 240).seasonal();
/// let result = watch.by(&ControlChart::shewhart(4.0), 20, 1);
/// assert!(result.found.mean > 0.9 && result.false_alarms.mean < 5.0);
/// ```
///
/// An earlier model, succeeded by `ControlChart`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Found {
    /// Recall: the share of incidents (0 to 1) during which the chart raised an alarm.
    pub found: Estimate,
    /// The number of steps from the start of an incident to its first alarm, over the incidents
    /// found.
    pub delay: Estimate,
    /// The number of false alarms per 1000 quiet steps. Incidents are not quiet, nor is the same
    /// number of steps after each.
    pub false_alarms: Estimate,
    /// Precision: the share of alarms (0 to 1) that were raised during an incident.
    pub right: Estimate,
}

impl Watch {
    /// Watches `steps` steps of this load after the first `train` steps, which have no incidents
    /// and from which the chart learns the usual values.
    ///
    /// # Panics
    /// If `train` is shorter than three days or 20 steps, or `steps` is below 10.
    #[track_caller]
    pub fn new(trace: &Trace, train: usize, steps: usize) -> Self {
        const PLACE: &str = "Watch::new";
        at_least(PLACE, "steps to learn from", train, (3 * trace.period()).max(20));
        at_least(PLACE, "steps to watch", steps, 10);
        let trace = trace.clone();
        // Each incident needs eleven steps.
        let incidents = ((steps / 11).min(5), 1.3, 5);
        Self { trace, train, steps, seasonal: false, incidents }
    }

    /// Removes the daily cycle: the chart gets the relative difference between each value and the
    /// median of its time of day.
    pub fn seasonal(self) -> Self {
        Self { seasonal: true, ..self }
    }

    /// Sets the number of incidents, the factor by which each multiplies the load, and how many
    /// steps it lasts. The default is 5 incidents of 1.3 times the load for 5 steps, or as many as
    /// there is room for. Use 0 incidents as a control.
    ///
    /// # Panics
    /// If `times` is not positive, `lasts` is 0, or the steps have no room for all incidents.
    #[track_caller]
    pub fn incidents(self, count: usize, times: f64, lasts: usize) -> Self {
        const PLACE: &str = "Watch::incidents";
        positive(PLACE, "factor", times);
        at_least(PLACE, "steps that an incident lasts", lasts, 1);
        assert!(
            count == 0 || self.steps / count > 2 * lasts,
            "{PLACE}: each incident needs more than {} steps, but {count} incidents share {} \
             steps; give fewer or shorter ones",
            2 * lasts,
            self.steps
        );
        Self { incidents: (count, times, lasts), ..self }
    }

    /// Measures what a chart finds in this many replications.
    ///
    /// # Panics
    /// If `replications` is below 2.
    #[track_caller]
    pub fn by(&self, chart: &ControlChart, replications: usize, seed: u64) -> Found {
        several("Watch::by", replications);
        let all = replicate(replications, |replication| self.run(chart, seed, replication));
        let parts = |part: fn(&[f64; 5]) -> (f64, f64)| {
            Estimate::of_parts(&all.iter().map(part).collect::<Vec<_>>())
        };
        let quiet = |run: &[f64; 5]| (1000.0 * run[2], run[4]);
        Found {
            found: parts(|run| (run[0], run[0] + run[3])),
            delay: parts(|run| (run[1], run[0])),
            false_alarms: parts(quiet),
            right: parts(|run| (run[0], run[0] + run[2])),
        }
    }

    /// The standardised values of one replication, and the steps at which its incidents start.
    pub fn values(&self, seed: u64, replication: u64) -> (Vec<f64>, Vec<usize>) {
        let mut values = self.trace.values(self.train + self.steps, seed, replication);
        let mut chance = Rng::new(seed, replication, "incidents");
        let (count, times, lasts) = self.incidents;
        let mut begins = vec![];
        for i in 0..count {
            // Each incident has its own part of the time, with quiet steps before and after it.
            let room = self.steps / count;
            let at = i * room + chance.below(room - 2 * lasts);
            begins.push(at);
            values[self.train + at..self.train + at + lasts].iter_mut().for_each(|v| *v *= times);
        }
        let (learned, watched) = values.split_at(self.train);
        let m = if self.seasonal { self.trace.period() } else { 1 };
        let slots: Vec<Vec<f64>> =
            (0..m).map(|slot| learned.iter().skip(slot).step_by(m).copied().collect()).collect();
        let usual: Vec<f64> = slots.iter().map(|slot| by_median(slot).0).collect();
        // Relative to the usual value, like the noise.
        let off = |x: f64, usual: f64| if usual > 0.0 { x / usual - 1.0 } else { x };
        // The training days are compared with each other, as the watched days will be.
        let left: Vec<f64> = match m {
            1 => learned.iter().map(|x| off(*x, usual[0])).collect(),
            _ => slots
                .iter()
                .flat_map(|slot| {
                    (0..slot.len()).map(|day| {
                        let mut others = slot.clone();
                        off(others.swap_remove(day), by_median(&others).0)
                    })
                })
                .collect(),
        };
        let (middle, width) = by_median(&left);
        // A load without noise has no spread, so use the smallest useful one.
        let width = width.max(1e-9);
        let standard =
            |(t, x): (usize, &f64)| (off(*x, usual[(t + self.train) % m]) - middle) / width;
        (watched.iter().enumerate().map(standard).collect(), begins)
    }

    /// Incidents found, the sum of their delays, false alarms, missed incidents, and quiet steps.
    /// Consecutive alarms count as one, because they would page somebody only once.
    fn run(&self, chart: &ControlChart, seed: u64, replication: u64) -> [f64; 5] {
        pillars_core::interrupt::tick();
        let (values, begins) = self.values(seed, replication);
        let lasts = self.incidents.2;
        let alarms = chart.alarms(&values);
        let mut during = vec![false; values.len()];
        let (mut found, mut delays) = (0.0, 0.0);
        for at in &begins {
            during[*at..at + lasts].fill(true);
            if let Some(delay) = alarms[*at..at + lasts].iter().position(|alarm| *alarm) {
                found += 1.0;
                delays += delay as f64;
            }
        }
        let (mut false_alarms, mut quiet) = (0.0, 0.0);
        for t in 0..values.len() {
            // Alarms from sums that still contain an incident are not new.
            if during[t.saturating_sub(lasts)..=t].iter().any(|is| *is) {
                continue;
            }
            let again = t > 0 && alarms[t - 1];
            quiet += 1.0;
            false_alarms += f64::from(u8::from(alarms[t] && !again));
        }
        [found, delays, false_alarms, begins.len() as f64 - found, quiet]
    }
}
