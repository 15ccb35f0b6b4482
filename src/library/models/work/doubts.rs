//! Why the runs of a queue or of a load balancer may not stand for its steady state.

use super::arrivals::Arrivals;
use super::discipline::Discipline;
use super::queue::Queue;
use super::run::{Run, full_if_near};
use pillars_core::doubt::{Cause, Doubt, unused};
use pillars_core::number::{grouped, short};
use pillars_core::sim::steady::{Trend, heavy_tail, overload};
use pillars_core::sim::{Distribution, Estimate, Trials};

/// What is known of a system before it runs.
pub(super) struct Known<'a> {
    pub arrivals: &'a Arrivals,
    pub trials: Trials,
    /// The work that arrives, relative to what the servers can do, if all of it must be done.
    pub load: Option<f64>,
    /// The times for which servers are held, and the moment of them on which the means rest.
    pub times: Vec<&'a Distribution>,
    pub moment: u32,
    pub may_lose: bool,
    pub may_abandon: bool,
    pub may_wait: bool,
}

impl Queue {
    pub(super) fn known(&self, trials: Trials) -> Known<'_> {
        if self.retries.is_some() && !self.may_turn_away() {
            unused(
                "`retries` has no effect, because no customer is turned away; set a `capacity` or a `patience`.",
            );
        }

        if matches!(self.discipline, Discipline::Priority | Discipline::PriorityPreemptive)
            && self.classes.is_empty()
        {
            unused(
                "Priorities have no effect, because all customers are of one class; divide them with `classes`.",
            );
        }

        let up = self
            .breakdowns
            .as_ref()
            .map_or(1.0, |(works, repair)| 1.0 / (1.0 + repair.mean() / works.mean()));
        let may_wait =
            self.servers < self.capacity.unwrap_or(usize::MAX) || self.breakdowns.is_some();
        let is_unlimited = may_wait && !self.may_turn_away();
        let shares_servers = matches!(
            self.discipline,
            Discipline::Ps | Discipline::LifoPreemptive | Discipline::Srpt
        );
        let services =
            self.shares().into_iter().filter(|(share, _)| *share > 0.0).map(|(_, service)| service);
        Known {
            arrivals: &self.arrivals,
            trials,
            load: is_unlimited.then(|| self.offered_load() / (self.servers as f64 * up)),
            times: services.chain(self.breakdowns.iter().map(|(_, repair)| repair)).collect(),
            moment: if is_unlimited && !shares_servers { 2 } else { 1 },
            may_lose: self.capacity.is_some() || self.balking.is_some(),
            may_abandon: self.patience.is_some(),
            may_wait,
        }
    }
}

impl Known<'_> {
    /// The warning about these runs. Of several causes it names the one that explains the others.
    pub fn doubt(&self, runs: &[Run]) -> Option<Doubt> {
        let served: f64 = runs.iter().map(Run::served).sum();
        if served == 0.0 {
            let sentence = "No customer was served, so the waits mean nothing; let fewer of them balk or give up.";
            return Some(Doubt::new(Cause::NothingAnswered, sentence));
        }
        let heavy_tail =
            || self.times.iter().find_map(|times| heavy_tail(times, self.moment, served));
        // The results of a trace are those of its own period.
        if self.arrivals.count().is_some() {
            return heavy_tail();
        }

        // With constant times, even a load of 1 makes nobody wait.
        let has_waits = runs.iter().any(|run| run.wait_sum > 0.0);
        let overload =
            self.load.map(full_if_near).filter(|load| has_waits || *load > 1.0).and_then(overload);
        let mut trend = Trend::of(runs.iter().map(|run| &run.totals));
        trend.shows_start |= trend.starts_low && self.trials.warmup < self.trials.customers / 1_000;
        overload.or_else(heavy_tail).or_else(|| match self.arrivals.cycle() {
            Some(cycle) => in_cycles(runs, cycle, trend),
            None => trend.doubt(),
        })
    }
}

/// The doubt about runs whose arrivals repeat their schedule after `cycle` customers.
fn in_cycles(runs: &[Run], cycle: f64, trend: Trend) -> Option<Doubt> {
    let cycles = runs[0].customers() / cycle;
    let surplus = (cycles - cycles.round().max(1.0)).abs() / cycles;
    let wait = Estimate::of(&runs.iter().map(|run| run.wait_sum).collect::<Vec<_>>());
    // The surplus shifts a mean by about its own share, which matters unless the interval is much wider.
    if surplus > (wait.half_width / wait.mean / 4.0).min(0.02) {
        let sentence = format!(
            "Each run covers {} cycles of the schedule, so some of its periods count more than others; give each \
             run a multiple of {} customers.",
            short(cycles, 3),
            grouped(cycle.round() as usize)
        );
        return Some(Doubt::new(Cause::PartOfCycle, sentence));
    }
    // Batches differ by the time of day, unless each has many cycles.
    Trend { shows_start: false, ..trend }.doubt().filter(|_| cycles >= 50.0)
}
