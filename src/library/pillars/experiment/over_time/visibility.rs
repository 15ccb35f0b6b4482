//! The time until the selected updates were visible at every node.

use super::{OverTime, Summary};
use crate::tools::cluster::{Spread, Visibility};
use pillars_core::checks::fraction;
use pillars_core::sim::Estimate;
use pillars_core::sorting::sort_numbers;
use pillars_core::traffic::Traffic;

impl OverTime {
    /// The `p`-quantile of the time until an update is visible at every node, in milliseconds. The selection
    /// chooses the updates, and the reads of all nodes and times still count.
    ///
    /// The time runs from the update's acknowledgement to the start of the last read that misses it. An update
    /// that never becomes visible counts as infinitely late.
    /// [`Measured::visibility`](crate::tools::cluster::Measured::visibility) explains the resolution.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1, if there is only one run, or if no acknowledged update of a register,
    /// a key-value store, a counter or a set is selected.
    #[track_caller]
    pub fn visibility(&self, p: f64) -> Estimate {
        const PLACE: &str = "OverTime::visibility";
        fraction(PLACE, p);
        self.check_runs(PLACE);
        let selected = |(run, found): (&Traffic, &Visibility)| -> Vec<Spread> {
            let is_selected = |it: &Spread| self.selected_time(run, it.operation).is_some();
            found.updates.iter().copied().filter(is_selected).collect()
        };
        Visibility::quantile(PLACE, &Vec::from_iter(self.spreads().map(selected)), p)
    }

    /// Adds how the updates of each run have spread, if the object defines that.
    pub(crate) fn with_visibility(self, runs: Option<Vec<Visibility>>) -> Self {
        Self { visibility: runs.unwrap_or_default().into(), ..self }
    }

    /// Whether a selected update was not visible at once.
    pub(super) fn has_late_updates(&self) -> bool {
        let total = self.total();
        let longest = if self.counts_ends { total.lag } else { total.visible_slowest };
        longest.is_some_and(|it| it > 0.0)
    }

    /// Fills in the fields on visibility. `index` gives the interval of a time.
    pub(super) fn add_visibility(&self, intervals: &mut [Summary], index: &dyn Fn(f64) -> usize) {
        let mut delays = vec![vec![]; intervals.len()];
        for (run, found) in self.spreads() {
            let interval = |operation| self.selected_time(run, operation).map(index);
            // An update's delay is known only later, and no interval of a live view may depend on the future.
            for update in found.updates.iter().filter(|_| !self.counts_ends) {
                interval(update.operation).inspect(|at| delays[*at].push(update.delay));
            }
            for (at, lag) in found.lags.iter().filter_map(|it| Some((interval(it.0)?, it.1))) {
                intervals[at].lag = Some(intervals[at].lag.map_or(lag, |it| it.max(lag)));
            }
        }

        for (summary, mut delays) in intervals.iter_mut().zip(delays) {
            sort_numbers(&mut delays);
            summary.visible_median = delays.get(delays.len() / 2).copied();
            summary.visible_slowest = delays.last().copied();
            summary.never_visible = delays.iter().filter(|it| it.is_infinite()).count();
        }
    }

    fn spreads(&self) -> impl Iterator<Item = (&Traffic, &Visibility)> {
        self.runs.iter().zip(self.visibility.iter())
    }

    /// The time for which the request of an answered attempt counts, if the request is selected.
    fn selected_time(&self, run: &Traffic, attempt: usize) -> Option<f64> {
        let attempt = run.attempts.get(attempt)?;
        let is_selected = self.is_selected_call(run, attempt) && self.is_selected_request(attempt);
        is_selected.then(|| self.time_of(attempt))
    }
}
