//! Spares the threads of earlier cells from an interrupt.

use pillars_core::interrupt;
use pillars_unix::{DEPTH, Image, calls};
use std::path::Path;
use std::sync::{PoisonError, RwLock};

/// The running cell.
struct Running {
    /// The library of its compiled statements, if it has any.
    statements: Option<Image>,
    /// The other threads that existed when it began.
    earlier: Vec<u32>,
}

static RUNNING: RwLock<Running> = RwLock::new(Running { statements: None, earlier: Vec::new() });

/// The thread that runs cells calls this before each one.
pub(crate) fn begin_cell() {
    interrupt::IS_SPARED.get_or_init(|| is_spared);
    let mut earlier = pillars_unix::threads();
    earlier.retain(|thread| *thread != pillars_unix::this_thread());
    *RUNNING.write().unwrap_or_else(PoisonError::into_inner) =
        Running { statements: None, earlier };
}

/// Notes the library of the cell's statements, once it is loaded.
pub(crate) fn begin_statements(library: &Path) {
    let statements = Image::of(library);
    RUNNING.write().unwrap_or_else(PoisonError::into_inner).statements = statements;
}

/// An earlier thread is spared unless it works for the running cell, as a thread of a pool does.
///
/// A spared thread asks again at every tick, so it would starve the cell of any exclusive lock that is held here. That rules
/// out a mutex, and also `dladdr`, which holds the loader's lock while it searches a library's symbols.
fn is_spared() -> bool {
    let running = RUNNING.read().unwrap_or_else(PoisonError::into_inner);
    let is_on_stack = |code: &Image| calls(&mut [0; DEPTH]).iter().any(|at| code.contains(*at));
    running.earlier.contains(&pillars_unix::this_thread())
        && rayon::current_thread_index().is_none()
        && !running.statements.as_ref().is_some_and(is_on_stack)
}
