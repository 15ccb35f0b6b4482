//! Concurrency control: a simulated store that runs transactions at an isolation level, with locks
//! or with snapshots. [`pillars_protocol::tools::isolation`] checks the histories that it produces.

mod engine;
mod locks;
mod program;
mod snapshots;
mod store;
mod survey;

pub use program::{Program, Step};
pub use store::{Execution, Store};
pub use survey::{AnomalyRates, TransactionWorkload};
