//! Spares the threads of earlier cells from an interrupt.

use super::locked;
use crate::calls::Calls;
use pillars_models::tools::interrupt;
use std::sync::Mutex;

/// The running cell.
struct Running {
    /// The file of its compiled statements, if it has any.
    library: Option<String>,
    /// The other threads that existed when it began.
    earlier: Vec<u32>,
}

static RUNNING: Mutex<Running> = Mutex::new(Running { library: None, earlier: Vec::new() });

/// The thread that runs cells calls this before each one.
pub(crate) fn begin_cell(library: Option<String>) {
    interrupt::IS_SPARED.get_or_init(|| is_spared);
    let mut earlier = pillars_unix::threads();
    earlier.retain(|thread| *thread != pillars_unix::this_thread());
    *locked(&RUNNING) = Running { library, earlier };
}

/// An earlier thread is spared unless it works for the running cell, as a thread of a pool does.
fn is_spared() -> bool {
    let running = locked(&RUNNING);
    let is_of_cell = |(file, _): &(String, usize)| running.library.as_ref() == Some(file);
    running.earlier.contains(&pillars_unix::this_thread())
        && rayon::current_thread_index().is_none()
        && !Calls::here().places().iter().any(is_of_cell)
}
