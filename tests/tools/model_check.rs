//! Exhaustive search: numbers of states that others have published, the same from a second search,
//! and shortest paths.

use super::two_phase::{TransactionCommit, TwoPhaseSpec};
use crate::said::each_says;
use pillars_models::tools::model_check::*;
use pillars_models::truth::commit::PaxosCommitSpec;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Debug;

/// The length of the counterexample to this condition.
fn broken<S, A>(found: &Explored<S, A>, name: &str) -> usize {
    assert_eq!(found.verdict, Verdict::Broken(name.to_owned()), "{found}");
    found.counterexample().map_or(0, |path| path.len())
}

/// States, steps, depth.
fn counts<S, A>(found: &Explored<S, A>) -> [usize; 3] {
    [found.states, found.transitions, found.depth]
}

/// The numbers of the TLA+ examples' manifest (specifications/transaction_commit; there the first
/// state counts as generated and as a level), of TwoPhase.tla's last comment (six resource
/// managers) and of stateright's 2pc example (five).
#[tier::full(library)]
fn specifications_have_their_published_numbers_of_states() {
    let found = ModelChecker::of(&TransactionCommit::new(3)).run();
    assert!(found.holds());
    assert_eq!(counts(&found), [34, 94 - 1, 7 - 1]);
    let found = ModelChecker::of(&TwoPhaseSpec::new(3)).run();
    assert!(found.holds());
    assert_eq!(counts(&found), [288, 1146 - 1, 11 - 1]);
    for (rms, states) in [(5, 8_832), (6, 50_816)] {
        let found = ModelChecker::of(&TwoPhaseSpec::new(rms)).run();
        assert!(found.holds());
        assert_eq!(found.states, states);
    }
    let found = ModelChecker::of(&PaxosCommitSpec::new(2, 3, 2)).run();
    assert!(found.holds());
    assert_eq!((found.states, found.depth), (1_321_761, 28 - 1));
}

/// A graph of chance: node k leads to some others.
struct Graph {
    after: Vec<Vec<usize>>,
    marked: BTreeSet<usize>,
}

impl Graph {
    fn of_chance(seed: u64) -> Self {
        let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
        let mut below = |count: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (state >> 33) as usize % count
        };
        let nodes = 2 + below(40);
        let after = (0..nodes).map(|_| (0..below(4)).map(|_| below(nodes)).collect()).collect();
        let marked = (0..1 + below(4)).map(|_| below(nodes)).collect();
        Self { after, marked }
    }

    /// Distances from node 0, by a search of its own.
    fn distances(&self) -> BTreeMap<usize, usize> {
        let mut distances = BTreeMap::from([(0, 0)]);
        let mut queue = VecDeque::from([0]);
        while let Some(node) = queue.pop_front() {
            let distance = distances[&node] + 1;
            for &to in &self.after[node] {
                if let std::collections::btree_map::Entry::Vacant(entry) = distances.entry(to) {
                    entry.insert(distance);
                    queue.push_back(to);
                }
            }
        }
        distances
    }
}

impl Model for Graph {
    type State = usize;
    type Action = usize;

    fn initial(&self) -> Vec<usize> {
        vec![0]
    }

    fn steps(&self, state: &usize, steps: &mut Vec<(usize, usize)>) {
        steps.extend(self.after[*state].iter().map(|to| (*to, *to)));
    }
}

/// On a thousand graphs each kind of condition says what a plain search says.
#[test]
fn every_verdict_is_that_of_a_plain_search() {
    let mut told = [0; 4];
    for seed in 0..1000 {
        let graph = Graph::of_chance(seed);
        let distances = graph.distances();
        let marked = |node: &usize| graph.marked.contains(node);
        let search = |demand: Demand| {
            let search = ModelChecker::of(&graph).to_the_end();
            match demand {
                Demand::Always => search.always("it", |node| !marked(node)),
                Demand::Sometimes => search.sometimes("it", marked),
                Demand::AtEnd => search.at_end("it", marked),
                Demand::Possible => search.possible("it", marked),
            }
            .run()
        };
        let nearest = |is: &dyn Fn(usize) -> bool| {
            distances.iter().filter(|(node, _)| is(**node)).map(|(_, distance)| *distance).min()
        };
        let is_end = |node: usize| graph.after[node].iter().all(|to| *to == node);
        let is_hopeless = |node: usize| {
            let from = Graph { after: graph.after.clone(), marked: BTreeSet::new() };
            let mut seen = BTreeSet::from([node]);
            let mut open = vec![node];
            while let Some(at) = open.pop() {
                open.extend(from.after[at].iter().filter(|to| seen.insert(**to)));
            }
            !seen.iter().any(marked)
        };
        let expected = [
            (Demand::Always, nearest(&|node| marked(&node))),
            (Demand::Sometimes, nearest(&|node| marked(&node))),
            (Demand::AtEnd, nearest(&|node| is_end(node) && !marked(&node))),
            (Demand::Possible, nearest(&is_hopeless)),
        ];
        for (at, (demand, distance)) in expected.into_iter().enumerate() {
            let found = search(demand);
            let path = match &found.findings[0].found {
                Found::Counterexample(path) | Found::Example(path) => Some(path),
                Found::Nothing => None,
            };
            assert_eq!(path.map(|path| path.len()), distance, "graph {seed}, {demand:?}");
            told[at] += usize::from(distance.is_some());
            let mut node = 0;
            for (to, state) in path.iter().flat_map(|path| &path.steps) {
                assert!(to == state && graph.after[node].contains(to));
                node = *to;
            }
            assert_eq!(found.states, distances.len());
            assert_eq!(found.depth, distances.values().copied().max().unwrap());
            let edges: usize = distances.keys().map(|node| graph.after[*node].len()).sum();
            assert_eq!(found.transitions, edges);
            assert_eq!(found.terminal, distances.keys().filter(|node| is_end(**node)).count());
        }
    }
    // Each kind was met, and missed, often.
    assert!(told.iter().all(|times| (50..951).contains(times)), "{told:?}");
}

#[test]
fn a_limit_is_told() {
    let spec = TwoPhaseSpec::new(4);
    let found = ModelChecker::of(&spec).limit(100).run();
    assert_eq!((found.states, &found.verdict), (100, &Verdict::Limit));
    assert!(!found.holds() && found.to_string().contains("not all were seen"));
    assert!(ModelChecker::of(&spec).limit(1_568).run().holds());
    assert_eq!(ModelChecker::of(&spec).limit(1_567).run().verdict, Verdict::Limit);
    // What was broken before it is told.
    let broken = TwoPhaseSpec::new(4).aborts_in_doubt();
    let whole = ModelChecker::of(&broken).to_the_end().run();
    let found = ModelChecker::of(&broken).to_the_end().limit(whole.states - 1).run();
    assert_eq!(found.verdict, Verdict::Broken("consistent".to_owned()));
    let unreached = ModelChecker::of(&spec).sometimes("magic", |_| false).run();
    assert_eq!(unreached.verdict, Verdict::Unreached("magic".to_owned()));
}

/// The numbers of states of other models, from a search of its own that keeps whole states in an
/// ordered set of their texts.
#[test]
fn numbers_of_states_are_those_of_a_plain_search() {
    fn plain<M: Model<State: Debug>>(model: &M) -> usize {
        let mut seen = BTreeSet::new();
        let mut open = model.initial();
        while let Some(state) = open.pop() {
            if seen.insert(format!("{state:?}")) {
                let mut steps = vec![];
                model.steps(&state, &mut steps);
                open.extend(steps.into_iter().map(|(_, next)| next));
            }
        }
        seen.len()
    }
    fn same<M: Model>(model: &M) {
        let found = ModelChecker::of(model).to_the_end().run();
        assert_eq!(found.states, plain(model), "{found}");
    }
    same(&TwoPhaseSpec::new(4).coordinator_may_crash());
    same(&TransactionCommit::new(5));
    same(&PaxosCommitSpec::new(1, 3, 2));
}

/// A model that says nothing of diagrams has one lane, with its actions.
#[test]
fn a_plain_model_is_drawn_too() {
    let graph = Graph { after: vec![vec![1], vec![2], vec![]], marked: BTreeSet::from([2]) };
    let found = ModelChecker::of(&graph).sometimes("there", |node| *node == 2).run();
    let path = found.example("there").unwrap();
    assert_eq!((path.start, path.actions(), *path.last()), (0, vec![&1, &2], 2));
    assert_eq!(path.to_string(), "1. 1\n2. 2");
    let labels: Vec<String> =
        path.space_time(&graph).events.iter().map(|event| event.label.clone()).collect();
    assert_eq!(labels, ["1", "2"]);
    assert_eq!(
        graph.happening(&0, &1, &1),
        Happening { label: "1".to_owned(), ..Happening::default() }
    );
}

struct Nowhere;

impl Model for Nowhere {
    type State = ();
    type Action = ();

    fn initial(&self) -> Vec<()> {
        vec![]
    }

    fn steps(&self, _: &(), _: &mut Vec<((), ())>) {}

    fn conditions(&self) -> Vec<Condition<'_, ()>> {
        vec![Condition::always("here", |()| true)]
    }
}

#[test]
fn what_makes_no_sense_is_told() {
    let graph = || Graph { after: vec![vec![]], marked: BTreeSet::new() };
    each_says([
        (
            Box::new(move || drop(ModelChecker::of(&graph()).limit(0))) as Box<dyn Fn()>,
            "a search may see from 1 to 4000000000 states, but the limit is 0",
        ),
        (Box::new(|| drop(ModelChecker::of(&Nowhere).run())), "the model has no initial state"),
        (
            Box::new(move || {
                let _ = ModelChecker::of(&graph()).sometimes("a", |_| true).run().example("b");
            }),
            "there is no condition \"b\"; the conditions are [\"a\"]",
        ),
        (Box::new(|| drop(PaxosCommitSpec::new(4, 5, 2))), "at most 12 pairs of the two"),
        (Box::new(|| drop(PaxosCommitSpec::new(2, 3, 9))), "at most 128 possible messages"),
    ]);
}

/// Two-phase commit is consistent whatever happens; without its coordinator it may never end.
#[test]
fn two_phase_commit_waits_for_its_coordinator() {
    let sound = TwoPhaseSpec::new(3);
    assert!(
        ModelChecker::of(&sound)
            .possible("over", super::two_phase::TwoPhaseState::is_over)
            .run()
            .holds()
    );
    let crashes = sound.coordinator_may_crash();
    let found =
        ModelChecker::of(&crashes).possible("over", super::two_phase::TwoPhaseState::is_over).run();
    // It goes down, and one has prepared.
    assert_eq!(broken(&found, "over"), 2);
    assert!(ModelChecker::of(&crashes).run().holds());
}

#[test]
fn broken_two_phase_commits_are_caught() {
    for (spec, steps) in
        [(TwoPhaseSpec::new(3).commits_one_short(), 7), (TwoPhaseSpec::new(3).aborts_in_doubt(), 9)]
    {
        let found = ModelChecker::of(&spec).run();
        assert_eq!(broken(&found, "consistent"), steps);
        let path = found.counterexample().unwrap();
        let drawn = path.space_time(&spec);
        assert_eq!(drawn.processes.len(), 4);
        assert!(drawn.events.last().unwrap().is_marked);
        // Whatever arrives was sent before.
        assert!(drawn.messages.iter().all(|it| it.arrived.is_none_or(|at| it.sent < at)));
        assert!(drawn.messages.iter().any(|it| it.arrived.is_some()));
    }
}
