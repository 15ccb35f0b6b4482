//! Facts about the code of cells that are needed to join them into one program.

use super::captures::captured;
use super::nesting::parse_file;
use super::source::parse;
use super::tokens::tokens;
use super::{Mentions, awaits_outside_async};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasModuleItem, HasName};
use ra_ap_syntax::{Edition, SyntaxElement, SyntaxKind, T};
use std::collections::BTreeSet;
use std::ops::Range;

/// An `impl` block, taken apart.
#[derive(Clone, Debug)]
pub struct Implementation {
    /// The text up to the opening brace, with it.
    pub header: String,
    /// The names of its type and its trait, and their arguments that are not its own parameters.
    pub key: String,
    /// Whether it implements a trait.
    pub is_of_trait: bool,
    /// The name and the text of each member. The text of a macro call is also its name.
    pub members: Vec<(String, String)>,
}

/// The parts of an `impl` block; `None` for another definition.
pub fn implementation(text: &str) -> Option<Implementation> {
    let file = parse_file(text, Edition::Edition2021).tree();
    let ast::Item::Impl(item) = file.items().next()? else { return None };
    let list = item.assoc_item_list()?;
    let mut start = usize::from(list.l_curly_token()?.text_range().end());
    let header = text[..start].to_owned();
    let members = list.assoc_items().map(|member| {
        let name = member.syntax().children().find_map(ast::Name::cast);
        let end = member.syntax().text_range().end().into();
        let text = text[std::mem::replace(&mut start, end)..end].to_owned();
        (name.map_or_else(|| member.to_string(), |name| name.to_string()), text)
    });
    let generics = item.syntax().children().filter_map(ast::GenericParamList::cast);
    let parameters = generics.flat_map(|list| list.syntax().descendants());
    let parameters: Vec<String> =
        parameters.filter_map(ast::Name::cast).map(|name| name.to_string()).collect();
    // `fmt::Display` and `Display` are the same trait.
    let key = [item.trait_(), item.self_ty()].into_iter().flatten();
    let key = key.flat_map(|part| part.syntax().descendants_with_tokens());
    let key: Vec<_> = key.filter_map(SyntaxElement::into_token).collect();
    let key = key.iter().filter(|token| {
        let is_qualifier = token.next_token().is_some_and(|next| next.kind() == T![::]);
        let is_sign = [T![::], T![lifetime_ident]].contains(&token.kind());
        !token.kind().is_blank() && !is_qualifier && !is_sign
    });
    let key = key.map(|it| if parameters.contains(&it.to_string()) { "_" } else { it.text() });
    Some(Implementation {
        header,
        key: key.collect::<Vec<_>>().join(" "),
        is_of_trait: item.trait_().is_some(),
        members: members.collect(),
    })
}

/// The identifiers and keywords of some code, and the names that its format strings may capture.
pub fn names(code: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (kind, range) in tokens(code) {
        let text = &code[range];
        if kind == SyntaxKind::STRING {
            names.extend(captured(text));
        } else if kind.is_any_identifier() {
            names.insert(text.to_owned());
        }
    }
    names
}

/// The tokens of some code without its comments and without the values of its literals. With another shape, the compiler
/// may infer other types.
pub fn shape(code: &str) -> String {
    const SUFFIXES: &str = "f32 f64 i8 i16 i32 i64 i128 isize u8 u16 u32 u64 u128 usize";
    let tokens = tokens(code);
    let part = |(at, (kind, range)): (usize, &(SyntaxKind, Range<usize>))| {
        let text = &code[range.clone()];
        // The number in `pair.0` is the name of a field.
        let before = |by: usize| at.checked_sub(by).map(|at| tokens[at].0);
        let is_field = before(1) == Some(T![.]) && before(2) != Some(T![.]);
        match kind {
            SyntaxKind::COMMENT => None,
            _ if kind.is_literal() && !is_field => {
                let suffix = SUFFIXES.split(' ').find(|it| text.ends_with(it));
                Some(format!("{kind:?}{} ", suffix.unwrap_or_default()))
            }
            T![true] | T![false] => Some("true ".to_owned()),
            _ => Some(format!("{text} ")),
        }
    };
    tokens.iter().enumerate().filter_map(part).collect()
}

/// The tokens of some code without its comments. Two texts with the same tokens mean the same.
pub fn plain(code: &str) -> Vec<&str> {
    let code_only = tokens(code).into_iter().filter(|(kind, _)| *kind != SyntaxKind::COMMENT);
    code_only.map(|(_, range)| &code[range]).collect()
}

/// The code with another name for a function. Methods, and names after a `::`, stay.
pub fn renamed(code: &str, old: &str, new: &str) -> String {
    let (tokens, mut changed) = (tokens(code), code.to_owned());
    for (at, (_, range)) in tokens.iter().enumerate().rev() {
        let is_inner = at > 0 && [T![.], T![:]].contains(&tokens[at - 1].0);
        if &code[range.clone()] == old && !is_inner {
            changed.replace_range(range.clone(), new);
        }
    }
    changed
}

/// The names that the code of a cell uses without defining them.
pub fn mentions(code: &str) -> Mentions {
    Mentions::of(&[parse(code).1.syntax_node()])
}

/// How statements leave the straight path of the function around them.
#[derive(Clone, Copy, Debug, Default)]
pub struct Flow {
    /// Whether they have a `?`.
    pub tries: bool,
    /// Whether they have a `return`.
    pub returns: bool,
    /// Whether they have an `.await`, or a macro that awaits.
    pub awaits: bool,
}

/// The flow of a cell's statements. What closures, functions and `async` blocks do is their own matter.
pub fn flow(code: &str) -> Flow {
    let mut flow = Flow::default();
    let root = parse(code).1.syntax_node();
    flow.awaits = root.descendants().any(|node| awaits_outside_async(&node));
    for token in root.descendants_with_tokens().filter_map(SyntaxElement::into_token) {
        let is_own = || {
            let bodies = token.parent_ancestors().filter(|node| {
                [SyntaxKind::FN, SyntaxKind::CLOSURE_EXPR, SyntaxKind::MACRO_RULES]
                    .contains(&node.kind())
                    || ast::BlockExpr::cast(node.clone())
                        .is_some_and(|it| it.async_token().is_some())
            });
            bodies.count() == 1
        };
        let in_macro = token.parent().is_some_and(|it| it.kind() == SyntaxKind::TOKEN_TREE);
        let is_macro = token.next_token().is_some_and(|next| next.kind() == T![!]);
        match token.text() {
            "?" => flow.tries |= is_own(),
            "return" if !in_macro => flow.returns |= is_own(),
            "await" if in_macro => flow.awaits |= is_own(),
            "join" | "try_join" | "select" if is_macro => flow.awaits |= is_own(),
            _ => {}
        }
    }
    flow
}

/// Whether an expression plainly has no value to show, as a `for` loop or a `println!`.
pub fn shows_nothing(expression: &str) -> bool {
    const MACROS: [&str; 11] = [
        "assert",
        "assert_eq",
        "assert_ne",
        "eprint",
        "eprintln",
        "panic",
        "print",
        "println",
        "todo",
        "unimplemented",
        "unreachable",
    ];
    let root = parse(expression).1.syntax_node();
    match root.descendants().find_map(ast::StmtList::cast).and_then(|body| body.tail_expr()) {
        Some(ast::Expr::ForExpr(_) | ast::Expr::WhileExpr(_) | ast::Expr::ReturnExpr(_)) => true,
        Some(ast::Expr::LoopExpr(_)) => !names(expression).contains("break"),
        Some(ast::Expr::IfExpr(branches)) => branches.else_branch().is_none(),
        Some(ast::Expr::MacroExpr(_)) => MACROS.contains(&plain(expression)[0]),
        Some(ast::Expr::CallExpr(call)) => call.expr().is_some_and(|function| {
            ["process::exit", "process::abort"].iter().any(|it| function.to_string().ends_with(it))
        }),
        _ => false,
    }
}

/// A definition in which each module that `needs` it, by its text, also imports the names of the module around it.
pub fn with_outer_names(text: &str, needs: &dyn Fn(&str) -> bool) -> String {
    let file = parse_file(text, Edition::Edition2021).tree();
    let modules = file.syntax().descendants().filter_map(ast::Module::cast);
    let starts = modules.filter_map(|module| {
        let items = module.item_list()?;
        let has_them = items.items().any(|item| item.to_string().ends_with("use super::*;"));
        let first = items.items().next().filter(|_| module.name().is_some() && !has_them)?;
        needs(&module.to_string()).then(|| usize::from(first.syntax().text_range().start()))
    });
    let mut starts: Vec<usize> = starts.collect();
    starts.sort_unstable();
    let mut changed = text.to_owned();
    starts.iter().rev().for_each(|at| changed.insert_str(*at, "use super::*;\n"));
    changed
}
