//! Compiles and runs cells. [`Rust`] is the interpreter behind the kernel. It calls rustc and a linker directly, compiles
//! against the prebuilt [`library`], and runs cells in a child process that is linked to that library. This crate uses no
//! sockets, and does not itself depend on the library for cells. After a crash, `recovery.rs` says which
//! variables can be computed again.
//!
//! ```no_run
//! // A kernel for Rust: what `pillars kernel` is.
//! let connection = pillars_jupyter::read_connection("connection.json".as_ref())?;
//! pillars_jupyter::serve(&connection, Box::new(pillars_engine::Rust::new()), None)?;
//! # Ok::<(), pillars_jupyter::StartError>(())
//! ```
//!
//! `cargo run -p pillars-engine --example cells -- FILE` runs cells without Jupyter. ARCHITECTURE.md describes the design.

mod ahead;
mod compiler;
mod definitions;
pub mod diagnostics;
mod ensure_library;
mod errors;
mod external;
mod guards;
mod history;
pub mod interpreter;
pub mod interrupt;
pub mod kinds;
pub mod language;
pub mod lines;
mod loading;
mod optimiser;
mod plain;
pub mod polars;
mod prepare;
mod read;
mod recovery;
mod scratch;
mod session;
mod settle;
pub mod sharing;
pub mod statements;
mod step;
mod syntax;
mod types;
pub mod variable;

pub use compiler::mir_types;
pub use interpreter::Rust;
pub use interpreter::self_test;
pub use loading::{failure, with_loaded};
pub use pillars_completion as assistant;
use pillars_parse as parse;
pub use pillars_prebuild as library;
use pillars_process as process;
