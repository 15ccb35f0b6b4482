//! Compiles a loaded notebook in several steps, if its last definitions do not compile as one program. A run of the notebook
//! survives that: a function that no longer fits keeps the older definitions, and a cell that does not compile defines nothing.
//! Each step takes as many cells as possible, because each costs a run of the compiler.

use super::merged;
use super::reader::{Reader, Source, left_out};
use crate::compiler::diagnostic::Level;
use crate::compiler::{Compiler, Failure};
use crate::definitions::units::Replacing;
use crate::definitions::{Definitions, Refused};
use crate::lines::Place;
use crate::parse::Split;
use crate::parse::directives::take_commands;
use crate::session::SessionState;
use pillars_jupyter::Cell;
use std::rc::Rc;

/// The session's definitions after a cell.
pub struct Defined {
    pub definitions: Definitions,
    /// The compiler's warnings, and the messages about older definitions.
    pub notes: Vec<String>,
    /// The sentences on loaded cells that are left out.
    pub left_out: Vec<String>,
}

/// Adds the definitions of a cell, with those that it loads.
///
/// # Errors
/// The cell's own definitions do not compile, or those of a loaded file or of a loaded cell without statements.
pub fn define(
    parts: &Split,
    cell: &Cell,
    replacing: &Replacing,
    session: &SessionState,
    compiler: &Compiler,
) -> Result<Defined, Refused> {
    let mut refused = match session.definitions.with(parts, cell.number, replacing, compiler) {
        Ok((definitions, notes)) => return Ok(Defined { definitions, notes, left_out: vec![] }),
        Err(refused) if parts.loaded.is_empty() => return Err(refused),
        Err(refused) => refused,
    };
    let writes_items = |name: &str| session.definitions.macro_writes_items(name);
    let mut commands = take_commands(&cell.code).0;
    let sources = Reader::new(&writes_items).follow(&mut commands, &session.settings.folder);
    let is_cell = |source: &Rc<Source>| source.parts.items.iter().all(|item| item.file().is_none());
    if culprit(&refused, &sources).is_none_or(|at| !is_cell(&sources[at])) {
        return Err(refused);
    }

    // The first step that succeeds removes what the cell's earlier text has left.
    let later = Replacing { resets_statics: replacing.resets_statics, ..Replacing::default() };
    let (mut definitions, mut replacing) = (session.definitions.clone(), replacing);
    let (mut rest, mut count, mut sentences) = (&sources[..], sources.len(), vec![]);
    while !rest.is_empty() {
        let mut step = merged(&rest[..count]);
        let _ = session.settings.attributes.clone().apply(&mut step);
        match definitions.with(&step, cell.number, replacing, compiler) {
            Ok((next, _)) => (definitions, replacing) = (next, &later),
            Err(failed) => {
                let Some(at) = culprit(&failed, &rest[..count]) else { return Err(refused) };
                refused = failed;
                if count > 1 {
                    // Try the cells up to the culprit, and then the culprit alone.
                    count = if at + 1 < count { at + 1 } else { at };
                    continue;
                }
                if !rest[0].has_statements {
                    return Err(refused);
                }
                let why = "it does not compile here; run that cell to see any errors, and repeat its `:dep` lines";
                sentences.push(left_out(&rest[0].name, &rest[0].parts, why));
            }
        }
        rest = &rest[count..];
        count = rest.len();
    }

    let mut own = parts.clone();
    own.items.retain(|item| item.piece.origins.is_empty());
    let (definitions, notes) = definitions.with(&own, cell.number, replacing, compiler)?;
    Ok(Defined { definitions, notes, left_out: sentences })
}

/// The first of these sources that has one of the errors.
fn culprit(refused: &Refused, sources: &[Rc<Source>]) -> Option<usize> {
    let Failure::Rejected(reports) = &refused.failure else { return None };
    let errors = reports.iter().filter(|report| report.level == Level::Error);
    let places =
        errors.filter_map(|error| refused.lines.place(error.primary()?.call_site().line_start));
    let position = |place: Place| {
        let Place::Loaded(origin) = place else { return None };
        let has_it = |source: &Rc<Source>| {
            let mut origins = source.parts.items.iter().flat_map(|item| &item.piece.origins);
            origins.any(|own| own.of.name == origin.of.name)
        };
        sources.iter().position(has_it)
    };
    places.filter_map(position).min()
}
