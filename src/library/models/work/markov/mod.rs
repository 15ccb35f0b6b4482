//! Finite Markov chains of your own, in discrete or continuous time.

mod balance;
mod bicgstab;
mod chain;
mod distribution;
mod error;
mod iteration;
mod ordering;
mod rows;
mod transient;
mod transitions;
mod wide;

pub use chain::MarkovChain;
pub use distribution::StateDistribution;
pub use error::ChainError;
