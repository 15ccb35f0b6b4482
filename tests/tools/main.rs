//! The tools that all pillars use.

#[path = "../models/precision.rs"]
mod precision;
#[path = "../models/said.rs"]
mod said;
#[path = "../models/seeds.rs"]
mod seeds;
#[path = "../models/units.rs"]
mod units;

mod actors;
mod causality;
mod chain;
mod consistency;
mod fuzz_reports;
mod fuzzed_properties;
mod fuzzed_stores;
mod histories;
mod isolation;
mod jepsen;
mod journal;
mod litmus;
mod maelstrom;
mod mistakes;
mod misuse;
mod model_check;
mod process_misuse;
mod process_order;
mod process_theory;
mod remedies;
mod same_runs;
mod settings;
mod single_server;
mod stateright;
mod store;
mod ties;
mod two_phase;
mod visibility;
mod workloads;
