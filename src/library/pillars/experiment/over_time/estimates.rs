//! Estimates for the selected requests, with confidence intervals over the runs.

use super::OverTime;
use crate::tools::cluster::overloaded_disk;
use pillars_core::checks::fraction;
use pillars_core::doubt::{Cause, Doubt};
use pillars_core::number::label;
use pillars_core::sim::Estimate;
use pillars_core::sim::pooled::{Observations as _, Weighted};
use pillars_core::sim::steady::{drift, heavy_tail};
use pillars_core::traffic::{self, Attempt, Fate, Requests};

impl OverTime {
    /// The share of the requests that are "fresh", "stale", "answered" (which is either), "refused" or
    /// "unanswered", from 0 to 1. It includes the requests that clients did not send while they waited for a timeout.
    ///
    /// # Panics
    /// If there is no such outcome, no request, or only one run. [`OverTime::total`] counts a single run.
    #[track_caller]
    pub fn share(&self, outcome: &str) -> Estimate {
        const PLACE: &str = "OverTime::share";
        self.check_runs(PLACE);
        let (indexes, names): (Vec<_>, Vec<_>) = self.outcome_names().into_iter().unzip();
        let wanted = match names.iter().position(|name| *name == outcome) {
            Some(at) => vec![indexes[at]],
            None if outcome == "answered" => vec![Fate::Fresh as usize, Fate::Stale as usize],
            None => panic!("{PLACE}: there is no outcome {outcome:?}; choose one of {names:?}"),
        };
        let is_wanted =
            |it: &Attempt| it.fate.is_some_and(|fate| wanted.contains(&(fate as usize)));
        traffic::share(&self.checked_demand(PLACE), &is_wanted)
    }

    /// The `p`-quantile of the latency, in milliseconds: use 0.99 for the 99th percentile. It is infinite if more
    /// than 1 % of the requests got no response. All runs are pooled.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1, or if there is no request or only one run.
    #[track_caller]
    pub fn latency_quantile(&self, p: f64) -> Estimate {
        const PLACE: &str = "latency_quantile";
        fraction(PLACE, p);
        self.check_runs(PLACE);
        let demand = self.checked_demand(PLACE);
        let latency = traffic::latency_quantile(&demand, p);
        if latency.mean.is_finite() {
            self.check_latencies(&demand, &latency, p);
        }
        latency
    }

    /// The mean latency of the answered requests, in milliseconds. If some requests got no response, it has a warning,
    /// unless you select the others with [`OverTime::answered`].
    ///
    /// # Panics
    /// If there is no response, or only one run.
    #[track_caller]
    pub fn mean_latency(&self) -> Estimate {
        self.check_runs("OverTime::mean_latency");
        let runs = self.latencies_of_responses("OverTime::mean_latency", 0.0);
        let parts: Vec<(f64, f64)> =
            runs.iter().map(|run| (run.iter().sum(), run.len() as f64)).collect();
        let answers = parts.iter().map(|(_, count)| count).sum();
        self.runs[0]
            .services
            .iter()
            .find_map(|times| heavy_tail(times, 2, answers))
            .inspect(Doubt::raise);
        Estimate::of_ratio(&parts)
    }

    /// The doubts that concern every measure of the selection.
    pub(super) fn shared_doubts(&self) -> Vec<Doubt> {
        let disks: Vec<_> = self.runs.iter().map(|run| &run.disks[..]).collect();
        let overload =
            self.serial_sync_time.and_then(|sync| overloaded_disk(&disks, sync, &self.during));
        overload.into_iter().chain(self.disagreement()).collect()
    }

    /// The doubt that some runs answer most requests in the last quarter of the period, and others few.
    pub(super) fn disagreement(&self) -> Option<Doubt> {
        const ENOUGH: usize = 100;
        let all = Self { is_answered_only: false, ..self.clone() };
        let from = self.during.end - (self.during.end - self.during.start) / 4.0;
        let answered = |(number, run)| {
            let late = || all.requests(run).filter(|it| self.time_of(it) >= from);
            let (part, count) = (late().filter_map(Attempt::latency).count(), late().count());
            (count >= ENOUGH).then(|| (100 * part / count, number))
        };
        let shares: Vec<(usize, usize)> =
            self.runs.iter().enumerate().filter_map(answered).collect();
        let ((least, worst), (most, best)) = (shares.iter().min()?, shares.iter().max()?);
        let sentence = format!(
            "The runs end differently, with {least} % answered in run {worst} and {most} % in run {best}, so their \
             mean may describe none of them; look at each with `run({worst})`."
        );
        (most - least > 50).then(|| Doubt::new(Cause::RunsDisagree, sentence))
    }

    /// The latencies of each run's responses. They are in doubt if more than the share `negligible` got none.
    #[track_caller]
    pub(super) fn latencies_of_responses(&self, place: &str, negligible: f64) -> Vec<Vec<f64>> {
        self.check_answers(place);
        let total = self.total();
        let failed = (total.refused + total.unanswered) as f64 / total.requests as f64;
        if failed > negligible {
            let sentence = format!(
                "The latency is too low, because it leaves out the {} % of the requests that got no response; use \
                 `latency_quantile`, or select the responses with `answered()` and report the availability too.",
                label(100.0 * failed, 2)
            );
            Doubt::new(Cause::TimedOut, sentence).raise();
        }
        self.check_responses();
        self.responses()
    }

    /// Raises the warnings about the distribution of the responses as a whole.
    pub(super) fn check_responses(&self) {
        const TAIL: f64 = 0.95;
        let answered = self.answered();
        let demand = answered.demand();
        let all = traffic::latencies(&demand.concat());
        let mean = Weighted::pooled(&[&all])(TAIL * all.count());
        let latency = Estimate { mean, half_width: 0.0, n: demand.len() };
        self.check_latencies(&demand, &latency, TAIL);
    }

    /// Raises the warnings about the `p`-quantile of the latency, if it is finite.
    fn check_latencies(&self, demand: &[Requests], latency: &Estimate, p: f64) {
        traffic::held_up(&self.runs, demand, latency, p).inspect(Doubt::raise);
        // For the periods of faults, the selection has already looked for an overloaded disk.
        let judges_disks = self.has_disks() && self.periods.is_none();
        if judges_disks || !self.runs[0].occupancy.is_empty() {
            drift(&self.responses()).inspect(Doubt::raise);
        }
    }

    fn responses(&self) -> Vec<Vec<f64>> {
        self.runs
            .iter()
            .map(|run| self.requests(run).filter_map(Attempt::latency).collect())
            .collect()
    }

    #[track_caller]
    fn checked_demand(&self, place: &str) -> Vec<Requests<'_>> {
        let demand = self.demand();
        assert!(
            demand.iter().any(|run| !run.is_empty()),
            "{place}: no request is selected; choose other nodes or a longer period"
        );
        demand
    }

    #[track_caller]
    pub(super) fn check_answers(&self, place: &str) {
        assert!(
            self.runs.iter().flat_map(|run| self.requests(run)).any(|it| it.latency().is_some()),
            "{place}: none of these requests was answered; raise the `timeout`, or choose other nodes or another period"
        );
    }

    #[track_caller]
    pub(super) fn check_runs(&self, place: &str) {
        self.shared_doubts().iter().for_each(Doubt::raise);
        assert!(
            self.runs.len() >= 2,
            "{place}: an interval needs at least 2 runs; simulate several, or read this one with `total`"
        );
    }
}
