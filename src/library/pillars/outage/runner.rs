//! Carries out the runs of a search, each with one fault or none.

use super::baseline::{Norm, sickness, starts_down};
use super::faults::Fault;
use super::finding::Finding;
use super::scales::{Scales, least_watch, two_digits};
use super::subject::Subject;
use super::timers::UsualTimers;
use super::trend::Ending;
use super::windows::{Count, Window, windows};
use super::words::{stopped, time};
use crate::text::counted;
use crate::tools::actor::{Probe, Stop, TimerUses};
use crate::tools::cluster::Scenario;
use pillars_core::progress::Task;
use pillars_core::sim::Rng;
use pillars_core::sim::replicate::in_parallel;

/// The number of runs that make up the baseline, a confirmation, or one step towards the threshold.
pub const RUNS: usize = 8;

/// The fewest requests by which a quarter of a watch can be judged.
const LEAST_REQUESTS: usize = 10;

/// How often a watch is put off until a pending timer has fired.
const WAITS: usize = 3;

/// The seed of the run with this number. Each run is run 0 of a seed of its own, because a live view shows run 0.
pub fn seed_of(seed: u64, run: usize) -> u64 {
    Rng::new(seed, run as u64, "outage").bits() >> 32
}

pub struct Runner<'a> {
    pub subject: &'a dyn Subject,
    pub scenario: &'a Scenario,
    pub scales: Scales,
    pub seed: u64,
    pub task: &'a Task,
}

/// What the runs without a fault have shown.
pub struct Baseline {
    /// What is normal in a quarter of a glance, and in a quarter of a whole watch.
    short: Norm,
    long: Norm,
    timers: UsualTimers,
    /// The share of the requests that fail, the share of the responses that are stale, and the answered requests
    /// per millisecond.
    pub failing: f64,
    pub staleness: f64,
    pub throughput: f64,
}

impl Baseline {
    /// Whether a run is down in the second half of a whole watch.
    pub fn is_down(&self, quarters: &[Window]) -> bool {
        quarters[2..]
            .iter()
            .all(|it| self.long.fails(it) || self.long.is_slow(it) || self.long.is_stale(it))
    }
}

impl Runner<'_> {
    /// The scenario with the fault, which goes on for the time `after` once the fault is over.
    pub fn disturbed(&self, fault: &Fault, after: f64) -> Scenario {
        let start = self.scales.start;
        fault.added_to(self.scenario.clone(), start).until(start + fault.duration + after)
    }

    pub fn probe(&self, scenario: Scenario, seed: u64) -> Probe {
        let probe = self.subject.probe(&scenario.seed(seed), self.scales.steps);
        // The number of runs is only an estimate, so the bar waits at its end.
        if Some(self.task.done() + 1) < self.task.total() {
            self.task.step();
        }
        probe
    }

    /// Runs the scenario without a fault, and returns its windows: as long as a quarter of a glance, and of a watch.
    /// Of the run itself, only the timers are kept.
    pub fn undisturbed(&self, seed: u64) -> Result<(Vec<Window>, Vec<Window>, TimerUses), Stop> {
        let Scales { start, glance, watch, patience, .. } = self.scales;
        let probe = self.probe(self.scenario.clone().until(start + watch + patience), seed);
        if let Some(stop) = probe.stop {
            return Err(stop);
        }
        let divided = |count| windows(&probe, start..start + watch, count, patience);
        Ok((divided((4.0 * watch / glance).round() as usize), divided(4), probe.timers.clone()))
    }

    /// Learns what is normal. The error is the end of the search.
    pub fn baseline(&self) -> Result<Baseline, Finding> {
        let runs = in_parallel(RUNS, |run| self.undisturbed(seed_of(self.seed, run)));
        let runs: Result<Vec<_>, Stop> = runs.into_iter().collect();
        let (short, long, timers): (Vec<_>, Vec<_>, Vec<_>) =
            runs.map_err(|it| fails_at_once(&it))?.into_iter().collect();

        // Failures are checked first, because clients that wait for a dead system send few requests.
        let watch = self.scales.watch;
        let all = Count::total(long.iter().flatten());
        let sickness = sickness(&long, watch).filter(|_| all.requests >= 4 * RUNS * LEAST_REQUESTS);
        if let Some(sentence) = sickness {
            return Err(Finding::Unhealthy { sentence, starts_down: starts_down(&short) });
        }
        let fewest = long.iter().flatten().map(|it| it.all.requests).min().unwrap_or(0);
        if fewest < LEAST_REQUESTS {
            return Err(Finding::Undecided(format!(
                "There are too few requests to judge a recovery: a period of {} has {}, and needs {LEAST_REQUESTS}; \
                 raise the rate or `watch`.",
                time(watch / 4.0),
                counted(fewest, "request")
            )));
        }

        let serving = self.subject.roles()[0].1.len();
        let norm =
            |runs: &[Vec<Window>]| Norm::of(&runs.iter().flatten().collect::<Vec<_>>(), serving);
        let throughput = all.answered() as f64 / (RUNS as f64 * watch);
        Ok(Baseline {
            short: norm(&short),
            long: norm(&long),
            timers: UsualTimers::of(&timers, self.scales),
            failing: all.failing(),
            staleness: all.staleness(),
            throughput,
        })
    }

    /// Watches the run with this seed for the time `watch` after its fault. If the run reaches a limit of the simulator, as it does when
    /// clients retry without end, it is repeated with a shorter watch. If it ends with an unusual timer pending, it is
    /// repeated with a watch that begins when that timer is due.
    pub fn ending(
        &self,
        baseline: &Baseline,
        fault: &Fault,
        seed: u64,
        mut watch: f64,
    ) -> Result<Ending, Stop> {
        let Scales { start, patience, .. } = self.scales;
        let (healed, mut awaited, mut waits) = (start + fault.duration, None::<(String, f64)>, 0);
        let (probe, begin) = loop {
            // The clients go on after the watch, so that its last requests meet the same load as the others.
            let delay = awaited.as_ref().map_or(0.0, |(_, due)| *due);
            let probe = self.probe(self.disturbed(fault, delay + watch + patience), seed);
            let begin = healed + delay;
            if let Some(stop) = probe.stop {
                let shorter = 0.9 * watch.min(probe.reached - begin - patience);
                if stop.property.is_some() || shorter < least_watch(fault.duration, patience) {
                    return Err(beyond_reach(stop, awaited));
                }
                watch = two_digits(shorter);
                continue;
            }

            // A timer that is due soon belongs to a request, and such timers come and go.
            let pending = baseline.timers.pending(&probe.timers, healed, begin + watch + patience);
            match pending.filter(|(_, due)| *due > probe.reached + patience && waits < WAITS) {
                Some((name, due)) => (awaited, waits) = (Some((name, due - healed)), waits + 1),
                None => break (probe, begin),
            }
        };

        let quarters = windows(&probe, begin..begin + watch, 4, patience);
        let norm = if watch < self.scales.watch { &baseline.short } else { &baseline.long };
        let stopped = baseline.timers.stopped(&probe.timers, begin + watch);
        let mut ending = Ending { awaited, stopped, ..Ending::of(&quarters, norm, seed, watch) };
        // A glance that has seen hardly any requests has not seen a recovery.
        if watch < self.scales.watch && ending.last.all.requests < LEAST_REQUESTS {
            ending.abnormal = ending.abnormal.max(1);
        }
        Ok(ending)
    }
}

/// The reason why a run has stopped, which names the timer for which it was to wait.
fn beyond_reach(mut stop: Stop, awaited: Option<(String, f64)>) -> Stop {
    if let Some((name, due)) = awaited.filter(|_| stop.property.is_none()) {
        stop.what =
            format!("the timer “{name}” is still pending, and is due only {} later", time(due));
    }
    stop
}

/// The end of a search in which even a run without a fault has stopped early.
pub fn fails_at_once(stop: &Stop) -> Finding {
    Finding::Undecided(format!("Even without a fault, {}.", stopped(stop)))
}
