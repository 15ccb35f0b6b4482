//! The tools that all pillars use.

mod actors;
mod causality;
mod chain;
mod check_replica;
mod consistency;
mod fuzz_reports;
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
mod promises;
mod remedies;
mod same_runs;
mod settings;
mod store;
mod ties;
mod visibility;
mod workloads;
