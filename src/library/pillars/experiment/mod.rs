//! Experiments: parameters varied in a sweep, theory compared with simulation, and claims that
//! check the results.

mod animate;
mod answers;
mod chains;
mod claim;
mod fits;
mod formula;
mod orders;
pub(crate) mod over_time;
#[cfg(unix)]
mod parquet;
#[cfg(unix)]
pub(crate) mod parts;
mod rules;
mod rules_check;
mod sweep;
mod tables;
mod ticks;
mod timeline;
mod values;
mod verdicts;

pub use animate::{Animate, AnimateSimulation};
pub use answers::AnswerSheet;
pub use chains::ChainDiagram;
pub use claim::{Check, Holds, about, arithmetic, between, claim, exercise};
pub use fits::FittedChart;
pub use over_time::{Measures, OverTime, Summary, Timed};
pub use rules::{NextSteps, Rules};
pub use rules_check::RulesCheck;
pub use sweep::{Sweep, sweep};
pub use tables::{BalancerTables, MeasureTables, QueueTables, RetryStormTables};
pub use ticks::claims;
pub use timeline::{HistoryTimeline, SurveyTimeline};
pub use values::SweepValues;
