//! The handle through which a model starts processes, waits, draws random numbers and records.

use super::current::Run;
use super::engine::Body;
use super::executor::{check_room, recording, replication};
use super::gauge::Gauge;
use super::measures::{Tally, TimeAverage};
use super::resource::Resource;
use super::station::Station;
use super::statistics::Statistics;
use super::waits::{First, Phase, Process, TimeLimit, Wait};
use crate::arrivals::Arrivals;
use crate::checks::{at_least, finite, not_negative, positive, several, time_limit};
use crate::doubt::{Cause, Doubt};
use crate::recording::Recording;
use crate::sim::Rng;
use crate::sim::time::Precedence;
use crate::sim::{Distribution, Trials, replicate};
use crate::watchdog::Watch;
use std::ops::Range;
use std::rc::Rc;

/// A queueing model of your own, written as processes: `async` blocks that wait for time to pass,
/// for a [`Resource`] or for each other. [`Simulation::run`] gives your closure a `Simulation`,
/// usually called `sim`, for each replication. It can be copied freely, like the resources and
/// processes that it makes. Times are in any unit that the model uses throughout.
///
/// | to | write |
/// |---|---|
/// | let time pass | `sim.wait(2.0).await` |
/// | use a server | `server.serve(2.0).await` |
/// | start a process, and later wait for its end | `let copy = sim.spawn(async move { … });`, `copy.await` |
/// | give up after some time | `if sim.timeout(5.0, copy).await.is_none() { … }` |
/// | measure something of your own | `sim.record("late", sim.now() > deadline)` |
///
/// A request to a [`Resource`] can have a `priority` and limited `patience`. For a load that changes over
/// time, [`Simulation::arrivals_by`] takes the same `Arrivals` as a `Scenario`, and [`Simulation::observe`]
/// measures a fixed period instead of a steady state.
///
/// **Simultaneous events** have the same order as in a `Queue` or a `Scenario`. First services end, then waits
/// end, then timeouts and patience expire, and finally customers arrive. A request that finds all servers busy
/// counts as an arrival, so it gets a server or a place that becomes free at the same instant. Events of one kind
/// happen in the order in which they were scheduled. Rounding plays no part: three waits of 0.1 end together
/// with one of 0.3.
///
/// ```
/// # use pillars_core::{process::Simulation, sim::Distribution, sim::Trials};
/// // Two M/M/1 queues in tandem at half load: a job spends 2 units of time in each.
/// let measured = Simulation::run(Trials::new(10, 5_000), |sim| {
///     let (web, database) = (sim.resource("web", 1), sim.resource("database", 1));
///     sim.arrivals("jobs", Distribution::with_rate(0.5), async move || {
///         web.serve(sim.exponential("page", 1.0)).await;
///         database.serve(sim.exponential("query", 1.0)).await;
///     });
/// });
/// assert!(measured.time_in_system("jobs").error_in_half_widths(4.0) < 2.0);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Simulation(Run);

impl Simulation {
    /// Runs the replications of a model in parallel. In each, `model` creates the resources and
    /// starts the first processes at time 0.
    ///
    /// Customers are counted in their order of arrival: first the warm-up, then those that are
    /// measured. The model runs on until all of these have left, so slow customers are not missed.
    /// A model without customers is measured until all its processes have ended. To measure for a
    /// given time instead, call [`observe`](Self::observe).
    ///
    /// # Panics
    /// If there is a deadlock, time does not advance, a queue keeps growing, or the run cannot end.
    /// The limits are 250,000 processes at once, ten million calls at one instant, twenty million
    /// rounds of a loop without a wait, and ten million events in a row that bring the end no closer.
    #[track_caller]
    pub fn run(trials: Trials, model: impl Fn(Simulation) + Sync) -> Statistics {
        Self::run_dyn(trials, &model)
    }

    #[track_caller]
    fn run_dyn(trials: Trials, model: &(dyn Fn(Simulation) + Sync)) -> Statistics {
        several("Simulation::run", trials.replications);
        at_least("Simulation::run", "customers", trials.customers, 1);
        let _watch = Watch::begin();
        let one = |number| replication(trials, number, &|run| model(Self(run)));
        Statistics::of(replicate(trials.replications, one), trials.customers)
    }

    /// Replication 0 of this seed, recorded for an animation.
    #[doc(hidden)]
    #[track_caller]
    pub fn recorded(customers: usize, seed: u64, model: &dyn Fn(Simulation)) -> Recording {
        let _watch = Watch::begin();
        recording(customers, seed, &|run| model(Self(run)))
    }

    /// Measures during `period` of simulated time, and ignores the numbers of customers in the
    /// trials; use `Trials::runs`. The time before the period is the warm-up. Customers count if
    /// they arrive within it, and are followed until they leave. The system need not be in a steady
    /// state. `0.0..f64::INFINITY` measures until all processes have ended.
    ///
    /// # Panics
    /// If the period is empty or starts before 0, or a process has already been started.
    #[track_caller]
    pub fn observe(self, period: Range<f64>) {
        const PLACE: &str = "Simulation::observe";
        let Range { start, end } = period;
        not_negative(PLACE, "start", start);
        assert!(
            end > start,
            "{PLACE}: the period must end after its start, but it is {start}..{end}; give one \
             such as 100.0..1000.0"
        );
        let is_in_time = self.0.with(PLACE, |engine| {
            let window = &mut engine.window;
            let is_in_time = !window.is_timed && window.arrived == 0 && engine.running.is_none();
            (window.is_timed, window.from, window.to) = (true, start, end);
            window.advance(0.0);
            engine.forget_warm_up();
            is_in_time
        });
        assert!(
            is_in_time,
            "{PLACE}: the period is already fixed; call `observe` once, in the first line of the \
             model"
        );
    }

    /// Creates a resource with this number of servers and an unlimited queue. Its statistics have
    /// the given name.
    ///
    /// # Panics
    /// If there are no servers, or another resource has the name.
    #[track_caller]
    pub fn resource(self, name: &str, servers: usize) -> Resource {
        const PLACE: &str = "Simulation::resource";
        at_least(PLACE, "servers", servers, 1);
        let (known, index) = self.0.with(PLACE, |engine| {
            (engine.stations.find(name), engine.stations.index(name, || Station::new(servers)))
        });
        assert!(
            known.is_none(),
            "{PLACE}: there is already a resource called {name:?}; create each once, outside the \
             processes, with a name of its own"
        );
        Resource { run: self.0, index }
    }

    /// Lets customers arrive for ever, with independent `gaps` between them;
    /// `Distribution::with_rate(λ)` gives a Poisson process. Each customer is a process that runs
    /// `customer`, written as `async move || { … }`. `name` is the name of their statistics, and of
    /// the random stream of the gaps. For a rush hour, bursts or a trace, use [`Simulation::arrivals_by`].
    ///
    /// # Panics
    /// If the gaps are always 0.
    #[track_caller]
    pub fn arrivals(self, name: &str, gaps: Distribution, customer: impl AsyncFn() + 'static) {
        self.source(name.to_owned(), gaps, bodies(customer));
    }

    /// Lets customers arrive as they do at a `Queue` or in a `Scenario`. The other arguments are those of
    /// [`Simulation::arrivals`]. With a schedule or a trace, choose the period with [`Simulation::observe`].
    #[track_caller]
    pub fn arrivals_by(self, name: &str, arrivals: Arrivals, customer: impl AsyncFn() + 'static) {
        self.source_of(name.to_owned(), arrivals, bodies(customer));
    }

    #[track_caller]
    fn source_of(self, name: String, arrivals: Arrivals, body: Box<dyn Fn() -> Body>) {
        const PLACE: &str = "Simulation::arrivals_by";
        let source = async move {
            if arrivals.cycle().is_some() && self.0.with(PLACE, |engine| !engine.window.is_timed) {
                let sentence = "The runs end anywhere in the schedule, so some of its periods count more than \
                            others; measure whole cycles with `sim.observe`.";
                Doubt::new(Cause::PartOfCycle, sentence).raise();
            }
            let stream = self.0.with(PLACE, |engine| engine.stream(&name).uniform().to_bits());
            let mut coming = arrivals.begin(Rng::new(stream, 0, &name));
            while let Some(gap) = Some(coming.next()).filter(|gap| gap.is_finite()) {
                Wait::new(self.0, gap, Precedence::Arrival).await;
                self.start(PLACE, Some(&name), body());
            }
        };
        self.start(PLACE, None, Box::pin(source));
    }

    #[track_caller]
    fn source(self, name: String, gaps: Distribution, body: Box<dyn Fn() -> Body>) {
        const PLACE: &str = "Simulation::arrivals";
        // The mean of a heavy-tailed distribution may be infinite.
        positive(PLACE, "mean gap", gaps.mean().min(f64::MAX));
        let source = async move {
            loop {
                let gap = self.0.with(PLACE, |engine| gaps.sample(engine.stream(&name)));
                Wait::new(self.0, gap, Precedence::Arrival).await;
                self.start(PLACE, Some(&name), body());
            }
        };
        self.start(PLACE, None, Box::pin(source));
    }

    /// Starts one customer now: a process that counts for the trials, and for the statistics called
    /// `name`. Use it for arrivals of your own, such as batches or users who think between
    /// requests: `sim.customer("requests", async move { … }).await`.
    #[track_caller]
    pub fn customer(self, name: &str, process: impl Future<Output = ()> + 'static) -> Process {
        self.start("Simulation::customer", Some(name), Box::pin(process))
    }

    /// Starts a process: `sim.spawn(async move { … })`. It begins at the present time, as soon as
    /// the calling process waits or ends. If a customer starts it, it is measured if the customer
    /// is, and must end.
    #[track_caller]
    pub fn spawn(self, process: impl Future<Output = ()> + 'static) -> Process {
        self.start("Simulation::spawn", None, Box::pin(process))
    }

    #[track_caller]
    fn start(self, place: &str, class: Option<&str>, body: Body) -> Process {
        // Whatever may panic comes first, because dropping the body needs the engine.
        let class = self.0.with(place, |engine| {
            check_room(engine);
            class.map(|name| engine.classes.index(name, Default::default))
        });
        let id = self.0.if_current(|engine| engine.spawn(class, body));
        Process { run: self.0, id: id.unwrap_or_default() }
    }

    /// Returns the simulated time.
    #[track_caller]
    pub fn now(self) -> f64 {
        self.0.with("Simulation::now", |engine| engine.now)
    }

    /// Lets `delay` units of time pass: `sim.wait(2.0).await`.
    ///
    /// # Panics
    /// If the delay is negative or not finite.
    #[track_caller]
    pub fn wait(self, delay: f64) -> Wait {
        Wait::new(self.0, not_negative("Simulation::wait", "delay", delay), Precedence::Timer)
    }

    /// Waits for `work`, but for at most `limit` units of time:
    /// `sim.timeout(5.0, work).await` gives `Some` of its result, or `None` if the time ran out.
    /// Work that ends exactly at the limit is in time.
    ///
    /// A request or an `async` block that runs out of time is cancelled: it leaves its queue and
    /// releases its servers. A [`Process`] goes on, like a server that does not know that its
    /// client has given up.
    ///
    /// # Panics
    /// If the limit is negative or not a number.
    #[track_caller]
    pub fn timeout<F: IntoFuture>(self, limit: f64, work: F) -> TimeLimit<F::IntoFuture> {
        TimeLimit { limit: self.limit(limit), work: Some(Box::pin(work.into_future())) }
    }

    #[track_caller]
    fn limit(self, limit: f64) -> Wait {
        Wait::new(self.0, time_limit("Simulation::timeout", "limit", limit), Precedence::Limit)
    }

    /// Waits until one of the processes has ended, and gives its index:
    /// `sim.first(&[original, copy]).await`. The others go on unless you cancel them. To wait for
    /// all, await one after the other.
    ///
    /// # Panics
    /// If there are no processes.
    #[track_caller]
    pub fn first(self, processes: &[Process]) -> First {
        at_least("Simulation::first", "processes", processes.len(), 1);
        First { run: self.0, processes: processes.to_vec(), phase: Phase::NotAwaited }
    }

    /// Draws an exponential time with this mean from the random stream called `stream`.
    ///
    /// A stream follows from the seed, the replication and its name. Give each purpose a stream of
    /// its own and draw when a customer arrives: then two variants of a model meet the same
    /// customers (common random numbers).
    ///
    /// # Panics
    /// If the mean is negative or not finite.
    #[track_caller]
    pub fn exponential(self, stream: &str, mean: f64) -> f64 {
        not_negative("Simulation::exponential", "mean", mean)
            * self.0.with("Simulation::exponential", |engine| engine.stream(stream).exponential())
    }

    /// Draws a number from 0 (included) to 1 (excluded) from the random stream called `stream`.
    #[track_caller]
    pub fn uniform(self, stream: &str) -> f64 {
        self.0.with("Simulation::uniform", |engine| engine.stream(stream).uniform())
    }

    /// Draws a value of any distribution from the random stream called `stream`.
    #[track_caller]
    pub fn sample(self, stream: &str, distribution: &Distribution) -> f64 {
        self.0.with("Simulation::sample", |engine| {
            let known = engine.streams.items.len();
            let value = distribution.sample(engine.stream(stream));
            if engine.streams.items.len() > known {
                engine.sampled.push(distribution.clone());
            }
            value
        })
    }

    /// Adds an observation to the tally called `name`; see [`Statistics::mean`] and
    /// [`Statistics::quantile`]. `true` counts as 1 and `false` as 0, so their mean is a share.
    /// Observations of the warm-up are left out.
    ///
    /// # Panics
    /// If the value is not finite.
    #[track_caller]
    pub fn record(self, name: &str, value: impl Into<f64>) {
        self.record_number(name, value.into());
    }

    #[track_caller]
    fn record_number(self, name: &str, value: f64) {
        finite("Simulation::record", "value", value);
        self.0.with("Simulation::record", |engine| {
            let index = engine.tallies.index(name, Tally::default);
            if engine.is_counting() {
                engine.tallies.items[index].record(value);
            }
        });
    }

    /// Creates a number that the processes share, and whose average over time is measured under
    /// `name`. Before its creation it counts as 0.
    ///
    /// # Panics
    /// If the value is not finite, or another gauge has the name.
    #[track_caller]
    pub fn gauge(self, name: &str, value: f64) -> Gauge {
        const PLACE: &str = "Simulation::gauge";
        finite(PLACE, "value", value);
        let (known, index) = self.0.with(PLACE, |engine| {
            (engine.gauges.find(name), engine.gauges.index(name, TimeAverage::default))
        });
        assert!(
            known.is_none(),
            "{PLACE}: there is already a gauge called {name:?}; create each once, outside the \
             processes, with a name of its own"
        );
        let gauge = Gauge { run: self.0, index };
        gauge.set(value);
        gauge
    }
}

fn bodies(customer: impl AsyncFn() + 'static) -> Box<dyn Fn() -> Body> {
    let customer = Rc::new(customer);
    Box::new(move || {
        let customer = Rc::clone(&customer);
        Box::pin(async move { customer().await })
    })
}
