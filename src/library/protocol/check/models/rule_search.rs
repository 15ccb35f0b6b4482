//! The search through the states of some rules. They are numbers, so that it is compiled once and not for each type of state.

use super::cycles::{Debt, Edge, Edges, Graph, fair_loops};
use super::tree::{STATES, Tree};
use crate::guarantees::{LivenessProperties, Premise, never_applied};
use pillars_core::numbering::{Numbering, hash_of};
use std::collections::BTreeMap;

/// A possible step, and the state after it.
#[derive(Clone, Copy)]
#[doc(hidden)]
pub struct Transition<State> {
    /// A hash of who takes the step and of what they do.
    pub words: u64,
    /// Whether it need never happen.
    pub is_fault: bool,
    pub state: State,
}

/// States that are numbered as they are found. The start has the number 0.
pub trait StateSpace {
    /// Appends the possible steps.
    fn steps(&mut self, state: u32, steps: &mut Vec<Transition<u32>>);

    /// Whether the condition with this index holds in a state, which a step has led to from the state `before`.
    fn holds(&self, condition: usize, before: u32, state: u32) -> bool;
}

/// Where the condition of a check must hold.
#[derive(Clone, Copy, PartialEq)]
#[doc(hidden)]
pub enum When {
    Always,
    Sometimes,
    AtEnd,
    InEachStep,
}

/// What some rules guarantee. Conditions are given by their indices.
#[derive(Default)]
#[doc(hidden)]
pub struct Demands {
    /// The guarantees that single states and steps decide.
    pub checks: Vec<(String, When, usize)>,
    pub progress: LivenessProperties<String, usize>,
}

#[derive(Default)]
#[doc(hidden)]
pub struct Searched {
    pub states: usize,
    pub is_finished: bool,
    pub broken: Option<String>,
    /// A run that violates that guarantee: for each step, the state in which it begins and its index among the steps there.
    pub run: Vec<(u32, usize)>,
    /// The number of its last steps that repeat for ever, and whether it ends in a deadlock instead.
    pub repeats: usize,
    pub is_deadlock: bool,
    /// A guarantee that has never applied, and a clause that says so.
    pub idle: Option<(String, String)>,
}

/// A broken promise, and the state that breaks it.
type Breach<'a> = (&'a str, u32);

struct Search<'a> {
    space: &'a mut dyn StateSpace,
    demands: &'a Demands,
    /// The states of the rules, each with the set of the promises of progress that are owed in it.
    states: Vec<(u32, u32)>,
    numbering: Numbering,
    tree: Tree,
    /// The checks that have applied, and the promises of progress that have come due.
    has_applied: Vec<bool>,
    due: u32,
    is_deadlock: bool,
    /// The steps that can be part of a loop without progress, and the number of the words of each.
    edges: Edges,
    words: BTreeMap<u64, u32>,
}

/// Searches all states, breadth first, for a run that violates a guarantee.
pub fn explore(space: &mut dyn StateSpace, demands: &Demands) -> Searched {
    let applies = |it: &(String, When, usize)| matches!(it.1, When::Always | When::InEachStep);
    let mut search = Search {
        space,
        demands,
        states: vec![],
        numbering: Numbering::default(),
        tree: Tree::default(),
        has_applied: demands.checks.iter().map(applies).collect(),
        due: demands.progress.at_start(),
        is_deadlock: false,
        edges: Edges::default(),
        words: BTreeMap::new(),
    };
    let found = search.visit_all().err().map(|breach| (breach, vec![]));
    let (states, is_finished) = (search.states.len().min(STATES), search.states.len() <= STATES);
    let Some(((property, state), cycle)) = found.or_else(|| search.stall()) else {
        let idle = search.idle().filter(|_| is_finished);
        return Searched { states, is_finished, idle, ..Searched::default() };
    };
    search.tree.last.0 = state;
    let (repeats, is_deadlock, run) = (cycle.len(), search.is_deadlock, search.run(&cycle));
    let broken = Some(property.to_owned());
    Searched { states, is_finished, broken, run, repeats, is_deadlock, idle: None }
}

impl<'a> Search<'a> {
    fn visit_all(&mut self) -> Result<(), Breach<'a>> {
        let (demands, for_good) = (self.demands, self.demands.progress.for_good());
        self.tree.begins();
        self.number(0, self.due);
        self.check(0)?;
        let (mut at, mut transitions, mut edges) = (0, vec![], vec![]);
        while at < self.states.len() && self.states.len() <= STATES {
            pillars_core::interrupt::tick();
            self.tree.visits(at);
            let ((state, owed), mut is_final) = (self.states[at], true);
            self.space.steps(state, &mut transitions);
            for (index, it) in (0..).zip(transitions.drain(..)).filter(|it| it.1.state != state) {
                for (name, when, condition) in &demands.checks {
                    if *when == When::InEachStep && !self.space.holds(*condition, state, it.state) {
                        self.tree.last.1 = Some(index);
                        return Err((name, at as u32));
                    }
                }
                let (to, is_new) = self.number(it.state, owed);
                self.tree.steps(index, is_new);
                if is_new {
                    self.check(to)?;
                }
                is_final &= it.is_fault;
                if owed | for_good != 0 && !it.is_fault {
                    let count = self.words.len() as u32;
                    let step = *self.words.entry(it.words).or_insert(count);
                    edges.push(Edge { to, step, is_random: false });
                }
            }
            if !demands.progress.is_empty() {
                self.edges.push(edges.drain(..));
            }
            if is_final {
                self.end_in(at as u32)?;
            }
            at += 1;
        }
        Ok(())
    }

    /// The number of a state before which these promises were owed, and whether it is new.
    fn number(&mut self, state: u32, owed: u32) -> (u32, bool) {
        let marks = self.demands.progress.marks(owed, |it| self.space.holds(*it, state, state));
        self.due |= marks.raised;
        let (key, states) = ((state, marks.owed(owed)), &self.states);
        let (number, is_new) =
            self.numbering.number(hash_of(&key), |it| states[it as usize] == key);
        self.states.extend(is_new.then_some(key));
        (number, is_new)
    }

    /// Checks a new state.
    fn check(&mut self, number: u32) -> Result<(), Breach<'a>> {
        let (state, _) = self.states[number as usize];
        for (at, (name, when, condition)) in self.demands.checks.iter().enumerate() {
            let holds = || self.space.holds(*condition, state, state);
            match when {
                When::Always if !holds() => return Err((name, number)),
                When::Sometimes => self.has_applied[at] = self.has_applied[at] || holds(),
                _ => {}
            }
        }
        Ok(())
    }

    /// Checks a state in which only faults are possible.
    fn end_in(&mut self, number: u32) -> Result<(), Breach<'a>> {
        let (state, owed) = self.states[number as usize];
        for (at, (name, when, condition)) in self.demands.checks.iter().enumerate() {
            self.has_applied[at] |= *when == When::AtEnd;
            if *when == When::AtEnd && !self.space.holds(*condition, state, state) {
                return Err((name, number));
            }
        }
        let unkept = self.demands.progress.all.get(owed.trailing_zeros() as usize);
        self.is_deadlock = unkept.is_some();
        unkept.map_or(Ok(()), |it| Err((&it.name, number)))
    }

    /// A promise that a fair loop breaks, the loop's first state, and its edges.
    fn stall(&self) -> Option<(Breach<'a>, Vec<Edge>)> {
        self.demands.progress.all.iter().enumerate().find_map(|(at, property)| {
            let debt = Debt {
                is_owed: Box::new(|state| self.states[state as usize].1 >> at & 1 == 1),
                is_for_good: matches!(property.premise, Premise::Always),
            };
            let found = fair_loops(self, &debt, false).next()?;
            Some(((property.name.as_str(), found.first), found.edges))
        })
    }

    /// The steps up to where the search has ended, and then those of a loop.
    fn run(&mut self, cycle: &[Edge]) -> Vec<(u32, usize)> {
        let of_rules = |state: u32| self.states[state as usize].0;
        let stem = self.tree.path().into_iter();
        let mut run: Vec<_> = stem.map(|(from, step)| (of_rules(from), step as usize)).collect();
        let mut from = of_rules(self.tree.last.0);
        for edge in cycle {
            let (to, mut steps) = (of_rules(edge.to), vec![]);
            self.space.steps(from, &mut steps);
            let is_it = |it: &Transition<u32>| {
                it.state == to && self.words.get(&it.words) == Some(&edge.step)
            };
            run.push((from, steps.iter().position(is_it).unwrap_or_default()));
            from = to;
        }
        run
    }

    fn idle(&self) -> Option<(String, String)> {
        let checks = self.demands.checks.iter().zip(&self.has_applied).filter(|(_, has)| !**has);
        let checks = checks
            .map(|((name, when, _), _)| (name, (*when == When::AtEnd).then_some(&Premise::Rest)));
        let progress = self.demands.progress.all.iter().enumerate();
        let progress = progress.filter(|(at, _)| self.due >> at & 1 == 0);
        let (name, premise) =
            checks.chain(progress.map(|(_, it)| (&it.name, Some(&it.premise)))).next()?;
        Some((name.clone(), never_applied(name, premise)))
    }
}

/// Each step that is possible is a task.
impl Graph for Search<'_> {
    fn states(&self) -> usize {
        self.states.len()
    }

    fn edges(&self, state: u32) -> &[Edge] {
        self.edges.of(state)
    }

    /// A state that has not been visited has no edges, and so is in no loop.
    fn tasks(&self, state: u32) -> Vec<u32> {
        self.edges(state).iter().map(|edge| edge.step).collect()
    }

    fn serves(&self, edge: Edge, task: u32) -> bool {
        edge.step == task
    }
}
