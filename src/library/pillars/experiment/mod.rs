//! Experiments: parameters varied in a sweep, theory compared with simulation, and claims that
//! check the results.

mod orders;
pub(crate) mod over_time;
mod rules;
mod rules_check;
mod surveys;
mod timeline;
#[cfg(test)]
mod verdict_tests;

pub use over_time::{Measures, OverTime, Summary, Timed};
pub use pillars_base::experiment::*;
pub use rules::{NextSteps, Rules};
pub use rules_check::RulesCheck;
pub use surveys::SurveyTables;
pub use timeline::{HistoryTimeline, SurveyTimeline};
