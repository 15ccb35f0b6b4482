//! Takes a name out of the prelude if it makes valid code ambiguous. In an import or the call of a macro, Rust does not let
//! a name from a glob import shadow one of the prelude. So `use super::*; use Queue::*;` would fail with the user's own
//! `Queue`, only because the library has one too.

use super::diagnostic::Diagnostic;
use super::outcome::{Failure, Reports};
use super::source::{HEADER, Source};
use std::collections::BTreeMap;

/// Compiles a source, and compiles it again without the library's names that stand in its way.
pub fn without_obstacles(
    source: &Source,
    compile: impl Fn(&Source) -> Result<Reports, Failure>,
) -> Result<Reports, Failure> {
    let first = compile(source)?;
    let hidden: BTreeMap<&str, String> = first.1.iter().filter_map(hiding).collect();
    if hidden.is_empty() || !source.text.contains(HEADER) {
        return Ok(first);
    }

    // A private item keeps a glob from exporting its name. No line is added, so that errors keep their places.
    let items: String = hidden.values().cloned().collect();
    let (attributes, _) = HEADER.split_once("#[prelude_import]").unwrap_or_default();
    let header = format!(
        "{attributes}mod __prelude {{ pub use ::pillars::scope::*; {items} }} #[prelude_import] use __prelude::*;\n"
    );
    let second =
        compile(&Source { text: source.text.replacen(HEADER, &header, 1), ..source.clone() })?;

    // If the code means the library's item elsewhere, the first errors say how to tell the two apart.
    let is_missed = |error: &Diagnostic| {
        error.says("cannot find") && error.subject().is_some_and(|name| hidden.contains_key(name))
    };
    Ok(if second.1.iter().any(is_missed) { first } else { second })
}

/// The name that an error finds both in an inner and in an outer scope, and an item that hides the outer one.
fn hiding(error: &Diagnostic) -> Option<(&str, String)> {
    let is_noted = |words: &str| error.children.iter().any(|note| note.message.contains(words));
    let name = error.subject().filter(|_| error.code() == "E0659" && is_noted("outer scope"))?;
    let item = if is_noted("could refer to the macro") {
        format!("use ::std::stringify as {name};")
    } else if is_noted("could refer to the function") {
        format!("fn {name}() {{}}")
    } else {
        format!("enum {name} {{}}")
    };
    Some((name, item))
}
