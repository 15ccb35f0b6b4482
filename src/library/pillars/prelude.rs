//! The names that every cell has in scope.

// The engine reads this file: a cell that uses a name from below waits for the whole library, and others only for the base.
pub use pillars_base::prelude::*;

pub use crate::chart::{SpaceTimeDiagram, Stepper};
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
pub use crate::display::{Handle, Rich, display};
#[cfg(all(unix, not(pillars_kernel)))]
pub use crate::evcxr::InEvcxr as _;
pub use crate::experiment::{
    HistoryTimeline as _, Measures as _, NextSteps, OverTime, Rules, RulesCheck, SurveyTables as _,
    SurveyTimeline as _, Timed as _,
};
pub use crate::intelligence::{
    Abr, Admission, Alarm, ArmStatistics, AverageRunLength, Bandit, BanditPolicy, BanditSurvey,
    Bandwidth, ConcurrencyLimit, ControlChart, Crowded, Healer, Healing, HealingSurvey,
    HealingTheory, LimitSurvey, LimitTheory, LimitWindow, Playback, PlaybackSurvey, PlayerView,
    Redundancy, RunLengths, Video, Watcher,
};
pub use crate::interact::{LiveView, Play as _};
#[cfg(unix)]
pub use crate::interact::{explore, interact};
pub use crate::outage::{FindOutage as _, OutageSearch};
#[cfg(unix)]
pub use crate::processes::{Deployment, RunSystem as _, Unanswered};
pub use crate::request::{PathSurvey, RequestPath};
pub use crate::runs::transcript::Transcribe as _;
pub use crate::stores::paxos::{
    ConsensusCall, ConsensusReply, ConsensusSpec, MultiPaxos, Paxos, PaxosFlaw, command_messages,
    decision_messages,
};
pub use crate::stores::pbft::{ByzantineFault, Pbft, pbft_messages};
pub use crate::stores::raft::{FaultSchedule, Raft, RaftFlaw, RaftSpec};
pub use crate::stores::{
    Abd, Dynamo, LastWriterWins, MultiValue, MultiValueRegister, OrSet, PnCounter, SetState,
};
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
pub use crate::tools::fuzz::{Consistency, FaultKind, Liveness};
pub use crate::tools::isolation::{Anomaly, IsolationLevel, Transactions};
pub use crate::tools::model_check::{Model, ModelChecker};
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

pub use crate::data;

#[cfg(test)]
#[path = "prelude_tests.rs"]
mod tests;
