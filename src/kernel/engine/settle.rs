//! Lets a later cell settle a type. A `let` whose type is not known yet *waits*, and runs before the cell that settles it.
//! A number whose type is only the default is computed again from its recipe.

use crate::parse::Form;
use crate::session::recipes::{defaults, take_recipes};
use crate::session::{Ended, SessionState};
use crate::statements::{Draft, Job, Program, Rejection};
use crate::step::{Chunk, Step, free_names};
use crate::variable::{Variable, Variables};
use pillars_jupyter::CellNumber;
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
    /// The steps of earlier cells that the program runs, with the types that this cell needs.
    earlier: Vec<Step>,
}

impl Plan {
    fn before_cell(program: Program) -> Self {
        // The last step is the hint.
        let earlier = program.effect.steps.split_last().map_or(vec![], |(_, it)| it.to_vec());
        Self { program: Some(program), is_preliminary: true, waiting: None, earlier }
    }

    /// The steps of earlier cells that the program runs, and those of their variables that get new types by it.
    pub fn settled(&self, session: &SessionState) -> (&[Step], Variables) {
        let Some(Program { effect, is_repeated, .. }) = &self.program else {
            return (&[], Variables::new());
        };
        let is_settled = |name: &String, new: &mut Variable| {
            let old = session.variables.get(name).filter(|_| *is_repeated);
            self.earlier_cell(name).is_some()
                && old.is_none_or(|old| old.type_name != new.type_name)
        };
        let mut variables = effect.bound.clone();
        variables.retain(is_settled);
        (&self.earlier, variables)
    }

    /// Records that the variables of earlier steps belong to the cells of their `let`s, which is where messages must send the
    /// user, and that the cell `by` has `settled` the types of some.
    pub fn attribute(&mut self, settled: &Variables, by: CellNumber) {
        let names = self.earlier.iter().flat_map(Step::names);
        let cells: Vec<_> =
            names.filter_map(|it| Some((it.clone(), self.earlier_cell(it)?))).collect();
        let Some(program) = &mut self.program else { return };
        for (name, cell) in cells {
            if let Some(variable) = program.effect.bound.get_mut(&name) {
                variable.cell = cell;
                variable.settled_by = settled.contains_key(&name).then_some(by);
            }
        }
    }

    /// The cell of the last step that binds this name, if that is one of the earlier steps.
    fn earlier_cell(&self, name: &String) -> Option<CellNumber> {
        let steps = &self.program.as_ref()?.effect.steps;
        let at = steps.iter().rposition(|step| step.names().any(|it| it == name))?;
        match self.earlier.get(at)?.chunks.first()? {
            Chunk::Own(cell, _) => Some(*cell),
            _ => None,
        }
    }
}

/// What the next program is for.
enum Stage {
    /// It runs the steps that have waited, with the types that the cell needs.
    Waited,
    /// It runs the cell's steps, except for those that wait.
    Own,
    /// It computes numbers again, with the types that the rejected steps need.
    Numbers(Box<Rejection>, Vec<Step>),
    /// It never runs, and tells which of the rejected steps has an open type. This many steps of recipes come first.
    Search(Box<Rejection>, usize),
}

/// What is known about the order of a cell's steps, and of those that have waited for them.
pub struct Settling {
    stage: Stage,
    draft: Draft,
    /// The session before the cell, if it has recipes, and the session for the cell's own steps.
    with_recipes: Option<SessionState>,
    session: SessionState,
    /// The steps that have waited, the declarations of the variables that the cell assigns anew, and the cell's own.
    steps: Vec<Step>,
    /// The index of the first own step.
    own: usize,
    /// The steps that wait, and the message about them.
    waits: BTreeSet<usize>,
    message: Option<(String, bool)>,
    /// The cell's steps that wait although they do more than bind, each with the rejection that is the reason.
    early: Vec<(usize, Box<Rejection>)>,
}

type Round = Result<Option<(SessionState, Plan)>, Box<Rejection>>;

impl Settling {
    /// What is known about a cell's steps before the first of them is compiled.
    pub fn new(job: Job, own: Vec<Step>, mut session: SessionState) -> Self {
        let with_recipes = (!session.recipes.is_empty()).then(|| session.clone());
        let free = free_names(&own);
        let mut steps = take_waiting(&mut session, &free);
        let waited = steps.len();
        let assigned = |name: &&String| own.iter().any(|it| it.statement.assigns.contains(*name));
        let vacant = free.iter().filter(assigned).filter_map(|it| session.vacant.get_key_value(it));
        let vacant =
            vacant.filter(|(name, _)| steps.iter().flat_map(Step::names).all(|it| it != *name));
        let vacant: Vec<Step> = vacant.map(|(name, text)| Step::declaration(name, text)).collect();
        steps.extend(vacant);
        let first = steps.len();
        steps.extend(own);
        let mut settling = Self {
            stage: Stage::Waited,
            draft: Draft::default(),
            with_recipes,
            session,
            steps,
            own: first,
            waits: BTreeSet::new(),
            message: None,
            early: vec![],
        };
        let (waited, later) = settling.steps.split_at(waited);
        match waited.is_empty() || waited.iter().any(is_declaration) {
            true => settling.begin_own(job),
            false => {
                settling.draft = Draft::new(job, hinted(waited, later), settling.session.clone())
            }
        }
        settling
    }

    /// Compiles one program. Returns `None` if that has brought a new fact.
    pub fn attempt(&mut self, job: Job) -> Round {
        let Some(compiled) = self.draft.attempt(job).transpose() else { return Ok(None) };
        let before_cell = |draft: &mut Draft, program| {
            Ok(Some((std::mem::take(&mut draft.session), Plan::before_cell(program))))
        };
        match (std::mem::replace(&mut self.stage, Stage::Own), compiled) {
            (Stage::Waited, Ok(program)) => return before_cell(&mut self.draft, program),
            (Stage::Waited, Err(it)) if it.unsettled.is_some() || it.is_mismatch => {
                self.begin_own(job)
            }
            (Stage::Waited, Err(rejection)) => return Err(rejection),
            (Stage::Own, Ok(program)) => return self.finish(program),
            (Stage::Own, Err(rejection)) => match rejection.unsettled {
                Some(at) => self.postpone(job, at, rejection)?,
                None => self.try_other_numbers(job, rejection)?,
            },
            (Stage::Numbers(..), Ok(program))
                if settles_a_number(&program, &self.draft.session) =>
            {
                return before_cell(&mut self.draft, Program { is_repeated: true, ..program });
            }
            // A hint is one step, so it does not tell which of its statements has the open type.
            (Stage::Numbers(rejection, recipe), Err(other)) if other.unsettled.is_some() => {
                let session = std::mem::take(&mut self.draft.session);
                self.stage = Stage::Search(rejection, recipe.len());
                self.draft = Draft::new(job, [recipe, self.running()].concat(), session);
            }
            // The errors that other types would remove are not the user's.
            (Stage::Numbers(rejection, _), Err(other)) if other.is_part_of(&rejection) => {
                return Err(other);
            }
            (Stage::Numbers(rejection, _), _) => return Err(rejection),
            (Stage::Search(rejection, recipe), found) => {
                match found.err().and_then(|it| it.unsettled?.checked_sub(recipe)) {
                    Some(at) => self.postpone(job, at, rejection)?,
                    None => return Err(rejection),
                }
            }
        }
        Ok(None)
    }

    /// The variables that these steps of earlier cells would bind if this cell settled their types. Nothing runs.
    pub fn infer(&self, job: Job, earlier: &[Step]) -> Option<Variables> {
        let mut draft = Draft::new(job, hinted(earlier, &self.running()), self.session.clone());
        loop {
            if let Some(program) = draft.attempt(job).ok()? {
                return Some(program.effect.bound);
            }
        }
    }

    /// The indices of the steps that do not wait.
    fn runs(&self) -> Vec<usize> {
        (0..self.steps.len()).filter(|at| !self.waits.contains(at)).collect()
    }

    fn running(&self) -> Vec<Step> {
        self.runs().into_iter().map(|at| self.steps[at].clone()).collect()
    }

    fn begin_own(&mut self, job: Job) {
        let (steps, session) = (&self.steps, &mut self.session);
        discard_outdated(session, &steps[self.own..], job);
        // A variable that is declared and not mentioned again has no value to keep.
        let is_idle = |at: &usize| {
            let mentions = |step: &Step| {
                let mut names = step.names().chain(&step.statement.uses);
                names.any(|name| steps[*at].names().any(|own| own == name))
            };
            is_declaration(&steps[*at]) && !steps[at + 1..].iter().any(mentions)
        };
        self.waits = (self.own..steps.len()).filter(is_idle).collect();
        // Statements above the declaration may still use the old variable.
        let free = free_names(&steps[self.own..]);
        let declared = self.waits.iter().flat_map(|at| steps[*at].names());
        declared.filter(|name| !free.contains(*name)).for_each(|name| session.shadow(name));
        self.stage = Stage::Own;
        self.draft = Draft::new(job, self.running(), self.session.clone());
    }

    /// Makes the recipes of the numbers that the rejected steps use the next program.
    fn try_other_numbers(
        &mut self,
        job: Job,
        rejection: Box<Rejection>,
    ) -> Result<(), Box<Rejection>> {
        let Some(mut session) = self.with_recipes.clone().filter(|_| rejection.is_mismatch) else {
            return Err(rejection);
        };
        let running = self.running();
        let Some(recipe) = take_recipes(&mut session, &free_names(&running)) else {
            return Err(rejection);
        };
        self.draft = Draft::new(job, hinted(&recipe, &running), session);
        self.stage = Stage::Numbers(rejection, recipe);
        Ok(())
    }

    /// Lets the running step `nth`, which has an open type, wait with all that depends on it.
    fn postpone(
        &mut self,
        job: Job,
        nth: usize,
        rejection: Box<Rejection>,
    ) -> Result<(), Box<Rejection>> {
        let (steps, runs) = (&self.steps, self.runs());
        // If the statement needs one that has waited, that one is the likely cause.
        let is_cause =
            |at: &&usize| **at < self.own && dependents(steps, **at).contains(&runs[nth]);
        let first = *runs.iter().find(is_cause).unwrap_or(&runs[nth]);
        for at in dependents(steps, first) {
            // What shows or checks a result must not be put off, nor output that its own cell could have settled.
            let step = &steps[at];
            let checks = step.is_shown() || step.statement.uses.contains("claim");
            let is_early = first >= self.own && !step.is_let();
            if checks || is_early && !is_silent(step) {
                return Err(rejection);
            }
            self.early.extend(is_early.then(|| (at, rejection.clone())));
            self.waits.insert(at);
        }
        let Some(name) = steps[first].names().next() else { return Err(rejection) };
        let message = format!(
            "the type of `{name}` is not known yet, so its statements wait for a cell that settles it; or write the type in its `let`\n"
        );
        self.message = Some((message, self.waits.iter().any(|at| !steps[*at].is_let())));
        self.draft = Draft::new(job, self.running(), self.session.clone());
        Ok(())
    }

    fn finish(&mut self, program: Program) -> Round {
        let mut session = std::mem::take(&mut self.draft.session);
        // Other statements would see too late what an early step does to a variable that does not wait.
        let mut present = session.names();
        present.extend(self.runs().into_iter().flat_map(|at| self.steps[at].names()).cloned());
        let is_seen = |at: usize| !self.steps[at].statement.uses.is_disjoint(&present);
        if let Some((_, rejection)) = self.early.iter().find(|(at, _)| is_seen(*at)) {
            return Err(rejection.clone());
        }
        for (at, step) in self.steps.iter().enumerate() {
            match self.waits.contains(&at) {
                true => session.waiting.push(step.clone()),
                false => unbind(&mut session.waiting, &step.names().collect()),
            }
        }

        // A declared variable gets its type with its value, so the notebook counts that as a change anyway.
        let waited = self.runs().into_iter().filter(|at| *at < self.own);
        let mut earlier: Vec<Step> = waited.map(|at| self.steps[at].clone()).collect();
        if earlier.iter().any(is_declaration) {
            earlier.clear();
        }
        let (program, waiting) = (Some(program), self.message.take());
        Ok(Some((session, Plan { program, is_preliminary: false, waiting, earlier })))
    }
}

fn is_declaration(step: &Step) -> bool {
    step.statement.form == Form::Declaration
}

/// These steps with the types that the `later` steps need.
fn hinted(steps: &[Step], later: &[Step]) -> Vec<Step> {
    [steps, &[Step::hint(later)]].concat()
}

/// Whether a program replaces a default type. Each repetition of a recipe must, so that the repetitions end.
fn settles_a_number(program: &Program, session: &SessionState) -> bool {
    program.effect.bound.values().any(|new: &Variable| {
        let old = session.variables.get(&new.id.name);
        old.is_some_and(|old| defaults(&new.type_name) < defaults(&old.type_name))
    })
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
