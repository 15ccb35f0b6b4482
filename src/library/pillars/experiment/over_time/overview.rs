//! The availability and the latency that tables show for whole results.

use super::OverTime;
use crate::table::Table;
use crate::tools::cluster::{ScenarioResults, Workload};
use pillars_core::doubt::{Doubt, with_doubts};

/// The measures of all requests of some results. A measure is missing if too few requests were made or answered.
pub(crate) struct Overview {
    availability: Option<f64>,
    median: Option<f64>,
    p99: Option<f64>,
    /// The warnings about them, which have not been raised.
    pub doubts: Vec<Doubt>,
}

impl Overview {
    #[inline(never)]
    pub fn of<O: Workload>(results: &ScenarioResults<O>) -> Self {
        let (overview, doubts) = with_doubts(|| Self::measured(&OverTime::whole(results)));
        Self { doubts, ..overview }
    }

    fn measured(all: &OverTime) -> Self {
        let total = all.total();
        Self {
            availability: (total.requests > 0).then(|| all.share("answered").mean),
            median: total.median.map(|_| all.latency_quantile(0.5).mean),
            p99: total.p99,
            doubts: vec![],
        }
    }

    /// Adds a column for each measure that is not missing to a table of one row.
    pub fn added_to(&self, table: Table) -> Table {
        let columns = [
            ("availability", self.availability),
            ("median latency (ms)", self.median),
            ("p99 latency (ms)", self.p99),
        ];
        let present = columns.into_iter().filter_map(|(name, value)| Some((name, value?)));
        present.fold(table, |table, (name, value)| table.numbers(name, &[value]))
    }
}
