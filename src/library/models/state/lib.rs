//! The pillar State: placement, quorums and staleness.
//! Cells know this crate as `pillars::state`.

pub mod placement;
pub mod quorum;
pub mod staleness;
