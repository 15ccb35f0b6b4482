//! Compiles the steps of a cell. Only the compiler knows which variables they move or borrow. If it rejects a generated line
//! for such a reason, the program is generated without that line and compiled again.
//!
//! The types of new variables come from the compiler's MIR listing. A `let` without a known type
//! waits for the cell that settles it (`settle.rs`), and a number with a default type is computed
//! again from pure statements (`session/recipes.rs`).

pub mod codegen;
mod drops;
pub(crate) mod effect;
pub(crate) mod facts;
pub(crate) mod layout;
mod learn;
mod rejection;

use crate::compiler::diagnostic::{Diagnostic, has_code};
use crate::compiler::{Compile as _, Compiler, FAST, Failure, Source, cache::Entry, waiting};
use crate::definitions::Needs;
use crate::errors::{Refusal, refusal};
use crate::history::words_of;
use crate::lines::Lines;
use crate::mir_types::without_paths;
use crate::parse::{Split, words};
use crate::plain;
use crate::session::notebook::Findings;
use crate::session::{Context, SessionState};
use crate::step::{Step, written};
use codegen::{Text, Writer};
use effect::{Compiled, Effect};
use facts::{Drops, Facts, Gone};
use layout::{Access, Layout};
use learn::{Rejected, Report};
use pillars_jupyter::{Cell, CellError};
pub(crate) use rejection::Rejection;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Errors that another type of a number might remove.
const MISMATCHES: [&str; 5] = ["E0271", "E0277", "E0308", "E0599", "E0631"];

/// A cell's compiled statements.
#[derive(Debug)]
pub(crate) struct Program {
    /// The generated source.
    pub source: Source,
    /// Libraries that must be loaded before the program.
    pub needs: Vec<PathBuf>,
    /// The program's shared library.
    pub library: PathBuf,
    /// What the program does with the variables of earlier cells.
    pub access: Access,
    /// The `mut` variables of earlier cells that the program does not change, as the compiler has found.
    pub unchanged: BTreeSet<String>,
    /// How the program changes the session.
    pub effect: Effect,
    /// Whether its steps have run before, so that their output is not shown.
    pub is_repeated: bool,
    /// Whether the program can change a static.
    pub has_statics: bool,
    /// Maps lines of the source to lines of cells.
    pub lines: Lines,
    /// The compiler's warnings.
    pub warnings: Vec<String>,
}

impl Program {
    pub fn findings(&self) -> Findings<'_> {
        Findings { bound: &self.effect.bound, unchanged: &self.unchanged }
    }
}

/// The cell whose steps are compiled.
#[derive(Clone, Copy)]
pub(crate) struct Job<'a> {
    pub parts: &'a Split,
    pub cell: &'a Cell,
    pub compiler: &'a Compiler,
    /// The names of the definitions that the steps do not see.
    pub withheld: &'a BTreeSet<String>,
}

/// All that the next program is generated from.
#[derive(Clone, Default)]
pub(crate) struct Draft {
    /// The session, without the variables that must end before the steps run.
    pub session: SessionState,
    steps: Vec<Step>,
    facts: Facts,
    /// The rejection of the program that would keep its tied variables, once that is given up.
    first: Option<Box<Rejection>>,
}

impl Draft {
    pub fn new(job: Job, steps: Vec<Step>, session: SessionState) -> Self {
        let text = written(steps.iter().flat_map(|step| &step.chunks));
        let mut facts = Facts { awaits: job.parts.awaits, ..Facts::default() };
        // The compiler does not track what a raw pointer points to.
        facts.is_borrowed = ["&raw ", "as *", "addr_of"].iter().any(|sign| text.contains(sign));
        // This saves a retry. In a frame that stays, an `.await` inside a macro would not be noticed, and get no runtime.
        if session.definitions.deps.runtime().is_none() {
            facts.tied.extend(job.parts.closures.iter().cloned());
        }
        Self { session, steps, facts, first: None }
    }

    /// Compiles one program. Returns `None` if that has brought a new fact.
    pub fn attempt(&mut self, job: Job) -> Result<Option<Program>, Box<Rejection>> {
        let mut attempt = Attempt::new(job, &self.steps, &self.session, self.facts.clone())?;
        let layout = Layout::new(&self.steps, &self.session, &self.facts);
        let text = attempt.text(&layout, false);
        let source = attempt.source(&layout, &text);
        let compiled = match job.compiler.cached(&Source { level: FAST, ..source.clone() }) {
            Some(optimised) => Ok(optimised),
            None => job.compiler.compile(&source).map(|(_, entry)| entry),
        };
        let errors = match compiled {
            Ok(entry) => {
                let program = attempt.program(&layout, text, source, &entry);
                self.facts = attempt.facts;
                return program;
            }
            Err(Failure::Broken(error)) => return Err(Refusal::from(error).into()),
            Err(Failure::Rejected(errors)) => errors,
        };
        let file = format!("{}.rs", source.name);
        let reports: Vec<Report> = errors.iter().map(|it| Report::new(it, &text, &file)).collect();
        if let Some(mut drops) = attempt.facts.drops.clone()
            && drops.learn(&reports, &layout, &self.steps)
        {
            self.facts.drops = Some(drops);
            return Ok(None);
        }
        let rejected = Rejected { steps: &self.steps, layout: &layout, session: &self.session };
        if attempt.facts.learn(&reports, &rejected) || attempt.retry(&errors) {
            self.facts = attempt.facts;
            return Ok(None);
        }
        if let Some(session) = attempt.without_obstacle(&reports, &layout) {
            *self = Self::new(job, std::mem::take(&mut self.steps), session);
            return Ok(None);
        }
        let unsettled = reports.iter().find_map(Report::step).filter(|at| {
            plain::is_ambiguous(&errors) || outgrows_default(&self.steps[*at], &errors)
        });
        let is_mismatch = MISMATCHES.iter().any(|code| has_code(&errors, code));
        let is_final = layout.is_checked || !layout.stays(&self.facts);
        let first = self.first.take();
        let rejection =
            first.unwrap_or_else(|| Rejection::of(self.clone(), errors, unsettled, is_mismatch));
        if is_final || unsettled.is_some() || is_mismatch {
            return Err(rejection);
        }
        (self.first, self.facts.gives_up) = (Some(rejection), true);
        Ok(None)
    }
}

/// Whether a step's only fault is a literal that is too large for the default type, which a later cell may replace.
fn outgrows_default(step: &Step, errors: &[Diagnostic]) -> bool {
    let is_too_large =
        |it: &Diagnostic| it.code() == "overflowing_literals" && it.subject() == Some("i32");
    step.statement.is_pure
        && !written(&step.chunks).contains("i32")
        && errors.first().is_some_and(is_too_large)
}

/// A draft with the crates that its program needs.
struct Attempt<'a> {
    job: Job<'a>,
    steps: &'a [Step],
    session: &'a SessionState,
    context: Context,
    needs: Needs,
    facts: Facts,
}

impl<'a> Attempt<'a> {
    fn new(
        job: Job<'a>,
        steps: &'a [Step],
        session: &'a SessionState,
        facts: Facts,
    ) -> Result<Self, Refusal> {
        let Job { parts, cell, compiler, withheld } = job;
        let definitions = &session.definitions;
        let text = written(steps.iter().flat_map(|step| &step.chunks));
        let layout = Layout::new(steps, session, &facts);
        let own = words(&text).into_iter().filter(|word| !withheld.contains(word));
        let mut named: BTreeSet<String> = own.chain(words_of(&layout.groups)).collect();
        // A trait of the user's may have this method, which shows the last expression.
        named.extend(parts.tail.is_some().then(|| "evcxr_display".to_owned()));
        let context = session.context(
            &named,
            (&layout.known(session), &layout.groups),
            &session.polars_in_statements(parts),
            cell.number,
        );
        let plain = facts.is_plain == Some(true);
        let needs = match plain.then(|| definitions.needs_plainly(&context.crates, compiler)) {
            Some(Ok(needs)) => needs,
            _ => definitions
                .needs(&context.crates, context.with_polars, compiler)
                .map_err(|refused| refusal(refused, cell, session, &BTreeSet::new()))?,
        };
        Ok(Self { job, steps, session, context, needs, facts })
    }

    fn text(&self, layout: &Layout, as_written: bool) -> Text {
        let Self { steps, session, facts, context, .. } = self;
        let mut writer = Writer { steps, session, layout, facts, as_written, out: Text::default() };
        self.job.parts.attributes.iter().for_each(|each| writer.line(each));
        let above = writer.out.text.lines().count();
        for (at, cell, import) in &context.scope.places {
            writer.out.lines.add_piece(above + at..above + at + 1, *cell, import);
        }
        writer.line(context.scope.text.trim_end_matches('\n'));
        writer.program();
        writer.out
    }

    fn source(&self, layout: &Layout, text: &Text) -> Source {
        let source = Source {
            name: String::new(),
            text: text.text.clone(),
            is_definitions: false,
            wants_types: !layout.kept(&self.facts).is_empty()
                || layout.is_checked
                || layout.stays(&self.facts),
            level: if self.job.parts.takes_many_steps { FAST } else { self.session.level },
            imports: self.needs.imports.clone(),
            needs: self.needs.needed.clone(),
        };
        // A panic names its file. With a name of its own for each program, that name tells the cell.
        let name = format!("{}{}", waiting::PREFIX, &self.job.compiler.key(&source).text()[..12]);
        Source { name, ..source }
    }

    /// The session without a group that keeps the steps from compiling.
    fn without_obstacle(&self, reports: &[Report], layout: &Layout) -> Option<SessionState> {
        let (group, drops) =
            reports.iter().filter_map(Report::obstacle).find(|(group, drops)| {
                !drops || layout.used.iter().all(|it| !layout.groups[*group].tied.contains(&it.id))
            })?;
        let reason = match drops {
            true => format!("cell {} moved, changed or borrowed what it had borrowed", self.job.cell.number),
            false => "its borrows could not be checked after a cell had failed or a definition had changed".to_owned(),
        };
        let mut session = self.session.clone();
        // The check may have only a part of the group.
        let mut groups = self.session.history.groups.iter();
        let whole = groups.find(|it| !it.tied.is_disjoint(&layout.groups[group].tied))?;
        session.end_group(whole, &reason, drops);
        Some(session)
    }

    /// Tries something else after errors of type inference. Returns `false` if nothing is left.
    fn retry(&mut self, errors: &[Diagnostic]) -> bool {
        let Facts { is_plain, never_ends, .. } = &mut self.facts;
        let may_be_plain =
            is_plain.is_none() && !self.needs.are_plain() && !self.context.with_polars;
        if may_be_plain && plain::is_ambiguous(errors) {
            *is_plain = Some(true);
        } else if *never_ends == Some(true) {
            *never_ends = Some(false);
        } else if never_ends.is_none()
            && self.steps.iter().any(Step::is_shown)
            && has_code(errors, "E0282")
        {
            *never_ends = Some(true);
        } else if *is_plain == Some(true) {
            *is_plain = Some(false);
        } else {
            return false;
        }
        true
    }

    /// The program, or `None` if the types of its variables tell a new fact.
    fn program(
        &mut self,
        layout: &Layout,
        text: Text,
        source: Source,
        entry: &Entry,
    ) -> Result<Option<Program>, Box<Rejection>> {
        let (Job { parts, cell, .. }, session, facts) =
            (self.job, self.session, self.facts.clone());
        let (steps, types, with_polars) = (self.steps, &entry.types, self.context.with_polars);
        let compiled = Compiled {
            parts,
            cell: cell.number,
            steps,
            session,
            layout,
            facts: &facts,
            types,
            with_polars,
        };
        // The steps can change what the compiler infers for a number in the history, but the value has the old type.
        for variable in layout.used.iter().filter(|variable| layout.is_tied(variable)) {
            let (name, made) = (&variable.id.name, variable.cell);
            let old = without_paths(&variable.type_name);
            let new = without_paths(&compiled.type_of(&format!("={name}")).unwrap_or_default());
            if old != new {
                let sentence = format!(
                    "`{name}` has the type `{old}`, but this cell needs `{new}`; write that type in cell {made}, and run it again"
                );
                let error = CellError::new("CompileError", sentence);
                let mut rejection: Box<Rejection> = Refusal::from(error).into();
                rejection.is_mismatch = true;
                return Err(rejection);
            }
        }
        let bound = compiled.bound();
        for (name, variable) in bound.iter().filter(|(_, variable)| variable.is_tied()) {
            // A program with a check is recorded anyway, and the check has shown that nothing points into its frame.
            let is_on_heap = layout.is_checked && compiled.can_write(&variable.type_name);
            if !variable.holes.is_empty() {
                self.facts.gone.insert(name.clone(), Gone::Moved);
            } else if !layout.stays(&facts) && !is_on_heap {
                self.facts.tied.insert(name.clone());
            }
        }
        if self.facts == facts && layout.stays(&facts) {
            self.facts.drops = Drops::next(&compiled, &bound);
        }
        if self.facts != facts {
            return Ok(None);
        }
        let lines = text.lines.of_file(&format!("{}.rs", source.name));
        let mut warnings = lines.in_cell(cell.number, &entry.warnings);
        let mut seen = BTreeSet::new();
        warnings.retain(|warning| seen.insert(warning.clone()));
        let uses_definitions = !self.needs.needed.is_empty();
        Ok(Some(Program {
            has_statics: parts.has_statics || uses_definitions && session.definitions.has_statics(),
            needs: self.needs.needed.iter().map(|each| each.library.clone()).collect(),
            library: entry.library(),
            access: layout.access(session),
            unchanged: entry
                .needless_mut
                .iter()
                .filter_map(|it| text.stand_ins.get(it))
                .cloned()
                .collect(),
            effect: compiled.effect(bound),
            is_repeated: false,
            source,
            warnings,
            lines,
        }))
    }
}
