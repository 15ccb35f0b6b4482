//! The library's protocols, under the simulator, the fuzzer and the model checker.

#[path = "../precision.rs"]
mod precision;
#[path = "../said.rs"]
mod said;
#[path = "../seeds.rs"]
mod seeds;

mod availability;
mod broken;
mod byzantine;
mod disk;
mod dynamo;
mod paxos;
mod raft;
mod safety;
