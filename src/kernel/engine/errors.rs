//! Adds the session's knowledge to a compiler error, such as that a variable was moved or a definition no longer compiles.

use crate::compiler::Failure;
use crate::definitions::{Definitions, Refused};
use crate::diagnostics::{Diagnostic, relevant, underlines, with_causes};
use crate::session::SessionState;
use pillars_jupyter::{Cell, CellError, Underline};
use std::collections::BTreeSet;

/// Why a cell was not compiled.
#[derive(Clone, Debug)]
pub struct Refusal {
    pub error: CellError,
    /// The compiler's errors that it shows.
    pub diagnostics: Vec<Diagnostic>,
    /// Their places in the cell.
    pub underlines: Vec<Underline>,
}

impl From<CellError> for Refusal {
    fn from(error: CellError) -> Self {
        Self { error, diagnostics: vec![], underlines: vec![] }
    }
}

/// The refusal of a cell's definitions or statements. The code cannot use the variables that are `out_of_reach`.
pub fn refusal(
    Refused { failure, lines }: Refused,
    cell: &Cell,
    session: &SessionState,
    out_of_reach: &BTreeSet<String>,
) -> Refusal {
    let diagnostics = match failure {
        Failure::Rejected(reports) => relevant(&reports, &lines, cell),
        Failure::Broken(error) => return error.into(),
    };
    let definitions = &session.definitions;
    let defined = definitions.texts();
    let is_unknown = |name: &String| {
        diagnostics.iter().any(|error| {
            error.message.starts_with(&format!("cannot find function `{name}`"))
                || (is_no_value(error, name) || is_miscalled(error, name))
                    && !defined.contains_key(name)
        })
    };
    let ended = session.ended.iter().filter(|(name, _)| is_unknown(name));
    let mut causes: Vec<String> = ended.map(|(name, why)| why.help(name)).collect();
    causes.extend(other_version(&diagnostics, definitions));
    for name in out_of_reach.iter().filter(|name| !session.ended.contains_key(*name)) {
        if diagnostics.iter().any(|error| is_no_value(error, name)) {
            causes.push(format!(
                "`{name}` is a variable, but a function can use only its parameters and constants: pass `{name}` as a parameter"
            ));
        }
    }
    let mut error = with_causes(&diagnostics, &lines, cell, &causes);
    let mut named =
        diagnostics.iter().take(1).flat_map(|it| it.message.split('`').skip(1).step_by(2));
    let set_aside = named.find_map(|name| definitions.waiting(name));
    error.traceback.extend(set_aside.map(|help| format!("help: {help}")));
    Refusal { error, underlines: underlines(&diagnostics, &lines, cell, &causes), diagnostics }
}

/// Whether an error says that `name` is not a variable: the name is unknown, or refers to an item such as a function.
fn is_no_value(error: &Diagnostic, name: &str) -> bool {
    let is_of_value =
        ["cannot find value", "expected value"].iter().any(|it| error.message.starts_with(it));
    // The path in `fn(_, _) -> _ {std::cmp::min::<_>}`.
    let paths = error.remarks().flat_map(|remark| remark.split('{').skip(1));
    let mut paths = paths.filter_map(|rest| rest.split(['}', '<']).next());
    is_of_value && error.subject() == Some(name)
        || paths.any(|path| path.trim_end_matches("::").rsplit("::").next() == Some(name))
}

/// Whether a call of `name` has the wrong number of arguments, as when a closure has ended and left a function of the library.
fn is_miscalled(error: &Diagnostic, name: &str) -> bool {
    let marked = error.primary().and_then(|span| span.parts()).map(|(_, marked, _)| marked);
    error.code() == "E0061" && marked == Some(name)
}

/// The advice for code that names something which its crate from `:dep` lacks.
fn other_version(errors: &[Diagnostic], definitions: &Definitions) -> Option<String> {
    let lacks_it = |(name, _): &(String, String)| {
        let places = [format!("in crate `{name}`"), format!("unresolved import `{name}::")];
        errors.iter().any(|error| places.iter().any(|place| error.says(place)))
    };
    let (name, version) = definitions.deps.versions().into_iter().find(lacks_it)?;
    let older = older(&version).map(|older| format!(": `:dep {name} = \"{older}\"`"));
    Some(format!(
        "`{name}` has version {version} here; if the code was written for an older version, add that one{}",
        older.unwrap_or_default()
    ))
}

/// The previous semver-incompatible version: `0.9` for `0.10.4`.
fn older(version: &str) -> Option<String> {
    let mut numbers = version.split('.').map_while(|number| number.parse::<u32>().ok());
    match (numbers.next()?, numbers.next()?) {
        (0, minor) => Some(format!("0.{}", minor.checked_sub(1)?)),
        (major, _) => (major > 1).then(|| (major - 1).to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_before_is_one_that_may_differ() {
        for (version, before) in
            [("0.10.4", Some("0.9")), ("2.1.0", Some("1")), ("1.5.0", None), ("0.0.3", None)]
        {
            assert_eq!(older(version).as_deref(), before, "{version}");
        }
    }
}
