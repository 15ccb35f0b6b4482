//! An eventually consistent store may be late, but may not invent a value or lose an update.

use super::signs::both;
use pillars_models::data;
use pillars_models::stores::{LastWriterWins, MultiValueRegister, OrSet, PnCounter};
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::{Request, Scenario};
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::{Consistency, FaultKind, Liveness};
use pillars_models::tools::sim::Trials;
use std::collections::{BTreeMap, BTreeSet};

const INVENTS: &str = Consistency::Eventual.safety_name();
const LOSES: &str = "no acknowledged update is lost";

fn eventual<O: Service>(system: System<O>) -> System<O> {
    system.consistency(Consistency::Eventual).keeps_updates().without(FaultKind::Crash)
}

/// Both tools find a run that breaks this promise, and their description has these words.
fn breaks<O: Service>(system: &System<O>, promise: &str, words: &str) {
    for run in both(system) {
        let broken = run.broken().unwrap();
        assert!(broken.property == promise && broken.what.contains(words), "{run}");
    }
}

data! {
    #[derive(Copy)]
    enum Flaw { Nothing, Invents, ForgetsSwaps, AppliesRefused, OmitsReads }
    struct Register { flaw: Flaw, value: Option<i64> }
    struct Transactor { flaw: Flaw, values: BTreeMap<u64, i64> }
    struct Queue { flaw: Flaw, elements: Vec<i64> }
}
use Flaw::*;

impl Actor for Register {
    type Object = RegisterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let matches =
            matches!(call, RegisterCall::CompareAndSet(old, _) if self.value == Some(old));
        match (call, self.flaw) {
            (RegisterCall::Read, Invents) => cx.reply(id, RegisterReply::Value(Some(-77))),
            (RegisterCall::Read, _) => cx.reply(id, RegisterReply::Value(self.value)),
            (RegisterCall::Write(new), flaw) => {
                let refuses = flaw == AppliesRefused && self.value.is_some();
                self.value = Some(new);
                if refuses { cx.refuse(id) } else { cx.reply(id, RegisterReply::Written) }
            }
            (RegisterCall::CompareAndSet(_, new), flaw) => {
                self.value = if matches && flaw != ForgetsSwaps { Some(new) } else { self.value };
                cx.reply(id, RegisterReply::Swapped(matches));
            }
        }
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

fn register(nodes: usize, flaw: Flaw) -> System<RegisterSpec> {
    eventual(System::of(nodes, move |_| Register { flaw, value: None }))
}

#[test]
fn a_register_that_always_reads_minus_77_invents_its_value() {
    breaks(&register(2, Invents), INVENTS, "no client had asked to write -77");
    let results = register(2, Invents).simulate(&Scenario::nodes(2), Trials::runs(2));
    assert_eq!((results.safe_runs(), results.broken().unwrap().1.property), (0, INVENTS));
}

#[test]
fn a_refused_write_must_have_no_effect() {
    let system = register(1, AppliesRefused).liveness(Liveness::NotRequired);
    breaks(&system, INVENTS, "was refused, so it must have no effect");
}

#[test]
fn a_compare_and_set_is_an_update_that_must_be_kept() {
    let found = register(1, ForgetsSwaps).fuzz(1).counterexample().unwrap();
    let broken = found.broken().unwrap();
    assert!(broken.property == LOSES && broken.what.contains("update “cas"), "{found}");
    assert!(register(1, Nothing).fuzz(1).holds());
}

data! {
    enum Message { Call(Request, CounterCall), Done(Request, CounterReply), Retry }
    #[derive(Default)]
    struct Front { open: BTreeMap<Request, CounterCall> }
    struct Back { remembers: bool, applied: BTreeSet<Request>, total: i64 }
}

impl Actor for Front {
    type Object = CounterSpec;
    type Message = Message;

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        self.open.insert(id, call);
        self.on_message(cx.node(), Message::Retry, cx);
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        if let Message::Done(id, reply) = message {
            self.open.remove(&id);
            cx.reply(id, reply);
        } else if !self.open.is_empty() {
            self.open.iter().for_each(|(id, call)| cx.to_role("back", Message::Call(*id, *call)));
            cx.set_timer(Message::Retry, 50.0);
        }
    }
}

impl Actor for Back {
    type Object = CounterSpec;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let Message::Call(id, call) = message else { return };
        let CounterCall::Add(amount) = call else {
            return cx.send(from, Message::Done(id, CounterReply::Value(self.total)));
        };
        if !self.remembers || self.applied.insert(id) {
            self.total += amount;
        }
        cx.send(from, Message::Done(id, CounterReply::Added));
    }
}

fn retrying(remembers: bool) -> System<CounterSpec> {
    let back = move |_| Back { remembers, applied: BTreeSet::new(), total: 0 };
    eventual(System::new().role("front", 2, |_| Front::default()).role("back", 1, back))
}

#[test]
fn a_counter_may_not_apply_a_retried_addition_twice() {
    breaks(&retrying(false), INVENTS, "had taken effect twice");
    assert!(retrying(true).fuzz(1).holds());
}

#[test]
fn a_simulation_shows_that_a_counter_ends_too_high() {
    let simulate =
        |remembers| retrying(remembers).simulate(&Scenario::nodes(3).loss(0.2), Trials::runs(4));
    let (wrong, right) = (simulate(false), simulate(true));
    assert!(wrong.safe_runs() == 0 && wrong.lost().mean > 0.0);
    assert!(right.safe_runs() == 4 && right.lost().mean == 0.0);
}

data! {
    enum Gossip { Shares(Vec<(u32, i64)>), Tick }
    /// Each share has a version and a sum. A read returns `excess` too much.
    struct Tally { excess: i64, shares: Vec<(u32, i64)> }
}

impl Actor for Tally {
    type Object = CounterSpec;
    type Message = Gossip;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Gossip::Tick, 100.0);
    }

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            let total: i64 = self.shares.iter().map(|it| it.1).sum();
            return cx.reply(id, CounterReply::Value(total + self.excess));
        };
        let (version, sum) = self.shares[cx.node()];
        self.shares[cx.node()] = (version + 1, sum + amount);
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _: usize, message: Gossip, cx: &mut Context<Self>) {
        let Gossip::Shares(shares) = message else {
            cx.broadcast(Gossip::Shares(self.shares.clone()));
            return self.on_start(cx);
        };
        self.shares.iter_mut().zip(shares).for_each(|(own, other)| *own = other.max(*own));
    }
}

fn tally(excess: i64) -> System<CounterSpec> {
    eventual(System::of(2, move |_| Tally { excess, shares: vec![(0, 0); 2] }))
}

#[test]
fn a_counter_may_not_read_too_much() {
    breaks(&tally(1000), INVENTS, "gets “1000”");
}

data! {
    /// An observed-remove set. Each addition is tagged with its request, and a removal marks the tags that it has seen.
    #[derive(Default)]
    struct Tagged {
        added: BTreeSet<(i64, Request)>,
        removed: BTreeSet<(i64, Request)>,
        /// This node's own additions, if it removes no others.
        only: Option<BTreeSet<Request>>,
    }

    /// A multi-value store of the same design. If it hoards, a write replaces nothing.
    #[derive(Default)]
    struct Siblings { hoards: bool, written: BTreeSet<(u64, i64, Request)>, replaced: BTreeSet<(u64, i64, Request)> }
}

impl Actor for Tagged {
    type Object = SetSpec;
    /// Another node's state, or the timer.
    type Message = Option<Self>;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(None, 100.0);
    }

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        let members: BTreeSet<i64> = self.added.difference(&self.removed).map(|it| it.0).collect();
        match call {
            SetCall::Read => return cx.reply(id, SetReply::Elements(members)),
            SetCall::Contains(it) => {
                return cx.reply(id, SetReply::Contained(members.contains(&it)));
            }
            SetCall::Add(it) => {
                self.added.insert((it, id));
                self.only.iter_mut().for_each(|own| own.extend([id]));
            }
            SetCall::Remove(it) => {
                let may_go = |id| self.only.as_ref().is_none_or(|own| own.contains(&id));
                self.removed.extend(self.added.iter().filter(|tag| tag.0 == it && may_go(tag.1)));
            }
        }
        cx.reply(id, SetReply::Changed);
    }

    fn on_message(&mut self, _: usize, message: Option<Self>, cx: &mut Context<Self>) {
        let Some(other) = message else {
            cx.broadcast(Some(self.clone()));
            return self.on_start(cx);
        };
        self.added.extend(other.added);
        self.removed.extend(other.removed);
    }
}

#[test]
fn a_set_must_remove_an_element_that_its_client_has_read() {
    let selfish = |_| Tagged { only: Some(BTreeSet::new()), ..Tagged::default() };
    breaks(&eventual(System::of(2, selfish)), LOSES, "remove");
}

impl Actor for Siblings {
    type Object = MultiValueSpec;
    type Message = Option<Self>;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(None, 100.0);
    }

    fn on_request(&mut self, id: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        let current = self.written.difference(&self.replaced).filter(|it| it.0 == call.key);
        let current: Vec<_> = current.copied().collect();
        match call.call {
            RegisterCall::Read => {
                cx.reply(id, MultiValueReply::Values(current.iter().map(|it| it.1).collect()));
            }
            RegisterCall::Write(value) => {
                self.replaced.extend(current.iter().filter(|_| !self.hoards));
                self.written.insert((call.key, value, id));
                cx.reply(id, MultiValueReply::Written);
            }
            RegisterCall::CompareAndSet(..) => cx.refuse(id),
        }
    }

    fn on_message(&mut self, _: usize, message: Option<Self>, cx: &mut Context<Self>) {
        let Some(other) = message else {
            cx.broadcast(Some(self.clone()));
            return self.on_start(cx);
        };
        self.written.extend(other.written);
        self.replaced.extend(other.replaced);
    }
}

fn siblings(hoards: bool) -> System<MultiValueSpec> {
    eventual(System::of(2, move |_| Siblings { hoards, ..Siblings::default() }))
}

#[test]
fn a_multi_value_store_must_drop_the_values_that_were_overwritten() {
    breaks(&siblings(true), LOSES, "overwrote it");
    assert!(siblings(false).fuzz(1).holds());
}

#[test]
fn the_first_sentence_of_a_model_check_has_the_bounds_of_agreement_too() {
    let verdict = tally(0).search().limit(500_000).run().verdict();
    let requests = |before: &str| {
        let words = verdict.split_once(before).unwrap_or_else(|| panic!("{verdict}")).1;
        words.split(' ').find_map(|word| word.parse::<usize>().ok()).unwrap()
    };
    let (first, safety) =
        (requests("No promise is broken in any run"), requests("Safety is checked"));
    assert!(first <= safety && first <= requests("Progress"), "{verdict}");
}

impl Actor for Transactor {
    type Object = TransactionSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: Transaction, cx: &mut Context<Self>) {
        let keys = call.reads.iter().filter(|_| self.flaw != OmitsReads);
        cx.reply(id, Committed(keys.map(|key| (*key, self.values.get(key).copied())).collect()));
        self.values.extend(call.writes);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

impl Actor for Queue {
    type Object = QueueSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: QueueCall, cx: &mut Context<Self>) {
        if let QueueCall::Enqueue(element) = call {
            self.elements.insert(0, element);
            return cx.reply(id, QueueReply::Enqueued);
        }
        let invented = (self.flaw == Invents).then_some(-77);
        cx.reply(id, QueueReply::Dequeued(self.elements.pop().or(invented)));
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

#[test]
fn the_verdicts_on_transactions_say_what_is_not_checked() {
    let store =
        |flaw| eventual(System::of(1, move |_| Transactor { flaw, values: BTreeMap::new() }));
    breaks(&store(OmitsReads), INVENTS, "exactly the keys that the transaction reads");

    let left_out = "whether transactions are atomic and isolated";
    let (fuzzed, checked) = (store(Nothing).fuzz(1), store(Nothing).search().requests(2).run());
    assert!(fuzzed.holds() && fuzzed.left_out() == Some(left_out), "{fuzzed:?}");
    assert!(checked.holds() && checked.verdict().contains(left_out), "{checked}");
}

#[test]
fn any_other_object_is_checked_until_its_second_update() {
    let queue = |flaw| eventual(System::of(1, move |_| Queue { flaw, elements: vec![] }));
    breaks(&queue(Invents), INVENTS, "the specification");
    assert!(queue(Nothing).fuzz(1).left_out().unwrap().contains("after a second update"));
}

#[tier::full(library)]
fn correct_stores_raise_no_false_alarm() {
    let signed = |_| vec![CounterCall::Add(3), CounterCall::Add(-2), CounterCall::Read];
    for seed in 1..=20 {
        let checks = [
            tally(0).calls(signed).fuzz(seed),
            eventual(System::of(2, |_| Tagged::default())).fuzz(seed),
            siblings(false).fuzz(seed),
            System::of(3, PnCounter::new).consistency(Consistency::Eventual).fuzz(seed),
            System::of(3, OrSet::new).consistency(Consistency::Eventual).fuzz(seed),
            System::of(3, MultiValueRegister::new).consistency(Consistency::Eventual).fuzz(seed),
            System::of(3, LastWriterWins::new).consistency(Consistency::Eventual).fuzz(seed),
        ];
        for (store, check) in checks.iter().enumerate() {
            assert!(check.holds(), "store {store}, seed {seed}: {check:?}");
        }
    }
}
