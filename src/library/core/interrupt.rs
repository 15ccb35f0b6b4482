//! Interrupts long computations when the user asks for it.

use super::watchdog::{self, ATTENTION};
use std::cell::Cell;
use std::panic;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// The bit of [`ATTENTION`] that stands for an interrupt.
const RAISED: i64 = i64::MIN;

/// Whether an interrupt has ended a computation.
static MET: AtomicBool = AtomicBool::new(false);

/// Tells whether the calling thread goes on despite an interrupt.
#[doc(hidden)]
pub static IS_SPARED: OnceLock<fn() -> bool> = OnceLock::new();

/// The payload with which [`tick`] unwinds.
#[derive(Debug)]
pub struct Interrupted;

/// Asks the running computation to end at its next [`tick`]. It may be called from a signal
/// handler.
pub fn raise() {
    ATTENTION.fetch_or(RAISED, Ordering::Relaxed);
}

/// Returns whether an interrupt has been raised and not been cleared.
pub fn is_raised() -> bool {
    ATTENTION.load(Ordering::Relaxed) & RAISED != 0
}

/// Returns whether an interrupt has ended a computation on any thread since the last call.
pub fn was_met() -> bool {
    MET.swap(false, Ordering::Relaxed)
}

thread_local! {
    #[doc(hidden)]
    pub static IS_REPORTED: Cell<bool> = const { Cell::new(false) };
}

/// Returns whether a panic on this thread would be caught and reported as a violated guarantee. A panic
/// hook then has nothing to show.
pub fn is_reported() -> bool {
    IS_REPORTED.get()
}

/// Clears an interrupt that came too late.
pub fn clear() {
    ATTENTION.fetch_and(!RAISED, Ordering::Relaxed);
}

/// Ends the cell here if the user has interrupted it. Long loops call it regularly; it costs one
/// relaxed load.
#[inline(always)]
pub fn tick() {
    if ATTENTION.load(Ordering::Relaxed) != 0 {
        attend();
    }
}

#[cold]
#[inline(never)]
fn attend() {
    tick_inline();
}

/// Like [`tick`], but it always counts, and makes no call. The optimiser looks up the thread's counter once before a loop, so
/// a loop runs the same instructions inside a handler and outside.
#[doc(hidden)]
#[inline]
pub fn tick_inline() {
    let left = watchdog::count();
    if (left | ATTENTION.load(Ordering::Relaxed)) < 0 {
        stop(left >= 0);
    }
}

#[cold]
#[inline(never)]
fn stop(has_ticks_left: bool) {
    // Do not unwind a second time: a destructor that calls `tick` during unwinding must run to completion.
    if std::thread::panicking() {
        return;
    }
    if is_raised() && !IS_SPARED.get().is_some_and(|is_spared| is_spared()) {
        MET.store(true, Ordering::Relaxed);
        panic::resume_unwind(Box::new(Interrupted));
    }
    assert!(has_ticks_left, "{}", watchdog::ENDLESS);
}
