//! The tools for protocols, compiled for the objects that the course uses. This code never runs.
//!
//! Rustc shares the instances of a generic function with `#[inline(never)]`, even between optimised crates. So a cell
//! compiles only the shell that hands its own types to such a function.

use crate::tools::actor::{NoClients, Service, System, TransactionSpec};
use crate::tools::cluster::Scenario;
use crate::tools::consistency::{CounterSpec, KeyValueSpec, RegisterSpec, SetSpec};
use crate::tools::sim::Trials;
use crate::truth::election::ElectionSpec;
use crate::truth::paxos::ConsensusSpec;
use pillars_tools::labs::{ShardSpec, StoreSpec};
use std::hint::black_box;

/// Uses the tools once with each object.
pub fn all(scenario: &Scenario) {
    tools::<ConsensusSpec>(scenario);
    tools::<CounterSpec>(scenario);
    tools::<ElectionSpec>(scenario);
    tools::<KeyValueSpec>(scenario);
    tools::<NoClients>(scenario);
    tools::<RegisterSpec>(scenario);
    tools::<SetSpec>(scenario);
    tools::<TransactionSpec>(scenario);
    black_box((System::<ShardSpec>::new(), System::<StoreSpec>::new()));
}

fn tools<O: Service>(scenario: &Scenario) {
    let system = System::<O>::new();
    black_box(system.simulate(scenario, Trials::runs(2)));
    black_box((system.outcome(scenario, 0).traffic(), system.trace(scenario, 0), system.fuzz(0)));
    black_box(system.outcome(scenario, 0).visibility());
}
