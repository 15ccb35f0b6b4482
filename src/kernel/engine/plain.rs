//! A replacement for the library for cells, without dependencies. The dependencies of the real library implement traits for
//! standard types, and that can make valid code ambiguous. For example, `serde_json` lets a `u64` be compared with a
//! `Value`, so the compiler cannot infer the type of `"5".parse()` in `n == "5".parse()?`. Such code is compiled again with
//! this small library. It is still linked to the real library, and runs in the same way.

use crate::compiler::diagnostic::Diagnostic;
use crate::compiler::{Compile, Failure, Import, LIBRARY, Needed, PLAIN_LIBRARY, Source};
use crate::polars::Attached;

const TEXT: &str = concat!(
    include_str!("plain/library.rs"),
    "mod variables {\n",
    include_str!("../../library/base/runtime/cell/variables.rs"),
    "}\n",
);

/// Errors that additional implementations of a trait can cause.
const AMBIGUOUS: [&str; 3] = ["E0282", "E0283", "E0284"];

/// Whether there is an ambiguity among these errors. Before a `?`, a type that cannot be inferred becomes `!`.
pub fn is_ambiguous(reports: &[Diagnostic]) -> bool {
    // A `!` that the user has written where it is not allowed is no such type.
    let is_never = |each: &Diagnostic| each.message.contains("`!") && each.code() != "E0658";
    reports.iter().any(|each| AMBIGUOUS.contains(&each.code()) || is_never(each))
}

/// The small library, which is compiled on first use.
pub fn library(compiler: &dyn Compile) -> Result<Attached, Failure> {
    let source = Source {
        name: PLAIN_LIBRARY.to_owned(),
        text: TEXT.to_owned(),
        is_definitions: true,
        wants_types: false,
        level: 3,
        imports: vec![],
        needs: vec![],
    };
    let (key, entry) = compiler.compile(&source)?;
    let (library, file) = (entry.library(), entry.metadata());
    let needed = Needed {
        name: source.name,
        key,
        folder: entry.folder,
        library,
        warnings: vec![],
        optimised: None,
    };
    Ok(Attached { import: Import { name: LIBRARY.to_owned(), file }, needed })
}
