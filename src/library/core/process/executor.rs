//! Runs one replication to its end, and explains why if it cannot end.

use super::current::{Entered, Run};
use super::engine::{Body, Engine, ProcessId};
use super::filming::{self, Filming};
use super::measures::{Measure, Named, Sample};
use super::station::Station;
use super::window::Stage;
use crate::doubt::Doubt;
use crate::interrupt;
use crate::number::short;
use crate::recording::{Recording, Site, Tape};
use crate::sim::Trials;
use crate::sim::steady::heavy_tail;
use crate::watchdog::{ENDLESS, watched};
use std::collections::BTreeMap;
use std::mem::replace;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::task::{Context, Waker};

const PLACE: &str = "Simulation::run";
/// The limit on the processes that are alive at once.
const MOST_PROCESSES: usize = 250_000;
/// The limit on the steps in a row that bring a replication no closer to its end.
const MOST_IDLE_STEPS: u64 = 10_000_000;

/// The results of one replication.
#[derive(Clone, Debug)]
pub(super) struct Replication {
    pub samples: BTreeMap<(String, Measure), Sample>,
    /// How often each gauge has changed.
    pub changes: BTreeMap<String, u64>,
    /// The length of the observation period.
    pub span: f64,
    /// The increase in the number of processes from the first counted customer to the last.
    pub growth: f64,
    /// Whether it stands for a steady state, and not for a fixed period.
    pub is_steady: bool,
    pub heavy_tail: Option<Doubt>,
}

pub(super) fn replication(trials: Trials, number: u64, model: &dyn Fn(Run)) -> Replication {
    let entered = explained(Engine::new(trials, number), model);
    entered.run.with(PLACE, |engine| {
        check_end(engine);
        results(engine)
    })
}

/// Records replication 0 until the first arrival beyond `customers`, or until the model ends.
#[track_caller]
pub(super) fn recording(customers: usize, seed: u64, model: &dyn Fn(Run)) -> Recording {
    let tape = Tape::new(filming::PLACE, customers);
    let mut engine = Engine::new(Trials::new(2, customers).warmup(0).seed(seed), 0);
    engine.filming = Some(Box::new(Filming::new(tape)));
    let entered = explained(engine, model);
    let (filming, sites, classes) = entered.run.with(PLACE, |engine| {
        if !engine.has_filmed_enough() {
            // A model may end with fewer customers than the picture has room for.
            engine.window.trials.customers = engine.window.arrived;
            check_end(engine);
        }
        let stations = engine.stations.names.iter().zip(&engine.stations.items);
        let sites =
            stations.map(|(name, it)| Site { room: it.room, ..Site::new(name, it.servers) });
        let sites = sites.collect();
        (engine.filming.take(), sites, engine.classes.names.clone())
    });
    let Some(filming) = filming else { unreachable!("an engine keeps its record") };
    filming.finish(sites, &classes)
}

/// Runs a model, and explains a loop that never waits.
fn explained(engine: Engine, model: &dyn Fn(Run)) -> Entered {
    catch_unwind(AssertUnwindSafe(|| execute(engine, model))).unwrap_or_else(|payload| {
        assert!(
            payload.downcast_ref::<String>().is_none_or(|text| text != ENDLESS),
            "Simulation::run: a loop has gone on for millions of rounds without waiting, so it never \
             lets time pass; put a wait into it, as in `sim.wait(1.0).await`"
        );
        resume_unwind(payload)
    })
}

fn execute(engine: Engine, model: &dyn Fn(Run)) -> Entered {
    let entered = Entered::new(engine);
    let run = entered.run;
    watched(|| model(run));
    // The engine knows which process each event is for, so wakers are not needed.
    let mut context = Context::from_waker(Waker::noop());
    let mut ran = None;
    while let Some(Some((process, mut body))) = run.if_current(|engine| switch(engine, ran.take()))
    {
        let is_pending = watched(|| body.as_mut().poll(&mut context).is_pending());
        ran = Some((process, is_pending.then_some(body)));
        interrupt::tick();
    }
    entered
}

/// Suspends or ends the process that has run, if one has, and returns the next one.
#[inline(always)]
fn switch(
    engine: &mut Engine,
    ran: Option<(ProcessId, Option<Body>)>,
) -> Option<(ProcessId, Body)> {
    match ran {
        Some((process, Some(rest))) => engine.suspend(process, rest),
        Some((process, None)) => engine.end(process, true),
        None => {}
    }
    check_progress(engine);
    engine.next_process()
}

/// Panics if one more process would be too many.
pub(super) fn check_room(engine: &Engine) {
    if engine.alive() < MOST_PROCESSES {
        return;
    }
    let otherwise = "let the processes end, and let time pass between their starts";
    panic!(
        "Simulation::run: {MOST_PROCESSES} processes are alive at time {}, and more would fill \
         the memory; {}",
        short(engine.now, 6),
        congestion(engine).as_deref().unwrap_or(otherwise)
    );
}

fn check_progress(engine: &Engine) {
    if engine.steps - engine.progress <= MOST_IDLE_STEPS {
        return;
    }
    let (now, window) = (short(engine.now, 6), &engine.window);
    if window.stage == Stage::RunOut {
        panic!(
            "Simulation::run: {} of the customers or their processes have not ended by time {now}, \
             long after the observation, and the means would be too low without them; {}",
            engine.outstanding,
            congestion(engine).as_deref().unwrap_or("make sure that every customer's loops end")
        );
    }
    assert!(
        !window.is_timed,
        "Simulation::run: the model has not ended after {MOST_IDLE_STEPS} events, at time {now}; \
         give the observation an end, as in `sim.observe(0.0..1000.0)`"
    );
    panic!(
        "Simulation::run: the run ends after {} customers, but only {} have come by time {now}, \
         and none in the last {MOST_IDLE_STEPS} events; start customers with `sim.arrivals` or \
         `sim.customer`, or set a period, as in `sim.observe(0.0..1000.0)`",
        window.wanted(),
        window.arrived
    );
}

/// Describes the longest queue and its remedy, if anybody waits.
fn congestion(engine: &Engine) -> Option<String> {
    let stations = engine.stations.names.iter().zip(&engine.stations.items);
    let (name, station) = stations.max_by_key(|(_, station)| station.queue.len())?;
    let waiting = station.queue.len();
    let cause = if 2 * station.unanswered >= waiting {
        format!(
            "which has served nobody since time {}, so look for a deadlock or a server that is \
             never released",
            short(station.last_grant, 6)
        )
    } else {
        "which is overloaded, so lower the load, add servers or limit its `waiting_room`".to_owned()
    };
    (waiting > 0).then(|| format!("{waiting} wait for {name:?}, {cause}"))
}

fn check_end(engine: &Engine) {
    let stations = || engine.stations.names.iter().zip(&engine.stations.items);
    let window = &engine.window;
    let is_complete = window.stage == Stage::RunOut && engine.outstanding == 0;
    if !is_complete && engine.alive() > 0 {
        let queues = stations().filter(|(_, station)| !station.queue.is_empty());
        let mut waits: Vec<_> =
            queues.map(|(name, it)| format!("{} for {name:?}", it.queue.len())).collect();
        let queued: usize = stations().map(|(_, station)| station.queue.len()).sum();
        let others = engine.alive().saturating_sub(queued);
        waits.extend((others > 0).then(|| format!("{others} for another process or future")));
        panic!(
            "Simulation::run: deadlock at time {}: no event is left, but processes still wait \
             ({}); acquire resources in the same order everywhere, or wait with `sim.timeout`",
            short(engine.now, 6),
            waits.join(", ")
        );
    }
    assert!(
        window.is_timed || window.arrived == 0 || window.arrived >= window.wanted(),
        "Simulation::run: the model ended after {} customers, but the trials ask for {} and a \
         warm-up of {}; ask for fewer, or count all with `sim.observe(0.0..f64::INFINITY)`",
        window.arrived,
        window.trials.customers,
        window.trials.warmup
    );
    let is_never_kept = |it: &Station| it.was_dropped_at_once && !it.was_kept && it.busy == 0;
    if let Some((name, _)) = stations().find(|(_, station)| is_never_kept(station)) {
        panic!(
            "Resource::acquire: {name:?} is always released as soon as it is acquired; keep it in \
             a variable while you wait, as in `let _held = server.acquire().await;`"
        );
    }
}

fn results(engine: &mut Engine) -> Replication {
    let window = &engine.window;
    let end = if window.to.is_finite() { window.to } else { engine.clock() };
    let span = end - window.from;
    let is_bounded = !window.is_timed && window.stage == Stage::RunOut;
    let (first, last) = engine.population;
    let growth = if is_bounded { last as f64 - first as f64 } else { 0.0 };
    let moment = if is_bounded && !engine.stations.items.is_empty() { 2 } else { 1 };
    let draws = engine.steps.min(window.wanted().max(window.arrived) as u64) as f64
        * window.trials.replications as f64;
    let heavy_tail = engine.sampled.iter().find_map(|times| heavy_tail(times, moment, draws));

    let mut samples = BTreeMap::new();
    let mut add = |name: &str, (measure, sample)| {
        assert!(
            samples.insert((name.to_owned(), measure), sample).is_none(),
            "Simulation::run: two things that are measured have the name {name:?}; rename one"
        );
    };
    for (name, station) in replace(&mut engine.stations, Named::new()).into_pairs() {
        station.samples(end, span).for_each(|sample| add(&name, sample));
    }
    for (name, class) in replace(&mut engine.classes, Named::new()).into_pairs() {
        class.samples(end, span).into_iter().for_each(|sample| add(&name, sample));
    }
    for (name, tally) in replace(&mut engine.tallies, Named::new()).into_pairs() {
        add(&name, (Measure::Mean, tally.into()));
    }
    let mut changes = BTreeMap::new();
    for (name, gauge) in replace(&mut engine.gauges, Named::new()).into_pairs() {
        add(&name, (Measure::Mean, Sample::ratio(gauge.area_until(end), span)));
        changes.insert(name.to_string(), gauge.changes);
    }
    Replication { samples, changes, span, growth, is_steady: is_bounded, heavy_tail }
}
