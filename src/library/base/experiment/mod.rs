//! Experiments: parameters varied in a sweep, theory compared with simulation, and claims that
//! check the results.

mod animate;
mod answers;
mod chains;
mod claim;
mod fits;
mod formula;
#[cfg(unix)]
mod parquet;
#[cfg(unix)]
pub(crate) mod parts;
mod sweep;
mod tables;
mod ticks;
mod values;

pub use animate::{Animate, AnimateSimulation};
pub use answers::AnswerSheet;
pub use chains::ChainDiagram;
pub use claim::{Check, about, arithmetic, between, claim, exercise};
pub use fits::FittedChart;
pub use pillars_core::holds::Holds;
pub use sweep::{Sweep, sweep};
#[doc(hidden)]
pub use tables::with_warnings;
pub use tables::{BalancerTables, MeasureTables, QueueTables, RetryStormTables};
pub use ticks::claims;
pub use values::SweepValues;
