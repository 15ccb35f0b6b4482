//! Results of the models as tables. The models know no tables; these traits add the methods that
//! return them.

use crate::display::{Bundle, Rich};
use crate::table::Table;
use crate::tools::columns::Columns;
use crate::tools::doubt::{Doubt, with_doubts};
use crate::tools::process::Statistics;
use crate::tools::sim::Estimate;
use crate::work::{Balancer, Estimates, Flow, Queue, RetryStorm, Theory, TheoryError};

/// Adds `observe` to [`Queue`].
pub trait QueueTables {
    /// Simulates the first customers of a queue that starts empty, and returns a table with one row
    /// for each: `arrival` (time), `wait` and `service` (durations), all in units of time.
    ///
    /// Queues with other disciplines than first come, first served, or with classes, breakdowns or
    /// customers who leave, have further columns such as `number`, `class`, `departure` and
    /// `outcome`. Their rows are in the order in which customers left, otherwise in the order in
    /// which they arrived.
    ///
    /// The table shows replication 0 of a simulation with the same seed, without a warm-up.
    fn observe(&self, customers: usize, seed: u64) -> Table;
}

impl QueueTables for Queue {
    #[track_caller]
    fn observe(&self, customers: usize, seed: u64) -> Table {
        self.observed(customers, seed).into()
    }
}

/// Adds `observe` to [`Balancer`].
pub trait BalancerTables {
    /// Simulates the first customers of a load balancer whose servers start empty, and returns a
    /// table with one row for each, in the order in which they left: `number` (from 0, in order of
    /// arrival), `server` (from 0), `arrival` and `departure` (times), `wait` and `service`
    /// (durations), all in units of time.
    ///
    /// The table shows replication 0 of a simulation with the same seed, without a warm-up.
    fn observe(&self, customers: usize, seed: u64) -> Table;
}

impl BalancerTables for Balancer {
    #[track_caller]
    fn observe(&self, customers: usize, seed: u64) -> Table {
        self.observed(customers, seed).into()
    }
}

/// Adds tables over time to [`RetryStorm`].
pub trait RetryStormTables {
    /// Simulates the system until the time `end`, and returns a table with one row for each
    /// interval of length `step`, both in units of time: `time` (the end of the interval),
    /// `requests`, `attempts` and `answered` (in time), all three per unit of time, and `queue`
    /// (the number waiting at the end of the interval). The numbers are means over the
    /// replications.
    ///
    /// # Panics
    /// If `end` or `step` is not a positive number, or there is no replication.
    fn observe(&self, end: f64, step: f64, replications: usize, seed: u64) -> Table;

    /// Raises the load step by step and lowers it again, which shows hysteresis: the same load can
    /// have two outcomes, depending on the past. `loads` are rates of requests per unit of time, in
    /// ascending order; each is held for `hold` units of time, first on the way up and then on the
    /// way down, without a pause.
    ///
    /// The table has one row for each load: `load`, and `up` and `down`, the share of requests from
    /// 0 to 1 that were answered in time in the second half of the time for which the load was
    /// held. The numbers are means over the replications.
    ///
    /// # Panics
    /// If there are no loads, they are not positive and in ascending order, `hold` is not positive,
    /// or there is no replication.
    fn hysteresis(&self, loads: &[f64], hold: f64, replications: usize, seed: u64) -> Table;
}

impl RetryStormTables for RetryStorm {
    #[track_caller]
    fn observe(&self, end: f64, step: f64, replications: usize, seed: u64) -> Table {
        self.observed(end, step, replications, seed).into()
    }

    #[track_caller]
    fn hysteresis(&self, loads: &[f64], hold: f64, replications: usize, seed: u64) -> Table {
        self.hysteresis_columns(loads, hold, replications, seed).into()
    }
}

/// Adds `table` to the results of simulated queues and of formulas.
pub trait MeasureTables {
    /// Returns the result as a table: for a queue one row for each measure, and for a network one
    /// row for each station.
    fn table(&self) -> Table;
}

/// The columns of a result as a table, with the warnings about them as its notes.
#[doc(hidden)]
pub fn with_warnings(columns: &dyn Fn() -> Columns) -> Table {
    let (columns, doubts) = with_doubts(columns);
    doubts.iter().for_each(Doubt::raise);
    Table::from(columns).noted(&doubts)
}

macro_rules! tables_of_columns {
    ($($measured:ty),* $(,)?) => {$(
        impl MeasureTables for $measured {
            fn table(&self) -> Table {
                with_warnings(&|| self.columns())
            }
        }

        impl Rich for $measured {
            fn bundle(&self) -> Bundle {
                self.table().bundle()
            }
        }
    )*};
}

tables_of_columns!(Theory, Estimates, Statistics, Flow<f64>, Flow<Estimate>,);

impl MeasureTables for [Estimate] {
    fn table(&self) -> Table {
        let of = |part: fn(&Estimate) -> f64| self.iter().map(part).collect::<Vec<_>>();
        Table::new("measured, with 95 % confidence intervals")
            .numbers("mean", &of(|estimate| estimate.mean))
            .numbers("±", &of(|estimate| estimate.half_width))
            .numbers("replications", &of(|estimate| estimate.n as f64))
    }
}

impl MeasureTables for Estimate {
    fn table(&self) -> Table {
        [*self].table()
    }
}

impl Rich for Estimate {
    fn bundle(&self) -> Bundle {
        self.table().bundle()
    }
}

impl Rich for Vec<Estimate> {
    fn bundle(&self) -> Bundle {
        self.table().bundle()
    }
}

/// A cell that ends in `theory()` needs no `unwrap`.
impl Rich for Result<Theory, TheoryError> {
    fn bundle(&self) -> Bundle {
        self.as_ref().map_or_else(|_| crate::display::debugged(self), Rich::bundle)
    }
}

impl Rich for Result<Flow<f64>, TheoryError> {
    fn bundle(&self) -> Bundle {
        self.as_ref().map_or_else(|_| crate::display::debugged(self), Rich::bundle)
    }
}
