//! What a search has found, and its sentences.

use super::diagnosis::Diagnosis;
use super::faults::{Fault, Kind, named};
use super::scales::two_digits;
use super::subject::Subject;
use super::trend::{Ending, Trend};
use super::windows::{Count, Group};
use super::words::{listed, percent, time};
use crate::text::counted;
use crate::tools::cluster::Scenario;
use pillars_core::number::short;

#[derive(Clone)]
pub enum Finding {
    Outage(Box<Outage>),
    Recovers(Box<Tried>),
    /// The scenario is unhealthy without any fault, for the reason in this sentence. If it is down from the start, it
    /// may only need a warm-up.
    Unhealthy {
        sentence: String,
        starts_down: bool,
    },
    /// The search could not decide, for the reason in this sentence.
    Undecided(String),
}

/// A fault after which runs with fresh seeds have stayed down.
#[derive(Clone, Debug)]
pub struct Confirmed {
    pub fault: Fault,
    /// The runs that were down at their end, or whose backlog kept growing.
    pub down: Vec<Ending>,
    /// The number of all runs, and of those that ended with a backlog.
    pub runs: usize,
    pub backed_up: usize,
    pub trend: Trend,
}

impl Confirmed {
    /// The time for which all runs that are down were watched.
    pub fn watch(&self) -> f64 {
        self.down.iter().map(|it| it.watch).fold(f64::INFINITY, f64::min)
    }

    /// The time for which the watch was put off, until a timer was due.
    pub fn delay(&self) -> f64 {
        self.down.iter().map(|it| it.horizon() - it.watch).fold(0.0, f64::max)
    }
}

#[derive(Clone)]
pub struct Outage {
    pub confirmed: Confirmed,
    pub threshold: Option<f64>,
    /// The shares of failures and of stale responses without a fault, and the answered requests per millisecond.
    pub usually_failing: f64,
    pub usual_staleness: f64,
    pub usual_throughput: f64,
    /// The scenario with the fault.
    pub scenario: Scenario,
    pub diagnosis: Diagnosis,
}

impl Outage {
    pub fn verdict(&self, subject: &dyn Subject) -> String {
        format!(
            "After {}, the system does not recover within {}.",
            self.confirmed.fault.clause(subject),
            time(self.confirmed.watch() + self.confirmed.delay())
        )
    }

    pub fn details(&self) -> Vec<String> {
        let Confirmed { down, runs, trend, .. } = &self.confirmed;
        let backlog = match trend {
            _ if !down.iter().any(|it| it.has_backlog) => "No backlog explains this",
            Trend::Growing => "The backlog keeps growing",
            _ => "The backlog is not shrinking",
        };
        let fate = if down.iter().any(Ending::is_down) { "stay down" } else { "do not recover" };
        let mut details = vec![format!(
            "Of {runs} runs with fresh seeds, {} {fate}. At their end, {}. {backlog}.",
            down.len(),
            self.symptom()
        )];
        let awaited = down.iter().find_map(|it| it.awaited.as_ref());
        details.extend(awaited.map(|(name, due)| {
            format!(
                "The timer “{name}” is due {} after the fault, so the search has waited for it.",
                time(*due)
            )
        }));
        let stopped = down.iter().find_map(|it| it.stopped.as_ref());
        details.extend(stopped.map(|name| format!("The timer “{name}” has stopped firing.")));
        details.extend(self.diagnosis.paragraphs.iter().cloned());
        details.extend(self.threshold.map(|threshold| {
            format!(
                "The threshold is about {}: a much shorter fault rarely has this effect.",
                time(threshold)
            )
        }));
        details
    }

    /// What the clients see at the end of the runs that are down, as a clause.
    fn symptom(&self) -> String {
        let down = &self.confirmed.down;
        if down.iter().any(|it| it.is_failing) {
            return format!(
                "{} of the requests fail{}, compared with {} without the fault",
                percent(Count::total(down.iter().map(|it| &it.last)).failing()),
                self.worst_group().unwrap_or_default(),
                percent(self.usually_failing)
            );
        }
        if down.iter().any(|it| it.is_stale) {
            return staleness(down, self.usual_staleness);
        }
        match down.iter().any(|it| it.is_slow) {
            true => throughput(down, self.usual_throughput),
            false => "requests are still answered".to_owned(),
        }
    }

    /// Names the node or the kind of call that fails most, if the outage is partial.
    fn worst_group(&self) -> Option<String> {
        let down = &self.confirmed.down;
        let failing = |group: &Group| {
            let counts = down.iter().map(|it| it.last.count(group));
            counts.fold(Count::default(), Count::plus).failing()
        };
        let worst = down[0].last.groups.keys().max_by(|a, b| failing(a).total_cmp(&failing(b)))?;
        let all = Count::total(down.iter().map(|it| &it.last)).failing();
        let share = percent(failing(worst));
        (failing(worst) > 1.5 * all).then(|| match worst {
            Group::Node(node) => format!(" ({share} at node {node})"),
            Group::Call(kind) => format!(" ({share} of the calls of “{kind}”)"),
        })
    }
}

fn staleness(runs: &[Ending], usual: f64) -> String {
    let share = percent(Count::total(runs.iter().map(|it| &it.last)).staleness());
    format!(
        "{share} of the responses are stale, compared with {} without the fault",
        percent(usual)
    )
}

fn throughput(runs: &[Ending], usual: f64) -> String {
    let throughput =
        runs.iter().filter_map(|it| it.last.throughput).sum::<f64>() / runs.len() as f64;
    let [throughput, usual] = [throughput, usual].map(|it| short(1000.0 * it, 3));
    format!(
        "the throughput is {throughput} requests a second, compared with {usual} without the fault"
    )
}

/// What is still worse in runs that are not down, as a clause.
pub fn remains(runs: &[Ending], usual_throughput: f64, usual_staleness: f64) -> String {
    let is_slower = |it: &Ending| it.last.throughput.is_some_and(|it| it < usual_throughput);
    let what = match runs.iter().find_map(|it| it.stopped.as_ref()) {
        Some(name) => format!("the timer “{name}” has stopped firing"),
        None if runs.iter().all(|it| it.is_stale) => staleness(runs, usual_staleness),
        None if runs.iter().all(is_slower) => throughput(runs, usual_throughput),
        None => "the queues or the latencies are higher than usual".to_owned(),
    };
    format!(
        "requests are answered, but {} later the system is not as good as before: {what}",
        time(runs[0].horizon())
    )
}

/// A recovery that was not complete at the first look, from the least to the most remarkable.
#[derive(Clone, Debug, PartialEq, PartialOrd)]
pub enum Slowness {
    /// The system was back to normal within the whole watch, but not within this time.
    Late(f64),
    /// It was normal after this time, at which the timer with this name was due.
    Timer(f64, String),
    /// The backlog was still shrinking when the watch ended, and would be gone at about this time after the fault.
    Draining(f64),
}

impl Slowness {
    /// Extrapolates a backlog that has lost a share of its size between 3/8 and 7/8 of the watch.
    pub fn draining(shrinkage: f64, watch: f64) -> Self {
        Self::Draining(watch * (0.375 + 0.5 / shrinkage))
    }
}

/// A search that has found no outage.
#[derive(Clone, Debug)]
pub struct Tried {
    pub faults: Vec<Fault>,
    pub durations: [f64; 4],
    /// The time for which each run was watched, and the longest time, if a run needed that.
    pub glance: f64,
    pub watch: f64,
    pub slowest: Option<(Slowness, Fault)>,
}

impl Tried {
    pub fn verdict(&self, subject: &dyn Subject) -> String {
        let found = format!(
            "No lasting outage was found after {} of up to {}, each watched for at least {}.",
            counted(self.faults.len() * self.durations.len(), "fault"),
            time(self.durations[3]),
            time(self.glance)
        );
        Vec::from_iter([found].into_iter().chain(self.slow_recovery(subject))).join(" ")
    }

    pub fn details(&self, subject: &dyn Subject) -> Vec<String> {
        let (mut kinds, mut targets) = (vec![], vec![]);
        for Fault { kind, nodes, .. } in &self.faults {
            let (plural, target) = (kind.plural().to_owned(), named(nodes, subject));
            kinds.extend((!kinds.contains(&plural)).then_some(plural));
            targets.extend((*kind != Kind::Burst && !targets.contains(&target)).then_some(target));
        }
        let struck = match targets.is_empty() {
            true => String::new(),
            false => format!(" Its targets were {}.", targets.join("; ")),
        };

        vec![format!(
            "The search tried {}, one at a time, with durations of {}.{struck} It watched the system for up to {} after each fault.",
            listed(&kinds),
            listed(&self.durations.map(time)),
            time(self.watch)
        )]
    }

    fn slow_recovery(&self, subject: &dyn Subject) -> Option<String> {
        let (slowness, fault) = self.slowest.as_ref()?;
        let (fault, watch) = (fault.clause(subject), time(self.watch));
        Some(match slowness {
            Slowness::Late(more_than) => format!(
                "Recovery can be slow: after {fault}, the system needs more than {}.",
                time(*more_than)
            ),
            Slowness::Timer(due, name) => format!(
                "Recovery can be slow: after {fault}, it is complete only when the timer “{name}” has fired, about {} later.",
                time(*due)
            ),
            Slowness::Draining(needed) => format!(
                "Recovery can be slow: after {fault}, the system has not recovered within {watch}. But its backlog \
                 is shrinking, and at that pace it needs about {} in all.",
                time(two_digits(*needed))
            ),
        })
    }
}
