//! Figures, tables and verdicts in the stock evcxr kernel, which shows a value by its `evcxr_display`. Our own
//! kernel leaves this module out, so that it cannot clash with a reader's trait.

use crate::cell::show::Shown;
use crate::chart::{
    Chart, Diagram, HeatMap, Panels, QueueAnimation, SpaceTimeDiagram, Stepper, Timeline,
};
use crate::display::{Handle, Rich, in_evcxr, show_result};
use crate::experiment::{OverTime, RulesCheck, Sweep};
use crate::interact::LiveView;
use crate::table::Table;
use crate::tools::actor::{Fuzzed, ModelCheck, Replay};
use crate::tools::cluster::{ScenarioResults, Workload};
use crate::tools::consistency::{History, Verdict};
use crate::tools::process::Statistics;
use crate::tools::sim::Estimate;
use crate::work::{Estimates, Theory};

/// The types that evcxr draws as the value of a cell. `display` draws all others.
#[doc(hidden)]
pub trait InEvcxr: Rich {
    /// Shows the value in evcxr. An exported notebook calls this too, and shows the result itself.
    fn evcxr_display(&self) -> Shown<'_, Self> {
        if in_evcxr() {
            show_result(&self.bundle());
        }
        Shown(self)
    }
}

macro_rules! in_evcxr {
    ($($shown:ty),* $(,)?) => { $(impl InEvcxr for $shown {})* };
}

in_evcxr! {
    Chart, [Chart], (Chart, Chart), (Chart, Chart, Chart), Panels, HeatMap, Diagram, Timeline, SpaceTimeDiagram,
    Stepper, QueueAnimation, OverTime, LiveView,
    Table, Sweep, Estimate, Estimates, Theory, Statistics,
    Verdict, Fuzzed, ModelCheck, Replay, RulesCheck, Handle,
}

impl<O: Workload> InEvcxr for ScenarioResults<O> {}

impl<Call, Reply> InEvcxr for History<Call, Reply> where Self: Rich {}
