//! The search for fair loops against one that tries every set of states.

use pillars_models::tools::model_check::state_space::*;
use pillars_models::tools::sim::Rng;
use std::collections::BTreeSet;

const STEPS: [Step; 3] = [("a", "acts"), ("b", "acts"), ("c", "acts")];
const FAULT: Step = ("a", "fails");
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
            step,
            is_fault: step == FAULT,
            state,
        }));
    }

    fn holds(&self, condition: usize, state: u32) -> bool {
        self.conditions[state as usize][condition]
    }
}

impl Graph {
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
        due.retain(|it| premise.is_none_or(|at| self.holds(at, *it)) && !self.holds(OUTCOME, *it));
        let owing = self.closure(due, |_, to| !self.holds(OUTCOME, to));
        (1..1_u32 << owing.len()).any(|set| {
            let members = owing.iter().enumerate().filter(|(at, _)| set >> at & 1 == 1);
            self.can_stay_in(&members.map(|(_, it)| *it).collect())
        })
    }

    /// Asserts that a run is possible and fair, and ends with the outcome owed for ever.
    fn assert_stalls(&self, found: &Searched, premise: Option<usize>) {
        let mut path = vec![0];
        for step in &found.run {
            path.push(self.after(path[path.len() - 1], *step).expect("the step is possible"));
        }
        let stem = found.run.len() - found.repeats;
        let (steps, states) = (&found.run[stem..], &path[stem..]);
        assert!(states.first() == states.last() && !steps.contains(&FAULT));
        for step in STEPS {
            assert!(
                steps.contains(&step) || states.iter().any(|it| self.after(*it, step).is_none())
            );
        }
        let since = path.iter().rposition(|it| self.holds(OUTCOME, *it)).map_or(0, |at| at + 1);
        let is_due = |at: usize| path[since..].iter().any(|it| self.holds(at, *it));
        assert!(since <= stem && premise.map_or(since == 0, is_due));
    }
}

#[test]
fn a_deadlock_or_a_fair_loop_is_found_exactly_if_there_is_one() {
    let [mut passes, mut deadlocks, mut loops] = [0; 3];
    for number in 0..5_000 {
        let mut graph = Graph::draw(&mut Rng::new(1, number, "graph"));
        for premise in [None, Some(PREMISE)] {
            let when = When::After(premise);
            let found =
                explore(&mut graph, &[Promise { name: String::new(), when, condition: OUTCOME }]);
            assert_eq!(found.broken.is_some(), graph.can_stall(premise), "graph {number}");
            found.broken.inspect(|_| graph.assert_stalls(&found, premise));
            match (found.broken, found.repeats) {
                (None, _) => passes += 1,
                (_, 0) => deadlocks += 1,
                _ => loops += 1,
            }
        }
    }
    assert!(passes.min(deadlocks).min(loops) > 100, "{passes}, {deadlocks}, {loops}");
}
