//! The names that every cell has in scope.

#[cfg(unix)]
pub use crate::ask::{input, password};
pub use crate::chart::{
    Chart, Diagram, HeatMap, Mark, Panels, QueueAnimation, SpaceTimeDiagram, Stepper, Timeline,
};
#[cfg(unix)]
pub use crate::comm::{Comm, CommMessage, comm_target};
pub use crate::content::{Html, Json, Markdown, Png, Svg};
pub use crate::control::bucket;
pub use crate::control::operations::{
    AlertRun, ClassRun, Cluster, ClusterRun, Coordinated, Coordination, Offer, PlacementPolicy,
    ProportionTest, Resources, TaskClass, ThresholdAlert, Waiting, Workflow,
};
pub use crate::control::{
    BucketSurvey, Call, CircuitBreaker, CircuitBreakerConfig, CircuitState, Crash, Detector,
    FalseAlarms, FixedWindow, Gossip, HealthCheck, HealthSurvey, Heartbeat, LeakyBucket, Limiter,
    Link, Load, Margins, Metric, OutageSurvey, PhiAccrualDetector, Pid, Plant, Reading, Scaled,
    ScaledSurvey, Scaler, Seen, Service, SheddingPolicy, Spread, Swim, Timeout, TokenBucket,
    Unstable, Watched,
};
pub use crate::display::{Bundle, Handle, Rich, clear_output, display};
#[cfg(all(unix, not(pillars_kernel)))]
pub use crate::evcxr::InEvcxr as _;
pub use crate::experiment::{
    Animate as _, AnimateSimulation as _, AnswerSheet, BalancerTables as _, ChainDiagram as _,
    FittedChart as _, HistoryTimeline as _, MeasureTables as _, Measures as _, NextSteps, OverTime,
    QueueTables as _, RetryStormTables as _, Rules, RulesCheck, SurveyTimeline as _, Sweep,
    Timed as _, about, arithmetic, between, claim, claims, exercise, sweep,
};
pub use crate::intelligence::{
    Abr, Admission, Alarm, ArmStatistics, AverageRunLength, Bandit, BanditPolicy, BanditSurvey,
    Bandwidth, ConcurrencyLimit, ControlChart, Crowded, Healer, Healing, HealingSurvey,
    HealingTheory, LimitSurvey, LimitTheory, LimitWindow, Playback, PlaybackSurvey, PlayerView,
    Redundancy, RunLengths, Video, Watcher,
};
pub use crate::interact::{LiveView, Play as _, choice, slider};
#[cfg(unix)]
pub use crate::interact::{explore, interact};
pub use crate::outage::{FindOutage as _, OutageSearch};
#[cfg(unix)]
pub use crate::processes::{Deployment, RunSystem as _, Unanswered};
#[cfg(unix)]
pub use crate::progress::{Progress, progress};
pub use crate::request::{PathSurvey, RequestPath};
pub use crate::runs::transcript::Transcribe as _;
pub use crate::state::placement::{
    BloomFilter, Cache, CountMin, HotKeys, MerkleTree, Placement, Popularity, Resharding,
    ring_deviation, stable_hash,
};
pub use crate::state::quorum::{
    Failures, Goal, Node, QuorumError, QuorumSystem, Quorums, ReadFraction, Strategy, choose,
    majority, votes,
};
pub use crate::state::staleness::{Configuration, Latency, Pbs, Wars};
pub use crate::stores::paxos::{
    ConsensusCall, ConsensusReply, ConsensusSpec, MultiPaxos, Paxos, PaxosFlaw, command_messages,
    decision_messages,
};
pub use crate::stores::pbft::{ByzantineFault, Pbft, pbft_messages};
pub use crate::stores::raft::{FaultSchedule, Raft, RaftFlaw, RaftSpec};
pub use crate::stores::{
    Abd, Dynamo, LastWriterWins, MultiValue, MultiValueRegister, OrSet, PnCounter, SetState,
};
pub use crate::table::{CsvFile, LogFile, ReadTable as _, Table};
pub use crate::tools::actor::{
    Actor, Committed, Context, Log, NoClients, Payload, Property, Replay, States, System,
    Transaction, TransactionSpec,
};
pub use crate::tools::cluster::{
    LogEntry, Measured, Outcome, Request, Scenario, ScenarioResults, Setting, SpaceTime, Workload,
};
pub use crate::tools::consistency::{
    BadPattern, Causal, CausalModel, ConsistencyChecker, Convergence, CounterCall, CounterReply,
    CounterSpec, End, History, KeyValueCall, KeyValueHistory, KeyValueSpec, MultiValueReply,
    MultiValueSpec, Operation, QueueCall, QueueReply, QueueSpec, RandomHistory, ReadValidity,
    RegisterCall, RegisterHistory, RegisterReply, RegisterSpec, Sequential, SessionReport, SetCall,
    SetReply, SetSpec, Specification, StaleRead, Verdict, Violation,
};
pub use crate::tools::doubt::with_doubts;
pub use crate::tools::fuzz::{Consistency, FaultKind, Liveness};
pub use crate::tools::isolation::{Anomaly, IsolationLevel, Transactions};
pub use crate::tools::model_check::{Model, ModelChecker};
pub use crate::tools::process::{Gauge, Resource, Simulation, Statistics};
pub use crate::tools::sim::{
    Calendar, Distribution, Estimate, Exponential, Histogram, Rng, Trials, batch_means, mser5,
    quantile_interval, replicate, replicate_until,
};
pub use crate::tools::theory::TheoryError;
pub use crate::truth::agreement::{BenOr, Valency, Voters, Voting, ben_or_rounds};
pub use crate::truth::byzantine::{
    OralMessages, confirmations_needed, double_spend, double_spend_poisson, simulate_double_spend,
};
pub use crate::truth::commit::{CommitCost, Delivery, PaxosCommitSpec, Saga};
pub use crate::truth::election::{ElectionCall, ElectionSpec, Leader};
pub use crate::truth::time::{
    CommitWait, Execution, HybridClock, LamportClock, RandomExecution, SnapshotBy, Transfers,
    VectorClock,
};
pub use crate::truth::transactions::{Program, Store, TransactionWorkload};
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

pub use crate::data;

/// Creates a JSON value: `json!({ "rho": 0.5 })`.
pub use serde_json::json;

/// The plotting library, for drawings of your own.
pub use crate::chart::plotters;

#[cfg(test)]
#[path = "prelude_tests.rs"]
mod tests;
