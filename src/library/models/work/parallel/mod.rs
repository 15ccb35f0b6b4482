//! Parallel work: scaling laws, stragglers, retry storms, and data locality.

#[path = "../earlier/parallel/contention.rs"]
mod contention;
mod fanout;
mod laws;
mod locality;
mod mapreduce;
mod serverless;
mod stealing;
mod storm;

pub use contention::{Contended, Contention};
pub use fanout::{Fanout, Latencies};
pub use laws::{Scalability, amdahl, gustafson};
pub use locality::{DelayScheduling, Placed, Racks, Reads, fair_shares, great_circle};
pub use mapreduce::{Jobs, MapReduce};
pub use serverless::{Invocations, Serverless};
pub use stealing::{Steps, WorkStealing};
pub use storm::RetryStorm;
