//! Control: feedback, overload, failure detection and operations.

mod deployment;
mod detectors;
mod feedback;
mod gossip;
mod observability;
mod operations;
mod overload;
mod overload_checks;
mod scheduling;
