//! The interface between a model and the search.

use super::condition::{Condition, Demand};
use super::explored::{Explored, Path};
use super::happening::Happening;
use super::search::{ModelChecker, explored};
use std::fmt::Debug;
use std::hash::Hash;

/// A system that a [`ModelChecker`] can explore: its initial states, and the steps that are possible in
/// each state.
///
/// If several steps are possible, the search explores all of them. The documentation of the module
/// [`model_check`](crate::tools::model_check) has a complete example.
///
/// ```
/// # use pillars_protocol::tools::model_check::*;
/// /// A token that two nodes pass to each other.
/// struct Token;
/// impl Model for Token {
///     type State = usize; // the node that has the token
///     type Action = &'static str;
///     fn initial(&self) -> Vec<usize> { vec![0] }
///     fn steps(&self, at: &usize, steps: &mut Vec<(&'static str, usize)>) {
///         steps.push(("pass", 1 - at));
///     }
/// }
/// assert_eq!(ModelChecker::of(&Token).run().states, 2);
/// ```
pub trait Model: Sized {
    /// The complete state of the system at one moment. Equal states are explored once.
    type State: Clone + Eq + Hash + Debug;
    /// The label of a step, which says what happens.
    type Action: Clone + Debug;

    /// Returns the states in which the system can begin.
    fn initial(&self) -> Vec<Self::State>;

    /// Adds to `steps` every step that is possible in `state`, with the state that it leads to.
    ///
    /// It must add the same steps in the same order whenever it is called with the same state.
    fn steps(&self, state: &Self::State, steps: &mut Vec<(Self::Action, Self::State)>);

    /// Returns the conditions that every search checks. By default there are none.
    fn conditions(&self) -> Vec<Condition<'_, Self::State>> {
        vec![]
    }

    /// Returns the names of the processes, which label the lanes of a space-time diagram. By
    /// default there is one process.
    fn processes(&self) -> Vec<String> {
        vec!["model".to_owned()]
    }

    /// Describes a step for a space-time diagram. By default the first process has an event
    /// labelled with the action.
    fn happening(
        &self,
        _before: &Self::State,
        action: &Self::Action,
        _after: &Self::State,
    ) -> Happening {
        Happening { label: format!("{action:?}"), ..Happening::default() }
    }

    /// Follows a schedule that you write by hand: takes these actions one after the other,
    /// beginning in the first initial state. [`Path::broken`] then tells whether it violates a
    /// condition.
    ///
    /// # Errors
    /// If one of the actions is not possible in the state that it would happen in. The message
    /// lists the possible ones.
    fn follow(&self, actions: &[Self::Action]) -> Result<PathOf<Self>, String>
    where
        Self::Action: PartialEq,
    {
        let start = self.initial().into_iter().next();
        let start = start.ok_or("the model has no initial state".to_owned())?;
        let mut path = Path { start, steps: vec![] };
        for (number, action) in (1..).zip(actions) {
            let mut steps = vec![];
            self.steps(path.last(), &mut steps);
            let found = steps.iter().position(|(other, _)| other == action);
            let Some(found) = found else {
                let can: Vec<&Self::Action> = steps.iter().map(|(action, _)| action).collect();
                return Err(format!(
                    "step {number}, {action:?}, is not possible there; possible are {can:?}"
                ));
            };
            path.steps.push(steps.swap_remove(found));
        }
        Ok(path)
    }

    /// Runs a search. You do not need to implement it: the library's own models repeat the default
    /// body so that their searches are compiled with the library, at full speed.
    fn explored(search: &ModelChecker<'_, Self>) -> Explored<Self::State, Self::Action> {
        explored(search)
    }
}

/// A path through the states of the model `M`.
pub type PathOf<M> = Path<<M as Model>::State, <M as Model>::Action>;

impl<S, A> Path<S, A> {
    /// Returns the name of the first invariant of the model that a state on the path violates, or
    /// `None` if all invariants hold.
    pub fn broken<M: Model<State = S, Action = A>>(&self, model: &M) -> Option<String> {
        let mut conditions = model.conditions();
        conditions.retain(|condition| condition.demand == Demand::Always);
        let states = std::iter::once(&self.start).chain(self.steps.iter().map(|(_, state)| state));
        let mut broken = states.filter_map(|state| conditions.iter().find(|it| !(it.holds)(state)));
        broken.next().map(|condition| condition.name.clone())
    }
}

/// Used in an implementation of [`Model`] to compile its searches here.
#[doc(hidden)]
#[macro_export]
macro_rules! explored_here {
    () => {
        fn explored(
            search: &$crate::tools::model_check::ModelChecker<'_, Self>,
        ) -> $crate::tools::model_check::Explored<Self::State, Self::Action> {
            $crate::tools::model_check::explored(search)
        }
    };
}
#[doc(hidden)]
pub use explored_here;
