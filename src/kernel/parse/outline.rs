//! The outline of a definition: the parts of its text that can define a type or a static. The body of a plain function is
//! left out, so the outline stays the same when only such a body changes.

use super::free::free_words;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasModuleItem};
use ra_ap_syntax::{Edition, NodeOrToken, SourceFile, SyntaxKind, SyntaxNode};
use std::collections::BTreeSet;

/// Standard macros that define nothing.
const STANDARD: &str = "assert assert_eq assert_ne cfg column compile_error concat dbg debug_assert debug_assert_eq \
    debug_assert_ne env eprint eprintln file format format_args include_bytes include_str line matches module_path option_env \
    panic print println stringify todo unimplemented unreachable vec write writeln";

/// Whether this is the name of a standard macro that defines nothing.
pub fn is_standard_macro(name: &str) -> bool {
    STANDARD.split_whitespace().any(|each| each == name)
}

/// What the body of a function defines, in ascending order of consequence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Inside {
    /// Nothing.
    #[default]
    Nothing,
    /// Closures or `async` blocks, each of which has a type of its own.
    Closures,
    /// Definitions, or a macro call that may expand to definitions.
    Items,
    /// The type of the result, because the function is `async` or returns `impl Trait`.
    Result,
}

/// The outline of a definition.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    /// The tokens of the definition, with what its functions define. An `impl` has a part for its header and for each member.
    pub parts: Vec<(String, Inside)>,
    /// The tokens on which code that uses the definition can depend.
    pub signature: String,
    /// Whether the definition makes a type or a trait, which differs from an equal one in another crate.
    pub has_identity: bool,
    /// The words that can refer to other definitions.
    pub free: BTreeSet<String>,
}

impl Outline {
    /// The outline of the text of one definition.
    pub fn of(text: &str) -> Self {
        use ast::Item::{Const, ExternBlock, ExternCrate, Fn, MacroRules, Static, TypeAlias, Use};
        let file = SourceFile::parse(text, Edition::Edition2024).tree();
        let (item, file) = (file.items().next(), file.syntax());
        let part = |node: &SyntaxNode| {
            let most = node.descendants().filter_map(ast::Fn::cast).map(|it| inside(&it)).max();
            (without_bodies(node, Inside::Closures), most.unwrap_or_default())
        };
        let mut parts = vec![part(file)];
        if let Some(ast::Item::Impl(item)) = &item
            && let Some(list) = item.assoc_item_list()
        {
            let head = tokens(file, &|node| node == list.syntax());
            let members = list.assoc_items().map(|member| part(member.syntax()));
            parts = members.map(|(text, inside)| (format!("{head} {text}"), inside)).collect();
            parts.push((head, Inside::Nothing));
        }
        let has_identity = match &item {
            Some(Fn(function)) => inside(function) == Inside::Result,
            Some(Const(_) | Static(_) | TypeAlias(_) | MacroRules(_)) => false,
            Some(Use(_) | ExternCrate(_) | ExternBlock(_)) => false,
            _ => true,
        };
        Self {
            parts,
            signature: without_bodies(file, Inside::Result),
            has_identity,
            free: free_words(file),
        }
    }

    /// The most that one of its functions defines.
    pub fn inside(&self) -> Inside {
        self.parts.iter().map(|(_, inside)| *inside).max().unwrap_or_default()
    }
}

fn inside(function: &ast::Fn) -> Inside {
    let mut result = function.ret_type().into_iter().flat_map(|it| it.syntax().descendants());
    let is_hidden = |node: SyntaxNode| {
        matches!(node.kind(), SyntaxKind::IMPL_TRAIT_TYPE | SyntaxKind::MACRO_TYPE)
    };
    if function.async_token().is_some() || result.any(is_hidden) {
        return Inside::Result;
    }
    let parts = function.body().into_iter().flat_map(|it| it.syntax().descendants_with_tokens());
    let parts: Vec<_> = parts.filter(|part| !part.kind().is_blank()).collect();
    // The arguments of a macro are only tokens, so tokens are examined everywhere.
    let of = |at: usize| {
        let is_argument = parts[at].parent().is_some_and(|it| it.kind() == SyntaxKind::TOKEN_TREE);
        let next = |nth: usize| parts[at + 1..].iter().filter_map(|it| it.as_token()).nth(nth);
        match parts[at].kind() {
            SyntaxKind::STRUCT_KW
            | SyntaxKind::ENUM_KW
            | SyntaxKind::UNION_KW
            | SyntaxKind::TRAIT_KW
            | SyntaxKind::STATIC_KW
            | SyntaxKind::FN => Inside::Items,
            SyntaxKind::IDENT
                if next(0).is_some_and(|it| it.text() == "!")
                    && next(1).is_some_and(|it| it.text() != "=")
                    && !is_standard_macro(&parts[at].to_string()) =>
            {
                Inside::Items
            }
            SyntaxKind::CLOSURE_EXPR | SyntaxKind::ASYNC_KW => Inside::Closures,
            SyntaxKind::PIPE | SyntaxKind::PIPE2 if is_argument => Inside::Closures,
            _ => Inside::Nothing,
        }
    };
    (0..parts.len()).map(of).max().unwrap_or_default()
}

/// The tokens of a node, without the bodies of functions that define less than `least`. A `const fn` keeps its body, which
/// can determine the length of an array.
fn without_bodies(node: &SyntaxNode, least: Inside) -> String {
    tokens(node, &|node| {
        let function = node.parent().and_then(ast::Fn::cast);
        node.kind() == SyntaxKind::BLOCK_EXPR
            && function.is_some_and(|it| it.const_token().is_none() && inside(&it) < least)
    })
}

/// The tokens of a node, joined by single spaces, without comments and without the nodes that are `left_out`.
pub(crate) fn tokens(node: &SyntaxNode, left_out: &dyn Fn(&SyntaxNode) -> bool) -> String {
    let (mut all, mut walk) = (vec![], node.preorder_with_tokens());
    while let Some(event) = walk.next() {
        match event {
            ra_ap_syntax::WalkEvent::Enter(NodeOrToken::Node(node)) if left_out(&node) => {
                walk.skip_subtree();
            }
            ra_ap_syntax::WalkEvent::Enter(NodeOrToken::Token(it)) if !it.kind().is_blank() => {
                all.push(it.text().to_owned());
            }
            _ => {}
        }
    }
    all.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_belongs_to_the_outline_if_it_can_define_a_type() {
        for (code, expected) in [
            ("fn f(a: u8) { println!(\"{}\", a != 1); }", Inside::Nothing),
            ("fn f() { g(|| 1) }", Inside::Closures),
            ("fn f() { println!(\"{}\", g(|x| x)) }", Inside::Closures),
            ("fn f() { struct Local; }", Inside::Items),
            ("fn f() { assert!(own!()) }", Inside::Items),
            ("fn f() -> Vec<impl Sized> { g() }", Inside::Result),
            ("async fn f() { g() }", Inside::Result),
        ] {
            let outline = Outline::of(code);
            assert_eq!(outline.inside(), expected, "{code}");
            assert_eq!(outline.parts[0].0.contains('{'), expected > Inside::Nothing, "{code}");
            assert_eq!(outline.signature.contains('{'), expected == Inside::Result, "{code}");
        }
    }
}
