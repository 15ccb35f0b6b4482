//! The base of the library for cells: the runtime of cells, and the queues, charts, tables and claims. The crate `pillars`
//! re-exports all of it under the same paths, and adds the tools for protocols and the other models.
//!
//! The base is compiled first. While the rest is being compiled, cells import the base under the name `pillars`.

#![cfg_attr(not(unix), allow(dead_code, reason = "the modules that need a kernel use the rest"))]

// Such a library would notice no effects, and a recovery would repeat them all.
#[cfg(all(pillars_kernel, not(feature = "notebook")))]
compile_error!("the program `pillars` is older than these sources: install it again from them");

// The module `rich` is also a part of `pillars`, and names this crate as that one does.
extern crate self as pillars_base;

// What readers call.
#[cfg(unix)]
mod ask;
pub mod chart;
#[cfg(unix)]
mod comm;
mod content;
pub mod display;
pub mod experiment;
pub mod interact;
mod layout;
pub mod prelude;
#[cfg(unix)]
mod progress;
mod rich;
pub mod table;

// What runs cells. Compiled cells and the engine name these modules, so the folder is no part of their paths.
#[cfg(unix)]
#[path = "runtime/allocator.rs"]
pub mod allocator;
#[cfg(unix)]
#[doc(hidden)]
#[path = "runtime/builds.rs"]
pub mod builds;
#[cfg(unix)]
#[path = "runtime/calls.rs"]
mod calls;
#[cfg(unix)]
#[path = "runtime/cell/mod.rs"]
pub mod cell;
#[cfg(unix)]
#[path = "runtime/effects.rs"]
mod effects;
#[cfg(unix)]
#[doc(hidden)]
#[path = "runtime/fault.rs"]
pub mod fault;
#[cfg(unix)]
#[path = "runtime/harness.rs"]
pub mod harness;
#[cfg(unix)]
#[path = "runtime/hash_keys.rs"]
mod hash_keys;
#[cfg(all(target_os = "linux", feature = "notebook"))]
#[path = "runtime/hashing.rs"]
mod hashing;
#[cfg(unix)]
#[path = "runtime/inputs.rs"]
mod inputs;
#[cfg(unix)]
#[path = "runtime/own_files.rs"]
mod own_files;
#[cfg(unix)]
#[doc(hidden)]
#[path = "runtime/print_macros.rs"]
pub mod print_macros;
#[cfg(target_os = "linux")]
#[path = "runtime/prints.rs"]
mod prints;
#[cfg(unix)]
#[path = "runtime/requests.rs"]
mod requests;
#[cfg(unix)]
#[path = "runtime/runner.rs"]
pub mod runner;
#[cfg(unix)]
#[path = "runtime/scope.rs"]
pub mod scope;
#[cfg(all(target_os = "linux", feature = "notebook"))]
#[path = "runtime/stdin.rs"]
mod stdin;
#[path = "runtime/style.rs"]
pub mod style;
#[cfg(unix)]
#[path = "runtime/surroundings.rs"]
mod surroundings;
#[cfg(unix)]
#[path = "runtime/waits/mod.rs"]
mod waits;

use pillars_charts::text;

pub use chart::plotters;
pub use serde_json;
pub use {pillars_state as state, pillars_work as work};

pub mod tools {
    //! The part of `pillars::tools` that knows no protocols.

    pub use pillars_core::{columns, doubt, interrupt, number, process, progress, sim, theory};
}
