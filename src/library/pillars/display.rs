//! What a cell shows, and in which formats.

use crate::chart::plotters::evcxr::SVGWrapper;
use crate::chart::{Chart, Diagram, HeatMap, Panels, QueueAnimation, Timeline};
use crate::experiment::Sweep;
use crate::prelude::{Html, Json, Markdown, Png, Svg};
use crate::table::Table;
use crate::tools::columns::Columns;
use crate::tools::process::Statistics;
use crate::tools::sim::Estimate;
use crate::work::{
    CapacityPlan, ChainError, Estimates, FittedCurve, FittedLog, Flow, MarkovChain, Prediction,
    Projection, StateDistribution, Theory, TheoryError,
};
use std::fmt::Debug;
use std::hash::Hash;

pub use crate::rich::{ByRich, Handle, Rich, Shows, display};
pub use pillars_base::display::*;

/// Shows types as the base shows them. `src/library/base/rich/mod.rs` says why it has a trait of its own.
macro_rules! as_in_the_base {
    (@one [$($parameters:tt)*] $shown:ty) => {
        impl<$($parameters)*> Rich for $shown {
            fn bundle(&self) -> Bundle {
                pillars_base::display::Rich::bundle(self)
            }
        }
    };
    ($parameters:tt $($shown:ty),+) => { $(as_in_the_base!(@one $parameters $shown);)+ };
}

as_in_the_base!([] Chart, Diagram, HeatMap, Panels, Timeline, QueueAnimation, SVGWrapper);
as_in_the_base!([][Chart], Vec<Chart>, (Chart, Chart), (Chart, Chart, Chart));
as_in_the_base!([const N: usize] [Chart; N]);
as_in_the_base!([T: AsRef<str>] Html<T>, Json<T>, Markdown<T>, Svg<T>);
as_in_the_base!([T: AsRef<[u8]>] Png<T>);
as_in_the_base!([] Table, Columns, Sweep, Estimate, Vec<Estimate>, Estimates, Statistics);
as_in_the_base!([] Theory, Result<Theory, TheoryError>);
as_in_the_base!([] Flow<Estimate>, Flow<f64>, Result<Flow<f64>, TheoryError>);
as_in_the_base!([] FittedCurve, FittedLog, Prediction, Projection, CapacityPlan);
as_in_the_base!([S: Clone + Debug + Ord + Hash] MarkovChain<S>);
as_in_the_base!([S: Clone + Debug + Ord] StateDistribution<S>, Result<StateDistribution<S>, ChainError>);
