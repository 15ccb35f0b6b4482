//! The pillar Work: queues, load balancers and parallel work.
//! Cells know this crate as `pillars::work`.

pub mod balance;
mod closed;
pub mod discipline;
mod dispatch;
mod disturbed;
mod doubts;
mod endless;
mod engine;
pub mod estimates;
mod fifo;
pub mod fit;
mod flow;
pub mod fork_join;
mod hedge;
pub mod markov;
pub mod network;
pub mod parallel;
pub mod policy;
pub mod queue;
mod recorded;
mod records;
mod routing;
mod run;
mod services;
mod sharing;
mod simulate;
mod tally;
pub mod theory;

pub use pillars_core::{arrivals, backoff};

pub use arrivals::Arrivals;
pub use backoff::{Backoff, Jitter};
pub use balance::{Balancer, power_of_d};
pub use closed::mva;
pub use discipline::{Customer, Discipline};
pub use estimates::Estimates;
pub use fit::{
    CapacityPlan, ClosedLoop, Compared, Finding, FittedCurve, FittedLog, Predicted, Prediction,
    Projection, RequestLog, Trust,
};
pub use flow::Flow;
pub use fork_join::ForkJoin;
pub use markov::{ChainError, MarkovChain, StateDistribution};
pub use network::{Network, Station};
pub use parallel::{
    Fanout, Invocations, Jobs, Latencies, MapReduce, Racks, Reads, RetryStorm, Scalability,
    Serverless, amdahl, fair_shares, great_circle, gustafson,
};
pub use policy::{LoadBalancingPolicy, Servers};
pub use queue::Queue;
pub use theory::{Theory, TheoryError, erlang_b, erlang_c, halfin_whitt};
