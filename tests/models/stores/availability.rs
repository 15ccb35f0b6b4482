//! The availability, without the crate that has the measures for cells.

use pillars_core::sim::Estimate;
use pillars_core::traffic;
use pillars_protocol::tools::cluster::{Outcome, ScenarioResults, Workload};

/// The share of the requests to these nodes that were answered during the faults.
pub fn answered<O: Workload>(results: &ScenarioResults<O>, nodes: &[usize]) -> Estimate {
    let (runs, faults) =
        (Vec::from_iter(results.runs().iter().map(Outcome::traffic)), results.troubled());
    let is_selected = |it: &traffic::Attempt| it.fate.is_some() && nodes.contains(&it.first_node);
    let requests = Vec::from_iter(runs.iter().map(|run| run.requests(&faults, &is_selected)));
    traffic::share(&requests, &|it| it.latency().is_some())
}
