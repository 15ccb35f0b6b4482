//! One run of a lab, and the verdict on it.

use super::budget::{Budget, Figure};
use super::faults::Layout;
use crate::actor::{EVERY_CALL, Service};
use crate::cluster::{FLOODS, Indexes, Load, Outcome, Pace, RETURNS, Scenario, Schedule, Timers};
use crate::fuzz::shortened;
use crate::replay::Replay;
use crate::simulate::Simulation;
use crate::system::System;
use pillars_core::number::grouped;
use pillars_core::sim::Rng;
use pillars_history::consistency::History;

/// The time in which all calls must be answered once the final reads have begun, in milliseconds.
const RECOVERY: f64 = 5_000.0;

/// The most steps of a run, of the replays that shrink it, and of a run that a report shows.
const STEPS: u64 = 400_000;
const EFFORT: usize = 300_000;
const SHOWN: usize = 8_000;

/// The number of steps that may be replayed to shrink a run without time.
const SHRINKING: usize = 3_000_000;

/// The most operations among which a report looks for those that contradict a reply, which takes many checks.
const EXPLAINED: usize = 150;

/// A report follows a call without an answer for so many milliseconds after it should have got one.
const FOLLOWED: f64 = 600.0;

const CHEAP: &str = "the solution keeps to its budget";
const INDEPENDENT: &str = "nodes share nothing but messages";

/// How a stage is judged.
#[derive(Clone, Copy)]
pub struct Examination<'a> {
    /// The seed of the runs.
    pub seed: u64,
    /// Whether a failure comes with a short run that shows it, which takes longer.
    pub shows_run: bool,
    /// It is called whenever a run has ended.
    pub progress: &'a (dyn Fn() + Sync),
}

/// A guarantee that a solution has broken.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The guarantee, such as "every call is answered".
    pub property: &'static str,
    /// How it was broken, in words.
    pub what: String,
    /// A run that shows it, if one was asked for and is short enough.
    pub run: Option<Replay>,
}

impl Failure {
    pub(super) const fn told(property: &'static str, what: String) -> Self {
        Self { property, what, run: None }
    }

    /// The failure of a run, if it breaks a promise. The run is shrunk if it will be shown.
    pub(super) fn shown(run: Replay, how: Examination) -> Option<Self> {
        // A run with a runaway handler is too slow to repeat often.
        let is_slow = matches!(run.broken()?.property, RETURNS | FLOODS);
        let shrinks = how.shows_run && !is_slow && !run.is_endless();
        let run = if shrinks { run.shrunk(SHRINKING, how.progress) } else { run };
        let broken = run.broken()?.clone();
        Some(Self { property: broken.property, what: broken.what, run: Some(run) })
    }
}

pub(super) struct Run<O: Service> {
    pub scenario: Scenario,
    pub load: Load<O::Call>,
    /// The faults, in words that follow "In this run".
    pub story: String,
    /// The clients whose calls need no response.
    pub excused: Vec<usize>,
    pub budget: Option<Budget>,
    /// Whether its faults last in proportion to the solution's timers. The others have times that the handout states.
    pub is_paced: bool,
}

/// What a run has shown.
pub(super) struct Seen {
    pub flaw: Option<Flaw>,
    pub figures: Vec<Figure>,
    /// About how many steps it takes to show the flaw.
    pub steps: u64,
}

/// The kinds of failure, causes before consequences.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Flaw {
    Unsafe,
    Unanswered,
    Costly,
}

impl<O: Service> Run<O> {
    pub fn new(scenario: Scenario, load: Load<O::Call>, story: &str) -> Self {
        let scenario = scenario.patient(RECOVERY).steps(STEPS).audited(Indexes::Exact).caught();
        Self {
            scenario,
            load,
            story: story.to_owned(),
            excused: vec![],
            budget: None,
            is_paced: false,
        }
    }

    /// The same run at the pace of a solution's timers, if it follows them. Calls never get less time than usual.
    pub fn paced(self, timers: &Timers, random: &mut Rng) -> Self {
        if !self.is_paced {
            return self;
        }
        let pace = timers.pace(random);
        let patience = self.scenario.patience();
        let scenario = self.scenario.paced(pace).patient(patience * pace.unit.max(1.0));
        Self { scenario, ..self }
    }

    /// The solution's timers, as this run shows them at a pace.
    pub fn timers(self, system: &System<O>, pace: Pace) -> Timers {
        let scenario = self.scenario.clone().patient(0.0).steps(STEPS / 20).measuring_timers();
        self.simulation(system).run(&scenario.paced(pace), 0).watched.timers
    }

    fn simulation<'a>(&self, system: &'a System<O>) -> Simulation<'a, O> {
        system.under(self.load.clone())
    }

    pub fn seen(&self, system: &System<O>, layout: &Layout) -> Seen {
        let simulation = self.simulation(system);
        let (outcome, figures) = match self.budget {
            None => (simulation.run(&self.scenario, 0), vec![]),
            Some(budget) => {
                let (outcome, usage) = simulation.measured(&self.scenario);
                let figures = budget.figures(layout, &outcome, &usage);
                (outcome, figures)
            }
        };
        let mut steps = outcome.steps;
        let flaw = if let Some((_, at)) = breach(system, &outcome) {
            steps = (steps as f64 * (at / self.scenario.end()).min(1.0)) as u64;
            Some(Flaw::Unsafe)
        } else if self.unanswered(&outcome).is_some() {
            Some(Flaw::Unanswered)
        } else {
            figures.iter().any(|it| it.used > it.limit).then_some(Flaw::Costly)
        };
        Seen { flaw, figures, steps }
    }

    /// The failure of a run in which a node depends on more than its own state and events.
    pub fn dependence(&self, system: &System<O>) -> Option<Failure> {
        let node = self.simulation(system).dependent(&self.scenario)?;
        let what = format!(
            "{node} acts differently when it gets the same events again. A handler may depend only on \
             its node's fields and its context, not on a static, a file, the system's clock or the \
             order of a hash table"
        );
        Some(Failure::told(INDEPENDENT, what))
    }

    /// The index of the earliest call that needs an answer and has none.
    fn unanswered(&self, outcome: &Outcome<O>) -> Option<usize> {
        let mut all = outcome.history.operations().iter();
        all.position(|it| it.reply().is_none() && !self.excused.contains(&it.process))
    }

    /// Describes the flaw that was seen, and finds a short run that has it if one is wanted.
    pub fn failure(&self, system: &System<O>, seen: &Seen, how: Examination) -> Failure {
        let simulation = self.simulation(system);
        let outcome = simulation.run(&self.scenario, 0);
        let whole = || how.shows_run.then(|| simulation.record(&self.scenario, 0));
        if let Some(breach) = breach(system, &outcome) {
            // A run with a runaway handler is too slow to repeat often.
            let whole = if matches!(breach.0, RETURNS | FLOODS) { None } else { whole() };
            return self.unsafety(system, outcome, breach, whole, how);
        }
        let Some(late) = self.unanswered(&outcome) else {
            let over = seen.figures.iter().filter(|it| it.used > it.limit).map(|it| {
                let [used, limit] = [it.used.ceil(), it.limit].map(|it| grouped(it as usize));
                format!("{used} {}, where {limit} are allowed", it.name)
            });
            let over = over.collect::<Vec<_>>().join("; ");
            return Failure::told(CHEAP, format!("it needs {over}. In this run {}", self.story));
        };
        let late = &outcome.history.operations()[late];
        let [asked, end] = [late.invoked, outcome.settled + self.scenario.patience()]
            .map(|it| grouped(it as usize));
        let fate = match late.has_failed() {
            true => "is refused".to_owned(),
            false => format!("still has no answer at {end} ms, when the run ends"),
        };
        let (client, call) = (system.name(late.process), &late.call);
        let what =
            format!("{client} calls “{call}” at {asked} ms and {fate}. In this run {}", self.story);
        let has_faults = self.scenario.is_swarmed() || self.scenario.troubled().is_some();
        let due = if has_faults { late.invoked.max(self.scenario.end()) } else { late.invoked };
        let run = whole().and_then(|it| {
            let until = due + FOLLOWED * self.scenario.pace().unit;
            simulation.starved(
                &it.until(until),
                has_faults || self.scenario.loses(),
                SHOWN,
                how.progress,
            )
        });
        // A run that is shrunk has other calls, and no times.
        let shown = run.as_ref().and_then(Replay::broken).filter(|it| it.property == EVERY_CALL);
        let what = shown.map_or(what, |it| {
            format!("{}. The run is a part of one in which {}", it.what, self.story)
        });
        Failure { property: EVERY_CALL, what, run }
    }

    /// Shrinks a run that breaks a safety property, if its steps are given, and describes it.
    fn unsafety(
        &self,
        system: &System<O>,
        mut outcome: Outcome<O>,
        (property, at): (&'static str, f64),
        whole: Option<Schedule>,
        how: Examination,
    ) -> Failure {
        let simulation = self.simulation(system);
        let fails = |schedule: &Schedule| {
            let (outcome, _, taken) = simulation.follow(schedule, false);
            (how.progress)();
            breach(system, &outcome).is_some_and(|it| it.0 == property).then_some(taken)
        };
        let short = whole.map(|whole| shortened(whole.until(at), EFFORT, &fails).0);
        let run = short.as_ref().and_then(|short| simulation.replay(short, SHOWN));
        if let Some(failure) = run.clone().and_then(|run| Failure::shown(run, how)) {
            return failure;
        }
        if let Some(short) = &short {
            outcome = simulation.follow(short, false).0;
        }
        let what = match outcome.broken.filter(|it| it.property == property) {
            Some(broken) => broken.what,
            None => inconsistency(system, &outcome.history).unwrap_or_default(),
        };
        Failure { property, what, run }
    }
}

/// The safety property that a run breaks first, and the time.
fn breach<O: Service>(system: &System<O>, outcome: &Outcome<O>) -> Option<(&'static str, f64)> {
    let model = system.model();
    let wrong = model.violated_by::<O>(&outcome.history);
    let inconsistent =
        wrong.map(|it| (model.safety_name(), outcome.history.operations()[it].ended));
    let broken = outcome.broken.as_ref().map(|it| (it.property, it.at));
    broken.into_iter().chain(inconsistent).min_by(|a, b| a.1.total_cmp(&b.1))
}

/// Describes how a history violates the system's consistency model, if it does.
pub(super) fn inconsistency<O: Service>(
    system: &System<O>,
    history: &History<O::Call, O::Reply>,
) -> Option<String> {
    let wrong = system.model().violated_by::<O>(history)?;
    if wrong < EXPLAINED {
        return system.model().violation::<O>(history);
    }
    let wrong = &history.operations()[wrong];
    Some(format!("no order of the calls explains “{}” at client {}", wrong.label(), wrong.process))
}
