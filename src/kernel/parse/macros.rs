//! Prepares the user's macros for use in other cells, and reads from a macro call's expansion what the call defines.

use super::instrument::Edits;
use super::items::{Item, Kind, Name, describe, own_name};
use super::source::{Piece, has_word};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasModuleItem, HasName};
use ra_ap_syntax::{Edition, SyntaxElement, SyntaxKind, SyntaxNode};
use std::collections::BTreeSet;

const EXPORT: &str = "#[macro_export]";
const USE: &str = "#[macro_use]";

/// The start of the name of each function in which [`probes`] calls a macro.
const PROBE: &str = "__probe_";

fn attribute(node: &impl HasAttrs, text: &str) -> Option<ast::Attr> {
    node.attrs().find(|it| it.syntax().text() == text)
}

/// Whether a module makes this macro of its own public with `use`.
fn is_imported(rules: &ast::MacroRules) -> bool {
    let name = rules.name().map(|name| format!("use {name};")).unwrap_or_default();
    let beside = rules.syntax().parent().into_iter().flat_map(|list| list.children());
    beside.filter_map(ast::Use::cast).any(|it| it.to_string().ends_with(&format!(" {name}")))
}

/// The macros in a module that code outside can call without a path. Each also becomes a definition of its own.
pub(crate) fn escaping(item: &ast::Item) -> Vec<ast::MacroRules> {
    let ast::Item::Module(module) = item else { return vec![] };
    let is_open = |node: SyntaxNode| match ast::Module::cast(node.clone()) {
        Some(module) => attribute(&module, USE).is_some(),
        None => node.kind() == SyntaxKind::ITEM_LIST,
    };
    let escapes = |rules: &ast::MacroRules| {
        let above = rules.syntax().ancestors().skip(1);
        let mut above = above.take_while(|node| Some(node) != module.syntax().parent().as_ref());
        !is_imported(rules) && (attribute(rules, EXPORT).is_some() || above.all(is_open))
    };
    module.syntax().descendants().filter_map(ast::MacroRules::cast).filter(escapes).collect()
}

/// The definitions of the macros that escape from a module. `piece` is the text of such a macro.
pub(crate) fn apart(piece: Piece) -> impl Iterator<Item = Item> {
    let text = piece.text.replacen(EXPORT, &" ".repeat(EXPORT.len()), 1);
    let moved = move |mut item: Item| {
        item.piece.line += piece.line;
        item
    };
    super::split(&text).items.into_iter().map(moved)
}

/// The edits for the macros in a definition.
pub(crate) fn publish(item: &ast::Item, edits: &mut Edits) {
    let escaping = escaping(item);
    for rules in item.syntax().descendants().filter_map(ast::MacroRules::cast) {
        let (export, is_own) = (attribute(&rules, EXPORT), rules.syntax() == item.syntax());
        match (export, rules.macro_rules_token()) {
            (Some(it), _) if escaping.contains(&rules) => {
                edits.remove(it.syntax().text_range(), it.syntax())
            }
            (None, Some(token)) if is_own || is_imported(&rules) => {
                edits.before(token.text_range().start(), &format!("{EXPORT} "));
            }
            _ => {}
        }
        rules.token_tree().iter().for_each(|tree| adapt(tree.syntax(), is_own, true, edits));
    }
    // Code outside of the module gets the definitions that the escaping macros have become.
    if let ast::Item::Module(module) = item
        && let Some(it) = attribute(module, USE).filter(|_| !escaping.is_empty())
        && !module
            .syntax()
            .descendants()
            .filter_map(ast::MacroRules::cast)
            .any(|it| is_imported(&it))
    {
        edits.remove(it.syntax().text_range(), it.syntax());
    }
}

/// Adapts the tokens of a macro. `$crate` becomes `crate` if `is_own`, because the calling crate imports what the macro
/// names. If the tokens are `is_code` and not arguments, a static gets `#[used]`, so that other builds can link to it.
fn adapt(tree: &SyntaxNode, is_own: bool, is_code: bool, edits: &mut Edits) {
    let parts = tree.children_with_tokens().filter(|part| !part.kind().is_blank());
    let parts: Vec<SyntaxElement> = parts.collect();
    let kind = |at: usize| parts.get(at).map(SyntaxElement::kind);
    for (at, part) in parts.iter().enumerate().skip(1) {
        let before = parts[at - 1].kind();
        match (part.as_node(), part.kind()) {
            (Some(inner), _) => {
                let is_pattern = kind(at + 1) == Some(SyntaxKind::EQ);
                let is_other =
                    [SyntaxKind::BANG, SyntaxKind::STRING, SyntaxKind::EXTERN_KW].contains(&before);
                adapt(inner, is_own, is_code && !is_pattern && !is_other, edits);
            }
            (_, SyntaxKind::CRATE_KW) if is_own && before == SyntaxKind::DOLLAR => {
                edits.remove(parts[at - 1].text_range(), tree);
            }
            (_, SyntaxKind::STATIC_KW)
                if is_code
                    && [SyntaxKind::L_CURLY, SyntaxKind::SEMICOLON].contains(&before)
                    && !has_word(&tree.to_string(), "used") =>
            {
                edits.behind(parts[at - 1].text_range().end(), "#[used] ");
            }
            _ => {}
        }
    }
}

/// Functions that contain these macro calls, for the compiler to expand.
pub fn probes<'a>(calls: impl Iterator<Item = &'a String>) -> String {
    calls.enumerate().map(|(at, call)| format!("fn {PROBE}{at}() {{ {call}\n; }}\n")).collect()
}

/// What a macro call expands to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expansion {
    /// Statements or an expression.
    Code,
    /// Definitions with these names. Their kind is [`Kind::Import`] if they are private but have no state and no identity,
    /// so that each crate that uses them can repeat the call.
    Items(Kind, BTreeSet<Name>),
    /// Private types or statics, which other cells cannot use. Also an expansion that has failed.
    Other,
}

/// The expansion of each call, read from the expanded text of [`probes`].
pub fn expansions(expanded: &str) -> Vec<Expansion> {
    let file = crate::nesting::parse_file(expanded, Edition::Edition2024).tree();
    let probes = file.items().filter_map(|item| ast::Fn::cast(item.syntax().clone()));
    let probes = probes.filter(|it| it.name().is_some_and(|name| name.text().starts_with(PROBE)));
    probes.map(|probe| expansion(&probe).unwrap_or(Expansion::Other)).collect()
}

fn expansion(probe: &ast::Fn) -> Option<Expansion> {
    let body = probe.body()?.stmt_list()?;
    let parts: Vec<SyntaxNode> =
        body.syntax().children().filter(|it| !it.kind().is_blank()).collect();
    let items: Vec<ast::Item> = parts.iter().cloned().filter_map(ast::Item::cast).collect();
    if items.len() < parts.len() {
        return (!body.to_string().contains("/*ERROR*/")).then_some(Expansion::Code);
    }
    let is_public = |item: &&ast::Item| match item {
        ast::Item::MacroRules(rules) => attribute(rules, EXPORT).is_some(),
        _ => item
            .syntax()
            .children()
            .filter_map(ast::Visibility::cast)
            .any(|it| it.to_string() == "pub"),
    };
    let names = |item: &ast::Item| describe(item, Piece::default()).names;
    let public: BTreeSet<Name> = items.iter().filter(is_public).flat_map(names).collect();
    let all: BTreeSet<Name> = items.iter().flat_map(names).collect();
    let can_be_repeated = |item: &ast::Item| {
        use ast::Item::{Const, Fn, MacroRules, TypeAlias, Use};
        let mut parts = item.syntax().descendants();
        matches!(item, Const(_) | Fn(_) | MacroRules(_) | TypeAlias(_) | Use(_))
            && !parts.any(|it| matches!(it.kind(), SyntaxKind::STATIC | SyntaxKind::IMPL))
    };
    let is_for_other = |item: &ast::Item| {
        let ast::Item::Impl(item) = item else { return false };
        let of = item.self_ty().and_then(|it| own_name(&it));
        all.iter().all(|(_, name)| Some(name) != of.as_ref())
    };
    items.first()?;
    if items.iter().all(can_be_repeated) && (public != all || all.is_empty()) {
        return Some(Expansion::Items(Kind::Import, all));
    }
    let is_of_use = !public.is_empty() || all.is_empty() || items.iter().any(is_for_other);
    is_of_use.then_some(Expansion::Items(Kind::MacroCall, public))
}

/// Whether the last macro of this name among some definitions writes definitions; `None` if there is no such macro.
pub fn writes_items<'a>(items: impl Iterator<Item = &'a Item>, name: &str) -> Option<bool> {
    let is_it =
        |item: &&Item| item.kind == Kind::Macro && item.name().is_some_and(|own| own == name);
    let rules = items.filter(is_it).last()?;
    // The parser decides this for a macro of the same cell.
    Some(super::split(&format!("{}\n{name}!();", rules.piece.text)).items.len() > 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expansion_tells_what_a_call_defines() {
        for (expanded, expected) in [
            ("let x = 1;", "Code"),
            ("{ fn f() {} f() };", "Code"),
            ("(/*ERROR*/);", "Other"),
            ("struct Private(u8); impl Private {};", "Other"),
            ("impl T for P {};", "Items(MacroCall, {})"),
            ("pub fn f() {} static N: u8 = 1;", "Items(MacroCall, {(Values, \"f\")})"),
            ("fn f() {};", "Items(Import, {(Values, \"f\")})"),
        ] {
            let found = expansions(&probes([expanded.to_owned()].iter()));
            assert_eq!(format!("{:?}", found[0]), expected, "{expanded}");
        }
    }
}
