//! A stage: its trials, its model check, and the verdict on them.

use super::budget::Figure;
use super::calls::Calls;
use super::examined::Walking;
use super::faults::{CLIENTS, CROWD, Layout};
use super::run::{Examination, Failure, Run};
use super::trials::{Object, calm, everything};
use crate::check::Bounds;
use crate::cluster::{Timers, caught};
use crate::system::System;
use pillars_core::sim::Rng;
use pillars_core::sim::replicate::in_parallel;

/// The runs of a trial that are tested for shared state before any run in parallel, where that state would race.
const ALONE: usize = 3;

/// A trial ends with the first batch of so many runs in which one fails.
const BATCH: usize = 16;

/// The clients that make calls in a model check, and the number of states after which it stops.
const SEARCHING: usize = 2;
const STATES: usize = 30_000;

/// Makes the system with so many clients, and so many servers in each group.
pub(super) type Build<'a, O> = &'a (dyn Fn(usize, usize) -> (System<O>, Layout) + Sync);

/// The name of a stage, and what passing it is worth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Heading {
    /// The name, such as "Lost messages".
    pub name: &'static str,
    /// The points. Those of a lab add up to 100.
    pub points: usize,
    /// What a solution needs for this stage, beyond the earlier ones.
    pub next_step: &'static str,
}

/// So many runs of one kind, with so many servers in each group.
pub(super) struct Trial<O: Object> {
    pub runs: usize,
    pub servers: usize,
    pub draw: fn(&Layout, &mut Rng) -> Run<O>,
}

/// Walks of so many steps in all, with so many servers in each group.
#[derive(Clone, Copy)]
pub(super) struct Walks {
    pub steps: usize,
    pub servers: usize,
    pub clients: usize,
    pub crashes: bool,
}

pub(super) struct Stage<O: Object> {
    pub heading: Heading,
    pub trials: Vec<Trial<O>>,
    pub walks: Vec<Walks>,
    /// The number of servers in each group and the bounds of a model check, if there is one.
    pub search: Option<(usize, Bounds)>,
}

/// The verdict on a stage.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Judged {
    /// The number of runs that were made.
    pub runs: usize,
    /// What the model check has covered, or why there was none. It is empty if the stage has none.
    pub searched: String,
    /// The highest value of each cost that the stage limits.
    pub figures: Vec<Figure>,
    /// The violated guarantee, if the stage has failed.
    pub failure: Option<Failure>,
    /// The number of servers in each group of the last run or search.
    pub servers: usize,
}

impl<O: Object> Stage<O> {
    pub fn judge(&self, build: Build<O>, how: Examination) -> Judged {
        let mut judged = Judged::default();
        for (number, trial) in self.trials.iter().enumerate() {
            let stream = format!("{} {number}", self.heading.name);
            judged.servers = trial.servers;
            judged.failure = trial.failure(build, &stream, how, &mut judged);
            if judged.failure.is_some() {
                return judged;
            }
        }
        if let Some((servers, bounds)) = self.search {
            judged.servers = servers;
            (judged.searched, judged.failure) = searched(build(CLIENTS, servers).0, bounds, how);
        }
        for (number, walks) in (0..).zip(&self.walks) {
            if judged.failure.is_none() {
                walks.judge(
                    build,
                    &mut Rng::new(how.seed, number, self.heading.name),
                    how,
                    &mut judged,
                );
            }
        }
        judged
    }
}

impl Walks {
    /// Makes the walks, and adds them to `judged`.
    fn judge<O: Object>(
        self,
        build: Build<O>,
        random: &mut Rng,
        how: Examination,
        judged: &mut Judged,
    ) {
        let (system, layout) = build(self.clients, self.servers);
        // A solution may rely on the usual number of clients.
        let trial = calm::<O>(&layout, random);
        let trial = Run { scenario: trial.scenario.clients(self.clients).think(400.0), ..trial };
        if self.clients == CROWD && trial.seen(&system, &layout).flaw.is_some() {
            judged.searched += &format!(
                ". The runs with {CROWD} clients are left out, because the solution serves only {CLIENTS}"
            );
            return;
        }
        // Few keys let a call show what has become of earlier ones, but many calls that overlap on one are hard to check.
        let keys = (0..(self.clients / CLIENTS) as u64).map(|it| 2 * it).collect();
        let (seed, crashes, progress) = (random.bits(), self.crashes, how.progress);
        let walking = Walking { seed, crashes, shortens: how.shows_run, progress };
        let (count, found) = system.walk(&O::Call::on(keys), self.steps, walking);
        (judged.servers, judged.runs) = (self.servers, judged.runs + count);
        judged.failure = found.and_then(|run| Failure::shown(run, how));
    }
}

impl<O: Object> Trial<O> {
    /// Makes the runs, adds them to `judged`, and describes the shortest among the first that fail.
    fn failure(
        &self,
        build: Build<O>,
        stream: &str,
        how: Examination,
        judged: &mut Judged,
    ) -> Option<Failure> {
        let (system, layout) = build(CLIENTS, self.servers);
        let drawn = |at: usize| (self.draw)(&layout, &mut Rng::new(how.seed, at as u64, stream));
        let probe = |pace, at| {
            everything::<O>(&layout, &mut Rng::new(0, at, "probe")).timers(&system, pace)
        };
        let timers = if drawn(0).is_paced { Timers::measure(&probe) } else { Timers::default() };
        let run = |at: usize| drawn(at).paced(&timers, &mut Rng::new(how.seed, at as u64, "pace"));
        let dependence = |at: usize| {
            (how.progress)();
            run(at).dependence(&system)
        };
        if let Some(failure) = (0..ALONE.min(self.runs)).find_map(dependence) {
            return Some(failure);
        }
        for first in (0..self.runs).step_by(BATCH) {
            let batch = in_parallel(BATCH.min(self.runs - first), |nth| {
                let at = first + nth;
                (how.progress)();
                (at, run(at).seen(&system, &layout))
            });
            judged.runs += batch.len();
            batch.iter().flat_map(|(_, seen)| &seen.figures).for_each(|it| judged.note(it));
            let failed = batch.iter().filter(|(_, seen)| seen.flaw.is_some());
            if let Some((at, seen)) = failed.min_by_key(|(_, seen)| (seen.flaw, seen.steps)) {
                return dependence(*at).or_else(|| Some(run(*at).failure(&system, seen, how)));
            }
        }
        None
    }
}

impl Judged {
    fn note(&mut self, figure: &Figure) {
        match self.figures.iter_mut().find(|it| it.name == figure.name) {
            Some(known) => known.used = known.used.max(figure.used),
            None => self.figures.push(figure.clone()),
        }
    }
}

/// What a short model check has covered, and the promise that it has found broken.
fn searched<O: Object>(
    system: System<O>,
    bounds: Bounds,
    how: Examination,
) -> (String, Option<Failure>) {
    // The number of a request tells its client.
    let menu = |number: usize| match number % CLIENTS < SEARCHING {
        true => O::Call::menu(number),
        false => vec![],
    };
    let search = system.calls(menu).search().safety_only().limit(STATES).memory_limit(100);
    let search = search.requests(bounds.requests).crashes(bounds.crashes).timeouts(bounds.timeouts);
    // A solution may read clocks, which the model checker lacks.
    let checked = match caught(|| search.run()) {
        Ok(checked) => checked,
        Err((_, why)) => return (why, None),
    };
    let cut = checked.searches().iter().find(|it| !it.is_complete());
    let length = cut.map_or(String::new(), |it| format!(" of up to {} steps", it.depth));
    (
        format!("The model checker has also tried the interleavings{length} with at most {bounds}"),
        checked.counterexample().and_then(|run| Failure::shown(run, how)),
    )
}
