//! Advice for beginners on errors that the compiler's own message does not explain, or explains misleadingly.

mod modules;

use crate::compiler::CRATE_PREFIX;
use crate::compiler::diagnostic::{Diagnostic, Level, Span};
use crate::parse::{habits, has_word};

const CANNOT_OUTLIVE: &str = "this variable cannot hold a reference to another one; store the value itself \
(`.clone()`, `.to_owned()`), write `move` before a closure, or define the variable in this cell";
const MAKE_MUTABLE: &str =
    "to change a variable of an earlier cell, first write `let mut name = name;`";
const LET_OR_MUTABLE: &str = "put `let` before the name to define it anew; to change a variable of an earlier cell, first write `let mut name = name;`";
const ONE_TYPE: &str = "convert one of the numbers, so that both have the same type: `x as f64` \
makes a floating-point number, `x as usize` an integer";
const NO_ORDER: &str = "for floating-point numbers, write `a.max(b)` to get the larger one, and \
`list.sort_by(f64::total_cmp)` to sort a list";
const NAME_FIRST: &str = "write `x.min(3.0)` instead of `3.0.min(x)`, or give the number a \
type, as in `2.0_f64.sqrt()`";
const WHICH_NUMBER: &str = "give the variable a type, as in `let x: f64 = 2.0;`";
/// The library's dependencies add trait implementations that can make the result type of such calls ambiguous.
const WHICH_RESULT: &str = "name the type of the result, as in `parse::<i32>()` or `sum::<i32>()`, because several types are \
                            possible";
const WHICH_LIST: &str = "this cell needs the type already: name the type of the elements, as in \
`let mut list: Vec<f64> = Vec::new();`";
const WHICH_MAP: &str = "this cell needs the type already: name the types of keys and values, as in \
`let mut map: HashMap<String, f64> = HashMap::new();`";
const MOVE: &str = "write `move` before the closure, as in `move || ..`, so that it owns the \
variable instead of borrowing it";
const NO_CALL: &str = "a type is not a function: `n as f64` converts `n` to a floating-point \
number, `n.to_string()` to a string";
const FORMAT: &str = "Rust has no f-strings: write `format!(\"x is {x}\")`";
const COMMENT: &str = "a comment starts with `//`";
const DERIVE: &str = "put `#[derive(Debug)]` before the definition of its type, run that cell \
again, and then the cell that creates the value";
const IN_DATA: &str = "define an actor and its messages inside `data! { .. }`";
const DERIVED: &str = "`data!` derives `Clone`, `Debug` and `PartialEq` itself; leave them out";
const POWER: &str = "in Rust, `x ** 2` is `x.powi(2)`, or `x.pow(2)` for integers";
/// Names the type, because a method call on a literal, as in `2.0.powf(3.0)`, does not compile.
const CARET: &str = "`^` is the exclusive or of bits; for a power, write `f64::powf(2.0, 3.0)`, \
or `f64::powi(2.0, 3)` if the exponent is an integer";
const DECIMAL_POINT: &str = "write a decimal number with a point, as in `0.5`";
const MEAN: &str = "an `Estimate` is a mean with its confidence interval; calculate with its `.mean`, as in `wait.mean * 10.0`";
const JSON: &str = "write `use pillars::serde_json;` to use this crate";
/// For a data frame that `compiler/frames.rs` cannot wrap, such as one in a macro of another cell.
const TO_TABLE: &str = "write `Table::from(frame)` to convert the data frame to a table";
/// The start of the advice about an unknown name.
const ABOVE: &str = "if a cell above defines";

/// Functions and values of Python, and what to write in Rust.
const PYTHON: [(&str, &str); 24] = [
    ("False", "`false`"),
    ("True", "`true`"),
    ("abs", "`x.abs()`"),
    ("ceil", "`x.ceil()`"),
    ("dict", "`HashMap::new()`"),
    ("enumerate", "`list.iter().enumerate()`"),
    ("exp", "`x.exp()`"),
    ("float", "`x as f64`, or `text.parse::<f64>()?` for a string"),
    ("floor", "`x.floor()`"),
    ("int", "`x as i64`, or `text.parse::<i64>()?` for a string"),
    ("len", "`list.len()`"),
    ("list", "`vec![1, 2, 3]`"),
    ("pow", "`x.powf(y)`, or `x.pow(2)` for integers"),
    ("print", "`println!(\"{x}\")`"),
    ("range", "`0..n`"),
    ("reversed", "`list.iter().rev()`"),
    ("round", "`x.round()`"),
    ("set", "`HashSet::new()`"),
    ("sorted", "`list.sort()`, which sorts the list in place"),
    ("sqrt", "`x.sqrt()`"),
    ("str", "`x.to_string()`"),
    ("sum", "`list.iter().sum::<f64>()`"),
    ("type", "`:type x`, on a line of its own at the top of a cell"),
    ("zip", "`one.iter().zip(&other)`"),
];

/// Python's types and their Rust equivalents.
const TYPES: [(&str, &str); 5] = [
    ("int", "i64"),
    ("float", "f64"),
    ("string", "String"),
    ("list", "Vec<f64>"),
    ("dict", "HashMap<String, f64>"),
];

/// Modules of the standard library that cells often name without `std::`.
const MODULES: [&str; 12] = [
    "collections",
    "env",
    "fmt",
    "fs",
    "io",
    "iter",
    "mem",
    "net",
    "process",
    "sync",
    "thread",
    "time",
];

/// Whether one of the compiler's suggestions would mislead beside our advice: `f32` for a variable, fewer arguments for
/// a decimal comma, `waits[1::]` for a slice, or a name that resembles `math`.
pub fn overrules(diagnostic: &Diagnostic, suggestion: &str) -> bool {
    let line = diagnostic.primary().and_then(|span| span.text.first());
    suggestion.contains("like `f32`")
        || diagnostic.code().is_empty()
            && line.is_some_and(|it| habits::misleads_compiler(&it.text))
        || modules::advice(diagnostic).is_some()
        || is_pythons_print(diagnostic)
        || diagnostic.code() == "E0061" && has_decimal_comma(diagnostic)
}

/// The advice for an error, if there is some. With `may_guess`, it may suppose that another cell has not run yet.
pub fn advice(diagnostic: &Diagnostic, may_guess: bool) -> Option<String> {
    let message = diagnostic.message.as_str();
    let says = |text: &str| diagnostic.says(text);
    let helps = || diagnostic.children.iter().filter(|it| it.level == Level::Help);
    if let Some(name) = of_library(diagnostic) {
        return may_guess.then(|| format!(
            "`{name}` is a function of the library; if you mean a variable, run the cell that defines it"
        ));
    }
    if let Some(advice) = modules::advice(diagnostic) {
        return Some(advice.to_owned());
    }
    let advice = match diagnostic.code() {
        "" if says("prefix `f` is unknown") => FORMAT,
        "" if says("expected one of `!` or `[`")
            && !["derive", "allow", "test"].iter().any(|it| says(&format!("found `{it}`"))) =>
        {
            COMMENT
        }
        "" | "E0061" | "E0308" if has_decimal_comma(diagnostic) => DECIMAL_POINT,
        "E0277" | "E0369" if message.contains(" ^ ") && (says("float}") || says("f64")) => CARET,
        "E0277" | "E0369" | "E0605" if is_number_wanted(message) => MEAN,
        "E0423" if is_pythons_print(diagnostic) => return python("print"),
        "E0070" => {
            let mut texts = parts(diagnostic).map(|(_, text, _)| text);
            let name = texts.find(|text| is_name(text) && text.contains(char::is_lowercase))?;
            return Some(format!("write `let {name} = ..;` to define a variable"));
        }
        "E0282" if message.contains("HashMap<") => WHICH_MAP,
        "E0282" if says("type annotations needed for `Vec") => WHICH_LIST,
        "E0283" if says("`serde_json`") => WHICH_RESULT,
        "E0373" | "E0521" | "E0597" if is_closure_borrowed(diagnostic) => MOVE,
        "E0505" | "E0597" | "E0716" | "E0521" | "E0515" if says("'static") => CANNOT_OUTLIVE,
        "E0689" if says("specify a type for this binding") => WHICH_NUMBER,
        "E0689" => NAME_FIRST,
        // rustc suggests adding `mut` to a generated line, which the user cannot edit.
        "E0384" if diagnostic.all_spans().any(is_taken) => LET_OR_MUTABLE,
        "E0594" | "E0596" if diagnostic.all_spans().any(is_taken) => MAKE_MUTABLE,
        // If only a `*` is missing, the numbers have the same type.
        "E0277" if mixes_numbers(message) && !says("consider dereferencing") => ONE_TYPE,
        "E0277" if says("Ord` is not implemented for `f64`") || says("{float}: Ord") => NO_ORDER,
        "E0277" if says("Actor`") && (says("`Debug`") || says("Clone`")) => IN_DATA,
        "E0119" if diagnostic.spans.iter().any(|it| it.is_written_by("data!")) => DERIVED,
        "E0277" if message.ends_with("doesn't implement `Debug`") => DERIVE,
        "E0277" if says("DataFrame: Rich`") || says("Table: From<") && says("DataFrame>") => {
            TO_TABLE
        }
        "E0061" | "E0308" => {
            let name = called(diagnostic)?;
            return python(name).filter(|_| is_of_library(diagnostic));
        }
        "E0432" | "E0433" if says("unlinked crate `") => {
            let name = diagnostic.remarks().find_map(|it| it.split("unlinked crate `").nth(1))?;
            let name = name.split('`').next()?;
            if name == "serde_json" {
                return Some(JSON.to_owned());
            }
            // For a module of `std`, rustc's suggestions of a similar name or a new crate would mislead.
            let is_suggested =
                diagnostic.suggestions().any(|it| it.contains(&format!("use std::{name};")));
            if MODULES.contains(&name) && !is_suggested {
                return Some(format!("write `use std::{name};` to use this module"));
            }
            if !may_guess || diagnostic.suggestions().next().is_some() {
                return None;
            }
            return Some(format!(
                "{ABOVE} `{name}`, run that cell first; if it is a crate, add it with `:dep {name}`, on a \
                 line of its own at the top of a cell"
            ));
        }
        "E0614" if parts(diagnostic).any(|(it, ..)| it.ends_with('*')) => POWER,
        "E0618" if message.starts_with("expected function, found `") => {
            let mut texts = parts(diagnostic).map(|(_, text, _)| text);
            let name = texts.find(|it| is_name(it) && it.starts_with(char::is_lowercase))?;
            return Some(format!(
                "`{name}` is a variable; if it hides a function of the same name, rename the variable \
                 and run the cell that defines the function again"
            ));
        }
        "E0423" if says("a builtin type named") => NO_CALL,
        "E0423" if !says("a module named") => return None,
        "E0405" | "E0412" | "E0422" | "E0423" | "E0425" | "E0433" => {
            let name = message.split('`').nth(1)?;
            let mut lines = parts(diagnostic);
            let is_for_shell = lines.any(|(before, text, _)| before.trim() == "!" && text == name);
            let above = || match is_for_shell {
                true => format!("as a shell command, `!{name}` works only at the top of a cell"),
                false => format!("{ABOVE} `{name}`, run that cell first"),
            };
            if let Some((_, here)) = TYPES.iter().find(|(known, _)| *known == name)
                && message.contains("find type")
            {
                return Some(format!("in Rust, Python's `{name}` is `{here}`"));
            }
            let is_pythons = message.contains("find function") || ["True", "False"].contains(&name);
            let python = python(name).filter(|_| is_pythons);
            // rustc suggests importing anything with this name from the library's dependencies, such as plotters'
            // `Rectangle`. Only suggestions of types and modules from the standard library are likely to help.
            let imports = diagnostic.suggestions().filter_map(|it| it.trim().strip_prefix("use "));
            let mut imports = imports.peekable();
            let is_told = match imports.peek() {
                Some(_) if diagnostic.code() == "E0425" => false,
                Some(_) => imports.any(|path| path.starts_with("std::")),
                None => helps().any(|help| diagnostic.prints(help)),
            };
            return python.or_else(|| (!is_told && may_guess).then(above));
        }
        _ => return None,
    };
    Some(advice.to_owned())
}

/// The compiler would suggest `print!(x)`, which lacks a format string.
fn is_pythons_print(diagnostic: &Diagnostic) -> bool {
    diagnostic.code() == "E0423" && matches!(diagnostic.subject(), Some("print"))
}

/// Whether a message is about arithmetic, a comparison or a cast with an `Estimate`.
fn is_number_wanted(message: &str) -> bool {
    let mut types = message.split('`').skip(1).step_by(2);
    types.any(|it| it.trim_start_matches('&').rsplit("::").next() == Some("Estimate"))
        && ["cannot ", "can't compare", "binary operation", "non-primitive cast"]
            .iter()
            .any(|it| message.starts_with(it))
}

fn python(name: &str) -> Option<String> {
    let (_, here) = PYTHON.iter().find(|(known, _)| *known == name)?;
    Some(format!("in Rust, Python's `{name}` is {here}"))
}

/// Whether the called function is defined outside of cells. A user who has defined `sum` does not mean Python's `sum`.
fn is_of_library(diagnostic: &Diagnostic) -> bool {
    let notes = diagnostic.children.iter().filter(|note| note.message.ends_with("defined here"));
    let mut files =
        notes.flat_map(|note| &note.spans).filter_map(|it| it.file_name.rsplit('/').next());
    files.any(|file| !file.starts_with(CRATE_PREFIX))
}

/// Whether a span is in the generated line that takes a variable of an earlier cell.
fn is_taken(span: &Span) -> bool {
    span.text.iter().any(|line| line.text.contains("::pillars::cell::take"))
}

fn in_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// For each of the diagnostic's own spans, the text of its first line: before the span, inside it and after it.
fn parts(diagnostic: &Diagnostic) -> impl Iterator<Item = (&str, &str, &str)> {
    diagnostic.spans.iter().filter_map(Span::parts)
}

/// Whether the diagnostic points into a number such as `0,5`, where a float or the end of an expression is expected.
fn has_decimal_comma(diagnostic: &Diagnostic) -> bool {
    let is_plausible =
        ["found `,`", "`f64`", "floating-point"].iter().any(|it| diagnostic.says(it));
    is_plausible
        && parts(diagnostic).any(|(before, text, after)| {
            let in_number = |c: char| in_word(c) || c == ',' || c == '.';
            let left = &before[before.trim_end_matches(in_number).len()..];
            let right = &after[..after.len() - after.trim_start_matches(in_number).len()];
            let number = format!("{left}{text}{right}");
            let is_digits = |it: &str| !it.is_empty() && it.bytes().all(|b| b.is_ascii_digit());
            let halves = number.trim_matches(',').split_once(',');
            halves.is_some_and(|(whole, fraction)| is_digits(whole) && is_digits(fraction))
        })
}

/// Whether a closure in the cell must outlive a value that it borrows.
fn is_closure_borrowed(diagnostic: &Diagnostic) -> bool {
    diagnostic.spans.iter().any(|span| {
        let is_static = span.label.as_ref().is_some_and(|label| label.contains("'static"));
        is_static
            && span.parts().is_some_and(|(_, text, _)| text.contains('|') && !text.contains("move"))
    })
}

/// A function of the library, such as `mean`, that the cell uses as a value without calling it.
fn of_library(diagnostic: &Diagnostic) -> Option<&str> {
    // `for<'a> fn(&'a str) -> Expr {polars::prelude::mean}`
    let path = diagnostic
        .remarks()
        .find_map(|it| it.split_once("fn(")?.1.split_once('{')?.1.split('}').next())?;
    // A generic function has its arguments behind its path.
    let path = path.split("::<").next()?;
    let name = path.rsplit("::").next()?;
    let is_path = !path.starts_with(CRATE_PREFIX) && path.split("::").all(is_name);
    let mut lines = diagnostic.spans.iter().filter_map(|span| Some(&span.text.first()?.text));
    let stands = lines.any(|line| has_word(line, name) && !line.contains(&format!("{name}(")));
    (is_path && stands).then_some(name)
}

fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_alphabetic() || c == '_') && text.chars().all(in_word)
}

/// The name of the function whose call the diagnostic points into. `None` for a method call.
fn called(diagnostic: &Diagnostic) -> Option<&str> {
    let span = diagnostic.primary()?;
    let (before, text, after) = span.parts()?;
    let line = &span.text.first()?.text;
    let end = before.len() + text.len();
    // Find the call's opening parenthesis. The name alone is not enough, because a variable may be called `sum` too.
    let bracket = match after.starts_with('(') {
        true => end,
        false => {
            let mut depth = 0;
            let opens = |(_, c): &(usize, char)| {
                depth += i32::from(*c == ')') - i32::from(*c == '(');
                depth < 0
            };
            let inside = if text.ends_with(')') { end - 1 } else { end };
            line[..inside].char_indices().rev().find(opens)?.0
        }
    };
    let start = line[..bracket].trim_end_matches(in_word).len();
    (!line[..start].ends_with('.')).then(|| &line[start..bracket])
}

/// Whether the message is about two types of numbers, such as `cannot add `f64` to `usize``.
pub fn mixes_numbers(message: &str) -> bool {
    const TYPES: [&str; 16] = [
        "{integer}",
        "{float}",
        "f32",
        "f64",
        "i8",
        "i16",
        "i32",
        "i64",
        "i128",
        "isize",
        "u8",
        "u16",
        "u32",
        "u64",
        "u128",
        "usize",
    ];
    let types: Vec<&str> = message.split('`').skip(1).step_by(2).collect();
    let verbs = ["cannot ", "can't compare"];
    if message.starts_with("cannot add a float to an")
        || message.starts_with("cannot add an integer")
    {
        return true;
    }
    types.len() == 2
        && verbs.iter().any(|verb| message.starts_with(verb))
        && types.iter().all(|name| TYPES.contains(&name.trim_start_matches('&')))
}

#[cfg(test)]
mod tests;
