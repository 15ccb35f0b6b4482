//! The printing macros of cells on systems where `prints.rs` cannot replace the functions behind those of the standard
//! library. Through them, the text of a protocol's handlers stays with their steps.

use pillars_core::printing::takes_print;
use std::fmt::Arguments;

pub use crate::{
    __dbg as dbg, __eprint as eprint, __eprintln as eprintln, __print as print,
    __println as println,
};

pub fn to_stdout(text: Arguments) {
    if !takes_print(text) {
        std::print!("{text}");
    }
}

pub fn to_stderr(text: Arguments) {
    if !takes_print(text) {
        std::eprint!("{text}");
    }
}

#[doc(hidden)]
#[macro_export]
macro_rules! __print {
    ($($text:tt)*) => {{
        $crate::print_macros::to_stdout(::std::format_args!($($text)*));
    }};
}

#[doc(hidden)]
#[macro_export]
macro_rules! __println {
    () => { $crate::__print!("\n") };
    ($($text:tt)*) => { $crate::__print!("{}\n", ::std::format_args!($($text)*)) };
}

#[doc(hidden)]
#[macro_export]
macro_rules! __eprint {
    ($($text:tt)*) => {{
        $crate::print_macros::to_stderr(::std::format_args!($($text)*));
    }};
}

#[doc(hidden)]
#[macro_export]
macro_rules! __eprintln {
    () => { $crate::__eprint!("\n") };
    ($($text:tt)*) => { $crate::__eprint!("{}\n", ::std::format_args!($($text)*)) };
}

#[doc(hidden)]
#[macro_export]
macro_rules! __dbg {
    () => { $crate::__eprintln!("[{}]", ::std::panic::Location::caller()) };
    ($shown:expr $(,)?) => {
        // Unlike `let`, `match` keeps the temporaries of the expression alive.
        match $shown {
            value => {
                let (place, code) = (::std::panic::Location::caller(), ::std::stringify!($shown));
                $crate::__eprintln!("[{}] {} = {:#?}", place, code, &value);
                value
            }
        }
    };
    ($($shown:expr),+ $(,)?) => { ($($crate::__dbg!($shown)),+) };
}
