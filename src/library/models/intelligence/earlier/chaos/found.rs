//! The results of a chaos experiment, and how certain they are.

use super::run::{Row, STEP};
use pillars_core::columns::Columns;
use pillars_core::number::grouped;
use pillars_core::sim::Estimate;
use std::fmt;

/// What a chaos experiment says about its hypothesis that the steady state continues.
///
/// An earlier model, succeeded by the experiments of chapter 11d.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChaosVerdict {
    /// The steady state continued, and there were enough requests to notice if it had not.
    Held,
    /// The steady state was violated, by more than chance explains.
    Refuted,
    /// There were too few exposed requests to decide, or the control group had no steady state
    /// either.
    Undecided,
}

/// A number of requests, and how many of them were answered in time.
///
/// An earlier model, succeeded by the experiments of chapter 11d.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Share {
    /// The number of requests.
    pub requests: f64,
    /// The number of requests answered in time, by the first attempt or a retry.
    pub answered: f64,
}

/// The result of one chaos experiment.
///
/// An earlier model, succeeded by the experiments of chapter 11d.
#[derive(Clone, Debug, PartialEq)]
pub struct ChaosRun {
    /// Whether the hypothesis held.
    pub verdict: ChaosVerdict,
    /// The exposed requests during the fault.
    pub during: Share,
    /// The exposed requests after the fault, from half a minute after its end.
    pub after: Share,
    /// The requests of the control group during the fault.
    pub control: Share,
    /// The number of requests that failed because of the experiment: failures in the exposed copies
    /// minus failures in the control group.
    pub harmed: f64,
    /// The time at which the experiment was aborted, in seconds; `None` if it was not.
    pub aborted: Option<f64>,
    pub(super) steady: f64,
    pub(super) exposed_rows: Vec<Row>,
    pub(super) control_rows: Vec<Row>,
}

/// The results of [`ChaosExperiment::simulate`](super::ChaosExperiment::simulate), as means with
/// confidence intervals over the runs.
///
/// An earlier model, succeeded by the experiments of chapter 11d.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ChaosSurvey {
    /// The share of experiments (0 to 1) in which the hypothesis held.
    pub held: Estimate,
    /// The share of experiments (0 to 1) in which it was refuted.
    pub refuted: Estimate,
    /// The share of experiments (0 to 1) without a decision.
    pub undecided: Estimate,
    /// The number of requests that an experiment harmed.
    pub harmed: Estimate,
}

impl Share {
    pub(super) fn of<'a>(rows: impl IntoIterator<Item = &'a Row>) -> Self {
        rows.into_iter().fold(Self::default(), |sum, row| Self {
            requests: sum.requests + row[0],
            answered: sum.answered + row[1],
        })
    }

    /// The share of requests answered in time, from 0 to 1; it is 1 if there were no requests.
    pub fn part(&self) -> f64 {
        if self.requests == 0.0 { 1.0 } else { self.answered / self.requests }
    }

    /// The 95 % confidence interval of the share answered in time, for requests that fail
    /// independently (Wilson, 1927).
    ///
    /// Requests in the same queue do not fail quite independently. Repeat the experiment if the
    /// steady state is close to a bound of the interval.
    pub fn interval(&self) -> (f64, f64) {
        const Z2: f64 = 1.959_964 * 1.959_964;
        if self.requests == 0.0 {
            return (0.0, 1.0);
        }
        let (n, p) = (self.requests, self.part());
        let middle = (p + Z2 / (2.0 * n)) / (1.0 + Z2 / n);
        let half = (Z2 * (p * (1.0 - p) / n + Z2 / (4.0 * n * n))).sqrt() / (1.0 + Z2 / n);
        ((middle - half).max(0.0), (middle + half).min(1.0))
    }

    /// The verdict on the hypothesis that at least this share is answered.
    pub(super) fn verdict(&self, steady: f64) -> ChaosVerdict {
        match self.interval() {
            (low, _) if low >= steady => ChaosVerdict::Held,
            (_, high) if high < steady => ChaosVerdict::Refuted,
            _ => ChaosVerdict::Undecided,
        }
    }
}

impl ChaosRun {
    /// One row for every ten seconds: the `time` at their end (seconds), the shares of requests
    /// answered in the `exposed` and `control` copies (0 to 1), and the `attempts` per exposed
    /// request.
    pub fn columns(&self) -> Columns {
        let times: Vec<f64> = (1..=self.exposed_rows.len()).map(|row| row as f64 * STEP).collect();
        let parts =
            |rows: &[Row]| -> Vec<f64> { rows.iter().map(|row| Share::of([row]).part()).collect() };
        let attempts = self.exposed_rows.iter().map(|row| row[2] / row[0].max(1.0));
        Columns::new("an experiment, ten seconds a row")
            .numbers("time", &times)
            .numbers("exposed", &parts(&self.exposed_rows))
            .numbers("control", &parts(&self.control_rows))
            .numbers("attempts", &attempts.collect::<Vec<_>>())
    }
}

/// The verdict in a word or two.
impl fmt::Display for ChaosVerdict {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(match self {
            Self::Held => "held",
            Self::Refuted => "refuted",
            Self::Undecided => "not decided",
        })
    }
}

/// The verdict with its evidence.
impl fmt::Display for ChaosRun {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let told = |share: &Share| {
            let (low, high) = share.interval();
            let [part, low, high] = [share.part(), low, high].map(|part| 100.0 * part);
            let requests = grouped(share.requests as usize);
            format!("{part:.2} % of {requests} requests ({low:.2} to {high:.2} %)")
        };
        let (during, after) = (told(&self.during), told(&self.after));
        let steady = 100.0 * self.steady;
        write!(
            f,
            "{}: at least {steady} % are to be answered; with the fault it was ",
            self.verdict
        )?;
        write!(f, "{during}, after it {after}, without it {}", told(&self.control))?;
        self.aborted.map_or(Ok(()), |after| write!(f, "; given up after {after} s"))
    }
}
