//! Turns rustc's diagnostics into a cell's error: in colour, with the cell's line numbers and without generated code.

mod advice;
mod colour;
mod render;

pub use crate::compiler::diagnostic::{Diagnostic, Level};

use crate::compiler::CRATE_PREFIX;
use crate::lines::Lines;
use colour::coloured;
use pillars_jupyter::{Cell, CellError, CellNumber, Underline};

/// The error of a cell that did not compile, from the compiler's diagnostics.
pub fn compile_error(diagnostics: &[Diagnostic], lines: &Lines, cell: &Cell) -> CellError {
    with_causes(&relevant(diagnostics, lines, cell), lines, cell, &[])
}

/// The errors that the user is to see.
pub fn relevant(diagnostics: &[Diagnostic], lines: &Lines, cell: &Cell) -> Vec<Diagnostic> {
    let mut errors = diagnostics.to_vec();
    errors.retain(|diagnostic| diagnostic.level != Level::Warning);
    let cell_of = |error: &Diagnostic| Some(lines.of_cell(error.primary()?.line_start)?.0);
    // Errors in this cell take precedence over those in earlier cells, and these over those in generated code.
    if errors.iter().any(|error| cell_of(error) == Some(cell.number)) {
        errors.retain(|error| cell_of(error) == Some(cell.number));
    } else if errors.iter().any(|error| cell_of(error).is_some()) {
        errors.retain(|error| cell_of(error).is_some());
    } else if errors.iter().any(|error| error.code() != "E0373") {
        // E0373, a closure that may outlive a borrowed value, is about a generated closure here.
        errors.retain(|error| error.code() != "E0373");
    }
    errors
}

/// The error of a cell. The `causes` are sentences on what the session knows about it, and replace general advice.
pub fn with_causes(
    errors: &[Diagnostic],
    lines: &Lines,
    cell: &Cell,
    causes: &[String],
) -> CellError {
    let mut all: Vec<Shown> =
        errors.iter().map(|it| shown(it, lines, cell, causes.is_empty())).collect();
    // An import with several names gives the same error for each name.
    all.dedup();
    let mut traceback = Vec::new();
    for Shown { text, .. } in &all {
        traceback.extend(text.lines().map(coloured));
        traceback.push(String::new());
    }
    let mut evalue = all.first().map_or("the cell does not compile", |it| &it.headline).to_owned();
    if all.len() > 1 {
        evalue.push_str(&format!(" (and {} more)", all.len() - 1));
    }
    match explained_code(errors) {
        Some(code) => traceback.push(coloured(&format!(
            "help: `:explain` in a cell of its own tells what {code} means, with an example"
        ))),
        None => drop(traceback.pop()),
    }
    evalue.extend(causes.iter().map(|cause| format!(" ({cause})")));
    traceback.extend(causes.iter().map(|cause| format!("help: {cause}")));
    CellError { ename: "CompileError", evalue, traceback }
}

/// The first errors that have a place in the cell, each with the `causes`, or else our advice, or else the compiler's.
pub fn underlines(
    errors: &[Diagnostic],
    lines: &Lines,
    cell: &Cell,
    causes: &[String],
) -> Vec<Underline> {
    let underline = |error: &Diagnostic| {
        let mut underline = render::underline(error, lines, cell)?;
        if !causes.is_empty() {
            underline.help = causes.to_vec();
        } else if let Some(advice) = advice::advice(error, false) {
            underline.help = vec![advice];
        }
        underline.message = without_crates(failed_assertion(error).unwrap_or(&underline.message));
        underline.help.iter_mut().for_each(|help| *help = without_crates(help));
        Some(underline)
    };
    errors
        .iter()
        .filter(|it| it.level == Level::Error && !is_of_showing(it))
        .filter_map(underline)
        .take(10)
        .collect()
}

/// The sentence of a `const _: () = assert!(..)` that fails. Notebooks guard their parameters in this way.
fn failed_assertion(error: &Diagnostic) -> Option<&str> {
    error
        .message
        .strip_prefix("evaluation panicked: ")
        .filter(|_| error.says("evaluation of `_` failed"))
}

/// The lines of the compiled source that a diagnostic points at.
pub fn lines_pointed_at(diagnostic: &Diagnostic) -> impl Iterator<Item = usize> {
    diagnostic.spans.iter().map(|span| span.line_start)
}

/// The code that `:explain` explains after these errors. The name of a lint is none.
pub fn explained_code(errors: &[Diagnostic]) -> Option<&str> {
    let first =
        errors.first().filter(|first| !is_of_showing(first) && failed_assertion(first).is_none());
    first.map(Diagnostic::code).filter(|code| code.starts_with('E'))
}

/// Whether an error is about the generated code that shows the last expression.
fn is_of_showing(error: &Diagnostic) -> bool {
    error.message.contains("show_as_result")
}

/// One error as the user sees it: in a line, and in full.
#[derive(PartialEq)]
struct Shown {
    headline: String,
    text: String,
}

fn shown(error: &Diagnostic, lines: &Lines, cell: &Cell, may_guess: bool) -> Shown {
    if is_of_showing(error) {
        let (message, help) = cannot_show(&error.message, may_guess);
        return at_last_line(&message, &help, cell.number);
    }
    if let Some(sentence) = failed_assertion(error) {
        return Shown {
            headline: render::headline(error, lines),
            text: format!("error: {sentence}\n"),
        };
    }
    let mut text = without_crates(&render::rendered(error, lines, cell));
    if advice::mixes_numbers(&error.message) {
        text = without_other_types(&text);
    }
    if let Some(advice) = advice::advice(error, may_guess) {
        text.push_str(&format!("help: {advice}\n"));
    }
    Shown { headline: without_crates(&render::headline(error, lines)), text }
}

fn at_last_line(message: &str, help: &str, cell: CellNumber) -> Shown {
    Shown {
        headline: format!("{message} (cell {cell}, last line)"),
        text: format!("error: {message}\n  --> cell {cell}, last line\nhelp: {help}\n"),
    }
}

/// Removes the list of other types that implement the trait, most of which are unknown to beginners.
fn without_other_types(text: &str) -> String {
    let mut is_listed = false;
    let lines = text.lines().filter(|line| {
        is_listed = match line.trim_start().starts_with("= ") {
            true => line.contains("the following other types implement trait"),
            false => is_listed && line.starts_with(' '),
        };
        !is_listed
    });
    lines.map(|line| format!("{line}\n")).collect()
}

/// Removes the names of the generated crates that contain definitions, and the aliases of added crates.
pub fn without_crates(text: &str) -> String {
    let text = pillars_deps::aliases::without_aliases(text);
    let mut parts = text.split(CRATE_PREFIX);
    let mut clean = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let digits = part.bytes().take_while(u8::is_ascii_hexdigit).count();
        match part[digits.min(12)..].strip_prefix("::") {
            Some(rest) if digits >= 12 => clean.push_str(rest),
            _ => {
                clean.push_str(CRATE_PREFIX);
                clean.push_str(part);
            }
        }
    }
    clean
}

/// The message and the help for a last expression that cannot be shown. Rustc's message is about generated code.
fn cannot_show(message: &str, may_guess: bool) -> (String, String) {
    const LAST: &str = "the last expression of the cell";
    let type_name = message.rsplit_once("reference `&").or_else(|| message.rsplit_once(" `"));
    let type_name = type_name.map_or("", |(_, rest)| rest.split('`').next().unwrap_or_default());
    let wrapped = type_name.strip_circumfix("Shown<'_, ", '>');
    let type_name = wrapped.unwrap_or(type_name);
    if type_name.starts_with("{closure@") {
        let help = "call the closure, or end the line with `;`";
        return (format!("{LAST} is a closure, which cannot be shown"), help.to_owned());
    }
    if type_name.contains("Future<") || type_name.starts_with("{async ") {
        let help = "add `.await`; an `async fn` does nothing until it is awaited";
        return (format!("{LAST} is a future, which has not run yet"), help.to_owned());
    }
    let type_name = without_crates(type_name);
    if let Some((_, path)) = type_name.strip_suffix('}').and_then(|it| it.rsplit_once('{'))
        && type_name.contains("fn(")
    {
        let name =
            path.split("::<").next().and_then(|path| path.rsplit("::").next()).unwrap_or(path);
        let guess = "; if you mean a variable of that name, run the cell that defines it";
        let help = format!("call it, as in `{name}(..)`{}", if may_guess { guess } else { "" });
        return (format!("`{name}` is a function, which cannot be shown"), help);
    }
    let help = "put `#[derive(Debug)]` before the definition of its type, or end the line with `;`";
    (format!("{LAST}, of type `{type_name}`, cannot be shown"), help.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compiler::diagnostic::diagnostic;
    use serde_json::{Value, json};

    fn cell(number: u32) -> Cell {
        Cell { code: String::new(), number: number.into() }
    }

    /// A single-line span in the compiled source.
    fn span(line: usize, columns: [usize; 2], text: &str, label: Option<&str>) -> Value {
        json!({
            "file_name": "run.rs", "line_start": line, "line_end": line, "column_start": columns[0],
            "column_end": columns[1], "is_primary": line == 11, "label": label, "text": [{ "text": text }],
        })
    }

    /// Lines 10 and 11 of the compiled source are the cell's.
    #[test]
    fn places_are_the_cells_and_generated_code_is_left_out() {
        let code = "let é = 1;\nlet x: i32 = \"a\";";
        let own = code.lines().nth(1).unwrap();
        let mut change = span(11, [14, 17], own, None);
        change["suggested_replacement"] = json!("1");
        let mut import = span(2, [1, 1], "", None);
        import["suggested_replacement"] = json!("use std::sync::Mutex;\n");
        let note = |message: &str, spans: Vec<Value>| json!({ "level": "note", "message": message, "spans": spans });
        let diagnostic = diagnostic!({
            "level": "error", "message": "mismatched types", "code": { "code": "E0308" },
            "rendered": "kept seen in elsewhere try this consider importing",
            "spans": [
                span(11, [14, 17], own, Some("expected `i32`")),
                span(10, [5, 6], "let é = 1;", Some("first")),
                span(20, [1, 5], "::pillars::cell::put(\"x\", x);", Some("hidden")),
            ],
            "children": [
                note("kept", vec![]),
                note("seen in `pillars::cell::put`", vec![]),
                note("elsewhere", vec![span(30, [1, 2], "pub fn put", None)]),
                note("for editors", vec![]),
                note("try this", vec![change]),
                note("consider importing", vec![import]),
            ],
        });
        let cell = Cell { code: code.to_owned(), number: 4.into() };
        let error =
            compile_error(&[diagnostic], &Lines::shifted("run.rs", 10, 2, cell.number), &cell);
        assert_eq!(error.ename, "CompileError");
        assert_eq!(error.evalue, "mismatched types [E0308] (cell 4, line 2)");
        let plain = regex_free_strip(&error.traceback.join("\n"));
        for kept in [
            "--> cell 4, line 2",
            "1 | let é = 1;\n  |     - first",
            "2 | let x: i32 = \"a\";\n  |              ^^^ expected `i32`",
            "= note: kept",
            "help: try this",
            "let x: i32 = 1;",
            "help: consider importing: `use std::sync::Mutex;`",
            "`:explain` in a cell of its own tells what E0308 means",
        ] {
            assert!(plain.contains(kept), "{kept:?} is missing in\n{plain}");
        }
        for gone in ["run.rs", "put", "hidden", "elsewhere", "editors"] {
            assert!(!plain.contains(gone), "{gone:?} is left in\n{plain}");
        }
    }

    fn regex_free_strip(text: &str) -> String {
        let mut plain = String::new();
        let mut parts = text.split("\u{1b}[");
        plain.push_str(parts.next().unwrap_or_default());
        for part in parts {
            plain.push_str(part.split_once('m').map_or("", |(_, rest)| rest));
        }
        plain
    }

    #[test]
    fn names_of_generated_crates_are_left_out() {
        let text = "expected `cell_c96e461d0160::P`, found `cell_x`, cell_c96e461d0160";
        assert_eq!(without_crates(text), "expected `P`, found `cell_x`, cell_c96e461d0160");
    }

    #[test]
    fn a_value_that_cannot_be_shown_is_told_in_words() {
        let diagnostic = diagnostic!({ "level": "error", "rendered": "…", "message":
            "the method `show_as_result` exists for reference `&Shown<'_, P>`, but its trait bounds were not satisfied" });
        let error = compile_error(&[diagnostic], &Lines::default(), &cell(1));
        assert!(error.evalue.contains("of type `P`, cannot be shown"), "{}", error.evalue);
        assert!(error.traceback.iter().any(|line| line.contains("derive(Debug)")));
        assert!(
            !error.traceback.iter().any(|line| line.contains(":explain")),
            "nothing to explain"
        );
    }
}
