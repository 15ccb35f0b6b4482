//! Runs a handler so that its panics, its endless loops and its prints stay with its step.

use crate::cluster::caught;
use pillars_core::printing::{keeping, silently};
use pillars_core::watchdog::watched;

/// Runs a handler for a checker: its prints are ignored, and a panic or an endless loop is a broken promise.
#[inline]
pub(crate) fn checked<T>(handler: impl FnOnce() -> T) -> Result<T, (&'static str, String)> {
    silently(|| caught(|| watched(handler)))
}

/// The same for a replay. Also returns what the handler has printed.
pub(crate) fn replayed<T>(
    handler: impl FnOnce() -> T,
) -> (Result<T, (&'static str, String)>, String) {
    keeping(|| caught(|| watched(handler)))
}
