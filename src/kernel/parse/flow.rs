//! Which variables a statement reads and changes, as far as its syntax tells. The engine learns from this what a value was
//! made from. No decision about memory rests on it.

use super::outline::tokens;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

/// The flow of values through one statement.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Flow {
    /// Its tokens, without comments.
    pub tokens: String,
    /// The names that it uses, without its own local variables and the names of fields.
    pub reads: BTreeSet<String>,
    /// Those that it assigns, borrows mutably or writes to, or whose method it calls only for the effect.
    pub changes: BTreeSet<String>,
    /// The names after a `.` or a `::`.
    pub calls: BTreeSet<String>,
}

impl Flow {
    /// The flow of the statement `node`.
    pub fn of(node: &SyntaxNode) -> Self {
        let all = node.descendants_with_tokens().filter_map(NodeOrToken::into_token);
        let all: Vec<SyntaxToken> = all.filter(|token| !token.kind().is_trivia()).collect();
        let text = |at: Option<usize>| at.and_then(|at| all.get(at)).map_or("", |it| it.text());
        let locals = locals(node);
        let mut flow = Self { tokens: tokens(node, &|_| false), ..Self::default() };
        for (at, token) in all.iter().enumerate() {
            let before = |by: usize| text(at.checked_sub(by));
            let after = |by: usize| text(Some(at + by));
            let is_outer = |name: &String| {
                let is_there =
                    |scope: &SyntaxNode| scope.text_range().contains_range(token.text_range());
                !locals.iter().any(|(own, scope)| own == name && is_there(scope))
            };
            if token.kind() == SyntaxKind::STRING {
                let formatted =
                    token.text().split('{').skip(1).filter_map(|it| it.split('}').next());
                flow.reads.extend(formatted.flat_map(super::words).filter(is_outer));
            }
            if !token.kind().is_any_identifier() {
                continue;
            }
            let name = token.text().to_owned();
            // Inside a macro call, `..` and `::` are two tokens each.
            let is_member = before(1) == "." && before(2) != ".";
            if is_member || before(1) == "::" || [before(2), before(1)] == [":", ":"] {
                flow.calls.insert(name.clone());
            }
            let is_declared = token.parent().is_some_and(|it| it.kind() == SyntaxKind::NAME);
            let is_label = after(1) == ":" && after(2) != ":";
            let is_constant = name.starts_with(char::is_uppercase);
            if is_member || !is_constant && (is_declared || is_label) || !is_outer(&name) {
                continue;
            }
            let is_written = ["write", "writeln"].contains(&before(3)) && before(2) == "!";
            if is_written || [before(2), before(1)] == ["&", "mut"] || is_changed(token) {
                flow.changes.insert(name.clone());
            }
            flow.reads.insert(name);
        }
        flow
    }
}

/// The names that patterns inside a statement bind, each with a node in which it is visible.
fn locals(statement: &SyntaxNode) -> Vec<(String, SyntaxNode)> {
    let following =
        |node: &SyntaxNode| node.siblings(ra_ap_syntax::Direction::Next).skip(1).collect();
    let scopes = |pattern: &SyntaxNode| -> Option<Vec<SyntaxNode>> {
        let owner =
            pattern.ancestors().find(|it| !ast::Pat::can_cast(it.kind()) && !is_in_record(it))?;
        Some(match owner.kind() {
            SyntaxKind::LET_STMT if owner != *statement => following(&owner),
            SyntaxKind::PARAM => following(&owner.parent()?),
            SyntaxKind::FOR_EXPR => vec![owner.last_child()?],
            SyntaxKind::MATCH_ARM => vec![owner],
            SyntaxKind::LET_EXPR => vec![owner.next_sibling()?],
            _ => vec![],
        })
    };
    let patterns = statement.descendants().filter(|node| node.kind() == SyntaxKind::IDENT_PAT);
    let each = patterns.filter_map(|pattern| {
        let name = pattern.children().find_map(ast::Name::cast)?.to_string();
        let scopes = scopes(&pattern).filter(|_| !name.starts_with(char::is_uppercase))?;
        Some(scopes.into_iter().map(move |scope| (name.clone(), scope)))
    });
    each.flatten().collect()
}

fn is_in_record(node: &SyntaxNode) -> bool {
    matches!(node.kind(), SyntaxKind::RECORD_PAT_FIELD | SyntaxKind::RECORD_PAT_FIELD_LIST)
}

/// Whether the name is the root of a place that is assigned, or of a chain of method calls whose result is discarded.
fn is_changed(name: &SyntaxToken) -> bool {
    use SyntaxKind::{AWAIT_EXPR, FIELD_EXPR, INDEX_EXPR, PAREN_EXPR, PREFIX_EXPR, TRY_EXPR};
    let path = name.parent_ancestors().nth(3).filter(|it| it.kind() == SyntaxKind::PATH_EXPR);
    let Some(mut place) = path else { return false };
    let mut has_call = false;
    while let Some(parent) = place.parent() {
        let is_first = parent.first_child().is_some_and(|first| first == place);
        match parent.kind() {
            SyntaxKind::METHOD_CALL_EXPR if is_first => has_call = true,
            FIELD_EXPR | INDEX_EXPR | PAREN_EXPR | PREFIX_EXPR | TRY_EXPR | AWAIT_EXPR
                if is_first => {}
            SyntaxKind::EXPR_STMT => return has_call,
            // The last expression of a loop's body needs no `;`.
            SyntaxKind::STMT_LIST => {
                let owner = parent.ancestors().nth(2).map(|it| it.kind());
                return has_call
                    && matches!(owner, Some(SyntaxKind::FOR_EXPR | SyntaxKind::WHILE_EXPR));
            }
            _ => {
                let operator = ast::BinExpr::cast(parent).and_then(|it| it.op_kind());
                return is_first && matches!(operator, Some(ast::BinaryOp::Assignment { .. }));
            }
        }
        place = parent;
    }
    false
}

#[cfg(test)]
mod tests {
    #[test]
    fn locals_and_fields_are_not_read_and_only_some_uses_change() {
        for (code, is_read, is_changed) in [
            ("let x = 1;", false, false),
            ("let x = x + 1;", true, false),
            ("let y = v.map(|x| x + 1);", false, false),
            ("let y = Job { x: 1 }.x;", false, false),
            ("let y = Job { x };", true, false),
            ("for x in x { f(x); }", true, false),
            ("for P { a: x } in v { println!(\"{x}\"); }", false, false),
            ("let y = { let x = x.clone(); x };", true, false),
            ("if let Some(x) = y { x.push(1); }", false, false),
            ("println!(\"{x:?}\");", true, false),
            ("let y = x.len();", true, false),
            ("v[x] = 1;", true, false),
            ("x[0].size += 1;", true, true),
            ("*x.lock().unwrap() = 1;", true, true),
            ("for n in 0..3 { x.push(n) }", true, true),
            ("let y = f(&mut x);", true, true),
            ("writeln!(x, \"a\")?;", true, true),
        ] {
            let flow = crate::split(code).each.remove(0).flow;
            assert_eq!(
                (flow.reads.contains("x"), flow.changes.contains("x")),
                (is_read, is_changed),
                "{code}"
            );
        }
    }
}
