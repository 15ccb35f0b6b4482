//! Stand-ins for the functions in which the standard library sleeps, joins a thread, and waits for a condition variable.
//!
//! A sleep and a join may panic, so an interrupt may unwind them. Other waits must not unwind: a channel keeps a pointer to
//! the waiting thread's stack, and so does a thread pool that waits for a condition variable. A condition variable and
//! `thread::park` allow spurious wakeups instead, after which the cell reaches a tick. A channel allows neither.
//!
//! Two of the functions are private. If one is not found under its known name, no wait can be interrupted.

use super::locked;
use pillars_core::interrupt;
use pillars_unix::Joinable;
use std::sync::{Condvar, Mutex, OnceLock};
use std::thread::{self, Thread};
use std::time::{Duration, Instant};

/// How long a thread waits before it looks for an interrupt again.
const SLICE: Duration = Duration::from_millis(50);

/// The private functions, by their symbols with `@` for the name of the standard library.
const JOIN: &str = "_RNvMs0_NtNtNt@3sys6thread4unixNtB5_6Thread4join";
const WAIT: &str = "_RNvMNtNtNtNt@3sys4sync7condvar5futexNtB2_7Condvar4wait";

/// The end of the symbol of `thread::sleep`, which tells that name.
const SLEEP: &str = "6thread9functions5sleep";

/// The standard library's own function that waits for a condition variable, with a mutex.
static REAL_WAIT: OnceLock<fn(&Condvar, *const ())> = OnceLock::new();

/// The thread that runs cells.
static MAIN: OnceLock<Thread> = OnceLock::new();

/// The address of the condition variable for which that thread waits, or 0.
static CONDVAR: Mutex<usize> = Mutex::new(0);

/// The address of an item of the standard library, by its symbol with `@` for that library's name.
pub(crate) fn private_symbol(symbol: &str) -> Option<usize> {
    let known = pillars_unix::symbol_at(thread::sleep as *const () as usize)?;
    let library = known.strip_prefix("_RNvNtNt")?.strip_suffix(SLEEP)?;
    pillars_unix::address_of(&symbol.replace('@', library))
}

/// Pairs of addresses: a function of the standard library, and its stand-in for cells. The thread that runs cells calls this.
pub(crate) fn stand_ins() -> Option<[(usize, usize); 3]> {
    let (real_join, real_wait) = (private_symbol(JOIN)?, private_symbol(WAIT)?);
    // SAFETY: this is the function's signature, with a wrapper in the place of its only field.
    REAL_WAIT.get_or_init(|| unsafe {
        std::mem::transmute::<usize, fn(&Condvar, *const ())>(real_wait)
    });
    MAIN.get_or_init(thread::current);
    Some([
        (thread::sleep as *const () as usize, sleep as *const () as usize),
        (real_join, join as *const () as usize),
        (real_wait, wait as *const () as usize),
    ])
}

/// Wakes the thread that runs cells from `thread::park` and from a condition variable.
pub(super) fn wake() {
    MAIN.get().inspect(|thread| thread.unpark());
    let condvar = locked(&CONDVAR);
    // SAFETY: the waiting thread borrows the condition variable until it gets the lock and removes the address.
    unsafe { (*condvar as *const Condvar).as_ref() }.inspect(|it| it.notify_all());
}

fn end_if_interrupted() {
    if interrupt::is_raised() {
        interrupt::tick();
    }
}

fn sleep(duration: Duration) {
    let begin = Instant::now();
    while let Some(left) = duration.checked_sub(begin.elapsed()).filter(|left| !left.is_zero()) {
        thread::sleep(left.min(SLICE));
        end_if_interrupted();
    }
}

fn join(thread: usize) {
    // SAFETY: the real function takes the thread by value.
    let mut running = Some(unsafe { Joinable::new(thread) });
    while let Some(thread) = running {
        running = thread.join_within(SLICE).err();
        end_if_interrupted();
    }
}

fn wait(condvar: &Condvar, mutex: *const ()) {
    let real = REAL_WAIT.get().expect("the real function is known before its stand-in is used");
    if MAIN.get().is_none_or(|main| main.id() != thread::current().id()) {
        return real(condvar, mutex);
    }
    *locked(&CONDVAR) = std::ptr::from_ref(condvar).expose_provenance();
    real(condvar, mutex);
    *locked(&CONDVAR) = 0;
}
