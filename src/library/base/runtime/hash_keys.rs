//! Gives a repeated cell the hash maps that it had the first time.
//!
//! Each thread has a counter, from which every new map takes its key, and so its order. A replay skips some cells, and must
//! therefore set that counter. It is private to the standard library.

use std::cell::Cell;
use std::ptr::NonNull;

thread_local! {
    /// The counter of the thread that runs cells, if it has been found.
    static COUNTER: Cell<Option<NonNull<u64>>> = const { Cell::new(None) };
}

/// Finds this thread's counter by its symbol, and checks that it counts.
#[cfg(target_os = "linux")]
pub(crate) fn find() {
    use std::hash::RandomState;
    const SYMBOL: &str =
        "_RNvNCNKNvNvMNtNt@4hash6randomNtBa_11RandomState3new4KEYS0s_023___RUST_STD_INTERNAL_VAL";

    let address = crate::waits::standard::private_symbol(SYMBOL);
    COUNTER.set(address.and_then(|it| NonNull::new(std::ptr::with_exposed_provenance_mut(it))));

    let after_one_map = || {
        std::hint::black_box(RandomState::new());
        next()
    };
    match after_one_map().zip(after_one_map()) {
        Some((first, second)) if second == first.wrapping_add(1) => set(first.wrapping_sub(1)),
        _ => COUNTER.set(None),
    }
}

/// The key of the next map.
pub(crate) fn next() -> Option<u64> {
    // SAFETY: the symbol is a variable of this thread that holds two `u64`.
    COUNTER.get().map(|counter| unsafe { counter.read_volatile() })
}

/// Sets the key of the next map.
pub(crate) fn set(key: u64) {
    // SAFETY: as in `next`. The counter is in a `Cell`, and any number is a valid key.
    COUNTER.get().inspect(|counter| unsafe { counter.write_volatile(key) });
}
