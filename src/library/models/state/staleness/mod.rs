//! How stale reads are when read and write quorums need not meet: probabilistically bounded
//! staleness (PBS; Bailis, Venkataraman, Franklin, Hellerstein and Stoica, VLDB 2012).
//!
//! A write goes to all N replicas and is committed when W of them have acknowledged it. A read goes
//! to all replicas and returns the newest of the first R responses. [`Pbs`] is such a system. A
//! formula gives its staleness in versions. Its staleness in time depends on the latencies of the
//! four messages ([`Wars`]), and is computed by numerical integration ([`Pbs::consistent`]) or by
//! simulation ([`Pbs::simulate`]).

mod exact;
pub mod pbs;
mod sampler;
pub mod scan;
pub mod simulate;
pub mod wars;

pub use latency::Latency;
pub use pbs::{Configuration, Pbs};
pub use pillars_core::latency;
pub use scan::FirstPassage;
pub use simulate::PbsRun;
pub use wars::Wars;
