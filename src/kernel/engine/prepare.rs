//! Compiles a cell without changing the session. The result depends only on the session and the cell's text.
//!
//! One loop does this. Each round generates a program from what is known about the cell, and compiles it. What the compiler
//! says adds to that knowledge, at the narrowest level that it explains:
//!
//! | level | what is learned | where |
//! |---|---|---|
//! | the program | which variables it moves and borrows | `statements` |
//! | its steps | which of them wait for a type, or must run first | `settle` |
//! | the notebook | what the cell needs, although no cell above it defines that | `rerun` |
//!
//! A fact of one level discards those of the narrower ones. Each level has finitely many facts, so the loop ends.
//!
//! # Why a cell is compiled more than once
//!
//! Statements take one run of rustc, and so do the definitions of a cell; each `static` takes one
//! of its own. Crates that do not need each other are compiled side by side. `:timing` counts the
//! runs, and `PILLARS_LOG=debug` logs each. Further runs have these reasons:
//!
//! | reason | where |
//! |---|---|
//! | the cell moves a variable, binds or ends a borrow, or awaits something inside a macro | `statements/learn.rs` |
//! | the cell changes a variable that has many borrowers | `statements/layout.rs` |
//! | the cell uses something that no cell above it defines | `session/notebook/rerun.rs` |
//! | definitions of other cells use what has changed, or do not compile with it | `definitions/fit.rs` |
//! | the last definitions of a loaded notebook do not compile together | `loading/in_turn.rs` |
//! | the cell has an error, and is compiled as the user wrote it for the error message | `statements/rejection.rs`, `definitions/needs.rs`, `syntax.rs` |
//! | a macro call at the top level may expand to definitions; `:timing` does not count this run | `definitions/expansion.rs` |
//! | the code needs an older edition of Rust | `compiler/edition.rs` |
//! | a data frame stands where `Rich` or `Into<Table>` is expected | `compiler/frames.rs` |
//! | a new variable has a type from `:dep`, which may be private, or from a crate that cells cannot name | `compiler/added.rs` |
//! | a compiler that was started in advance reports an ambiguous name | `by_waiting` in `compiler.rs` |
//! | later cells cannot write the type of a new variable, or the last expression never returns | `statements.rs` |
//! | the cell leaves a type open, or settles one | `settle.rs` |
//! | the cell has settled a type before, and has changed since | `session/notebook/settled.rs` |
//! | the cell imports all names of a crate from `:dep`, which may replace standard ones | `definitions/imports.rs` |
//! | the cell ran for more than 0.3 s, and is compiled again with optimisation; `:timing` does not count this run in the background | `interpreter/run.rs` |
//! | a quick build has a static or a large stack frame, or the cell needs the optimised build from its start | `definitions/needs.rs`, `interpreter.rs` |
//! | a missing name is one of polars | `interpreter/polars.rs` |
//! | type inference fails, and may succeed without the library's dependencies | `plain.rs` |
//!
//! A cell that includes a file or reads the compiler's environment is compiled each time it runs
//! (`Compiler::key`).

use crate::compiler::Compiler;
use crate::errors::{Refusal, refusal};
use crate::guards::end_guards;
use crate::language::quoted;
use crate::loading::in_turn::{self, Defined};
use crate::parse::{Item, Kind, Split, habits};
use crate::session::SessionState;
use crate::session::notebook::{Entry, Inference, Notebook, rerun::Rerun};
use crate::settle::{Plan, Settling};
use crate::statements::{Job, Program, Rejection};
use crate::step::Step;
use crate::syntax::syntax_errors;
use crate::variable::Variables;
use pillars_jupyter::Cell;
use std::collections::{BTreeMap, BTreeSet};

const RUNS_MAIN: &str = "this cell is a complete program, so its `main` runs; to only define it, add `()` as the last line\n";

/// A cell that is ready to run.
#[derive(Debug)]
pub struct Prepared {
    /// The session as the program expects it: with the cell's definitions, and without the variables that end first.
    pub session: SessionState,
    /// Messages about definitions.
    pub notes: Vec<String>,
    /// The sentences on loaded cells that do not compile.
    pub left_out: Vec<String>,
    /// What is to run.
    pub plan: Plan,
}

/// A cell that does not compile, and the notebook with its new text.
pub struct Unprepared {
    pub refusal: Refusal,
    pub notebook: Notebook,
}

/// Compiles a cell, and enters it in the notebook.
///
/// # Errors
/// The errors in the cell, or a sentence that says why the compiler cannot run.
pub fn prepare(
    parts: &Split,
    cell: &Cell,
    session: &SessionState,
    compiler: &Compiler,
) -> Result<Prepared, Box<Unprepared>> {
    let job = Job { parts, cell, compiler, withheld: &BTreeSet::new() };
    let mut entry = Entry::new(parts, cell, session);
    let mut known = Knowledge {
        rerun: entry.rerun(parts, session),
        notes: vec![],
        left_out: vec![],
        settling: None,
        is_mismatch: false,
    };
    let syntax =
        if parts.has_errors { syntax_errors(cell, &session.names(), compiler) } else { Ok(()) };
    let is_malformed = syntax.is_err();
    let compiled = syntax.and_then(|()| known.compile(job, session));

    let after = &|earlier: &[Step]| known.infer(job, earlier, session);
    let inference = Inference { is_mismatch: known.is_mismatch, after };
    match compiled {
        Ok(mut prepared) => {
            let (earlier, settled) = prepared.plan.settled(session);
            if prepared.plan.is_preliminary {
                // The cell is compiled again after this program, and enters the notebook only then.
                prepared.session.notebook.settle(earlier, &settled);
            } else {
                entry.settle(earlier, &settled);
                let found = prepared.plan.program.as_ref().map(Program::findings);
                prepared.session.notebook =
                    entry.compiled(&known.rerun, found, inference, session, &prepared.session);
            }
            prepared.plan.attribute(&settled, cell.number);
            prepared.notes.extend(old_types(parts, session, &prepared.session));
            Ok(prepared)
        }
        Err(mut refusal) => {
            let hints = habits::in_cell(&cell.code, &session.names());
            let hints = hints.iter().filter(|_| refusal.error.ename == "CompileError");
            for hint in hints {
                refusal.error.traceback.push(format!("help: {hint}"));
                if let Some(first) = refusal.underlines.first_mut() {
                    first.help.insert(0, hint.to_string());
                }
            }

            // No stale value can be the cause of a syntax error.
            let mut notebook = entry.refused(&known.rerun, inference, session);
            notebook.warning.take_if(|_| is_malformed);
            Err(Box::new(Unprepared { refusal, notebook }))
        }
    }
}

/// All that has been learned about a cell.
struct Knowledge {
    rerun: Rerun,
    /// The messages about its definitions, and its steps, once the definitions have compiled.
    notes: Vec<String>,
    left_out: Vec<String>,
    settling: Option<Settling>,
    /// Whether it has been rejected because two types do not fit.
    is_mismatch: bool,
}

impl Knowledge {
    fn compile(&mut self, job: Job, session: &SessionState) -> Result<Prepared, Refusal> {
        loop {
            let job = Job { withheld: &self.rerun.withheld_names(session, job.parts), ..job };
            match self.attempt(job, session) {
                Ok(Some((session, plan))) => return Ok(self.finish(job, session, plan)),
                Ok(None) => {}
                Err(it) if it.is_of_code() && self.rerun.relax(&it.errors, session) => {
                    self.settling = None;
                }
                Err(rejection) => {
                    self.is_mismatch = rejection.is_mismatch;
                    return Err(rejection.explained(job));
                }
            }
        }
    }

    /// The variables that these steps of earlier cells would bind if the cell settled their types.
    fn infer(&self, job: Job, earlier: &[Step], session: &SessionState) -> Option<Variables> {
        let job = Job { withheld: &self.rerun.withheld_names(session, job.parts), ..job };
        self.settling.as_ref()?.infer(job, earlier)
    }

    /// One round. Returns `None` if it has brought a new fact.
    fn attempt(
        &mut self,
        job: Job,
        session: &SessionState,
    ) -> Result<Option<(SessionState, Plan)>, Box<Rejection>> {
        if let Some(settling) = &mut self.settling {
            return settling.attempt(job);
        }
        let Job { parts, cell, .. } = job;
        let mut session = self.define(job, session)?;
        let steps = Step::all(parts, cell.number, &session.definitions, &session.variables);
        let mut steps = self.rerun.steps(steps, cell);
        self.notes.extend(end_guards(&mut steps, cell, &self.rerun.guards, &mut session));
        // An import is checked at once, if necessary in a program of its own. Otherwise the next cell would fail.
        if steps.is_empty() && parts.items.iter().all(|item| item.kind != Kind::Import) {
            return Ok(Some((session, Plan::default())));
        }
        self.settling = Some(Settling::new(job, steps, session));
        Ok(None)
    }

    /// The session with the cell's definitions.
    fn define(&mut self, job: Job, before: &SessionState) -> Result<SessionState, Refusal> {
        let (Job { parts, cell, compiler, .. }, replacing) = (job, &self.rerun.replacing);
        let defined = in_turn::define(parts, cell, replacing, before, compiler);
        let Defined { definitions, notes, left_out } = defined.map_err(|refused| {
            let mut variables = before.names();
            variables.extend(parts.bindings.iter().map(|binding| binding.name.clone()));
            refusal(refused, cell, before, &variables)
        })?;
        (self.notes, self.left_out) = (notes, left_out);
        let (variables, _) = definitions.newest(&before.variables);
        let mut session = SessionState { definitions, ..before.clone() };
        let has_changed = !parts.items.is_empty() || !replacing.leftovers.is_empty();
        if has_changed && !session.history.groups.is_empty() {
            let changes = session.definitions.changes_since(&before.definitions);
            let reason = |name: &str| format!("cell {} changed `{name}`", cell.number);
            session.end_groups_with(&changes, &reason);
            for former in session.history.former.values_mut() {
                former.type_name = session.definitions.newest_type(&former.type_name);
            }
        }
        for (name, variable) in &mut session.variables {
            variable.type_name.clone_from(&variables[name].type_name);
        }
        // A variable is removed if the cell defines something else with its name.
        parts.items.iter().flat_map(Item::values).for_each(|name| session.shadow(name));
        session.collect();
        Ok(session)
    }

    fn finish(&mut self, job: Job, session: SessionState, plan: Plan) -> Prepared {
        let mut notes = std::mem::take(&mut self.notes);
        notes.extend(job.parts.runs_main.then(|| RUNS_MAIN.to_owned()));
        notes.extend(plan.program.iter().flat_map(|program| program.warnings.clone()));
        Prepared { session, notes, left_out: std::mem::take(&mut self.left_out), plan }
    }
}

/// The notices about variables whose types a cell has replaced. After an edit they are stale, and the notebook says that.
fn old_types(parts: &Split, before: &SessionState, after: &SessionState) -> Vec<String> {
    let (_, known) = before.definitions.newest(&before.variables);
    let (_, mut older) = after.definitions.newest(&before.variables);
    let is_bound = |name: &String| parts.bindings.iter().any(|it| it.name == *name);
    older.retain(|name, _| {
        !known.contains_key(name) && !before.variables[name].is_function() && !is_bound(name)
    });
    let stale = if older.is_empty() { BTreeSet::new() } else { after.stale_variables() };
    let mut by_type: BTreeMap<&String, BTreeSet<&String>> = BTreeMap::new();
    for (name, of) in older.iter().filter(|(name, _)| !stale.contains(*name)) {
        by_type.entry(of).or_default().insert(name);
    }
    let notice = |(of, names): (&String, BTreeSet<&String>)| {
        let (verb, rest) = match names.len() {
            1 => ("has", "cell that defined it"),
            _ => ("have", "cells that defined them"),
        };
        let names = quoted(names);
        format!("{names} still {verb} the old version of the type `{of}`; run the {rest} again\n")
    };
    by_type.into_iter().map(notice).collect()
}
