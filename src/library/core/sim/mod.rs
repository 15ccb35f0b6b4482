//! The basis of every simulation: reproducible random streams, distributions, parallel
//! replications, and estimates with confidence intervals.

mod agenda;
#[doc(hidden)]
pub mod binomial;
pub mod calendar;
#[doc(hidden)]
pub mod clocks;
pub mod distribution;
#[doc(hidden)]
pub mod drawn;
mod exceeds;
pub mod exponential;
mod fitted;
pub mod histogram;
#[doc(hidden)]
pub mod integral;
#[doc(hidden)]
pub mod linear;
pub mod output;
#[doc(hidden)]
pub mod paired;
mod phase;
#[doc(hidden)]
pub mod pooled;
pub mod replicate;
pub mod rng;
mod seed;
pub mod statistics;
#[doc(hidden)]
pub mod steady;
#[doc(hidden)]
pub mod time;

pub use calendar::Calendar;
pub use distribution::Distribution;
pub use exponential::Exponential;
pub use histogram::Histogram;
pub use output::{batch_means, mser5, quantile_interval, replicate_until};
pub use replicate::{Trials, replicate};
pub use rng::Rng;
#[doc(hidden)]
pub use seed::Seed;
pub use statistics::Estimate;
