//! Markov chains as diagrams, and their distributions as tables.

use super::MeasureTables;
use crate::chart::Diagram;
use crate::display::{Bundle, Rich};
use crate::table::Table;
use crate::work::{ChainError, MarkovChain, StateDistribution};
use std::fmt::Debug;
use std::hash::Hash;

/// Adds `diagram` to [`MarkovChain`].
pub trait ChainDiagram {
    /// Draws the states, and each transition with its rate or probability. States that are pairs of
    /// whole numbers stand in a grid, and others in a row. Of a large chain it draws the first states:
    /// five by four, or eight.
    fn diagram(&self, title: &str) -> Diagram;
}

impl<S: Clone + Debug + Ord + Hash> ChainDiagram for MarkovChain<S> {
    fn diagram(&self, title: &str) -> Diagram {
        let names: Vec<String> = self.states().iter().map(|state| format!("{state:?}")).collect();
        Diagram::states(title, &names, &self.transitions())
    }
}

impl<S: Clone + Debug + Ord + Hash> Rich for MarkovChain<S> {
    fn bundle(&self) -> Bundle {
        self.diagram("A Markov chain").bundle()
    }
}

impl<S: Clone + Debug + Ord> MeasureTables for StateDistribution<S> {
    fn table(&self) -> Table {
        self.columns().into()
    }
}

impl<S: Clone + Debug + Ord> Rich for StateDistribution<S> {
    fn bundle(&self) -> Bundle {
        self.table().bundle()
    }
}

impl<S: Clone + Debug + Ord> Rich for Result<StateDistribution<S>, ChainError> {
    fn bundle(&self) -> Bundle {
        self.as_ref().map_or_else(|_| crate::display::debugged(self), Rich::bundle)
    }
}
