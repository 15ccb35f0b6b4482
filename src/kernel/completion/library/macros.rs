//! Recognises macro calls that implement traits for a list of types. Macros are not expanded.

use super::Id;
use super::tree::{Gives, Impl};
use pillars_parse::words;
use ra_ap_syntax::ast::{self, AstNode, HasName};

/// What a macro call gives to types. `items` are those of its module, among which a macro that
/// implements traits must be defined.
pub fn impls(module: Id, call: &ast::MacroCall, items: &[ast::Item]) -> Vec<Impl> {
    let Some(arguments) = call.token_tree() else { return vec![] };
    let arguments = arguments.syntax().to_string();
    let arguments = arguments.trim_start_matches(['(', '{', '[']).trim_end_matches([')', '}']);
    let found = traits_for_each(&rules(call, items).unwrap_or_default(), arguments);
    found.into_iter().map(|(of, gives)| Impl { module, of, gives }).collect()
}

/// The text of the macro's definition.
fn rules(call: &ast::MacroCall, items: &[ast::Item]) -> Option<String> {
    let called = call.path()?.syntax().to_string();
    items.iter().find_map(|item| match item {
        ast::Item::MacroRules(it) if it.name()?.text() == called => Some(it.syntax().to_string()),
        _ => None,
    })
}

/// Reads a list of types, for each of which the rules have lines `impl Trait for $type`.
fn traits_for_each(rules: &str, types: &str) -> Vec<(Vec<String>, Gives)> {
    let path = |text: &str| words(text.split('<').next().unwrap_or_default());
    let traits =
        rules.lines().filter_map(|line| line.trim().trim_start_matches("$(").strip_prefix("impl "));
    let traits = traits.filter_map(|line| Some(path(line.split_once(" for $")?.0)));
    let for_each = |name: Vec<String>| {
        types.split(',').map(move |each| (path(each), Gives::Trait(name.clone())))
    };
    traits.flat_map(for_each).collect()
}
