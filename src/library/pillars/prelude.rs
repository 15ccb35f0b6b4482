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
    AlertRun, BlastRadius, BurnRate, BurnRule, BurnRun, Canary, CanaryDecision, CanaryRun,
    ClassRun, Cluster, ClusterLimits, ClusterRun, Controller, Coordinated, Coordination, Counts,
    DdSketch, Discovered, Discovery, Divergence, Fleet, FleetRun, Glance, GreenwaldKhanna,
    GroupSequentialTest, HeadSampling, Listed, Offer, Packed, Packing, Past, PlacementPolicy,
    ProportionTest, Reconcile, Reconciled, Release, Reservoir, Resources, Rolled, RollingUpdate,
    Sampled, Sketch, SketchAccuracy, SketchTest, Sprt, SprtRun, TDigest, TaskClass, ThresholdAlert,
    TracedRequest, Waiting, Workflow, churn, obrien_fleming, pocock, repeated_significance,
};
pub use crate::control::{
    BucketSurvey, Call, ChainSurvey, Chen, CircuitBreaker, CircuitBreakerConfig, CircuitState,
    Crash, CreditSurvey, Credits, Detector, FalseAlarms, FixedWindow, Flood, Flooded, Gossip,
    HealthCheck, HealthSurvey, Heartbeat, Hpa, LeakyBucket, Limiter, Link, Load, Margins, Metric,
    OutageSurvey, Overload, PhiAccrualDetector, Pid, Plant, Pool, Reading, Rumor, RumorSurvey,
    Scaled, ScaledSurvey, Scaler, Seen, Service, Shedding, SheddingPolicy, Spread, Swim,
    TandemQueue, Threshold, Timeout, TokenBucket, Unstable, Watched,
};
pub use crate::display::{Bundle, Handle, Rich, clear_output, display};
#[cfg(all(unix, not(pillars_kernel)))]
pub use crate::evcxr::InEvcxr as _;
pub use crate::experiment::{
    Animate as _, AnimateSimulation as _, AnswerSheet, BalancerTables as _, ChainDiagram as _,
    FittedChart as _, HistoryTimeline as _, MeasureTables as _, Measures as _, NextSteps, OverTime,
    QueueTables as _, RetryStormTables as _, Rules, RulesCheck, SurveyTimeline as _, Sweep,
    Timed as _, about, arithmetic, between, claim, claims, exercise, surveys, sweep,
};
pub use crate::intelligence::{
    Abr, Accuracy, Admission, Alarm, ArmStatistics, Autoscaler, AverageRunLength, Bandit,
    BanditPolicy, BanditSurvey, Bandwidth, ChaosExperiment, ChaosRun, ChaosSurvey, ChaosVerdict,
    ConcurrencyLimit, ControlChart, Crowded, Fault, Fitted, ForecastSurvey, Forecaster, Found,
    Healer, Healing, HealingSurvey, HealingTheory, LimitSurvey, LimitTheory, LimitWindow, Outlook,
    Playback, PlaybackSurvey, PlayerView, Redundancy, RunLengths, Scaling, ScalingRun,
    ScalingSurvey, Share, Smoothing, Tier, Trace, Video, Watch, Watcher, bayes_optimum,
    gittins_index,
};
pub use crate::interact::{LiveView, Play as _, choice, slider};
#[cfg(unix)]
pub use crate::interact::{explore, interact};
pub use crate::outage::{FindOutage as _, OutageSearch};
#[cfg(unix)]
pub use crate::processes::{Deployment, Processes, RunSystem as _, Unanswered};
#[cfg(unix)]
pub use crate::progress::{Progress, progress};
pub use crate::request::{PathSurvey, RequestPath};
pub use crate::runs::transcript::Transcribe as _;
pub use crate::state::placement::{
    BloomFilter, Cache, CountMin, HotKeys, MerkleTree, Placement, Popularity, Replication,
    Resharding, ring_deviation, ring_share_interval, stable_hash,
};
pub use crate::state::protocols::{
    Abd, Dynamo, LastWriterWins, MultiValue, MultiValueRegister, OrSet, PnCounter, SetState,
};
pub use crate::state::quorum::{
    Failures, Goal, Node, QuorumError, QuorumSearch, QuorumSystem, Quorums, ReadFraction, Strategy,
    choose, majority, votes,
};
pub use crate::state::staleness::{Configuration, Latency, Pbs, Published, Wars};
pub use crate::table::{CsvFile, LogFile, ReadTable as _, Table};
pub use crate::tools::actor::{
    Actor, Committed, Context, NoClients, Payload, Replay, States, System, Transaction,
    TransactionSpec,
};
pub use crate::tools::cluster::{
    CallOf, LogEntry, Measured, Outbox, Outcome, Property, Replica, ReplyOf, Request, Scenario,
    ScenarioResults, Schedule, Setting, SpaceTime, Workload,
};
pub use crate::tools::consistency::{
    BadPattern, Causal, CausalModel, ConsistencyChecker, Convergence, CounterCall, CounterReply,
    CounterSpec, End, History, KeyValueCall, KeyValueHistory, KeyValueSpec, MultiValueReply,
    MultiValueSpec, Operation, QueueCall, QueueReply, QueueSpec, RandomHistory, ReadValidity,
    RegisterCall, RegisterHistory, RegisterReply, RegisterSpec, Sequential, SessionReport, SetCall,
    SetReply, SetSpec, Specification, StaleRead, Verdict, Violation,
};
pub use crate::tools::doubt::with_doubts;
pub use crate::tools::fuzz::{
    Consistency, FaultKind, Fuzzer, Liveness, Nemesis, check_replica, fuzz, shrink,
};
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
    ByzantineFault, OralMessages, Pbft, confirmations_needed, double_spend, double_spend_poisson,
    oral_messages, pbft_messages, simulate_double_spend,
};
pub use crate::truth::commit::{
    AtomicCommit, BlockingWindow, CommitCost, Delivery, PaxosCommitSpec, Saga, TwoPhaseSpec,
};
pub use crate::truth::election::{ElectionCall, ElectionSpec, Elects, Leader, OneLeaderATerm};
pub use crate::truth::paxos::{
    ConsensusCall, ConsensusReply, ConsensusSpec, MultiPaxos, Paxos, PaxosAction, PaxosFlaw,
    PaxosSpec, command_messages, decision_messages, duels, tenures,
};
pub use crate::truth::raft::{Elections, FaultSchedule, Leases, Raft, RaftFlaw, RaftSpec};
pub use crate::truth::time::{
    ClockSync, CommitWait, Execution, HybridClock, LamportClock, RandomExecution, SharedKey,
    SnapshotBy, TimeSources, Transfers, VectorClock, Versioning,
};
pub use crate::truth::transactions::{Program, Store, TransactionWorkload};
pub use crate::work::{
    Arrivals, Backoff, Balancer, Contended, Contention, Customer, DelayScheduling, Discipline,
    Estimates, Fanout, Finding, FittedCurve, FittedLog, ForkJoin, Jitter, LoadBalancingPolicy,
    MapReduce, MarkovChain, Network, Placed, Queue, Racks, Reads, RequestLog, RetryStorm,
    Scalability, Serverless, Servers, StateDistribution, Station, Theory, Trust, WorkStealing,
    amdahl, erlang_b, erlang_c, fair_shares, great_circle, gustafson, halfin_whitt, mva,
    power_of_d,
};

// Common names of the standard library.
pub use std::cmp::{max, min};
pub use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap, HashSet, VecDeque};
pub use std::sync::Arc;

pub use crate::data;

#[doc(hidden)]
pub use pillars_models::aliases::in_prelude::*;

/// Creates a JSON value: `json!({ "rho": 0.5 })`.
pub use serde_json::json;

/// The plotting library, for drawings of your own.
pub use crate::chart::plotters;

#[cfg(test)]
#[path = "prelude_tests.rs"]
mod tests;
