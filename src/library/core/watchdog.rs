//! Stops a handler that loops for ever.
//!
//! The loops and functions of a cell take a *tick* of `interrupt`. While a [`Watch`] exists, every tick is counted. So
//! whether a handler is stopped depends neither on the machine nor on optimisation.

use std::cell::Cell;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

/// `tick` counts only if this is not 0. The sign bit is an interrupt, and the other bits count the watches.
pub(super) static ATTENTION: AtomicI64 = AtomicI64::new(0);

/// The ticks that a handler may take.
const MOST: i64 = 5_000_000;

/// The message of the panic that stops a handler.
pub const ENDLESS: &str = "a handler has not returned after 5,000,000 iterations and calls; it must return, \
                           and wait for a message or a timer instead of looping";

thread_local! {
    /// The ticks that this thread has left. Outside of a handler they never run out.
    static LEFT: Cell<i64> = const { Cell::new(i64::MAX) };
}

/// Handlers are watched while a value of this type exists.
pub struct Watch(());

impl Watch {
    pub fn begin() -> Self {
        ATTENTION.fetch_add(1, Relaxed);
        Self(())
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        ATTENTION.fetch_sub(1, Relaxed);
    }
}

/// Runs a handler, which panics with [`ENDLESS`] if it does not return.
#[inline]
pub fn watched<T>(handler: impl FnOnce() -> T) -> T {
    struct Restore(i64);
    impl Drop for Restore {
        #[inline]
        fn drop(&mut self) {
            LEFT.set(self.0);
        }
    }
    let _outer = Restore(LEFT.replace(MOST));
    handler()
}

/// Counts a tick, and returns how many the thread has left. The result is negative if this was one too many.
#[inline(always)]
pub(super) fn count() -> i64 {
    let left = LEFT.get().wrapping_sub(1);
    LEFT.set(left);
    left
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_handler_is_stopped_at_exactly_one_tick_too_many() {
        let _watch = Watch::begin();
        let kinds = [crate::interrupt::tick, crate::interrupt::tick_inline];
        let ticks = |count: i64| (0..count).for_each(|nth| kinds[nth as usize % 2]());
        watched(|| ticks(MOST));
        let stopped = std::panic::catch_unwind(|| watched(|| ticks(MOST + 1))).unwrap_err();
        assert_eq!(stopped.downcast_ref::<String>().unwrap(), ENDLESS);
        ticks(MOST + 1);
    }
}
