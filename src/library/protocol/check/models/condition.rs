//! Conditions that a search checks.

use std::fmt;

/// A named condition on the states of a model. A model returns its own conditions from
/// `Model::conditions`.
pub struct Condition<'a, S> {
    /// The name, such as "consistent".
    pub name: String,
    /// In which states the condition has to hold.
    pub demand: Demand,
    pub(super) holds: Box<dyn Fn(&S) -> bool + 'a>,
}

/// In which states a [`Condition`] has to hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Demand {
    /// In every state: an invariant.
    Always,
    /// In at least one state: it can happen.
    Sometimes,
    /// In every final state, from which no step leads to another one.
    AtEnd,
    /// Always reachable: from every state, a state in which the condition holds can be reached (AG
    /// EF in the logic CTL).
    Possible,
}

impl<'a, S> Condition<'a, S> {
    /// Creates a condition that must hold in every state.
    pub fn always(name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        Self::new(name, Demand::Always, holds)
    }

    /// Creates a condition that must hold in at least one state.
    pub fn sometimes(name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        Self::new(name, Demand::Sometimes, holds)
    }

    /// Creates a condition that must hold in every final state, from which no step leads to another
    /// one.
    pub fn at_end(name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        Self::new(name, Demand::AtEnd, holds)
    }

    /// Creates a condition that must remain possible: from every state, a state in which it holds
    /// can be reached.
    pub fn possible(name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        Self::new(name, Demand::Possible, holds)
    }

    fn new(name: &str, demand: Demand, holds: impl Fn(&S) -> bool + 'a) -> Self {
        Self { name: name.to_owned(), demand, holds: Box::new(holds) }
    }
}

impl<S> fmt::Debug for Condition<'_, S> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{:?} {:?}", self.demand, self.name)
    }
}
