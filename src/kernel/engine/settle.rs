//! Lets a later cell settle a type. A `let` whose type is not known yet *waits*, and runs before the cell that settles it.
//! A number whose type is only the default is computed again from its recipe.

use crate::parse::Form;
use crate::session::recipes::{defaults, take_recipes};
use crate::session::{Ended, SessionState};
use crate::statements::{self, Job, Program, Rejection};
use crate::step::{Step, free_names};
use crate::variable::Variable;
use pillars_jupyter::CellError;
use std::collections::BTreeSet;

/// What is to be done for a cell's steps.
#[derive(Debug, Default)]
pub struct Plan {
    /// The program to run.
    pub program: Option<Program>,
    /// Whether the program only settles earlier variables, so that the cell must then be compiled again.
    pub is_preliminary: bool,
    /// The message about statements that wait, and whether they would do more than bind variables.
    pub waiting: Option<(String, bool)>,
}

impl Plan {
    fn before_cell(program: Program) -> Self {
        Self { program: Some(program), is_preliminary: true, waiting: None }
    }
}

/// Compiles a cell's steps, with the statements that have waited for them.
pub fn compile(job: Job, own: &[Step], session: &mut SessionState) -> Result<Plan, CellError> {
    let before = (!session.recipes.is_empty()).then(|| session.clone());
    let free = free_names(own);
    let mut steps = take_waiting(session, &free);
    let is_declared = |step: &Step| step.statement.form == Form::Declaration;
    let assigned = |name: &&String| own.iter().any(|step| step.statement.assigns.contains(*name));
    let vacant = free.iter().filter(assigned).filter_map(|name| session.vacant.get_key_value(name));
    let vacant: Vec<Step> = vacant
        .filter(|(name, _)| steps.iter().all(|it| it.names().all(|it| it != *name)))
        .map(|(name, text)| Step::declaration(name, text))
        .collect();
    if !steps.is_empty() && !steps.iter().any(is_declared) {
        match preliminary(job, &steps, &[&vacant, own].concat(), session) {
            Ok(program) => return Ok(Plan::before_cell(program)),
            Err(rejection) if rejection.unsettled.is_some() || rejection.is_mismatch => {}
            Err(rejection) => return Err(rejection.error),
        }
    }
    discard_outdated(session, own, job);
    steps.extend(vacant);
    let joined = steps.len();
    steps.extend_from_slice(own);
    // A variable that is declared and not mentioned again has no value to keep.
    let is_idle = |at: &usize| {
        let mentions = |step: &Step| {
            let mut names = step.names().chain(&step.statement.uses);
            names.any(|name| steps[*at].names().any(|own| own == name))
        };
        is_declared(&steps[*at]) && !steps[at + 1..].iter().any(mentions)
    };
    let mut waits: BTreeSet<usize> = (joined..steps.len()).filter(is_idle).collect();
    // Statements above the declaration may still use the old variable.
    let declared = waits.iter().flat_map(|at| steps[*at].names());
    declared.filter(|name| !free.contains(*name)).for_each(|name| session.shadow(name));
    let mut plan = Plan::default();
    let mut early: Vec<(&Step, CellError)> = vec![];
    plan.program = loop {
        let runs: Vec<usize> = (0..steps.len()).filter(|at| !waits.contains(at)).collect();
        let running: Vec<Step> = runs.iter().map(|at| steps[*at].clone()).collect();
        let rejection = match statements::compile(job, &running, session) {
            Ok(program) => break Some(program),
            Err(rejection) => rejection,
        };
        let first = match (rejection.unsettled, &before) {
            (Some(at), _) => runs[at],
            (None, Some(before)) if rejection.is_mismatch => {
                let mut other = before.clone();
                match with_other_numbers(job, &running, &mut other) {
                    Ok(program) => {
                        *session = other;
                        return Ok(Plan::before_cell(program));
                    }
                    Err(Some(at)) => runs[at],
                    Err(None) => return Err(rejection.error),
                }
            }
            _ => return Err(rejection.error),
        };
        // If the statement needs one that has waited, that one is the likely cause.
        let is_cause = |at: &&usize| **at < joined && dependents(&steps, **at).contains(&first);
        let first = *runs.iter().find(is_cause).unwrap_or(&first);
        for at in dependents(&steps, first) {
            // What shows or checks a result must not be put off, nor output that its own cell could have settled.
            let step = &steps[at];
            let checks = step.is_shown() || step.statement.uses.contains("claim");
            let is_early = first >= joined && !step.is_let();
            if checks || is_early && !is_silent(step) {
                return Err(rejection.error);
            }
            early.extend(is_early.then(|| (step, rejection.error.clone())));
            waits.insert(at);
        }
        let Some(name) = steps[first].names().next() else { return Err(rejection.error) };
        let message = format!(
            "the type of `{name}` is not known yet, so its statements wait for a cell that settles it; or write the type in its `let`\n"
        );
        plan.waiting = Some((message, waits.iter().any(|at| !steps[*at].is_let())));
    };
    // Other statements would see too late what such a statement does to a variable that does not wait.
    let running =
        (0..steps.len()).filter(|at| !waits.contains(at)).flat_map(|at| steps[at].names());
    let present: BTreeSet<String> = running.cloned().chain(session.names()).collect();
    if let Some((_, error)) =
        early.into_iter().find(|(it, _)| !it.statement.uses.is_disjoint(&present))
    {
        return Err(error);
    }
    for (at, step) in steps.iter().enumerate() {
        match waits.contains(&at) {
            true => session.waiting.push(step.clone()),
            false => unbind(&mut session.waiting, &step.names().collect()),
        }
    }
    Ok(plan)
}

/// The index `first`, and those of the steps that use its variables, directly or through others.
fn dependents(steps: &[Step], first: usize) -> Vec<usize> {
    let mut bound = BTreeSet::new();
    let depends = |at: &usize| {
        let depends = *at == first || !steps[*at].statement.uses.is_disjoint(&bound);
        bound.extend(steps[*at].names().filter(|_| depends).cloned());
        depends
    };
    (first..steps.len()).filter(depends).collect()
}

/// Whether a step does nothing but change variables.
fn is_silent(step: &Step) -> bool {
    let reports = |name: &String| name.contains("print") || name.starts_with("assert");
    step.statement.is_pure && !step.statement.uses.iter().any(reports)
}

/// Takes these names, which are bound again, out of the waiting patterns, unless a waiting step uses them. A statement that
/// would then concern no waiting variable stays as it is.
fn unbind(waiting: &mut [Step], names: &BTreeSet<&String>) {
    let used: BTreeSet<String> = waiting.iter().flat_map(|it| it.statement.uses.clone()).collect();
    let left = waiting.iter().flat_map(Step::names).filter(|name| !names.contains(name));
    let left: BTreeSet<String> = left.cloned().collect();
    let matters =
        |step: &&mut Step| step.names().chain(&step.statement.uses).any(|it| left.contains(it));
    for step in waiting.iter_mut().filter(matters) {
        for name in names.iter().filter(|name| !used.contains(**name)) {
            step.unbind(name);
        }
    }
}

/// Compiles `steps` with the types that the `later` steps need.
fn preliminary(
    job: Job,
    steps: &[Step],
    later: &[Step],
    session: &mut SessionState,
) -> Result<Program, Box<Rejection>> {
    statements::compile(job, &[steps, &[Step::hint(later)]].concat(), session)
}

/// Compiles the recipes of the numbers that `steps` use, with the types that they need.
///
/// # Errors
/// Other types do not help, or the step with this index would still have an open type.
fn with_other_numbers(
    job: Job,
    steps: &[Step],
    session: &mut SessionState,
) -> Result<Program, Option<usize>> {
    let recipe = take_recipes(session, &free_names(steps)).ok_or(None)?;
    match preliminary(job, &recipe, steps, session) {
        Ok(program) => {
            // Each repetition must replace a default type, so that the repetitions end.
            let is_settled = |new: &Variable| {
                let old = session.variables.get(&new.id.name);
                old.is_some_and(|old| defaults(&new.type_name) < defaults(&old.type_name))
            };
            let helps = program.effect.bound.values().any(is_settled);
            helps.then_some(Program { is_repeated: true, ..program }).ok_or(None)
        }
        // A hint is one step, so it does not tell which of its statements has the open type.
        Err(rejection) if rejection.unsettled.is_some() => {
            let all = statements::compile(job, &[&recipe, steps].concat(), session);
            Err(all.err().and_then(|it| it.unsettled?.checked_sub(recipe.len())))
        }
        Err(_) => Err(None),
    }
}

/// Removes the waiting steps that are connected with these names.
fn take_waiting(session: &mut SessionState, names: &BTreeSet<String>) -> Vec<Step> {
    let bound: BTreeSet<&String> = session.waiting.iter().flat_map(Step::names).collect();
    let links = |step: &Step| -> BTreeSet<String> {
        let is_link =
            |name: &&String| bound.contains(name) || !step.is_let() && session.is_changeable(name);
        step.names().chain(step.statement.uses.iter().filter(is_link)).cloned().collect()
    };
    let links: Vec<BTreeSet<String>> = session.waiting.iter().map(links).collect();
    let mut names = names.clone();
    while let Some(more) = links.iter().find(|it| !it.is_disjoint(&names) && !it.is_subset(&names))
    {
        names.extend(more.iter().cloned());
    }
    let mut links = links.iter();
    session
        .waiting
        .extract_if(.., |_| links.next().is_some_and(|it| !it.is_disjoint(&names)))
        .collect()
}

/// Discards the waiting steps whose names a cell binds again, or whose inputs it changes.
fn discard_outdated(session: &mut SessionState, own: &[Step], job: Job) {
    unbind(&mut session.waiting, &own.iter().flat_map(Step::names).collect());
    let changes = |name: &String| {
        own.iter().any(|step| {
            let may_change = step.statement.form != Form::Report && session.is_changeable(name);
            step.names().any(|it| it == name) || may_change && step.statement.uses.contains(name)
        })
    };
    let is_outdated = |step: &&Step| step.names().chain(&step.statement.uses).any(changes);
    let names = session
        .waiting
        .iter()
        .filter(is_outdated)
        .flat_map(|it| it.names().chain(&it.statement.uses));
    let names = names.cloned().collect();
    for name in take_waiting(session, &names).iter().flat_map(Step::names) {
        let why = "still without a type when that cell changed what it needs; write its type, and run its cell again";
        session.ended.insert(name.clone(), Ended::Local(job.cell.number, why));
    }
}
