//! The model checker, against a naive search over the steps that a replay offers; its stages and its limits.

use super::protocols::{abd, commit, commit_without_sync, paxos};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::LogEntry;
use pillars_models::tools::fuzz::FaultKind;
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex};

data! {
    enum Gossip { Tick, Ask, Tell(u8) }
    struct Teller { value: u8, heard: Option<u8>, was_restarted: bool, times: u8 }
}

/// Uses choices, a timer, answers that change nothing, and writes before and after a sync.
impl Actor for Teller {
    type Object = NoClients;
    type Message = Gossip;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let records = cx.read::<u8>();
        (self.value, self.was_restarted) = (records.iter().sum(), !records.is_empty());
        if cx.node() == 0 && records.is_empty() {
            self.value = cx.choose(2) as u8;
            cx.set_timer(Gossip::Tick, 1.0);
        }
    }

    fn on_message(&mut self, from: usize, message: Gossip, cx: &mut Context<Self>) {
        match message {
            Gossip::Tick => {
                cx.write(2_u8);
                cx.broadcast(Gossip::Tell(self.value));
                cx.write(4_u8);
                cx.sync();
                cx.broadcast(Gossip::Ask);
                cx.write(8_u8);
            }
            Gossip::Ask => cx.send(from, Gossip::Tell(self.heard.map_or(9, |it| it + 20))),
            Gossip::Tell(value) => (self.heard, self.times) = (Some(value), 2.min(self.times + 1)),
        }
    }
}

fn view(nodes: &States) -> String {
    format!("{:?}", nodes.of::<Teller>().collect::<Vec<_>>())
}

/// The states of the nodes, while all are up, in every run with at most this many crashes and timeouts.
fn naive(
    system: &System<NoClients>,
    repeats: bool,
    crashes: usize,
    timeouts: usize,
) -> BTreeSet<String> {
    let mut open: VecDeque<Replay> =
        (0..2).map(|it| system.replay(&format!("node 0 starts @ choices {it}"))).collect();
    let (mut known, mut views) = (BTreeSet::new(), BTreeSet::new());
    while let Some(run) = open.pop_front() {
        let used = ["crashes", "times out"].map(|word| run.schedule().matches(word).count());
        let receivable = run.diagram().messages.iter().filter(|it| repeats || it.arrived.is_none());
        let mut network: Vec<_> = receivable.map(|it| (it.to, it.label.clone())).collect();
        network.sort();
        if repeats {
            network.dedup();
        }
        if used[0] > crashes
            || used[1] > timeouts
            || !known.insert(format!("{:?}", (run.nodes(), network, used)))
        {
            continue;
        }
        if run.nodes().iter().all(|it| it.is_up) {
            views.insert(view(&run.states()));
        }
        open.extend(
            run.possible()
                .iter()
                .filter(|it| it.kind != StepKind::Lose)
                .map(|it| run.then(&it.line)),
        );
    }
    views
}

#[test]
fn the_search_reaches_exactly_the_states_that_a_naive_one_does() {
    let repeating =
        System::of(2, |_| Teller { value: 0, heard: None, was_restarted: false, times: 0 });
    let mut counts = BTreeSet::new();
    for (system, repeats) in
        [(repeating.clone(), true), (repeating.without(FaultKind::Duplication), false)]
    {
        for (crashes, timeouts) in [(0, 1), (1, 1), (1, 2)] {
            let seen = Arc::new(Mutex::new(BTreeSet::new()));
            let all = seen.clone();
            let search = system.search().prune(move |nodes| {
                all.lock().unwrap().insert(view(nodes));
                false
            });
            assert!(search.crashes(crashes).timeouts(timeouts).run().holds());
            let seen = seen.lock().unwrap();
            assert_eq!(*seen, naive(&system, repeats, crashes, timeouts), "{crashes}, {timeouts}");
            counts.insert(seen.len());
        }
    }
    assert!(counts.len() >= 4, "the bounds and the network matter: {counts:?}");
}

#[test]
fn a_search_continues_from_a_state_that_was_found() {
    let system = commit_without_sync::system();
    let first = system.search().requests(1).goal("a commit", |nodes| nodes.answered() == 1).run();
    let committed = first.example().unwrap();
    assert!(first.holds() && committed.steps().len() == 5, "{first}");
    assert!(committed.search().requests(1).run().holds());
    let second = committed.search().requests(1).crashes(1).run();
    assert!(second.counterexample().unwrap().steps().starts_with(committed.steps()), "{second}");
    let never = system.search().requests(1).goal("two", |nodes| nodes.answered() == 2).run();
    assert!(!never.holds() && never.verdict().contains("“two” is out of reach"), "{never}");
}

#[test]
fn pruning_and_a_depth_bound_a_search_and_are_reported() {
    let search = paxos::system().search().requests(1).timeouts(1_000);
    let pruned =
        search.clone().prune(|nodes| nodes.of::<paxos::Priest>().any(|it| it.promised.0 > 1)).run();
    assert!(
        pruned.holds() && pruned.searches()[0].pruned > 0 && pruned.to_string().contains("pruned")
    );
    let shallow = search.depth(4).run();
    assert!(shallow.searches()[0].is_complete() && !shallow.covers(1, 0, 0), "{shallow}");
    assert_eq!(shallow.doubt(), Some("no call “propose” succeeded"));
    assert!(shallow.to_string().contains("complete to depth 4"), "{shallow}");
}

#[test]
fn a_search_that_reaches_a_limit_stops_and_says_so() {
    let huge = abd::system().search().requests(9).crashes(2);
    for (search, end, word) in [
        (huge.clone().limit(1_000), SearchEnd::States, "limit on states"),
        (huge.clone().memory_limit(2), SearchEnd::Memory, "limit on memory"),
        (huge.time_limit(0.01), SearchEnd::Time, "limit on time"),
    ] {
        let found = search.run();
        assert!(
            !found.holds() && found.counterexample().is_none() && found.searches()[0].end == end
        );
        assert!(found.to_string().starts_with("The search has not finished"), "{found}");
        assert!(found.to_string().contains(word), "{found}");
    }
}

#[test]
fn rising_bounds_claim_only_what_was_complete() {
    let found = commit::system().search().limit(50_000).run();
    assert!(found.holds() && found.covers(1, 1, 1) && found.covers(2, 0, 0), "{found}");
    assert!(!found.covers(3, 0, 0) && found.searches().iter().any(|it| !it.is_complete()));
    assert!(found.searches().iter().map(|it| it.states).sum::<usize>() <= 50_100, "{found}");
}

data! { struct Hasty { term: u64 } }

/// Commits an entry of its own as soon as its timer fires.
impl Actor for Hasty {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.term = 1 + cx.node() as u64;
    }

    fn entries(&self) -> Vec<LogEntry> {
        (self.term > 0)
            .then_some(LogEntry { term: self.term, is_committed: true })
            .into_iter()
            .collect()
    }
}

#[test]
fn committed_entries_are_checked_by_every_tool() {
    let system = System::of(2, |_| Hasty { term: 0 });
    for found in [system.model_check().counterexample(), system.fuzz(1).counterexample()] {
        let found = found.unwrap();
        let broken = found.broken().unwrap();
        assert_eq!(broken.property, "committed entries are never replaced");
        assert!(broken.what.contains("at index 1") && broken.what.contains("at step 1"), "{found}");
    }
}
