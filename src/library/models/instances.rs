//! The tools for protocols, compiled for the objects that the course uses. This code never runs.
//!
//! Rustc shares the instances of a generic function with `#[inline(never)]`, even between optimised crates. So a cell
//! compiles only the shell that hands its own types to such a function.

use crate::stores::paxos::{ConsensusSpec, MultiPaxos, Paxos};
use crate::stores::pbft::Pbft;
use crate::stores::raft::Raft;
use crate::stores::{Abd, Dynamo, LastWriterWins, MultiValueRegister, OrSet, PnCounter};
use crate::tools::actor::{NoClients, Service, System, TransactionSpec};
use crate::tools::cluster::Scenario;
use crate::tools::consistency::{CounterSpec, KeyValueSpec, MultiValueSpec, RegisterSpec, SetSpec};
use crate::tools::sim::Trials;
use crate::truth::election::ElectionSpec;
use pillars_protocol::judge::{ShardSpec, StoreSpec};
use std::hint::black_box;

/// Uses the tools once with each object.
pub fn all(scenario: &Scenario) {
    tools::<ConsensusSpec>(scenario);
    tools::<CounterSpec>(scenario);
    tools::<ElectionSpec>(scenario);
    tools::<KeyValueSpec>(scenario);
    tools::<MultiValueSpec>(scenario);
    tools::<NoClients>(scenario);
    tools::<RegisterSpec>(scenario);
    tools::<SetSpec>(scenario);
    tools::<TransactionSpec>(scenario);
    black_box((System::<ShardSpec>::new(), System::<StoreSpec>::new()));
    stores();
}

/// Uses the program of each store.
fn stores() {
    black_box([System::of(3, Abd::new), System::of(3, |_| Dynamo::new(3, 2, 2))]);
    black_box([System::of(3, LastWriterWins::new), System::of(3, MultiPaxos::new)]);
    black_box([System::of(4, Pbft::new), System::of(3, Raft::new)]);
    black_box((System::of(3, MultiValueRegister::new), System::of(3, OrSet::new)));
    black_box((System::of(3, Paxos::new), System::of(3, PnCounter::new)));
}

fn tools<O: Service>(scenario: &Scenario) {
    let system = System::<O>::new();
    black_box(system.simulate(scenario, Trials::runs(2)));
    black_box((system.outcome(scenario, 0).traffic(), system.trace(scenario, 0), system.fuzz(0)));
    black_box((system.outcome(scenario, 0).visibility(), system.search()));
}
