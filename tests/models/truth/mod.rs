//! Truth: consensus, commitment, transactions and time.

mod agreement;
mod clock_sync;
mod commit;
mod isolation_levels;
mod sagas;
mod time;
