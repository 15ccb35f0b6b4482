//! Compiles the steps of a cell. Only the compiler knows which variables they move or borrow. If it rejects a generated line
//! for such a reason, the program is generated without that line and compiled again.

pub mod codegen;
pub(crate) mod effect;
pub(crate) mod facts;
pub(crate) mod layout;
mod learn;

use crate::compiler::{Compile as _, Compiler, FAST, Failure, Source, cache::Entry, waiting};
use crate::definitions::{Needs, Refused};
use crate::diagnostics::has_code;
use crate::errors::error_of;
use crate::history::words_of;
use crate::lines::Lines;
use crate::mir_types::without_paths;
use crate::parse::{Split, words};
use crate::plain;
use crate::session::{Context, SessionState};
use crate::step::{Step, written};
use codegen::{Text, Writer};
use effect::{Compiled, Effect};
use facts::{Facts, Gone};
use layout::Layout;
use learn::{Rejected, Report};
use pillars_jupyter::{Cell, CellError};
use serde_json::Value;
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
    /// Variables of earlier cells that the program uses.
    pub handed: BTreeSet<String>,
    /// Variables of earlier cells that the program's check involves. The program may change them through a borrow.
    pub checked: BTreeSet<String>,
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

/// Why steps were not compiled.
pub(crate) struct Rejection {
    pub error: CellError,
    /// Whether a type could not be inferred, and the step to which the compiler points.
    pub unsettled: Option<usize>,
    /// Whether two types do not fit.
    pub is_mismatch: bool,
}

impl From<CellError> for Box<Rejection> {
    fn from(error: CellError) -> Self {
        Self::new(Rejection { error, unsettled: None, is_mismatch: false })
    }
}

/// The cell whose steps are compiled.
#[derive(Clone, Copy)]
pub(crate) struct Job<'a> {
    pub parts: &'a Split,
    pub cell: &'a Cell,
    pub compiler: &'a Compiler,
}

/// Compiles steps. If that succeeds, the variables that must end before the steps run have ended in `session`.
pub(crate) fn compile(
    job: Job,
    steps: &[Step],
    session: &mut SessionState,
) -> Result<Program, Box<Rejection>> {
    let mut changed: Option<SessionState> = None;
    loop {
        let now = changed.as_ref().unwrap_or(session);
        match Attempt::first(job, steps, now)?.finish()? {
            Ok(program) => {
                changed.into_iter().for_each(|changed| *session = changed);
                return Ok(program);
            }
            Err(without_obstacle) => changed = Some(without_obstacle),
        }
    }
}

/// Whether a step's only fault is a literal that is too large for the default type, which a later cell may replace.
fn outgrows_default(step: &Step, errors: &[Value]) -> bool {
    let is_too_large = |error: &Value| error["message"] == "literal out of range for `i32`";
    step.statement.is_pure
        && !written(&step.chunks).contains("i32")
        && errors.first().is_some_and(is_too_large)
}

/// All that the next program is generated from.
struct Attempt<'a> {
    job: Job<'a>,
    steps: &'a [Step],
    session: &'a SessionState,
    context: Context,
    needs: Needs,
    facts: Facts,
    /// How many variables the steps only read. With fewer, the history is longer, and needs another context.
    reads: usize,
    /// The needs with the usual library, after an ambiguity has led to a try with the [`plain`] one.
    usual_needs: Option<Needs>,
}

impl<'a> Attempt<'a> {
    fn first(
        job: Job<'a>,
        steps: &'a [Step],
        session: &'a SessionState,
    ) -> Result<Self, CellError> {
        let (parts, definitions) = (job.parts, &session.definitions);
        let text = written(steps.iter().flat_map(|step| &step.chunks));
        let mut facts = Facts { awaits: parts.awaits, ..Facts::default() };
        // The compiler does not track what a raw pointer points to.
        facts.is_borrowed = ["&raw ", "as *", "addr_of"].iter().any(|sign| text.contains(sign));
        // This saves a retry. In a frame that stays, an `.await` inside a macro would not be noticed, and get no runtime.
        if definitions.deps.runtime().is_none() {
            facts.tied.extend(parts.closures.iter().cloned());
        }
        Self::new(job, steps, session, facts)
    }

    fn new(
        job: Job<'a>,
        steps: &'a [Step],
        session: &'a SessionState,
        facts: Facts,
    ) -> Result<Self, CellError> {
        let Job { parts, cell, compiler } = job;
        let definitions = &session.definitions;
        let text = written(steps.iter().flat_map(|step| &step.chunks));
        let layout = Layout::new(steps, session, &facts);
        let mut named: BTreeSet<String> =
            words(&text).into_iter().chain(words_of(&layout.groups)).collect();
        // A trait of the user's may have this method, which shows the last expression.
        named.extend(parts.tail.is_some().then(|| "evcxr_display".to_owned()));
        let context = session.context(
            &named,
            (&layout.known(session), &layout.groups),
            &session.polars_in_statements(parts),
            cell.number,
        );
        let needs = definitions
            .needs(&context.crates, context.with_polars, compiler)
            .map_err(|refused| error_of(refused, cell, session, definitions))?;
        Ok(Self {
            job,
            steps,
            session,
            context,
            needs,
            facts,
            reads: layout.read.len(),
            usual_needs: None,
        })
    }

    /// Compiles until the program fits the facts. The inner `Err` is the session without a group that is in the way.
    fn finish(mut self) -> Result<Result<Program, SessionState>, Box<Rejection>> {
        let compiler = self.job.compiler;
        // The errors of the program that would keep its tied variables, once that is given up.
        let mut first: Option<Box<Rejection>> = None;
        loop {
            let layout = Layout::new(self.steps, self.session, &self.facts);
            if layout.read.len() != self.reads {
                self = Self::new(self.job, self.steps, self.session, self.facts)?;
            }
            let text = self.text(&layout, false);
            let source = self.source(&layout, &text);
            let compiled = match compiler.cached(&Source { level: FAST, ..source.clone() }) {
                Some(optimised) => Ok(optimised),
                None => compiler.compile(&source).map(|(_, entry)| entry),
            };
            let errors = match compiled {
                Ok(entry) => match self.program(&layout, text, source, &entry)? {
                    Some(program) => return Ok(Ok(program)),
                    None => continue,
                },
                Err(Failure::Broken(error)) => return Err(error.into()),
                Err(Failure::Rejected(errors)) => errors,
            };
            let file = format!("{}.rs", source.name);
            let reports: Vec<Report> =
                errors.iter().map(|it| Report::new(it, &text, &file)).collect();
            let rejected = Rejected { steps: self.steps, layout: &layout, session: self.session };
            if self.facts.learn(&reports, &rejected) || self.retry(&errors) {
                continue;
            }
            if let Some(session) = self.without_obstacle(&reports, &layout) {
                return Ok(Err(session));
            }
            let unsettled = reports.iter().find_map(Report::step).filter(|at| {
                plain::is_ambiguous(&errors) || outgrows_default(&self.steps[*at], &errors)
            });
            let is_mismatch = MISMATCHES.iter().any(|code| has_code(&errors, code));
            let rejection = first.take().unwrap_or_else(|| {
                Box::new(Rejection {
                    error: self.error(&layout, errors.clone(), source),
                    unsettled,
                    is_mismatch,
                })
            });
            if layout.is_checked || !layout.stays(&self.facts) || unsettled.is_some() || is_mismatch
            {
                return Err(rejection);
            }
            (first, self.facts.gives_up) = (Some(rejection), true);
        }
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
            wants_types: !layout.kept(&self.facts).is_empty() || layout.is_checked,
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

    /// Changes the attempt after errors of type inference. Returns `false` if no retry is left.
    fn retry(&mut self, errors: &[Value]) -> bool {
        let has_tried_plain = self.usual_needs.is_some() || self.needs.are_plain();
        let never_ends = &mut self.facts.never_ends;
        if !has_tried_plain && !self.context.with_polars && plain::is_ambiguous(errors) {
            let plain =
                self.session.definitions.needs_plainly(&self.context.crates, self.job.compiler);
            let plain = plain.unwrap_or_else(|_| self.needs.clone());
            self.usual_needs = Some(std::mem::replace(&mut self.needs, plain));
        } else if *never_ends == Some(true) {
            *never_ends = Some(false);
        } else if never_ends.is_none()
            && self.steps.iter().any(Step::is_shown)
            && has_code(errors, "E0282")
        {
            *never_ends = Some(true);
        } else if let Some(usual) = self.usual_needs.as_ref().filter(|_| self.needs.are_plain()) {
            self.needs = usual.clone();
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
                return Err(Box::new(Rejection { error, unsettled: None, is_mismatch: true }));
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
        if self.facts != facts {
            return Ok(None);
        }
        let lines = text.lines.of_file(&format!("{}.rs", source.name));
        let mut warnings = lines.in_cell(cell.number, &entry.warnings);
        let mut seen = BTreeSet::new();
        warnings.retain(|warning| seen.insert(warning.clone()));
        let known = layout
            .known(session)
            .into_iter()
            .filter(|it| layout.is_checked && session.current(&it.id).is_some());
        let uses_definitions = !self.needs.needed.is_empty();
        Ok(Some(Program {
            has_statics: parts.has_statics || uses_definitions && session.definitions.has_statics(),
            needs: self.needs.needed.iter().map(|each| each.library.clone()).collect(),
            library: entry.library(),
            handed: layout.used.iter().map(|variable| variable.id.name.clone()).collect(),
            checked: known.map(|variable| variable.id.name.clone()).collect(),
            effect: compiled.effect(bound),
            is_repeated: false,
            source,
            warnings,
            lines,
        }))
    }

    fn error(&self, layout: &Layout, errors: Vec<Value>, source: Source) -> CellError {
        let (definitions, file) = (&self.session.definitions, format!("{}.rs", source.name));
        // The cell is compiled once more as the user wrote it, so that the carets point at the right columns. A new rustc
        // does that, because a rustc that was started in advance suggests no imports.
        let text = self.text(layout, true);
        let as_written = self.job.compiler.diagnose(&Source { text: text.text.clone(), ..source });
        let (text, errors) = match as_written.ok().filter(|errors| !errors.is_empty()) {
            Some(errors) => (text, errors),
            None => (self.text(layout, false), errors),
        };
        // The check shows borrows across cells, but only the steps that run lack the names of variables that have ended.
        let (checked, running): (Vec<_>, Vec<_>) =
            errors.into_iter().partition(|error| Report::new(error, &text, &file).is_in_check);
        let lacks_name = ["E0423", "E0425"].iter().any(|code| has_code(&running, code));
        let said = Value::from(checked.clone()).to_string();
        let is_meant = |name: &&String| {
            said.contains("Ended`") || said.contains(&format!("`{name}` isn't initialized"))
        };
        let hidden = layout
            .hidden(self.steps, self.session)
            .into_iter()
            .find(is_meant)
            .filter(|_| !lacks_name);
        if let Some((name, why)) = hidden.and_then(|name| self.session.ended.get_key_value(name)) {
            return CellError::new("CompileError", why.help(name));
        }
        let errors = if checked.is_empty() || lacks_name { running } else { checked };
        let refused =
            Refused { failure: Failure::Rejected(errors), lines: text.lines.of_file(&file) };
        let mut error = error_of(refused, self.job.cell, self.session, definitions);
        for variable in &layout.used {
            let name = &variable.id.name;
            error.traceback.extend(definitions.older_name(&variable.type_name).map(|of| format!(
                "help: `{name}` still has the old version of the type `{of}`; run the cell that defined it again"
            )));
            let holes = variable.holes.iter().filter(|hole| {
                error.evalue.contains(&format!("`{hole}`"))
                    || error.evalue.contains("partially moved")
            });
            let helps: Vec<String> = holes.map(|hole| format!("help: `{hole}` was moved in an earlier cell; assign it, or run cell {} again", variable.cell)).collect();
            error.traceback.extend(helps);
        }
        error
    }
}
