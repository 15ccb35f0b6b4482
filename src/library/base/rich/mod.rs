//! The trait [`Rich`], and the functions that are generic in it.
//!
//! This folder is a module of two crates: of `pillars-base`, and of `pillars-course` on top of it. Rust lets a crate
//! implement a trait only for its own types, unless the trait is its own. With a trait of its own, the upper crate can show
//! the results of the tools for protocols, which the base must not wait for. A cell sees only the trait of the crate that it
//! imports. The code here has no state, and leaves the work to the base.

#[cfg(unix)]
pub mod controls;
#[cfg(unix)]
pub mod result;
mod standard;

use pillars_base::display::{Bundle, replace, show};

/// Types that a notebook shows as figures, tables or formatted text. Implement it for a type of
/// your own to control how a cell shows its values.
///
/// ```
/// # use pillars::prelude::*;
/// struct Celsius(f64);
/// impl Rich for Celsius {
///     fn bundle(&self) -> Bundle {
///         Bundle::plain(format!("{} °C", self.0)).with("text/html", format!("<b>{} °C</b>", self.0))
///     }
/// }
/// display(Celsius(21.5));
/// ```
pub trait Rich {
    /// Returns the formats in which the value is shown.
    fn bundle(&self) -> Bundle;
}

macro_rules! shown_as_what_is_inside {
    ($($pointer:ty),*) => {
        $(impl<T: Rich + ?Sized> Rich for $pointer {
            fn bundle(&self) -> Bundle {
                (**self).bundle()
            }
        })*
    };
}

shown_as_what_is_inside!(&T, Box<T>, std::rc::Rc<T>, std::sync::Arc<T>);

/// An output that was built by hand.
impl Rich for Bundle {
    fn bundle(&self) -> Bundle {
        self.clone()
    }
}

/// The unit value shows nothing, so a cell may end in `if`, `for` or a function call.
impl Rich for () {
    fn bundle(&self) -> Bundle {
        Bundle::default()
    }
}

/// Types that [`display`] can show: all that implement [`Rich`], and types of other libraries, such
/// as data frames. The compiler finds `By`, which distinguishes the two.
pub trait Shows<By> {
    /// Returns the formats in which the value is shown.
    fn forms(&self) -> Bundle;
}

/// Marks types that implement [`Rich`].
#[derive(Debug)]
pub struct ByRich;

impl<T: Rich + ?Sized> Shows<ByRich> for T {
    fn forms(&self) -> Bundle {
        self.bundle()
    }
}

/// An output that can be replaced later, also from another cell; returned by [`display`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handle {
    id: String,
}

impl Handle {
    /// Replaces the output by another value.
    pub fn update<By>(&self, value: impl Shows<By>) {
        replace(&self.id, &value.forms());
    }
}

/// A handle shows nothing, so a cell may end in `display(..)`.
impl Rich for Handle {
    fn bundle(&self) -> Bundle {
        Bundle::default()
    }
}

/// Shows a value below the cell immediately; a cell may show several. The last expression of a cell
/// is shown without it. Keep the returned handle to replace the output later.
///
/// ```
/// # use pillars::prelude::*;
/// let status = display("running");
/// status.update("done");
/// ```
pub fn display<By>(value: impl Shows<By>) -> Handle {
    Handle { id: show(&value.forms()) }
}
