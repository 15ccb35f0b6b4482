//! The fuzzer checks the promises that the reader chooses, under the faults that the reader allows.

use super::chain::Chain;
use pillars_models::data;
use pillars_models::stores::LastWriterWins;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{LogEntry, Request};
use pillars_models::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, RegisterCall, RegisterReply, RegisterSpec,
};
use pillars_models::tools::fuzz::{Consistency, FaultKind, FuzzReport, Liveness, Trial};
use pillars_models::truth::paxos::Paxos;
use std::collections::{BTreeMap, BTreeSet};

fn violated(found: &FuzzReport) -> Vec<&str> {
    found.mistakes.iter().map(|it| it.property.as_str()).collect()
}

const AVAILABLE: &str = "requests are answered while a minority of the nodes is down";

#[test]
fn a_chain_without_failover_passes_unless_it_must_answer_while_a_node_is_down() {
    let chain = || System::of(3, |_| Chain::default());
    assert_eq!(violated(&chain().fuzz(1)), [AVAILABLE]);
    assert!(chain().liveness(Liveness::AfterFaults).fuzz(1).holds());
    assert!(chain().without(FaultKind::Crash).fuzz(1).holds());
}

#[test]
fn reads_from_any_node_of_a_chain_are_not_linearizable() {
    let hasty = System::of(3, |_| Chain { reads_anywhere: true, ..Chain::default() })
        .liveness(Liveness::AfterFaults);
    assert_eq!(violated(&hasty.fuzz(1)), [Consistency::Linearizable.name()]);
    for weaker in [Consistency::Sequential, Consistency::Causal, Consistency::Eventual] {
        let found = hasty.clone().consistency(weaker).fuzz(1);
        assert!(found.holds(), "{weaker:?}: {}", found.mistakes[0].what);
    }
}

#[test]
fn each_model_is_violated_by_a_faulty_register() {
    for model in [
        Consistency::StrictlySerializable,
        Consistency::Sequential,
        Consistency::Causal,
        Consistency::Eventual,
    ] {
        let faulty = match model {
            Consistency::Eventual => System::of(3, |_| Alone::default()),
            _ => System::of(3, |_| Unversioned(None)),
        };
        let faulty = faulty.consistency(model).fuzz(1);
        assert_eq!(violated(&faulty), [model.name()]);
        assert!(
            faulty.mistakes[0].what.contains("the client of node"),
            "{}",
            faulty.mistakes[0].what
        );
    }
    assert!(System::of(3, LastWriterWins::new).consistency(Consistency::Eventual).fuzz(1).holds());
}

#[test]
#[should_panic(expected = "the object is ConsensusSpec; choose Consistency::Sequential")]
fn causal_consistency_is_refused_for_an_object_without_registers() {
    System::of(3, Paxos::new).consistency(Consistency::Causal).fuzz(1);
}

data! {
    /// A register without versions, in which a late message replaces a newer value.
    struct Unversioned(Option<i64>);
}

impl Actor for Unversioned {
    type Object = RegisterSpec;
    type Message = i64;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(value) = call else {
            return cx.reply(request, RegisterReply::Value(self.0));
        };
        self.0 = Some(value);
        cx.broadcast(value);
        cx.reply(request, RegisterReply::Written);
    }

    fn on_message(&mut self, _: usize, value: i64, _: &mut Context<Self>) {
        self.0 = Some(value);
    }
}

data! {
    /// A register whose replicas never talk to each other. It compacts its log after every ten writes, and does not
    /// say so.
    #[derive(Default)]
    struct Alone {
        value: Option<i64>,
        writes: u64,
    }
}

impl Actor for Alone {
    type Object = RegisterSpec;
    type Message = ();

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        if let RegisterCall::CompareAndSet(..) = call {
            return cx.refuse(request);
        }
        let RegisterCall::Write(value) = call else {
            return cx.reply(request, RegisterReply::Value(self.value));
        };
        (self.value, self.writes) = (Some(value), self.writes + 1);
        cx.reply(request, RegisterReply::Written);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}

    fn entries(&self) -> Vec<LogEntry> {
        let first = (self.writes / 10 * 10).saturating_sub(1);
        (first..self.writes).map(|term| LogEntry { term, is_committed: true }).collect()
    }
}

#[test]
fn compaction_that_a_replica_does_not_declare_is_no_mistake() {
    assert!(System::of(1, |_| Alone::default()).fuzz(1).holds());
}

data! {
    /// Sends numbered messages to all, and panics when it notices a fault of one kind.
    struct Witness {
        /// The number of a `FaultKind`.
        kind: usize,
        sent: u64,
        seen: BTreeSet<(usize, u64)>,
        highest: BTreeMap<usize, u64>,
        due: f64,
    }
}

impl Witness {
    fn watches(&self, kind: FaultKind) -> bool {
        self.kind == kind as usize
    }
}

impl Actor for Witness {
    type Object = CounterSpec;
    /// The timer is `None`.
    type Message = Option<(u64, f64)>;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.due = cx.now() + 40.0;
        cx.set_timer(None, 40.0);
    }

    fn on_restart(&mut self, cx: &mut Context<Self>) {
        assert!(!self.watches(FaultKind::Restart) && !self.watches(FaultKind::Crash), "a restart");
        self.on_start(cx);
    }

    fn on_request(&mut self, request: Request, _: CounterCall, cx: &mut Context<Self>) {
        cx.refuse(request);
    }

    fn on_message(&mut self, from: usize, message: Self::Message, cx: &mut Context<Self>) {
        let Some((number, sent)) = message else {
            assert!(!self.watches(FaultKind::Pause) || cx.now() < self.due + 1.0, "a pause");
            self.sent += 1;
            let now = cx.now();
            cx.broadcast(Some((self.sent, now)));
            return self.on_start(cx);
        };

        let is_new = self.seen.insert((from, number));
        let highest = self.highest.entry(from).or_default();
        *highest = number.max(*highest);
        let has_gap = number > 5 && !self.seen.contains(&(from, number - 5));
        for (kind, is_noticed) in [
            (FaultKind::Duplication, !is_new),
            (FaultKind::Delay, *highest > number + 10),
            (FaultKind::ClockDrift, sent > cx.now()),
            (FaultKind::Loss, has_gap),
            (FaultKind::Partition, has_gap),
        ] {
            assert!(!(is_noticed && self.watches(kind)), "{kind:?}");
        }
    }
}

#[tier::full(library)]
fn a_kind_of_fault_occurs_only_if_it_is_switched_on() {
    use FaultKind::*;
    // Several kinds of fault make messages go missing, or arrive late.
    let cases: [(FaultKind, &[FaultKind]); 8] = [
        (Duplication, &[]),
        (Restart, &[]),
        (Crash, &[]),
        (Pause, &[]),
        (ClockDrift, &[]),
        (Delay, &[Pause]),
        (Loss, &[Partition, Crash, Delay, Pause]),
        (Partition, &[Loss, Crash, Delay, Pause]),
    ];
    for (kind, similar) in cases {
        let witness = move |_| Witness {
            kind: kind as usize,
            sent: 0,
            seen: BTreeSet::new(),
            highest: BTreeMap::new(),
            due: 0.0,
        };
        let system = System::of(3, witness).liveness(Liveness::NotRequired);
        let system = similar.iter().fold(system, |it, kind| it.without(*kind));
        assert!(!system.fuzz(1).mistakes.is_empty(), "{kind:?} does not occur");
        let found = system.without(kind).fuzz(1);
        assert!(found.mistakes.is_empty(), "{kind:?}: {:?}", found.tried);
        assert!(!found.holds() && found.doubt.is_some(), "the witness refuses every call");
    }
}

#[test]
fn a_run_is_shrunk_without_losing_messages_if_none_may_be_lost() {
    let kinds = [FaultKind::Loss, FaultKind::Partition, FaultKind::Crash];
    let trusting = System::of(3, |_| Chain { trusts_network: true, ..Chain::default() });
    let found = kinds.into_iter().fold(trusting, System::without).fuzz(1);
    assert_eq!(violated(&found), [Consistency::Linearizable.name()]);
    assert!(found.mistakes[0].run.messages.iter().all(|it| it.lost.is_none()));
    let crashes = found.tried.iter().find(|it| it.trial == Trial::Crashes);
    assert_eq!(crashes.map(|it| it.runs), Some(0));
}

data! {
    /// A counter that answers a request once some witnesses have seen it.
    struct Counter {
        witnesses: usize,
        syncs: bool,
        checks_clock: bool,
        value: i64,
        wall: f64,
        waiting: BTreeMap<Request, (Option<i64>, BTreeSet<usize>)>,
    }

    enum Note {
        See(Request),
        Seen(Request),
    }
}

impl Counter {
    fn new(witnesses: usize) -> Self {
        let waiting = BTreeMap::new();
        Self { witnesses, syncs: true, checks_clock: false, value: 0, wall: f64::MIN, waiting }
    }

    fn system(self) -> System<CounterSpec> {
        let witness = self.clone();
        System::new()
            .role("counter", 1, move |_| self.clone())
            .role("witness", 3, move |_| witness.clone())
    }
}

impl Actor for Counter {
    type Object = CounterSpec;
    type Message = Note;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.value = cx.read::<i64>().iter().sum();
    }

    fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
        assert_eq!(cx.node(), 0, "clients call the first role");
        assert!(!self.checks_clock || cx.wall_clock() >= self.wall, "the clock goes backwards");
        self.wall = cx.wall_clock();
        let read = (call == CounterCall::Read).then_some(self.value);
        if let CounterCall::Add(amount) = call {
            self.value += amount;
            cx.write(amount);
        }
        if self.syncs {
            cx.sync();
        }
        self.waiting.insert(request, (read, BTreeSet::new()));
        cx.to_role("witness", Note::See(request));
    }

    fn on_message(&mut self, from: usize, note: Note, cx: &mut Context<Self>) {
        match note {
            Note::See(request) => cx.send(from, Note::Seen(request)),
            Note::Seen(request) => {
                let Some((read, seen)) = self.waiting.get_mut(&request) else { return };
                if seen.insert(from) && seen.len() == self.witnesses {
                    cx.reply(request, read.map_or(CounterReply::Added, CounterReply::Value));
                }
            }
        }
    }
}

#[test]
fn a_minority_is_a_minority_of_each_role() {
    let found = Counter::new(2).system().fuzz(1);
    assert!(found.holds(), "{}", found.mistakes[0].what);
    assert_eq!(violated(&Counter::new(3).system().fuzz(1)), [AVAILABLE]);
}

#[test]
fn a_reply_without_a_sync_is_found() {
    let found = Counter { syncs: false, ..Counter::new(2) }.system().fuzz(1);
    let what = &found.mistakes[0].what;
    assert!(
        what.contains("The reply misses “add 1”") || what.contains("This contradicts"),
        "{what}"
    );
    assert!(found.mistakes[0].run.whiles.iter().any(|it| it.process == 0));
}

#[test]
fn wall_clocks_jump_unless_that_is_switched_off() {
    let system = Counter { checks_clock: true, ..Counter::new(2) }.system();
    assert!(system.fuzz(1).mistakes[0].what.contains("the clock goes backwards"));
    assert!(system.without(FaultKind::ClockJump).fuzz(1).holds());
}
