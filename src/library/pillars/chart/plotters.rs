//! The plotting library [plotters](https://docs.rs/plotters), for drawings of your own.

pub use ::plotters::*;

/// The prelude of plotters. In it, as everywhere in a cell, `Histogram` is the library's type for
/// recorded values. `Histogram::vertical` makes plotters' series all the same, whose full name is
/// `plotters::series::Histogram`.
pub mod prelude {
    pub use super::VerticalBars as _;
    pub use ::plotters::prelude::*;
    pub use pillars_models::tools::sim::Histogram;
}

use ::plotters::prelude::{Cartesian2d, ChartContext, DiscreteRanged, DrawingBackend, Ranged};

/// Lets the examples of plotters write `Histogram::vertical`.
#[doc(hidden)]
pub trait VerticalBars {
    fn vertical<'a, X: DiscreteRanged + Clone, Y: Ranged, DB: DrawingBackend + 'a>(
        chart: &ChartContext<DB, Cartesian2d<X, Y>>,
    ) -> series::Histogram<'a, X, Y::ValueType>
    where
        Y::ValueType: std::ops::AddAssign + Default + 'a,
    {
        series::Histogram::vertical(chart)
    }
}

impl VerticalBars for pillars_models::tools::sim::Histogram {}
