//! Single-decree Paxos (Lamport, 1998, section 2; 2001, section 2), in which every node is
//! proposer, acceptor and learner.

use super::agreement::Agreement;
use super::consensus::{ConsensusCall, ConsensusReply, ConsensusSpec, Decides};
use super::flaw::PaxosFlaw;
use super::learning::Learning;
use super::validity::Validity;
use pillars_core::checks::{not_negative, positive};
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::{Actor, Context, Property};
use pillars_protocol::tools::cluster::{Request, Setting};
use std::fmt;

/// A ballot number: a counter, from 1 on, and the node that began the ballot. Ballots are compared
/// by the counter first.
pub type Ballot = (u64, usize);

/// A replica that takes part in a single decision by Paxos, as proposer, acceptor and learner.
///
/// By default a quorum is a majority. A proposer that receives no quorum of responses within 50 ms
/// begins a new ballot. If it hears of a higher ballot, it gives up its own and waits for a random
/// time of up to 20 ms before the next one. The proposer, acceptor and learner of a node share
/// their memory, so a proposer knows immediately if its own acceptor promises a higher ballot.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_core::sim::Distribution;
/// # use pillars_protocol::tools::cluster::Scenario;
/// # use pillars_stores::paxos::Paxos;
/// // Three clients propose different values, and each message takes 2 ms.
/// let three = Scenario::nodes(3).clients(3).latency(Distribution::deterministic(2.0));
/// let runs = System::of(3, Paxos::new).simulate(&three, Trials::runs(10));
/// assert_eq!(runs.safe().mean, 1.0); // one value is decided in every run
/// ```
///
/// `System::of(3, Paxos::new)` lets you model check it, play against it, and run it in real
/// processes.
#[derive(Clone, Debug)]
pub struct Paxos {
    flaw: Option<PaxosFlaw>,
    quorums: Option<(usize, usize)>,
    patience: f64,
    back_off: f64,
    /// The acceptor's promise to refuse ballots below this one (on disk).
    promised: Ballot,
    /// What the acceptor has accepted (on disk).
    accepted: Option<(Ballot, i64)>,
    /// What the learner knows to be decided (on disk).
    decided: Option<i64>,
    /// The highest counter that the proposer has used or heard of (on disk).
    round: u64,
    /// The value that this node's clients proposed.
    own: Option<i64>,
    attempt: Option<Attempt>,
    waiting: Vec<Request>,
}

/// A ballot that a proposer has begun.
#[derive(Clone, Debug)]
struct Attempt {
    ballot: Ballot,
    promises: Vec<usize>,
    /// The value that an acceptor had accepted in the highest earlier ballot.
    highest: Option<(Ballot, i64)>,
    /// The value that acceptors are asked to accept; `None` in phase 1.
    value: Option<i64>,
    accepts: Vec<usize>,
}

/// A message between replicas of [`Paxos`].
#[derive(Clone, PartialEq)]
pub enum PaxosMessage {
    /// Phase 1a: a proposer asks the acceptors to refuse all lower ballots.
    Prepare { ballot: Ballot },
    /// Phase 1b: the acceptor promises this, and reports what it has accepted in the highest ballot
    /// so far.
    Promise { ballot: Ballot, accepted: Option<(Ballot, i64)> },
    /// Phase 2a: the proposer asks the acceptors to accept a value.
    Accept { ballot: Ballot, value: i64 },
    /// Phase 2b: the acceptor has accepted the value of this ballot.
    Accepted { ballot: Ballot },
    /// The acceptor refuses `ballot`, because it has promised the higher ballot `promised`.
    Refused { ballot: Ballot, promised: Ballot },
    /// The decided value.
    Decided { value: i64 },
    /// The timer after which a proposer begins a new ballot.
    Retry,
}

encoded! {
    struct Paxos {
        flaw, quorums, patience, back_off, promised, accepted, decided, round, own, attempt, waiting
    }
}
encoded! { struct Attempt { ballot, promises, highest, value, accepts } }
encoded! {
    enum PaxosFlaw {
        ForgetsPromises, ForgetsAccepted, IgnoresAccepted, TakesAnyAccepted, CountsTwice
    }
}
encoded! {
    enum PaxosMessage {
        Prepare { ballot },
        Promise { ballot, accepted },
        Accept { ballot, value },
        Accepted { ballot },
        Refused { ballot, promised },
        Decided { value },
        Retry
    }
}

/// Written briefly enough for a space-time diagram: "promise 2.1, 7 in 1.0". A ballot is written as
/// its counter and its node.
impl fmt::Debug for PaxosMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let of = |(count, node): Ballot| format!("{count}.{node}");
        match *self {
            Self::Prepare { ballot } => write!(f, "prepare {}", of(ballot)),
            Self::Promise { ballot, accepted: None } => write!(f, "promise {}", of(ballot)),
            Self::Promise { ballot, accepted: Some((earlier, value)) } => {
                write!(f, "promise {}, {value} in {}", of(ballot), of(earlier))
            }
            Self::Accept { ballot, value } => write!(f, "accept {value} in {}", of(ballot)),
            Self::Accepted { ballot } => write!(f, "accepted {}", of(ballot)),
            Self::Refused { ballot, promised } => {
                write!(f, "not {}: promised {}", of(ballot), of(promised))
            }
            Self::Decided { value } => write!(f, "decided {value}"),
            Self::Retry => write!(f, "new ballot"),
        }
    }
}

impl Paxos {
    /// Creates the replica for a node, with majorities as quorums and random back-off.
    pub fn new(_node: usize) -> Self {
        Self {
            flaw: None,
            quorums: None,
            patience: 50.0,
            back_off: 20.0,
            promised: (0, 0),
            accepted: None,
            decided: None,
            round: 0,
            own: None,
            attempt: None,
            waiting: vec![],
        }
    }

    /// Sets how long a proposer waits for a quorum of responses before it begins a new ballot, in
    /// milliseconds (default: 50).
    ///
    /// # Panics
    /// If the time is not a positive number.
    #[track_caller]
    pub fn patience(self, time: f64) -> Self {
        Self { patience: positive("Paxos::patience", "patience", time), ..self }
    }

    /// Sets the longest time that a proposer waits after it has heard of a higher ballot, in
    /// milliseconds (default: 20). The time is uniformly distributed between 0 and `longest`.
    ///
    /// # Panics
    /// If the time is negative or not finite. A time of 0 is the same as [`Paxos::without_back_off`].
    #[track_caller]
    pub fn back_off(self, longest: f64) -> Self {
        Self { back_off: not_negative("Paxos::back_off", "longest wait", longest), ..self }
    }

    /// Lets a proposer that hears of a higher ballot immediately begin an even higher one.
    /// Competing proposers can then interrupt each other for a long time.
    pub fn without_back_off(self) -> Self {
        Self { back_off: 0.0, ..self }
    }

    /// Sets the sizes of the quorums, as in Flexible Paxos (Howard, Malkhi and Spiegelman, 2016):
    /// `first` acceptors in phase 1 and `second` acceptors in phase 2.
    ///
    /// Every quorum of one phase must intersect every quorum of the other, so `first + second` must
    /// be greater than the number of nodes. This is not checked, so that you can see what happens
    /// otherwise.
    ///
    /// # Panics
    /// If one of them is 0. If one is larger than the number of nodes, the simulation panics.
    #[track_caller]
    pub fn quorums(self, first: usize, second: usize) -> Self {
        assert!(
            first >= 1 && second >= 1,
            "Paxos::quorums: a quorum must have at least 1 acceptor, but the sizes are {first} and \
             {second}"
        );
        Self { quorums: Some((first, second)), ..self }
    }

    /// Adds a bug to the implementation, which breaks agreement in some runs.
    pub fn flaw(self, flaw: PaxosFlaw) -> Self {
        Self { flaw: Some(flaw), ..self }
    }

    pub(super) fn accepted(&self) -> Option<(Ballot, i64)> {
        self.accepted
    }

    pub(super) fn decided_value(&self) -> Option<i64> {
        self.decided
    }

    pub(super) fn quorum_sizes(&self, nodes: usize) -> (usize, usize) {
        self.quorums.unwrap_or((nodes / 2 + 1, nodes / 2 + 1))
    }

    /// Delivers a message, without delay if it is to this node itself.
    fn tell(&mut self, to: usize, message: PaxosMessage, cx: &mut Context<Self>) {
        if to == cx.node() {
            return self.on_message(to, message, cx);
        }
        cx.send(to, message);
    }

    fn tell_all(&mut self, message: PaxosMessage, cx: &mut Context<Self>) {
        cx.broadcast(message.clone());
        self.on_message(cx.node(), message, cx);
    }

    /// Begins a new ballot, higher than all that this node has heard of.
    fn begin(&mut self, cx: &mut Context<Self>) {
        if self.decided.is_some() || self.own.is_none() {
            return;
        }
        self.round = self.round.max(self.promised.0) + 1;
        let ballot = (self.round, cx.node());
        let (promises, accepts) = (vec![], vec![]);
        self.attempt = Some(Attempt { ballot, promises, highest: None, value: None, accepts });
        cx.set_timer(PaxosMessage::Retry, self.patience);
        self.tell_all(PaxosMessage::Prepare { ballot }, cx);
    }

    /// Gives up its own ballot if there is a higher one.
    fn gives_way(&mut self, to: Ballot, cx: &mut Context<Self>) {
        self.round = self.round.max(to.0);
        if self.attempt.as_ref().is_none_or(|attempt| attempt.ballot >= to) {
            return;
        }
        self.attempt = None;
        if self.back_off > 0.0 {
            cx.set_timer(PaxosMessage::Retry, 0.0..self.back_off);
        } else {
            self.begin(cx);
        }
    }

    /// Receives a promise. Returns the value to propose if the promise completes a quorum.
    fn hears_promise(
        &mut self,
        from: usize,
        ballot: Ballot,
        found: Option<(Ballot, i64)>,
        nodes: usize,
    ) -> Option<i64> {
        let (quorum, _) = self.quorum_sizes(nodes);
        let flaw = self.flaw;
        let attempt = self.attempt.as_mut().filter(|attempt| attempt.ballot == ballot)?;
        let is_known =
            |known: &[usize]| flaw != Some(PaxosFlaw::CountsTwice) && known.contains(&from);
        if attempt.value.is_some() || is_known(&attempt.promises) {
            return None;
        }
        attempt.promises.push(from);
        match flaw {
            Some(PaxosFlaw::IgnoresAccepted) => {}
            Some(PaxosFlaw::TakesAnyAccepted) => attempt.highest = found.or(attempt.highest),
            _ => attempt.highest = attempt.highest.max(found),
        }
        if attempt.promises.len() < quorum {
            return None;
        }
        attempt.value = attempt.highest.map(|(_, value)| value).or(self.own);
        attempt.value
    }

    /// Receives a vote. Returns the decided value if the vote completes a quorum.
    fn hears_vote(&mut self, from: usize, ballot: Ballot, nodes: usize) -> Option<i64> {
        let (_, quorum) = self.quorum_sizes(nodes);
        let attempt = self.attempt.as_mut().filter(|attempt| attempt.ballot == ballot)?;
        if !attempt.accepts.contains(&from) || self.flaw == Some(PaxosFlaw::CountsTwice) {
            attempt.accepts.push(from);
        }
        attempt.value.filter(|_| attempt.accepts.len() >= quorum)
    }

    fn learns(&mut self, value: i64, cx: &mut Context<Self>) {
        self.decided.get_or_insert(value);
        self.attempt = None;
        cx.cancel_timer(PaxosMessage::Retry);
        for request in std::mem::take(&mut self.waiting) {
            cx.reply(request, ConsensusReply::Decided(value));
        }
    }
}

impl Actor for Paxos {
    type Object = ConsensusSpec;
    type Message = PaxosMessage;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn check_setting(&self, setting: Setting) {
        let (first, second) = self.quorum_sizes(setting.nodes);
        setting.has_quorums("Paxos::quorums", first.max(second));
        setting.allows("Paxos::patience", "patience of a proposer", self.patience);
    }

    fn on_request(&mut self, request: Request, call: ConsensusCall, cx: &mut Context<Self>) {
        let ConsensusCall::Propose(value) = call;
        if let Some(decided) = self.decided {
            return cx.reply(request, ConsensusReply::Decided(decided));
        }
        self.waiting.retain(|it| !cx.has_expired(*it));
        self.waiting.push(request);
        if self.own.is_none() {
            self.own = Some(value);
            self.begin(cx);
        }
    }

    fn on_message(&mut self, from: usize, message: PaxosMessage, cx: &mut Context<Self>) {
        use PaxosMessage::{Accept, Accepted, Decided, Prepare, Promise, Refused, Retry};
        match (message, self.decided) {
            (Prepare { .. } | Accept { .. }, Some(value)) => {
                self.tell(from, Decided { value }, cx);
            }
            (Prepare { ballot } | Accept { ballot, .. }, None) if ballot < self.promised => {
                self.tell(from, Refused { ballot, promised: self.promised }, cx);
            }
            (Prepare { ballot }, None) => {
                self.promised = ballot;
                self.tell(from, Promise { ballot, accepted: self.accepted }, cx);
                self.gives_way(ballot, cx);
            }
            (Accept { ballot, value }, None) => {
                (self.promised, self.accepted) = (ballot, Some((ballot, value)));
                self.tell(from, Accepted { ballot }, cx);
                self.gives_way(ballot, cx);
            }
            (Promise { ballot, accepted }, _) => {
                if let Some(value) = self.hears_promise(from, ballot, accepted, cx.nodes()) {
                    self.tell_all(Accept { ballot, value }, cx);
                }
            }
            (Accepted { ballot }, _) => {
                if let Some(value) = self.hears_vote(from, ballot, cx.nodes()) {
                    self.tell_all(Decided { value }, cx);
                }
            }
            (Refused { ballot, promised }, _) => {
                if self.attempt.as_ref().is_some_and(|attempt| attempt.ballot == ballot) {
                    self.gives_way(promised, cx);
                }
            }
            (Decided { value }, _) => self.learns(value, cx),
            (Retry, _) => self.begin(cx),
        }
    }

    fn on_restart(&mut self, _: &mut Context<Self>) {
        (self.own, self.attempt) = (None, None);
        self.waiting.clear();
        match self.flaw {
            Some(PaxosFlaw::ForgetsPromises) => self.promised = (0, 0),
            Some(PaxosFlaw::ForgetsAccepted) => (self.promised, self.accepted) = ((0, 0), None),
            _ => {}
        }
    }

    fn properties() -> Vec<Property<Self>> {
        vec![Agreement::property(), Validity::property(), Learning::property()]
    }

    /// Returns "promised 2.1, accepted 7 in 1.0" or "decided 7" for a space-time diagram.
    fn label(&self) -> String {
        let ballot = |(round, node): Ballot| format!("{round}.{node}");
        match (self.decided, self.accepted) {
            (Some(value), _) => format!("decided {value}"),
            (None, Some((at, value))) => {
                format!("promised {}, accepted {value} in {}", ballot(self.promised), ballot(at))
            }
            (None, None) if self.promised.0 > 0 => format!("promised {}", ballot(self.promised)),
            (None, None) => String::new(),
        }
    }
}

impl Decides for Paxos {
    fn proposes(&self) -> Option<i64> {
        self.own
    }

    fn decided(&self) -> Option<i64> {
        self.decided
    }
}
