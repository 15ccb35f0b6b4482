//! Shows the value of a cell's last expression. It uses the first of these that the type has: a method `evcxr_display`
//! (its own or from a user's trait), `Rich`, or `Debug`.
//!
//! The choice is made by autoref specialisation in `(&(&value).evcxr_display()).show_as_result()`. The first call finds
//! the type's own method if there is one. Otherwise it finds [`Offered`] on the reference, which wraps the value in
//! [`Shown`]. The wrapper is never a reference itself, so the second call always tries `Rich` first, and finds `Debug`
//! after one more autoref.

use crate::display::{self, Bundle};
pub use crate::rich::result::ViaRich;
use pillars_ipc::Message;
use std::any::type_name;
use std::fmt::Debug;

/// A value to be shown.
#[derive(Clone, Copy, Debug)]
pub struct Shown<'a, T: ?Sized>(pub &'a T);

/// The fallback for types without their own `evcxr_display`.
pub trait Offered {
    /// The type behind the reference.
    type Value: ?Sized;

    /// Wraps the value, so that it is shown with `Rich` or `Debug`.
    fn evcxr_display(&self) -> Shown<'_, Self::Value>;
}

impl<T: ?Sized> Offered for &T {
    type Value = T;

    #[inline(always)]
    fn evcxr_display(&self) -> Shown<'_, T> {
        Shown(self)
    }
}

/// Shows a bundle as the cell's result.
pub fn result(bundle: &Bundle) {
    display::show_result(bundle);
}

/// Reports that the cell's value has printed itself.
pub fn by_itself() {
    display::send(&Message::ShownByItself);
}

/// The fallback for all other types with `Debug`. Method lookup finds it after one more autoref.
pub trait ViaDebug {
    /// Shows the value's `{:?}` as the cell's result.
    fn show_as_result(&self);
}

impl<T: Debug + ?Sized> ViaDebug for &Shown<'_, T> {
    #[inline(always)]
    fn show_as_result(&self) {
        debug(&self.0, type_name::<T>());
    }
}

#[inline(never)]
fn debug(value: &dyn Debug, type_name: &str) {
    typed(crate::display::debugged(value), type_name);
}

/// Shows the bundle of a value of this type as the cell's result.
#[inline(never)]
pub fn typed(bundle: Bundle, type_name: &str) {
    result(&crate::display::typed(bundle, type_name));
}
