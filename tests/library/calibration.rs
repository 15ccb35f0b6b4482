//! How often an interval misses the exact value without a warning. calibration.md has the table.

use pillars::experiment::Measures as _;
use pillars_models::data;
use pillars_models::state::quorum::{Node, QuorumSystem};
use pillars_models::stores::{Dynamo, LastWriterWins};
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{Request, Scenario, ScenarioResults};
use pillars_models::tools::consistency::{CounterCall, CounterReply, CounterSpec};
use pillars_models::tools::doubt::with_doubts;
use pillars_models::tools::process::{Simulation, Statistics};
use pillars_models::tools::sim::{Distribution, Estimate, Trials, replicate};
use pillars_models::work::{Arrivals, Balancer, Estimates, Fanout, ForkJoin, Latencies, Queue};

const SEEDS: usize = 200;
const CHAPTER: Trials = Trials::new(10, 40_000);
const SHORT: Trials = Trials::new(10, 2_000);
const LOADS: [f64; 6] = [0.5, 0.8, 0.9, 0.95, 0.99, 1.1];

/// The percentages of the intervals that miss without a doubt, and that are in doubt.
type Rates = (f64, f64);

/// One measure of a result, with its exact value.
type Measure<'a, R> = (&'a (dyn Fn(&R) -> Estimate + Sync), f64);

/// How to read the mean time and a quantile of the times from a result.
type MeanAndQuantile<R> = (fn(&R) -> Estimate, fn(&R, f64) -> Estimate);

#[derive(Default)]
struct Report {
    table: String,
    worst: f64,
}

impl Report {
    fn row<R>(
        &mut self,
        setting: &str,
        trials: Trials,
        simulate: impl Fn(Trials) -> R + Sync,
        measures: &[Measure<R>],
    ) -> Vec<Rates> {
        let seeds = replicate(SEEDS, |seed| {
            let (result, doubts) = with_doubts(|| simulate(trials.seed(seed)));
            let judged = measures.iter().map(|(measure, exact)| {
                let (estimate, own) = with_doubts(|| measure(&result));
                let is_doubted = !doubts.is_empty() || !own.is_empty();
                [!is_doubted && !estimate.covers(*exact), is_doubted]
            });
            judged.collect::<Vec<_>>()
        });
        let rate = |at: usize, of: usize| {
            100.0 * seeds.iter().filter(|it| it[at][of]).count() as f64 / SEEDS as f64
        };
        let rates: Vec<Rates> = (0..measures.len()).map(|at| (rate(at, 0), rate(at, 1))).collect();

        let mut cells: Vec<String> =
            rates.iter().map(|(missed, doubted)| format!("{missed} ({doubted})")).collect();
        cells.resize(3, "–".to_owned());
        self.table += &format!(
            "| {setting} | {} × {} | {} |\n",
            trials.replications,
            trials.customers,
            cells.join(" | ")
        );
        self.worst = rates.iter().fold(self.worst, |worst, it| worst.max(it.0));
        rates
    }

    fn one(
        &mut self,
        setting: &str,
        trials: Trials,
        exact: f64,
        simulate: impl Fn(Trials) -> Estimate + Sync,
    ) {
        self.row(setting, trials, simulate, &[(&|it| *it, exact)]);
    }

    /// For times that are exponential with this mean.
    fn times<R>(
        &mut self,
        setting: &str,
        trials: Trials,
        mean: f64,
        simulate: impl Fn(Trials) -> R + Sync,
        of: MeanAndQuantile<R>,
    ) -> Vec<Rates> {
        let measures: [Measure<R>; 3] = [
            (&of.0, mean),
            (&|it| of.1(it, 0.99), mean * 100_f64.ln()),
            (&|it| of.1(it, 0.999), mean * 1000_f64.ln()),
        ];
        self.row(setting, trials, simulate, &measures)
    }
}

/// The mean time in M/M/1, which is infinite without a steady state.
fn mm1(load: f64) -> f64 {
    1.0 / (1.0 - load).max(0.0)
}

fn queues(report: &mut Report) {
    let of = (
        (|it| it.time_in_system) as fn(&Estimates) -> _,
        Estimates::time_quantile as fn(&_, _) -> _,
    );
    for trials in [CHAPTER, SHORT, Trials::new(200, 500)] {
        for load in LOADS {
            let simulate = |trials| Queue::mm1(load, 1.0).simulate(trials);
            let rates =
                report.times(&format!("M/M/1, load {load}"), trials, mm1(load), simulate, of);
            assert!(
                trials != CHAPTER || load > 0.8 || rates[0].1.max(rates[1].1) <= 5.0,
                "{load}: {rates:?}"
            );
        }
    }
    let cold = |trials| Queue::mm1(0.8, 1.0).simulate(trials);
    report.times(
        "M/M/1, load 0.8, no warm-up",
        Trials::new(200, 4_000).warmup(0),
        mm1(0.8),
        cold,
        of,
    );
    let long = |trials| Queue::mm1(0.95, 1.0).simulate(trials);
    report.times("M/M/1, load 0.95", Trials::new(10, 400_000), mm1(0.95), long, of);

    for load in [0.5, 0.9, 0.99, 1.1] {
        let trials = Trials::new(10, 10_000);
        let until = |trials| Queue::mm1(load, 1.0).simulate_until(0.05, 40, trials);
        report.times(&format!("`simulate_until`, load {load}"), trials, mm1(load), until, of);
        let balancer = |trials| Balancer::memoryless(load, 4).simulate(trials);
        report.times(&format!("`Balancer`, load {load}"), trials, mm1(load), balancer, of);
        let fork = ForkJoin::new(load, Distribution::exponential(1.0), 2);
        report.one(
            &format!("`ForkJoin`, load {load}"),
            trials,
            (12.0 - load) / 8.0 * mm1(load),
            |it| fork.simulate(it),
        );
    }
}

fn processes(report: &mut Report) {
    for load in [0.5, 0.8, 0.9] {
        let model = move |sim: Simulation| {
            let server = sim.resource("server", 1);
            sim.arrivals("jobs", Distribution::with_rate(load), async move || {
                server.serve(sim.exponential("work", 1.0)).await;
            });
        };
        report.times(
            &format!("`Simulation`, load {load}"),
            SHORT,
            mm1(load),
            |trials| Simulation::run(trials, model),
            (|it: &Statistics| it.time_in_system("jobs"), |it, p| it.time_quantile("jobs", p)),
        );
    }
}

fn heavy_tails(report: &mut Report) {
    let paretos = [2.0, 2.5, 3.5, 4.5]
        .map(|shape| (format!("Pareto of shape {shape}"), Distribution::pareto(shape, 1.0)));
    let others = [4.0, 10.0, 25.0]
        .map(|scv| (format!("lognormal with SCV {scv}"), Distribution::lognormal(1.0, scv)));
    for (name, service) in paretos.into_iter().chain(others) {
        let queue = Queue::mg1(0.8 / service.mean(), service);
        let exact = queue.theory().map_or(f64::INFINITY, |it| it.wait);
        report
            .one(&format!("M/G/1, load 0.8, {name}"), CHAPTER, exact, |it| queue.simulate(it).wait);
    }
}

fn rare_events(report: &mut Report) {
    let trials = Trials::new(10, 10_000);
    for places in [20, 30, 35, 40, 70] {
        let queue = Queue::mm1(0.8, 1.0).capacity(places);
        let exact = queue.theory().unwrap().lost;
        report.one(&format!("losses of M/M/1/{places}, {exact:.0e}"), trials, exact, |it| {
            queue.simulate(it).lost
        });
    }
    for wait in [20.0, 30.0, 40.0, 50.0] {
        let exact = 0.8 * f64::exp(-0.2 * wait);
        let simulate = |trials| Queue::mm1(0.8, 1.0).simulate(trials).wait_exceeds(wait);
        report.one(&format!("waits above {wait}, {exact:.0e}"), CHAPTER, exact, simulate);
    }
    for down in [0.01, 0.02, 0.05] {
        let majority = QuorumSystem::majority(Node::numbered(5));
        let exact = 1.0 - f64::powi(down, 3) * (10.0 - 15.0 * down + 6.0 * down * down);
        let simulate = |trials| majority.simulate_availability(down, trials).both;
        report.one(&format!("3 of 5 nodes, each down {down}"), trials, exact, simulate);
    }
}

data! {
    /// Answers after one message.
    pub struct Echo {}
}

impl Actor for Echo {
    type Object = CounterSpec;
    type Message = Request;

    fn on_request(&mut self, id: Request, _: CounterCall, cx: &mut Context<Self>) {
        cx.send(1 - cx.node(), id);
    }

    fn on_message(&mut self, _: usize, id: Request, cx: &mut Context<Self>) {
        cx.reply(id, CounterReply::Value(0));
    }
}

fn requests(report: &mut Report) {
    // A client sends about 45 requests in a run.
    for (runs, timeout) in [(10, 200.0), (100, 200.0), (100, 10.0)] {
        let scenario = Scenario::nodes(2).clients(1).reads(1.0).timeout(timeout);
        let in_time = |latency: f64| if latency < timeout { latency } else { f64::INFINITY };
        report.row(
            &format!("`Scenario`, timeout {timeout} ms"),
            Trials::new(runs, 45),
            |trials| System::of(2, |_| Echo {}).simulate(&scenario, trials),
            &[
                (
                    &|it: &ScenarioResults<CounterSpec>| it.availability(&[0]),
                    1.0 - f64::exp(-timeout / 2.0),
                ),
                (&|it| it.latency(&[0], 0.99), in_time(2.0 * 100_f64.ln())),
                (&|it| it.latency(&[0], 0.999), in_time(2.0 * 1000_f64.ln())),
            ],
        );
    }
    for load in [0.5, 0.9] {
        let scenario = Scenario::nodes(2)
            .clients(1)
            .reads(1.0)
            .arrivals(Arrivals::poisson(load))
            .latency(Distribution::deterministic(0.0))
            .request_service(Distribution::exponential(1.0))
            .until(1000.0 / load);
        report.row(
            &format!("`Scenario` as M/M/1, load {load}"),
            Trials::new(10, 1_000),
            |trials| System::of(2, |_| Echo {}).simulate(&scenario, trials),
            &[
                (
                    &|it: &ScenarioResults<CounterSpec>| it.availability(&[0]),
                    1.0 - f64::exp(-200.0 / mm1(load)),
                ),
                (&|it| it.latency(&[0], 0.99), mm1(load) * 100_f64.ln()),
            ],
        );
    }
    let fanout = Fanout::new(Distribution::exponential(1.0), 1);
    report.times(
        "`Fanout`",
        SHORT,
        1.0,
        |it| fanout.simulate(it),
        (|it: &Latencies| it.mean, |it, p| it.quantile(p)),
    );

    // A cycle has 1,000 customers, at a mean rate of 2.
    let day = Queue::new(
        Arrivals::schedule(&[(1.0, 400.0), (6.0, 100.0)]),
        Distribution::exponential(1.0),
        20,
    );
    for customers in [1_300, 2_000] {
        report.one("throughput of a schedule", Trials::new(10, customers), 2.0, |it| {
            day.simulate(it).throughput
        });
    }
}

/// Two nodes get 200 requests in a second, half of which are writes.
fn stores(report: &mut Report) {
    let trials = Trials::new(10, 200);
    let pair = Scenario::nodes(2).arrivals(Arrivals::poisson(0.2));

    for (keys, lag) in [(1, 5.0), (100, 300.0), (10_000, 300.0)] {
        let scenario = pair.clone().keys(keys).latency(Distribution::deterministic(lag));
        let simulate = |trials: Trials| {
            let scenario = scenario.clone().settling(490.0).seed(trials.seed);
            scenario.survey(LastWriterWins::new, trials.replications)
        };

        // A read is stale if the latest write of its key is younger than the lag, and went to the other node. At the
        // start of a run, less than a lag has passed.
        let rate = 0.1 / keys as f64;
        let is_young = 1.0 - f64::exp(-rate * lag);
        let stale = 0.5 * (lag - is_young / rate + (1000.0 - lag) * is_young) / 1000.0;
        let setting = format!("`keys({keys})`, a lag of {lag} ms");
        report.one(&format!("stale reads, {setting}"), trials, stale, |it| {
            simulate(it).stale_reads()
        });

        // Each write is one message, and each node gossips 29 times before the final reads.
        let messages = (100.0 + 2.0 * 29.0) / 200.0;
        report.one(&format!("messages, {setting}"), trials, messages, |it| simulate(it).messages());
    }

    // Nothing is sent again, so the nodes agree if the message of the last write arrives.
    report.one("converged, loss 0.3", Trials::new(40, 200), 0.7, |trials| {
        let lossy = pair.clone().loss(0.3).seed(trials.seed);
        lossy.survey(|_| Dynamo::new(2, 1, 1).without_repair(), trials.replications).converged()
    });
}

#[tier::full(library)]
fn at_most_a_tenth_of_the_intervals_miss_without_a_doubt() {
    let mut report = Report::default();
    for family in [queues, processes, heavy_tails, rare_events, requests, stores] {
        family(&mut report);
    }
    assert!(report.worst <= 10.0, "{} % miss:\n{}", report.worst, report.table);

    assert!(
        include_str!("calibration.md").contains(&report.table),
        "tests/library/calibration.md must have these rows:\n{}",
        report.table
    );
}
