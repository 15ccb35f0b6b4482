//! Steps that do not compile. Most rejections only teach a fact, so the message for the user is made when it is needed.

use super::layout::Layout;
use super::learn::Report;
use super::{Attempt, Draft, Job};
use crate::compiler::diagnostic::{Diagnostic, has_code};
use crate::compiler::{Compile as _, Failure, Source};
use crate::definitions::Refused;
use crate::errors::{Refusal, refusal};
use crate::mir_types::without_paths;
use pillars_jupyter::CellError;
use std::collections::BTreeSet;

/// Why a cell was not compiled in one way.
#[derive(Clone)]
pub(crate) struct Rejection {
    pub errors: Vec<Diagnostic>,
    /// If a type could not be inferred, the step to which the compiler points.
    pub unsettled: Option<usize>,
    /// Whether two types do not fit.
    pub is_mismatch: bool,
    /// The rejected draft, or the finished message.
    of: Result<Draft, Refusal>,
}

impl From<Refusal> for Box<Rejection> {
    fn from(refusal: Refusal) -> Self {
        Self::new(Rejection {
            errors: refusal.diagnostics.clone(),
            unsettled: None,
            is_mismatch: false,
            of: Err(refusal),
        })
    }
}

impl Rejection {
    pub(super) fn of(
        draft: Draft,
        errors: Vec<Diagnostic>,
        unsettled: Option<usize>,
        is_mismatch: bool,
    ) -> Box<Self> {
        Box::new(Self { errors, unsettled, is_mismatch, of: Ok(draft) })
    }

    /// Whether the code is at fault, and not the machine.
    pub fn is_of_code(&self) -> bool {
        self.is_mismatch || !self.errors.is_empty()
    }

    /// Whether its errors are some, but not all, of those of another rejection.
    pub fn is_part_of(&self, other: &Self) -> bool {
        let is_shared =
            |error: &Diagnostic| other.errors.iter().any(|it| it.message == error.message);
        (1..other.errors.len()).contains(&self.errors.len()) && self.errors.iter().all(is_shared)
    }

    /// The message for the user.
    pub fn explained(self, job: Job) -> Refusal {
        match self.of {
            Ok(Draft { session, steps, facts, .. }) => Attempt::new(job, &steps, &session, facts)
                .map_or_else(
                    |refusal| refusal,
                    |attempt| attempt.explain(self.errors, self.is_mismatch),
                ),
            Err(refusal) => refusal,
        }
    }
}

impl Attempt<'_> {
    fn explain(&self, errors: Vec<Diagnostic>, is_mismatch: bool) -> Refusal {
        let layout = Layout::new(self.steps, self.session, &self.facts);
        let (compiled, written) = (self.text(&layout, false), self.text(&layout, true));
        let source = self.source(&layout, &compiled);
        let file = format!("{}.rs", source.name);
        // The cell is compiled once more as the user wrote it, so that the carets point at the right columns. A new rustc
        // does that, because a rustc that was started in advance suggests no imports.
        let as_written =
            self.job.compiler.diagnose(&Source { text: written.text.clone(), ..source });
        let (text, errors) = match as_written.ok().filter(|errors| !errors.is_empty()) {
            Some(errors) => (written, errors),
            None => (compiled, errors),
        };
        // The check shows borrows across cells, but only the steps that run lack the names of variables that have ended.
        let (checked, running): (Vec<_>, Vec<_>) =
            errors.into_iter().partition(|error| Report::new(error, &text, &file).is_in_check);
        let lacks_name = ["E0423", "E0425"].iter().any(|code| has_code(&running, code));
        let is_meant = |name: &&String| {
            let is_unset = |it: &Diagnostic| it.code() == "E0381" && it.subject() == Some(name);
            checked.iter().any(|error| error.says("Ended`") || is_unset(error))
        };
        let hidden = layout.hidden(self.steps, self.session).into_iter().find(is_meant);
        let ended =
            hidden.filter(|_| !lacks_name).and_then(|it| self.session.ended.get_key_value(it));
        if let Some((name, why)) = ended {
            return CellError::new("CompileError", why.help(name)).into();
        }
        let errors = if checked.is_empty() || lacks_name { running } else { checked };
        let refused =
            Refused { failure: Failure::Rejected(errors), lines: text.lines.of_file(&file) };
        let mut refusal = refusal(refused, self.job.cell, self.session, &BTreeSet::new());
        let Refusal { error, diagnostics, .. } = &mut refusal;
        for variable in &layout.used {
            let name = &variable.id.name;
            let older = self.session.definitions.older_name(&variable.type_name);
            error.traceback.extend(older.map(|of| format!(
                "help: `{name}` still has the old version of the type `{of}`; run the cell that defined it again"
            )));
            let of = without_paths(&variable.type_name);
            let names_type = |it: &Diagnostic| it.says(&format!("`{of}`"));
            let settler =
                variable.settled_by.filter(|_| is_mismatch && diagnostics.iter().any(names_type));
            error.traceback.extend(settler.map(|by| format!(
                "help: `{name}` has the type `{of}` because cell {by} needed that; if that code has changed since, run cell {} again",
                variable.cell
            )));
            let is_blamed = |hole: &&String| {
                diagnostics
                    .first()
                    .is_some_and(|it| it.subject() == Some(hole) || it.says("partially moved"))
            };
            error.traceback.extend(variable.holes.iter().filter(is_blamed).map(|hole| {
                format!(
                    "help: `{hole}` was moved in an earlier cell; assign it, or run cell {} again",
                    variable.cell
                )
            }));
        }
        refusal
    }
}
