//! The library for cells: the models of `pillars-models`, with charts, tables, claims and
//! interactive figures.
//!
//! ```
//! use pillars::prelude::*; // every cell has these names in scope
//! let wait = sweep("utilization ρ", &[0.5, 0.8, 0.9])
//!     .measured("simulated", |load| Queue::mm1(load, 1.0).simulate(Trials::new(20, 50_000)).wait)
//!     .exact("ρ / (1 - ρ)", |load| load / (1.0 - load));
//! claim("Theory and simulation agree.", wait.largest_error_in_half_widths() < 2.0);
//! display(wait.chart("mean wait Wq (service times)"));
//! ```
//!
//! | module | contents |
//! |---|---|
//! | [`prelude`] | every name that a cell has in scope |
//! | [`experiment`] | sweeps, claims, and the measures of simulations |
//! | [`outage`] | the search for a short fault after which a system does not recover |
//! | [`chart`], [`table`] | charts, panels, heat maps, timelines, space-time diagrams, and tables |
//! | [`processes`] | actors on a real network |
//! | [`real`] | other people's servers: starting them, cutting their links, and recording their clients |
//! | [`labs`] | the five labs and their judge |
//! | [`interact`] | sliders and drop-down lists that control a figure, and playing the adversary |
//! | [`display`] | what a cell shows, and in which formats |
//! | [`tools`] | random numbers and statistics, the cluster simulator, history checkers, the fuzzer, the model checker |
//! | [`work`], [`state`], [`truth`], [`control`], [`intelligence`], [`request`] | the models of the five pillars, and of a request through all of them |
//! | [`cell`], [`harness`], [`runner`], [`allocator`], [`style`], [`warm`] | the runtime that the engine calls around a cell, and code that it compiles in advance |
//!
//! Outside [`processes`] and [`real`], every result depends only on the arguments: random numbers
//! come from named streams of a seed, results from several threads are put in order, and no clock,
//! path or address appears in an output.
//!
//! The feature `notebook` replaces two functions of the C library, and thereby fixes the keys of all
//! hash maps in the program. Only the kernel and exported notebooks enable it.
//!
//! The library also compiles to WebAssembly, for the boards of the book. A page has no kernel, no
//! processes, no files and no fonts, so the modules that need them exist only under `cfg(unix)`.

#![cfg_attr(not(unix), allow(dead_code, reason = "the modules that need a kernel use the rest"))]

// Such a library would notice no effects, and a recovery would repeat them all.
#[cfg(all(pillars_kernel, not(feature = "notebook")))]
compile_error!("the program `pillars` is older than these sources: install it again from them");

// What readers call.
#[cfg(unix)]
mod ask;
pub mod chart;
#[cfg(unix)]
mod comm;
mod content;
pub mod display;
#[cfg(all(unix, not(pillars_kernel)))]
mod evcxr;
pub mod experiment;
mod fields;
pub mod interact;
#[cfg(unix)]
pub mod labs;
mod layout;
pub mod outage;
pub mod prelude;
#[cfg(unix)]
pub mod processes;
#[cfg(unix)]
mod progress;
#[cfg(unix)]
pub mod real;
mod runs;
mod show;
pub mod table;

// What runs cells. Compiled cells and the engine name these modules, so the folder is no part of their paths.
#[cfg(unix)]
#[path = "runtime/allocator.rs"]
pub mod allocator;
#[cfg(unix)]
#[path = "runtime/builds.rs"]
mod builds;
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
#[path = "runtime/fault.rs"]
mod fault;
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
#[cfg(unix)]
#[path = "runtime/warm.rs"]
pub mod warm;

use pillars_charts::text;

pub use chart::plotters;
/// The crate behind [`prelude::json!`]: `use pillars::serde_json::Value;`.
pub use serde_json;

pub use pillars_models::{control, data, intelligence, request, state, stores, tools, truth, work};
