//! The consensus object: many clients propose a value, and one of the values is decided for ever.

use pillars_core::sim::Rng;
use pillars_protocol::encoded;
use pillars_protocol::tools::cluster::{Workload, measured_here};
use pillars_protocol::tools::consistency::{Hint, History, Specification, judged_here};
use std::fmt::{self, Display};

/// The specification of a consensus object: the first proposal is decided, and every client that
/// proposes a value receives the decided one.
///
/// A history is linearizable exactly if all clients received the same value, and it had been
/// proposed before anybody received it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ConsensusSpec;

/// A client's call to a consensus object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ConsensusCall {
    /// Proposes a value. If no value is decided yet, this one is.
    Propose(i64),
}

/// The reply of a consensus object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ConsensusReply {
    /// The value that is decided, which may not be the one that the client proposed.
    Decided(i64),
}

encoded! { enum ConsensusCall { Propose(i64) } }
encoded! { enum ConsensusReply { Decided(i64) } }

/// Written as "propose 3".
impl Display for ConsensusCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Propose(value) = self;
        write!(f, "propose {value}")
    }
}

/// Written as "3".
impl Display for ConsensusReply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Decided(value) = self;
        write!(f, "{value}")
    }
}

impl Specification for ConsensusSpec {
    type Call = ConsensusCall;
    type Reply = ConsensusReply;
    type State = Option<i64>;

    judged_here!();

    fn initial(&self) -> Option<i64> {
        None
    }

    fn step(
        &self,
        decided: &Option<i64>,
        call: &ConsensusCall,
        reply: Option<&ConsensusReply>,
    ) -> Option<Option<i64>> {
        let ConsensusCall::Propose(proposed) = *call;
        let value = decided.unwrap_or(proposed);
        reply.is_none_or(|reply| *reply == ConsensusReply::Decided(value)).then_some(Some(value))
    }

    fn hint(&self, call: &ConsensusCall, reply: Option<&ConsensusReply>) -> Hint {
        let ConsensusCall::Propose(proposed) = *call;
        match reply {
            // The decided value is another client's, so that client's proposal came first.
            Some(ConsensusReply::Decided(value)) if *value != proposed => Hint::OnlyReads,
            _ => Hint::Nothing,
        }
    }
}

/// Proposals are the distinct values 1, 2, 3, …, and the final question is a proposal of 0. A
/// decision never changes, so no answer is ever stale.
impl Workload for ConsensusSpec {
    measured_here!();

    fn next(number: usize, _: f64, _: u64, _: &mut Rng) -> ConsensusCall {
        ConsensusCall::Propose(number as i64 + 1)
    }

    fn varied(number: usize, _: usize, _: u64) -> Vec<ConsensusCall> {
        vec![ConsensusCall::Propose(pillars_protocol::tools::cluster::unordered(number))]
    }

    fn read_all(_: u64) -> Vec<ConsensusCall> {
        vec![ConsensusCall::Propose(0)]
    }

    /// Counts the distinct decisions that clients received before the final reads. Returns the number that no final
    /// answer confirms, and the total.
    fn lost(history: &History<ConsensusCall, ConsensusReply>, settled: f64) -> (usize, usize) {
        let (mut early, mut last) = (vec![], vec![]);
        for operation in history.operations() {
            if let Some(ConsensusReply::Decided(value)) = operation.reply() {
                if operation.invoked >= settled { &mut last } else { &mut early }.push(*value);
            }
        }
        early.sort_unstable();
        early.dedup();
        let lost = early.iter().filter(|value| !last.is_empty() && !last.contains(value)).count();
        (lost, early.len())
    }
}

/// Implemented by a replica that takes part in one decision, so that properties such as `Agreement`
/// can check it.
pub trait Decides {
    /// Returns the value that the replica proposes for its clients, or `None` if it proposes none.
    fn proposes(&self) -> Option<i64>;

    /// Returns the value that the replica considers decided, or `None` if it knows of no decision.
    fn decided(&self) -> Option<i64>;
}
