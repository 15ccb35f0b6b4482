//! Autoscaling of a recorded load: by the current load, by forecasts, and with knowledge of the
//! future.
//!
//! ```
//! # use pillars_intelligence::{Autoscaler, Scaling, Trace};
//! let trace = Trace::level(400.0).day(96, 0.6).noise(0.03);
//! let service = Scaling::new(10.0, 0.5).start_up(3);
//! let load = trace.values(5 * 96, 1, 0);
//! let late = service.run(&load, 2 * 96, &Autoscaler::utilization(0.95));
//! let knows = service.run(&load, 2 * 96, &Autoscaler::oracle());
//! assert!(knows.violated == 0.0 && late.violated > 0.0);
//! ```

use super::forecast::{Fitted, Forecaster};
use super::trace::Trace;
use pillars_core::checks::{at_least, not_negative, positive, series, several, within};
use pillars_core::columns::Columns;
use pillars_core::roots::Bracket;
use pillars_core::sim::{Estimate, Trials, replicate};
use pillars_work::erlang_c;
use std::fmt;
use std::sync::Arc;

/// A service that is scaled on a load trace, with one queue for all servers.
///
/// Each step has a load in requests per second. A step is violated if more than 5 % of its requests
/// would wait longer than allowed in the queue M/M/c, by the Erlang C formula. Steps are assumed to
/// be much longer than waits, so each step is in its steady state and leaves no queue to the next
/// one.
#[derive(Clone, Debug, PartialEq)]
pub struct Scaling {
    rate: f64,
    /// The largest load that 0, 1, 2 … servers carry.
    carried: Vec<f64>,
    start_up: usize,
    least: usize,
    wait: f64,
    part: f64,
}

/// The largest number of servers.
const MOST: usize = 1000;

/// An autoscaler for [`Scaling`], which decides after each step how many servers the service should
/// have.
///
/// ```
/// # use pillars_intelligence::{Autoscaler, Scaling, Trace};
/// let load = Trace::level(400.0).day(96, 0.6).noise(0.03).values(5 * 96, 1, 0);
/// let service = Scaling::new(10.0, 0.5).start_up(3);
/// let tight = service.run(&load, 2 * 96, &Autoscaler::utilization(0.95));
/// let roomy = service.run(&load, 2 * 96, &Autoscaler::utilization(0.7));
/// assert!(roomy.violated < tight.violated && roomy.servers > tight.servers);
/// ```
#[derive(Clone)]
pub struct Autoscaler {
    kind: Kind,
}

type Custom = Arc<dyn Fn(&Outlook) -> usize + Send + Sync>;

#[derive(Clone)]
enum Kind {
    Fixed(usize),
    Utilization { target: f64, patience: usize },
    Threshold { low: f64, high: f64, step: usize },
    Predictive { forecaster: Forecaster, headroom: f64 },
    Oracle,
    Custom { name: String, decide: Custom },
}

/// What an autoscaler knows at the end of a step.
#[derive(Clone, Copy, Debug)]
pub struct Outlook<'a> {
    /// The loads of all steps so far, in requests per second, the latest one last.
    pub loads: &'a [f64],
    /// The number of servers that work.
    pub ready: usize,
    /// The number of servers that are starting.
    pub starting: usize,
    /// The number of steps that a server takes to start.
    pub start_up: usize,
    /// The service that is scaled; [`Scaling::needed`] tells how many servers a load needs.
    pub service: &'a Scaling,
}

/// The result of [`Scaling::run`].
#[derive(Clone, Debug, PartialEq)]
pub struct ScalingRun {
    /// The share of the steps (0 to 1) that were violated.
    pub violated: f64,
    /// The cost: the mean number of servers, including those that start. Multiply it by hours to
    /// get server-hours.
    pub servers: f64,
    /// How many times the number of servers changed.
    pub changes: usize,
    /// The load of each counted step, in requests per second.
    pub loads: Vec<f64>,
    /// The number of working servers in each counted step.
    pub ready: Vec<f64>,
    /// The number of servers that each counted step needed.
    pub needed: Vec<f64>,
}

/// The results of [`Scaling::simulate`], as means with confidence intervals over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ScalingSurvey {
    /// The share of the steps (0 to 1) that were violated.
    pub violated: Estimate,
    /// The cost: the mean number of servers, including those that start.
    pub servers: Estimate,
    /// The number of changes per 100 steps.
    pub changes: Estimate,
}

impl Scaling {
    /// A service whose servers each answer `rate` requests per second, and where at most 5 % of the
    /// requests may wait longer than `wait` seconds. By default servers start at once, and there is
    /// at least one.
    ///
    /// # Panics
    /// If `rate` is not positive, or `wait` is negative.
    #[track_caller]
    pub fn new(rate: f64, wait: f64) -> Self {
        let rate = positive("Scaling::new", "rate of a server", rate);
        not_negative("Scaling::new", "wait that is allowed", wait);
        let mut made = Self { rate, carried: vec![], start_up: 0, least: 1, wait, part: 0.05 };
        made.carry();
        made
    }

    /// Sets the share of requests (0 to 1) that may wait longer. The default is 0.05.
    ///
    /// # Panics
    /// If `part` is not above 0 and below 1.
    #[track_caller]
    pub fn late(mut self, part: f64) -> Self {
        self.part = within("Scaling::late", "part that may wait longer", part, 1e-9, 1.0 - 1e-9);
        self.carry();
        self
    }

    /// Sets how many steps a server takes to start: a server requested at the end of step t works
    /// from step t + 1 + `steps` on. The default is 0.
    pub fn start_up(self, steps: usize) -> Self {
        Self { start_up: steps, ..self }
    }

    /// Sets the smallest number of servers. The default is 1.
    ///
    /// # Panics
    /// If `servers` is not from 1 to 1000.
    #[track_caller]
    pub fn at_least(self, servers: usize) -> Self {
        assert!(
            (1..=MOST).contains(&servers),
            "Scaling::at_least: there must be from 1 to {MOST} servers, but there are {servers}"
        );
        Self { least: servers, ..self }
    }

    /// The number of requests per second that one server answers.
    pub fn rate(&self) -> f64 {
        self.rate
    }

    /// The probability that a request waits longer than allowed, with this many servers and a load
    /// in requests per second, by the Erlang C formula: C(c, a) e^(-(c μ - λ) t). It is 1 if the
    /// servers are overloaded.
    pub fn waits(&self, servers: usize, load: f64) -> f64 {
        if load <= 0.0 {
            return 0.0;
        }
        let spare = servers as f64 * self.rate - load;
        match erlang_c(servers, load / self.rate) {
            Ok(waits) => waits * (-spare * self.wait).exp(),
            Err(_) => 1.0,
        }
    }

    /// The smallest number of servers that carries a load, in requests per second, without a
    /// violation; 1000 at most.
    pub fn needed(&self, load: f64) -> usize {
        self.carried.partition_point(|carried| *carried < load).clamp(self.least, MOST)
    }

    /// Computes the capacity of each number of servers, by bisection between that of one server
    /// fewer and an upper bound.
    fn carry(&mut self) {
        let mut carried = vec![0.0];
        for servers in 1..=MOST {
            let low: f64 = carried[servers - 1];
            let high = (servers as f64 * self.rate).min(low + 2.0 * self.rate);
            let is_carried = |load| self.waits(servers, load) <= self.part;
            carried.push(Bracket::new(low, high).bisect(26, is_carried).low);
        }
        self.carried = carried;
    }

    /// Runs an autoscaler on a series of loads, in requests per second. The first `train` steps are
    /// its history: forecasts are fitted to them, and they are not counted. At first there are
    /// enough servers for the steps for which it is too late to start any.
    ///
    /// # Panics
    /// If `train` is 0, no steps follow the history, or a load is negative or not finite.
    #[track_caller]
    pub fn run(&self, loads: &[f64], train: usize, scaler: &Autoscaler) -> ScalingRun {
        const PLACE: &str = "Scaling::run";
        at_least(PLACE, "steps of history", train, 1);
        series(PLACE, "trace", loads, train + 1);
        if let Some(bad) = loads.iter().find(|load| **load < 0.0) {
            panic!("{PLACE}: each load must be at least 0, but one is {bad}");
        }
        let mut fitted = match &scaler.kind {
            Kind::Predictive { forecaster, .. } => Some(forecaster.fit(&loads[..train])),
            _ => None,
        };
        let soon = &loads[train - 1..loads.len().min(train + self.start_up + 1)];
        let mut ready = self.needed(soon.iter().copied().fold(0.0, f64::max));
        // The steps at which starting servers will be ready, the latest one last.
        let mut starting: Vec<usize> = vec![];
        let mut quiet = 0;
        let mut run = ScalingRun {
            violated: 0.0,
            servers: 0.0,
            changes: 0,
            loads: loads[train..].to_vec(),
            ready: vec![],
            needed: vec![],
        };
        for step in train - 1..loads.len() {
            if step >= train {
                let before = starting.len();
                starting.retain(|at| *at > step);
                ready += before - starting.len();
                let needed = self.needed(loads[step]);
                let fails = self.carried[ready.min(MOST)] < loads[step];
                run.violated += f64::from(u8::from(fails));
                run.servers += (ready + starting.len()) as f64;
                run.ready.push(ready as f64);
                run.needed.push(needed as f64);
                if let Some(fitted) = &mut fitted {
                    fitted.observe(loads[step]);
                }
            }
            let all = ready + starting.len();
            let seen = Outlook {
                loads: &loads[..=step],
                ready,
                starting: starting.len(),
                start_up: self.start_up,
                service: self,
            };
            let wanted = scaler.wanted(&seen, fitted.as_ref(), loads).clamp(self.least, MOST);
            let wanted = match scaler.kind {
                // It waits for a while before it removes servers.
                Kind::Utilization { patience, .. } if wanted < all => {
                    quiet += 1;
                    if quiet > patience { wanted } else { all }
                }
                _ => {
                    quiet = 0;
                    wanted
                }
            };
            run.changes += usize::from(wanted != all && step >= train);
            for _ in all..wanted {
                starting.push(step + 1 + self.start_up);
            }
            for _ in wanted..all {
                if starting.pop().is_none() {
                    ready -= 1;
                }
            }
        }
        let steps = run.loads.len() as f64;
        run.violated /= steps;
        run.servers /= steps;
        run
    }

    /// Runs an autoscaler on several replications of a synthetic load of `steps` steps each.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// As [`Scaling::run`]; if there are fewer than 2 replications.
    #[track_caller]
    pub fn simulate(
        &self,
        trace: &Trace,
        steps: usize,
        train: usize,
        scaler: &Autoscaler,
        trials: Trials,
    ) -> ScalingSurvey {
        let Trials { replications, seed, .. } = trials;
        several("Scaling::simulate", replications);
        at_least("Scaling::simulate", "steps", steps, train + 1);
        let all = replicate(replications, |replication| {
            let run = self.run(&trace.values(steps, seed, replication), train, scaler);
            let changes = 100.0 * run.changes as f64 / run.loads.len() as f64;
            [run.violated, run.servers, changes]
        });
        let over = |part: usize| Estimate::of(&all.iter().map(|one| one[part]).collect::<Vec<_>>());
        ScalingSurvey {
            violated: over(0).with_bound((steps - train) as f64),
            servers: over(1),
            changes: over(2),
        }
    }

    /// Compares autoscalers by cost and violations, with one row for each `scaler`: the mean number
    /// of `servers`, the share of steps `violated` (0 to 1), and their half widths. To draw the
    /// curve of one method, give it with several targets or head-rooms.
    ///
    /// # Panics
    /// As [`Scaling::simulate`]; if `scalers` is empty.
    #[track_caller]
    pub fn curve(
        &self,
        trace: &Trace,
        steps: usize,
        train: usize,
        scalers: &[Autoscaler],
        replications: usize,
        seed: u64,
    ) -> Columns {
        at_least("Scaling::curve", "scalers", scalers.len(), 1);
        let trials = Trials::runs(several("Scaling::curve", replications)).seed(seed);
        let surveys: Vec<ScalingSurvey> = scalers
            .iter()
            .map(|scaler| self.simulate(trace, steps, train, scaler, trials))
            .collect();
        let of = |part: fn(&ScalingSurvey) -> f64| surveys.iter().map(part).collect::<Vec<_>>();
        let names: Vec<String> = scalers.iter().map(|scaler| scaler.to_string()).collect();
        Columns::new("violations against cost")
            .texts("scaler", &names.iter().map(String::as_str).collect::<Vec<_>>())
            .numbers("servers", &of(|s| s.servers.mean))
            .numbers("servers ±", &of(|s| s.servers.half_width))
            .numbers("violated", &of(|s| s.violated.mean))
            .numbers("violated ±", &of(|s| s.violated.half_width))
    }
}

impl ScalingRun {
    /// One row for each counted step, with the columns `step`, `load` (requests per second),
    /// `ready` and `needed` (servers).
    pub fn columns(&self) -> Columns {
        let steps: Vec<f64> = (0..self.loads.len()).map(|step| step as f64).collect();
        Columns::new("servers on a trace")
            .numbers("step", &steps)
            .numbers("load", &self.loads)
            .numbers("ready", &self.ready)
            .numbers("needed", &self.needed)
    }
}

impl Autoscaler {
    /// A constant number of servers, for comparison.
    pub fn fixed(servers: usize) -> Self {
        Kind::Fixed(servers).into()
    }

    /// Keeps the utilisation of the servers at `target` (0 to 1), as the Horizontal Pod Autoscaler
    /// of Kubernetes does. It removes servers at once; see [`Autoscaler::patience`].
    ///
    /// # Panics
    /// If `target` is not from 0.01 to 1.
    #[track_caller]
    pub fn utilization(target: f64) -> Self {
        within("Autoscaler::utilization", "target", target, 0.01, 1.0);
        Kind::Utilization { target, patience: 0 }.into()
    }

    /// Removes servers only after it has wanted fewer for this many steps. Only for
    /// [`Autoscaler::utilization`]; the default is 0.
    ///
    /// # Panics
    /// For any other autoscaler.
    #[track_caller]
    pub fn patience(mut self, steps: usize) -> Self {
        let name = self.to_string();
        match &mut self.kind {
            Kind::Utilization { patience, .. } => *patience = steps,
            _ => {
                panic!(
                    "Autoscaler::patience: only Autoscaler::utilization has a patience, but this \
                     is {name}"
                )
            }
        }
        self
    }

    /// Adds `step` servers when the utilisation (0 to 1) is above `high`, and removes as many when
    /// it is below `low`.
    ///
    /// # Panics
    /// If it is not 0 <= `low` < `high` <= 1, or `step` is 0.
    #[track_caller]
    pub fn threshold(low: f64, high: f64, step: usize) -> Self {
        assert!(
            0.0 <= low && low < high && high <= 1.0 && step >= 1,
            "Autoscaler::threshold: thresholds must be 0 <= low < high <= 1 and the step at least 1, \
             but they are {low} and {high}, and the step is {step}"
        );
        Kind::Threshold { low, high, step }.into()
    }

    /// Starts the servers that the forecast load needs by the time when they are ready. `headroom`
    /// multiplies the forecast: 1.1 allows for a tenth more load.
    ///
    /// # Panics
    /// If `headroom` is not a positive number.
    #[track_caller]
    pub fn predictive(forecaster: Forecaster, headroom: f64) -> Self {
        positive("Autoscaler::predictive", "head-room", headroom);
        Kind::Predictive { forecaster, headroom }.into()
    }

    /// Knows the future loads: no step is violated, with as few servers as possible. It is the
    /// lower bound on the cost without violations.
    pub fn oracle() -> Self {
        Kind::Oracle.into()
    }

    /// Your own rule: a function that returns the wanted number of servers, including those that
    /// start, at the end of each step. `name` is what charts and tables show.
    pub fn custom(name: &str, decide: impl Fn(&Outlook) -> usize + Send + Sync + 'static) -> Self {
        Kind::Custom { name: name.to_owned(), decide: Arc::new(decide) }.into()
    }

    fn wanted(&self, seen: &Outlook, fitted: Option<&Fitted>, loads: &[f64]) -> usize {
        let now = seen.loads[seen.loads.len() - 1];
        let (all, service) = (seen.ready + seen.starting, seen.service);
        match &self.kind {
            Kind::Fixed(servers) => *servers,
            Kind::Utilization { target, .. } => (now / (service.rate * target)).ceil() as usize,
            Kind::Threshold { low, high, step } => {
                let busy = now / (service.rate * seen.ready.max(1) as f64);
                if busy > *high && seen.starting == 0 {
                    all + step
                } else if busy < *low {
                    all.saturating_sub(*step)
                } else {
                    all
                }
            }
            Kind::Predictive { headroom, .. } => {
                let Some(fitted) = fitted else { return all };
                // A server removed now is missing until another one has started.
                let ahead = fitted.forecast(seen.start_up + 1);
                let most = ahead.into_iter().fold(0.0, f64::max);
                service.needed(most * headroom)
            }
            Kind::Oracle => {
                let from = seen.loads.len();
                let to = (from + seen.start_up + 1).min(loads.len());
                let most = loads[from..to].iter().copied().fold(0.0, f64::max);
                service.needed(most)
            }
            Kind::Custom { decide, .. } => decide(seen),
        }
    }
}

impl From<Kind> for Autoscaler {
    fn from(kind: Kind) -> Self {
        Self { kind }
    }
}

/// For example "predictive, Holt, head-room 1.1".
impl fmt::Display for Autoscaler {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            Kind::Fixed(servers) => write!(f, "always {servers}"),
            Kind::Utilization { target, patience: 0 } => write!(f, "reactive, target {target}"),
            Kind::Utilization { target, patience } => {
                write!(f, "reactive, target {target}, patience {patience}")
            }
            Kind::Threshold { low, high, .. } => write!(f, "thresholds {low} and {high}"),
            Kind::Predictive { forecaster, headroom } => {
                write!(f, "predictive, {forecaster}, head-room {headroom}")
            }
            Kind::Oracle => write!(f, "oracle"),
            Kind::Custom { name, .. } => write!(f, "{name}"),
        }
    }
}

impl fmt::Debug for Autoscaler {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}
