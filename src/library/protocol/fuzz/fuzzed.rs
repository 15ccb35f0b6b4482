//! A system under the fuzzer.

use super::campaign::{FuzzReport, Tested};
use super::crossing::Crossing;
use super::protocol::{Protocol as _, Subject};
use super::report::{Lack, Mistake, Shown};
use super::thinned::Thinned;
use crate::actor::{Design, EVERY_CALL, Menu, Service, Value};
use crate::check::{Sample, Sampled, Stages, try_superseding};
use crate::cluster::{Broken, FLOODS, KEPT, Kinds, RETURNS, Schedule, Setting, varied};
use crate::guarantees::Consistency;
use crate::replay::{Action, Ending, Replay, Starved, Step, Walked, Walks, World, flooding};
use crate::simulate::Simulation;
use pillars_core::sim::Rng;
use std::ops::Deref;
use std::sync::Arc;

/// The number of steps that show how a flood begins, if no short run shows its cause.
const FLOOD_STEPS: usize = 100;

/// The most steps of a run without progress that are replayed.
const REPLAYED: usize = 20_000;

/// The number of steps that may be replayed to shorten a run that breaks a promise of safety.
const EFFORT: usize = 200_000;

/// The most steps of all walks from rare states, and of all walks with crashes in the middle of a broadcast.
const WALKED: usize = 120_000;
const CRASHING: usize = 40_000;

/// The most steps of all walks with varied calls.
const VARIED: usize = 10_000;

/// The most steps of all walks under contention.
const CONTENDED: usize = 60_000;

/// The most states of the model checker's narrow searches.
const NARROW: usize = 150_000;

/// The steps of a schedule, without their times.
type Steps<'a> = &'a dyn Fn(&Schedule) -> Vec<Step>;

/// The result of `System::fuzz`. It has the fields and methods of a `FuzzReport`, such as `holds`,
/// `mistakes` and `never`, and a counterexample for each bug.
#[derive(Clone, Debug)]
pub struct Fuzzed {
    check: FuzzReport,
    counterexamples: Vec<Replay>,
    walks: (usize, usize),
    checks_progress: bool,
    left_out: Option<String>,
}

impl Fuzzed {
    /// What `fuzz(1)` adds to a model check.
    pub(crate) fn sample<O: Service>(design: &Arc<Design>) -> Sample {
        let fuzzed = Self::of::<O>(design, 1);
        let runs = fuzzed.tried.iter().map(|it| it.runs).sum::<usize>() + fuzzed.walks().0;
        let broken = |it: &Mistake| Sampled::Broken(it.property.clone(), it.what.clone());
        Sample {
            sampled: fuzzed.mistakes.first().map_or(Sampled::Runs(runs), broken),
            found: fuzzed.counterexample().filter(|run| !run.holds()),
            doubt: fuzzed.doubt.clone(),
        }
    }

    pub(crate) fn of<O: Service>(design: &Arc<Design>, seed: u64) -> Self {
        // In a run, a node's panic would count as a bug of the protocol. The fuzzer fits its network to the timers.
        let setting = Setting { nodes: design.roles.nodes(), round_trip: 0.0 };
        design.nodes().iter().for_each(|node| node.program.check(setting));

        let model = design.fuzzer.consistency;
        model.must_apply::<O>();
        let subject = Subject {
            roles: design.roles.sizes(),
            kinds: Kinds::of::<O>(),
            has_conditions: O::conditional(0, 1, &mut Rng::new(0, 0, "probe")).is_some(),
            may_abort: O::MAY_ABORT,
            has_menu: design.menu.is_some(),
            owes: design.states_progress(),
            left_out: model.left_out::<O>(),
        };
        let mut simulation =
            Thinned::of(design, |design| Box::new(Simulation::<O>::checked(design)));
        let fuzzer = design.fuzzer.clone().seed(seed);
        let mut tested = fuzzer.test(&subject, &simulation);
        if tested.check.mistakes.is_empty() && simulation.has_missed() {
            simulation = simulation.in_full();
            tested = fuzzer.test(&subject, &simulation);
        }

        let call = |number: usize, random: &mut Rng| match design.menu {
            Some(_) => design.any_call(number, random),
            None => Some(Value::new(O::next(number, 0.4, 1, random))),
        };
        let varied =
            |number: usize, random: &mut Rng| Some(Value::new(varied::<O>(number, 0.3, 1, random)));
        let walks = Walks { design, call: &call, crashes: true, shortens: true };
        Self::completed(
            tested,
            &|schedule| simulation.steps(schedule),
            [&walks, &Walks { call: &varied, ..walks }],
            seed,
        )
    }

    /// Adds the counterexamples, the walks, and what has never happened.
    fn completed(tested: Tested, steps: Steps, [walks, varied]: [&Walks; 2], seed: u64) -> Self {
        let (Tested { mut check, shown, mut seen, successes, left_out }, design) =
            (tested, walks.design);
        let (kinds, mut counterexamples) = (design.object.kinds(), vec![]);
        for (shown, mistake) in shown.iter().zip(&mut check.mistakes) {
            let steps = shown.as_ref().map(|it| showing(design, steps, it, &mistake.property));
            let steps = steps.unwrap_or_default();
            let (whole, is_finite) =
                (Replay::of(design, &steps), shown.as_ref().is_some_and(|it| it.lack.is_none()));
            let length = whole.steps().len();
            // A simulated run may need a request only for the time that it takes.
            let is_shrunk = is_finite
                && design.can_walk()
                && whole.broken().is_some_and(|it| ![RETURNS, FLOODS].contains(&it.property));
            let mut run = if is_shrunk { whole.shrunk(EFFORT, &|| ()) } else { whole };
            if mistake.property == FLOODS {
                run = run.cut_short("it is only the beginning of a flood".to_owned());
            }
            let is_same =
                |it: &&Broken| run.steps().len() < length && it.property == mistake.property;
            if let Some(broken) = run.broken().filter(|it| run.is_endless() || is_same(it)) {
                mistake.what.clone_from(&broken.what);
            }
            if let Some(shown) = shown.as_ref().filter(|it| !it.calls.is_empty()) {
                mistake.advise(if run.broken().is_some() {
                    run.advice(&kinds)
                } else {
                    kinds.advice(&shown.calls, true)
                });
            }
            counterexamples.push(run);
        }
        let (mut walked, effort) = (Walked::default(), design.fuzzer.effort);
        if check.mistakes.is_empty() && design.can_walk() {
            walked = walks.run(seed, effort * WALKED, &|| ());
        }
        if check.mistakes.is_empty() && walked.found.is_none() {
            walks.with_crashes(seed, effort * CRASHING, &mut walked);
        }
        let has_timed_calls = design.object.has_clients() && (seen.fired | walked.seen.fired) != 0;
        if check.mistakes.is_empty()
            && walked.found.is_none()
            && design.can_walk()
            && has_timed_calls
        {
            walked.found =
                Stages::narrowly(design, effort * NARROW).and_then(|run| walks.timed(&run));
        }
        let varies = kinds.varies && design.menu.is_none() && design.can_walk();
        if check.mistakes.is_empty() && walked.found.is_none() && varies {
            let more = varied.run(seed, effort * VARIED, &|| ());
            (walked.count, walked.found) = (walked.count + more.count, more.found);
        }
        if check.mistakes.is_empty() && walked.found.is_none() {
            walked.found = walks.under_contention(seed, effort * CONTENDED);
        }
        if check.mistakes.is_empty() && walked.found.is_none() {
            walked.found = try_superseding(design);
        }
        let walks = (walked.count, usize::from(walked.found.is_some()));
        check.mistakes.extend(walked.found.as_ref().and_then(mistake_of));
        counterexamples.extend(walked.found);
        seen |= walked.seen;
        let gaps = design.gaps(seen, &successes);
        let doubt = gaps.empty.into_iter().next().map(|(_, why)| why);
        let needs_reads =
            design.fuzzer.keeps_updates || design.fuzzer.consistency == Consistency::Eventual;
        let lists_reads =
            |menu: &Menu| (0..16).flat_map(|it| menu(it)).any(|it| design.object.is_read(&it));
        let is_blind = needs_reads && design.menu.as_ref().is_some_and(|menu| !lists_reads(menu));
        let doubt = doubt
            .or(is_blind
                .then(|| "`calls` has no read by which the nodes can be compared".to_owned()));
        (check.never, check.doubt) = (gaps.never, doubt.or(check.doubt));
        Self {
            check,
            counterexamples,
            walks,
            checks_progress: design.promises_progress(),
            left_out,
        }
    }

    /// Which kinds of call were not checked and why, as a clause such as "the protocol refuses “cas”".
    pub fn left_out(&self) -> Option<&str> {
        self.left_out.as_deref()
    }

    /// The run that shows the first bug, or `None` if none was found.
    pub fn counterexample(&self) -> Option<Replay> {
        self.counterexamples.first().cloned()
    }

    /// The run that shows each of the `mistakes`. One that lacks progress, or that floods the
    /// network, ends with a line that says how it goes on for ever.
    pub fn counterexamples(&self) -> &[Replay] {
        &self.counterexamples
    }

    /// The number of walks, and of those with a bug. A *walk* is a run without time that continues
    /// from a rare state of an earlier one, or in which nodes crash halfway through their broadcasts.
    /// Walks follow if the simulated runs show no bug. The first number leaves out the last, short walks, in
    /// which two nodes compete with their requests.
    pub fn walks(&self) -> (usize, usize) {
        self.walks
    }

    /// Whether the system guarantees any progress, to its clients or by `eventually`, `leads_to` or `at_end`.
    pub fn checks_progress(&self) -> bool {
        self.checks_progress
    }
}

impl Deref for Fuzzed {
    type Target = FuzzReport;

    fn deref(&self) -> &FuzzReport {
        &self.check
    }
}

fn mistake_of(run: &Replay) -> Option<Mistake> {
    let broken = run.broken()?;
    let (property, what) = (broken.property.to_owned(), broken.what.clone());
    Some(Mistake { property, what, runs: 1, run: run.diagram().clone(), logs: vec![] })
}

/// The steps that show how a promise is broken.
fn showing(design: &Design, steps: Steps, shown: &Shown, property: &str) -> Vec<Step> {
    let mut all = steps(&shown.schedule);
    if property == FLOODS {
        let beginning = || all.iter().take(design.roles.nodes() + FLOOD_STEPS).cloned().collect();
        return flooding(design, &all).unwrap_or_else(beginning);
    }
    let Some(Lack { requests, calm, loses }) = &shown.lack else { return all };
    let is_late = |step: &Step| match &step.action {
        Action::Request { request, .. } => {
            property != EVERY_CALL && requests.contains(&request.number())
        }
        _ => false,
    };
    let requests: Vec<Step> = all.iter().filter(|it| is_late(it)).cloned().collect();
    all.truncate(REPLAYED);
    let starved = Starved { design, property, loses: *loses, requests: requests.clone() };
    let first = all.iter().position(is_late).unwrap_or(all.len());
    let calm = steps(&shown.schedule.until(*calm)).len().min(first);
    // A request may fail only among others, or only before the nodes have settled.
    let among_others = || {
        let after =
            all[first..].iter().take_while(|it| !matches!(it.action, Action::Restart { .. }));
        let marked = [
            &all[..first],
            &[Step::new(0, Action::Stabilize)],
            &after.cloned().collect::<Vec<_>>(),
        ];
        Starved { requests: vec![], ..starved }.shortest(&marked.concat(), first + 1, &|| ())
    };
    // A request may fail on fresh nodes too. That spares the work on a very long run, and no earlier call is reported instead.
    let from_start = || starved.shortest(&design.starts(&all), 0, &|| ());
    let from = |end: usize| starved.shortest(&all[..end], 0, &|| ());
    let found = (all.len() == REPLAYED).then(from_start).flatten();
    let found = found.or_else(|| from(calm)).or_else(|| from(first));

    // Reads may go wrong only because messages cross. The clients' requests alone make the nodes differ most.
    let with_crossing = || {
        [Consistency::Eventual.name(), KEPT].contains(&property).then_some(())?;
        let is_asked = |it: &&Step| it.is_start() || matches!(it.action, Action::Request { .. });
        let asked: Vec<Step> = all[..first].iter().filter(is_asked).cloned().collect();
        let crossing = Crossing { design, property, requests: &requests };
        [&asked, &all[..calm], &all[..first]].into_iter().find_map(|it| crossing.shortest(it))
    };
    let found = found.or_else(with_crossing).or_else(among_others).or_else(from_start);
    found.or_else(|| as_simulated(design, &all, first, &is_late)).unwrap_or(all)
}

/// The simulated run itself, if it breaks a promise once it is marked as a run that has settled at the step `first`. Of the
/// later requests, only those that are to blame stay.
fn as_simulated(
    design: &Design,
    all: &[Step],
    first: usize,
    is_blamed: &dyn Fn(&Step) -> bool,
) -> Option<Vec<Step>> {
    let stays = |it: &&Step| is_blamed(it) || !matches!(it.action, Action::Request { .. });
    let mut steps = all[..first].to_vec();
    steps.push(Step::new(0, Action::Stabilize));
    steps.extend(all[first..].iter().filter(stays).cloned());
    steps.push(Step::new(0, Action::End(Ending::Late)));

    let world = World::after(design, &steps, false);
    world.breach.is_some().then_some(world.steps)
}
