//! Computes the variables again after a crash, by a *replay* of the session's runs in a new process.
//!
//! | part | its job |
//! |---|---|
//! | `log` | records what each run has touched, and chooses the runs to repeat |
//! | `ledger` | follows the replay, and knows which values are back, which may differ, and which are lost |
//! | `doubt` | finds the reasons why a run may give something else the second time |
//! | `report` | tells the user |
//!
//! `interpreter/replay.rs` drives the new process.

pub mod doubt;
pub mod ledger;
pub mod log;
pub mod report;
