//! A minimal replacement for `pillars`, imported under that name. It has the functions that generated code calls, and a
//! prelude of standard names. `src/library/base/runtime/cell/plain.rs` defines the external symbols, and `src/library/base/runtime/cell/mod.rs` explains
//! each function.

#![allow(clippy::all)]

use cell::Failure;

/// The prelude.
pub mod scope {
    pub use std::cmp::{max, min};
    pub use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap, HashSet, VecDeque};
    pub use std::prelude::rust_2024::*;
    pub use std::sync::Arc;
}

#[macro_export]
macro_rules! it {
    ($it:expr) => {
        $it
    };
}

pub mod cell {
    pub use crate::variables::*;
    use std::any::{Any, TypeId};
    use std::fmt::{Debug, Display};
    use std::panic::Location;
    use std::pin::{Pin, pin};

    type Place = (String, usize, usize);

    unsafe extern "Rust" {
        safe fn pillars_whole(cell: &mut dyn FnMut());
        safe fn pillars_run(body: &mut dyn FnMut() -> Result<(), (String, Place)>);
        safe fn pillars_tick();
        safe fn pillars_statement(words: &'static str);
        safe fn pillars_enter(is_function: bool, given: &'static str) -> Box<dyn Any>;
        fn pillars_redirect(closure: *mut usize, words: usize);
        safe fn pillars_block_on(future: Pin<&mut dyn Future<Output = ()>>);
        safe fn pillars_resident(
            id: TypeId,
            make: &mut dyn FnMut() -> &'static dyn Any,
        ) -> &'static dyn Any;
        safe fn pillars_show(value: &dyn Debug);
        safe fn pillars_shown();
    }

    pub struct Failure {
        text: String,
        at: Place,
    }

    impl<E: Display> From<E> for Failure {
        #[track_caller]
        fn from(error: E) -> Self {
            let at = Location::caller();
            let at = (at.file().to_owned(), at.line() as usize, at.column() as usize);
            Self { text: error.to_string(), at }
        }
    }

    pub fn whole(cell: impl FnOnce()) {
        let mut cell = Some(cell);
        pillars_whole(&mut || cell.take().into_iter().for_each(|cell| cell()));
    }

    pub fn run<F: FnOnce() -> Result<(), Failure>>(mut body: F) {
        // SAFETY: as in the library.
        unsafe { pillars_redirect((&raw mut body).cast(), size_of::<F>() / size_of::<usize>()) };
        let mut body = Some(body);
        pillars_run(&mut || {
            let ended = body.take().map_or(Ok(()), |body| body());
            ended.map_err(|Failure { text, at }| (text, at))
        });
    }

    pub fn tick() {
        pillars_tick();
    }

    pub use tick as tick_inline;

    pub mod provenance {
        pub enum Scope {
            Block,
            Function,
        }

        pub fn statement(words: &'static str) {
            super::pillars_statement(words);
        }

        pub fn enter(scope: Scope, given: &'static str) -> impl Sized {
            super::pillars_enter(matches!(scope, Scope::Function), given)
        }
    }

    pub fn block_on<F: Future>(future: F) -> F::Output {
        let mut output = None;
        pillars_block_on(pin!(async { output = Some(future.await) }));
        output.unwrap()
    }

    pub fn resident<T: 'static>(make: impl FnOnce() -> T) -> &'static T {
        let mut make = Some(make);
        let mut leak = || -> &'static dyn Any { Box::leak(Box::new(make.take().unwrap()())) };
        pillars_resident(TypeId::of::<T>(), &mut leak).downcast_ref().unwrap()
    }

    /// Shows the last expression. There is no `Rich` here, because a cell with such values needs the real library.
    pub mod show {
        use super::{Debug, pillars_show, pillars_shown};

        #[derive(Clone, Copy)]
        pub struct Shown<'a, T: ?Sized>(pub &'a T);

        pub trait Offered {
            type Value: ?Sized;
            fn evcxr_display(&self) -> Shown<'_, Self::Value>;
        }

        impl<T: ?Sized> Offered for &T {
            type Value = T;
            fn evcxr_display(&self) -> Shown<'_, T> {
                Shown(self)
            }
        }

        pub trait ViaRich {
            fn show_as_result(&self);
        }

        impl ViaRich for () {
            fn show_as_result(&self) {
                pillars_shown();
            }
        }

        impl ViaRich for Shown<'_, ()> {
            fn show_as_result(&self) {}
        }

        pub trait ViaDebug {
            fn show_as_result(&self);
        }

        impl<T: Debug + ?Sized> ViaDebug for &Shown<'_, T> {
            fn show_as_result(&self) {
                pillars_show(&self.0);
            }
        }
    }
}
