//! Which names a statement reads. The engine learns from this what a value was made from. No decision about memory rests on it.

use super::captures::captured_by;
use super::code;
use super::methods::{MethodCall, method_calls};
use super::outline::tokens;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

/// The methods by which the standard types with interior mutability are read.
const READS: [&str; 6] = ["borrow", "get", "is_empty", "len", "load", "read"];

/// The flow of values through one statement.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Flow {
    /// Its tokens, without comments.
    pub tokens: String,
    /// The same without the values of literals.
    pub shape: String,
    /// The names that it uses, without its own local variables and the names of fields.
    pub reads: BTreeSet<String>,
    /// Those that it uses in another way than by a standard method that only reads, as in `count.get()`.
    pub touches: BTreeSet<String>,
    /// The names after a `.` or a `::`.
    pub calls: BTreeSet<String>,
    /// The methods that it calls while it runs.
    pub methods: Vec<MethodCall>,
    /// Whether it is a `let` that only makes a closure.
    pub is_closure: bool,
}

impl Flow {
    /// The flow of the statement `node`.
    pub fn of(node: &SyntaxNode) -> Self {
        Self::of_tokens(node, &|_| true)
    }

    /// The same, in which only the tokens that count are reads and calls.
    pub(crate) fn of_tokens(node: &SyntaxNode, counts: &dyn Fn(&SyntaxToken) -> bool) -> Self {
        let all = node.descendants_with_tokens().filter_map(NodeOrToken::into_token);
        let all: Vec<SyntaxToken> = all.filter(|token| !token.kind().is_blank()).collect();
        let text = |at: Option<usize>| at.and_then(|at| all.get(at)).map_or("", |it| it.text());
        let locals = locals(node);
        let value = ast::LetStmt::cast(node.clone()).and_then(|it| it.initializer());
        let tokens = tokens(node, &|_| false);
        let mut flow = Self {
            shape: code::shape(&tokens),
            tokens,
            methods: method_calls(node),
            is_closure: matches!(value, Some(ast::Expr::ClosureExpr(_))),
            ..Self::default()
        };
        for (at, token) in all.iter().enumerate().filter(|(_, token)| counts(token)) {
            let before = |by: usize| text(at.checked_sub(by));
            let after = |by: usize| text(Some(at + by));
            let is_outer = |name: &String| {
                let is_there =
                    |scope: &SyntaxNode| scope.text_range().contains_range(token.text_range());
                !locals.iter().any(|(own, scope)| own == name && is_there(scope))
            };
            flow.reads.extend(captured_by(token).into_iter().filter(is_outer));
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
            let arguments = if after(2) == "load" { after(4) } else { ")" };
            if [after(1), after(3), after(4)] != [".", "(", arguments] || !READS.contains(&after(2))
            {
                flow.touches.insert(name.clone());
            }
            flow.reads.insert(name);
        }
        flow
    }

    /// Adds the flow of a further part of the statement.
    pub(crate) fn extend(&mut self, part: Self) {
        self.tokens.push_str(&part.tokens);
        self.shape.push_str(&part.shape);
        self.reads.extend(part.reads);
        self.touches.extend(part.touches);
        self.calls.extend(part.calls);
        self.methods.extend(part.methods);
    }

    /// The flow of a text that has not been parsed: it may use each of its names in any way.
    pub(crate) fn of_words(text: &str) -> Self {
        let all = code::names(text);
        Self {
            tokens: code::plain(text).join(" "),
            shape: code::shape(text),
            reads: all.clone(),
            touches: all.clone(),
            calls: all,
            ..Self::default()
        }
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

#[cfg(test)]
mod tests {
    #[test]
    fn locals_and_fields_are_not_read_and_most_uses_may_change() {
        for (code, is_read, is_touched) in [
            ("let x = 1;", false, false),
            ("let x = x + 1;", true, true),
            ("let y = v.map(|x| x + 1);", false, false),
            ("let y = Job { x: 1 }.x;", false, false),
            ("let y = Job { x };", true, true),
            ("for x in x { f(x); }", true, true),
            ("for P { a: x } in v { println!(\"{x}\"); }", false, false),
            ("let y = { let x = x.clone(); x };", true, true),
            ("if let Some(x) = y { x.push(1); }", false, false),
            ("println!(\"{x:?} {}\", x.load(Relaxed));", true, false),
            ("let y = x.get();", true, false),
            ("x.read(&mut buffer);", true, true),
            ("x.set(x.get() + 1);", true, true),
        ] {
            let flow = crate::split(code).each.remove(0).flow;
            let found = (flow.reads.contains("x"), flow.touches.contains("x"));
            assert_eq!(found, (is_read, is_touched), "{code}");
        }
    }
}
