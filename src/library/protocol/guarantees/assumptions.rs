//! What a protocol promises, and under which faults.

use super::explain::{
    Inconsistency, Undecided, not_causal, not_linearizable, not_sequential, not_valid,
};
use crate::cluster::{FaultKind, Pace, Scenario, Swarm, Workload};
use pillars_core::checks::within;
use pillars_core::sim::Distribution;
use pillars_history::consistency::{ConsistencyChecker, History, ReadValidity};

/// The names of the liveness properties that concern clients.
pub(crate) const ANSWERED: &str = "all requests are answered while nothing is wrong";
pub(crate) const AVAILABLE: &str = "requests are answered while a minority of the nodes is down";
pub(crate) const RECOVERS: &str = "requests are answered again once the faults are over";
pub(crate) const PARTIAL: &str = "there is progress during a partial partition";

/// The maximum drift of a clock: 0.2 lets a clock run 20 % fast or slow.
pub(crate) const DRIFT: f64 = 0.2;

/// The checker for the many histories of a search, which gives up sooner than usual.
pub(crate) const CHECKER: ConsistencyChecker = ConsistencyChecker::new().limit(100_000);

/// The consistency model that the clients' history must satisfy.
///
/// ```
/// # use pillars_stores::LastWriterWins;
/// # use pillars_protocol::tools::{actor::*, fuzz::*};
/// let store = System::of(3, LastWriterWins::new);
/// assert!(store.clone().consistency(Consistency::Eventual).fuzz(1).holds());
/// assert!(!store.fuzz(1).holds()); // it is not linearizable
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consistency {
    /// Each operation takes effect at one moment between its request and its reply.
    Linearizable,
    /// Linearizability of an object whose operations are transactions. On any other object, each
    /// operation counts as a transaction.
    StrictlySerializable,
    /// All operations take effect in one order, which keeps the order of each client.
    Sequential,
    /// No read misses a write that causally precedes it. The object must be a register or a
    /// key-value store.
    Causal,
    /// Once the requests and the faults are over, all nodes come to give the same responses. Until
    /// then a read may be stale, but it may not invent a value: it must be explained by updates that
    /// were called, each applied at most once. See `ReadValidity`, and `System::keeps_updates`.
    Eventual,
    /// The replies are not checked.
    Unchecked,
}

impl Consistency {
    /// The guarantee, in words.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Linearizable => "the answers are linearizable",
            Self::StrictlySerializable => "the transactions are strictly serializable",
            Self::Sequential => "the answers are sequentially consistent",
            Self::Causal => "the answers are causally consistent",
            Self::Eventual => "the nodes agree in the end",
            Self::Unchecked => "the answers are not checked",
        }
    }

    /// The part of the guarantee that a history can break before it is finished, in words. For
    /// `Eventual` it is "no read invents a value", and for the other models it is the [`name`](Self::name).
    pub const fn safety_name(self) -> &'static str {
        match self {
            Self::Eventual => crate::cluster::NO_INVENTION,
            _ => self.name(),
        }
    }

    /// Whether a history that is not finished can violate the model.
    pub(crate) const fn is_safety(self) -> bool {
        !matches!(self, Self::Unchecked)
    }

    /// What the model cannot check for the object `O`, as a clause.
    pub(crate) fn left_out<O: Workload>(self) -> Option<&'static str> {
        let is_eventual = self == Self::Eventual && O::HAS_CLIENTS;
        match is_eventual.then(|| History::new().read_validity(&O::default()))? {
            ReadValidity::PartlyChecked(part) => Some(part),
            _ => None,
        }
    }

    /// Panics if the model is not defined for the object `O`.
    #[track_caller]
    pub(crate) fn must_apply<O: Workload>(self) {
        assert!(
            self != Self::Causal || O::causal(&History::new()).is_some(),
            "Consistency::Causal: the model is defined for RegisterSpec and KeyValueSpec, but the \
             object is {}; choose Consistency::Sequential or Consistency::Eventual",
            std::any::type_name::<O>().rsplit("::").next().unwrap_or_default()
        );
    }

    /// Describes how a history violates the model, if it does. The text mentions no times, and the history need not be
    /// finished.
    pub(crate) fn violation<O: Workload>(
        self,
        history: &History<O::Call, O::Reply>,
    ) -> Option<String> {
        self.must_apply::<O>();
        let found = self.inconsistency::<O>(ConsistencyChecker::new(), history).ok()??;
        let client =
            |operation: usize| format!("client {}", history.operations()[operation].process);
        Some(found.told::<O>(history, &client, None))
    }

    /// The index of the operation whose end shows that a history violates the model, if one does.
    pub(crate) fn violated_by<O: Workload>(
        self,
        history: &History<O::Call, O::Reply>,
    ) -> Option<usize> {
        self.inconsistency::<O>(ConsistencyChecker::new(), history).ok()?.map(|it| it.operation)
    }

    /// Whether a history satisfies the model so far, if a short check can tell.
    pub(crate) fn admits<O: Workload>(
        self,
        history: &History<O::Call, O::Reply>,
    ) -> Result<bool, Undecided> {
        Ok(self.inconsistency::<O>(CHECKER, history)?.is_none())
    }

    /// The operations of a history that violate the model, if it is a safety property and the checker finds some.
    pub(crate) fn inconsistency<O: Workload>(
        self,
        checker: ConsistencyChecker,
        history: &History<O::Call, O::Reply>,
    ) -> Result<Option<Inconsistency>, Undecided> {
        match self {
            Self::Linearizable | Self::StrictlySerializable => {
                not_linearizable::<O>(checker, history)
            }
            Self::Sequential => not_sequential::<O>(checker, history),
            Self::Causal => not_causal::<O>(history),
            Self::Eventual => not_valid::<O>(history),
            Self::Unchecked => Ok(None),
        }
    }
}

/// Under which faults a protocol must make progress. Each level includes those before it. It applies to
/// requests, and to a system's `eventually`, `leads_to`, `at_end` and `answers_every_call`.
///
/// ```
/// # use pillars_stores::Abd;
/// # use pillars_protocol::tools::{actor::*, fuzz::*};
/// // A protocol that waits for all nodes would promise no more than this.
/// assert!(System::of(3, Abd::new).liveness(Liveness::AfterFaults).fuzz(1).holds());
/// ```
///
/// Progress is required only in *fair* runs. In such a run the faults come to an end, and from then on
/// every message arrives, timers wait until no message is in flight, and a timer that stays set fires. By
/// default, nodes may stay down if they are a minority of each role, or within `at_most_down`.
///
/// A fair run without progress either ends in a *deadlock*, or consists of a *stem* and then a *loop* of
/// steps that repeat for ever. A state at which a bound has cut the search is not a deadlock.
///
/// - **Timeouts.** The model checker first lets the timers of a fair run fire in any order. If the nodes
///   then never settle, as with heartbeats, it assumes that timers keep to their deadlines once the faults
///   are over. That assumption is *partial synchrony*, and the result says when it was needed.
/// - **Chance.** A loop with random choices or delays counts only if a scheduler can keep it up, which is
///   tried for 10,000 steps with the real delays. If chance ends the loop, progress has probability 1, and
///   the verdict says that it relies on chance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Liveness {
    /// No request needs a response. Other liveness guarantees must be kept once the faults are over.
    NotRequired,
    /// Requests are answered in runs without faults.
    WithoutFaults,
    /// A new request of each kind succeeds once the faults are over and the nodes have settled.
    AfterFaults,
    /// Requests are answered even while a minority of each role is down.
    WithMinorityDown,
}

/// The settings of the fuzzer: the guarantees that it checks, and the faults that it injects.
#[derive(Clone, Debug)]
pub struct Fuzzer {
    pub(crate) consistency: Consistency,
    pub(crate) liveness: Liveness,
    excluded: Vec<FaultKind>,
    /// The most nodes that are down at once, if that is assumed.
    pub(crate) most_down: Option<usize>,
    /// The most milliseconds by which clocks differ, if that is assumed.
    pub(crate) skew: Option<f64>,
    pub(crate) keeps_updates: bool,
    pub(crate) survives_partial_partitions: bool,
    pub(crate) has_usual_calls: bool,
    pub(crate) effort: usize,
    pub(crate) seed: u64,
}

impl Default for Fuzzer {
    fn default() -> Self {
        Self::new()
    }
}

impl Fuzzer {
    /// The strongest guarantees, under faults of all kinds.
    pub const fn new() -> Self {
        let (consistency, liveness) = (Consistency::Linearizable, Liveness::WithMinorityDown);
        Self {
            consistency,
            liveness,
            excluded: vec![],
            most_down: None,
            skew: None,
            keeps_updates: false,
            survives_partial_partitions: false,
            has_usual_calls: false,
            effort: 1,
            seed: 1,
        }
    }

    /// Sets the consistency model (default: linearizability).
    pub fn consistency(self, consistency: Consistency) -> Self {
        Self { consistency, ..self }
    }

    /// Switches off a kind of fault.
    pub fn without(mut self, kind: FaultKind) -> Self {
        self.excluded.push(kind);
        self
    }

    /// Sets the seed (default: 1).
    pub fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// Makes so many times as many runs (default: 1).
    ///
    /// # Panics
    /// If the factor is 0, or more than 1,000.
    #[track_caller]
    pub fn effort(self, factor: usize) -> Self {
        within("effort", "factor", factor, 1, 1_000);
        Self { effort: factor, ..self }
    }

    /// Whether faults of this kind may occur.
    pub(crate) fn allows(&self, kind: FaultKind) -> bool {
        !self.excluded.contains(&kind)
    }

    /// Whether each link delivers its messages in order.
    pub(crate) fn is_ordered(&self) -> bool {
        !self.allows(FaultKind::Reordering)
    }

    /// Whether no fault can hold a message back until a later timer fires.
    pub(crate) fn timers_wait(&self) -> bool {
        let holds_back = self.allows(FaultKind::Partition) && !self.allows(FaultKind::Loss);
        !(self.allows(FaultKind::Delay) || self.allows(FaultKind::Pause) || holds_back)
    }

    /// The faults under which the promises of progress that a protocol states must be kept.
    pub(crate) fn stated_liveness(&self) -> Liveness {
        match self.liveness {
            Liveness::NotRequired => Liveness::AfterFaults,
            level => level,
        }
    }

    /// The faults of a swarm, as far as the links and timers allow them.
    pub(crate) fn restrained(&self, swarm: Swarm) -> Swarm {
        let swarm = if self.is_ordered() { swarm.in_order() } else { swarm };
        if self.timers_wait() { swarm.with_quick_disks() } else { swarm }
    }

    /// A scenario at a pace, with the links, timers and restarts that the protocol assumes.
    pub(crate) fn fitted(&self, mut scenario: Scenario, pace: Pace) -> Scenario {
        if self.timers_wait() {
            let bounded = || Distribution::uniform(0.0, 1.0);
            scenario = scenario.latency(bounded()).disk(bounded());
        }
        let scenario = scenario.ordered(self.is_ordered()).with_most_down(self.most_down);
        let scenario = scenario.restarting(self.allows(FaultKind::Restart)).paced(pace);
        match self.skew {
            Some(skew) => scenario.skewed(skew),
            None => scenario,
        }
    }
}
