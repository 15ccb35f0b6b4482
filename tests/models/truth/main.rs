//! Truth: consensus, commitment, transactions and time.

#[path = "../precision.rs"]
mod precision;
#[path = "../said.rs"]
mod said;

mod agreement;
mod clock_sync;
mod commit;
mod isolation_levels;
mod sagas;
mod time;
