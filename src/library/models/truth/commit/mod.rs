//! Atomic commitment: either all participants of a transaction commit or none does, even if nodes
//! fail.

mod cost;
mod paxos_spec;
mod saga;
mod saga_run;

pub use cost::CommitCost;
pub use paxos_spec::{PaxosCommitAction, PaxosCommitSpec, PaxosCommitState, Rm, is_consistent};
pub use saga::{Delivery, Saga, SagaResult, SagaStep, Style};
