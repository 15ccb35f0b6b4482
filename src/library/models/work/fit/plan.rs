//! What a fitted queue predicts for other loads and other numbers of servers.

use super::closed_loop::ClosedLoop;
use super::finding::Finding;
use super::goodness_of_fit::{mean, quantile};
use super::log::FittedLog;
use super::prediction::{Trust, in_words};
use super::replay::{Load, Outcome, Predicted};
use super::servers::smallest;
use pillars_core::checks::{at_least, positive, strict_probability, within};
use pillars_core::columns::Columns;
use pillars_core::number::short;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

/// The smallest number of requests in a run.
const REQUESTS: usize = 20_000;

/// The largest growth.
const MOST_GROWTH: f64 = 1000.0;

/// The factor by which traffic or utilisation may exceed the log's and still count as tested.
const TESTED: f64 = 1.1;

/// What a fitted queue predicts for a load and a number of servers; [`FittedLog::at`] returns it.
///
/// The times are infinite if the queue grows without end. All predictions are NaN if the log cannot
/// be right.
#[derive(Clone, Debug, PartialEq)]
pub struct Projection {
    /// The traffic relative to that of the log. For a closed loop it is the number of users.
    pub growth: f64,
    /// The number of servers.
    pub servers: usize,
    /// The share of the time for which the servers are busy or pause; above 1 if they are
    /// overloaded.
    pub utilisation: f64,
    /// The mean wait, including that of abandoned requests.
    pub wait: Predicted,
    /// The mean response time of the served requests.
    pub response: Predicted,
    /// The quantile for which `tail` stands, such as 0.95.
    pub quantile: f64,
    /// The time within which that share of all requests is answered. An abandoned request is never
    /// answered, so this is infinite if there are too many of them.
    pub tail: Predicted,
    /// The share of the requests that are abandoned.
    pub abandoned: Predicted,
    /// Whether the traffic or the utilisation is higher than in the log.
    pub extrapolates: bool,
    /// The verdict on the model.
    pub trust: Trust,
    /// The reason for the verdict.
    pub reason: String,
}

/// The number of servers that a load and an objective need; [`FittedLog::plan`] returns it.
#[derive(Clone, Debug, PartialEq)]
pub struct CapacityPlan {
    /// The smallest number of servers that meets the objective. It is `None` if the service times
    /// and the time outside the pool alone miss it, or if no queue fits the log.
    pub servers: Option<usize>,
    /// The predictions for that number and its neighbours.
    pub options: Vec<Projection>,
    /// Whether the traffic or the utilisation is higher than in the log.
    pub extrapolates: bool,
    /// The verdict on the model.
    pub trust: Trust,
    /// The reason for the verdict.
    pub reason: String,
    growth: f64,
    quantile: f64,
    within: f64,
    /// The quantile with unlimited servers, if time outside the pool is part of it.
    floor: Option<f64>,
    /// Whether the log shows only service times, because the system was nearly idle.
    is_idle: bool,
    /// The number of servers that the system is known to have at least, if the log shows no more.
    at_least: Option<usize>,
}

impl FittedLog {
    /// Predicts waits and response times for `growth` times the traffic of the log, with this many
    /// servers. Bursts and trends keep their shape; a closed loop gets `growth` times its users.
    ///
    /// # Panics
    /// If `growth` is not above 0 and at most 1,000, or `servers` is 0.
    #[track_caller]
    pub fn at(&self, growth: f64, servers: usize) -> Projection {
        const PLACE: &str = "FittedLog::at";
        within(PLACE, "growth", positive(PLACE, "growth", growth), 0.0, MOST_GROWTH);
        self.projected(growth, at_least(PLACE, "servers", servers, 1), 0.95)
    }

    /// Finds the number of servers with which the share `quantile` of all requests is answered
    /// within `seconds`, at `growth` times the traffic of the log. For example, `plan(2.0, 0.99,
    /// 0.5)` doubles the traffic, and asks for a 99th percentile of half a second.
    ///
    /// # Panics
    /// If `growth` is not above 0 and at most 1,000, `quantile` is not between 0 and 1, or `seconds`
    /// is not positive.
    #[track_caller]
    pub fn plan(&self, growth: f64, quantile: f64, seconds: f64) -> CapacityPlan {
        const PLACE: &str = "FittedLog::plan";
        within(PLACE, "growth", positive(PLACE, "growth", growth), 0.0, MOST_GROWTH);
        strict_probability(PLACE, "quantile", quantile);
        positive(PLACE, "response time", seconds);
        let mut known = BTreeMap::new();
        let mut with = |servers: usize| -> Projection {
            known
                .entry(servers)
                .or_insert_with(|| self.projected(growth, servers, quantile))
                .clone()
        };
        let is_plain = self.closed.is_none() && self.patience.is_none();
        let least = if is_plain { (growth * self.offered()) as usize + 1 } else { 1 };
        let floor = with(usize::MAX).tail.value;
        let servers = (floor <= seconds)
            .then(|| smallest(least, |servers| with(servers).tail.value <= seconds));
        let shown = servers.into_iter().flat_map(|it| (it - 1).max(1)..=it + 1);
        let options: Vec<Projection> = shown.map(&mut with).collect();
        CapacityPlan {
            servers,
            extrapolates: servers.is_some_and(|servers| with(servers).extrapolates),
            options,
            trust: self.trust,
            reason: self.held_out.reason.clone(),
            growth,
            quantile,
            within: if self.is_void() { f64::NAN } else { seconds },
            floor: (!self.model.mechanism.outside.is_empty()).then_some(floor),
            is_idle: self.is_idle(),
            at_least: (self.model.is_bound && !self.is_idle()).then_some(self.servers),
        }
    }

    /// The mean number of servers that all requests of the log would occupy.
    fn offered(&self) -> f64 {
        self.arrival_rate.mean * self.model.mechanism.occupancy()
    }

    fn projected(&self, growth: f64, servers: usize, p: f64) -> Projection {
        self.queue.check_trust();
        let load = growth * self.offered() / servers as f64;
        let [utilisation, wait, response, tail, abandoned] = if self.is_void() {
            [f64::NAN; 5].map(Predicted::exactly)
        } else if load >= 1.0 && self.closed.is_none() && self.patience.is_none() {
            [load, f64::INFINITY, f64::INFINITY, f64::INFINITY, 0.0].map(Predicted::exactly)
        } else {
            let runs = self.simulated(growth, servers, p);
            std::array::from_fn(|at| Predicted::of(runs.iter().map(|run| run[at])))
        };
        let logged = self.utilisation() * self.model.mechanism.occupancy() / self.service.mean;
        Projection {
            growth,
            servers,
            utilisation: utilisation.value,
            wait,
            response,
            quantile: p,
            tail,
            abandoned,
            extrapolates: growth > TESTED || utilisation.value > TESTED * logged,
            trust: self.trust,
            reason: self.held_out.reason.clone(),
        }
    }

    /// The utilisation, wait, response time, its quantile, and the share abandoned in each run.
    fn simulated(&self, growth: f64, servers: usize, p: f64) -> Vec<[f64; 5]> {
        let before = std::iter::once(&0.0).chain(&self.trace);
        let between: Vec<f64> =
            self.trace.iter().zip(before).map(|(b, a)| (b - a) / growth).collect();
        let has_pattern = |it: &Finding| matches!(it, Finding::Trend { .. } | Finding::Bursts);
        // A run lasts for many services of each busy server.
        let count = REQUESTS.max((100.0 * growth * self.offered()).min(1e6) as usize);
        let repeated = between.iter().cycle().take(count.next_multiple_of(between.len()));
        let mut now = 0.0;
        let times: Vec<f64> = repeated
            .map(|gap| {
                now += gap;
                now
            })
            .collect();
        // A pattern is measured as a whole; anything else after a warm-up.
        let (load, skipped) = match self.closed {
            Some(closed) => {
                let users = ((closed.users as f64 * growth).round() as usize).max(1);
                let count = count.max(20 * users);
                (Load::Closed(ClosedLoop { users, ..closed }, count), count / 10)
            }
            None if self.findings.iter().any(has_pattern) => (Load::Trace(&times), 0),
            None => (Load::Resampled(&between, count), count / 10),
        };
        let mechanism = &self.model.mechanism;
        mechanism.runs(load, &[(0, servers)], |run: &[Outcome]| {
            let run = &run[skipped..];
            let responses = || run.iter().map(Outcome::response);
            let work: f64 = run.iter().map(|it| (it.service + mechanism.pause).max(0.0)).sum();
            let time = run[run.len() - 1].arrival - run[0].arrival;
            [
                (work / time / servers as f64).min(1.0),
                mean(run.iter().map(|outcome| outcome.wait)),
                mean(responses()),
                quantile(responses().map(|response| response.min(f64::INFINITY)), p),
                mean(run.iter().map(|outcome| f64::from(outcome.service.is_nan()))),
            ]
        })
    }
}

/// The verdict, and a warning if a prediction goes beyond the log.
fn caveats(trust: Trust, reason: &str, extrapolates: bool) -> String {
    let beyond = " This extrapolates beyond the load of the log, and assumes that the servers share \
                  no bottleneck.";
    format!("{}{}", in_words(trust, reason), if extrapolates { beyond } else { "" })
}

fn percent(share: f64) -> String {
    format!("{} %", short(100.0 * share, 5))
}

impl Display for Projection {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        if !self.utilisation.is_nan() {
            let (growth, busy) = (short(self.growth, 3), short(100.0 * self.utilisation, 3));
            let (servers, share) = (self.servers, percent(self.quantile));
            write!(f, "Traffic × {growth}, servers: {servers}, busy {busy} % of the time; ")?;
            write!(f, "mean wait {}, mean response time {}, ", self.wait, self.response)?;
            write!(f, "{share} answered within {}", self.tail)?;
            if self.abandoned.high > 0.0 {
                write!(f, ", share abandoned {}", self.abandoned)?;
            }
            writeln!(f, ".")?;
        }
        f.write_str(&caveats(self.trust, &self.reason, self.extrapolates))
    }
}

impl CapacityPlan {
    /// The options as a table. `from` and `to` are the range of the quantile.
    pub fn table(&self) -> Columns {
        let column = |of: fn(&Projection) -> f64| self.options.iter().map(of).collect::<Vec<_>>();
        let meets = |it: &Projection| match it.tail {
            tail if tail.high <= self.within => "yes",
            tail if tail.value <= self.within => "probably",
            _ => "no",
        };
        let table = Columns::new(&format!("{} times the traffic", short(self.growth, 3)))
            .numbers("servers", &column(|it| it.servers as f64))
            .numbers("utilisation", &column(|it| it.utilisation))
            .numbers("mean response", &column(|it| it.response.value))
            .numbers(&format!("{} within", percent(self.quantile)), &column(|it| it.tail.value))
            .numbers("from", &column(|it| it.tail.low))
            .numbers("to", &column(|it| it.tail.high))
            .texts("enough", &self.options.iter().map(meets).collect::<Vec<_>>());
        match self.options.iter().any(|option| option.abandoned.high > 0.0) {
            true => table.numbers("abandoned", &column(|it| it.abandoned.value)),
            false => table,
        }
    }
}

impl Display for CapacityPlan {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        let (growth, within) = (short(self.growth, 3), short(self.within, 3));
        let objective = format!("{} of the requests within {within}", percent(self.quantile));
        match (self.servers, self.floor) {
            _ if self.within.is_nan() => writeln!(f, "There is no plan."),
            (None, None) => {
                writeln!(f, "No number of servers answers {objective}: the service takes longer.")
            }
            (None, Some(floor)) => writeln!(
                f,
                "No number of servers answers {objective}: the service and the time outside the pool take {}.",
                short(floor, 3)
            ),
            (Some(n), _) => {
                let at = if self.is_idle { "By the service times alone, at" } else { "At" };
                let answer = if n == 1 { "server answers" } else { "servers answer" };
                let has = self.at_least.filter(|has| *has > n);
                let spare = has.map(|has| format!("; the system already has at least {has}"));
                writeln!(
                    f,
                    "{at} {growth} times the traffic, {n} {answer} {objective}{}.",
                    spare.unwrap_or_default()
                )
            }
        }?;
        f.write_str(&caveats(self.trust, &self.reason, self.extrapolates))
    }
}
