//! Finds Python in a cell, and says what to write in Rust. The text may be wrong, so only its tokens are read.

use super::tokens::tokens;
use ra_ap_parser::{SyntaxKind, T};
use std::collections::BTreeSet;
use std::fmt;

const DIVISION: &str = "`//` begins a comment in Rust, so the rest of the line is ignored; `/` divides integers, and drops the remainder";
const POWER: &str =
    "`^` is the exclusive or of bits; for a power, write `x.pow(2)` or `u64::pow(10, 2)`";
const ELSE_IF: &str = "Python's `elif` is `else if` in Rust";
const IMPORT: &str = "Rust has no `import`: write `use std::fs;` for the standard library, and `:dep NAME` for a crate; the library for cells needs neither";
const FUNCTION: &str = "a function is written `fn double(x: f64) -> f64 { 2.0 * x }`";
const LOOP: &str = "Python's `for n in range(25, 40):` is `for n in 25..40 { .. }` in Rust, with braces around the body";
const BLOCK: &str = "in Rust, braces enclose the body of `if`, `while` and `for`, without a colon: `if x > 0 { .. }`";
const LAMBDA: &str = "Python's `lambda x: 2 * x` is `|x| 2 * x` in Rust";
const LOGIC: &str = "Python's `and`, `or` and `not` are `&&`, `||` and `!` in Rust";
const COMPREHENSION: &str =
    "Rust has no comprehensions: write `(0..5).map(|x| x * x).collect::<Vec<_>>()`";
const DICTIONARY: &str =
    "Rust has no literal for dictionaries: write `HashMap::from([(\"a\", 1), (\"b\", 2)])`";
const FORMAT: &str = "a format has no letter `f` or `d` in Rust: `{x:.2}` shows two decimals";
const CONDITIONAL: &str = "Python's `x if a < b else y` is `if a < b { x } else { y }` in Rust";
const MEMBERSHIP: &str = "Python's `x in items` is `items.contains(&x)` in Rust, or `items.contains_key(&x)` for a map; for `not in`, put `!` before it";
const IDENTITY: &str = "Python's `x is None` is `x.is_none()` in Rust, and `x is not None` is `x.is_some()`; compare other values with `==`";
const SLICE: &str = "a slice has two dots in Rust: Python's `list[1:]` is `&list[1..]`, `list[:3]` is `&list[..3]`, and `list[:-1]` is `&list[..list.len() - 1]`";
const STEP: &str = "a slice has no step in Rust: Python's `list[::2]` is `list.iter().step_by(2)`, and `list[::-1]` is `list.iter().rev()`";
const LAST: &str =
    "an index cannot be negative in Rust: Python's `list[-1]` is `list[list.len() - 1]`";

/// A habit from Python.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Habit {
    /// Where it stands, from 1.
    pub line: usize,
    pub column: usize,
    pub hint: String,
    /// Whether it is valid Rust that means something else.
    pub compiles: bool,
    /// Whether it turns the end of a statement or a block into a comment.
    pub cuts_off: bool,
}

impl Habit {
    /// Whether it is Python's `//`.
    pub fn is_division(&self) -> bool {
        self.hint == DIVISION
    }
}

impl fmt::Display for Habit {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "line {}: {}", self.line, self.hint)
    }
}

/// A token, and its offset in the cell.
#[derive(Clone, Copy)]
struct Token<'a> {
    kind: SyntaxKind,
    text: &'a str,
    at: usize,
}

impl Token<'_> {
    fn ends_operand(&self) -> bool {
        [T![ident], T![')'], T![']'], SyntaxKind::INT_NUMBER].contains(&self.kind)
    }

    /// Like `ends_operand`, but any literal counts.
    fn ends_value(&self) -> bool {
        self.ends_operand() || self.kind.is_literal() || [T![true], T![false]].contains(&self.kind)
    }

    /// The value of a decimal integer.
    fn number(&self) -> Option<u64> {
        self.text.parse().ok().filter(|_| self.kind == SyntaxKind::INT_NUMBER)
    }
}

fn lexed(text: &str) -> Vec<Token<'_>> {
    let token = |(kind, range): (_, std::ops::Range<usize>)| Token {
        kind,
        at: range.start,
        text: &text[range],
    };
    tokens(text).into_iter().map(token).collect()
}

/// The first occurrence of each habit in a cell, whose code may use these `variables`.
pub fn in_cell(code: &str, variables: &BTreeSet<String>) -> Vec<Habit> {
    let all = lexed(code);
    let mut names: BTreeSet<&str> =
        all.iter().filter(|it| it.kind == T![ident]).map(|it| it.text).collect();
    names.extend(variables.iter().map(String::as_str));
    let (mut habits, mut open) = (Vec::<Habit>::new(), vec![]);
    for (at, token) in all.iter().enumerate() {
        let before = at.checked_sub(1).map(|at| all[at]);
        let before = before.filter(|it| !code[it.at + it.text.len()..token.at].contains('\n'));
        let after = &all[at + 1..];
        let hint = match token.kind {
            SyntaxKind::COMMENT if before.is_some_and(|it| it.ends_operand()) => {
                is_divisor(token.text, &names).then(|| DIVISION.to_owned())
            }
            T![^] => before.zip(after.first()).is_some_and(is_power).then(|| POWER.to_owned()),
            T![in] if before.is_some_and(|it| it.ends_value()) => {
                (!is_in_loop_head(&all[..at])).then(|| MEMBERSHIP.to_owned())
            }
            _ => of_invalid(before, token, after, open.last().copied(), all.len()),
        };
        match token.kind {
            T!['('] | T!['['] | T!['{'] => open.push(token.kind),
            T![')'] | T![']'] | T!['}'] => drop(open.pop()),
            _ => {}
        }
        if let Some(hint) = hint.filter(|hint| habits.iter().all(|it| it.hint != *hint)) {
            let line = code[..token.at].rsplit('\n').next().unwrap_or_default();
            habits.push(Habit {
                line: 1 + code[..token.at].matches('\n').count(),
                column: 1 + line.chars().count(),
                compiles: [DIVISION, POWER].contains(&&*hint),
                cuts_off: hint == DIVISION && token.text.contains([';', '}']),
                hint,
            });
        }
    }
    habits
}

/// Whether a line has a habit for which the compiler suggests a wrong repair, such as `list[1::]` for a slice.
pub fn misleads_compiler(line: &str) -> bool {
    let habits = in_cell(line, &BTreeSet::new());
    habits.iter().any(|it| [CONDITIONAL, MEMBERSHIP, IDENTITY, SLICE, STEP].contains(&&*it.hint))
}

/// Whether a comment is the rest of a division: arithmetic on integers and on these names, and perhaps the statement's end.
fn is_divisor(comment: &str, names: &BTreeSet<&str>) -> bool {
    let Some(text) = comment.strip_prefix("//").filter(|it| !it.starts_with(['/', '!'])) else {
        return false;
    };
    let mut wants_operand = true;
    let mut rest = lexed(text).into_iter().peekable();
    while let Some(token) = rest.next() {
        wants_operand = match (wants_operand, token.kind) {
            (true, T!['(']) => true,
            (true, SyntaxKind::INT_NUMBER) if token.number().is_some() => false,
            (true, T![ident]) if names.contains(token.text) => false,
            (false, T![+] | T![-] | T![*] | T![/] | T![%]) => true,
            (false, T![.]) if rest.next_if(|it| it.kind == T![ident]).is_some() => false,
            (false, T!['(']) => rest.next_if(|it| it.kind == T![')']).is_none(),
            (false, T![')'] | T![,]) => false,
            (false, T![;] | T!['}'] | T!['{'] | SyntaxKind::COMMENT) => return true,
            _ => return false,
        };
    }
    !wants_operand
}

/// Whether the operands of a `^` look like a base and an exponent, and not like bits.
fn is_power((base, exponent): (Token, &Token)) -> bool {
    match (base.number(), exponent.number()) {
        (Some(_), Some(_)) => true,
        (Some(base), None) => [2, 10].contains(&base) && exponent.kind == T![ident],
        (None, Some(exponent)) => [2, 3].contains(&exponent) && base.ends_operand(),
        (None, None) => false,
    }
}

/// The hint for a token that makes the cell invalid. `before` is on its line, and `inside` is the innermost open bracket.
fn of_invalid(
    before: Option<Token>,
    token: &Token,
    after: &[Token],
    inside: Option<SyntaxKind>,
    count: usize,
) -> Option<String> {
    let kind = |at: usize| after.get(at).map(|it| it.kind);
    let (follows_operand, is_before_name) =
        (before.is_some_and(|it| it.ends_operand()), kind(0) == Some(T![ident]));
    let is_key =
        matches!(kind(0), Some(SyntaxKind::STRING | SyntaxKind::CHAR | SyntaxKind::INT_NUMBER));
    let hint = match token.text {
        "?" if after.is_empty() && count == 2 => {
            return Some(format!("for help, write `?{}`", before?.text));
        }
        "help" if before.is_none() && kind(0) == Some(T!['(']) && kind(1) == Some(T![ident]) => {
            return Some(format!("for help, write `?{}`", after[1].text));
        }
        "range"
            if before.is_some_and(|it| it.kind == T![in])
                && kind(0) == Some(T!['('])
                && ends_in_colon(after) =>
        {
            LOOP
        }
        "if" | "while" | "for"
            if before.is_none()
                && ends_in_colon(after)
                && after.get(2).is_none_or(|it| it.text != "range") =>
        {
            BLOCK
        }
        "if" if before.is_some_and(|it| it.ends_value()) && reaches_else(after) => CONDITIONAL,
        "is" if follows_operand && is_before_name => IDENTITY,
        "[" if follows_operand => of_index(after)?,
        "elif" => ELSE_IF,
        "import" | "from" if before.is_none() && is_before_name => IMPORT,
        "def" if is_before_name => FUNCTION,
        "lambda" if is_before_name => LAMBDA,
        "and" | "or" if follows_operand => LOGIC,
        "not" if is_before_name && before.is_none_or(|it| it.text != "is") => LOGIC,
        "for" if follows_operand && inside.is_some_and(|it| it != T!['{']) => COMPREHENSION,
        "{" if is_key && kind(1) == Some(T![:]) && !follows_operand => DICTIONARY,
        text if token.kind == SyntaxKind::STRING && has_python_format(text) => FORMAT,
        _ => return None,
    };
    Some(hint.to_owned())
}

/// Whether an `in` after these tokens belongs to a `for`. No keyword of this list can be part of the loop's pattern.
fn is_in_loop_head(earlier: &[Token]) -> bool {
    let starts = [T![for], T![in], T![if], T![while], T![let], T![fn], T![;]];
    earlier.iter().rfind(|it| starts.contains(&it.kind)).is_some_and(|it| it.kind == T![for])
}

/// The kinds of the tokens that are outside of any further brackets, up to the end of the bracket that is open.
fn outermost(tokens: &[Token]) -> Vec<SyntaxKind> {
    let (mut kinds, mut depth) = (vec![], 0);
    for token in tokens {
        kinds.extend((depth == 0).then_some(token.kind));
        match token.kind {
            T!['('] | T!['['] | T!['{'] => depth += 1,
            T![')'] | T![']'] | T!['}'] if depth == 0 => break,
            T![')'] | T![']'] | T!['}'] => depth -= 1,
            _ => {}
        }
    }
    kinds
}

/// Whether `else` follows the condition of an `if` with no block between them. After the guard of a `match` arm, a comma
/// or a block comes first.
fn reaches_else(condition: &[Token]) -> bool {
    let ends = [T![else], T!['{'], T![;], T![,]];
    outermost(condition).into_iter().find(|kind| ends.contains(kind)) == Some(T![else])
}

/// The hint for what stands in the square brackets of an index.
fn of_index(index: &[Token]) -> Option<&'static str> {
    let kinds = outermost(index);
    if kinds == [T![-], SyntaxKind::INT_NUMBER, T![']']] {
        return Some(LAST);
    }

    // The lexer splits the `::` of a path into two colons.
    let colons = kinds.iter().filter(|kind| **kind == T![:]).count();
    let paths = kinds.windows(3).filter(|it| matches!(it, [T![:], T![:], T![ident] | T![<]]));
    match colons - 2 * paths.count() {
        0 => None,
        1 => Some(SLICE),
        _ => Some(STEP),
    }
}

/// Whether the head of a block ends in a single colon, outside of brackets.
fn ends_in_colon(head: &[Token]) -> bool {
    let mut depth = 0;
    for (at, token) in head.iter().enumerate() {
        let is_colon = |at: usize| head.get(at).is_some_and(|it| it.kind == T![:]);
        match token.kind {
            T!['('] | T!['['] => depth += 1,
            T![')'] | T![']'] => depth -= 1,
            T!['{'] | T![;] => return false,
            T![:] if depth == 0 && at > 0 && !is_colon(at - 1) && !is_colon(at + 1) => return true,
            _ => {}
        }
    }
    false
}

/// Whether a string has a hole such as `{x:.2f}`.
fn has_python_format(text: &str) -> bool {
    let holes = text.split('{').skip(1).filter_map(|rest| rest.split_once('}')?.0.split_once(':'));
    let mut formats = holes.filter_map(|(_, format)| format.strip_suffix(['f', 'd']));
    formats.any(|format| format.chars().all(|it| it.is_ascii_digit() || "<>^+,.".contains(it)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(code: &str) -> Vec<Habit> {
        in_cell(code, &["servers".to_owned()].into())
    }

    #[test]
    fn each_habit_gets_its_hint() {
        for (code, hint, compiles) in [
            ("fn majority(n: u32) -> u32 {\n    n // 2 + 1\n}", DIVISION, true),
            ("let half = votes.len() // 2;", DIVISION, true),
            ("jobs // servers", DIVISION, true),
            ("(a + b) //(b - 1) // the share", DIVISION, true),
            ("10 ^ 2", POWER, true),
            ("let area = side^2;", POWER, true),
            ("2 ^ nodes", POWER, true),
            ("Queue?", "for help, write `?Queue`", false),
            ("help(Queue)", "for help, write `?Queue`", false),
            ("if a { 1 } elif b { 2 }", ELSE_IF, false),
            ("import numpy as np", IMPORT, false),
            ("from math import sqrt", IMPORT, false),
            ("def f(x):\n    return x", FUNCTION, false),
            ("v.map(lambda x: x)", LAMBDA, false),
            ("if a > 1 and not b {}", LOGIC, false),
            ("let v = [x * x for x in 0..5];", COMPREHENSION, false),
            ("let d = {\"a\": 1};", DICTIONARY, false),
            ("println!(\"{x:.2f}\");", FORMAT, false),
            ("let server = 0 if a < b else 1;", CONDITIONAL, false),
            ("f(0.5 if g(a, b) else 1.5)", CONDITIONAL, false),
            ("let word = \"up\" if is_up else \"down\";", CONDITIONAL, false),
            ("if 1 in seen { f(); }", MEMBERSHIP, false),
            ("for x in v { if x not in seen {} }", MEMBERSHIP, false),
            ("impl A for B { fn f() -> bool { \"a\" in names } }", MEMBERSHIP, false),
            ("if x is not None {}", IDENTITY, false),
            ("waits[1:]", SLICE, false),
            ("f(x)[:usize::MAX]", SLICE, false),
            ("waits[a:b - 1]", SLICE, false),
            ("waits[::-1]", STEP, false),
            ("waits[1:9:2]", STEP, false),
            ("waits[-1]", LAST, false),
        ] {
            let habits = found(code);
            assert_eq!(
                habits.iter().map(|it| (&*it.hint, it.compiles)).collect::<Vec<_>>(),
                [(hint, compiles)],
                "{code}"
            );
        }
        let [habit] = &found("let a = 1;\nlet é = a // 2;")[..] else { panic!() };
        assert_eq!((habit.line, habit.column, habit.cuts_off), (2, 11, true));
    }

    #[test]
    fn rust_gets_none() {
        for code in [
            "let n = 5; // 2 + 1",
            "wait // seconds",
            "total // 2 of them are late",
            "load // 0.8",
            "n\n// 2",
            "seed ^ 0x9e37",
            "bit ^ 1",
            "\"n // 2\"",
            "let lambda = 0.5; lambda * 2.0",
            "a.and(b).or(c)",
            "impl Actor for Node {}",
            "let from = 1;\nfrom + 1",
            "Pair { 0: 1 }",
            "println!(\"{x:.2} {id}\");",
            "read()?",
            "match x { Some(n) if n > 0 => 1, 0 if b => if c { 1 } else { 2 }, _ => 0 }",
            "let Some(x) = y else { return };",
            "for (a, Job { b, .. }) in jobs { for c in 0..b {} }",
            "pub(in crate::a) fn f() {}",
            "v[usize::MAX - w.iter().sum::<usize>()]",
            "v[w.iter().position(|x: &u8| *x > 0)?]",
            "let v: [i8; 1] = [-1]; vec![-1]",
            "let is = 1; is + 1",
        ] {
            assert_eq!(found(code), [], "{code}");
        }
    }
}
