//! The prelude that replaces the standard library's in a cell that uses polars.

pub use crate::prelude::*;
#[cfg(not(target_os = "linux"))]
pub use pillars::print_macros::{dbg, eprint, eprintln, print, println};
pub use std::prelude::rust_2024::*;
