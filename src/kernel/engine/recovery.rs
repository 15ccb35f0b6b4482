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
//!
//! Only a run that has touched nothing but plain data (`definitions/content.rs`) can be needless. A
//! run with a side effect is skipped, which puts in doubt all values that may share state with its
//! own. The process notices effects because it has stand-ins for those functions of the C library
//! (`src/shared/unix/effects.rs`), and during a replay it ends rather than have one. Where there
//! are no stand-ins, a run is judged by its text, and is skipped if it may call *foreign code*: an
//! added crate or a C library.
//!
//! Sleeps and joins have stand-ins too, so that an interrupt can unwind them. A wait
//! for a channel must not unwind, so interrupting it restarts the process
//! (`src/library/base/runtime/waits/standard.rs`).

pub mod doubt;
pub mod ledger;
pub mod log;
pub mod report;
