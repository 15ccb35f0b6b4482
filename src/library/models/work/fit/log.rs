//! Queues fitted to a log of requests.

use super::closed_loop::ClosedLoop;
use super::filter::Filter;
use super::finding::{Finding, Scope};
use super::goodness_of_fit::{may_be_exponential, mean, moments};
use super::model::{Model, staffing_periods};
use super::prediction::{Compared, Prediction, Trust};
use super::request::Request;
use super::request_log::RequestLog;
use super::requests::{LEAST, Logged, Requests};
use super::test::Test;
use super::verdict::{Evidence, decide};
use super::{independence, plausibility, scope};
use crate::{Arrivals, Queue};
use pillars_core::number::short;
use pillars_core::sim::{Distribution, Estimate, Rng, Trials};
use std::fmt::{self, Display, Formatter};
use std::ops::Range;

/// 95 % of normally distributed values are within this many standard deviations of the mean.
const COVERED: f64 = 1.96;

/// The mean number of requests in progress below which a system without a queue is nearly idle.
const NEARLY_IDLE: f64 = 0.1;

/// The queue that fits a log of requests, and whether to trust it. [`RequestLog::fit`] and
/// [`Queue::fit_log`] return it.
#[derive(Clone, Debug)]
pub struct FittedLog {
    /// The name in Kendall's notation, such as `M/G/2`.
    pub name: String,
    /// The open queue with a constant load, for theory and simulation. It has the clients' patience,
    /// and its service times include the servers' pause. [`FittedLog::at`] also follows a closed
    /// loop and a load that changes.
    pub queue: Queue,
    /// The number of requests per unit of time.
    pub arrival_rate: Estimate,
    /// The mean service time.
    pub service: Estimate,
    /// The number of servers, given or estimated; the last one if it changes.
    pub servers: usize,
    /// The periods with a constant number of servers: when each begins, counted from the first
    /// arrival without the gaps between runs, and that number.
    pub staffing: Vec<(f64, usize)>,
    /// How long clients wait before they give up, if some did.
    pub patience: Option<Distribution>,
    /// The users and their think time, if the requests come from a closed loop.
    pub closed: Option<ClosedLoop>,
    /// Properties of the log that contradict a plain queue.
    pub findings: Vec<Finding>,
    /// The test of the model: what a fit to the first half of the log predicts for the second. If
    /// the number of servers changes, each period is halved.
    pub held_out: Prediction,
    /// The verdict of that test.
    pub trust: Trust,
    pub(super) model: Model,
    pub(super) trace: Vec<f64>,
    services: Distribution,
    utilisation: f64,
    scope: Scope,
    filter: Filter,
    /// The words for the unit of the arrival rate.
    per: &'static str,
}

impl Queue {
    /// Fits a queue to a log: the arrival time of each request, its service time without the wait
    /// before it, and the number of servers. The log may be in any order, such as the order of
    /// completion, and its times may be rounded.
    ///
    /// Such a log cannot show whether the queue predicts the right waits, so the result is not
    /// validated. [`RequestLog`] takes waits and response times too.
    ///
    /// ```
    /// # use pillars_core::sim::Rng;
    /// # use pillars_work::Queue;
    /// let mut chance = Rng::new(1917, 0, "log");
    /// let mut now = 0.0;
    /// let log: Vec<(f64, f64)> = (0..5000)
    ///     .map(|_| {
    ///         now += chance.exponential() / 8.0;
    ///         (now, 0.1 * chance.exponential())
    ///     })
    ///     .collect();
    /// let (came, took): (Vec<f64>, Vec<f64>) = log.into_iter().unzip();
    /// let fitted = Queue::fit_log(&came, &took, 1);
    /// assert_eq!(fitted.name, "M/M/1");
    /// assert!(fitted.arrival_rate.covers(8.0) && fitted.findings.is_empty());
    /// ```
    ///
    /// # Panics
    /// If there are fewer than 50 requests, the numbers of arrivals and service times differ, or a
    /// time is not finite.
    #[track_caller]
    pub fn fit_log(arrivals: &[f64], services: &[f64], servers: usize) -> FittedLog {
        const PLACE: &str = "Queue::fit_log";
        assert!(
            arrivals.len() == services.len() && arrivals.len() >= LEAST,
            "{PLACE}: at least {LEAST} requests are needed, each with its arrival and its service, but there are \
             {} arrivals and {} services",
            arrivals.len(),
            services.len()
        );
        let is_finite = |values: &[f64]| values.iter().all(|value| value.is_finite());
        assert!(
            is_finite(arrivals) && is_finite(services),
            "{PLACE}: an arrival or a service time is not a finite number; leave that request out"
        );
        assert!(servers > 0, "{PLACE}: there must be at least one server");
        FittedLog::of(PLACE, &RequestLog::new(arrivals).services(services).servers(servers))
    }
}

impl RequestLog {
    /// Fits a first-come-first-served queue to the log, and tests it: a fit to the first half
    /// predicts the second half from its arrival times alone. The result has the parameters of the
    /// whole log, the comparison, and a verdict.
    ///
    /// # What the fit learns
    /// | the log has | the fit |
    /// |---|---|
    /// | waits and service times | estimates the number of servers, even if it changes over time |
    /// | only response times | infers servers, waits and service times from the way in which requests overlap |
    /// | only service times | has no waits to compare with, so it is never validated |
    /// | abandoned requests | estimates the clients' patience |
    /// | a load that changes | follows the logged arrivals |
    /// | arrivals that follow the ends of earlier requests | uses a closed model, with a number of users and a think time |
    /// | rounded times | spreads the arrivals within their unit, which `resolution` or `Table::read_log` sets |
    ///
    /// # Logs of proxies
    /// | the log has | the fit |
    /// |---|---|
    /// | a queue behind the proxy, as behind HAProxy without a server's `maxconn` | uses the response times, because the logged service times include the wait |
    /// | requests that never reached a server | counts them, names them, and leaves them out |
    /// | quick requests that overtake the queue: health checks, static files, cache hits | leaves them out, and names them by path or file ending, or else estimates their number |
    /// | one backend with at least 90 % of the summed durations | fits that backend, and names the others |
    /// | several backends, or several machines with a queue each | predicts nothing, lists them, and prints the `filter` that selects one |
    /// | several machines that share the proxy's queue | fits them as one pool, and names them |
    /// | gaps between runs | leaves the gaps out. If the runs' response times show different numbers of servers, it prints the `filter` for the longest run instead of a prediction |
    /// | time outside the pool, such as HAProxy's `TR`, or `$request_time` minus `$upstream_response_time` | adds it to every predicted response time |
    /// | fewer than 0.1 requests in progress on average, and no queue | says that the system is nearly idle. A plan then rests on the service times alone |
    ///
    /// `Table::requests` takes these facts from a table. Without a table, give them with `kinds`,
    /// `backends`, `machines`, `unserved`, `outside` and `in_seconds`.
    ///
    /// # The test
    /// A closed loop is predicted from its users and their think time instead of the arrival times.
    /// Which requests to leave out is also learned from the first half. If only their durations tell
    /// which requests bypass the pool, the prediction leaves out the learned share of the arrivals at
    /// random.
    ///
    /// There is one exception to learning from the first half alone. Only the waits can show that the
    /// number of servers changes, so these periods are found in the whole log, and each period is
    /// halved.
    ///
    /// # Panics
    /// If there are fewer than 50 requests, or neither service times nor response times.
    #[track_caller]
    pub fn fit(&self) -> FittedLog {
        FittedLog::of("RequestLog::fit", self)
    }
}

/// The model of a whole log, and what is implausible or unusual about it.
fn examined(log: &Requests, times: &[f64], periods: &[Range<usize>]) -> (Model, Vec<Finding>) {
    let mut findings = plausibility::findings(log);
    let mut model = Model::of(log, times, periods);
    if findings.iter().any(|finding| matches!(finding, Finding::MixedUnits { .. })) {
        return (model, findings);
    }
    if let Some(closed) = model.closed_loop(log) {
        // A closed loop may keep its servers busy all the time, and the work of the last requests
        // lies beyond the last arrival.
        let full = 1.01 + 2.0 * closed.users as f64 / times.len() as f64;
        findings.retain(|it| !matches!(it, Finding::ImpossibleLoad { load } if *load < full));
        model.closed = Some(closed);
    }
    if !findings.iter().any(Finding::is_fatal) {
        findings.extend(model.findings(log));
    }
    (model, findings)
}

/// The findings of a log's scope, and those of the others that are not mere symptoms of them.
fn explained(log: &Requests, mut findings: Vec<Finding>) -> Vec<Finding> {
    if log.scope.findings().any(|it| it.is_fatal() || it.refutes()) {
        findings.retain(is_limit);
    }
    log.scope.findings().chain(findings).collect()
}

/// Whether a finding is about what the log can show, and so holds whatever the system is like.
fn is_limit(finding: &Finding) -> bool {
    matches!(
        finding,
        Finding::ServersUnknown { .. }
            | Finding::CoarseTimes { .. }
            | Finding::Idle { .. }
            | Finding::MixedUnits { .. }
    )
}

/// Whether a prediction makes sense, and the log has something to compare it with.
fn allows_a_test(log: &Requests, findings: &[Finding]) -> bool {
    log.logged != Logged::Services && !findings.iter().any(Finding::is_fatal)
}

/// The finding that so few requests were in progress that they can hardly test a queue.
fn idleness(log: &Requests, findings: &[Finding]) -> Option<Finding> {
    let in_progress = plausibility::offered(log);
    let has_waits = log.logged == Logged::Both
        && mean(log.all.iter().map(|request| request.wait)) > NEARLY_IDLE * log.duration;
    let is_wrong = findings.iter().any(|it| it.is_fatal() && !it.is_mixture());
    (in_progress < NEARLY_IDLE && log.logged != Logged::Services && !has_waits && !is_wrong)
        .then_some(Finding::NearlyIdle { in_progress })
}

impl FittedLog {
    #[track_caller]
    fn of(place: &str, source: &RequestLog) -> Self {
        let all = Requests::of(place, source);
        let (log, filter) = scope::narrowed(source, all.clone());
        let (times, periods) = (log.times(), staffing_periods(&log));
        let (model, findings) = examined(&log, &times, &periods);
        let mut findings = explained(&log, findings);

        let mut requests: Vec<Request> = model.requests.clone();
        requests.sort_by(|a, b| a.spread.total_cmp(&b.spread));
        let between: Vec<f64> =
            requests.array_windows().map(|[one, next]| next.spread - one.spread).collect();
        let (known, mut chance) = (&model.mechanism.services, Rng::new(0, 0, "unknown services"));
        let service = |request: &Request| match request.service {
            logged if logged >= 0.0 => logged,
            _ => known[chance.below(known.len())],
        };
        let services: Vec<f64> = requests.iter().map(service).collect();
        if !log.scope.findings().any(|it| it.is_fatal() || it.refutes()) {
            findings.extend(independence::findings(&times[1..], &between, &services));
        }
        let known = if known.len() == services.len() && log.logged == Logged::Services {
            &services
        } else {
            known
        };

        let ((mean_between, spread), (mean, scv)) = (moments(&between), moments(known));
        let estimate = |mean: f64, scv: f64, n: usize| Estimate {
            mean,
            half_width: COVERED * mean * (scv / n as f64).sqrt(),
            n,
        };
        let (arrivals, is_poisson) = independence::renewal(&between);
        let (is_memoryless, pause) = (may_be_exponential(known), model.mechanism.pause);
        let occupancy = if is_memoryless && pause == 0.0 {
            Distribution::exponential(mean)
        } else {
            Distribution::empirical(&known.iter().map(|it| it + pause).collect::<Vec<_>>())
        };
        let servers = model.servers();
        let patience = model.mechanism.patience.as_ref().map(|it| it.distribution());
        let queue = patience
            .clone()
            .into_iter()
            .fold(Queue::new(arrivals, occupancy, servers), Queue::patience);
        let letter = |is_it: bool| if is_it { "M" } else { "G" };
        let served = requests.iter().filter(|request| !request.is_abandoned).count() as f64;
        let staffed = periods.iter().zip(&model.staffing).map(|(period, (_, servers))| {
            *servers as f64 * (times[period.end.min(times.len() - 1)] - times[period.start])
        });
        let mut fit = Self {
            name: format!("{}/{}/{servers}", letter(is_poisson), letter(is_memoryless)),
            queue,
            arrival_rate: estimate(1.0 / mean_between, spread, between.len()),
            service: estimate(mean, scv, known.len()),
            servers,
            staffing: model.staffing.iter().map(|(first, count)| (times[*first], *count)).collect(),
            patience,
            closed: model.closed,
            findings,
            trust: Trust::NotValidated,
            held_out: Prediction::none(),
            trace: times[1..].to_vec(),
            services: Distribution::empirical(known),
            utilisation: (served - 1.0) * mean / staffed.sum::<f64>(),
            model,
            scope: log.scope.clone(),
            filter,
            // Saved notebooks have the general words for exact logs with waits, such as pgbench's.
            per: if log.is_in_seconds && (log.logged != Logged::Both || log.resolution > 0.0) {
                "a second"
            } else {
                "per unit of time"
            },
        };
        let is_testable = allows_a_test(&log, &fit.findings);
        let test = is_testable.then(|| Test::of_second_half(source, &all, fit.closed.is_some()));
        let evidence = Evidence {
            log: &log,
            rows: source.arrivals.len(),
            findings: &fit.findings,
            test: test.flatten(),
            miscalibration: is_testable.then(|| fit.miscalibration(&log, periods)).flatten(),
            idleness: idleness(&log, &fit.findings),
        };
        let (idle, (held_out, is_idle)) = (evidence.idleness, decide(&evidence));
        if is_idle {
            fit.findings.retain(|it| is_limit(it) || log.scope.findings().any(|own| own == *it));
            fit.findings.extend(idle);
        }
        fit.queue.is_distrusted = held_out.trust == Trust::NotTrusted;
        Self { trust: held_out.trust, held_out, ..fit }
    }

    /// Plans rest on the model of the whole log, and on its long run. If that model was calibrated,
    /// this is the mean wait with which it misses the logged one.
    fn miscalibration(&self, log: &Requests, periods: Vec<Range<usize>>) -> Option<Compared> {
        if !self.model.is_calibrated {
            return None;
        }
        let is_steady = periods.len() == 1;
        let whole =
            Prediction::of(&Test::of_parts(self.model.clone(), log.clone(), periods)).wait?;
        let steady =
            is_steady.then(|| Compared { predicted: self.at(1.0, self.servers).wait, ..whole });
        steady.into_iter().chain([whole]).find(|wait| !wait.is_within(2.0))
    }

    /// Predicts a log that the fit has not seen, such as the next hour or a higher load, and
    /// compares the prediction with it. The model keeps its number of servers, unless the other log
    /// gives one, and leaves out the kinds of requests that it left out of its own log.
    ///
    /// # Panics
    /// As [`RequestLog::fit`].
    #[track_caller]
    pub fn predict(&self, other: &RequestLog) -> Prediction {
        let all = Requests::of("FittedLog::predict", other);
        if self.is_void() {
            let reason = self.held_out.reason.clone();
            return Prediction { trust: Trust::NotTrusted, reason, ..Prediction::none() };
        }
        let (log, Filter { durations, .. }) = scope::narrowed(other, all.clone());
        let times = log.times();
        let (own, findings) = examined(&log, &times, &staffing_periods(&log));
        let mut findings = explained(&log, findings);
        findings.extend(self.findings.iter().filter(|it| it.refutes()));
        let model = Model {
            staffing: vec![(0, log.servers.unwrap_or(self.servers))],
            closed: own.closed,
            ..self.model.clone()
        };
        let filter = Filter { durations, ..self.filter.clone() };
        let test = allows_a_test(&log, &findings)
            .then(|| Test::of_unseen(model, &filter, other, &all, &|_| false));
        let evidence = Evidence {
            log: &log,
            rows: other.arrivals.len(),
            findings: &findings,
            test: test.flatten(),
            miscalibration: None,
            idleness: None,
        };
        decide(&evidence).0
    }

    /// The share of the time for which the servers were busy, without their pauses.
    pub fn utilisation(&self) -> f64 {
        self.utilisation
    }

    /// The queue in one line, and a line for each finding that the verdict does not tell.
    pub fn summary(&self) -> String {
        let queue = match self.is_void() {
            _ if self.is_idle() => self.held_out.verdict(),
            true => "No queue fits this log.".to_owned(),
            false => format!(
                "{}: {} requests {}, each takes {}; the servers are busy {} % of the time",
                self.name,
                self.arrival_rate,
                self.per,
                self.service,
                short(100.0 * self.utilisation, 3)
            ),
        };
        // Without a queue, the number of servers and the precision of the times do not matter.
        let is_moot = |it: &Finding| {
            (self.is_idle() || self.is_void())
                && matches!(
                    it,
                    Finding::ServersUnknown { .. }
                        | Finding::CoarseTimes { .. }
                        | Finding::SeveralMachines { .. }
                )
        };
        let findings =
            self.findings.iter().filter(|it| !is_moot(it)).map(|it| self.scope.sentence(it));
        let others = findings.filter(|finding| *finding != self.held_out.reason);
        others.fold(queue, |text, finding| text + "\n- " + &finding)
    }

    /// Whether the system was [nearly idle](Finding::NearlyIdle). The summary then has the verdict.
    pub fn is_idle(&self) -> bool {
        self.findings.iter().any(|finding| matches!(finding, Finding::NearlyIdle { .. }))
    }

    /// Whether the log cannot be right as it stands, or is that of several systems.
    pub(super) fn is_void(&self) -> bool {
        self.findings.iter().any(Finding::is_fatal)
    }

    /// The queue with the arrivals of the log and service times drawn at random from it. Use it to
    /// find out what more servers or another discipline would have changed.
    ///
    /// To compare load balancing policies or [hedged requests](crate::Balancer::hedge_after),
    /// use `Balancer::new(log.arrivals(), log.services(), 3)`.
    pub fn replay(&self) -> Queue {
        let queue = Queue::new(self.arrivals(), self.services.clone(), self.servers);
        Queue { is_distrusted: self.queue.is_distrusted, ..queue }
    }

    /// Trials that use the whole log, for models with its arrivals.
    pub fn trials(&self) -> Trials {
        // Trials have an additional tenth for the warm-up.
        Trials::new(10, self.trace.len() * 10 / 11)
    }

    /// The arrivals of the log, for other models.
    pub fn arrivals(&self) -> Arrivals {
        Arrivals::trace(&self.trace)
    }

    /// The service times of the log, for other models.
    pub fn services(&self) -> Distribution {
        self.services.clone()
    }
}

impl Display for FittedLog {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        f.write_str(&self.summary())?;
        if self.is_idle() { Ok(()) } else { write!(f, "\n{}", self.held_out) }
    }
}
