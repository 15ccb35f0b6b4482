//! Truth: consensus, commitment, transactions and time.

#[path = "../precision.rs"]
mod precision;
#[path = "../said.rs"]
mod said;
#[path = "../seeds.rs"]
mod seeds;

mod agreement;
mod availability;
mod broken;
mod byzantine;
mod clock_sync;
mod commit;
mod isolation_levels;
mod paxos;
mod raft;
mod safety;
mod sagas;
mod time;
