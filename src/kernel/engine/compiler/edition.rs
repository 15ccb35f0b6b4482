//! Falls back to an older Rust edition for code that edition 2024 rejects, such as `rng.gen()` in an old notebook.

use super::diagnostic::Diagnostic;

/// The edition that is tried first.
pub const NEW: &str = "2024";

/// A deny-by-default lint that rejects code which earlier compilers accepted.
pub const OUTGROWN: &str = "semicolon-in-expressions-from-macros";

/// Parts of rustc's messages about code that was valid in edition 2018: `Box<Error>`, the pattern `0...9`, and `panic!(text)`.
const SIGNS_OF_2018: [&str; 3] = ["E0782", "E0783", "format argument must be a string literal"];

/// Parts of rustc's messages about code that was valid in edition 2021.
const SIGNS: [&str; 8] = [
    "keyword `gen`",
    "extern blocks must be unsafe",
    "unsafe attribute used without unsafe",
    "function `set_var` is unsafe",
    "function `remove_var` is unsafe",
    "within an implicitly-borrowing pattern",
    "trait bound `!:",
    "rust-2024",
];

/// The older edition that may accept the code, judging by the errors from the new edition.
pub fn older(reports: &[Diagnostic]) -> Option<&'static str> {
    let has = |sign: &str| reports.iter().any(|it| it.code() == sign || it.says(sign));
    match SIGNS_OF_2018.iter().any(|sign| has(sign)) {
        true => Some("2018"),
        false => SIGNS.iter().any(|sign| has(sign)).then_some("2021"),
    }
}

/// Whether the old edition's errors are more useful: the code parses in the old edition, but not in the new one.
pub fn goes_further(old: &[Diagnostic], new: &[Diagnostic]) -> bool {
    let is_of_syntax = |report: &Diagnostic| report.code.is_none();
    new.iter().any(is_of_syntax) && !old.iter().any(is_of_syntax)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compiler::diagnostic::diagnostic;

    #[test]
    fn code_has_the_edition_of_its_time() {
        for (message, code, edition) in [
            ("expected identifier, found reserved keyword `gen`", None, Some("2021")),
            ("extern blocks must be unsafe", None, Some("2021")),
            ("expected a type, found a trait", Some("E0782"), Some("2018")),
            ("mismatched types", Some("E0308"), None),
        ] {
            let report = diagnostic!({ "message": message, "code": code.map(|it| serde_json::json!({ "code": it })) });
            assert_eq!(older(&[report]), edition, "{message}");
        }
        let (syntax, types) = (diagnostic!({}), diagnostic!({ "code": { "code": "E0308" } }));
        assert!(goes_further(std::slice::from_ref(&types), std::slice::from_ref(&syntax)));
        assert!(!goes_further(&[syntax], &[types]));
    }
}
