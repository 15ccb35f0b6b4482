//! The pillar State: placement, quorums and replication.
//! Cells know this crate as `pillars::state`.

pub mod placement;
pub mod protocols;
pub mod quorum;
pub mod staleness;
