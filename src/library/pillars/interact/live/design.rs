//! One design in a live view, and its run under the reader's interventions.

use super::script::{Action, Intervention};
use crate::chart::freshness::Freshness;
use crate::experiment::OverTime;
use crate::tools::cluster::{Scenario, Visibility};
use crate::tools::consistency::Verdict;
use crate::work::Queue;
use pillars_core::rate_schedule::RateSchedule;
use pillars_core::traffic::Traffic;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// The most frames of a run.
const FRAMES: f64 = 300.0;

/// What the history of a cluster's run shows.
pub struct Judged {
    pub verdict: Verdict,
    /// The operation that has no place in the history, if one is known.
    pub culprit: Option<String>,
    /// For each frame and each node, whether its copy is up to date.
    pub freshness: Vec<Vec<Option<Freshness>>>,
    pub visibility: Option<Visibility>,
}

/// A node starts again after a crash, without its memory.
pub struct Restart {
    pub at: f64,
    pub node: usize,
}

/// Simulates a scenario that has this time between its frames, and checks its history.
pub type Simulate = Arc<dyn Fn(&Scenario, f64) -> (Traffic, Judged) + Send + Sync>;

#[derive(Clone)]
pub struct Design {
    pub name: String,
    pub model: Model,
}

#[derive(Clone)]
pub enum Model {
    /// A crash erases the memory of the `volatile` nodes. The others have stable storage.
    Cluster {
        scenario: Box<Scenario>,
        nodes: Vec<String>,
        volatile: Vec<usize>,
        simulate: Simulate,
    },
    Queue {
        queue: Box<Queue>,
        until: f64,
        seed: u64,
    },
}

impl Model {
    pub fn until(&self) -> f64 {
        match self {
            Self::Cluster { scenario, .. } => scenario.extent().1,
            Self::Queue { until, .. } => *until,
        }
    }

    /// The time between two frames, which is 1, 2 or 5 times a power of ten.
    pub fn frame(&self) -> f64 {
        let least = self.until() / FRAMES;
        let power = 10_f64.powi(least.log10().floor() as i32);
        power * [1.0, 2.0, 5.0].into_iter().find(|digit| digit * power >= least).unwrap_or(10.0)
    }

    /// The names of a cluster's nodes.
    pub fn nodes(&self) -> &[String] {
        if let Self::Cluster { nodes, .. } = self { nodes } else { &[] }
    }

    /// The nodes that lose their memory in a crash.
    pub fn volatile(&self) -> &[usize] {
        if let Self::Cluster { volatile, .. } = self { volatile } else { &[] }
    }

    /// A queue's load with one server and its usual arrivals.
    pub fn offered_load(&self) -> Option<f64> {
        if let Self::Queue { queue, .. } = self { Some(queue.offered_load()) } else { None }
    }

    /// The restarts in which a node has lost its memory.
    pub fn restarts(&self, script: &[Intervention], run: &Traffic) -> Vec<Restart> {
        // A crash may be over before the next frame, so the reader's own are taken from the session.
        let (mut crashes, mut restarts) = (BTreeMap::new(), vec![]);
        for Intervention { at, action } in script {
            match action {
                Action::Crash(nodes) => {
                    nodes.iter().for_each(|node| _ = crashes.entry(*node).or_insert(*at));
                }
                Action::Heal(nodes) => crashes.retain(|node, since| {
                    let is_healed = nodes.is_empty() || nodes.contains(node);
                    if is_healed && *since < *at {
                        restarts.push(Restart { at: *at, node: *node });
                    }
                    !is_healed
                }),
                _ => {}
            }
        }

        // Those of the scenario are seen in the frames.
        for (number, pair) in run.frames.windows(2).enumerate() {
            let at = (number + 1) as f64 * self.frame();
            let is_back = |node: &usize| {
                pair[0].conditions[*node] == "down" && pair[1].conditions[*node] != "down"
            };
            restarts
                .extend((0..self.nodes().len()).filter(is_back).map(|node| Restart { at, node }));
        }

        let end = run.broken.as_ref().map_or(run.until, |(at, _)| *at);
        restarts.retain(|it| it.at <= end && self.volatile().contains(&it.node));
        restarts
    }

    /// What keeps two models from getting the same requests and faults.
    pub fn difference(&self, other: &Self) -> Option<&'static str> {
        match (self, other) {
            (Self::Cluster { scenario: a, .. }, Self::Cluster { scenario: b, .. }) => {
                a.difference(b)
            }
            (
                Self::Queue { queue: a, seed: ours, .. },
                Self::Queue { queue: b, seed: theirs, .. },
            ) => {
                let are_alike =
                    a.has_arrivals_of(b) && ours == theirs && self.until() == other.until();
                (!are_alike).then_some("arrivals, end and seed")
            }
            _ => Some("kind of model"),
        }
    }

    pub fn check(&self, intervention: &Intervention) -> Result<(), String> {
        let (count, named) = (self.nodes().len(), intervention.action.nodes());
        let why = match intervention.action {
            _ if !(0.0..self.until()).contains(&intervention.at) => {
                format!("lies outside the run; choose a time from 0 to below {}", self.until())
            }
            Action::Load(_) => return Ok(()),
            Action::Servers(_) if count == 0 => return Ok(()),
            Action::Servers(_) => "needs a queue; in a cluster, change the `load`".to_owned(),
            _ if count == 0 => {
                "needs a cluster; in a queue, change the `load` or the `servers`".to_owned()
            }
            _ if named.iter().any(|node| *node >= count) => {
                format!("names a node that does not exist; choose from 0 to {}", count - 1)
            }
            Action::Cut(_) | Action::Deafen(_) if (0..count).all(|node| named.contains(&node)) => {
                "cuts no link; leave some nodes on the other side".to_owned()
            }
            _ => return Ok(()),
        };
        Err(format!("`{intervention}` {why}"))
    }

    /// The run in intervals of this length, and the verdict on a cluster's history.
    pub fn run(&self, script: &[Intervention], step: f64) -> (OverTime, Option<Judged>) {
        let (traffic, verdict) = match self {
            Self::Cluster { scenario, simulate, .. } => {
                let (traffic, verdict) =
                    simulate(&disturbed(scenario, script).filmed(self.frame()), self.frame());
                (traffic, Some(verdict))
            }
            Self::Queue { queue, until, seed } => {
                let (mut rates, mut shifts) = (RateSchedule::default(), vec![]);
                for Intervention { at, action } in script {
                    match action {
                        Action::Load(factor) => rates.set(*at, *factor),
                        Action::Servers(count) => shifts.push((*at, *count)),
                        _ => {}
                    }
                }
                let mut traffic = queue.disturbed(*until, self.frame(), *seed, &rates, &shifts);
                traffic.faults.retain(|(_, label)| !label.starts_with("load"));
                traffic.faults.extend(unusual_loads(queue, &rates, &shifts, *until));
                (traffic, None)
            }
        };

        let visibility =
            verdict.as_ref().and_then(|it: &Judged| Some(vec![it.visibility.clone()?]));
        let mut results = OverTime::of(vec![traffic], 0.0, step).with_visibility(visibility);
        (results.counts_ends, results.is_in_ms) = (true, verdict.is_some());
        (results, verdict)
    }
}

/// The periods in which the reader has changed a queue's arrivals, each labelled with its load λ / (c μ).
fn unusual_loads(
    queue: &Queue,
    rates: &RateSchedule,
    shifts: &[(f64, usize)],
    until: f64,
) -> Vec<(Range<f64>, String)> {
    let shifts = [&[(0.0, queue.servers())], shifts].concat();
    let mut periods = vec![];
    for (changed, _) in rates.periods(until) {
        let ends = shifts.iter().skip(1).map(|(from, _)| *from).chain([until]);
        for ((from, servers), to) in shifts.iter().zip(ends) {
            let during = changed.start.max(*from)..changed.end.min(to);
            let load = queue.offered_load() * rates.at(during.start) / *servers as f64;
            let load: f64 = format!("{load:.2e}").parse().unwrap_or(load);
            periods.extend((!during.is_empty()).then(|| (during, format!("load {load}"))));
        }
    }
    periods
}

/// The scenario with the interventions. A fault lasts until it is healed, or the clients stop.
pub fn disturbed(scenario: &Scenario, script: &[Intervention]) -> Scenario {
    let (count, until) = scenario.extent();
    script.iter().fold(scenario.clone(), |scenario, Intervention { at, action }| {
        let (named, others): (Vec<usize>, Vec<usize>) =
            (0..count).partition(|node| action.nodes().contains(node));
        match action {
            Action::Crash(_) => named.iter().fold(scenario, |it, node| it.crash(*node, *at..until)),
            Action::Slow(_, by) => {
                named.iter().fold(scenario, |it, node| it.slowed(*node, *by, *at))
            }
            Action::Cut(_) => scenario.partition(&[&named, &others], *at..until),
            Action::Deafen(_) => scenario.one_way(&others, &named, *at..until),
            Action::Heal(_) => {
                scenario.healed(if named.is_empty() { &others } else { &named }, *at)
            }
            Action::Load(factor) => scenario.load_from(*at, *factor),
            Action::Servers(_) => scenario,
        }
    })
}
