//! The search for fair loops against one that tries every set of states.

use pillars_models::tools::model_check::liveness::{LivenessProperty, Premise};
use pillars_models::tools::model_check::rule_search::*;
use pillars_models::tools::sim::Rng;
use std::collections::BTreeSet;

type Step = u64;

const STEPS: [Step; 3] = [0, 1, 2];
const FAULT: Step = 3;
const PREMISE: usize = 0;
const OUTCOME: usize = 1;

/// Each step leads from a state to at most one other, so that a run of steps has one path.
struct Graph {
    edges: Vec<Vec<(Step, u32)>>,
    conditions: Vec<[bool; 2]>,
}

impl StateSpace for Graph {
    fn steps(&mut self, state: u32, steps: &mut Vec<Transition<u32>>) {
        let edges = self.edges[state as usize].iter();
        steps.extend(edges.map(|&(step, state)| Transition {
            words: step,
            is_fault: step == FAULT,
            state,
        }));
    }

    fn holds(&self, condition: usize, _before: u32, state: u32) -> bool {
        self.has(condition, state)
    }
}

/// The subsets of some states.
fn subsets(all: &BTreeSet<u32>) -> impl Iterator<Item = BTreeSet<u32>> {
    (1..1_u32 << all.len()).map(|set| {
        all.iter().enumerate().filter(|(at, _)| set >> at & 1 == 1).map(|(_, it)| *it).collect()
    })
}

impl Graph {
    fn has(&self, condition: usize, state: u32) -> bool {
        self.conditions[state as usize][condition]
    }

    fn searched(&mut self, premise: Premise<usize>) -> Searched {
        let mut demands = Demands::default();
        demands.progress.all.push(LivenessProperty {
            name: String::new(),
            premise,
            outcome: OUTCOME,
        });
        explore(self, &demands)
    }

    fn draw(random: &mut Rng) -> Self {
        let (states, mut edges) = (2 + random.below(6), vec![]);
        for from in 0..states {
            let mut edge = |step: Step| {
                let to = (from + 1 + random.below(states - 1)) % states;
                (random.below(10) < if step == FAULT { 2 } else { 7 }).then_some((step, to as u32))
            };
            edges.push(STEPS.into_iter().chain([FAULT]).filter_map(&mut edge).collect());
        }
        let conditions = (0..states).map(|_| [2, 3].map(|odds| random.below(odds) == 0)).collect();
        Self { edges, conditions }
    }

    fn after(&self, state: u32, step: Step) -> Option<u32> {
        self.edges[state as usize].iter().find(|it| it.0 == step).map(|it| it.1)
    }

    /// The states that can be reached from some, along the edges that pass a test.
    fn closure(&self, mut all: BTreeSet<u32>, passes: impl Fn(Step, u32) -> bool) -> BTreeSet<u32> {
        for _ in 0..self.edges.len() {
            let edges = all.iter().flat_map(|it| &self.edges[*it as usize]);
            let next: Vec<u32> = edges.filter(|it| passes(it.0, it.1)).map(|it| it.1).collect();
            all.extend(next);
        }
        all
    }

    /// Whether a fair run can stay in these states and visit them all for ever. A single state must be a deadlock.
    fn can_stay_in(&self, states: &BTreeSet<u32>) -> bool {
        let is_inside = |step: Step, to: u32| step != FAULT && states.contains(&to);
        let is_fair_to = |step: Step| {
            states.iter().any(|it| self.after(*it, step).is_none_or(|to| is_inside(step, to)))
        };
        states.iter().all(|it| self.closure([*it].into(), is_inside) == *states)
            && STEPS.into_iter().all(is_fair_to)
    }

    fn can_stall(&self, premise: Option<usize>) -> bool {
        let mut due = self.closure([0].into(), |_, _| premise.is_some());
        due.retain(|it| premise.is_none_or(|at| self.has(at, *it)) && !self.has(OUTCOME, *it));
        let owing = self.closure(due, |_, to| !self.has(OUTCOME, to));
        subsets(&owing).any(|states| self.can_stay_in(&states))
    }

    /// Asserts that a run is possible and fair, and ends with the outcome owed for ever.
    fn assert_stalls(&self, found: &Searched, premise: Option<usize>) {
        let mut path = vec![0];
        let run: Vec<Step> =
            found.run.iter().map(|(from, at)| self.edges[*from as usize][*at].0).collect();
        for step in &run {
            path.push(self.after(path[path.len() - 1], *step).expect("the step is possible"));
        }
        let stem = found.run.len() - found.repeats;
        let (steps, states) = (&run[stem..], &path[stem..]);
        assert!(states.first() == states.last() && !steps.contains(&FAULT));
        for step in STEPS {
            assert!(
                steps.contains(&step) || states.iter().any(|it| self.after(*it, step).is_none())
            );
        }
        let since = path.iter().rposition(|it| self.has(OUTCOME, *it)).map_or(0, |at| at + 1);
        let is_due = |at: usize| path[since..].iter().any(|it| self.has(at, *it));
        assert!(since <= stem && premise.map_or(since == 0, is_due));
    }
}

#[test]
fn a_deadlock_or_a_fair_loop_is_found_exactly_if_there_is_one() {
    let [mut passes, mut deadlocks, mut loops] = [0; 3];
    for number in 0..5_000 {
        let mut graph = Graph::draw(&mut Rng::new(1, number, "graph"));
        for premise in [None, Some(PREMISE)] {
            let found = graph.searched(premise.map_or(Premise::Start, Premise::Holds));
            assert_eq!(found.broken.is_some(), graph.can_stall(premise), "graph {number}");
            found.broken.as_ref().inspect(|_| graph.assert_stalls(&found, premise));
            match (found.broken, found.repeats) {
                (None, _) => passes += 1,
                (_, 0) => deadlocks += 1,
                _ => loops += 1,
            }
        }
    }
    assert!(passes.min(deadlocks).min(loops) > 100, "{passes}, {deadlocks}, {loops}");
}

#[test]
fn an_outcome_holds_for_good_exactly_if_no_fair_run_keeps_missing_it() {
    let mut passes = 0;
    for number in 0..3_000 {
        let mut graph = Graph::draw(&mut Rng::new(2, number, "graph"));
        graph.conditions.iter_mut().for_each(|it| it[OUTCOME] = !it[OUTCOME]);
        let misses = |states: &BTreeSet<u32>| states.iter().any(|it| !graph.has(OUTCOME, *it));
        let all = graph.closure([0].into(), |_, _| true);
        let can_miss = subsets(&all).any(|states| misses(&states) && graph.can_stay_in(&states));
        assert_eq!(graph.searched(Premise::Always).broken.is_some(), can_miss, "graph {number}");
        passes += usize::from(!can_miss);
    }
    assert!((300..2_700).contains(&passes), "{passes}");
}
