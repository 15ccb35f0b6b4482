//! A replicated register on the simulated cluster whose replicas are updated by two-phase commit.

use crate::retransmission::Retransmission;
use pillars_core::checks::positive;
use pillars_tools::cluster::{Outbox, Property, Replica, Request, compiled_here};
use pillars_tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};
use pillars_tools::encoded;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The time after which a node first repeats a message, in milliseconds.
const AGAIN: f64 = 10.0;

/// A replicated register whose writes are transactions with two-phase commit, for a `Scenario`.
///
/// Node 0 is the coordinator, and every write needs the votes of all other nodes. From its vote
/// until it learns the outcome a node is in doubt, and delays its reads. The register is therefore
/// linearizable, but while the coordinator is down, nodes in doubt answer no requests.
///
/// An earlier model, succeeded by the protocol that chapter 7e writes.
#[derive(Clone, Debug, Default)]
pub struct TwoPhaseRegister {
    value: Option<i64>,
    /// For each transaction whose outcome this node knows, whether it committed.
    outcomes: BTreeMap<u64, bool>,
    doubt: Option<Doubt>,
    /// Reads that wait until the node is no longer in doubt.
    reads: Vec<Request>,
    /// The writes of this node's clients, by the numbers that the coordinator uses for them.
    writes: BTreeMap<u64, Request>,
    next_write: u64,
    coordinates: Coordinates,
    patience: Option<f64>,
}

/// The transaction that a participant is in doubt about.
#[derive(Clone, Copy, Debug)]
struct Doubt {
    transaction: u64,
    value: i64,
    since: f64,
    retransmission: Retransmission,
}

/// The memory of the coordinator.
#[derive(Clone, Debug, Default)]
struct Coordinates {
    transactions: u64,
    open: Option<Open>,
    queue: VecDeque<(Asks, i64)>,
    /// The writes that were requested, by node and number, so that duplicated messages are ignored.
    asked: BTreeSet<(usize, u64)>,
}

/// The transaction that the coordinator is working on.
#[derive(Clone, Debug)]
struct Open {
    transaction: u64,
    value: i64,
    asks: Asks,
    /// `None` while it collects votes, then the decision.
    decided: Option<bool>,
    /// The nodes that have voted, and later those that know the outcome.
    answers: Vec<usize>,
    retransmission: Retransmission,
}

/// Who asked for a write.
#[derive(Clone, Copy, Debug)]
enum Asks {
    Client(Request),
    Node(usize, u64),
}

/// A message of [`TwoPhaseRegister`]. Transactions are identified by number.
///
/// An earlier model, succeeded by the protocol that chapter 7e writes.
#[derive(Clone, Debug, PartialEq)]
pub enum TwoPhaseMessage {
    /// A node forwards a client's write to the coordinator: the node's number for the request, and
    /// the value.
    Write(u64, i64),
    /// The coordinator answers the request with this number: whether the write has committed.
    Written(u64, bool),
    /// The coordinator asks for a vote on this transaction, which writes this value.
    Prepare(u64, i64),
    /// A participant votes yes on this transaction.
    Vote(u64),
    /// The coordinator announces the outcome of this transaction: `true` to commit, `false` to
    /// abort.
    Decide(u64, bool),
    /// A participant acknowledges the outcome of this transaction.
    Acknowledge(u64),
    /// A participant in doubt asks for the outcome of this transaction.
    Ask(u64),
}

encoded! {
    struct TwoPhaseRegister {
        value, outcomes, doubt, reads, writes, next_write, coordinates, patience
    }
}
encoded! { struct Doubt { transaction, value, since, retransmission } }
encoded! { struct Coordinates { transactions, open, queue, asked } }
encoded! { struct Open { transaction, value, asks, decided, answers, retransmission } }
encoded! { enum Asks { Client(Request), Node(usize, u64) } }
encoded! {
    enum TwoPhaseMessage {
        Write(u64, i64), Written(u64, bool), Prepare(u64, i64), Vote(u64), Decide(u64, bool),
        Acknowledge(u64), Ask(u64)
    }
}

impl TwoPhaseRegister {
    /// Creates the replica for a node. Node 0 is the coordinator.
    pub fn new(_node: usize) -> Self {
        Self::default()
    }

    /// Breaks the protocol: a node that has been in doubt for longer than `patience` milliseconds
    /// assumes that the transaction has aborted.
    ///
    /// # Panics
    /// If the time is not a positive number.
    #[track_caller]
    pub fn impatient(self, patience: f64) -> Self {
        let patience = positive("TwoPhaseRegister::impatient", "patience", patience);
        Self { patience: Some(patience), ..self }
    }

    fn answer(&self, asks: Asks, is_done: bool, out: &mut Outbox<Self>) {
        match asks {
            Asks::Client(request) if is_done => out.reply(request, RegisterReply::Written),
            Asks::Client(request) => out.refuse(request),
            Asks::Node(node, number) => out.send(node, TwoPhaseMessage::Written(number, is_done)),
        }
    }

    /// Lets the coordinator begin the next transaction, unless it is working on one.
    fn begins(&mut self, out: &mut Outbox<Self>) {
        if self.coordinates.open.is_some() {
            return;
        }
        let Some((asks, value)) = self.coordinates.queue.pop_front() else { return };
        self.coordinates.transactions += 1;
        let transaction = self.coordinates.transactions;
        let retransmission = Retransmission::after(1);
        let open =
            Open { transaction, value, asks, decided: None, answers: vec![], retransmission };
        self.coordinates.open = Some(open);
        out.broadcast(TwoPhaseMessage::Prepare(transaction, value));
        self.has_heard(out);
    }

    /// Lets the coordinator decide when all nodes have voted, and continue when all know the
    /// outcome.
    fn has_heard(&mut self, out: &mut Outbox<Self>) {
        let Some(open) = &self.coordinates.open else { return };
        if open.answers.len() + 1 < out.nodes() {
            return;
        }
        match open.decided {
            None => self.decides(true, out),
            Some(_) => {
                self.coordinates.open = None;
                self.begins(out);
            }
        }
    }

    fn decides(&mut self, commits: bool, out: &mut Outbox<Self>) {
        let Some(open) = &mut self.coordinates.open else { return };
        (open.decided, open.answers) = (Some(commits), vec![]);
        open.retransmission = Retransmission::after(1);
        let (transaction, value, asks) = (open.transaction, open.value, open.asks);
        self.outcomes.insert(transaction, commits);
        if commits {
            self.value = Some(value);
        }
        out.broadcast(TwoPhaseMessage::Decide(transaction, commits));
        self.answer(asks, commits, out);
        self.has_heard(out);
    }

    /// Tells a participant the outcome.
    fn is_told(&mut self, transaction: u64, commits: bool, out: &mut Outbox<Self>) {
        self.outcomes.entry(transaction).or_insert(commits);
        let Some(doubt) = self.doubt.filter(|doubt| doubt.transaction == transaction) else {
            return;
        };
        self.doubt = None;
        if commits {
            self.value = Some(doubt.value);
        }
        for request in std::mem::take(&mut self.reads) {
            out.reply(request, RegisterReply::Value(self.value));
        }
    }

    fn answers(&mut self, transaction: u64, is_vote: bool, from: usize, out: &mut Outbox<Self>) {
        let Some(open) = &mut self.coordinates.open else { return };
        let is_asked = open.transaction == transaction && open.decided.is_none() == is_vote;
        if is_asked && !open.answers.contains(&from) {
            open.answers.push(from);
            self.has_heard(out);
        }
    }
}

impl Replica for TwoPhaseRegister {
    type Object = RegisterSpec;
    type Message = TwoPhaseMessage;

    compiled_here!();

    fn start(&mut self, out: &mut Outbox<Self>) {
        out.set_timer(AGAIN, 0);
    }

    fn call(&mut self, request: Request, call: RegisterCall, out: &mut Outbox<Self>) {
        match call {
            RegisterCall::Read if self.doubt.is_some() => self.reads.push(request),
            RegisterCall::Read => out.reply(request, RegisterReply::Value(self.value)),
            RegisterCall::Write(value) if out.node() == 0 => {
                self.coordinates.queue.push_back((Asks::Client(request), value));
                self.begins(out);
            }
            RegisterCall::Write(value) => {
                self.writes.insert(self.next_write, request);
                out.send(0, TwoPhaseMessage::Write(self.next_write, value));
                self.next_write += 1;
            }
            RegisterCall::CompareAndSet(..) => out.refuse(request),
        }
    }

    fn message(&mut self, from: usize, message: TwoPhaseMessage, out: &mut Outbox<Self>) {
        match message {
            TwoPhaseMessage::Write(number, value) => {
                if self.coordinates.asked.insert((from, number)) {
                    self.coordinates.queue.push_back((Asks::Node(from, number), value));
                    self.begins(out);
                }
            }
            TwoPhaseMessage::Written(number, is_done) => {
                if let Some(request) = self.writes.remove(&number) {
                    self.answer(Asks::Client(request), is_done, out);
                }
            }
            TwoPhaseMessage::Prepare(transaction, value) => {
                let known = self.doubt.map(|doubt| doubt.transaction);
                if self.outcomes.contains_key(&transaction) {
                    return;
                }
                if known.is_none() {
                    let retransmission = Retransmission::after(1);
                    self.doubt =
                        Some(Doubt { transaction, value, since: out.now(), retransmission });
                }
                if known.is_none_or(|known| known == transaction) {
                    out.send(from, TwoPhaseMessage::Vote(transaction));
                }
            }
            TwoPhaseMessage::Vote(transaction) => self.answers(transaction, true, from, out),
            TwoPhaseMessage::Decide(transaction, commits) => {
                self.is_told(transaction, commits, out);
                out.send(from, TwoPhaseMessage::Acknowledge(transaction));
            }
            TwoPhaseMessage::Acknowledge(transaction) => {
                self.answers(transaction, false, from, out);
            }
            TwoPhaseMessage::Ask(transaction) => {
                if let Some(&commits) = self.outcomes.get(&transaction) {
                    out.send(from, TwoPhaseMessage::Decide(transaction, commits));
                }
            }
        }
    }

    /// Forgets the requests that nobody waits for, and repeats messages that may have been lost.
    fn timer(&mut self, _: u64, out: &mut Outbox<Self>) {
        out.set_timer(AGAIN, 0);
        self.reads.retain(|request| !out.has_expired(*request));
        self.writes.retain(|_, request| !out.has_expired(*request));

        if let Some(open) = &mut self.coordinates.open
            && open.retransmission.tick()
        {
            let again = match open.decided {
                None => TwoPhaseMessage::Prepare(open.transaction, open.value),
                Some(commits) => TwoPhaseMessage::Decide(open.transaction, commits),
            };
            for to in (1..out.nodes()).filter(|to| !open.answers.contains(to)) {
                out.send(to, again.clone());
            }
        }
        let Some(doubt) = &mut self.doubt else { return };
        let transaction = doubt.transaction;
        if doubt.retransmission.tick() {
            out.send(0, TwoPhaseMessage::Ask(transaction));
        }
        if self.patience.is_some_and(|patience| out.now() - doubt.since > patience) {
            self.is_told(transaction, false, out);
        }
    }

    /// A coordinator without a decision on its disk cannot have announced one, so it aborts.
    fn restart(&mut self, out: &mut Outbox<Self>) {
        self.reads.clear();
        self.writes.clear();
        out.set_timer(AGAIN, 0);
        if self.coordinates.open.as_ref().is_some_and(|open| open.decided.is_none()) {
            self.decides(false, out);
        }
    }

    fn properties(_: usize) -> Vec<Box<dyn Property<Self>>> {
        vec![Box::new(Atomic)]
    }

    fn label(&self) -> String {
        match (&self.doubt, &self.coordinates.open, self.value) {
            (Some(_), _, _) => "in doubt".to_owned(),
            (None, Some(Open { decided: None, .. }), _) => "asks".to_owned(),
            (None, _, Some(value)) => format!("holds {value}"),
            (None, _, None) => String::new(),
        }
    }
}

/// No node considers a transaction committed that another one considers aborted.
struct Atomic;

impl Property<TwoPhaseRegister> for Atomic {
    fn name(&self) -> &'static str {
        "atomic commitment (Bernstein, Hadzilacos and Goodman 1987, AC1)"
    }

    fn check(&mut self, node: usize, replicas: &[TwoPhaseRegister]) -> Result<(), String> {
        let Some((transaction, commits)) = replicas[node].outcomes.last_key_value() else {
            return Ok(());
        };
        for (other, replica) in replicas.iter().enumerate() {
            if replica.outcomes.get(transaction).is_some_and(|outcome| outcome != commits) {
                let says = |commits: bool| if commits { "committed" } else { "aborted" };
                return Err(format!(
                    "transaction {transaction} is {} at node {node} and {} at node {other}",
                    says(*commits),
                    says(!*commits)
                ));
            }
        }
        Ok(())
    }
}
