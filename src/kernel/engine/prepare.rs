//! Compiles a cell without changing the session. The result depends only on the session and the
//! cell's text.

use crate::compiler::Compiler;
use crate::definitions::units::digests_of;
use crate::errors::{error_of, with_hidden};
use crate::language::quoted;
use crate::parse::{Item, Kind, Split};
use crate::session::notebook::{making::Compiled, rerun::Rerun};
use crate::session::{Ended, SessionState};
use crate::settle::{self, Plan};
use crate::statements::Job;
use crate::step::{Step, free_names, written};
use crate::syntax::syntax_errors;
use crate::variable::Id;
use pillars_jupyter::{Cell, CellError, CellId};
use std::collections::{BTreeMap, BTreeSet};

const RUNS_MAIN: &str = "this cell is a complete program, so its `main` runs; to only define it, add `()` as the last line\n";

/// A cell that is ready to run.
#[derive(Debug)]
pub struct Prepared {
    /// The session as the program expects it: with the cell's definitions, and without the variables that end first.
    pub session: SessionState,
    /// Messages about definitions.
    pub notes: Vec<String>,
    /// The line about the stale values that the cell uses.
    pub stale: Option<String>,
    /// What is to run.
    pub plan: Plan,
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
) -> Result<Prepared, CellError> {
    if parts.has_errors {
        syntax_errors(cell, compiler)?;
    }
    let steps = || Step::all(parts, cell.number, &session.definitions, &session.variables);
    let mut prepared = match &session.notebook.running {
        Some(id) => prepare_with_id(id, parts, cell, session, compiler)?,
        None => attempt(parts, cell, &Rerun::default(), session, compiler)?,
    };
    if session.notebook.running.is_none() && session.notebook.is_known() {
        prepared.session.notebook.enter_unknown(cell.number, &steps(), &digests_of(&parts.items));
    }
    prepared.notes.extend(old_types(parts, session, &prepared.session));
    Ok(prepared)
}

fn prepare_with_id(
    id: &CellId,
    parts: &Split,
    cell: &Cell,
    session: &SessionState,
    compiler: &Compiler,
) -> Result<Prepared, CellError> {
    let steps =
        |now: &SessionState| Step::all(parts, cell.number, &now.definitions, &session.variables);
    let units = &digests_of(&parts.items);
    let mut rerun = Rerun::of(id, parts, &steps(session), units, session);
    let compiled = loop {
        match attempt(parts, cell, &rerun, session, compiler) {
            Err(error)
                if error.ename == "CompileError" && rerun.relax(&error, &session.definitions) => {}
            other => break other,
        }
    };
    let enter = |now: &SessionState, bound| {
        let steps = &rerun.own_steps(steps(now));
        Compiled { id, number: cell.number, steps, units, bound }.enter(session, now)
    };
    let mut prepared = match compiled {
        Ok(prepared) => prepared,
        Err(error) => return Err(with_stale(error, enter(session, None).1)),
    };
    let bound = prepared.plan.program.as_ref().map(|program| &program.effect.bound);
    match bound.filter(|_| prepared.plan.is_preliminary) {
        // The cell is compiled again after this program, and enters the notebook only then.
        Some(settled) => prepared.session.notebook.settle(settled),
        None => (prepared.session.notebook, prepared.stale) = enter(&prepared.session, bound),
    }
    Ok(prepared)
}

/// Adds the line about stale values to an error, in place of the help about an old version of a type.
fn with_stale(mut error: CellError, line: Option<String>) -> CellError {
    if let Some(line) = line {
        error.traceback.retain(|help| !help.contains("still has the old version of the type"));
        error.traceback.push(line.trim_end().to_owned());
    }
    error
}

/// The notices about variables whose types a cell has replaced. After an edit they are stale, and the notebook says that.
fn old_types(parts: &Split, before: &SessionState, after: &SessionState) -> Vec<String> {
    let (_, known) = before.definitions.newest(&before.variables);
    let (_, mut older) = after.definitions.newest(&before.variables);
    let is_bound = |name: &String| parts.bindings.iter().any(|it| it.name == *name);
    older.retain(|name, _| {
        !known.contains_key(name)
            && !before.variables[name].is_function()
            && !is_bound(name)
            && !after.notebook.is_stale(name)
    });
    let mut by_type: BTreeMap<&String, BTreeSet<&String>> = BTreeMap::new();
    for (name, of) in &older {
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

/// Compiles a cell in one way.
fn attempt(
    parts: &Split,
    cell: &Cell,
    rerun: &Rerun,
    session: &SessionState,
    compiler: &Compiler,
) -> Result<Prepared, CellError> {
    let (definitions, mut notes) = session
        .definitions
        .with(parts, cell.number, &rerun.replacing, compiler)
        .map_err(|refused| {
            with_hidden(error_of(refused, cell, session, &session.definitions), parts, session)
        })?;
    let (variables, _) = definitions.newest(&session.variables);
    let old = &session.definitions;
    let mut session = SessionState { definitions, ..session.clone() };
    let has_changed = !parts.items.is_empty() || !rerun.replacing.leftovers.is_empty();
    if has_changed && !session.history.groups.is_empty() {
        let changes = session.definitions.changes_since(old);
        session.end_groups_with(&changes, &|name| format!("cell {} changed `{name}`", cell.number));
        for former in session.history.former.values_mut() {
            former.type_name = session.definitions.newest_type(&former.type_name);
        }
    }
    session
        .variables
        .iter_mut()
        .for_each(|(name, it)| it.type_name = variables[name].type_name.clone());
    // A variable is removed if the cell defines something else with its name.
    parts.items.iter().flat_map(Item::values).for_each(|name| session.shadow(name));
    session.collect();
    let steps = Step::all(parts, cell.number, &session.definitions, &session.variables);
    let steps = rerun.steps(steps, cell);
    notes.extend(end_guards(&steps, cell, &rerun.guards, &mut session));
    // An import is checked at once, if necessary in a program of its own. Otherwise the next cell
    // would fail because of it.
    let imports = parts.items.iter().any(|item| item.kind == Kind::Import);
    let plan = match !steps.is_empty() || imports {
        true => settle::compile(Job { parts, cell, compiler }, &steps, &mut session)?,
        false => Plan::default(),
    };
    if parts.runs_main {
        notes.push(RUNS_MAIN.to_owned());
    }
    notes.extend(plan.program.iter().flat_map(|program| program.warnings.clone()));
    Ok(Prepared { session, notes, stale: None, plan })
}

/// Ends the guards that would make these steps block or panic, and the `later` ones, which stem from this cell or
/// from one below it. Returns a message for each.
fn end_guards(
    steps: &[Step],
    cell: &Cell,
    later: &BTreeSet<String>,
    session: &mut SessionState,
) -> Vec<String> {
    let free = free_names(steps);
    // A closure may run later, or on another thread.
    let texts = steps.iter().map(|step| written(&step.chunks)).filter(|text| !text.contains("||"));
    let text = texts.collect::<Vec<_>>().join("\n");
    let is_called = |call: &&String| {
        text.match_indices(*call)
            .any(|(at, _)| !text[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_'))
    };
    let guards = session.variables.values().filter_map(|it| {
        let call = it.blocks.iter().find(is_called).cloned();
        (call.is_some() || later.contains(&it.id.name)).then(|| (it.id.clone(), call))
    });
    let mut messages = vec![];
    for (id, call) in guards.collect::<Vec<_>>() {
        let name = &id.name;
        let group = session.history.groups.iter().find(|group| group.tied.contains(&id)).cloned();
        let is_used = |id: &Id| session.current(id).is_some() && free.contains(&id.name);
        if is_used(&id) || group.iter().flat_map(|group| &group.tied).any(is_used) {
            continue;
        }
        let reason = match &call {
            Some(call) => format!("cell {} needed `{call}`", cell.number),
            None => format!("cell {} may have needed its lock", cell.number),
        };
        session
            .end(name, Ended::Because(format!("the guard `{name}` has ended, because {reason}")));
        group.into_iter().for_each(|group| session.end_group(&group, &reason, true));
        session.collect();
        let why = match call {
            Some(call) => format!("`{call}` would fail or block while it lives"),
            None if steps.iter().flat_map(Step::names).any(|it| it == name) => continue,
            None => "this cell may need its lock".to_owned(),
        };
        messages.push(format!("the guard `{name}` was dropped, because {why}\n"));
    }
    messages
}
