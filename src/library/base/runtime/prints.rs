//! Stand-ins for the functions behind `print!` and `eprint!`, through which the text of a protocol's handlers stays with
//! their steps. If the functions are not found under their known names, all text goes to its stream.

use crate::print_macros::{to_stderr, to_stdout};
use crate::waits::standard::private_symbol;
use std::fmt::Arguments;

type Print = fn(Arguments);

/// Pairs of addresses: a function of the standard library, and its stand-in for cells.
pub(crate) fn stand_ins() -> impl Iterator<Item = (usize, usize)> {
    let all: [(&str, Print); 2] =
        [("_RNvNtNt@2io5stdio6__print", to_stdout), ("_RNvNtNt@2io5stdio7__eprint", to_stderr)];
    all.into_iter().filter_map(|(symbol, own)| Some((private_symbol(symbol)?, own as usize)))
}
