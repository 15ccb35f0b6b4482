//! Byzantine faults, in which nodes lie: generals with oral messages, a replicated store (PBFT),
//! and payments on a blockchain.

mod confirmations;
mod oral;
mod pbft;

pub use confirmations::{
    confirmations_needed, double_spend, double_spend_poisson, simulate_double_spend,
};
pub use oral::{OralMessages, OralVerdict};
pub use pbft::{Baggage, ByzantineFault, Certificate, Pbft, PbftMessage, pbft_messages};
