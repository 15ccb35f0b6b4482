//! Finds the errors of a cell while it is typed. A thread compiles it for a copy of the session, after the cells that it
//! needs, and runs nothing. Where the result is uncertain, nothing is underlined.

use super::Rust;
use crate::ahead::assume_success;
use crate::compiler::{Compiler, Errand, uses_files_or_env};
use crate::loading;
use crate::polars;
use crate::prepare::prepare;
use crate::read::read;
use crate::session::SessionState;
use pillars_jupyter::{Cell, CellNumber, Outlined, Underline, Underlined};
use std::sync::Arc;
use std::thread::{self, ThreadId};

/// With the value 0, this environment variable switches the check off.
const SWITCH: &str = "PILLARS_UNDERLINE";

/// A check that may still be at work.
pub struct Checking {
    errand: Errand,
    thread: ThreadId,
    compiler: Arc<Compiler>,
}

impl Drop for Checking {
    fn drop(&mut self) {
        self.errand.cancel();
        self.compiler.stop(self.thread);
    }
}

impl Rust {
    /// Replaces the previous check. One that is cancelled gives no answer.
    pub(super) fn begin_check(&mut self, cell: Outlined, answer: Underlined) {
        self.checking = None;
        let is_on = std::env::var_os(SWITCH).is_none_or(|it| it != "0") && self.start(None).is_ok();
        let Some(started) = self.started.as_ref().filter(|_| is_on) else { return answer(vec![]) };

        let (errand, compiler) = (Errand::default(), started.compiler.clone());
        let work = {
            let (errand, compiler) = (errand.clone(), compiler.clone());
            let (number, session) = (self.cell_number, self.session.clone());
            move || {
                errand.begin();
                let found = underlines(&cell, number, session, &compiler);
                if !Errand::is_cancelled() {
                    answer(found);
                }
            }
        };
        // The parser is recursive, so deeply nested code needs a large stack.
        let begun = thread::Builder::new().stack_size(64 << 20).spawn(work).ok();
        self.checking = begun.map(|it| Checking { errand, thread: it.thread().id(), compiler });
    }
}

fn underlines(
    goal: &Outlined,
    mut number: CellNumber,
    mut session: SessionState,
    compiler: &Compiler,
) -> Vec<Underline> {
    for id in session.needed_by(&goal.id) {
        // The outline does not follow changes of layout.
        let code =
            if id == goal.id { Some(goal.code.clone()) } else { session.notebook.source(&id) };
        let Some(code) = code.filter(|_| !Errand::is_cancelled()) else { break };
        number = number.next_stored();
        session.end_cell(true);
        session.notebook.begin(Some(id.clone()), &code);
        match assume(Cell { code, number }, session, compiler) {
            Ok(after) => session = after,
            Err(errors) if id == goal.id => return errors,
            Err(_) => break,
        }
    }
    vec![]
}

/// The session after a cell, if that succeeds. Otherwise, those of its errors that are certain.
fn assume(
    cell: Cell,
    mut session: SessionState,
    compiler: &Compiler,
) -> Result<SessionState, Vec<Underline>> {
    let ((parts, cell), folder) = (read(&cell, &session), session.settings.folder.clone());
    let (parts, cell, _) = loading::with_loaded(parts, cell, &folder, &|name| {
        session.definitions.macro_writes_items(name)
    });

    // Only a run can add a crate, wait for a library or write an included file.
    let of_polars = session.polars_in_cell(&parts);
    let lacks_polars =
        session.definitions.polars.is_none() && of_polars.iter().any(|it| polars::is_certain(it));
    let lacks_library = compiler.library().is_base() && super::base::needs_more(&parts, &session);
    if !parts.commands.is_empty()
        || !parts.extern_crates.is_empty()
        || lacks_library
        || lacks_polars
        || uses_files_or_env(&cell.code)
    {
        return Err(vec![]);
    }

    let split = |writes: loading::WritesItems| loading::split_again(&parts, &cell, &folder, writes);
    let mut parts = session.definitions.with_expansions(&parts, compiler, split).unwrap_or(parts);
    session.settings.attributes.apply(&mut parts).map_err(|_| vec![])?;
    let mut prepared = prepare(&parts, &cell, &session, compiler).map_err(|refused| {
        let mut missing = refused.refusal.diagnostics.iter().filter(|it| it.lacks_a_name());
        match missing.any(|it| !it.names().is_disjoint(&of_polars)) {
            true => vec![],
            false => refused.refusal.underlines,
        }
    })?;
    if prepared.plan.is_preliminary {
        return Err(vec![]);
    }
    if let Some(program) = &prepared.plan.program {
        assume_success(&mut prepared.session, program);
    }
    Ok(prepared.session)
}
