//! Runs a protocol on a real network: each node is a process on this machine, its messages are sent
//! over TCP, and its disk is a file. [`RunSystem::run`] starts a `System`.

mod apart;
mod client;
mod cluster;
mod frames;
mod load;
mod log;
mod network;
mod node;
mod place;
mod system;
mod watchdog;

pub use client::{Connection, Unanswered};
pub use load::LoadTest;
pub use pillars_models::tools::data::Data;
pub use system::{Deployment, RunSystem};

pub(crate) use apart::apart;

#[cfg(test)]
mod tests;
