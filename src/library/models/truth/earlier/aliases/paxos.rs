//! Single-decree Paxos (Lamport, 2001) as a register that is written once: a server that receives a
//! write proposes its value, and a server that knows the decision answers reads.

use super::register::{RegisterMessage, RegisterServer, register_explored_here};
use pillars_tools::model_check::{Envelope, Sends};
use std::collections::{BTreeMap, BTreeSet};

/// A ballot number: a round, and the server that proposes.
type Ballot = (u8, usize);
/// A proposal: the request that it comes from, and the value.
type Proposal = ((usize, u8), u8);

/// A server of single-decree Paxos, proposer and acceptor at once, for `Registers`. It proposes
/// once, when the first client asks it to write, and does not try again.
///
/// An earlier model, succeeded by the Paxos that chapter 7 writes.
#[derive(Clone, Copy, Debug, Default)]
pub struct PaxosServer {
    quorum: Option<usize>,
    forgets: bool,
}

/// The state of a [`PaxosServer`].
///
/// An earlier model, succeeded by the Paxos that chapter 7 writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PaxosState {
    /// The highest ballot that the server knows of: a round and a server.
    pub ballot: (u8, usize),
    proposal: Option<Proposal>,
    promises: BTreeMap<usize, Option<(Ballot, Proposal)>>,
    accepts: BTreeSet<usize>,
    accepted: Option<(Ballot, Proposal)>,
    /// Whether the server knows that the value which it accepted last is decided.
    pub is_decided: bool,
}

/// A message between servers of Paxos, with its ballot. A proposal consists of a request and a
/// value.
///
/// An earlier model, succeeded by the Paxos that chapter 7 writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PaxosMessage {
    /// Phase 1a: asks the receiver to ignore lower ballots.
    Prepare((u8, usize)),
    /// Phase 1b: promises this, and reports what the server accepted last.
    Promise((u8, usize), Option<(Ballot, Proposal)>),
    /// Phase 2a: asks the receiver to accept a proposal.
    Accept((u8, usize), Proposal),
    /// Phase 2b: the server has accepted the proposal.
    Accepted((u8, usize)),
    /// The proposal is decided.
    Decided((u8, usize), Proposal),
}

impl PaxosServer {
    /// Creates a server that uses majorities.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the size of a quorum. If two quorums need not intersect, agreement can be violated.
    ///
    /// # Panics
    /// If the size is 0.
    #[track_caller]
    pub fn with_quorums_of(self, servers: usize) -> Self {
        assert!(
            servers >= 1,
            "PaxosServer::with_quorums_of: a quorum must have at least 1 server, but the size is 0"
        );
        Self { quorum: Some(servers), ..self }
    }

    /// Breaks the protocol: the proposer ignores what acceptors have accepted before.
    pub fn without_looking_back(self) -> Self {
        Self { forgets: true, ..self }
    }
}

impl PaxosServer {
    /// Starts phase 2 as soon as a quorum has promised, with the value that was accepted last.
    fn may_propose(
        &self,
        node: usize,
        servers: usize,
        state: &mut PaxosState,
        sends: &mut Sends<Message>,
    ) {
        let newest = state.promises.values().max().copied().flatten();
        let found = newest.filter(|_| !self.forgets).map(|(_, proposal)| proposal);
        let Some(proposal) = found.or(state.proposal) else { return };
        if state.promises.len() == self.quorum_of(servers) {
            state.proposal = Some(proposal);
            state.accepted = Some((state.ballot, proposal));
            state.accepts.insert(node);
            let accept = PaxosMessage::Accept(state.ballot, proposal);
            let others = (0..servers).filter(|other| *other != node);
            sends.to_each(others, RegisterMessage::Among(accept));
            if self.quorum_of(servers) == 1 {
                self.may_decide(node, servers, state, sends);
            }
        }
    }

    /// Announces the decision as soon as a quorum has accepted.
    fn may_decide(
        &self,
        node: usize,
        servers: usize,
        state: &mut PaxosState,
        sends: &mut Sends<Message>,
    ) {
        let Some(proposal) = state.proposal else { return };
        if state.accepts.len() == self.quorum_of(servers) {
            state.is_decided = true;
            let decided = PaxosMessage::Decided(state.ballot, proposal);
            let others = (0..servers).filter(|other| *other != node);
            sends.to_each(others, RegisterMessage::Among(decided));
            let (client, _) = proposal.0;
            sends.send(client, RegisterMessage::PutOk(proposal.0));
        }
    }

    fn quorum_of(&self, servers: usize) -> usize {
        self.quorum.unwrap_or(servers / 2 + 1)
    }
}

impl PaxosState {
    /// Returns the value that the server knows to be decided, or `None`.
    pub fn decided(&self) -> Option<u8> {
        self.accepted.filter(|_| self.is_decided).map(|(_, (_, value))| value)
    }
}

type Message = RegisterMessage<PaxosMessage>;

impl RegisterServer for PaxosServer {
    type State = PaxosState;
    type Message = PaxosMessage;

    register_explored_here!();

    fn message_label(&self, message: &PaxosMessage) -> String {
        use PaxosMessage::{Accept, Accepted, Decided, Prepare, Promise};
        // A ballot is a round and a server.
        let of = |(round, server): Ballot| format!("{round}.{server}");
        match *message {
            Prepare(ballot) => format!("prepare {}", of(ballot)),
            Promise(ballot, None) => format!("promise {}", of(ballot)),
            Promise(ballot, Some((earlier, (_, value)))) => {
                format!("promise {}, {value} in {}", of(ballot), of(earlier))
            }
            Accept(ballot, (_, value)) => format!("accept {value} in {}", of(ballot)),
            Accepted(ballot) => format!("accepted {}", of(ballot)),
            Decided(ballot, (_, value)) => format!("decided {value} in {}", of(ballot)),
        }
    }

    fn start(&self, _: usize) -> PaxosState {
        PaxosState {
            ballot: (0, 0),
            proposal: None,
            promises: BTreeMap::new(),
            accepts: BTreeSet::new(),
            accepted: None,
            is_decided: false,
        }
    }

    fn receive(
        &self,
        servers: usize,
        state: &PaxosState,
        envelope: &Envelope<Message>,
        sends: &mut Sends<Message>,
    ) -> Option<PaxosState> {
        use PaxosMessage::{Accept, Accepted, Decided, Prepare, Promise};
        let (from, node) = (envelope.from, envelope.to);
        let others = (0..servers).filter(|other| *other != node);
        let mut next = state.clone();
        if state.is_decided {
            let (RegisterMessage::Get(request), Some((_, proposal))) =
                (&envelope.message, state.accepted)
            else {
                return None;
            };
            sends.send(from, RegisterMessage::GetOk(*request, Some(proposal.1)));
            return Some(next);
        }
        match &envelope.message {
            RegisterMessage::Put(request, value) if state.proposal.is_none() => {
                next.proposal = Some((*request, *value));
                next.ballot = (state.ballot.0 + 1, node);
                next.promises = BTreeMap::from([(node, state.accepted)]);
                next.accepts.clear();
                sends.to_each(others, RegisterMessage::Among(Prepare(next.ballot)));
                self.may_propose(node, servers, &mut next, sends);
            }
            RegisterMessage::Among(Prepare(ballot)) if *ballot > state.ballot => {
                next.ballot = *ballot;
                sends.send(from, RegisterMessage::Among(Promise(*ballot, state.accepted)));
            }
            RegisterMessage::Among(Promise(ballot, accepted)) if *ballot == state.ballot => {
                next.promises.insert(from, *accepted);
                self.may_propose(node, servers, &mut next, sends);
            }
            RegisterMessage::Among(Accept(ballot, proposal)) if *ballot >= state.ballot => {
                (next.ballot, next.accepted) = (*ballot, Some((*ballot, *proposal)));
                sends.send(from, RegisterMessage::Among(Accepted(*ballot)));
            }
            RegisterMessage::Among(Accepted(ballot)) if *ballot == state.ballot => {
                next.accepts.insert(from);
                self.may_decide(node, servers, &mut next, sends);
            }
            RegisterMessage::Among(Decided(ballot, proposal)) => {
                (next.ballot, next.accepted) = (*ballot, Some((*ballot, *proposal)));
                next.is_decided = true;
            }
            _ => return None,
        }
        Some(next)
    }
}
