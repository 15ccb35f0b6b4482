//! The methods that a statement calls while it runs. The engine learns from them which locks it takes.

use super::source::parse;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{SyntaxKind, SyntaxNode, WalkEvent};

/// How deep the arguments of macros are searched, each of which must be parsed anew.
const MACROS: usize = 4;

/// The most methods in a receiver. Without a limit, a long chain would take quadratic time.
const METHODS: usize = 4;

/// A call such as `bank.sum.lock()`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MethodCall {
    /// The receiver without blanks, brackets and references: `bank.sum`.
    pub receiver: String,
    pub method: String,
    /// Whether `unwrap` or `expect` is called on the result.
    pub is_unwrapped: bool,
}

/// The calls in a statement, except for those in code that it only defines.
pub fn method_calls(statement: &SyntaxNode) -> Vec<MethodCall> {
    let mut calls = vec![];
    collect(statement, MACROS, &mut calls);
    calls
}

fn collect(root: &SyntaxNode, macros: usize, calls: &mut Vec<MethodCall>) {
    let mut walk = root.preorder();
    while let Some(event) = walk.next() {
        let WalkEvent::Enter(node) = event else { continue };
        if runs_later(&node) {
            walk.skip_subtree();
        } else if let Some(call) = ast::MacroCall::cast(node.clone()).filter(|_| macros > 0) {
            // Most arguments are a valid tuple, array or block.
            let arguments =
                call.token_tree().map(|it| it.to_string()).filter(|it| it.contains('.'));
            let parsed = arguments.map(|text| parse(&text).1.syntax_node());
            let body = parsed.and_then(|file| file.descendants().find_map(ast::StmtList::cast));
            body.inspect(|body| collect(body.syntax(), macros - 1, calls));
        } else {
            calls.extend(ast::MethodCallExpr::cast(node).and_then(|call| described(&call)));
        }
    }
}

fn described(call: &ast::MethodCallExpr) -> Option<MethodCall> {
    let next =
        call.syntax().parent().and_then(ast::MethodCallExpr::cast).and_then(|it| it.name_ref());
    Some(MethodCall {
        receiver: place(call.receiver()?, METHODS)?,
        method: call.name_ref()?.to_string(),
        is_unwrapped: next.is_some_and(|name| ["unwrap", "expect"].contains(&name.text())),
    })
}

/// The text of an expression that leads to a lock through at most this many methods.
fn place(expression: ast::Expr, methods: usize) -> Option<String> {
    let tight = |node: &SyntaxNode| node.to_string().split_whitespace().collect::<String>();
    Some(match expression {
        ast::Expr::ParenExpr(it) => place(it.expr()?, methods)?,
        ast::Expr::PrefixExpr(it) => place(it.expr()?, methods)?,
        ast::Expr::RefExpr(it) => place(it.expr()?, methods)?,
        ast::Expr::FieldExpr(it) => format!("{}.{}", place(it.expr()?, methods)?, it.name_ref()?),
        ast::Expr::MethodCallExpr(it) => {
            let receiver = place(it.receiver()?, methods.checked_sub(1)?)?;
            format!("{receiver}.{}{}", it.name_ref()?, tight(&it.syntax().last_child()?))
        }
        ast::Expr::CallExpr(_) | ast::Expr::IndexExpr(_) | ast::Expr::PathExpr(_) => {
            tight(expression.syntax())
        }
        _ => return None,
    })
}

/// Whether this is a function, an `async` block, or a closure that is kept or gets a thread.
fn runs_later(node: &SyntaxNode) -> bool {
    let callee = || {
        let call = ast::ArgList::cast(node.parent()?)?.syntax().parent()?;
        match ast::Expr::cast(call)? {
            ast::Expr::MethodCallExpr(it) => it.name_ref(),
            ast::Expr::CallExpr(it) => {
                ast::PathExpr::cast(it.expr()?.syntax().clone())?.path()?.segment()?.name_ref()
            }
            _ => None,
        }
    };
    match node.kind() {
        SyntaxKind::FN => true,
        SyntaxKind::BLOCK_EXPR => node.first_token().is_some_and(|it| it.text() == "async"),
        SyntaxKind::CLOSURE_EXPR => {
            callee().is_none_or(|name| name.text() == "new" || name.text().starts_with("spawn"))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_call_is_found_however_it_is_written() {
        for (code, is_called) in [
            ("if *a.b.lock() == 1 || false {}", true),
            ("let x = a\n    .b // the sum\n    .lock();", true),
            ("(&*a.b).lock();", true),
            ("println!(\"{x:?}\", x = vec![a.b.lock(); 1]);", true),
            ("x.unwrap_or_else(|| a.b.lock());", true),
            ("println!(\"a.b.lock()\"); // a.b.lock()", false),
            ("x.a.b.lock();", false),
            ("let f = |_| a.b.lock();", false),
            ("std::thread::spawn(move || a.b.lock());", false),
        ] {
            let calls = crate::split(code).each.remove(0).flow.methods;
            let found = calls.iter().any(|it| it.receiver == "a.b" && it.method == "lock");
            assert_eq!(found, is_called, "{code}");
        }
    }
}
