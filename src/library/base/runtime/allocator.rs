//! Lets a cell's `#[global_allocator]` take over while the process runs.
//!
//! A program has one allocator from start to end, but a session has memory in use before a cell defines its own. So the
//! process allocates through [`Forwarding`], which records who gave each block and returns the block to that allocator.
//! Until a cell installs an allocator, this costs one relaxed load for each call.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError, RwLock};

/// An allocator of the user's.
type Own = &'static (dyn GlobalAlloc + Sync);

static HAS_OWN: AtomicBool = AtomicBool::new(false);
static OWN: RwLock<Option<Own>> = RwLock::new(None);

/// The allocator of each block that is not the system's, by address. With several maps, threads seldom wait for each other.
static OWNERS: [Mutex<BTreeMap<usize, Own>>; 61] = [const { Mutex::new(BTreeMap::new()) }; 61];

thread_local! {
    /// Whether this thread works for the kernel, whose memory the user's allocator should neither count nor provide.
    static IS_PAUSED: Cell<bool> = const { Cell::new(false) };
    /// Whether this thread is changing [`OWNERS`], whose own memory is the system's.
    static IS_RECORDING: Cell<bool> = const { Cell::new(false) };
}

/// Makes `allocator` provide all new memory of cells.
///
/// # Panics
/// On systems other than Linux, where the standard library would free its blocks without asking [`Forwarding`].
pub fn install(allocator: Own) {
    if cfg!(not(target_os = "linux")) {
        panic!("`#[global_allocator]` works in a notebook only on Linux; remove that attribute");
    }
    *OWN.write().unwrap_or_else(PoisonError::into_inner) = Some(allocator);
    HAS_OWN.store(true, Ordering::Relaxed);
}

/// Sets whether new memory of this thread bypasses the user's allocator, until the result is dropped.
pub(crate) fn paused(is_paused: bool) -> impl Sized {
    struct Before(bool);
    impl Drop for Before {
        fn drop(&mut self) {
            IS_PAUSED.set(self.0);
        }
    }
    Before(IS_PAUSED.replace(is_paused))
}

fn is_tracked() -> bool {
    HAS_OWN.load(Ordering::Relaxed) && !IS_RECORDING.get()
}

/// The user's allocator, if a new block is to come from it.
fn current() -> Option<Own> {
    let is_active = is_tracked() && !IS_PAUSED.get();
    is_active.then(|| *OWN.read().unwrap_or_else(PoisonError::into_inner))?
}

fn with_owners<T>(block: *mut u8, change: impl FnOnce(&mut BTreeMap<usize, Own>) -> T) -> T {
    let owners = &OWNERS[block.addr() % OWNERS.len()];
    IS_RECORDING.set(true);
    let result = change(&mut owners.lock().unwrap_or_else(PoisonError::into_inner));
    IS_RECORDING.set(false);
    result
}

fn recorded(block: *mut u8, own: Own) -> *mut u8 {
    if !block.is_null() {
        with_owners(block, |owners| owners.insert(block.addr(), own));
    }
    block
}

/// Removes the record of a block. Returns its allocator, unless that is the system's.
fn released(block: *mut u8) -> Option<Own> {
    is_tracked().then(|| with_owners(block, |owners| owners.remove(&block.addr())))?
}

/// Calls the user's allocator. Nothing may unwind out of an allocator, not even an interrupt.
fn without_unwinding<T>(call: impl FnOnce() -> T) -> T {
    catch_unwind(AssertUnwindSafe(call)).unwrap_or_else(|_| std::process::abort())
}

/// The global allocator of the process that runs cells.
#[derive(Debug)]
pub struct Forwarding;

// SAFETY: each call goes unchanged to an allocator, and a block always goes back to the one that gave it.
unsafe impl GlobalAlloc for Forwarding {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller keeps the contract of `alloc`.
        unsafe {
            let Some(own) = current() else { return System.alloc(layout) };
            recorded(without_unwinding(|| own.alloc(layout)), own)
        }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller keeps the contract of `alloc_zeroed`.
        unsafe {
            let Some(own) = current() else { return System.alloc_zeroed(layout) };
            recorded(without_unwinding(|| own.alloc_zeroed(layout)), own)
        }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller keeps the contract of `dealloc`, and the block is from this allocator.
        unsafe {
            let Some(own) = released(block) else { return System.dealloc(block, layout) };
            without_unwinding(|| own.dealloc(block, layout));
        }
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller keeps the contract of `realloc`, and the block is from this allocator.
        unsafe {
            let Some(own) = released(block) else { return System.realloc(block, layout, size) };
            let moved = without_unwinding(|| own.realloc(block, layout, size));
            // After a failure, the old block is still in use.
            recorded(if moved.is_null() { block } else { moved }, own);
            moved
        }
    }
}
