//! Byzantine faults, in which nodes lie: generals with oral messages,
//! and payments on a blockchain.

mod confirmations;
mod oral;

pub use confirmations::{
    confirmations_needed, double_spend, double_spend_poisson, simulate_double_spend,
};
pub use oral::{OralMessages, OralVerdict};
