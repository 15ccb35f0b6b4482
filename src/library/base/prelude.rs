//! The names that every cell has in scope, as far as they are in the base.

#[cfg(unix)]
pub use crate::ask::{input, password};
pub use crate::chart::{Chart, Diagram, HeatMap, Mark, Panels, QueueAnimation, Timeline};
#[cfg(unix)]
pub use crate::comm::{Comm, CommMessage, comm_target};
pub use crate::content::{Html, Json, Markdown, Png, Svg};
pub use crate::display::{Bundle, Handle, Rich, clear_output, display};
pub use crate::experiment::{
    Animate as _, AnimateSimulation as _, AnswerSheet, BalancerTables as _, ChainDiagram as _,
    FittedChart as _, MeasureTables as _, QueueTables as _, RetryStormTables as _, Sweep, about,
    arithmetic, between, claim, claims, exercise, sweep,
};
pub use crate::interact::{choice, slider};
#[cfg(unix)]
pub use crate::interact::{explore, interact};
#[cfg(unix)]
pub use crate::progress::{Progress, progress};
pub use crate::state::placement::{
    BloomFilter, Cache, CountMin, HotKeys, MerkleTree, Placement, Popularity, Resharding,
    ring_deviation, stable_hash,
};
pub use crate::state::quorum::{
    Failures, Goal, Node, QuorumError, QuorumSystem, Quorums, ReadFraction, Strategy, choose,
    majority, votes,
};
pub use crate::state::staleness::{Configuration, Latency, Pbs, Wars};
pub use crate::table::{CsvFile, LogFile, ReadTable as _, Table};
pub use crate::tools::doubt::with_doubts;
pub use crate::tools::process::{Gauge, Resource, Simulation, Statistics};
pub use crate::tools::sim::{
    Calendar, Distribution, Estimate, Exponential, Histogram, Rng, Trials, batch_means, mser5,
    quantile_interval, replicate, replicate_until,
};
pub use crate::tools::theory::TheoryError;
pub use crate::work::{
    Arrivals, Backoff, Balancer, Customer, Discipline, Estimates, Fanout, Finding, FittedCurve,
    FittedLog, ForkJoin, Jitter, LoadBalancingPolicy, MapReduce, MarkovChain, Network, Queue,
    Racks, Reads, RequestLog, RetryStorm, Scalability, Serverless, Servers, StateDistribution,
    Station, Theory, Trust, amdahl, erlang_b, erlang_c, fair_shares, great_circle, gustafson,
    halfin_whitt, mva, power_of_d,
};

// Common names of the standard library.
pub use std::cmp::{max, min};
pub use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap, HashSet, VecDeque};
pub use std::sync::Arc;

/// Creates a JSON value: `json!({ "rho": 0.5 })`.
pub use serde_json::json;

/// The plotting library, for drawings of your own.
pub use crate::chart::plotters;
