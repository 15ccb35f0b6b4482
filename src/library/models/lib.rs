//! The models of the course: simulations of distributed systems, and the formulas that predict
//! their results.
//!
//! ```
//! use pillars_models::{tools::sim::Trials, work::Queue};
//! // A server at 80 % load: requests wait four service times on average.
//! let queue = Queue::mm1(0.8, 1.0);
//! let simulated = queue.simulate(Trials::new(20, 50_000).seed(7)).wait;
//! assert!(simulated.error_in_half_widths(queue.theory().unwrap().wait) < 2.0);
//! ```
//!
//! | module | contents |
//! |---|---|
//! | [`tools`] | what all pillars use: random numbers and statistics, the cluster simulator, history checkers, the fuzzer, the model checker |
//! | [`stores`] | replicated stores, written as actors: ABD, Dynamo, Paxos, PBFT, Raft, CRDTs |
//! | [`work`] | queues, Markov chains, load balancers, networks, fan-out, MapReduce, retries, data locality |
//! | [`state`] | quorums, staleness, data placement, caches, Merkle trees |
//! | [`truth`] | agreement, Byzantine faults, clocks, transactions |
//! | [`control`] | autoscalers, circuit breakers, rate limiters, load shedding, failure detectors, gossip, operations |
//! | [`intelligence`] | anomaly detection, bandits, adaptive limits, redundancy, self-healing |
//! | [`request`] | the path of a request through all five pillars |
//! | [`labs`] | the objects and the judge of the five labs |
//!
//! The models know no charts, tables or cells, so they are compiled with full optimisation, and
//! work beside polars; the crate `pillars` offers them to cells. Every result depends only on the
//! arguments: random numbers come from named streams of a seed, and results from several threads
//! are put in order.
//!
//! # Conventions
//!
//! - A model runs by `simulate(&self, <what to run>, trials: Trials)`.
//! - The seed is in the [`Trials`](tools::sim::Trials). A model that fixes the length of a run
//!   itself takes `Trials::runs(n)`, and uses only the replications and the seed.
//! - `theory()` returns `Result<_, TheoryError>`; see [`tools::theory`].
//!
//! A few models have a `simulate` or `theory` with another signature, on which readers' notebooks
//! rely. A [`Scenario`](tools::cluster::Scenario) contains its seed, because it is a reproducible
//! test case.

#[doc(hidden)]
pub mod instances;
pub mod request;

pub use pillars_protocol::{data, encoded, judge as labs};

pub mod tools {
    //! The tools that all five pillars use. No tool knows a pillar.
    //!
    //! | module | contents |
    //! |---|---|
    //! | [`sim`] | random numbers, distributions, the event calendar, replications, confidence intervals |
    //! | [`actor`] | protocols of your own, which can be simulated, fuzzed, model checked and replayed |
    //! | [`data`] | the encoding of nodes, messages and records |
    //! | [`process`] | queueing models of your own: processes that wait for time to pass and for resources |
    //! | [`cluster`] | the cluster simulator: nodes, a network, faults and clients |
    //! | [`consistency`], [`isolation`] | checkers for histories of operations and of transactions |
    //! | [`fuzz`] | the fuzzer, which searches random runs of the cluster simulator for a failure |
    //! | [`model_check`] | the model checker, which searches all states of a small system |
    //! | [`verdict`] | the sign of a check: each guarantee is held, broken or not checked |
    //! | [`doubt`] | the reasons why a result may be wrong |
    //! | [`theory`] | the reasons why a model has no closed form |
    //! | [`columns`], [`number`] | results in columns, and numbers as text |
    //! | [`interrupt`], [`progress`] | interrupting a long computation, and reporting its progress |

    // A store that a reader has copied into a cell checks its arguments with these.
    #[doc(hidden)]
    pub use pillars_core::checks;
    pub use pillars_core::{columns, doubt, interrupt, number, process, progress, sim, theory};
    pub use pillars_protocol::tools::{
        actor, cluster, consistency, fuzz, isolation, model_check, verdict,
    };

    pub mod data {
        //! The binary encoding of nodes, messages and records.

        // A store that a reader has copied into a cell implements `Data` with this macro.
        #[doc(hidden)]
        pub use pillars_protocol::encoded;
        pub use pillars_protocol::encoding::Data;
    }
}

pub mod stores {
    //! Replicated stores, written as actors: ABD, Dynamo, Paxos, PBFT, Raft and several CRDTs.

    pub use pillars_stores::*;
}

pub mod work {
    //! Queues: servers and the customers that wait for them, simulated and in closed form.

    pub use pillars_work::*;
}

pub mod state {
    //! Distributed state: where data is stored, and how replicas agree. The checkers for what clients
    //! observe, such as linearizability, are in [`crate::tools::consistency`].

    pub use pillars_state::*;
}

pub mod truth {
    //! Agreement in distributed systems: consensus, leader election, atomic commitment, concurrency
    //! control, and time. The fuzzer and the model checker that test these protocols are in
    //! [`crate::tools`].

    pub use pillars_stores::{paxos, raft};
    pub use pillars_truth::*;
}

pub mod control {
    //! Control: systems that observe themselves and react, although their observations are late and
    //! noisy.
    //!
    //! Each module has a mechanism, its theory or a second method to check it, and the healthy system
    //! or the system without the mechanism for comparison.

    pub use pillars_control::*;
}

pub mod intelligence {
    //! Intelligence: systems that detect anomalies, learn, adapt, and repair themselves.
    //!
    //! Measurements come with confidence intervals,
    //! and are compared with a closed form, a bound, or a control without faults.

    pub use pillars_intelligence::*;
}
