//! `line!()` and `file!()` return the user's line and cell, not those of the file that is compiled.

use super::source::{BEFORE, parse};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxToken};
use std::iter::successors;
use std::ops::Range;

/// Replaces the calls of these macros by the line and the cell's number. Calls inside a `macro_rules!` stay, because they refer to
/// the line that calls that macro.
pub fn with_line_and_file(code: &str, number: u32) -> String {
    if !["line!", "file!"].iter().any(|name| code.contains(name)) {
        return code.to_owned();
    }
    let (text, parse) = parse(code);
    let tokens =
        parse.tree().syntax().descendants_with_tokens().filter_map(NodeOrToken::into_token);
    let mut changed = code.to_owned();
    let calls: Vec<(SyntaxToken, Range<usize>)> =
        tokens.filter_map(|token| Some((token.clone(), call(&token)?))).collect();
    for (name, range) in calls.into_iter().rev() {
        let place = match name.text() {
            "line" => (text[BEFORE.len()..range.start].matches('\n').count() + 1).to_string(),
            _ => format!("\"cell {number}\""),
        };
        changed.replace_range(range.start - BEFORE.len()..range.end - BEFORE.len(), &place);
    }
    changed
}

/// The range of the call of `line!()` or `file!()` that begins with this token.
fn call(name: &SyntaxToken) -> Option<Range<usize>> {
    if !["line", "file"].contains(&name.text()) {
        return None;
    }
    let behind = successors(name.next_token(), SyntaxToken::next_token);
    let signs: Vec<SyntaxToken> = behind.filter(|it| !it.kind().is_blank()).take(3).collect();
    let is_call = signs.iter().map(SyntaxToken::kind).eq([
        SyntaxKind::BANG,
        SyntaxKind::L_PAREN,
        SyntaxKind::R_PAREN,
    ]);
    let is_in_macro = name.parent_ancestors().any(|node| ast::MacroRules::can_cast(node.kind()));
    let range = name.text_range().start().into()..signs.last()?.text_range().end().into();
    (is_call && !is_in_macro).then_some(range)
}

#[cfg(test)]
mod tests {
    use super::with_line_and_file;

    #[test]
    fn a_place_is_the_readers() {
        for (code, expected) in [
            ("let é = 1;\nline!()", "let é = 1;\n2"),
            ("println!(\"{}:{}\", file!(), line!());", "println!(\"{}:{}\", \"cell 7\", 1);"),
            ("\"line!()\"", "\"line!()\""),
            ("macro_rules! at { () => { line!() } }", "macro_rules! at { () => { line!() } }"),
            ("outline!()", "outline!()"),
        ] {
            assert_eq!(with_line_and_file(code, 7), expected);
        }
    }
}
