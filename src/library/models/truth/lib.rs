//! The pillar Truth: consensus, transactions and time.
//! Cells know this crate as `pillars::truth`.

pub mod agreement;
pub mod byzantine;
pub mod commit;
pub mod election;
pub mod time;
pub mod transactions;
