//! This crate's earlier names and paths; see `pillars_models::aliases`.

// Copies of ABD and Paxos that reproduce the state counts which stateright publishes. The tests use them, and so does
// chapter 7c of earlier versions.
#[path = "earlier/aliases/linear.rs"]
mod linear;
#[path = "earlier/aliases/paxos.rs"]
mod paxos;
#[path = "earlier/aliases/register.rs"]
mod register;

use crate::commit::{Saga, SagaResult};
use crate::time::*;
use crate::transactions::{AnomalyRates, TransactionWorkload};
use pillars_core::checks::several;
use pillars_core::sim::{Seed, Trials};
use pillars_tools::isolation::IsolationLevel;

pub mod in_truth {
    pub use pillars_tools::fuzz::{
        Finding, Mistake, Nemesis, ReplicaCheck, Shrunk, Trial, Tried, check_replica, fuzz as hunt,
        shrink, wrong,
    };

    pub mod explore {
        pub use super::super::linear::{Access, Accesses};
        pub use super::super::paxos::{PaxosMessage, PaxosServer, PaxosState};
        pub use super::super::register::{
            AbdMessage, AbdServer, AbdState, RegisterMessage, RegisterNode, RegisterServer,
            Registers, SingleCopy,
        };
        pub use pillars_tools::model_check::{ModelChecker as Search, *};
    }

    pub mod isolation {
        pub use crate::transactions::{TransactionWorkload as Mix, *};
        pub use pillars_tools::isolation::{IsolationLevel as Level, *};
    }
}

pub mod in_byzantine {
    pub use crate::byzantine::ByzantineFault as Behaviour;
}

pub mod in_commit {
    pub use crate::commit::AtomicCommit as Phases;
}

pub mod in_raft {
    pub use crate::raft::FaultSchedule as Trap;
}

pillars_core::earlier_surveys! {
    seed in model:
    ClockSync() -> SyncSurvey;
    CommitWait() -> WaitSurvey;
    Saga() -> SagaResult;
    SharedKey(versioning: Versioning) -> KeySurvey;
    TimeSources() -> SourcesSurvey;
    TransactionWorkload(level: IsolationLevel) -> AnomalyRates;
    Transfers(by: SnapshotBy) -> SnapshotSurvey;
}

#[doc(hidden)]
impl SharedKey {
    #[track_caller]
    pub fn survey_with<C: Replicated>(&self, runs: usize) -> KeySurvey {
        let runs = several("SharedKey::survey_with", runs);
        self.simulate_with::<C>(Trials::runs(runs).seed(self.seed.get()))
    }
}

/// The builder `seed` of models in which it serves only `survey`.
macro_rules! seeds {
    ($($of:ident),*) => {$(
        impl $of {
            #[doc(hidden)]
            pub fn seed(mut self, seed: u64) -> Self {
                self.seed = Seed::new(seed);
                self
            }
        }
    )*};
}

seeds!(ClockSync, Saga, TimeSources);
