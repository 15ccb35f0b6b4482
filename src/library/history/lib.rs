//! Histories of operations and of transactions, and the checkers for their consistency and isolation.

pub mod consistency;
pub mod isolation;
