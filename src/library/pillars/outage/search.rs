//! The course of a search: the baseline, a glance at each fault, the confirmation of a suspect, and its threshold.

use super::baseline::tips_over;
use super::faults::{Fault, candidates};
use super::finding::{Confirmed, Finding, Outage, Slowness, Tried, remains};
use super::investigation::diagnose;
use super::runner::{Baseline, RUNS, Runner, fails_at_once, seed_of};
use super::scales::{Limits, Scales, two_digits};
use super::subject::Subject;
use super::trend::{Ending, Trend, keeps_growing};
use super::words::{stopped, time};
use crate::tools::actor::{Probe, Stop};
use crate::tools::cluster::{Conditions, Scenario};
use pillars_core::progress::Task;
use pillars_core::sim::replicate::in_parallel;
use std::ops::Range;

/// The number of seeds with which the longest faults are tried. The shorter ones get the first of these seeds.
const SEEDS: usize = 3;

/// The numbers of the runs for each purpose, so that a confirmation has seeds that chose neither fault nor duration.
const CONFIRMING: Range<usize> = RUNS..2 * RUNS;
const CONFIRMING_RARE: Range<usize> = RUNS..5 * RUNS;
const SHORTENING: Range<usize> = 5 * RUNS..6 * RUNS;

/// The number of suspects that are watched together. It is fixed, so that no result depends on the number of cores.
const BATCH: usize = 4;

/// The threshold is known once its bounds differ by this factor. The fault of the result is longer by the second factor,
/// so that it strikes reliably.
const PRECISION: f64 = 1.1;
const RESERVE: f64 = 1.5;

/// The runs that the progress bar sets aside for confirmations, the threshold and the tests of causes.
const FURTHER_RUNS: usize = 14 * RUNS;

/// The size of the first run without a fault.
const PILOT_REQUESTS: f64 = 2_000.0;
const PILOT_STEPS: u64 = 3_000_000;

/// Carries out a search. If the system has needed a warm-up that the scenario lacks, a sentence says so.
pub fn search(
    subject: &dyn Subject,
    scenario: &Scenario,
    limits: Limits,
    families: &[&str],
    seed: u64,
) -> (Finding, Option<String>) {
    let conditions = scenario.conditions();
    let pilot = match pilot(subject, scenario, &conditions, seed) {
        Ok(pilot) => pilot,
        Err(finding) => return (finding, None),
    };
    let faults = candidates(subject, &conditions, families, &pilot.steps);

    let serving = subject.roles()[0].1.len();
    let scales_of = |it: &Scenario| Scales::of(&it.conditions(), limits, &pilot, serving);
    let searched = |scenario: &Scenario| {
        let scales = scales_of(scenario).map_err(Finding::Undecided)?;
        if faults.is_empty() {
            let sentence = "There is no fault to try, because the system or the scenario rules out all that were \
                            chosen; allow more kinds.";
            return Err(Finding::Undecided(sentence.to_owned()));
        }

        let runs = RUNS + faults.len() * (scales.durations().len() - 1 + SEEDS) + FURTHER_RUNS;
        let task = Task::begin("runs", Some(runs as u64));
        let runner = Runner { subject, scenario, scales, seed, task: &task };
        let baseline = runner.baseline()?;
        let search = Search { runner, baseline, slowest: None, doubt: None, watch: scales.watch };
        Ok(search.run(faults.clone()))
    };

    // Clients that do not think cannot send any more slowly.
    let may_warm_up = conditions.warm_up == 0.0 && conditions.rate.is_finite();
    match (searched(scenario), scales_of(scenario)) {
        (Err(cold @ Finding::Unhealthy { starts_down: true, .. }), Ok(scales)) if may_warm_up => {
            let length = time(scales.glance);
            match searched(&scenario.clone().warm_up(scales.glance)) {
                Ok(finding) => (
                    finding,
                    Some(format!(
                        "The system does not survive a cold start at its full load, so each run begins with a warm-up of {length}."
                    )),
                ),
                Err(_) => (
                    cold,
                    Some(format!(
                        "It is down from the start, and a warm-up of {length} does not help. If it has a cache that needs \
                     longer to fill, give the scenario a longer `warm_up`."
                    )),
                ),
            }
        }
        (Ok(finding) | Err(finding), _) => (finding, None),
    }
}

/// A short run without a fault, which shows the rate of closed clients, the timers, the costs and the busiest nodes.
fn pilot(
    subject: &dyn Subject,
    scenario: &Scenario,
    conditions: &Conditions,
    seed: u64,
) -> Result<Probe, Finding> {
    let scenario = scenario.clone().warm_up(0.0).seed(seed_of(seed, 0));
    let run = |until: f64| subject.probe(&scenario.clone().until(until), PILOT_STEPS);

    // Clients that do not think have no known rate, so the first run lasts for only one timeout.
    let first = run(conditions.timeout.min((PILOT_REQUESTS / conditions.rate).max(1.0)));
    if let Some(stop) = &first.stop {
        return Err(fails_at_once(stop));
    }
    let rate = match conditions.rate {
        rate if rate.is_finite() && conditions.arrivals.is_some() => rate,
        _ => first.traffic.attempts.len().max(1) as f64 / first.traffic.until,
    };

    // The second run should outlast the first election.
    let wanted = (20.0 * conditions.timeout).max(10.0 * first.longest_timer);
    let second = run(wanted.min(PILOT_REQUESTS / rate));
    second.stop.as_ref().map(fails_at_once).map_or(Ok(second), Err)
}

struct Search<'a> {
    runner: Runner<'a>,
    baseline: Baseline,
    slowest: Option<(Slowness, Fault)>,
    /// The first reason why the search cannot pass the system, as a sentence.
    doubt: Option<String>,
    /// The shortest time for which a suspect was watched. The simulator's limits may not allow the whole watch.
    watch: f64,
}

/// A run that had not recovered at a glance.
struct Suspect {
    fault: Fault,
    run: usize,
    glance: Ending,
}

impl Search<'_> {
    fn run(mut self, faults: Vec<Fault>) -> Finding {
        let Scales { longest_fault, watch, .. } = self.runner.scales;
        let durations = self.runner.scales.durations();
        for duration in durations {
            let seeds = if duration == longest_fault { SEEDS } else { 1 };
            for batch in self.suspects(&faults, duration, seeds).chunks(BATCH) {
                let endings = in_parallel(batch.len(), |at| {
                    self.ending(&batch[at].fault, batch[at].run, watch)
                });
                for (suspect, ending) in batch.iter().zip(endings) {
                    if let Some(confirmed) = self.examine(suspect, ending) {
                        return self.conclude(confirmed);
                    }
                }
            }
        }

        let Self { slowest, watch, doubt, runner, .. } = self;
        let glance = runner.scales.glance.min(watch);
        doubt.map_or(
            Finding::Recovers(Box::new(Tried { faults, durations, glance, watch, slowest })),
            Finding::Undecided,
        )
    }

    /// Tries each fault for this duration. Of the runs that have not recovered, it returns the worst for each fault.
    fn suspects(&mut self, faults: &[Fault], duration: f64, seeds: usize) -> Vec<Suspect> {
        let faults: Vec<Fault> = faults.iter().map(|it| it.lasting(duration)).collect();
        let glances = in_parallel(faults.len() * seeds, |at| {
            self.ending(&faults[at / seeds], at % seeds, self.runner.scales.glance)
        });

        let mut suspects = vec![];
        for (fault, glances) in faults.iter().zip(glances.chunks(seeds)) {
            let mut abnormal = vec![];
            for (run, glance) in glances.iter().cloned().enumerate() {
                match glance {
                    Ok(glance) if glance.abnormal == 0 && glance.stopped.is_none() => {
                        self.note_timer(&glance, fault);
                    }
                    Ok(glance) => abnormal.push(Suspect { fault: fault.clone(), run, glance }),
                    Err(stop) => self.note_stop(fault, &stop),
                }
            }
            let least_drained =
                |a: &Suspect, b: &Suspect| a.glance.shrinkage.total_cmp(&b.glance.shrinkage);
            abnormal.sort_by(|a, b| {
                let rank = |it: &Suspect| (it.glance.is_down(), it.glance.is_worse());
                rank(b).cmp(&rank(a)).then(least_drained(a, b))
            });
            suspects.extend(abnormal.into_iter().next());
        }
        suspects
    }

    /// Judges a suspect by the ending of its whole watch, and asks fresh seeds if it is still stuck or its backlog grows.
    fn examine(&mut self, suspect: &Suspect, ending: Result<Ending, Stop>) -> Option<Confirmed> {
        let Suspect { fault, glance, .. } = suspect;
        let ending = ending.inspect_err(|stop| self.note_stop(fault, stop)).ok()?;
        self.watch = self.watch.min(ending.watch);
        if ending.is_stuck() || ending.is_growing {
            return self.confirm(fault, &ending);
        }

        // One abnormal quarter may be chance, and is not worth a remark.
        if ending.abnormal > 1 && ending.is_clearly_draining() {
            self.note_slowness(Slowness::draining(ending.shrinkage, ending.watch), fault);
        } else if ending.is_worse() {
            self.note_remains(fault);
        } else if glance.abnormal > 1 {
            self.note_slowness(Slowness::Late(two_digits(0.75 * glance.watch)), fault);
        }
        self.note_timer(&ending, fault);
        None
    }

    /// Withholds the tick if runs with fresh seeds are not as good as before either.
    fn note_remains(&mut self, fault: &Fault) {
        if self.doubt.is_some() {
            return;
        }
        let mut worse = self.endings(fault, CONFIRMING, self.watch);
        worse.retain(|it| it.is_worse() && !it.is_clearly_draining());
        if worse.len() >= 2 {
            self.note_doubt(
                fault,
                &remains(&worse, self.baseline.throughput, self.baseline.staleness),
            );
        }
    }

    /// Notes that a run has been judged only after a timer.
    fn note_timer(&mut self, ending: &Ending, fault: &Fault) {
        if let Some((name, due)) = ending.awaited.clone() {
            self.note_slowness(Slowness::Timer(two_digits(due), name), fault);
        }
    }

    /// Repeats a fault with fresh seeds, and returns the runs if they show a lasting outage.
    fn confirm(&mut self, fault: &Fault, suspect: &Ending) -> Option<Confirmed> {
        // A backlog may grow by chance: in a short excursion, or around a level that is steady in fresh runs.
        let is_harmless = |it: &Confirmed| {
            !suspect.is_down() && it.down.len() < 2 && (suspect.abnormal < 3 || it.backed_up >= 2)
        };

        let mut repeated = self.repeat(fault, CONFIRMING);
        // A fault may need luck, for example to strike the leader. More runs cost much, so only one fault gets them.
        if repeated.down.len() < 2 && !is_harmless(&repeated) && self.doubt.is_none() {
            repeated = self.repeat(fault, CONFIRMING_RARE);
        }

        let (down, runs) = (repeated.down.len(), repeated.runs);
        match repeated.trend {
            Trend::Steady | Trend::Growing => return Some(repeated),
            Trend::Draining => {
                let shrinkage = repeated.down.iter().map(|it| it.shrinkage).sum::<f64>() / down as f64;
                self.note_slowness(Slowness::draining(shrinkage, repeated.watch()), fault);
            }
            Trend::Unclear if is_harmless(&repeated) => self.note_remains(fault),
            Trend::Unclear if down < 2 => self.note_doubt(
                fault,
                &format!(
                    "one run stays down, but only {down} of {runs} runs with fresh seeds do; raise `longest_fault`, \
                     or try another seed"
                ),
            ),
            Trend::Unclear => self.note_doubt(
                fault,
                &format!(
                    "the system has not recovered within {}, but it is not clear whether its backlog is shrinking; \
                     raise `watch`",
                    time(repeated.watch())
                ),
            ),
        }
        None
    }

    /// Watches the runs with these numbers to the end. A run that stops early does not count, but leaves a doubt.
    fn repeat(&mut self, fault: &Fault, runs: Range<usize>) -> Confirmed {
        let mut down = self.endings(fault, runs, self.watch);
        let (runs, backed_up) = (down.len(), down.iter().filter(|it| it.has_backlog).count());
        let grows = keeps_growing(&down);
        down.retain(|it| it.is_down() || grows && it.is_growing);

        let trend = match down.len() {
            _ if grows => Trend::Growing,
            0 | 1 => Trend::Unclear,
            _ => Trend::of(&down, fault.duration),
        };
        Confirmed { fault: fault.clone(), down, runs, backed_up, trend }
    }

    fn ending(&self, fault: &Fault, run: usize, watch: f64) -> Result<Ending, Stop> {
        self.runner.ending(&self.baseline, fault, seed_of(self.runner.seed, run), watch)
    }

    fn endings(&mut self, fault: &Fault, runs: Range<usize>, watch: f64) -> Vec<Ending> {
        let endings = in_parallel(runs.len(), |at| self.ending(fault, runs.start + at, watch));
        let judged = |it: Result<_, _>| it.inspect_err(|stop| self.note_stop(fault, stop)).ok();
        endings.into_iter().filter_map(judged).collect()
    }

    /// Shortens a confirmed fault, makes sure that the fault is to blame, and looks for what keeps the outage going.
    fn conclude(mut self, first: Confirmed) -> Finding {
        let shortened = self.threshold(&first.fault).and_then(|(threshold, longest)| {
            let fault = first.fault.lasting(two_digits(RESERVE * threshold).min(longest));
            let again = self.repeat(&fault, CONFIRMING);
            matches!(again.trend, Trend::Steady | Trend::Growing)
                .then_some((again, Some(threshold)))
        });
        let (confirmed, threshold) = shortened.unwrap_or((first, None));
        let Self { runner, baseline, .. } = &self;

        // A system that tips over only now and then may have got through the baseline by luck.
        let down = &confirmed.down;
        let controls = in_parallel(down.len(), |at| runner.undisturbed(down[at].seed));
        let tipped =
            controls.iter().flatten().filter(|(_, long, _)| baseline.is_down(long)).count();
        if tipped > 0 {
            let sentence = tips_over(tipped, RUNS + down.len(), runner.scales.watch);
            return Finding::Unhealthy { sentence, starts_down: false };
        }

        let scenario = runner.disturbed(
            &confirmed.fault,
            runner.scales.glance.min(confirmed.watch()) + confirmed.delay(),
        );
        let diagnosis = diagnose(runner, baseline, &confirmed);
        Finding::Outage(Box::new(Outage {
            confirmed,
            threshold,
            usually_failing: baseline.failing,
            usual_staleness: baseline.staleness,
            usual_throughput: baseline.throughput,
            scenario,
            diagnosis,
        }))
    }

    /// Finds by bisection the duration at which half as many runs get stuck as after a long fault. It also returns the
    /// duration of that long fault. There is no threshold if even a very short fault has this effect.
    fn threshold(&mut self, fault: &Fault) -> Option<(f64, f64)> {
        let Scales { glance, longest_fault, .. } = self.runner.scales;
        let glance = glance.min(self.watch);
        let mut stuck = |duration: f64| {
            let endings = self.endings(&fault.lasting(duration), SHORTENING, glance);
            endings.iter().filter(|it| it.is_stuck() || it.is_growing).count()
        };

        // The fault may have been found below its threshold, by luck.
        let longest = (4.0 * fault.duration).min(longest_fault);
        let half = stuck(longest).div_ceil(2);
        let (mut low, mut high) = (fault.duration / 16.0, longest);
        if half == 0 || stuck(low) >= half {
            return None;
        }
        while high / low > PRECISION {
            let middle = (low * high).sqrt();
            *(if stuck(middle) >= half { &mut high } else { &mut low }) = middle;
        }
        Some((two_digits(high), longest))
    }

    fn note_slowness(&mut self, slowness: Slowness, fault: &Fault) {
        if self.slowest.as_ref().is_none_or(|(known, _)| slowness > *known) {
            self.slowest = Some((slowness, fault.clone()));
        }
    }

    fn note_stop(&mut self, fault: &Fault, stop: &Stop) {
        self.note_doubt(fault, &stopped(stop));
    }

    fn note_doubt(&mut self, fault: &Fault, what: &str) {
        let subject = self.runner.subject;
        self.doubt.get_or_insert_with(|| format!("After {}, {what}.", fault.clause(subject)));
    }
}
