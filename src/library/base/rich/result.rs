//! Shows the value of a cell's last expression if it is [`Rich`]. `runtime/cell/show.rs` explains how it is chosen.

use super::Rich;
use pillars_base::cell::show::{Shown, by_itself, typed};
use std::any::type_name;

/// Shows types that implement [`Rich`], and handles values that have printed themselves.
pub trait ViaRich {
    /// Shows the value as the cell's result.
    fn show_as_result(&self);
}

impl<T: Rich + ?Sized> ViaRich for Shown<'_, T> {
    fn show_as_result(&self) {
        typed(self.0.bundle(), type_name::<T>());
    }
}

/// A type's own `evcxr_display` returns `()`. The output that it printed is the cell's result.
impl ViaRich for () {
    fn show_as_result(&self) {
        by_itself();
    }
}
