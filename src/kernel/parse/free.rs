//! Finds the words of a definition that can refer to other definitions of the session.

use super::imports::leaves;
use super::source::words;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

/// The words with which a path leads to the top level of the session.
const OUTWARD: [&str; 3] = ["crate", "self", "super"];

/// The words of a definition, except where they certainly mean something else than a name at the top level: the name of a
/// field or a variant, a later segment of a path, or a name that a module or a block has for itself.
pub fn free_words(file: &SyntaxNode) -> BTreeSet<String> {
    let tokens = file.descendants_with_tokens().filter_map(NodeOrToken::into_token);
    let tokens: Vec<SyntaxToken> = tokens.filter(|token| !token.kind().is_blank()).collect();
    let scopes = file.descendants().filter_map(|node| Some((own_names(&node)?, node)));
    let scopes: Vec<_> = scopes.collect();
    let is_free = |at: usize, word: &String| {
        let above: Vec<SyntaxNode> = tokens[at].parent_ancestors().collect();
        let kind = |nth: usize| above.get(nth).map(SyntaxNode::kind);
        let before = |nth: usize| at.checked_sub(nth).map_or("", |at| tokens[at].text());
        // Inside a macro call, `::` is two tokens.
        let segment = match (before(2), before(1)) {
            (segment, "::") => Some(segment),
            (":", ":") => Some(before(3)),
            _ => None,
        };
        let import = above.iter().find_map(|node| ast::Use::cast(node.clone()));
        if import.is_some_and(|it| words(&it.to_string()).iter().any(|it| OUTWARD.contains(&&**it)))
        {
            return true;
        }
        if let Some(segment) = segment.filter(|it| it.starts_with(char::is_alphabetic)) {
            return OUTWARD.contains(&segment);
        }
        let is_declared = kind(0) == Some(SyntaxKind::NAME)
            && matches!(kind(1), Some(SyntaxKind::VARIANT | SyntaxKind::RECORD_FIELD));
        // A lowercase name may be a function here, and a macro or a crate at the top level.
        let mut around = scopes.iter().filter(|(_, node)| above.contains(node));
        let is_own = word.starts_with(char::is_uppercase)
            && !above.iter().any(|node| node.kind() == SyntaxKind::MACRO_RULES)
            && tokens.get(at + 1).is_none_or(|next| next.kind() != SyntaxKind::BANG)
            && around.any(|(own, _)| own.as_ref().is_none_or(|own| own.contains(word)));
        !is_declared && !is_own
    };
    let each = |at: usize| words(tokens[at].text()).into_iter().filter(move |it| is_free(at, it));
    (0..tokens.len()).flat_map(each).collect()
}

/// For a module or a block, the names that it defines or imports. They are `None` for a module that sees no outer names.
fn own_names(node: &SyntaxNode) -> Option<Option<BTreeSet<String>>> {
    let is_module = node.kind() == SyntaxKind::ITEM_LIST;
    (is_module || node.kind() == SyntaxKind::STMT_LIST).then_some(())?;
    let is_open = |import: ast::Use| {
        let text = import.to_string();
        text.contains('*') && (text.contains("super") || text.contains("crate"))
    };
    if is_module && !node.descendants().filter_map(ast::Use::cast).any(is_open) {
        return Some(None);
    }
    // An inner module does not see these names, so none counts if there is one.
    let items = node.children().filter_map(ast::Item::cast);
    let names = items.flat_map(|item| match &item {
        ast::Item::Use(import) => {
            import.use_tree().iter().flat_map(leaves).filter_map(|leaf| leaf.name).collect()
        }
        _ => Vec::from_iter(
            item.syntax().children().find_map(ast::Name::cast).map(|it| it.to_string()),
        ),
    });
    let has_module = node.descendants().any(|inner| inner.kind() == SyntaxKind::MODULE);
    Some(Some(names.filter(|_| !has_module).collect()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use ra_ap_syntax::{Edition, SourceFile};

    #[test]
    fn a_word_is_free_unless_it_certainly_means_something_else() {
        for (code, is_free) in [
            ("enum E { Job(u8) }", false),
            ("enum E { Job(Job) }", true),
            ("static A: m::Job = f!(m::Job);", false),
            ("static A: crate::Job = f();", true),
            ("fn f() { use m::Job; Job::new(); }", false),
            ("fn f() { { use m::Job; } println!(\"{Job}\"); }", true),
            ("mod m { use other::*; fn f(_: Job) {} }", false),
            ("mod m { use super::*; fn f(_: Job) {} }", true),
            ("mod m { use super::*; struct Job; }", false),
            ("mod m { use super::{Job, Other}; }", true),
            ("mod m { fn f() { Job!() } }", true),
        ] {
            let file = SourceFile::parse(code, Edition::Edition2024).syntax_node();
            assert_eq!(free_words(&file).contains("Job"), is_free, "{code}");
        }
    }
}
