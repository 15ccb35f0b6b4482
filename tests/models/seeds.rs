//! Runs a protocol in the scenario of each seed, and looks for the first run that fails.

use pillars_core::sim::replicate;
use pillars_protocol::tools::actor::{Actor, System};
use pillars_protocol::tools::cluster::{Outcome, Scenario, Workload};
use pillars_protocol::tools::consistency::{ConsistencyChecker, Verdict};
use std::ops::Range;

/// The system that has as many nodes as the scenario.
pub fn system_for<A: Actor>(scenario: &Scenario, actor: impl Fn(usize) -> A) -> System<A::Object> {
    let actors = Vec::from_iter((0..scenario.setting().nodes).map(actor));
    System::of(actors.len(), move |node| actors[node].clone())
}

/// Describes the failure of a run: a violated property, or a history that is not known to be linearizable.
pub fn wrong<O: Workload>(outcome: &Outcome<O>) -> Option<String> {
    if let Some(broken) = &outcome.broken {
        return Some(format!("{}, at {:.1} ms: {}", broken.property, broken.at, broken.what));
    }
    match ConsistencyChecker::new().check(&O::default(), &outcome.history) {
        Verdict::Linearizable { .. } => None,
        Verdict::Violation(it) => Some(format!("not linearizable, at {:.1} ms", it.at)),
        Verdict::Unknown { .. } => Some("not judged".to_owned()),
    }
}

#[derive(Debug)]
pub struct Failure {
    pub seed: u64,
    pub what: String,
}

/// The first of the seeds with which run 0 of its scenario fails.
pub fn first_failure<A: Actor>(
    scenario: impl Fn(u64) -> Scenario + Sync,
    actor: impl Fn(usize) -> A + Sync,
    seeds: Range<u64>,
) -> Option<Failure> {
    let failure = |seed| {
        let scenario = scenario(seed).seed(seed);
        let what = wrong(&system_for(&scenario, &actor).outcome(&scenario, 0))?;
        Some(Failure { seed, what })
    };
    Vec::from_iter(seeds).chunks(32).find_map(|batch| {
        replicate(batch.len(), |at| failure(batch[at as usize])).into_iter().flatten().next()
    })
}
