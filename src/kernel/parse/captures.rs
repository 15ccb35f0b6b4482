//! Finds the names that a format string captures. No other word of a string refers to a variable or a definition.

use super::source::{has_word, words};
use crate::tokens::Blank as _;
use ra_ap_syntax::{Direction, SyntaxKind, SyntaxNode, SyntaxToken, T};
use std::iter::successors;

/// The macros whose first argument is their only format string.
const FORMAT_FIRST: &str =
    "eprint eprintln format format_args panic print println todo unimplemented unreachable";

/// The names that a string literal captures if it is a format string, such as `x` and `width` in `"{x:>width$}"`.
pub fn captured(literal: &str) -> Vec<String> {
    let is_outside_name = |sign: char| !sign.is_alphanumeric() && sign != '_';
    let (text, mut names) = (literal.replace("{{", ""), vec![]);
    for hole in text.split('{').skip(1).filter_map(|rest| rest.split('}').next()) {
        let (argument, format) = hole.split_once(':').unwrap_or((hole, ""));
        names.extend(words(argument));

        // A width or a precision ends in `$`, and a zero before it is a flag.
        let counts = format.rsplit('$').skip(1).filter_map(|it| it.rsplit(is_outside_name).next());
        names.extend(counts.flat_map(|count| words(count.trim_start_matches('0'))));
    }
    names
}

/// The names that a token captures.
pub fn captured_by(token: &SyntaxToken) -> Vec<String> {
    match token.kind() == SyntaxKind::STRING && may_be_format(token) {
        true => captured(token.text()),
        false => vec![],
    }
}

/// Whether a string stands where a macro may take it for a format string. An unknown macro may do so anywhere.
fn may_be_format(string: &SyntaxToken) -> bool {
    let is_tree = |node: &SyntaxNode| node.kind() == SyntaxKind::TOKEN_TREE;
    let trees: Vec<SyntaxNode> = string.parent_ancestors().take_while(is_tree).collect();
    let call = trees.iter().enumerate().find_map(|(depth, tree)| Some((depth, macro_of(tree)?)));
    let Some((depth, name)) = call else { return !trees.is_empty() };

    let commas =
        string.siblings_with_tokens(Direction::Prev).filter(|it| it.kind() == T![,]).count();
    match name.text() {
        "dbg" | "json" | "matches" | "vec" => false,
        "assert_eq" | "assert_ne" => depth == 0 && commas >= 2,
        "assert" | "write" | "writeln" => depth == 0 && commas >= 1,
        name if has_word(FORMAT_FIRST, name) => depth == 0 && commas == 0,
        _ => true,
    }
}

/// The name of the macro whose arguments these are. Inside another macro's arguments, a call is only tokens.
fn macro_of(arguments: &SyntaxNode) -> Option<SyntaxToken> {
    let before = successors(arguments.first_token()?.prev_token(), SyntaxToken::prev_token);
    let mut before = before.filter(|token| !token.kind().is_blank());
    before.next().filter(|sign| sign.kind() == T![!])?;
    before.next().filter(|name| name.kind() == SyntaxKind::IDENT)
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_format_string_captures_a_name() {
        for (code, is_read) in [
            (r#"println!("{x}");"#, true),
            (r#"println!("{{{x}}}");"#, true),
            (r#"println!("{:>0x$.2}", y);"#, true),
            (r#"println!("{y:1$.x$}", 0, 8);"#, true),
            (r#"assert_eq!(y, 1, "{x:?}");"#, true),
            (r#"writeln!(out, r"{x}");"#, true),
            (r#"vec![format!("{x}")];"#, true),
            (r#"own! { level => ("{x}") };"#, true),
            (r#"println!("x {{x}} {y:x}");"#, false),
            (r#"println!("{} {}", "{x}", f("{x}"));"#, false),
            (r#"assert_eq!(y, "{x}");"#, false),
            (r#"let y = vec!["{x}"];"#, false),
            (r#"let y = "{x}".replace("{x}", "1");"#, false),
            ("// x\nlet y = \"x\"\nlet z = 2;", false),
        ] {
            let flow = crate::split(code).each.remove(0).flow;
            assert_eq!(flow.reads.contains("x"), is_read, "{code}");
        }
    }
}
