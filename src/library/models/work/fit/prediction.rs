//! Predictions for requests that a model has not seen, beside what happened to them.

use super::finding::Finding;
use super::goodness_of_fit::{UNUSUAL, mean, quantile};
use super::model::{Model, NEGLIGIBLE, delay, unexplained};
use super::replay::{Load, Outcome, Predicted};
use super::request::Request;
use super::requests::{Logged, Requests};
use super::servers::{implied_waits, shows_a_queue};
use pillars_core::columns::Columns;
use pillars_core::number::{grouped, short};
use std::fmt::{self, Display, Formatter};
use std::ops::Range;

/// The factor by which a predicted mean may miss.
const CLOSE: f64 = 1.5;

/// The smallest number of waiting requests that tests a queue.
const WAITING: usize = 3;

/// The smallest slowdown in crowded seconds that tests a queue.
const CROWDING: f64 = 0.2;

/// The verdict on a fitted queue.
///
/// ```
/// # use pillars_work::{Queue, Trust};
/// let arrivals: Vec<f64> = (0..100).map(|at| 0.37 * f64::from(at)).collect();
/// // Without observed waits there is nothing to compare.
/// assert_eq!(Queue::fit_log(&arrivals, &[0.25; 100], 1).trust, Trust::NotValidated);
/// // These are milliseconds beside seconds.
/// assert_eq!(Queue::fit_log(&arrivals, &[250.0; 100], 1).trust, Trust::NotTrusted);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trust {
    /// The model has predicted requests that it had not seen: within a factor of 1.5, or with a
    /// difference that chance explains while the requests queue just as in the model.
    Validated,
    /// The prediction has failed, or the log contradicts the model.
    NotTrusted,
    /// The log cannot test the model, for example because it has no waits.
    NotValidated,
}

impl Display for Trust {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        f.write_str(match self {
            Self::Validated => "validated",
            Self::NotTrusted => "not to be trusted",
            Self::NotValidated => "not validated",
        })
    }
}

/// A predicted value beside the observed one.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Compared {
    /// What the model gives.
    pub predicted: Predicted,
    /// What the log has.
    pub observed: f64,
}

impl Compared {
    /// The predicted value divided by the observed one; 1 if both are 0.
    pub fn ratio(&self) -> f64 {
        if self.predicted.value == self.observed {
            1.0
        } else {
            self.predicted.value / self.observed
        }
    }

    pub(super) fn is_within(&self, factor: f64) -> bool {
        (1.0 / factor..=factor).contains(&self.ratio())
    }

    /// Whether the prediction misses by more than a factor, and by more than chance.
    fn misses(&self, factor: f64) -> bool {
        !self.is_within(factor) && !self.predicted.covers(self.observed)
    }
}

/// What a fitted queue predicts for requests that it has not seen, beside what happened to them.
///
/// The prediction takes only the arrival times of these requests, and for a closed loop only the
/// users and their think time. A measure is `None` if the log does not have it, and all are if the
/// log cannot be right.
#[derive(Clone, Debug, PartialEq)]
pub struct Prediction {
    /// The verdict.
    pub trust: Trust,
    /// The reason for the verdict.
    pub reason: String,
    /// The number of predicted requests.
    pub requests: usize,
    /// The mean wait, including that of abandoned requests.
    pub wait: Option<Compared>,
    /// The 95th percentile of the waits.
    pub wait_95: Option<Compared>,
    /// The mean response time of the served requests.
    pub response: Option<Compared>,
    /// The 95th percentile of the response times.
    pub response_95: Option<Compared>,
    /// The mean service time.
    pub service: Option<Compared>,
    /// The share of the requests that were abandoned.
    pub abandoned: Option<Compared>,
    /// The requests per unit of time of a closed loop.
    pub throughput: Option<Compared>,
    /// For a log with coarse times: how much longer a response takes in a crowded second than in a
    /// quiet one, such as 0.5 for half as long again.
    pub crowding: Option<Compared>,
}

/// The measures of a [`Prediction`], in the order of its fields.
fn measures(outcomes: &[Outcome], parts: &[Range<usize>], log: &Requests) -> [f64; 8] {
    let all = || parts.iter().flat_map(|part| &outcomes[part.clone()]);
    let (waits, responses) = (|| all().map(|it| it.wait), || all().map(Outcome::response));
    let logged = all().map(|it| log.rounded((it.arrival, it.wait + it.service)));
    let time = |part: &Range<usize>| outcomes[part.end - 1].arrival - outcomes[part.start].arrival;
    [
        mean(waits()),
        quantile(waits(), 0.95),
        mean(responses()),
        quantile(responses(), 0.95),
        mean(all().map(|outcome| outcome.service)),
        mean(all().map(|outcome| f64::from(outcome.service.is_nan()))),
        all().count() as f64 / parts.iter().map(time).sum::<f64>(),
        if log.is_blurred() { log.crowding(logged).ratio - 1.0 } else { f64::NAN },
    ]
}

impl Prediction {
    /// A verdict without a prediction.
    pub(super) fn none(trust: Trust, reason: String) -> Self {
        Self::with(trust, reason, 0, [None; 8])
    }

    fn with(
        trust: Trust,
        reason: String,
        requests: usize,
        compared: [Option<Compared>; 8],
    ) -> Self {
        let [wait, wait_95, response, response_95, service, abandoned, throughput, crowding] =
            compared;
        Self {
            trust,
            reason,
            requests,
            wait,
            wait_95,
            response,
            response_95,
            service,
            abandoned,
            throughput,
            crowding,
        }
    }

    /// Predicts the requests in `parts`, one for each period of the model's staffing. The simulation
    /// runs through the whole log, so that it meets them with a queue.
    pub(super) fn of(
        model: &Model,
        log: &Requests,
        times: &[f64],
        parts: &[Range<usize>],
        findings: &[Finding],
    ) -> Self {
        let refuted = findings.iter().find(|finding| finding.is_fatal());
        let refuted = refuted.or_else(|| findings.iter().find(|finding| finding.refutes()));
        match refuted {
            Some(finding) if finding.is_fatal() || log.logged == Logged::Services => {
                return Self::none(Trust::NotTrusted, log.scope.sentence(finding));
            }
            None if log.logged == Logged::Services => {
                let reason = "the log has neither waits nor response times to compare with";
                return Self::none(Trust::NotValidated, reason.to_owned());
            }
            _ => {}
        }
        let load = model.closed.map_or(Load::Trace(times), |it| Load::Closed(it, times.len()));

        let runs = model.mechanism.runs(load, &model.staffing, |run| measures(run, parts, log));
        let unseen = || parts.iter().flat_map(|part| &log.all[part.clone()]);
        let outcome = |it: &Request| Outcome {
            arrival: it.arrival,
            wait: it.wait,
            service: it.service,
            outside: it.outside,
        };
        let mut observed = measures(&log.all.iter().map(outcome).collect::<Vec<_>>(), parts, log);
        observed[2] = mean(unseen().map(|it| it.response + it.outside));
        observed[3] = quantile(unseen().map(|it| it.response + it.outside), 0.95);
        observed[5] = mean(unseen().map(|request| f64::from(request.is_abandoned)));
        if log.is_blurred() {
            observed[7] = log.crowding(unseen().map(|it| (it.arrival, it.response))).ratio - 1.0;
        }
        let both = log.logged == Logged::Both;
        let may_leave = observed[5] > 0.0 || model.mechanism.patience.is_some();
        let is_shown = [both, both, true, true, both, may_leave, model.closed.is_some(), true];
        let compared = std::array::from_fn(|at| {
            let predicted = Predicted::of(runs.iter().map(|run| run[at]));
            (is_shown[at] && !observed[at].is_nan())
                .then_some(Compared { predicted, observed: observed[at] })
        });
        let mut prediction =
            Self::with(Trust::NotTrusted, String::new(), unseen().count(), compared);
        (prediction.trust, prediction.reason) = match refuted {
            Some(finding) => (Trust::NotTrusted, log.scope.sentence(finding)),
            None => prediction.judged(model, log, parts),
        };
        prediction
    }

    fn judged(&self, model: &Model, log: &Requests, parts: &[Range<usize>]) -> (Trust, String) {
        let measured = self.measures();
        let Some((name, main)) = measured.first() else {
            return (Trust::NotValidated, "the predicted requests have no durations".to_owned());
        };
        let told = |name: &str, it: &Compared| {
            let [predicted, observed] = [it.predicted.value, it.observed].map(|it| short(it, 3));
            format!("the {name} was predicted as {predicted} and observed as {observed}")
        };
        let result = told(name, main);
        let evidence = Evidence::of(model, log, parts);
        let small = NEGLIGIBLE * log.duration + delay(&model.requests);
        let is_small = |it: &Compared| it.observed.max(it.predicted.value) < small;
        let is_quiet = self.wait.as_ref().is_some_and(is_small);
        // Where the queue's mechanism is exact, only the service times can be wrong.
        let is_exact = evidence.is_exact;
        let others = [
            ("mean service time", self.service.filter(|it| it.misses(CLOSE))),
            ("throughput", self.throughput.filter(|it| it.misses(CLOSE))),
            (
                "slowdown when crowded",
                self.crowding.filter(|it| {
                    it.misses(2.0) && (it.observed - it.predicted.value).abs() > CROWDING
                }),
            ),
            ("95th percentile of the response times", self.response_95.filter(|it| it.misses(2.0))),
            (
                "share abandoned",
                self.abandoned
                    .filter(|it| it.misses(2.0) && (it.observed - it.predicted.value).abs() > 0.1),
            ),
        ];
        // Chance excuses a miss unless the log shows that the mechanism is wrong.
        let is_inexact = self.wait.is_some() && log.is_sharp() && !is_exact;
        if !is_quiet && (main.misses(CLOSE) || (is_inexact && !main.is_within(CLOSE))) {
            return (Trust::NotTrusted, result);
        }
        if let Some((name, Some(missed))) = others.iter().find(|(_, missed)| missed.is_some()) {
            return (Trust::NotTrusted, told(name, missed));
        }
        let has_queue =
            self.wait.is_some_and(|it| it.predicted.value > 1.05 * model.mechanism.delay);
        let untested = if log.is_blurred() {
            let known = mean(model.requests.iter().map(|it| it.response + it.outside));
            // The service times were fitted to the response times, so the same ones prove nothing.
            let change = (main.predicted.value / known).ln().abs();
            let is_new = change > CLOSE.ln() && main.ratio().ln().abs() < change / 2.0;
            let is_crowded = |it: Compared| it.predicted.low > CROWDING && it.is_within(CLOSE);
            (!is_new && !self.crowding.is_some_and(is_crowded)).then_some(
                "with such coarse times, only a clear change of the load tests the queue",
            )
        } else if evidence.waiting < WAITING || (!is_exact && (is_quiet || !has_queue)) {
            Some("the log shows too little queueing to test the model")
        } else {
            None
        };
        match untested {
            Some(why) => (Trust::NotValidated, format!("{result}, but {why}")),
            None if main.is_within(CLOSE) => (Trust::Validated, result),
            None if is_exact => {
                let why = "these requests had other service times, but queued just as in the model";
                (Trust::Validated, format!("{result}, which is chance: {why}"))
            }
            None => {
                let why = "the log is too short to tell that from chance";
                (Trust::NotValidated, format!("{result}, and {why}"))
            }
        }
    }

    /// The measures that the log has, with their names. The verdict rests mainly on the first.
    pub fn measures(&self) -> Vec<(&'static str, Compared)> {
        let all = [
            ("mean wait", self.wait),
            ("wait, 95th percentile", self.wait_95),
            ("mean response time", self.response),
            ("response time, 95th percentile", self.response_95),
            ("mean service time", self.service),
            ("share abandoned", self.abandoned),
            ("throughput", self.throughput),
            ("slowdown when crowded", self.crowding),
        ];
        all.into_iter().filter_map(|(name, compared)| Some((name, compared?))).collect()
    }

    /// The measures as a table, with the columns `measure`, `predicted`, `from`, `to` and
    /// `observed`.
    pub fn table(&self) -> Columns {
        let (names, compared): (Vec<&str>, Vec<Compared>) = self.measures().into_iter().unzip();
        let column = |of: fn(&Compared) -> f64| compared.iter().map(of).collect::<Vec<_>>();
        Columns::new(&self.caption())
            .texts("measure", &names)
            .numbers("predicted", &column(|it| it.predicted.value))
            .numbers("from", &column(|it| it.predicted.low))
            .numbers("to", &column(|it| it.predicted.high))
            .numbers("observed", &column(|it| it.observed))
    }

    /// The verdict and its reason as a sentence.
    pub fn verdict(&self) -> String {
        in_words(self.trust, &self.reason)
    }

    fn caption(&self) -> String {
        let from =
            if self.throughput.is_some() { "as a closed loop" } else { "from their arrival times" };
        format!("{} requests that the fit has not seen, predicted {from}", grouped(self.requests))
    }
}

pub(super) fn in_words(trust: Trust, reason: &str) -> String {
    format!("The model is {trust}: {reason}.")
}

impl Display for Prediction {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        if self.requests > 0 {
            writeln!(f, "{}:", self.caption())?;
        }
        for (name, Compared { predicted, observed }) in self.measures() {
            writeln!(f, "  {name}: predicted {predicted}, observed {}", short(observed, 3))?;
        }
        f.write_str(&self.verdict())
    }
}

/// What the predicted requests show about the queue, one by one.
struct Evidence {
    /// The number of requests that have waited.
    waiting: usize,
    /// Whether each request began when the model's servers would have been free for it.
    is_exact: bool,
}

impl Evidence {
    fn of(model: &Model, log: &Requests, parts: &[Range<usize>]) -> Self {
        let mut evidence = Self { waiting: 0, is_exact: log.is_sharp() && !model.is_calibrated };
        let delay = delay(&model.requests);
        let least = 3.0 * delay + if log.is_sharp() { log.tolerance() } else { 0.0 };
        for (part, (first, servers)) in parts.iter().zip(&model.staffing) {
            let (period, unseen) = (&log.all[*first..part.end], part.start - first);
            let waits = match log.logged {
                Logged::Responses => implied_waits(period, *servers),
                _ => period.iter().map(|request| request.wait).collect(),
            };
            evidence.waiting += waits[unseen..].iter().filter(|wait| **wait > least).count();
            evidence.is_exact &= match log.logged {
                Logged::Responses => shows_a_queue(period, *servers, log.tolerance(), UNUSUAL),
                _ => unexplained(log, period, *servers, delay) < 0.1,
            };
        }
        evidence
    }
}
