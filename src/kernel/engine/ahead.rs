//! Compiles the queued cells into the cache while an earlier cell runs. This is speculative: it assumes that each earlier
//! cell succeeds. If one fails, the only cost is the wasted compilation.

use crate::compiler::{Compiler, uses_files_or_env};
use crate::prepare::prepare;
use crate::read::read;
use crate::session::SessionState;
use crate::statements::Program;
use pillars_jupyter::{Cell, CellNumber, Upcoming};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether a thread is compiling queued cells. At most one thread does.
#[derive(Clone, Default)]
pub struct Ahead(Arc<AtomicBool>);

impl Ahead {
    /// Starts to compile the cells in `waiting`, assuming that `program`, the running cell `number`, succeeds.
    pub fn work(
        &self,
        waiting: Vec<Upcoming>,
        mut number: CellNumber,
        program: &Program,
        session: &SessionState,
        compiler: &Arc<Compiler>,
    ) {
        if waiting.is_empty() || self.0.swap(true, Ordering::Relaxed) {
            return;
        }
        let mut session = session.clone();
        assume_success(&mut session, program);
        let (compiler, busy) = (compiler.clone(), self.0.clone());
        // The parser is recursive, so deeply nested code needs a large stack.
        let thread = std::thread::Builder::new().stack_size(64 << 20);
        let begun = thread.spawn(move || {
            let _done = Done(busy);
            for Upcoming { code, id } in waiting {
                session.end_cell(true);
                session.notebook.begin(id, &code);
                number = number.next_stored();
                let (mut parts, cell) = read(&Cell { code, number }, &session);
                let Ok(_) = session.settings.attributes.apply(&mut parts) else { return };
                // An earlier cell may still write the files that this cell includes.
                if !parts.commands.is_empty() || uses_files_or_env(&cell.code) {
                    return;
                }
                let Ok(prepared) = prepare(&parts, &cell, &session, &compiler) else { return };
                if prepared.plan.is_preliminary {
                    return;
                }
                session = prepared.session;
                if let Some(program) = &prepared.plan.program {
                    assume_success(&mut session, program);
                }
            }
        });
        if begun.is_err() {
            self.0.store(false, Ordering::Relaxed);
        }
    }
}

/// Updates the session's variables as if the program had run successfully.
pub fn assume_success(session: &mut SessionState, program: &Program) {
    program.effect.apply(session, true);
    session.run += 1;
}

/// Clears the busy flag when the thread ends, even after a panic.
struct Done(Arc<AtomicBool>);

impl Drop for Done {
    fn drop(&mut self) {
        self.0.store(false, Ordering::Relaxed);
    }
}
