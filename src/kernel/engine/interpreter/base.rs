//! Runs cells on the base of the library while the rest is being compiled.
//!
//! The whole library is linked against the base and has the same types. So the session keeps its process and its variables,
//! and only gets another compiler. That happens with the first cell after the library is ready. An earlier cell that needs
//! more than the base waits for it, as a cell waits for polars.

use super::Rust;
use crate::compiler::{Compiler, LIBRARY};
use crate::ensure_library;
use crate::library::Library;
use crate::optimiser::Optimiser;
use crate::parse::Split;
use crate::polars;
use crate::process::listener::Answers;
use crate::session::SessionState;
use pillars_ipc::{Job, Request};
use pillars_jupyter::{CellError, CellIo};
use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

/// The names that the prelude of the whole library adds to that of the base.
static NAMES: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let of_base = imported(include_str!("../../../library/base/prelude.rs"));
    &imported(include_str!("../../../library/pillars/prelude.rs")) - &of_base
});

/// The last names of the paths in a file of imports.
fn imported(imports: &str) -> BTreeSet<&str> {
    let lines = imports.lines().filter(|line| !line.starts_with("//"));
    let paths = lines.flat_map(|line| line.split(['{', '}', ',', ';']));
    paths.filter_map(|path| path.rsplit([':', ' ']).next()).collect()
}

/// Whether a cell uses a name that the base lacks. Any path into the library may lead to such a name.
pub(super) fn needs_more(parts: &Split, session: &SessionState) -> bool {
    let is_own = |name: &String| {
        session.definitions.defines(name)
            || session.variables.contains_key(name)
            || parts.items.iter().any(|item| item.name() == Some(name))
    };
    let mut names = parts.in_items.free.iter().chain(&parts.in_statements.free);
    names.any(|name| name == LIBRARY || NAMES.contains(name.as_str()) && !is_own(name))
        || session.polars_in_cell(parts).iter().any(|name| polars::is_certain(name))
}

impl Rust {
    /// Lets a session that has begun on the base use the whole library, if that is ready. If the cell needs it, the cell
    /// waits for it.
    pub(super) fn leave_base(&mut self, is_needed: bool, io: &dyn CellIo) -> Result<(), CellError> {
        let Some(started) = self.started.as_mut().filter(|it| it.compiler.library().is_base())
        else {
            return Ok(());
        };
        let library = match Library::locate_for(started.compiler.library().toolchain().clone()) {
            Ok(ready) => ready,
            Err(_) if is_needed => ensure_library::whole(io)?,
            Err(_) => return Ok(()),
        };
        if !library.extends(started.compiler.library()) {
            let sentence = "the sources of the library have changed since the kernel started; restart the kernel";
            return if is_needed { Err(CellError::new("NotReady", sentence)) } else { Ok(()) };
        }

        let request = Request { run: 0, job: Job::Extend(library.file()) };
        let compiler = Compiler::new(library).map_err(|it| CellError::new("NotReady", it))?;
        // If the process has died, the cell finds that out, and the next process starts with the whole library.
        started.child.run(&request, None, &mut Answers::default(), &mut || ());

        let compiler = Arc::new(compiler);
        self.stopper.folder_is(compiler.folder());
        started.optimiser = Optimiser::new(compiler.clone());
        started.base_compiler = Some(std::mem::replace(&mut started.compiler, compiler));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_names_that_the_base_lacks_make_a_cell_wait() {
        for (code, waits) in [
            ("Queue::mm1(0.5, 1.0).simulate(Trials::runs(2))", false),
            ("display(Chart::new(\"System\")); explore(slider(\"a\", 1..=2, 1), f)", false),
            ("struct Request; fn f(_: Request) { control::tools() }", false),
            ("Sytsem::of(3)", false),
            ("System::of(3, Raft::new)", true),
            ("df!(\"a\" => [1])", true),
            ("data! { struct A; }", true),
            ("fn f(path: &RequestPath) {}", true),
            ("use pillars::truth::time::*;", true),
        ] {
            let parts = crate::parse::split(code);
            assert_eq!(needs_more(&parts, &SessionState::default()), waits, "{code}");
        }
    }
}
