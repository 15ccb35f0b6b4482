//! The library's protocols, under the simulator, the fuzzer and the model checker.

mod availability;
mod broken;
mod byzantine;
mod disk;
mod dynamo;
mod paxos;
mod raft;
mod safety;
