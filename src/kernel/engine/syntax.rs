//! Syntax errors: our own messages for what beginners often forget, and rustc's for the rest.

use crate::compiler::QUICK;
use crate::compiler::diagnostic::{Diagnostic, Level, Line, Span};
use crate::compiler::{Compile as _, Compiler, Failure, Source};
use crate::diagnostics::{compile_error, lines_pointed_at, underlines};
use crate::errors::Refusal;
use crate::lines::Lines;
use crate::parse::brackets::{self, Open, misquoted, unclosed};
use crate::parse::directives::take_commands;
use crate::parse::{Origin, Piece, habits};
use pillars_jupyter::{Cell, CellError, CellNumber};
use std::collections::BTreeSet;

/// Checks the syntax of a cell. Rustc gets the cell alone in a function, so that an unclosed
/// bracket cannot include generated code.
pub fn syntax_errors(
    cell: &Cell,
    variables: &BTreeSet<String>,
    compiler: &Compiler,
) -> Result<(), Refusal> {
    let code = crate::parse::without_commands(&cell.code);
    if let Some(deep) = crate::parse::nesting::in_cell(&code) {
        let place = format!("cell {}, line {}", cell.number, deep.line);
        return Err(CellError::new("CompileError", format!("{deep} ({place})")).into());
    }
    let own = |place: (usize, usize), message: &str, label: &str| {
        let lines = Lines::shifted("syntax.rs", 1, code.lines().count(), cell.number);
        Err(refused(&[error_at(place, message, label, &code)], &lines, cell))
    };
    // Rustc would ask for a semicolon before the comment, and so make the mistake compile.
    let division = habits::in_cell(&code, variables).into_iter().find(habits::Habit::is_division);
    let cut_off = |it: &habits::Habit| {
        own((it.line, it.column), "`//` begins a comment", "the rest of this line is not code")
    };
    division.iter().filter(|it| it.cuts_off).try_for_each(cut_off)?;
    let is_comment = |line: usize| {
        let text = code.lines().nth(line - 1).unwrap_or_default().trim_start();
        text.starts_with("# ")
    };
    if let Some(Open { line, column, .. }) = misquoted(&code).filter(|it| !is_comment(it.line)) {
        let label = "write it as \"hello\"; single quotes are for one character";
        return own((line, column), "a string needs double quotes", label);
    }
    if let Some(Open { sign, line, column, .. }) = unclosed(&code) {
        let end = brackets::end_of(sign);
        let text = code.lines().nth(line - 1).unwrap_or_default();
        let behind: String = text.chars().skip(column).collect();
        let label = match behind.split_once("//").is_some_and(|(_, it)| it.contains(end)) {
            true => format!("its `{end}` is inside the comment"),
            false => format!("its `{end}` is missing"),
        };
        return own((line, column), &format!("this `{sign}` is never closed"), &label);
    }
    if let Some(Open { sign, line, column, .. }) = brackets::stray(&code) {
        let message = format!("this `{sign}` has no opening bracket");
        return own((line, column), &message, "remove it, or add the opening bracket");
    }
    let source = source(format!("fn cell() {{\n{code}\n}}\n"));
    let lines = Lines::shifted("syntax.rs", 2, code.lines().count().max(1), cell.number);
    let mut errors = match compiler.diagnose(&source) {
        Ok(errors) => errors,
        Err(Failure::Rejected(errors)) => errors,
        Err(Failure::Broken(error)) => return Err(error.into()),
    };
    // Syntax errors have no error code. The other errors are about names that other cells define.
    errors.retain(|error| error.code.is_none());
    // The compiler does not know commands, and gives misleading advice about a command that follows code.
    let pointed = errors.first().into_iter().flat_map(lines_pointed_at);
    for at in pointed.filter_map(|at| at.checked_sub(2)) {
        let text = code.lines().nth(at).unwrap_or_default();
        division.iter().filter(|it| it.line == at + 1).try_for_each(cut_off)?;
        if let [command] = &take_commands(text).0[..] {
            let name = command.split_whitespace().next().unwrap_or_default();
            let column = text.chars().take_while(|c| c.is_whitespace()).count() + 1;
            let message = format!("`{name}` works only at the top of a cell");
            let label = "move this line above the code, or to a cell of its own";
            return own((at + 1, column), &message, label);
        }
    }
    // If the error points past the end of the cell, the cell's last statement is incomplete.
    let behind = code.lines().count() + 2;
    if errors.first().is_some_and(|error| lines_pointed_at(error).all(|at| at >= behind)) {
        let lines = code.lines().enumerate().filter(|(_, line)| !line.trim().is_empty());
        let (at, text) = lines.last().unwrap_or_default();
        let end = (at + 1, text.trim_end().chars().count() + 1);
        return own(end, "the cell ends in the middle of a statement", "something is missing here");
    }
    match errors.is_empty() {
        true => Ok(()),
        false => Err(refused(&errors, &lines, cell)),
    }
}

fn refused(errors: &[Diagnostic], lines: &Lines, cell: &Cell) -> Refusal {
    Refusal {
        underlines: underlines(errors, lines, cell, &[]),
        ..compile_error(errors, lines, cell).into()
    }
}

/// The error for a loaded file, in which the parser has found an error at `at`. It has rustc's words if rustc agrees.
pub fn error_in_file(at: &Origin, said: &str, cell: CellNumber, compiler: &Compiler) -> CellError {
    let text = &at.of.text;
    let count = text.split('\n').count();
    let origins = (1..=count).map(|line| Origin { of: at.of.clone(), line }).collect();
    let mut lines = Lines::shifted("syntax.rs", 0, 0, cell);
    lines.add_piece(1..count + 1, cell, &Piece { origins, ..Piece::default() });
    let errors = match compiler.diagnose(&source(text.clone())) {
        Ok(errors) | Err(Failure::Rejected(errors)) => errors,
        Err(Failure::Broken(error)) => return error,
    };
    // Syntax errors come first. The others may be about names that only the other files know.
    let first = errors.into_iter().find(|error| error.level == Level::Error);
    let first = first.filter(|error| error.code.is_none());
    let first = first.unwrap_or_else(|| error_at((at.line, 1), said, "in this line", text));
    compile_error(&[first], &lines, &Cell { code: String::new(), number: cell })
}

fn source(text: String) -> Source {
    Source {
        name: "syntax".to_owned(),
        text,
        is_definitions: true,
        wants_types: false,
        level: QUICK,
        imports: vec![],
        needs: vec![],
    }
}

/// An error at a line and a column. Rustc's own would point at the end of the text or at generated code.
fn error_at((line, column): (usize, usize), message: &str, label: &str, code: &str) -> Diagnostic {
    let text = code.lines().nth(line - 1).unwrap_or_default().to_owned();
    let span = Span {
        file_name: "syntax.rs".to_owned(),
        line_start: line,
        line_end: line,
        column_start: column,
        column_end: column + 1,
        is_primary: true,
        label: Some(label.to_owned()),
        text: vec![Line { text, ..Line::default() }],
        ..Span::default()
    };
    Diagnostic { message: message.to_owned(), spans: vec![span], ..Diagnostic::default() }
}
