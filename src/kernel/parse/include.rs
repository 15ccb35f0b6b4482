//! Writes out `include!("file")`. The engine gives a cell only the variables and definitions that its text mentions, so
//! the file's code must be part of that text. It takes the place of the call, on one line, so that no line moves.

use super::files::{Reading, with_whole_paths};
use super::source::{BEFORE, parse};
use ra_ap_syntax::ast::{self, AstNode, AstToken};
use ra_ap_syntax::{SyntaxKind, SyntaxNode, SyntaxToken, TextRange};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// A longer file is generated code, such as bindings to a C library, which rustc reads faster by itself.
const LONGEST: u64 = 100_000;

/// A cell's text with the files that it includes. A call stays if its file cannot be read, has a syntax error or includes
/// itself: rustc reports that. `folder` is the current folder of cells.
pub fn with_included(code: &str, folder: &Path) -> String {
    written_out(code, folder, &[])
}

/// `open` has the files that contain this code.
fn written_out(code: &str, folder: &Path, open: &[PathBuf]) -> String {
    if !code.contains("include!") {
        return code.to_owned();
    }
    let (text, parse) = parse(code);
    if !text[BEFORE.len()..].starts_with(code) {
        return code.to_owned();
    }
    let nodes = parse.syntax_node().descendants();
    let edits: Vec<_> = nodes.filter_map(|node| replacement(&node, folder, open)).collect();
    let mut code = code.to_owned();
    for (range, line) in edits.into_iter().rev() {
        let range = Range::<usize>::from(range);
        let range = range.start - BEFORE.len()..range.end - BEFORE.len();
        let Some(old) = code.get(range.clone()) else { continue };
        let breaks = "\n".repeat(old.matches('\n').count());
        code.replace_range(range, &(line + &breaks));
    }
    code
}

/// If this node has the arguments of an `include!`: the range of the call, and the code of its file.
pub(crate) fn replacement(
    node: &SyntaxNode,
    folder: &Path,
    open: &[PathBuf],
) -> Option<(TextRange, String)> {
    let call = Reading::of(node).filter(|call| call.name.text() == "include")?;
    let file = folder.join(call.path.value().ok()?.as_ref());
    let (real, data) = (file.canonicalize().ok()?, file.metadata().ok()?);
    if !data.is_file() || data.len() > LONGEST || open.contains(&real) {
        return None;
    }
    let code = crate::utf8::read(&file).ok()?.replace("\r\n", "\n");
    let code = written_out(&code, file.parent()?, &[open, &[real]].concat());
    let parsed = parse(&with_whole_paths(&code, file.parent()?)).1.ok().ok()?;
    let body = parsed.syntax().descendants().find_map(ast::StmtList::cast)?;
    let tokens = body.syntax().descendants_with_tokens().filter_map(|it| it.into_token());
    let block: String = tokens.map(|token| on_one_line(&token)).collect::<Option<_>>()?;
    let line = block.strip_circumfix('{', '}')?.trim();

    let Some(whole) = ast::MacroCall::cast(node.parent()?) else {
        // Among the arguments of another macro, only a call without a path is known to begin at its name.
        let has_path = call.name.prev_token().is_some_and(|it| it.text().ends_with(':'));
        let range = call.name.text_range().cover(node.text_range());
        return (!has_path).then(|| (range, format!("({line})")));
    };
    let expression = whole.syntax().parent().and_then(ast::MacroExpr::cast);
    let around = expression.and_then(|it| it.syntax().parent()).map(|it| it.kind());
    let stands_alone = matches!(around, None | Some(SyntaxKind::EXPR_STMT | SyntaxKind::STMT_LIST));
    let line = if stands_alone { line.to_owned() } else { format!("({line})") };
    Some((whole.syntax().text_range(), line))
}

/// A token without line breaks, if it can be written so.
fn on_one_line(token: &SyntaxToken) -> Option<String> {
    if let Some(comment) = ast::AnyComment::cast(token.clone()) {
        let sign = if comment.is_inner() { "#!" } else { "#" };
        let attribute = comment.doc_kind().map(|_| format!("{sign}[doc = {:?}]", comment.text()));
        return Some(attribute.unwrap_or_else(|| " ".to_owned()));
    }
    match token.kind() {
        SyntaxKind::WHITESPACE => Some(" ".to_owned()),
        _ if !token.text().contains('\n') => Some(token.text().to_owned()),
        _ => Some(format!("{:?}", ast::String::cast(token.clone())?.value().ok()?)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_takes_the_place_of_the_call_and_no_line_moves() {
        let folder = std::env::temp_dir().join(format!("pillars-include-{}", std::process::id()));
        std::fs::create_dir_all(folder.join("in")).unwrap();
        for (name, code) in [
            ("sum.rs", "\u{feff}a\r\n  + 1// one\r\n"),
            ("item.rs", "/// Two\nconst A: &str = \"a\nb\\\n  c\";\n"),
            ("in/outer.rs", "include!(\"../sum.rs\") * 2"),
            ("itself.rs", "include!(\"itself.rs\")"),
            ("broken.rs", "a +"),
        ] {
            std::fs::write(folder.join(name), code).unwrap();
        }
        let item = "#[doc = \" Two\"] const A: &str = \"a\\nbc\";";
        for (code, expected) in [
            ("2 * std::include!(\n\"sum.rs\")", "2 * (a + 1)\n".to_owned()),
            ("dbg!(2 * include!(\"sum.rs\"));", "dbg!(2 * (a + 1));".to_owned()),
            ("include!(\"in/outer.rs\");", "(a + 1) * 2;".to_owned()),
            ("mod m { include!(\"item.rs\"); }", format!("mod m {{ {item} }}")),
            ("include!(\"itself.rs\")", format!("include!({:?})", folder.join("itself.rs"))),
        ] {
            assert_eq!(with_included(code, &folder), expected);
        }
        for name in ["broken.rs", "missing.rs", "in"] {
            let code = format!("include!({name:?})");
            assert_eq!(with_included(&code, &folder), code);
        }
        std::fs::remove_dir_all(folder).unwrap();
    }
}
