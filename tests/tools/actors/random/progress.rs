//! Deadlocks and fair loops, in the search for a lack of progress and in a naive one.

use super::machines::{DELAYS, Machine, STATES, View, assumptions, system, view};
use super::naive::{Naive, State, in_flight};
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind;
use pillars_models::tools::sim::Rng;
use std::collections::BTreeSet;
use std::ops::Range;

/// A node, and a kind of message to it or `None` for its timer.
type Task = (usize, Option<String>);

fn tasks(state: &State) -> BTreeSet<Task> {
    let nodes = state.run.nodes();
    let timers = (0..2).filter(|node| !nodes[*node].timers.is_empty()).map(|node| (node, None));
    in_flight(&state.run).map(|it| (it.to, Some(it.label.clone()))).chain(timers).collect()
}

/// A timer that is set anew need not fire.
fn serves(step: &NextStep, next: &State, (node, message): &Task) -> bool {
    let is_set = || next.run.states().get::<Machine>(*node).is_some_and(|it| it.has_set_timer);
    step.node == *node
        && match message {
            Some(kind) => step.kind == StepKind::Receive && step.line.ends_with(kind),
            None => step.kind == StepKind::Timer || is_set(),
        }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Progress,
    /// Messages circle while a timer waits for them. The outcome depends on what that timer does.
    Busy,
    Loop,
    Deadlock,
}

fn verdict(states: &[State]) -> Verdict {
    let is_stuck =
        |at: &usize| states[*at].owes && !view(&states[*at].run.states()).contains(&None);
    let stuck: BTreeSet<usize> = (0..states.len()).filter(is_stuck).collect();
    let calm = |at: usize| {
        let is_calm = |step: &NextStep| matches!(step.kind, StepKind::Receive | StepKind::Timer);
        let stuck = &stuck;
        states[at].edges.iter().filter(move |(step, to)| is_calm(step) && stuck.contains(to))
    };
    let later = |from: usize| {
        let (mut all, mut open) = (BTreeSet::new(), vec![from]);
        while let Some(at) = open.pop() {
            open.extend(calm(at).map(|it| it.1).filter(|to| all.insert(*to)));
        }
        all
    };
    let later: Vec<BTreeSet<usize>> = (0..states.len()).map(later).collect();
    let tasks: Vec<BTreeSet<Task>> = states.iter().map(tasks).collect();
    let of = |at: usize| {
        let around: Vec<usize> =
            later[at].iter().copied().filter(|it| later[*it].contains(&at)).collect();
        let is_fair_to = |task: &Task| {
            let mut edges =
                around.iter().flat_map(|it| calm(*it)).filter(|it| around.contains(&it.1));
            around.iter().any(|it| !tasks[*it].contains(task))
                || edges.any(|(step, to)| serves(step, &states[*to], task))
        };
        let neglected: Vec<&Task> = tasks[at].iter().filter(|it| !is_fair_to(it)).collect();
        match (tasks[at].is_empty(), around.is_empty()) {
            (true, _) => Verdict::Deadlock,
            (_, false) if neglected.is_empty() => Verdict::Loop,
            (_, false) if neglected.iter().all(|it| it.1.is_none()) => Verdict::Busy,
            _ => Verdict::Progress,
        }
    };
    stuck.iter().copied().map(of).max().unwrap_or(Verdict::Progress)
}

fn compare(tables: Range<u64>, limit: usize) {
    let mut verdicts = vec![];
    for table in tables {
        let random = &mut Rng::new(table, 0, "case");
        let excluded = [&assumptions(random)[..], &DELAYS, &[FaultKind::Duplication]].concat();
        let (crashes, is_eventual) = (random.below(2), random.below(2) == 0);
        let (from, to) = (Some(random.below(STATES)), Some(random.below(STATES)));
        let premise = move |view: View| !is_eventual && view[0] == from;
        let outcome = move |view: View| view.contains(&to);
        let system = match (system(table, true, &excluded), is_eventual) {
            (system, true) => system.eventually("outcome", move |it| outcome(view(it))),
            (system, false) => {
                system.leads_to("outcome", move |it| premise(view(it)), move |it| outcome(view(it)))
            }
        };
        let owes = &|owed: bool, view: View| (owed || premise(view)) && !outcome(view);
        let naive = Naive {
            excluded: &excluded,
            crashes,
            timeouts: None,
            owes,
            owes_at_start: is_eventual,
            limit,
        };
        let (states, true) = naive.states(&system) else { continue };
        let (expected, checked) =
            (verdict(&states), system.search().crashes(crashes).limit(50_000).run());
        if let Some(run) = checked.counterexample() {
            assert_eq!(system.replay(&run.schedule()).to_string(), run.to_string());
            assert!(expected != Verdict::Progress && run.is_endless(), "table {table}: {run}");
        } else {
            assert!(expected <= Verdict::Busy, "table {table}, {expected:?}: {checked}");
        }
        verdicts.push(expected);
    }
    for verdict in [Verdict::Progress, Verdict::Loop, Verdict::Deadlock] {
        assert!(verdicts.iter().filter(|it| **it == verdict).count() >= 5, "{verdict:?} is rare");
    }
}

#[test]
fn a_lack_of_progress_is_found_exactly_if_a_naive_search_finds_one() {
    compare(0..300, 80);
}

#[tier::full(library)]
fn a_lack_of_progress_is_found_exactly_if_a_naive_search_finds_one_in_many_systems() {
    compare(300..2_000, 400);
}
