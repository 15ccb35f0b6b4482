//! Lets an interrupt end a cell that waits. Such a cell reaches no tick, so it is woken and then unwinds, as it would in a
//! loop.

#[cfg(target_os = "linux")]
pub(crate) mod standard;
#[cfg(target_os = "linux")]
pub(crate) mod threads;

use pillars_core::interrupt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Context, Waker};

/// The waker of the future that the cell awaits.
static AWAITED: Mutex<Option<Waker>> = Mutex::new(None);

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Ends the cell if it has been interrupted, and otherwise arranges that an interrupt wakes its future.
pub(crate) fn before_poll(context: &Context) {
    *locked(&AWAITED) = Some(context.waker().clone());
    interrupt::tick();
}

/// Wakes the cell if it has been interrupted. A signal handler could not do that, so a thread calls this regularly.
pub(crate) fn wake_if_interrupted() {
    if interrupt::is_raised() {
        locked(&AWAITED).take().into_iter().for_each(Waker::wake);
        #[cfg(target_os = "linux")]
        standard::wake();
    }
}
