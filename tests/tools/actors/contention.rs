//! Requests that compete: the searches find the mistakes that only a conflict shows, and say when they have only sampled conflicts.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{SetCall, SetReply, SetSpec};
use pillars_models::tools::fuzz::{Consistency, FaultKind};
use pillars_models::truth::paxos::{ConsensusCall, ConsensusReply, ConsensusSpec};
use std::collections::{BTreeMap, BTreeSet};

type Ballot = (u64, usize);
type Vote = Option<(Ballot, i64)>;

data! {
    #[derive(Copy)]
    enum Flaw { None, CountsOldVotes, VotesWithoutPromising }

    enum Message {
        Prepare(Ballot),
        Promise(Ballot, Vote),
        Accept(Ballot, i64),
        Accepted(Ballot, i64),
        Retry,
    }

    struct Acceptor { flaw: Flaw, promised: Ballot, vote: Vote }

    struct Proposer {
        flaw: Flaw,
        round: u64,
        waiting: Vec<(Request, i64)>,
        promises: BTreeMap<usize, Vote>,
        accepted: BTreeSet<usize>,
    }
}

impl Actor for Acceptor {
    type Object = ConsensusSpec;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare(ballot) if ballot >= self.promised => {
                self.promised = ballot;
                cx.send(from, Message::Promise(ballot, self.vote));
            }
            Message::Accept(ballot, value) if ballot >= self.promised => {
                if self.flaw != Flaw::VotesWithoutPromising {
                    self.promised = ballot;
                }
                self.vote = Some((ballot, value));
                cx.send(from, Message::Accepted(ballot, value));
            }
            _ => {}
        }
    }
}

impl Actor for Proposer {
    type Object = ConsensusSpec;
    type Message = Message;

    fn on_request(&mut self, id: Request, call: ConsensusCall, cx: &mut Context<Self>) {
        let ConsensusCall::Propose(value) = call;
        self.waiting.push((id, value));
        if self.waiting.len() == 1 {
            self.start_ballot(cx);
        }
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let Some(&(_, own)) = self.waiting.first() else { return };
        let current = (self.round, cx.node());
        match message {
            Message::Retry => self.start_ballot(cx),
            Message::Promise(ballot, vote) if ballot == current && self.promises.len() < 2 => {
                self.promises.insert(from, vote);
                if self.promises.len() == 2 {
                    let highest = self.promises.values().flatten().max();
                    cx.to_role("acceptor", Message::Accept(ballot, highest.map_or(own, |it| it.1)));
                }
            }
            Message::Accepted(ballot, value) if ballot == current => {
                self.accepted.insert(from);
                if self.accepted.len() >= 2 {
                    cx.cancel_timer(Message::Retry);
                    for (id, _) in self.waiting.drain(..) {
                        cx.reply(id, ConsensusReply::Decided(value));
                    }
                }
            }
            _ => {}
        }
    }
}

impl Proposer {
    fn start_ballot(&mut self, cx: &mut Context<Self>) {
        self.round += 1;
        self.promises.clear();
        if self.flaw != Flaw::CountsOldVotes {
            self.accepted.clear();
        }

        cx.to_role("acceptor", Message::Prepare((self.round, cx.node())));
        cx.set_timer(Message::Retry, 100.0..200.0);
    }
}

/// The nodes have no disks, so they may not crash.
fn paxos(flaw: Flaw) -> System<ConsensusSpec> {
    let proposer = move |_| Proposer {
        flaw,
        round: 0,
        waiting: vec![],
        promises: BTreeMap::new(),
        accepted: BTreeSet::new(),
    };
    System::new()
        .role("proposer", 2, proposer)
        .role("acceptor", 3, move |_| Acceptor { flaw, promised: (0, 0), vote: None })
        .without(FaultKind::Crash)
}

fn first_sentence(checked: &ModelCheck) -> String {
    let verdict = checked.verdict();
    verdict.trim_start_matches("Safety only. ").split('.').next().unwrap().to_owned()
}

#[test]
fn the_fuzzer_finds_mistakes_that_need_competing_ballots() {
    for flaw in [Flaw::CountsOldVotes, Flaw::VotesWithoutPromising] {
        for seed in 1..=3 {
            let found = paxos(flaw).fuzz(seed).counterexample();
            let found = found.unwrap_or_else(|| panic!("seed {seed} misses {flaw:?}"));
            assert!(paxos(flaw).replay(&found.schedule()).broken().is_some(), "{found}");
        }
    }
    assert!(paxos(Flaw::None).fuzz(1).holds());
}

#[test]
fn the_model_checker_finds_votes_that_are_counted_in_a_later_ballot() {
    let checked = paxos(Flaw::CountsOldVotes).search().safety_only().limit(300_000).run();
    assert!(checked.counterexample().is_some(), "{checked}");
}

#[test]
fn the_first_sentence_says_when_conflicts_were_only_sampled() {
    let search = || paxos(Flaw::None).search().safety_only();
    let sampled = [search().limit(3_000), search().limit(60_000), search().requests(2).coarse()];
    for checked in sampled.map(|it| it.run()) {
        assert!(checked.holds() && !checked.covers(2, 0, 1), "{checked}");
        let warning = ", but conflicts between requests were only sampled";
        assert!(first_sentence(&checked).contains(warning), "{checked}");
    }

    for checked in [search().requests(2).run(), search().requests(1).timeouts(1).run()] {
        assert!(checked.holds() && !checked.verdict().contains("conflicts"), "{checked}");
    }
}

data! {
    /// Answers only when its timer fires, so that calls pile up until the fuzzer skips some.
    #[derive(Default)]
    struct Batcher { added: Vec<i64>, waiting: Vec<Request> }
}

impl Actor for Batcher {
    type Object = SetSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        if let SetCall::Add(element) = call {
            self.added.push(element);
        }
        self.waiting.push(id);
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.waiting.drain(..).for_each(|id| cx.reply(id, SetReply::Changed));
    }
}

#[test]
fn the_fuzzer_gives_each_request_its_own_number() {
    let is_unique = |nodes: &States| {
        let mut seen = BTreeSet::new();
        nodes.of::<Batcher>().flat_map(|it| &it.added).all(|element| seen.insert(*element))
    };
    let system = System::of(2, |_| Batcher::default())
        .calls(|number| vec![SetCall::Add(number as i64)])
        .consistency(Consistency::Unchecked)
        .invariant("no number is used twice", is_unique)
        .without(FaultKind::Crash);

    let fuzzed = system.fuzz(1);
    assert!(fuzzed.mistakes.is_empty() && fuzzed.walks().0 > 0, "{:?}", fuzzed.mistakes);
}
