//! What a cell shows, and in which formats.

use pillars_base::chart::plotters::evcxr::SVGWrapper;
use pillars_base::chart::{Chart, Diagram, HeatMap, Panels, QueueAnimation, Timeline};
use pillars_base::experiment::Sweep;
use pillars_base::prelude::{Html, Json, Markdown, Png, Svg};
use pillars_base::table::Table;
use pillars_base::tools::columns::Columns;
use pillars_base::tools::process::Statistics;
use pillars_base::tools::sim::Estimate;
use pillars_base::work::{
    CapacityPlan, ChainError, Estimates, FittedCurve, FittedLog, Flow, MarkovChain, Prediction,
    Projection, StateDistribution, Theory, TheoryError,
};
use std::fmt::Debug;
use std::hash::Hash;

pub use crate::rich::{ByRich, Handle, Rich, Shows, display};
pub use pillars_base::display::*;

/// Shows types as the base shows them. `src/library/base/rich/mod.rs` says why it has a trait of its own.
macro_rules! as_in_the_base {
    ($($shown:ty),* $(,)?) => {
        $(impl Rich for $shown {
            fn bundle(&self) -> Bundle {
                pillars_base::display::Rich::bundle(self)
            }
        })*
    };
}

as_in_the_base! {
    Chart, [Chart], Vec<Chart>, (Chart, Chart), (Chart, Chart, Chart),
    Diagram, HeatMap, Panels, Timeline, QueueAnimation, SVGWrapper,
    Table, Columns, Sweep, Estimate, Vec<Estimate>, Estimates, Statistics,
    Theory, Result<Theory, TheoryError>, Flow<Estimate>, Flow<f64>, Result<Flow<f64>, TheoryError>,
    FittedCurve, FittedLog, Prediction, Projection, CapacityPlan,
}

/// The same for a type with parameters.
macro_rules! generic_as_in_the_base {
    ($([$($parameters:tt)*] $shown:ty;)*) => {
        $(impl<$($parameters)*> Rich for $shown {
            fn bundle(&self) -> Bundle {
                pillars_base::display::Rich::bundle(self)
            }
        })*
    };
}

generic_as_in_the_base! {
    [const N: usize] [Chart; N];
    [T: AsRef<str>] Html<T>;
    [T: AsRef<str>] Json<T>;
    [T: AsRef<str>] Markdown<T>;
    [T: AsRef<str>] Svg<T>;
    [T: AsRef<[u8]>] Png<T>;
    [S: Clone + Debug + Ord + Hash] MarkovChain<S>;
    [S: Clone + Debug + Ord] StateDistribution<S>;
    [S: Clone + Debug + Ord] Result<StateDistribution<S>, ChainError>;
}
