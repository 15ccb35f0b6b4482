//! Single-decree Paxos with a disk. Every node is proposer, acceptor and learner.

use super::catalogue::Flaw;
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::Request;
use pillars_models::truth::paxos::{ConsensusCall, ConsensusReply, ConsensusSpec};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The time after which a proposer tries a higher ballot, in milliseconds.
const RETRY: Range<f64> = 30.0..90.0;

/// A round, and the node that proposes in it.
type Ballot = (u64, usize);
type Proposal = (Ballot, i64);

data! {
    pub enum Message {
        Retry,
        Prepare { ballot: Ballot },
        Promise { ballot: Ballot, accepted: Option<Proposal> },
        Accept { ballot: Ballot, value: i64 },
        Accepted { ballot: Ballot },
        Refused { promised: Ballot },
        Decided { value: i64 },
    }

    /// What a node keeps on its disk.
    #[derive(Default)]
    struct Stable {
        /// The highest round that this node has proposed in, or been refused for.
        round: u64,
        promised: Ballot,
        accepted: Option<Proposal>,
    }

    enum Phase {
        Idle,
        Preparing { promises: BTreeMap<usize, Option<Proposal>> },
        Accepting { value: i64, acceptors: BTreeSet<usize> },
    }

    pub struct Paxos {
        flaw: Flaw,
        stable: Stable,
        ballot: Ballot,
        phase: Phase,
        /// The requests that wait for the decision, with their values.
        waiting: Vec<(Request, i64)>,
        decided: Option<i64>,
    }
}

use Message::*;

/// Three nodes with this flaw.
pub fn system(flaw: Flaw) -> System<ConsensusSpec> {
    System::of(3, move |_| Paxos {
        flaw,
        stable: Stable::default(),
        ballot: (0, 0),
        phase: Phase::Idle,
        waiting: vec![],
        decided: None,
    })
}

impl Actor for Paxos {
    type Object = ConsensusSpec;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.stable = cx.read::<Stable>().pop().unwrap_or_default();
        if self.flaw == Flaw::ReusesBallots {
            self.stable.round = 0;
        }
    }

    fn on_request(&mut self, request: Request, call: ConsensusCall, cx: &mut Context<Self>) {
        let ConsensusCall::Propose(value) = call;
        self.waiting.push((request, value));
        match self.decided {
            Some(value) => self.learn(value, cx),
            None if self.phase == Phase::Idle => self.prepare(cx),
            None => {}
        }
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Retry => self.prepare(cx),
            Prepare { ballot } | Accept { ballot, .. } if ballot < self.stable.promised => {
                cx.send(from, Refused { promised: self.stable.promised });
            }
            Prepare { ballot } => {
                let mut accepted = self.stable.accepted;
                if self.flaw == Flaw::ReportsPromisedBallot {
                    accepted = accepted.map(|(_, value)| (self.stable.promised, value));
                }
                self.stable.promised = ballot;
                self.save(cx);
                cx.send(from, Promise { ballot, accepted });
            }
            Accept { ballot, value } => {
                if self.flaw != Flaw::AcceptKeepsPromise {
                    self.stable.promised = ballot;
                }
                self.stable.accepted = Some((ballot, value));
                self.save(cx);
                cx.send(from, Accepted { ballot });
            }
            Promise { ballot, accepted }
                if ballot == self.ballot || self.flaw == Flaw::CountsOldPromises =>
            {
                self.on_promise(from, accepted, cx);
            }
            Accepted { ballot } if ballot == self.ballot => self.on_accepted(from, cx),
            Refused { promised } => self.stable.round = self.stable.round.max(promised.0),
            Decided { value } => self.learn(value, cx),
            Promise { .. } | Accepted { .. } => {}
        }
    }
}

impl Paxos {
    fn save(&self, cx: &mut Context<Self>) {
        cx.write(self.stable.clone());
        cx.sync();
    }

    fn prepare(&mut self, cx: &mut Context<Self>) {
        self.stable.round += 1;
        self.ballot = (self.stable.round, cx.node());
        self.phase = Phase::Preparing { promises: BTreeMap::new() };
        cx.set_timer(Retry, RETRY);
        self.save(cx);
        cx.to_all(Prepare { ballot: self.ballot });
    }

    fn on_promise(&mut self, from: usize, accepted: Option<Proposal>, cx: &mut Context<Self>) {
        let Phase::Preparing { promises } = &mut self.phase else { return };
        promises.insert(from, accepted);
        if promises.len() >= cx.majority() {
            let highest = promises.values().flatten().max_by_key(|(ballot, _)| ballot);
            let value = highest.map_or(self.waiting[0].1, |(_, value)| *value);
            self.phase = Phase::Accepting { value, acceptors: BTreeSet::new() };
            cx.to_all(Accept { ballot: self.ballot, value });
        }
    }

    fn on_accepted(&mut self, from: usize, cx: &mut Context<Self>) {
        let Phase::Accepting { value, acceptors } = &mut self.phase else { return };
        acceptors.insert(from);
        if acceptors.len() >= cx.majority() {
            let value = *value;
            cx.broadcast(Decided { value });
            self.learn(value, cx);
        }
    }

    fn learn(&mut self, value: i64, cx: &mut Context<Self>) {
        (self.decided, self.phase) = (Some(value), Phase::Idle);
        cx.cancel_timer(Retry);
        for (request, _) in self.waiting.drain(..) {
            cx.reply(request, ConsensusReply::Decided(value));
        }
    }
}
