//! Atomic commitment: either all participants of a transaction commit or none does, even if nodes
//! fail.
//!
//! ```
//! # use pillars_tools::model_check::ModelChecker;
//! # use pillars_truth::commit::AtomicCommit;
//! use pillars_tools::model_check::Network as Messages;
//! // A coordinator that crashes after the votes leaves the participants in doubt.
//! let two = Messages::of(AtomicCommit::two(2)).crashes(1);
//! let found = ModelChecker::of(&two).at_end("nobody is in doubt", AtomicCommit::nobody_in_doubt).run();
//! println!("{}", found.counterexample().unwrap());
//! ```

#[path = "../earlier/commit/atomic_commit.rs"]
mod atomic_commit;
#[path = "../earlier/commit/blocking.rs"]
mod blocking;
mod cost;
#[path = "../earlier/commit/node.rs"]
mod node;
mod paxos_spec;
#[path = "../earlier/commit/register.rs"]
mod register;
mod saga;
mod saga_run;
mod spec;

pub use atomic_commit::AtomicCommit;
pub use blocking::{Blocked, BlockingWindow};
pub use cost::CommitCost;
pub use node::{CommitMessage, CommitNode, Stage};
pub use paxos_spec::{PaxosCommitAction, PaxosCommitSpec, PaxosCommitState};
pub use register::{TwoPhaseMessage, TwoPhaseRegister};
pub use saga::{Delivery, Saga, SagaResult, SagaStep, Style};
pub use spec::{Rm, TransactionCommit, TwoPhaseAction, TwoPhaseSpec, TwoPhaseState, is_consistent};

#[doc(hidden)]
pub use crate::aliases::in_commit::*;
