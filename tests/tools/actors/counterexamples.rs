//! The fuzzer reaches its verdict with bounded work, and each mistake has a run that shows it.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::{Consistency, FaultKind};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

data! {
    /// Gossips its set. The message `None` is the timer.
    struct Member { merges: bool, elements: BTreeSet<i64> }
}

impl Actor for Member {
    type Object = SetSpec;
    type Message = Option<BTreeSet<i64>>;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(None, 100.0);
    }

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        match call {
            SetCall::Read => cx.reply(id, SetReply::Elements(self.elements.clone())),
            SetCall::Add(element) => {
                self.elements.insert(element);
                cx.reply(id, SetReply::Changed);
            }
            _ => cx.refuse(id),
        }
    }

    fn on_message(&mut self, _: usize, message: Self::Message, cx: &mut Context<Self>) {
        match message {
            Some(other) if self.merges => self.elements.extend(other),
            Some(other) => self.elements = other,
            None => {
                cx.broadcast(Some(self.elements.clone()));
                self.on_start(cx);
            }
        }
    }
}

fn gossip(nodes: usize, merges: bool) -> System<SetSpec> {
    System::of(nodes, move |_| Member { merges, elements: BTreeSet::new() })
        .consistency(Consistency::Eventual)
        .keeps_updates()
        .without(FaultKind::Crash)
}

#[test]
fn nodes_that_overwrite_their_sets_get_a_short_counterexample_for_each_mistake() {
    // Updates are lost in any case, and two nodes also swap their sets for ever.
    for (nodes, seed, mistakes) in [(2, 1, 2), (2, 2, 2), (3, 1, 1)] {
        let fuzzed = gossip(nodes, false).fuzz(seed);
        assert_eq!(fuzzed.mistakes.len(), mistakes, "{fuzzed:?}");

        for (mistake, run) in fuzzed.mistakes.iter().zip(fuzzed.counterexamples()) {
            let replayed = gossip(nodes, false).replay(&run.schedule());
            assert_eq!(replayed.broken().map(|it| it.property), Some(&*mistake.property), "{run}");
            assert!(run.steps().len() <= 25, "{run}");
            assert!(gossip(nodes, true).replay(&run.schedule()).broken().is_none(), "{run}");
        }
    }
}

data! {
    /// Keeps the longer of two lists of additions. It stamps its gossip, and remembers when it has last heard any.
    #[derive(Default)]
    struct Stamping { has_no_clock: bool, is_forgetful: bool, heard: f64, additions: BTreeSet<Request> }
}

impl Actor for Stamping {
    type Object = CounterSpec;
    type Message = Option<(f64, BTreeSet<Request>)>;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(None, 100.0);
    }

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        if call == CounterCall::Read {
            return cx.reply(id, CounterReply::Value(self.additions.len() as i64));
        }
        self.additions.insert(id);
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _: usize, message: Self::Message, cx: &mut Context<Self>) {
        let now = if self.has_no_clock { 0.0 } else { cx.now() };
        let Some((_, other)) = message else {
            cx.broadcast(Some((now, self.additions.clone())));
            return self.on_start(cx);
        };
        self.heard = if self.is_forgetful { 0.0 } else { now };
        if other.len() > self.additions.len() {
            self.additions = other;
        }
    }
}

#[test]
fn nodes_that_read_clocks_get_a_short_counterexample_too() {
    for (nodes, is_forgetful) in [(2, true), (2, false), (3, false)] {
        let system = System::of(nodes, move |_| Stamping { is_forgetful, ..Stamping::default() });
        let system = system.consistency(Consistency::Eventual).keeps_updates().usual_calls();
        let system = system.without(FaultKind::Crash);

        let run = system.fuzz(1).counterexample().unwrap();
        assert!(run.steps().len() <= 25, "{run}");
        assert!(system.replay(&run.schedule()).broken().is_some(), "{run}");
        assert!(
            run.steps().iter().any(|it| it.contains("receives")),
            "the gossip must be seen: {run}"
        );
    }
}

#[test]
fn a_lost_update_of_the_model_checker_shows_that_gossip_does_not_help() {
    let system = System::of(2, |_| Stamping { has_no_clock: true, ..Stamping::default() });
    let system = system.consistency(Consistency::Eventual).keeps_updates().usual_calls();
    let checked = system.without(FaultKind::Crash).search().requests(3).timeouts(1).run();

    let run = checked.counterexample().unwrap();
    let count = |words| run.steps().iter().filter(|it| it.contains(words)).count();
    assert!(count("add") == 2 && count("receives") >= 1, "{run}");
}

data! {
    /// Adds whatever it is told, however often, and tells the others of its own additions.
    struct Adder { sum: i64 }
}

impl Actor for Adder {
    type Object = CounterSpec;
    type Message = i64;

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(id, CounterReply::Value(self.sum));
        };
        self.sum += amount;
        cx.broadcast(amount);
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _: usize, amount: i64, _: &mut Context<Self>) {
        self.sum += amount;
    }
}

#[test]
fn the_causes_have_both_deliveries_of_a_repeated_message_and_no_bystander() {
    let run = System::of(3, |_| Adder { sum: 0 }).consistency(Consistency::Eventual).replay(
        "node 0 gets request 0 from client 0: add 1
         node 1 receives from node 0: 1
         node 2 receives from node 0: 1
         node 1 receives from node 0: 1
         node 1 gets request 1 from client 1: read",
    );
    assert_eq!(run.causes(), [0, 1, 3, 4]);
    assert!(run.prefix(4).causes().is_empty());
}

data! {
    /// Never answers a client. It begins with some messages, and returns each one that it gets.
    struct Mute { messages: usize }
}

impl Actor for Mute {
    type Object = RegisterSpec;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        (0..self.messages).for_each(|_| cx.broadcast(()));
    }

    fn on_request(&mut self, _: Request, _: RegisterCall, _: &mut Context<Self>) {}

    fn on_message(&mut self, from: usize, (): (), cx: &mut Context<Self>) {
        cx.send(from, ());
    }
}

#[test]
fn the_search_ends_with_a_very_long_run_that_makes_no_progress() {
    let fuzzed = System::of(3, |_| Mute { messages: 20 }).fuzz(1);

    assert_eq!(fuzzed.mistakes[0].property, "all requests are answered while nothing is wrong");
    assert_eq!(fuzzed.tried.iter().map(|it| it.runs).sum::<usize>(), 1);
    assert!(fuzzed.counterexample().unwrap().broken().is_some());
}

#[test]
fn an_earlier_call_without_an_answer_does_not_hide_another_mistake() {
    let fuzzed = System::of(3, |_| Mute { messages: 0 }).answers_every_call().fuzz(1);

    assert!(fuzzed.mistakes.len() >= 3, "{fuzzed:?}");
    for run in fuzzed.counterexamples() {
        assert!(run.broken().is_some() && run.steps().len() <= 5, "{run}");
    }
}

data! {
    /// Returns every message, and begins with so many that a run reaches its limit of steps.
    struct Juggler { caught: usize }
}

impl Actor for Juggler {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        (0..200).for_each(|_| cx.broadcast(()));
    }

    fn on_message(&mut self, from: usize, (): (), cx: &mut Context<Self>) {
        self.caught += 1;
        cx.send(from, ());
    }
}

#[test]
fn invariants_are_checked_less_often_late_in_a_flood() {
    // The number of checks in each period of 10,000 messages.
    let checks: Arc<[AtomicUsize; 4]> = Arc::default();
    let counted = checks.clone();
    let system = System::of(2, |_| Juggler { caught: 0 }).invariant("counted", move |nodes| {
        let caught: usize = nodes.of::<Juggler>().map(|it| it.caught).sum();
        counted.get(caught / 10_000).map(|it| it.fetch_add(1, Relaxed));
        true
    });

    let fuzzed = system.without(FaultKind::Crash).fuzz(1);

    assert_eq!(fuzzed.mistakes[0].property, "the nodes do not flood the network");
    let [early, _, _, late] = checks.each_ref().map(|it| it.load(Relaxed));
    assert!(late > 0 && 50 * late < early, "{early} early checks, {late} late ones");
}

data! {
    /// Returns each message until it has caught 13,000.
    struct TiringJuggler { caught: usize }
}

impl Actor for TiringJuggler {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        (0..200).for_each(|_| cx.broadcast(()));
    }

    fn on_message(&mut self, from: usize, (): (), cx: &mut Context<Self>) {
        self.caught += 1;
        if self.caught < 13_000 {
            cx.send(from, ());
        }
    }
}

#[tier::full(library)]
fn a_violation_that_lasts_one_step_of_a_long_run_gets_no_tick() {
    let system = System::of(2, |_| TiringJuggler { caught: 0 })
        .invariant("never 25,000", |nodes| {
            nodes.of::<TiringJuggler>().map(|it| it.caught).sum::<usize>() != 25_000
        });

    let fuzzed = system.without(FaultKind::Crash).fuzz(1);

    assert!(fuzzed.mistakes.iter().any(|it| it.property == "never 25,000"), "{fuzzed:?}");
}
