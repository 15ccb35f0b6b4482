//! Sliders and drop-down lists that control a figure without compiling the cell again.

mod controls;
#[cfg(unix)]
mod explore;
#[cfg(unix)]
#[doc(hidden)]
pub mod kept;
#[cfg(unix)]
#[doc(hidden)]
pub mod model;
#[cfg(unix)]
#[doc(hidden)]
pub mod panel;
#[cfg(unix)]
#[doc(hidden)]
pub mod record;

#[cfg(unix)]
pub use crate::rich::controls::{explore, interact};
pub use controls::{Choice, Control, Controls, Slider, Steps, choice, slider};
#[cfg(unix)]
#[doc(hidden)]
pub use explore::explored;
