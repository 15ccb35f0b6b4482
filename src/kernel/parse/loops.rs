//! Estimates from a cell's source how many iterations its loops take. A cell that computes for a long time is worth
//! compiling with optimisation.

use ra_ap_syntax::ast::{self, AstNode, BinaryOp, HasLoopBody, HasName, LiteralKind, RangeItem};
use ra_ap_syntax::{SyntaxKind, SyntaxNode};
use std::collections::BTreeMap;

/// From this many iterations on, optimisation saves more run time than it costs in compile time.
const MANY: u64 = 1_000_000;

/// The assumed iteration count of a `loop`, a `while`, or a range whose end is not written in the cell.
const UNKNOWN: u64 = 1000;

/// The assumed length of a collection.
const ELEMENTS: u64 = 100;

/// The variables that the cell binds to known numbers.
type Numbers = BTreeMap<String, u64>;

/// Whether the loops outside functions take many iterations. Functions do not count, because they are compiled apart.
pub fn take_many_steps(body: &ast::StmtList) -> bool {
    let mut numbers = Numbers::new();
    for statement in body.syntax().descendants().filter_map(ast::LetStmt::cast) {
        if let Some(ast::Pat::IdentPat(pattern)) = statement.pat()
            && let Some(name) = pattern.name()
            && let Some(number) = statement.initializer().and_then(|it| number(&it, &numbers))
        {
            numbers.insert(name.text().to_string(), number);
        }
    }
    steps(body.syntax(), &numbers) >= MANY
}

/// Whether this code has a loop or a range whose length is unknown or great.
pub fn may_loop_long(code: &SyntaxNode) -> bool {
    let is_open = |kind| matches!(kind, SyntaxKind::WHILE_EXPR | SyntaxKind::LOOP_EXPR);
    code.descendants().any(|node| is_open(node.kind())) || has_range_of(code, UNKNOWN)
}

/// Whether this code has a range whose length is written in it, and is great.
pub fn is_known_to_loop_long(code: &SyntaxNode) -> bool {
    has_range_of(code, MANY / 10)
}

fn has_range_of(code: &SyntaxNode, least: u64) -> bool {
    code.descendants().filter_map(ast::RangeExpr::cast).any(|range| {
        // As an index or an argument, a range usually selects a part of a collection.
        let parent = range.syntax().parent().map(|parent| parent.kind());
        let selects = matches!(parent, Some(SyntaxKind::INDEX_EXPR | SyntaxKind::ARG_LIST));
        !selects && length(&range, &Numbers::new()) >= least
    })
}

fn steps(node: &SyntaxNode, numbers: &Numbers) -> u64 {
    let inner = |node: &SyntaxNode| {
        let children = node.children().filter(|child| !ast::Item::can_cast(child.kind()));
        children.map(|child| steps(&child, numbers)).max().unwrap_or(1)
    };
    let repeated = |count: u64, body: Option<ast::BlockExpr>| {
        count.saturating_mul(body.map_or(1, |body| inner(body.syntax())))
    };
    match ast::Expr::cast(node.clone()) {
        Some(ast::Expr::ForExpr(it)) => {
            let count = it.iterable().map_or(1, |over| match largest_range(&over, numbers) {
                Some(count) => count,
                None => ELEMENTS,
            });
            repeated(count, it.loop_body())
        }
        Some(ast::Expr::WhileExpr(it)) => {
            let limits = it.condition().into_iter().flat_map(|it| {
                let parts = it.syntax().descendants().filter_map(ast::Expr::cast);
                parts.filter_map(|part| number(&part, numbers)).collect::<Vec<_>>()
            });
            repeated(limits.max().unwrap_or(0).max(UNKNOWN), it.loop_body())
        }
        Some(ast::Expr::LoopExpr(it)) => repeated(UNKNOWN, it.loop_body()),
        // `(0..n).map(..)`
        Some(ast::Expr::RangeExpr(it)) => length(&it, numbers).max(1),
        _ => inner(node),
    }
}

/// The length of the longest range in an expression that has one.
fn largest_range(of: &ast::Expr, numbers: &Numbers) -> Option<u64> {
    let ranges = of.syntax().descendants().filter_map(ast::RangeExpr::cast);
    ranges.map(|range| length(&range, numbers)).max()
}

fn length(range: &ast::RangeExpr, numbers: &Numbers) -> u64 {
    let Some(end) = range.end() else { return UNKNOWN };
    let start = range.start().and_then(|start| number(&start, numbers)).unwrap_or(0);
    number(&end, numbers).map_or(UNKNOWN, |end| end.saturating_sub(start))
}

/// The value of an expression, if it can be computed from the source alone.
fn number(of: &ast::Expr, numbers: &Numbers) -> Option<u64> {
    match of {
        ast::Expr::Literal(literal) => match literal.kind() {
            LiteralKind::IntNumber(number) => number.value().ok()?.try_into().ok(),
            LiteralKind::FloatNumber(number) => {
                Some(number.value_string().parse::<f64>().ok()? as u64)
            }
            _ => None,
        },
        ast::Expr::PathExpr(path) => numbers.get(&path.syntax().text().to_string()).copied(),
        ast::Expr::ParenExpr(inner) => number(&inner.expr()?, numbers),
        ast::Expr::CastExpr(cast) => number(&cast.expr()?, numbers),
        ast::Expr::BinExpr(pair) => {
            let (left, right) = (number(&pair.lhs()?, numbers)?, number(&pair.rhs()?, numbers)?);
            match pair.op_kind()? {
                BinaryOp::ArithOp(ast::ArithOp::Add) => left.checked_add(right),
                BinaryOp::ArithOp(ast::ArithOp::Mul) => left.checked_mul(right),
                BinaryOp::ArithOp(ast::ArithOp::Shl) => left.checked_shl(right.try_into().ok()?),
                _ => None,
            }
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use crate::split;

    #[test]
    fn many_steps_are_told_from_few() {
        for (code, many) in [
            ("for n in 0..100_000_000u64 { sum += n; }", true),
            ("let n = 5_000_000;\nlet mut i = 2;\nwhile i * i <= n { i += 1; }", true),
            ("for i in 0..1 << 20 { x += i }", true),
            ("for n in 0..1e8 as u64 { sum += n; }", true),
            ("let s: f64 = (0..3_000_000).map(f).sum();", true),
            ("for i in 0..n { for j in 0..n { a[i][j] = 0; } }", true),
            ("for (i, _) in (0..2_000_000).enumerate() { x += i }", true),
            ("for i in 1..=9 { for j in 1..=9 { print!(\"{} \", i * j); } }", false),
            ("for row in &grid { for cell in row { print!(\"{cell}\"); } }", false),
            ("for i in 0..n { println!(\"{i}\"); }", false),
            ("loop { if guess() == 7 { break } }", false),
            ("while stack.len() > 3 { stack.pop(); }", false),
            ("fn f() { for n in 0..100_000_000u64 { g(n); } }\nf()", false),
            ("queue.simulate(Trials::new(8, 10_000_000))", false),
        ] {
            assert_eq!(split(code).takes_many_steps, many, "{code}");
        }
    }
}
