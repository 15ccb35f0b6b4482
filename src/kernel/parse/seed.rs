//! Where a cell sets the seed of its notebook, and whether it uses it.

use crate::{BEFORE, parse, without_commands};
use ra_ap_syntax::ast::{self, AstNode as _};
use ra_ap_syntax::{SyntaxKind, SyntaxNode};
use std::ops::Range;

const NAME: &str = "SEED";

/// The bytes of each expression that a `const`, a `static` or a `let` gives to `SEED`, in order.
pub fn values(code: &str) -> Vec<Range<usize>> {
    let value = |name: SyntaxNode| {
        let owner = name.ancestors().skip(1).find(|node| node.kind() != SyntaxKind::IDENT_PAT)?;
        let is_set =
            matches!(owner.kind(), SyntaxKind::CONST | SyntaxKind::STATIC | SyntaxKind::LET_STMT);
        let range =
            owner.children().find_map(ast::Expr::cast).filter(|_| is_set)?.syntax().text_range();
        let range =
            usize::from(range.start()) - BEFORE.len()..usize::from(range.end()) - BEFORE.len();
        code.get(range.clone()).map(|_| range)
    };
    mentions(code).filter(|node| node.kind() == SyntaxKind::NAME).filter_map(value).collect()
}

/// Whether the code reads `SEED`.
pub fn is_used(code: &str) -> bool {
    mentions(code).any(|node| node.kind() != SyntaxKind::NAME)
}

/// The nodes that have the name as a token.
fn mentions(code: &str) -> impl Iterator<Item = SyntaxNode> {
    let tokens = parse(&without_commands(code)).1.syntax_node().descendants_with_tokens();
    tokens.filter_map(|it| it.into_token().filter(|token| token.text() == NAME)?.parent())
}
