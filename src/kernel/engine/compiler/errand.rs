//! An *errand* is work of a thread that must give way to cells. It uses one new rustc at a time, which can be killed, and
//! leaves those that were started in advance to the cells.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

thread_local! {
    static OWN: RefCell<Option<Errand>> = const { RefCell::new(None) };
}

/// A handle that cancels an errand.
#[derive(Clone, Default)]
pub struct Errand(Arc<AtomicBool>);

impl Errand {
    /// Makes all further work of this thread the errand.
    pub fn begin(self) {
        OWN.set(Some(self));
    }

    pub fn cancel(&self) {
        self.0.store(true, SeqCst);
    }

    /// Whether this thread has an errand.
    pub(super) fn is_current() -> bool {
        OWN.with_borrow(Option::is_some)
    }

    /// Whether it has one that has been cancelled.
    pub fn is_cancelled() -> bool {
        OWN.with_borrow(|own| own.as_ref().is_some_and(|it| it.0.load(SeqCst)))
    }
}
