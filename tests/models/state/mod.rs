//! State: placement, caches, quorums and staleness.

mod caches;
mod learned_caches;
mod pbs_table;
mod placement;
mod quorum_checks;
mod quorums;
mod replication;
mod staleness;
mod staleness_published;
