//! Notices that a cell writes a file or starts a program. After a crash, such a cell is not repeated.

use std::sync::atomic::{AtomicBool, Ordering};

static HAS_HAPPENED: AtomicBool = AtomicBool::new(false);
static IS_FORBIDDEN: AtomicBool = AtomicBool::new(false);

/// The functions that cells call in place of those with effects.
#[cfg(target_os = "linux")]
pub(crate) fn stand_ins() -> impl IntoIterator<Item = (usize, usize)> {
    pillars_unix::reporting_effects(|| {
        // A repeated cell can take another path than before. The engine then starts over without that cell.
        if IS_FORBIDDEN.load(Ordering::Relaxed) {
            pillars_unix::send(std::process::id(), pillars_unix::Signal::Kill);
        }
        HAS_HAPPENED.store(true, Ordering::Relaxed);
    })
}

/// Sets whether the process ends rather than let a cell have an effect.
pub(crate) fn forbid(is_forbidden: bool) {
    IS_FORBIDDEN.store(is_forbidden, Ordering::Relaxed);
}

/// Whether there was an effect since the last call.
pub(crate) fn happened() -> bool {
    HAS_HAPPENED.swap(false, Ordering::Relaxed)
}
