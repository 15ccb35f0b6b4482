//! The availability and the latency at some nodes during the faults.

use super::facts::{Facts, Timed};
use super::scenario::Scenario;
use pillars_core::doubt::Doubt;
use pillars_core::sim::Estimate;
use pillars_core::sim::steady::drift;
use pillars_core::traffic::{self, Attempt, Fate, Traffic};
use std::ops::Range;

/// For each run, the requests that were sent to some nodes in some periods.
pub(super) struct Requests<'a> {
    has_queues: bool,
    nodes: &'a [usize],
    during: Vec<Range<f64>>,
    runs: Vec<Traffic>,
}

impl<'a> Requests<'a> {
    pub fn of(
        scenario: &Scenario,
        runs: &[Facts],
        nodes: &'a [usize],
        during: Vec<Range<f64>>,
    ) -> Self {
        let traffic = |run: &Facts| Traffic {
            attempts: run.requests.iter().filter(|it| !it.asked.is_final).map(as_attempt).collect(),
            faults: scenario.faults.iter().map(|it| (it.during().clone(), String::new())).collect(),
            until: scenario.until,
            is_closed: scenario.demand.arrivals.is_none(),
            ..Traffic::default()
        };
        Self {
            has_queues: scenario.supply.takes_time(),
            nodes,
            during,
            runs: runs.iter().map(traffic).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.selected().iter().all(Vec::is_empty)
    }

    pub fn availability(&self) -> Estimate {
        traffic::share(&self.selected(), &|it| it.latency().is_some())
    }

    #[track_caller]
    pub fn latency(&self, p: f64) -> Estimate {
        let runs = self.selected();
        let latency = traffic::latency_quantile(&runs, p);
        if latency.mean.is_finite() {
            let answered =
                |run: &traffic::Requests| run.iter().filter_map(|it| it.0.latency()).collect();
            self.has_queues
                .then(|| drift(&runs.iter().map(answered).collect::<Vec<_>>()))
                .flatten()
                .inspect(Doubt::raise);
            traffic::held_up(&self.runs, &runs, &latency, p).inspect(Doubt::raise);
        }
        latency
    }

    fn selected(&self) -> Vec<traffic::Requests<'_>> {
        let is_selected = |it: &Attempt| self.nodes.contains(&it.first_node);
        self.runs.iter().map(|run| run.requests(&self.during, &is_selected)).collect()
    }
}

fn as_attempt(request: &Timed) -> Attempt {
    let (node, sent) = (request.asked.node, request.sent);
    Attempt {
        call: 0,
        client: request.client,
        node,
        sent,
        first_node: node,
        first_sent: sent,
        ended: sent + request.waited,
        fate: Some(if request.is_answered { Fate::Fresh } else { Fate::Unanswered }),
    }
}
