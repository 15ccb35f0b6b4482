//! Single-decree Paxos as a register that is written once. A server that knows the decision answers reads.

use super::Message;
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, NoClients};
use std::collections::{BTreeMap, BTreeSet};

/// A round and a server.
type Ballot = (u8, usize);
/// A client and its value.
type Proposal = (usize, u8);
type Vote = Option<(Ballot, Proposal)>;

data! {
    pub enum Among {
        Prepare(Ballot),
        Promise(Ballot, Vote),
        Accept(Ballot, Proposal),
        Accepted(Ballot),
        Decided(Ballot, Proposal),
    }
    #[derive(Default)]
    pub struct Server {
        ballot: Ballot,
        proposal: Option<Proposal>,
        promises: BTreeMap<usize, Vote>,
        accepts: BTreeSet<usize>,
        vote: Vote,
        is_decided: bool,
    }
}

impl Actor for Server {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Get if self.is_decided => {
                cx.send(from, Message::GetOk(self.vote.map(|(_, (_, value))| value)));
            }
            _ if self.is_decided => {}
            Message::Put(value) if self.proposal.is_none() => {
                self.proposal = Some((from, value));
                self.ballot = (self.ballot.0 + 1, cx.node());
                self.promises = [(cx.node(), self.vote)].into();
                cx.broadcast(Message::Paxos(Among::Prepare(self.ballot)));
            }
            Message::Paxos(message) => self.on_peer(from, message, cx),
            _ => {}
        }
    }
}

impl Server {
    fn on_peer(&mut self, from: usize, message: Among, cx: &mut Context<Self>) {
        match message {
            Among::Prepare(ballot) if ballot > self.ballot => {
                self.ballot = ballot;
                cx.send(from, Message::Paxos(Among::Promise(ballot, self.vote)));
            }
            Among::Promise(ballot, vote) if ballot == self.ballot => {
                self.promises.insert(from, vote);
                if self.promises.len() == cx.majority() {
                    let newest = self.promises.values().max().copied().flatten();
                    let proposal = newest.map(|(_, it)| it).or(self.proposal).unwrap();
                    (self.proposal, self.vote) = (Some(proposal), Some((ballot, proposal)));
                    self.accepts.insert(cx.node());
                    cx.broadcast(Message::Paxos(Among::Accept(ballot, proposal)));
                }
            }
            Among::Accept(ballot, proposal) if ballot >= self.ballot => {
                (self.ballot, self.vote) = (ballot, Some((ballot, proposal)));
                cx.send(from, Message::Paxos(Among::Accepted(ballot)));
            }
            Among::Accepted(ballot) if ballot == self.ballot => {
                self.accepts.insert(from);
                if self.accepts.len() == cx.majority() {
                    let proposal = self.proposal.unwrap();
                    self.is_decided = true;
                    cx.broadcast(Message::Paxos(Among::Decided(ballot, proposal)));
                    cx.send(proposal.0, Message::PutOk);
                }
            }
            Among::Decided(ballot, proposal) => {
                (self.ballot, self.vote) = (ballot, Some((ballot, proposal)));
                self.is_decided = true;
            }
            _ => {}
        }
    }
}
