//! Finds the brackets, string literals and comments that a cell leaves unclosed.

use super::nesting::parse_file;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::AstNode;
use ra_ap_syntax::{Edition, NodeOrToken, SyntaxKind};

/// An opening delimiter without a closing one. [`stray`] also uses this type for an unmatched closing bracket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Open {
    /// `{`, `(`, `[`, `"` or `/*`.
    pub sign: &'static str,
    /// Line and column, from 1.
    pub line: usize,
    pub column: usize,
    /// The indentation of the delimiter's line, in characters.
    indent: usize,
}

/// The indentation of the first line of `text`, in characters.
fn indent(text: &str) -> usize {
    text.chars().take_while(|c| c.is_whitespace() && *c != '\n').count()
}

/// The closing delimiter that matches an opening one.
pub fn end_of(sign: &str) -> &str {
    match sign {
        "{" => "}",
        "(" => ")",
        "[" => "]",
        "/*" => "*/",
        quote => quote,
    }
}

/// An error that cannot be corrected by appending more text.
enum Wrong {
    /// A string in single quotes. Its closing quote starts a character literal that swallows the following code.
    Quotes(Open),
    Stray(Open),
    Unclosed(Open),
}

/// Returns the delimiters that are still open at the end of `code`, the outermost first. Also returns the first `{`
/// whose `}` starts a line with a different indentation, because that `}` was probably meant for another bracket.
///
/// # Errors
/// The first closing bracket that has no opening one or is of the wrong kind, or the first string in single quotes.
fn all(code: &str) -> Result<(Vec<Open>, Option<Open>), Wrong> {
    let parse = parse_file(code, Edition::Edition2024);
    let (mut open, mut doubtful): (Vec<Open>, Option<Open>) = (vec![], None);
    let tokens =
        parse.tree().syntax().descendants_with_tokens().filter_map(NodeOrToken::into_token);
    // The position of the current token. It is updated incrementally, because a line may be a megabyte long.
    let mut here = Open { sign: "", line: 1, column: 1, indent: indent(code) };
    let mut quote = None;
    for token in tokens {
        let text = token.text();
        match token.kind() {
            SyntaxKind::L_CURLY => open.push(Open { sign: "{", ..here }),
            SyntaxKind::L_PAREN => open.push(Open { sign: "(", ..here }),
            SyntaxKind::L_BRACK => open.push(Open { sign: "[", ..here }),
            SyntaxKind::R_CURLY | SyntaxKind::R_PAREN | SyntaxKind::R_BRACK => {
                let sign = match token.kind() {
                    SyntaxKind::R_CURLY => "}",
                    SyntaxKind::R_PAREN => ")",
                    _ => "]",
                };
                let stray = Wrong::Stray(Open { sign, ..here });
                let Some(begun) = open.pop() else { return Err(stray) };
                if end_of(begun.sign) != sign {
                    // `(a});` has an extra bracket, whereas `(a};` has the wrong closing bracket.
                    let mut behind =
                        std::iter::successors(token.next_token(), |it| it.next_token());
                    let next = behind.find(|it| !it.kind().is_blank());
                    let is_closed = next.is_some_and(|it| it.text() == end_of(begun.sign));
                    return Err(if is_closed { stray } else { Wrong::Unclosed(begun) });
                }
                let is_first = here.column == here.indent + 1;
                if text == "}" && is_first && here.indent != begun.indent {
                    doubtful.get_or_insert(begun);
                }
            }
            kind if kind.is_blank() && text.starts_with("/*") && !text.ends_with("*/") => {
                return Ok((vec![Open { sign: "/*", ..here }], None));
            }
            SyntaxKind::LIFETIME_IDENT => quote = Some(here),
            SyntaxKind::CHAR if !text.ends_with('\'') => {
                return Err(Wrong::Quotes(quote.filter(|it| it.line == here.line).unwrap_or(here)));
            }
            SyntaxKind::STRING | SyntaxKind::BYTE_STRING | SyntaxKind::C_STRING => {
                let quotes = text.trim_end_matches('#');
                if !quotes.ends_with('"') || quotes.matches('"').count() < 2 {
                    return Ok((vec![Open { sign: "\"", ..here }], None));
                }
            }
            _ => {}
        }
        match text.rfind('\n') {
            None => here.column += text.chars().count(),
            Some(at) => {
                here.line += text.matches('\n').count();
                here.column = text[at..].chars().count();
                here.indent = indent(&code[usize::from(token.text_range().start()) + at + 1..]);
            }
        }
    }
    Ok((open, doubtful))
}

/// The indentation for the next line of an incomplete cell; `None` if the cell needs no further line.
pub fn indent_to_follow(code: &str) -> Option<usize> {
    let (open, _) = all(code).ok()?;
    let depth = open.iter().filter(|open| !["\"", "/*"].contains(&open.sign)).count();
    (!open.is_empty()).then_some(4 * depth)
}

/// The closing brackets that are missing at the end of `code`. Returns `None` if the code ends inside a string or a
/// comment, or if closing brackets cannot correct it.
pub fn closing(code: &str) -> Option<String> {
    let (open, _) = all(code).ok()?;
    let ends = open.iter().rev().map(|open| end_of(open.sign));
    ends.map(|end| Some(end).filter(|end| ["}", ")", "]"].contains(end))).collect()
}

/// The opening delimiter that the user has most probably forgotten to close.
pub fn unclosed(code: &str) -> Option<Open> {
    let (open, doubtful) = match all(code) {
        Err(Wrong::Unclosed(open)) => return Some(open),
        found => found.ok()?,
    };
    let last = open.last().copied()?;
    Some(doubtful.unwrap_or(last))
}

/// The start of a string that is written in single quotes.
pub fn misquoted(code: &str) -> Option<Open> {
    match all(code) {
        Err(Wrong::Quotes(quote)) => Some(quote),
        _ => None,
    }
}

/// The first closing bracket that has no opening one.
pub fn stray(code: &str) -> Option<Open> {
    match all(code) {
        Err(Wrong::Stray(stray)) => Some(stray),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unfinished_cell_says_how_far_to_indent() {
        let cases = [
            ("fn f() {", Some(4)),
            ("foo(\n  [1,", Some(8)),
            ("let s = \"abc", Some(0)),
            ("/* comment", Some(0)),
            ("let s = r#\"abc", Some(0)),
            ("let a = 1;", None),
            ("f(\")\")", None),
            ("}", None),
            ("let s = \"{\";", None),
        ];
        for (code, indent) in cases {
            assert_eq!(indent_to_follow(code), indent, "{code:?}");
        }
    }

    #[test]
    fn what_was_forgotten_is_found_by_its_indent() {
        let long = "[1], ".repeat(10_000) + "(";
        let cases = [
            (long.as_str(), Some(("(", 1, 50_001))),
            ("let s = \"é\n  }\"; f(", Some(("(", 2, 8))),
            ("    {\n        f();\n    }\n(", Some(("(", 4, 1))),
            ("fn g() {\n    if true {\n        f();\n}\n", Some(("{", 2, 13))),
            ("fn g() {\n    if true {\n        f();\n    }\n", Some(("{", 1, 8))),
            ("let é = \"a;\nlet b = 1;", Some(("\"", 1, 9))),
            ("f(1", Some(("(", 1, 2))),
            ("1; /* a", Some(("/*", 1, 4))),
            ("f(1))", None),
            ("f(\"{}\", v[0);", Some(("[", 1, 10))),
            ("fn f() { (x / 2 }", Some(("(", 1, 10))),
            ("fn g() {}", None),
            ("let t = [1, 2};", Some(("[", 1, 9))),
            ("fn tally ( // to do ) {\n\n}", Some(("(", 1, 10))),
        ];
        let place = |open: Open| (open.sign, open.line, open.column);
        for (code, expected) in cases {
            assert_eq!(unclosed(code).map(place), expected, "{code:?}");
        }
        for (code, expected) in [
            ("f(1))", Some((")", 1, 5))),
            ("{}\n }", Some(("}", 2, 2))),
            ("f(", None),
            ("fn f() { x / 2) }", Some((")", 1, 15))),
            ("f(a});", Some(("}", 1, 4))),
        ] {
            assert_eq!(stray(code).map(place), expected, "{code:?}");
        }
    }
}
