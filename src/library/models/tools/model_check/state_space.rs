//! The search through the states of some rules. They are numbers, so that it is compiled once and not for each type of state.

use super::cycles::{Edge, Edges, Graph, fair_loop};
use pillars_core::numbering::{Numbering, hash_of};
use std::collections::BTreeMap;

/// The number of states after which the search gives up.
const STATES: usize = 5_000_000;

/// The most promises with `eventually` or `leads_to`. A set of them is one number.
pub const PROGRESS: usize = 32;

/// Who takes a step, and what they do.
pub type Step = (&'static str, &'static str);

/// A possible step, and the state after it.
#[derive(Clone, Copy)]
pub struct Transition<State> {
    pub step: Step,
    /// Whether it need never happen.
    pub is_fault: bool,
    pub state: State,
}

/// States that are numbered as they are found. The start has the number 0.
pub trait StateSpace {
    /// Appends the possible steps.
    fn steps(&mut self, state: u32, steps: &mut Vec<Transition<u32>>);

    /// Whether the condition with this index holds in a state.
    fn holds(&self, condition: usize, state: u32) -> bool;
}

/// In which states the condition of a promise must hold.
#[derive(Clone, Copy, PartialEq)]
pub enum When {
    Always,
    Sometimes,
    AtEnd,
    /// At some time from the start on, or from each state on in which the condition with this index holds.
    After(Option<usize>),
}

pub struct Promise {
    pub name: String,
    pub when: When,
    /// The index of its condition.
    pub condition: usize,
}

#[derive(Default)]
pub struct Searched {
    pub states: usize,
    pub is_finished: bool,
    /// The index of the promise that is broken, a run that breaks it, and the number of its last steps that repeat for ever.
    pub broken: Option<usize>,
    pub run: Vec<Step>,
    pub repeats: usize,
    /// The index of a promise that has never applied.
    pub idle: Option<usize>,
}

/// A state of the rules, with the set of the promises of progress that are owed in it.
type State = (u32, u32);

struct Search<'a> {
    space: &'a mut dyn StateSpace,
    promises: &'a [Promise],
    /// The indices of the promises of progress.
    progress: Vec<usize>,
    states: Vec<State>,
    numbering: Numbering,
    /// For each state but the first, the state and the step from which it was first reached.
    parents: Vec<(u32, Step)>,
    has_applied: Vec<bool>,
    /// The steps other than faults from the states in which something is owed, and the number of each such step.
    edges: Edges,
    steps: BTreeMap<Step, u32>,
}

/// Searches all states, breadth first, for a run that breaks a promise.
pub fn explore(space: &mut dyn StateSpace, promises: &[Promise]) -> Searched {
    let is_progress = |at: &usize| matches!(promises[*at].when, When::After(_));
    let mut search = Search {
        space,
        promises,
        progress: (0..promises.len()).filter(is_progress).collect(),
        states: vec![],
        numbering: Numbering::default(),
        parents: vec![],
        has_applied: promises
            .iter()
            .map(|it| matches!(it.when, When::Always | When::After(None)))
            .collect(),
        edges: Edges::default(),
        steps: BTreeMap::new(),
    };
    let found = search.visit_all().err().map(|(promise, state)| (promise, state, vec![]));
    let (states, is_finished) = (search.states.len().min(STATES), search.states.len() <= STATES);
    let Some((promise, state, cycle)) = found.or_else(|| search.stall()) else {
        let idle = search.has_applied.iter().position(|has| !has).filter(|_| is_finished);
        return Searched { states, is_finished, idle, ..Searched::default() };
    };
    let (repeats, run) = (cycle.len(), [search.path_to(state), cycle].concat());
    Searched { states, is_finished, broken: Some(promise), run, repeats, idle: None }
}

impl Search<'_> {
    /// The error is the index of a broken promise, and the state that breaks it.
    fn visit_all(&mut self) -> Result<(), (usize, u32)> {
        let at_start = self.progress.iter().map(|at| self.promises[*at].when == When::After(None));
        self.reach(0, at_start.rev().fold(0, |set, is_in| set << 1 | u32::from(is_in)), None)?;
        let (mut at, mut transitions, mut edges) = (0, vec![], vec![]);
        while at < self.states.len() && self.states.len() <= STATES {
            pillars_core::interrupt::tick();
            let ((state, owed), mut is_final) = (self.states[at], true);
            self.space.steps(state, &mut transitions);
            for Transition { step, is_fault, state: next } in
                transitions.drain(..).filter(|it| it.state != state)
            {
                let to = self.reach(next, owed, Some((at as u32, step)))?;
                is_final &= is_fault;
                if owed != 0 && !is_fault {
                    let count = self.steps.len() as u32;
                    edges.push(Edge {
                        to,
                        step: *self.steps.entry(step).or_insert(count),
                        is_random: false,
                    });
                }
            }
            if !self.progress.is_empty() {
                self.edges.push(edges.drain(..));
            }
            if is_final {
                self.end_in(at as u32)?;
            }
            at += 1;
        }
        Ok(())
    }

    /// The number of a state, in which these promises were owed before. A new state is checked.
    fn reach(
        &mut self,
        state: u32,
        mut owed: u32,
        from: Option<(u32, Step)>,
    ) -> Result<u32, (usize, u32)> {
        for (bit, at) in self.progress.iter().enumerate() {
            let Promise { when, condition, .. } = self.promises[*at];
            if matches!(when, When::After(Some(premise)) if self.space.holds(premise, state)) {
                (owed, self.has_applied[*at]) = (owed | 1 << bit, true);
            }
            if owed >> bit & 1 == 1 && self.space.holds(condition, state) {
                owed &= !(1 << bit);
            }
        }
        let (key, states) = ((state, owed), &self.states);
        let (number, is_new) =
            self.numbering.number(hash_of(&key), |it| states[it as usize] == key);
        if !is_new {
            return Ok(number);
        }
        self.states.push(key);
        self.parents.extend(from);
        for (at, promise) in self.promises.iter().enumerate() {
            let holds = || self.space.holds(promise.condition, state);
            match promise.when {
                When::Always if !holds() => return Err((at, number)),
                When::Sometimes => self.has_applied[at] = self.has_applied[at] || holds(),
                _ => {}
            }
        }
        Ok(number)
    }

    /// Checks a state in which only faults are possible.
    fn end_in(&mut self, number: u32) -> Result<(), (usize, u32)> {
        let (state, owed) = self.states[number as usize];
        for (at, promise) in self.promises.iter().enumerate().filter(|it| it.1.when == When::AtEnd)
        {
            self.has_applied[at] = true;
            if !self.space.holds(promise.condition, state) {
                return Err((at, number));
            }
        }
        self.progress.get(owed.trailing_zeros() as usize).map_or(Ok(()), |at| Err((*at, number)))
    }

    /// A promise that is owed throughout a fair loop, the loop's first state, and its steps.
    fn stall(&self) -> Option<(usize, u32, Vec<Step>)> {
        let names: BTreeMap<u32, Step> = self.steps.iter().map(|(step, it)| (*it, *step)).collect();
        self.progress.iter().enumerate().find_map(|(bit, promise)| {
            let (first, cycle) = fair_loop(self, &|it| self.states[it as usize].1 >> bit & 1 == 1)?;
            Some((*promise, first, cycle.iter().map(|edge| names[&edge.step]).collect()))
        })
    }

    fn path_to(&self, mut state: u32) -> Vec<Step> {
        let mut path = vec![];
        while let Some(before) = state.checked_sub(1) {
            let (parent, step) = self.parents[before as usize];
            path.push(step);
            state = parent;
        }
        path.reverse();
        path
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
