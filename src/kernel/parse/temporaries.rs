//! Finds the values that a statement puts into its function's frame without binding a name at once: a temporary that lives
//! as long as the variable that borrows it, as in `let log = &mut open();`, and the late first value of a variable.
//!
//! The first follows "Temporary lifetime extension" in the Rust Reference.

use crate::instrument::Edits;
use crate::source::{BEFORE, parse};
use ra_ap_syntax::ast::{self, AstNode, HasArgList};
use ra_ap_syntax::{SyntaxNode, TextRange};

/// The statement with a call around each such temporary. `around` gives the text before and after the nth of them.
pub fn wrapped(statement: &str, around: impl Fn(usize) -> (String, String)) -> String {
    edited(statement, |root, edits| {
        let Some(binding) = let_statement(root) else { return };
        let Some(value) = binding.initializer() else { return };

        let mut names = binding.pat().into_iter().flat_map(|it| it.syntax().descendants());
        let is_by_reference =
            names.any(|it| ast::IdentPat::cast(it).is_some_and(|it| it.ref_token().is_some()));
        let found = if is_by_reference { borrowed(value) } else { extended(value) };

        for (nth, range) in found.into_iter().enumerate() {
            let (before, behind) = around(nth);
            edits.before(range.start(), &before);
            edits.behind(range.end(), &behind);
        }
    })
}

/// Whether the statement is a `let` whose value is `pin!(..)`.
pub fn pins(statement: &str) -> bool {
    let value = let_statement(&parse(statement).1.syntax_node()).and_then(|it| it.initializer());
    value.is_some_and(|value| macro_name(&value).as_deref() == Some("pin"))
}

/// The statement with `call` after each assignment to this name.
pub fn after_assignments(statement: &str, name: &str, call: &str) -> String {
    edited(statement, |root, edits| {
        for assignment in root.descendants().filter_map(ast::BinExpr::cast) {
            if assignment.op_kind() == Some(ast::BinaryOp::Assignment { op: None })
                && assignment.lhs().is_some_and(|it| it.syntax().text() == name)
            {
                edits.before(assignment.syntax().text_range().start(), "{ ");
                edits.behind(assignment.syntax().text_range().end(), &format!("; {call} }}"));
            }
        }
    })
}

fn edited(statement: &str, edit: impl FnOnce(&SyntaxNode, &mut Edits)) -> String {
    let (text, parsed) = parse(statement);
    let mut edits = Edits::default();
    edit(&parsed.syntax_node(), &mut edits);
    edits.apply(&text, BEFORE.len()..BEFORE.len() + statement.len(), &[])
}

fn let_statement(root: &SyntaxNode) -> Option<ast::LetStmt> {
    root.descendants()
        .find_map(ast::StmtList::cast)?
        .syntax()
        .children()
        .find_map(ast::LetStmt::cast)
}

/// The temporaries that live on, if this is the value of a `let`.
fn extended(value: ast::Expr) -> Vec<TextRange> {
    use ast::Expr::*;
    let parts: Vec<ast::Expr> = match value {
        RefExpr(it) => return it.expr().map(borrowed).unwrap_or_default(),
        ParenExpr(it) => it.expr().into_iter().collect(),
        CastExpr(it) => it.expr().into_iter().collect(),
        TupleExpr(it) => it.fields().collect(),
        ArrayExpr(it) => it.exprs().collect(),
        BlockExpr(it) => it.tail_expr().into_iter().collect(),
        IfExpr(it) => it.syntax().children().filter_map(ast::Expr::cast).skip(1).collect(),
        MatchExpr(it) => {
            it.match_arm_list().iter().flat_map(|it| it.arms()).filter_map(|it| it.expr()).collect()
        }
        RecordExpr(it) => {
            let fields = it.record_expr_field_list();
            fields.iter().flat_map(|it| it.fields()).filter_map(|it| it.expr()).collect()
        }
        CallExpr(it) if it.expr().is_some_and(|callee| is_constructor(&callee)) => {
            it.arg_list().iter().flat_map(|it| it.args()).collect()
        }
        _ => vec![],
    };
    parts.into_iter().flat_map(extended).collect()
}

/// The temporaries that live on, if such a value borrows this operand.
fn borrowed(operand: ast::Expr) -> Vec<TextRange> {
    // A call around the outer temporary would end the life of the inner ones with the statement.
    let inner = extended(operand.clone());
    if inner.is_empty() { temporary(operand).into_iter().collect() } else { inner }
}

/// The temporary of which this expression is a part. A variable has none, and a literal none that needs dropping.
fn temporary(place: ast::Expr) -> Option<TextRange> {
    use ast::Expr::*;
    let is_value = match &place {
        ParenExpr(it) => return temporary(it.expr()?),
        FieldExpr(it) => return temporary(it.expr()?),
        IndexExpr(it) => return temporary(it.base()?),
        PrefixExpr(it) if it.op_kind() == Some(ast::UnaryOp::Deref) => {
            return temporary(it.expr()?);
        }
        Literal(_) | RefExpr(_) => false,
        PathExpr(_) => is_constructor(&place),
        // Another macro may stand for a variable.
        MacroExpr(_) => matches!(macro_name(&place).as_deref(), Some("vec" | "format")),
        _ => true,
    };
    is_value.then(|| place.syntax().text_range())
}

/// Whether this is a name such as `Some`, as opposed to that of a function, a variable or a static.
fn is_constructor(expression: &ast::Expr) -> bool {
    let ast::Expr::PathExpr(path) = expression else { return false };
    let name = path.path().and_then(|it| it.segment()?.name_ref()).map(|it| it.to_string());
    name.is_some_and(|it| it.starts_with(char::is_uppercase) && it.contains(char::is_lowercase))
}

fn macro_name(expression: &ast::Expr) -> Option<String> {
    let ast::Expr::MacroExpr(call) = expression else { return None };
    Some(call.macro_call()?.path()?.segment()?.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_temporaries_that_outlive_their_statement_are_wrapped() {
        for expected in [
            "let a = &mut «open()»;",
            "let a = &«open()».lines[1..];",
            "let a = &*«m.lock().unwrap()»;",
            "let (a, b) = (&«Guard», Some(&«vec![1]»));",
            "let a = if c { &«open()» } else { &b };",
            "let a = match c { 0 => &«open()», _ => { &«B { n: 1 }» } };",
            "let a = &Outer { inner: &«open()» };",
            "let ref a = «open()»;",
            "let a = (&b.c[0], &STATIC, &5, &place!());",
            "let a = length(&open());",
            "{ let a = &open(); }",
        ] {
            let statement = expected.replace(['«', '»'], "");
            assert_eq!(wrapped(&statement, |_| ("«".to_owned(), "»".to_owned())), expected);
        }
    }
}
