//! The prelude of a cell: that of the standard library and the names of this library. Names that
//! the user defines or imports take precedence.

pub use crate::prelude::*;
#[cfg(not(target_os = "linux"))]
pub use crate::print_macros::{dbg, eprint, eprintln, print, println};
pub use std::prelude::rust_2024::*;
