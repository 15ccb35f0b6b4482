//! The results of a search.

use super::condition::Demand;
use pillars_core::number::grouped;
use std::fmt;

/// The result of a `ModelChecker`. It prints as a summary of one line.
///
/// `S` is the model's type of states, and `A` its type of actions.
#[derive(Clone, Debug)]
pub struct Explored<S, A> {
    /// The number of different states.
    pub states: usize,
    /// The number of steps between states, including steps that change nothing.
    pub transitions: usize,
    /// The number of steps from an initial state to the state that is farthest away.
    pub depth: usize,
    /// The number of final states, from which no step leads to another state.
    pub terminal: usize,
    /// The overall result.
    pub verdict: Verdict,
    /// The result for each condition, in the order in which they were added.
    pub findings: Vec<Finding<S, A>>,
}

/// The overall result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Every state has been visited, and all conditions hold.
    Holds,
    /// The condition with this name is violated.
    Broken(String),
    /// Every state has been visited, and the condition with this name, which should hold in some
    /// state, holds in none. Or it should hold in every final state, and there is none.
    Unreached(String),
    /// The model has more states than the limit allows. No condition is violated in the states that
    /// were visited; increase the limit with `ModelChecker::limit`.
    Limit,
}

/// The result for one condition.
#[derive(Clone, Debug)]
pub struct Finding<S, A> {
    /// The name of the condition.
    pub name: String,
    /// In which states the condition has to hold.
    pub demand: Demand,
    /// The evidence: a counterexample, an example, or nothing.
    pub found: Found<S, A>,
}

/// The evidence for or against a condition.
///
/// ```
/// # use pillars_protocol::tools::model_check::ModelChecker;
/// # use pillars_stores::raft::RaftSpec;
/// let spec = RaftSpec::new(3, 1, 1);
/// let found = ModelChecker::of(&spec).sometimes("committed", |state| state.committed() > 0).run();
/// let evidence = &found.findings.last().unwrap().found;
/// assert!(matches!(evidence, pillars_protocol::tools::model_check::Found::Example(_)));
/// ```
#[derive(Clone, Debug)]
pub enum Found<S, A> {
    /// The condition is violated: the shortest path to a state that violates it. For a condition
    /// that must remain possible, it is a state from which it can no longer be reached.
    Counterexample(Path<S, A>),
    /// The condition holds in some state, as it should: the shortest path to such a state.
    Example(Path<S, A>),
    /// No evidence in the states that were visited. An invariant then holds in all of them; a
    /// condition that should hold in some state holds in none of them.
    Nothing,
}

/// A path through the states of a model. It prints as a numbered list of actions.
#[derive(Clone, Debug, PartialEq)]
pub struct Path<S, A> {
    /// The state in which it begins.
    pub start: S,
    /// The steps: each action with the state that it leads to.
    pub steps: Vec<(A, S)>,
}

impl<S, A> Explored<S, A> {
    /// Returns whether every state has been visited and all conditions hold.
    pub fn holds(&self) -> bool {
        self.verdict == Verdict::Holds
    }

    /// Returns the shortest path that violates a condition, or `None` if there is none. If several
    /// conditions are violated, it is the path for the first one.
    pub fn counterexample(&self) -> Option<&Path<S, A>> {
        self.findings.iter().find_map(|finding| match &finding.found {
            Found::Counterexample(path) => Some(path),
            _ => None,
        })
    }

    /// Returns the shortest path to a state in which the condition with this name holds. It is
    /// `None` if there is no such state, or the condition was not added with `ModelChecker::sometimes`.
    ///
    /// # Panics
    /// If there is no condition with this name.
    #[track_caller]
    pub fn example(&self, name: &str) -> Option<&Path<S, A>> {
        let Some(finding) = self.findings.iter().find(|finding| finding.name == name) else {
            let names: Vec<&str> = self.findings.iter().map(|it| it.name.as_str()).collect();
            panic!(
                "Explored::example: there is no condition {name:?}; the conditions are {names:?}"
            )
        };
        match &finding.found {
            Found::Example(path) => Some(path),
            _ => None,
        }
    }
}

/// Written as "288 states (14 of them final), 1,145 steps between them, at most 10 from the start: all
/// conditions hold".
impl<S, A> fmt::Display for Explored<S, A> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let [states, transitions, depth, terminal] =
            [self.states, self.transitions, self.depth, self.terminal].map(grouped);
        write!(
            f,
            "{states} states ({terminal} of them final), {transitions} steps between them, at most {depth} from the start: "
        )?;
        match &self.verdict {
            Verdict::Holds => write!(f, "all conditions hold"),
            Verdict::Broken(name) => {
                let steps = self.counterexample().map_or(0, Path::len);
                write!(f, "{name:?} is broken after {steps} steps")
            }
            Verdict::Unreached(name) => write!(f, "no state for {name:?}"),
            Verdict::Limit => write!(f, "not all were seen; allow more by ModelChecker::limit"),
        }
    }
}

impl<S, A> Path<S, A> {
    /// Returns the number of steps.
    pub fn len(&self) -> usize {
        self.steps.len()
    }

    /// Returns whether the path has no steps.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns the last state.
    pub fn last(&self) -> &S {
        self.steps.last().map_or(&self.start, |(_, state)| state)
    }

    /// Returns the actions, in order.
    pub fn actions(&self) -> Vec<&A> {
        self.steps.iter().map(|(action, _)| action).collect()
    }
}

/// Written with one numbered action per line.
impl<S, A: fmt::Debug> fmt::Display for Path<S, A> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        for (number, (action, _)) in self.steps.iter().enumerate() {
            let end = if number + 1 < self.steps.len() { "\n" } else { "" };
            write!(f, "{}. {action:?}{end}", number + 1)?;
        }
        Ok(())
    }
}
