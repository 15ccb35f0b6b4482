//! Stale reads, and the time until an update is visible at every node.

use pillars_core::arrivals::Arrivals;
use pillars_core::doubt::{Cause, with_doubts};
use pillars_core::sim::{Distribution, Rng, Trials};
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{Request, Scenario, Visibility, Workload};
use pillars_models::tools::consistency::{
    ConsistencyChecker, CounterCall, CounterReply, CounterSpec, End, EventKind, History, Operation,
    RegisterCall, RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec,
};
use std::collections::BTreeSet;
use std::fmt::Display;

/// Up to nine operations at whole times, so that ties are common. Some time out, and some are refused.
fn random_history<C: Display, R>(seed: u64, draw: fn(&mut Rng) -> (C, R)) -> History<C, R> {
    let random = &mut Rng::new(seed, 0, "history");
    let operation = |process| {
        let ((call, reply), invoked) = (draw(random), random.below(14) as f64);
        let end = match random.below(8) {
            0 => End::TimedOut,
            1 => End::Failed,
            _ => End::Returned(reply),
        };
        Operation {
            process,
            call,
            invoked,
            end: Some(end),
            ended: invoked + random.below(4) as f64,
        }
    };
    History::of((0..2 + seed as usize % 8).map(operation).collect()).unwrap()
}

fn precedes<C, R>(first: &Operation<C, R>, second: &Operation<C, R>) -> bool {
    first.reply().is_some() && first.ended < second.invoked
}

fn may_explain<C, R>(update: &Operation<C, R>, read: &Operation<C, R>) -> bool {
    !update.has_failed() && update.invoked <= read.ended
}

/// Checks the stale reads against their definition, and that none is part of a linearizable history.
fn check_stale<O: Workload>(
    history: &History<O::Call, O::Reply>,
    is_stale: impl Fn(&Operation<O::Call, O::Reply>) -> bool,
) {
    let expected = (0..history.len()).filter(|at| is_stale(&history.operations()[*at]));
    let found = BTreeSet::from_iter(O::stale_operations(history).unwrap());
    assert_eq!(found, expected.collect(), "{:#?}", history.operations());
    assert!(
        found.is_empty()
            || !ConsistencyChecker::new().check(&O::default(), history).is_linearizable()
    );
}

/// Checks each update's delay against the last read that misses it.
fn check_delays<O: Workload>(
    history: &History<O::Call, O::Reply>,
    is_whole_read: impl Fn(&O::Call) -> bool,
    misses: impl Fn(&Operation<O::Call, O::Reply>, &Operation<O::Call, O::Reply>) -> bool,
) {
    let all = history.operations();
    for spread in Visibility::observed::<O>(history).unwrap().updates {
        let update = &all[spread.operation];
        // The operations are in the order of their starts.
        let last_miss = all.iter().rposition(|read| precedes(update, read) && misses(read, update));
        let is_confirmed = all[last_miss.map_or(0, |at| at + 1)..].iter().any(|read| {
            is_whole_read(&read.call) && read.reply().is_some() && precedes(update, read)
        });
        let delay = last_miss.map_or(0.0, |at| all[at].invoked - update.ended);
        assert_eq!(spread.delay, if is_confirmed { delay } else { f64::INFINITY }, "{all:#?}");
    }
}

#[test]
fn a_counters_read_is_fresh_if_some_choice_of_additions_explains_it() {
    for seed in 0..3_000 {
        let history = random_history(seed, |random| match random.below(2) {
            0 => (CounterCall::Read, CounterReply::Value(random.below(9) as i64 - 2)),
            _ => (CounterCall::Add([1, 2, 2, 5, -1, -3][random.below(6)]), CounterReply::Added),
        });
        check_stale::<CounterSpec>(&history, |read| {
            let Some(CounterReply::Value(value)) = read.reply() else { return false };
            let mut sums = vec![0];
            for update in history.operations().iter().filter(|it| may_explain(it, read)) {
                let CounterCall::Add(amount) = update.call else { continue };
                let without = if precedes(update, read) { vec![] } else { sums.clone() };
                sums = sums.iter().map(|sum| sum + amount).chain(without).collect();
            }
            !sums.contains(value)
        });
    }
}

#[test]
fn a_counters_read_misses_the_latest_additions() {
    for seed in 0..2_000 {
        let history = random_history(seed, |random| match random.below(2) {
            0 => (CounterCall::Read, CounterReply::Value(random.below(4) as i64)),
            _ => (CounterCall::Add(1), CounterReply::Added),
        });
        let additions = || history.operations().iter().filter(|it| it.call != CounterCall::Read);
        let is_read = |call: &CounterCall| *call == CounterCall::Read;
        check_delays::<CounterSpec>(&history, is_read, |read, update| {
            let Some(&CounterReply::Value(value)) = read.reply() else { return false };
            let acknowledgements =
                history.events().iter().filter(|it| it.kind == EventKind::Returned);
            let order = acknowledgements.map(|it| &history.operations()[it.operation]);
            let mut order = order.filter(|it| it.call != CounterCall::Read);
            let rank = order.position(|it| it.process == update.process).unwrap();
            let possible = additions().filter(|it| may_explain(it, read)).count();
            value as usize <= rank || value as usize > possible
        });
    }
}

#[test]
fn a_registers_read_misses_the_writes_that_follow_its_value() {
    for seed in 0..3_000 {
        let history = random_history(seed, |random| match (random.below(2), random.below(4)) {
            (0, value) => {
                (RegisterCall::Read, RegisterReply::Value(Some(value as i64).filter(|it| *it > 0)))
            }
            (_, value) => (RegisterCall::Write(value as i64 + 1), RegisterReply::Written),
        });
        let all = history.operations();
        let sources = |value| all.iter().filter(move |it| it.call == RegisterCall::Write(value));
        let is_invented = |read: &Operation<_, _>| match read.reply() {
            Some(RegisterReply::Value(Some(value))) => {
                !sources(*value).any(|it| may_explain(it, read))
            }
            _ => false,
        };
        let misses = |read: &Operation<_, _>, write: &Operation<_, _>| match read.reply() {
            Some(RegisterReply::Value(Some(value))) if !is_invented(read) => {
                sources(*value).all(|it| it.has_failed() || precedes(it, write))
            }
            reply => matches!(reply, Some(RegisterReply::Value(_))),
        };
        check_stale::<RegisterSpec>(&history, |read| {
            let mut writes = all.iter().filter(|it| it.call != RegisterCall::Read);
            is_invented(read) || writes.any(|it| precedes(it, read) && misses(read, it))
        });
        check_delays::<RegisterSpec>(&history, |call| *call == RegisterCall::Read, misses);
    }
}

#[test]
fn a_sets_read_misses_the_changes_that_nothing_undoes() {
    for seed in 0..6_000 {
        let history =
            random_history(seed, |random| match (random.below(7), random.below(2) as i64) {
                (0..3, _) => (
                    SetCall::Read,
                    SetReply::Elements((0..2).filter(|_| random.below(3) == 0).collect()),
                ),
                (3, element) => {
                    (SetCall::Contains(element), SetReply::Contained(random.below(2) == 0))
                }
                (4, element) => (SetCall::Remove(element), SetReply::Changed),
                (_, element) => (SetCall::Add(element), SetReply::Changed),
            });
        let all = history.operations();
        let says = |read: &Operation<_, _>, element| match (&read.call, read.reply()) {
            (_, Some(SetReply::Elements(elements))) => Some(elements.contains(&element)),
            (SetCall::Contains(it), Some(SetReply::Contained(is))) if *it == element => Some(*is),
            _ => None,
        };
        let is_invented = |read: &Operation<_, _>| {
            let is_added =
                |it| all.iter().any(|add| add.call == SetCall::Add(it) && may_explain(add, read));
            (0..2).any(|it| says(read, it) == Some(true) && !is_added(it))
        };
        let misses = |read: &Operation<_, _>, update: &Operation<_, _>| {
            let (element, leaves, opposite) = match update.call {
                SetCall::Add(it) => (it, true, SetCall::Remove(it)),
                SetCall::Remove(it) => (it, false, SetCall::Add(it)),
                _ => return false,
            };
            let is_undone = all
                .iter()
                .any(|it| it.call == opposite && may_explain(it, read) && !precedes(it, update));
            (says(read, element) == Some(!leaves) && !is_undone)
                || (read.call == SetCall::Read && is_invented(read))
        };
        check_stale::<SetSpec>(&history, |read| {
            is_invented(read) || all.iter().any(|it| precedes(it, read) && misses(read, it))
        });
        check_delays::<SetSpec>(&history, |call| *call == SetCall::Read, misses);
    }
}

data! {
    /// A node of a square grid, which passes new elements on to its neighbours.
    #[derive(Default)]
    struct Flood { drops_odd: bool, refuses_reads: bool, seen: BTreeSet<i64> }
}

impl Actor for Flood {
    type Object = SetSpec;
    type Message = i64;

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        match call {
            SetCall::Add(element) => {
                self.on_message(cx.node(), element, cx);
                cx.reply(id, SetReply::Changed);
            }
            _ if self.refuses_reads => cx.refuse(id),
            _ => cx.reply(id, SetReply::Elements(self.seen.clone())),
        }
    }

    fn on_message(&mut self, from: usize, element: i64, cx: &mut Context<Self>) {
        if !self.seen.insert(element) || (self.drops_odd && element % 2 == 1) {
            return;
        }
        let (side, me) = (cx.nodes().isqrt(), cx.node());
        let distance =
            |to: usize| (to / side).abs_diff(me / side) + (to % side).abs_diff(me % side);
        for to in (0..side * side).filter(|to| *to != from && distance(*to) == 1) {
            cx.send(to, element);
        }
    }
}

/// Each hop takes 100 ms. The `rate` is that of all requests, per millisecond.
fn grid(nodes: usize, rate: f64, until: f64) -> Scenario {
    let hop = Distribution::deterministic(100.0);
    Scenario::nodes(nodes).latency(hop).arrivals(Arrivals::poisson(rate)).until(until)
}

fn causes<T>(compute: impl FnOnce() -> T) -> Vec<Cause> {
    with_doubts(compute).1.iter().map(|doubt| doubt.cause).collect()
}

#[test]
fn an_update_crosses_a_square_in_two_hops_less_the_time_between_reads() {
    let scenario = grid(4, 0.44, 3_000.0).reads(10.0 / 11.0);
    let runs = System::of(4, |_| Flood::default()).simulate(&scenario, Trials::runs(4));

    // Each node is read every 10 ms on average. The last read before the update arrives at the far corner is an
    // exponential time earlier, whose median is 10 ln 2.
    assert!((runs.visibility_resolution() - 10.0).abs() < 0.5);
    let (median, doubts) = with_doubts(|| runs.visibility(0.5));
    assert!((median.mean - (200.0 - 10.0 * 2_f64.ln())).abs() < 2.0, "{median}");
    assert_eq!((doubts, runs.never_visible().mean), (vec![], 0.0));
}

/// Maelstrom's guide reports a median of 452 ms and a maximum of 791 ms for this experiment.
#[test]
fn broadcast_on_a_grid_agrees_with_maelstrom() {
    let scenario = grid(25, 0.1, 10_000.0).settling(2_000.0);
    let runs = System::of(25, |_| Flood::default()).simulate(&scenario, Trials::runs(3));
    let (median, longest) = (runs.visibility(0.5).mean, runs.visibility(0.999).mean);
    assert!((420.0..490.0).contains(&median), "{median}");
    assert!((760.0..=800.0).contains(&longest), "{longest}");
    assert_eq!(causes(|| runs.visibility(0.5)), []);
}

#[test]
fn final_reads_during_a_broadcast_advise_a_longer_settling() {
    let runs =
        System::of(25, |_| Flood::default()).simulate(&grid(25, 0.1, 2_000.0), Trials::runs(4));
    let (share, doubts) = with_doubts(|| runs.converged());
    assert!(share.mean < 1.0 && doubts[0].sentence.contains("`settling`"), "{doubts:?}");
}

#[test]
fn hiding_an_update_does_not_improve_its_visibility() {
    let simulate = |node: fn(usize) -> Flood, scenario: Scenario| {
        System::of(4, node).simulate(&scenario, Trials::runs(3))
    };
    let busy = || grid(4, 0.2, 1_500.0);

    let lossy = simulate(|_| Flood { drops_odd: true, ..Flood::default() }, busy());
    assert!((lossy.never_visible().mean - 0.5).abs() < 0.1);
    assert_eq!(lossy.visibility(0.9).to_string(), "∞");
    assert!(causes(|| lossy.visibility(0.2)).contains(&Cause::StillChanging));
    let border = lossy.visibility(0.99 - lossy.never_visible().mean);
    assert!(border.to_string().ends_with("± ∞"), "{border}");

    let silent = simulate(|node| Flood { refuses_reads: node == 3, ..Flood::default() }, busy());
    assert_eq!(silent.never_visible().mean, 1.0);

    let unread = simulate(|_| Flood::default(), busy().reads(0.0));
    assert!(causes(|| unread.visibility(0.5)).contains(&Cause::Imprecise));
    let unasked = simulate(|_| Flood::default(), busy().clients(2));
    assert!(causes(|| unasked.visibility(0.5)).contains(&Cause::NeverSent));
}
