//! A tick means that every promise was checked.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{CounterCall, CounterReply, CounterSpec};
use pillars_models::tools::fuzz::Consistency;
use pillars_models::tools::fuzz::FaultKind::{self, *};
use pillars_models::tools::verdict::Sign;

fn without<O: Service>(system: System<O>, kinds: &[FaultKind]) -> System<O> {
    kinds.iter().copied().fold(system, System::without)
}

/// The counterexamples of both tools, which replay.
pub fn both<O: Service>(system: &System<O>) -> [Replay; 2] {
    let checked = system.search().limit(100_000).run();
    [checked.counterexample(), system.fuzz(1).counterexample()].map(|found| {
        let found = found.unwrap_or_else(|| panic!("a tool finds nothing\n{checked}"));
        assert!(found.broken().is_some(), "{found}");
        assert_eq!(system.replay(&found.schedule()).to_string(), found.to_string());
        found
    })
}

data! {
    /// A counter with a heartbeat. One that `counts` its beats never comes back to a state.
    #[derive(Default)]
    struct Beating { hangs: bool, counts: bool, beats: u64, total: i64, has_recovered: bool }
}

impl Actor for Beating {
    type Object = CounterSpec;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let added = cx.read::<i64>();
        (self.total, self.has_recovered) = (added.iter().sum(), !added.is_empty());
        cx.set_timer((), 50.0);
    }

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        match call {
            _ if self.hangs && self.has_recovered => {}
            CounterCall::Add(amount) => {
                self.total += amount;
                cx.write(amount);
                cx.sync();
                cx.reply(id, CounterReply::Added);
            }
            _ => cx.reply(id, CounterReply::Value(self.total)),
        }
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.beats += u64::from(self.counts);
        cx.set_timer((), 50.0);
    }
}

fn beating(nodes: usize, hangs: bool, counts: bool) -> System<CounterSpec> {
    System::of(nodes, move |_| Beating { hangs, counts, ..Beating::default() })
}

#[test]
fn progress_is_checked_beside_a_heartbeat() {
    for found in both(&beating(1, true, false)) {
        assert!(found.verdict().contains("gets no answer") && found.steps().len() < 12, "{found}");
    }
    let checked = beating(1, false, false).search().limit(20_000).run();
    assert!(
        checked.holds() && checked.verdict().contains("Progress is checked with up to"),
        "{checked}"
    );
    assert!(
        checked.verdict().starts_with("No promise is broken in any run with up to"),
        "{checked}"
    );
}

#[test]
fn an_unchecked_promise_gets_a_tick_only_if_safety_alone_was_asked_for() {
    let search = || beating(1, true, true).search().limit(5_000);
    let (checked, judgement) = (search().run(), search().run().judgement());
    let signs: Vec<Sign> = judgement.promises().iter().map(|it| it.sign).collect();
    assert_eq!(signs, [Sign::Unchecked, Sign::Held, Sign::Held], "{checked}");
    assert!(!checked.holds() && checked.verdict().contains("is not checked, because"), "{checked}");
    for checked in [search().safety_only().run(), search().requests(2).run()] {
        assert!(checked.holds() && checked.verdict().starts_with("Safety only"), "{checked}");
    }
}

#[test]
fn eventual_consistency_is_checked_by_two_reads() {
    let eventual = |nodes| beating(nodes, false, false).consistency(Consistency::Eventual);
    for found in both(&eventual(2)) {
        assert_eq!(found.broken().unwrap().property, "the nodes agree in the end", "{found}");
    }
    assert!(eventual(1).search().limit(20_000).run().holds());
}

data! {
    enum Lock { Think, Work, Ask, Grant, Release }
    struct User { pause: (f64, f64), waits: bool }
    struct Keeper { is_taken: bool, queue: Vec<usize> }
}

impl Actor for User {
    type Object = NoClients;
    type Message = Lock;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Lock::Think, self.pause.0..self.pause.1);
    }

    fn on_message(&mut self, _: usize, message: Lock, cx: &mut Context<Self>) {
        self.waits = matches!(message, Lock::Think);
        match message {
            Lock::Think => cx.to_role("keeper", Lock::Ask),
            Lock::Grant => cx.set_timer(Lock::Work, 50.0),
            _ => {
                cx.to_role("keeper", Lock::Release);
                self.on_start(cx);
            }
        }
    }
}

/// The user with the lowest number comes first.
impl Actor for Keeper {
    type Object = NoClients;
    type Message = Lock;

    fn on_message(&mut self, from: usize, message: Lock, cx: &mut Context<Self>) {
        match message {
            Lock::Ask => self.queue.push(from),
            _ => self.is_taken = false,
        }
        self.queue.sort_unstable();
        if !self.is_taken && !self.queue.is_empty() {
            self.is_taken = true;
            cx.send(self.queue.remove(0), Lock::Grant);
        }
    }
}

fn lock(pause: (f64, f64)) -> System<NoClients> {
    let waits = |nodes: &States| nodes.get::<User>(2).is_some_and(|it| it.waits);
    let users = System::new().role("user", 3, move |_| User { pause, waits: false });
    let system = users.role("keeper", 1, |_| Keeper { is_taken: false, queue: vec![] });
    without(system, &[Crash, Loss, Duplication, Reordering]).leads_to(
        "it gets in",
        waits,
        move |it| !waits(it),
    )
}

#[test]
fn jitter_ends_a_loop_only_if_the_real_delays_can() {
    let [found, _] = both(&lock((5.0, 6.0)));
    assert!(found.cycle().is_some(), "{found}");
    let checked = lock((5.0, 200.0)).search().limit(100_000).run();
    assert!(checked.holds() && checked.verdict().contains("relies on chance"), "{checked}");
}

data! { struct Contrary { yields: bool, side: bool } }

/// Each of two nodes changes its side when it hears that the other is on the same one.
impl Actor for Contrary {
    type Object = NoClients;
    type Message = bool;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.broadcast(self.side);
    }

    fn on_message(&mut self, _: usize, side: bool, cx: &mut Context<Self>) {
        if self.yields && side == self.side {
            self.side = !side;
            self.on_start(cx);
        }
    }
}

fn contraries(both_yield: bool) -> System<NoClients> {
    let nodes = System::of(2, move |node| Contrary { yields: both_yield || node == 0, side: true });
    without(nodes, &[Crash, Loss, Duplication, Reordering])
}

fn differ(nodes: &States) -> bool {
    nodes.of::<Contrary>().filter(|it| it.side).count() == 1
}

#[test]
fn a_condition_that_comes_and_goes_does_not_hold_for_good() {
    assert!(contraries(true).eventually("they differ", differ).model_check().holds());
    for found in both(&contraries(true).eventually_always("they differ", differ)) {
        assert!(found.cycle().is_some(), "{found}");
    }
    let settling = contraries(false).eventually_always("they differ", differ);
    assert!(settling.model_check().holds() && settling.fuzz(1).holds());
}

#[test]
fn a_promise_about_the_end_is_unchecked_while_messages_circle() {
    let endless = contraries(true).at_end("they differ", differ);
    let signs = [endless.model_check().judgement().sign(), endless.fuzz(1).judgement().sign()];
    assert_eq!(signs, [Sign::Unchecked; 2]);
}

#[test]
fn a_step_invariant_sees_a_node_before_and_after() {
    let stays = |before: &Contrary, after: &Contrary| before.side || !after.side;
    for found in both(&contraries(true).step_invariant("it never goes back", stays)) {
        assert!(found.verdict().contains("side: false } to Contrary"), "{found}");
    }
    let once = contraries(false).step_invariant("it never goes back", stays);
    assert!(once.model_check().holds() && once.fuzz(1).holds());
}

#[test]
fn a_deadlock_is_called_one_and_has_a_line_for_each_node() {
    let never = |nodes: &States| nodes.of::<Contrary>().all(|it| !it.side);
    for found in both(&contraries(false).eventually("both change", never)) {
        assert!(
            found.verdict().contains("deadlock") && found.verdict().lines().count() == 3,
            "{found}"
        );
    }
}

#[test]
fn more_effort_makes_more_runs() {
    let runs = |effort| contraries(false).without(Partition).effort(effort).fuzz(1).tried[2].runs;
    assert!(runs(3) > 2 * runs(1));
}
