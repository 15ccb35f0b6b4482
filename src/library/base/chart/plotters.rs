//! The plotting library [plotters](https://docs.rs/plotters), for drawings of your own.
//!
//! It is built in with the features `evcxr`, `all_series` and `all_elements`, so its examples for
//! Jupyter run without their `:dep` line. With that line, cells use the copy that it adds.
//! `extern crate plotters;` also fetches a copy, unless its cell uses `evcxr_figure`.
//!
//! `Histogram` remains the library's type. `Histogram::vertical` works, but horizontal bars need
//! `plotters::series::Histogram::horizontal`.
//!
//! A figure from `evcxr_figure` gets the same outputs as a `Chart`: an image that follows a dark theme
//! and also appears in an untrusted notebook, a PNG for print, and a description made from its texts.
//! The PNG uses the built-in fonts, without bold or italics. You can also pass the figure to `display`,
//! or draw into a string with `SVGBackend::with_string` and show `Svg(text)`.
//!
//! The built-in copy knows the fonts `sans-serif`, `serif` and `monospace`, also by the names Arial,
//! Helvetica, Verdana, Times and Courier. Other fonts end in `FontUnavailable`. It writes no bitmap
//! files and does not support dates. For these, add `:dep plotters = "0.3"`, which compiles the default
//! features.

pub use ::plotters::*;

/// The prelude of plotters. In it, as everywhere in a cell, `Histogram` is the library's type for
/// recorded values. `Histogram::vertical` makes plotters' series all the same, whose full name is
/// `plotters::series::Histogram`.
pub mod prelude {
    pub use super::VerticalBars as _;
    pub use ::plotters::prelude::*;
    pub use pillars_core::sim::Histogram;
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

impl VerticalBars for pillars_core::sim::Histogram {}
