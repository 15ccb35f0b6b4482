//! Parallel work: scaling laws, stragglers, retry storms, and data locality.

mod fanout;
mod laws;
mod locality;
mod mapreduce;
mod serverless;
mod storm;

pub use fanout::{Fanout, Latencies};
pub use laws::{Scalability, amdahl, gustafson};
pub use locality::{Racks, Reads, fair_shares, great_circle};
pub use mapreduce::{Jobs, MapReduce};
pub use serverless::{Invocations, Serverless};
pub use storm::RetryStorm;
