//! A last expression with attributes, such as `#[allow(..)] for .. { }`.

use super::{Piece, Statement};
use ra_ap_syntax::TextRange;
use ra_ap_syntax::ast::{self, AstNode};

/// Extends the range of the last expression over the blocks before it of which `#[cfg]` leaves one, as in
/// `#[cfg(unix)] { 1 } #[cfg(windows)] { 2 }`. The ranges `others` are not statements.
pub fn with_alternatives(body: &ast::StmtList, last: TextRange, others: &[TextRange]) -> TextRange {
    let is_alternative = |statement: &ast::Stmt| {
        let text = statement.syntax().to_string();
        matches!(statement, ast::Stmt::ExprStmt(_))
            && text.starts_with("#[cfg(")
            && text.ends_with('}')
            && !others.contains(&statement.syntax().text_range())
    };
    if !body.tail_expr().is_some_and(|it| it.to_string().starts_with("#[cfg(")) {
        return last;
    }
    let statements: Vec<ast::Stmt> = body.statements().collect();
    let alternatives = statements.into_iter().rev().take_while(is_alternative);
    alternatives.fold(last, |range, statement| range.cover(statement.syntax().text_range()))
}

/// Puts an expression with attributes into a block, which is the only place where Rust allows them.
pub fn as_expression(mut piece: Piece) -> Piece {
    if piece.text.trim_start().starts_with('#') {
        for text in [&mut piece.text, &mut piece.ready] {
            *text = format!("{{{}}}", text.trim_prefix(' '));
        }
    }
    piece
}

/// Makes the last `count` statements one, whose text is `piece`.
pub fn join(statements: &mut Vec<Statement>, count: usize, piece: Piece) {
    let parts = statements.split_off(statements.len().saturating_sub(count));
    let joined = parts.into_iter().reduce(|mut all, part| {
        all.uses.extend(part.uses);
        all.assigns.extend(part.assigns);
        all.flow.extend(part.flow);
        all.provenance.extend(part.provenance);
        all.is_pure &= part.is_pure;
        all.has_static |= part.has_static;
        all
    });
    statements.extend(joined.map(|all| Statement { piece, ..all }));
}
