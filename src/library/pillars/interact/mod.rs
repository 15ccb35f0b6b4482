//! Sliders and drop-down lists that control a figure without compiling the cell again. [`explore`]
//! draws the figure for every position in advance, so it also works in saved pages. [`interact`]
//! draws it when a control moves, which needs a running kernel. Its widgets are those of
//! ipywidgets, which JupyterLab and other front ends support. So are those with which [`Play`] lets
//! the reader choose each step of a protocol, or disturb a [`LiveView`].

mod live;
mod play;

#[cfg(unix)]
pub use crate::rich::controls::{explore, interact};
pub use live::LiveView;
pub use pillars_base::interact::*;
pub use play::Play;
#[doc(hidden)]
pub use play::page;
