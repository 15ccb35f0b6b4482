//! The library's types that are plain data, under the paths that the compiler writes.
//!
//! `tests/kernel/prebuilt.rs` has the compiler confirm that none of them contains a cell, a lock or a closure. It cannot tell
//! whether a value is a handle for state elsewhere, as a `Comm` is; such a type must not be listed. Each type also needs a line in
//! `tests/kernel/generated/library.txt`.

/// The types that are always plain data.
pub const LIBRARY_DATA: &[&str] = &[
    "pillars::chart::Chart",
    "pillars::chart::Diagram",
    "pillars::chart::HeatMap",
    "pillars::chart::Panels",
    "pillars::chart::QueueAnimation",
    "pillars::chart::SpaceTimeDiagram",
    "pillars::chart::Timeline",
    "pillars::display::Bundle",
    "pillars::experiment::OverTime",
    "pillars::experiment::Sweep",
    "pillars::prelude::Admission",
    "pillars::prelude::Arrivals",
    "pillars::prelude::Backoff",
    "pillars::prelude::Bandit",
    "pillars::prelude::BanditSurvey",
    "pillars::prelude::BloomFilter",
    "pillars::prelude::BucketSurvey",
    "pillars::prelude::ConsistencyChecker",
    "pillars::prelude::CountMin",
    "pillars::prelude::Crash",
    "pillars::prelude::Distribution",
    "pillars::prelude::Estimate",
    "pillars::prelude::Estimates",
    "pillars::prelude::Execution",
    "pillars::prelude::Fanout",
    "pillars::prelude::FittedCurve",
    "pillars::prelude::ForkJoin",
    "pillars::prelude::Healing",
    "pillars::prelude::Histogram",
    "pillars::prelude::HotKeys",
    "pillars::prelude::HybridClock",
    "pillars::prelude::LamportClock",
    "pillars::prelude::Latency",
    "pillars::prelude::LimitSurvey",
    "pillars::prelude::MapReduce",
    "pillars::prelude::MerkleTree",
    "pillars::prelude::Network",
    "pillars::prelude::Popularity",
    "pillars::prelude::QuorumSystem",
    "pillars::prelude::Quorums",
    "pillars::prelude::RequestLog",
    "pillars::prelude::RetryStorm",
    "pillars::prelude::Rng",
    "pillars::prelude::Scaled",
    "pillars::prelude::SpaceTime",
    "pillars::prelude::Spread",
    "pillars::prelude::Station",
    "pillars::prelude::Statistics",
    "pillars::prelude::Swim",
    "pillars::prelude::Theory",
    "pillars::prelude::TokenBucket",
    "pillars::prelude::Trials",
    "pillars::prelude::VectorClock",
    "pillars::prelude::Verdict",
    "pillars::prelude::Wars",
    "pillars::state::placement::HotShard",
    "pillars::state::staleness::PbsRun",
    "pillars::truth::commit::SagaResult",
    "pillars::work::Jobs",
    "pillars::work::Latencies",
];

/// Generic types that are plain data with these arguments. With others, they may contain any associated type.
pub const LIBRARY_INSTANCES: &[&str] = &[
    "pillars::prelude::History<pillars::prelude::KeyValueCall, pillars::prelude::RegisterReply>",
    "pillars::prelude::History<pillars::prelude::RegisterCall, pillars::prelude::RegisterReply>",
    "pillars::prelude::Outcome<pillars::prelude::KeyValueSpec>",
    "pillars::prelude::Outcome<pillars::prelude::RegisterSpec>",
];

/// The names of the types that can keep a cell's actors or closures in order to run them later. Results are not among them.
pub const LIBRARY_CODE: &[&str] = &[
    "Balancer",
    "Board",
    "Deployment",
    "Discipline",
    "Lab",
    "LiveView",
    "LoadBalancingPolicy",
    "ModelChecker",
    "OutageFinder",
    "Processes",
    "Queue",
    "Rules",
    "Scenario",
    "SheddingPolicy",
    "Simulation",
    "StateSearch",
    "System",
];

/// Some types that are plain data unless a cell has put its own code into a value. That code may have any state.
pub struct Extensible {
    /// The types.
    pub types: &'static [&'static str],
    /// The names of all methods, variants and traits through which code can get into them.
    pub hooks: &'static [&'static str],
    /// The trait objects in which they keep the code. The compiler confirms that nothing else in them hides state.
    pub objects: &'static [&'static str],
}

/// The extensible types.
pub const EXTENSIBLE: [Extensible; 4] = [
    Extensible {
        types: &[
            "pillars::prelude::Discipline",
            "pillars::prelude::FittedLog",
            "pillars::prelude::Queue",
        ],
        hooks: &["ByKey", "Choose", "balking", "by_key", "by_key_preemptive", "choose"],
        objects: &[
            "dyn Fn(usize) -> f64 + Send + Sync",
            "dyn Fn(&pillars::prelude::Customer) -> f64 + Send + Sync",
            "dyn Fn(&[pillars::prelude::Customer], &mut pillars::prelude::Rng) -> usize + Send + Sync",
        ],
    },
    Extensible {
        types: &["pillars::prelude::Balancer", "pillars::prelude::LoadBalancingPolicy"],
        hooks: &["Own", "custom"],
        objects: &[
            "dyn Fn(&pillars::prelude::Servers, &mut pillars::prelude::Rng) -> usize + Send + Sync",
        ],
    },
    Extensible {
        types: &["pillars::prelude::Scenario", "pillars::prelude::Measured"],
        hooks: &["shedding", "shedding_at"],
        objects: &[
            "dyn Fn() -> Box<dyn FnMut(pillars::prelude::Seen) -> bool + Send> + Send + Sync",
        ],
    },
    Extensible {
        types: &["pillars::prelude::Table"],
        hooks: &["Column"],
        objects: &["dyn pillars::table::Column"],
    },
];
