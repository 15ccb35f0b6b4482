//! The search: breadth first, so that the first path found to a state is a shortest one.

use super::condition::{Condition, Demand};
use super::explored::{Explored, Finding, Found, Path, Verdict};
use super::model::Model;
use super::tree::{STATES, Tree};
use pillars_core::numbering::{Numbering, hash_of};

/// The greatest possible limit, because states are numbered with 32 bits.
const MOST: usize = 4_000_000_000;
/// The number of states between two checks whether the user has interrupted the cell.
const BATCH: usize = 1024;

/// An exhaustive search through all states of a model, which checks conditions and finds a shortest
/// counterexample for a violated one.
///
/// ```
/// # use pillars_protocol::tools::model_check::ModelChecker;
/// # use pillars_stores::raft::RaftSpec;
/// let spec = RaftSpec::new(3, 1, 1);
/// let found = ModelChecker::of(&spec).always("one entry", |state| state.committed() <= 1).run();
/// assert!(found.holds());
/// println!("{found}"); // the number of states and steps, and the verdict
/// ```
#[derive(Debug)]
pub struct ModelChecker<'a, M: Model> {
    model: &'a M,
    conditions: Vec<Condition<'a, M::State>>,
    limit: usize,
    to_the_end: bool,
}

impl<'a, M: Model> ModelChecker<'a, M> {
    /// Creates a search through a model, with the conditions that the model itself brings and a
    /// limit of 5,000,000 states.
    pub fn of(model: &'a M) -> Self {
        Self { model, conditions: model.conditions(), limit: STATES, to_the_end: false }
    }

    /// Adds an invariant: a condition that must hold in every state.
    pub fn always(self, name: &str, holds: impl Fn(&M::State) -> bool + 'a) -> Self {
        self.and(Condition::always(name, holds))
    }

    /// Adds a condition that must hold in at least one state, to check that something can happen at
    /// all.
    pub fn sometimes(self, name: &str, holds: impl Fn(&M::State) -> bool + 'a) -> Self {
        self.and(Condition::sometimes(name, holds))
    }

    /// Adds a condition that must hold in every final state, which is a state from which no step
    /// leads to another one.
    pub fn at_end(self, name: &str, holds: impl Fn(&M::State) -> bool + 'a) -> Self {
        self.and(Condition::at_end(name, holds))
    }

    /// Adds a condition that must remain possible: from every state, a state in which it holds can
    /// be reached.
    ///
    /// It is checked after all states have been visited, and takes 8 more bytes of memory per step.
    pub fn possible(self, name: &str, holds: impl Fn(&M::State) -> bool + 'a) -> Self {
        self.and(Condition::possible(name, holds))
    }

    fn and(mut self, condition: Condition<'a, M::State>) -> Self {
        self.conditions.push(condition);
        self
    }

    /// Sets the number of states after which the search gives up (default: 5,000,000).
    ///
    /// # Panics
    /// If it is 0, or greater than 4,000,000,000.
    #[track_caller]
    pub fn limit(self, states: usize) -> Self {
        assert!(
            (1..=MOST).contains(&states),
            "ModelChecker::limit: a search may see from 1 to {MOST} states, but the limit is {states}"
        );
        Self { limit: states, ..self }
    }

    /// Continues after a condition has been violated, so that all states are counted. By default
    /// the search stops there.
    pub fn to_the_end(self) -> Self {
        Self { to_the_end: true, ..self }
    }

    /// Runs the search.
    ///
    /// # Panics
    /// If the model has no initial state.
    #[track_caller]
    pub fn run(&self) -> Explored<M::State, M::Action> {
        M::explored(self)
    }
}

/// The states found so far, by number.
struct Known<M: Model> {
    numbers: Numbering,
    states: Vec<M::State>,
    /// A step is its index among those that are possible in its state.
    tree: Tree,
}

impl<M: Model> Known<M> {
    #[inline]
    fn number(&mut self, state: M::State) -> (u32, bool) {
        let states = &mut self.states;
        let (number, new) = self.numbers.number(hash_of(&state), |it| states[it as usize] == state);
        if new {
            states.push(state);
        }
        (number, new)
    }

    fn path_to(&self, model: &M, state: u32) -> Path<M::State, M::Action> {
        let path = self.tree.path_to(state);
        let taken = |(from, step): &(u32, u32)| {
            let mut all = vec![];
            model.steps(&self.states[*from as usize], &mut all);
            all.swap_remove(*step as usize)
        };
        let start = path.first().map_or(state, |(root, _)| *root);
        Path { start: self.states[start as usize].clone(), steps: path.iter().map(taken).collect() }
    }
}

#[doc(hidden)]
pub fn explored<M: Model>(search: &ModelChecker<'_, M>) -> Explored<M::State, M::Action> {
    let ModelChecker { model, conditions, limit, to_the_end } = search;
    let asks = |demand: Demand| move |(_, it): &(usize, &Condition<_>)| it.demand == demand;
    let of_each: Vec<(usize, &Condition<_>)> = conditions
        .iter()
        .enumerate()
        .filter(|(_, it)| matches!(it.demand, Demand::Always | Demand::Sometimes))
        .collect();
    let of_ends: Vec<_> = conditions.iter().enumerate().filter(asks(Demand::AtEnd)).collect();
    let of_all: Vec<_> = conditions.iter().enumerate().filter(asks(Demand::Possible)).collect();

    let mut known =
        Known::<M> { numbers: Numbering::default(), states: vec![], tree: Tree::default() };
    // For each condition, the state that serves as evidence.
    let mut evidence: Vec<Option<u32>> = vec![None; conditions.len()];
    let mut is_broken = false;
    let mut look = |number: u32, state: &M::State, evidence: &mut Vec<Option<u32>>| {
        for &(at, condition) in &of_each {
            let wanted = condition.demand == Demand::Sometimes;
            if evidence[at].is_none() && (condition.holds)(state) == wanted {
                evidence[at] = Some(number);
                is_broken |= !wanted;
            }
        }
        is_broken && !to_the_end
    };
    let (mut transitions, mut terminal) = (0, 0);
    let mut edges: Vec<(u32, u32)> = vec![];
    let (mut stopped, mut too_many) = (false, false);
    for state in model.initial() {
        let (number, new) = known.number(state);
        if new {
            known.tree.begins();
            stopped |= look(number, &known.states[number as usize], &mut evidence);
        }
    }
    assert!(
        !known.states.is_empty(),
        "ModelChecker::run: the model has no initial state; Model::initial must give at least one"
    );
    let mut steps: Vec<(M::Action, M::State)> = vec![];
    let mut at = 0;
    while at < known.states.len() && !stopped && !too_many {
        if at % BATCH == 0 {
            pillars_core::interrupt::tick();
        }
        known.tree.visits(at);
        let from = at as u32;
        model.steps(&known.states[at], &mut steps);
        transitions += steps.len();
        let mut leads_on = false;
        for (step, (_, next)) in steps.drain(..).enumerate() {
            let (to, new) = known.number(next);
            known.tree.steps(step as u32, new);
            leads_on |= to != from;
            if !of_all.is_empty() && to != from {
                edges.push((from, to));
            }
            if new {
                stopped |= look(to, &known.states[to as usize], &mut evidence);
                too_many |= known.states.len() > *limit;
                if stopped || too_many {
                    break;
                }
            }
        }
        if !leads_on && !stopped {
            terminal += 1;
            for &(condition, it) in &of_ends {
                if evidence[condition].is_none() && !(it.holds)(&known.states[at]) {
                    evidence[condition] = Some(from);
                    stopped |= !to_the_end;
                }
            }
        }
        at += 1;
    }
    let depth = known.tree.height();
    if too_many {
        known.states.truncate(*limit);
    } else if !stopped {
        for &(at, condition) in &of_all {
            evidence[at] = hopeless(&known.states, &edges, &*condition.holds);
        }
    }
    let finding = |(condition, state): (&Condition<_>, &Option<u32>)| {
        let path = state.map(|state| known.path_to(model, state));
        let found = match (path, condition.demand) {
            (None, _) => Found::Nothing,
            (Some(path), Demand::Sometimes) => Found::Example(path),
            (Some(path), _) => Found::Counterexample(path),
        };
        Finding { name: condition.name.clone(), demand: condition.demand, found }
    };
    let findings: Vec<Finding<_, _>> = conditions.iter().zip(&evidence).map(finding).collect();
    let verdict = verdict(&findings, too_many, terminal);
    Explored { states: known.states.len(), transitions, depth, terminal, verdict, findings }
}

fn verdict<S, A>(findings: &[Finding<S, A>], too_many: bool, terminal: usize) -> Verdict {
    let broken = findings.iter().find(|it| matches!(it.found, Found::Counterexample(_)));
    if let Some(finding) = broken {
        return Verdict::Broken(finding.name.clone());
    }
    if too_many {
        return Verdict::Limit;
    }
    let is_missing = |it: &&Finding<S, A>| match it.demand {
        Demand::Sometimes => matches!(it.found, Found::Nothing),
        Demand::AtEnd => terminal == 0,
        Demand::Always | Demand::Possible => false,
    };
    match findings.iter().find(is_missing) {
        Some(finding) => Verdict::Unreached(finding.name.clone()),
        None => Verdict::Holds,
    }
}

/// The first state from which no state can be reached in which the condition holds. The search runs
/// backwards from the states in which it does.
fn hopeless<S>(states: &[S], edges: &[(u32, u32)], holds: &dyn Fn(&S) -> bool) -> Option<u32> {
    // The edges, sorted by the state that they lead to.
    let mut begin = vec![0usize; states.len() + 1];
    for &(_, to) in edges {
        begin[to as usize + 1] += 1;
    }
    for at in 0..states.len() {
        begin[at + 1] += begin[at];
    }
    let mut before = vec![0u32; edges.len()];
    let mut next = begin.clone();
    for &(from, to) in edges {
        before[next[to as usize]] = from;
        next[to as usize] += 1;
    }
    let mut has_hope: Vec<bool> = states.iter().map(holds).collect();
    let mut open: Vec<usize> = (0..states.len()).filter(|&at| has_hope[at]).collect();
    while let Some(at) = open.pop() {
        for &from in &before[begin[at]..begin[at + 1]] {
            if !std::mem::replace(&mut has_hope[from as usize], true) {
                open.push(from as usize);
            }
        }
    }
    has_hope.iter().position(|hope| !hope).map(|at| at as u32)
}
