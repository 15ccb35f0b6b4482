//! What redundancy is worth.

mod redundancy;

pub use redundancy::Redundancy;
