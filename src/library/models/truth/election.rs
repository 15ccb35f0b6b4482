//! Leader election as an object that clients can call.

use pillars_core::sim::Rng;
use pillars_protocol::encoded;
use pillars_protocol::tools::cluster::{Workload, measured_here};
use pillars_protocol::tools::consistency::{History, Specification, judged_here};
use std::collections::BTreeMap;
use std::fmt::{self, Display};

/// The specification of an elected leader: clients ask who leads, and no two responses may name
/// different leaders of the same term.
///
/// Use it as the `Object` of an `Actor` that elects leaders.
///
/// ```
/// # use pillars_protocol::tools::consistency::Specification;
/// # use pillars_truth::election::*;
/// let (ask, first) = (ElectionCall::WhoLeads, Leader { node: 0, term: 1 });
/// let state = ElectionSpec.step(&ElectionSpec.initial(), &ask, Some(&first)).unwrap();
/// // Another leader is right in a later term, but not in the same one.
/// assert!(ElectionSpec.step(&state, &ask, Some(&Leader { node: 1, term: 2 })).is_some());
/// assert!(ElectionSpec.step(&state, &ask, Some(&Leader { node: 1, term: 1 })).is_none());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ElectionSpec;

/// A client's question to a protocol that elects leaders. There is only one.
///
/// ```
/// # use pillars_truth::election::ElectionCall;
/// assert_eq!(ElectionCall::WhoLeads.to_string(), "who leads?");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ElectionCall {
    /// Asks which node leads, and in which term. The reply is a [`Leader`].
    WhoLeads,
}

/// The response to [`ElectionCall::WhoLeads`]: a leader and its term.
///
/// ```
/// # use pillars_truth::election::Leader;
/// let leader = Leader { node: 2, term: 5 };
/// assert_eq!(leader.to_string(), "node 2, term 5");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    /// The number of the leading node, from 0 on.
    pub node: usize,
    /// The term in which it leads.
    pub term: u64,
}

encoded! { enum ElectionCall { WhoLeads } }
encoded! { struct Leader { node, term } }

impl Display for ElectionCall {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "who leads?")
    }
}

impl Display for Leader {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "node {}, term {}", self.node, self.term)
    }
}

impl Specification for ElectionSpec {
    type Call = ElectionCall;
    type Reply = Leader;
    /// For each term, the leader that has been named in an answer.
    type State = BTreeMap<u64, usize>;

    judged_here!();

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn step(
        &self,
        state: &Self::State,
        _: &ElectionCall,
        reply: Option<&Leader>,
    ) -> Option<Self::State> {
        let Some(Leader { node, term }) = reply else { return Some(state.clone()) };
        let mut state = state.clone();
        (*state.entry(*term).or_insert(*node) == *node).then_some(state)
    }
}

impl Workload for ElectionSpec {
    measured_here!();

    fn next(_: usize, _: f64, _: u64, _: &mut Rng) -> ElectionCall {
        ElectionCall::WhoLeads
    }

    fn read_all(_: u64) -> Vec<ElectionCall> {
        vec![ElectionCall::WhoLeads]
    }

    /// Returns no lost writes, as clients change nothing.
    fn lost(_: &History<ElectionCall, Leader>, _: f64) -> (usize, usize) {
        (0, 0)
    }
}
