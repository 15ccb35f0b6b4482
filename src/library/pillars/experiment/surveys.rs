//! The results of simulated clusters, controllers and learners as tables.

use super::over_time::Overview;
use crate::control::{OutageSurvey, Scaled, Spread};
use crate::display::{Bundle, Rich};
use crate::intelligence::{BanditSurvey, Playback};
use crate::request::PathSurvey;
use crate::table::Table;
use crate::tools::cluster::{Measured, ScenarioResults, Workload};
use crate::tools::doubt::Cause;
use pillars_base::experiment::with_warnings;

/// Adds `table` to the results of the models of control and intelligence, and of a request's path.
pub trait SurveyTables {
    /// Returns the result as a table. A result over time has one row for each interval.
    fn table(&self) -> Table;
}

impl SurveyTables for PathSurvey {
    fn table(&self) -> Table {
        self.columns().clone().into()
    }
}

impl Rich for PathSurvey {
    fn bundle(&self) -> Bundle {
        self.table().bundle()
    }
}

macro_rules! tables_of_columns {
    ($($survey:ty),*) => {$(
        impl SurveyTables for $survey {
            fn table(&self) -> Table {
                with_warnings(&|| self.columns())
            }
        }

        impl Rich for $survey {
            fn bundle(&self) -> Bundle {
                self.table().bundle()
            }
        }
    )*};
}

tables_of_columns!(Scaled, OutageSurvey, Spread, BanditSurvey, Playback);

impl<O: Workload> Rich for ScenarioResults<O> {
    fn bundle(&self) -> Bundle {
        summary(self, Overview::of(self)).bundle()
    }
}

/// What the checkers say about simulated runs, and what their clients saw.
fn summary(runs: &Measured, overview: Overview) -> Table {
    let wrong = runs.verdicts().iter().filter(|it| it.is_violation()).count();
    let broken = runs.count() - runs.safe_runs();
    // No column depends on whether the nodes had settled.
    let mut doubts = runs.doubts().to_vec();
    doubts.retain(|it| it.cause != Cause::StillChanging);
    doubts.extend(overview.doubts.iter().cloned());
    let table = Table::new("Simulated runs")
        .counts("runs", &[runs.count()])
        .counts("not linearizable", &[wrong])
        .counts("undecided", &[runs.undecided()])
        .counts("with a broken invariant", &[broken])
        .numbers("messages per request", &[runs.messages().mean]);
    overview.added_to(table).noted(&doubts)
}
