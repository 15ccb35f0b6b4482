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

pub mod chart;
pub mod display;
#[cfg(all(unix, not(pillars_kernel)))]
mod evcxr;
pub mod experiment;
mod fields;
pub mod interact;
#[cfg(unix)]
pub mod labs;
pub mod outage;
pub mod prelude;
#[cfg(unix)]
pub mod processes;
#[cfg(unix)]
pub mod real;
#[path = "../base/rich/mod.rs"]
mod rich;
mod runs;
#[cfg(unix)]
#[path = "../base/runtime/scope.rs"]
pub mod scope;
#[cfg(unix)]
pub mod warm;

// The manifest names these only for their features.
#[cfg(unix)]
use pollster as _;
use {base64 as _, chrono as _, pillars_data as _, pillars_ipc as _};

#[cfg(unix)]
pub mod cell {
    //! The runtime of a cell. The code that the engine generates around a cell calls it; users do not need it.

    pub use pillars_base::cell::*;

    pub mod show {
        //! Shows the value of a cell's last expression.

        pub use crate::rich::result::ViaRich;
        pub use pillars_base::cell::show::*;
    }
}

#[cfg(unix)]
use pillars_base::{builds, fault};
use pillars_charts::text;

#[cfg(unix)]
pub use pillars_base::{allocator, harness, runner};
#[cfg(unix)]
#[doc(hidden)]
pub use pillars_base::{it, print_macros};
pub use pillars_base::{plotters, style, table};
/// The crate behind [`prelude::json!`]: `use pillars::serde_json::Value;`.
pub use serde_json;

pub use pillars_models::{control, data, intelligence, request, state, stores, tools, truth, work};
