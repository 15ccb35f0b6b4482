//! Announces the variables that each statement reads and sets, so that a claim knows which warnings it rests on.
//! `src/library/core/doubt/provenance.rs` follows the warnings while the code runs.

use super::bindings::bound;
use super::flow::Flow;
use super::instrument::{Edits, is_evaluated_by_compiler};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasArgList, HasAttrs};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

const RUNTIME: &str = "::pillars::cell::provenance";

/// The functions that fail on a warning.
const CLAIMS: [&str; 3] = ["arithmetic", "claim", "exercise"];

/// Standard methods through which a value gets into their receiver.
const STORING: [&str; 16] = [
    "append",
    "borrow_mut",
    "entry",
    "extend",
    "fetch_add",
    "get_mut",
    "insert",
    "iter_mut",
    "last_mut",
    "lock",
    "push",
    "push_back",
    "push_front",
    "replace",
    "set",
    "write",
];

/// The variables of a statement, apart from those of its blocks that announce their own statements.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Provenance {
    reads: BTreeSet<String>,
    changes: BTreeSet<String>,
}

impl Provenance {
    /// Describes the statement `node`.
    pub fn of(node: &SyntaxNode) -> Self {
        let inner =
            node.descendants().filter(|it| it != node && (is_announcing(it) || is_accepted(it)));
        let inner: Vec<_> = inner.map(|it| it.text_range()).collect();
        let is_own = |range| !inner.iter().any(|it| it.contains_range(range));

        // After `x = ..;` nothing is left of the old value.
        let assignment = ast::ExprStmt::cast(node.clone()).and_then(|it| replaced(&it.expr()?));
        let is_read = |token: &SyntaxToken| {
            is_own(token.text_range()) && assignment.is_none_or(|it| it != token.text_range())
        };
        let reads = Flow::of_tokens(node, &is_read).reads;

        let outer = Flow::of(node).reads;
        let changed =
            node.descendants().filter(|it| is_own(it.text_range())).filter_map(changed_by);
        let changes = changed.filter_map(root_of).filter(|name| outer.contains(name)).collect();
        Self { reads, changes }
    }

    /// The call that precedes the statement, which binds these names.
    pub fn announcement<'a>(&self, binds: impl Iterator<Item = &'a String>) -> String {
        let (reads, changes) = (spaced(self.reads.iter()), spaced(self.changes.iter()));
        format!("{RUNTIME}::statement({reads:?}, {:?}, {changes:?});", spaced(binds))
    }

    /// Adds a further part of the statement.
    pub(crate) fn extend(&mut self, part: Self) {
        self.reads.extend(part.reads);
        self.changes.extend(part.changes);
    }
}

/// Makes a block announce its statements, if it contains a claim. The engine announces those of the cell itself.
pub fn announce(node: &SyntaxNode, edits: &mut Edits) {
    let Some(block) = ast::StmtList::cast(node.clone()).filter(|_| is_announcing(node)) else {
        return;
    };
    let Some(brace) = block.l_curly_token() else { return };

    let function = node.parent().and_then(|it| ast::Fn::cast(it.parent()?));
    let scope = if function.is_some() { "Function" } else { "Block" };
    let given = spaced(given_to(node, function).iter());
    let enter =
        format!("let __provenance = {RUNTIME}::enter({RUNTIME}::Scope::{scope}, {given:?});");
    edits.behind(brace.text_range().end(), &enter);

    let runs = |it: &SyntaxNode| ast::Expr::can_cast(it.kind()) || !ast::Item::can_cast(it.kind());
    for statement in node.children().filter(|it| !it.kind().is_blank()).filter(runs) {
        let binds = ast::LetStmt::cast(statement.clone()).map(|it| bound(&it)).unwrap_or_default();
        let call = Provenance::of(&statement).announcement(binds.iter().map(|it| &it.binding.name));
        edits.before(statement.text_range().start(), &call);
    }
}

/// Whether this is a block below the cell's top level that contains a claim, or the body of a test.
fn is_announcing(node: &SyntaxNode) -> bool {
    let Some(block) = node.parent().and_then(ast::BlockExpr::cast) else { return false };
    let owner = block.syntax().parent();
    let is_cell = owner
        .as_ref()
        .and_then(SyntaxNode::parent)
        .is_some_and(|it| it.kind() == SyntaxKind::SOURCE_FILE);
    if node.kind() != SyntaxKind::STMT_LIST || is_cell {
        return false;
    }

    let tokens = || node.descendants_with_tokens().filter_map(NodeOrToken::into_token);
    let is_claim = |it: SyntaxToken| {
        CLAIMS.contains(&it.text())
            && it.next_token().is_some_and(|it| it.kind() == SyntaxKind::L_PAREN)
    };
    let is_test = |it: ast::Fn| it.attrs().any(|it| it.to_string() == "#[test]");
    // Frames must end in the reverse order of their beginning, which tasks that take turns would break.
    (owner.and_then(ast::Fn::cast).is_some_and(is_test) || tokens().any(is_claim))
        && tokens().all(|it| it.kind() != SyntaxKind::AWAIT_KW)
        && !node.children().any(|it| it.kind() == SyntaxKind::ATTR)
        && !is_evaluated_by_compiler(node)
}

/// Whether these are the arguments of `with_doubts`, whose warnings the user accepts.
fn is_accepted(node: &SyntaxNode) -> bool {
    let callee = || ast::CallExpr::cast(node.parent()?)?.expr();
    node.kind() == SyntaxKind::ARG_LIST
        && callee().is_some_and(|it| it.to_string().ends_with("with_doubts"))
}

/// The names that parameters and patterns bind for a block.
fn given_to(block: &SyntaxNode, function: Option<ast::Fn>) -> BTreeSet<String> {
    if let Some(parameters) = function.and_then(|it| it.param_list()) {
        let names = parameters.syntax().descendants().filter_map(ast::Name::cast);
        return names.map(|it| it.to_string()).collect();
    }
    let is_statement =
        |it: &SyntaxNode| it.parent().is_some_and(|it| it.kind() == SyntaxKind::STMT_LIST);
    let is_inside = |token: &SyntaxToken| block.text_range().contains_range(token.text_range());
    let outer =
        block.ancestors().find(is_statement).map(|it| Flow::of_tokens(&it, &is_inside).reads);
    &Flow::of(block).reads - &outer.unwrap_or_default()
}

/// Where the variable stands, if the expression assigns to all of it.
fn replaced(expression: &ast::Expr) -> Option<ra_ap_syntax::TextRange> {
    let ast::Expr::BinExpr(assignment) = expression else { return None };
    let is_plain = assignment.op_kind() == Some(ast::BinaryOp::Assignment { op: None });
    let variable =
        assignment.lhs().filter(|it| is_plain && matches!(it, ast::Expr::PathExpr(_)))?;
    Some(variable.syntax().text_range())
}

/// The place into which this node may put a value.
fn changed_by(node: SyntaxNode) -> Option<ast::Expr> {
    match ast::Expr::cast(node.clone())? {
        ast::Expr::BinExpr(it) => {
            it.lhs().filter(|_| matches!(it.op_kind(), Some(ast::BinaryOp::Assignment { .. })))
        }
        ast::Expr::RefExpr(it) => it.mut_token().and(it.expr()),
        ast::Expr::MethodCallExpr(call) => {
            let is_storing = STORING.contains(&call.name_ref()?.text());
            // A method whose result nobody uses can only have kept its arguments.
            let is_unused = node.parent().is_some_and(|it| it.kind() == SyntaxKind::EXPR_STMT);
            let is_place = !matches!(call.receiver()?, ast::Expr::MethodCallExpr(_));
            let keeps = is_unused && is_place && call.arg_list()?.args().next().is_some();
            call.receiver().filter(|_| is_storing || keeps)
        }
        _ => None,
    }
}

/// The variable with which an expression such as `*log[0].waits.borrow_mut()` begins.
fn root_of(place: ast::Expr) -> Option<String> {
    match place {
        ast::Expr::PathExpr(path) => Some(path.to_string()),
        other => root_of(other.syntax().children().find_map(ast::Expr::cast)?),
    }
}

fn spaced<'a>(names: impl Iterator<Item = &'a String>) -> String {
    names.map(String::as_str).collect::<Vec<_>>().join(" ")
}
