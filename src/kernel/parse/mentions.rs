//! The names that code uses without defining them. The engine tells from them whether a cell needs polars.

use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

/// Names that some code does not define itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mentions {
    /// Names that begin a path and do not look like a variable: types, modules, macros, and functions that are called or are
    /// the only argument of a call.
    pub free: BTreeSet<String>,
    /// Methods and associated functions that are called.
    pub methods: BTreeSet<String>,
}

impl Mentions {
    /// The mentions in these nodes, which share their definitions.
    pub fn of(nodes: &[SyntaxNode]) -> Self {
        let names = nodes.iter().flat_map(SyntaxNode::descendants).filter_map(ast::Name::cast);
        let defined: BTreeSet<String> = names.map(|name| name.text().to_string()).collect();
        let parts = nodes.iter().flat_map(SyntaxNode::descendants_with_tokens);
        let tokens = parts.filter_map(NodeOrToken::into_token);
        let tokens: Vec<SyntaxToken> = tokens.filter(|token| !token.kind().is_blank()).collect();
        let text = |at: Option<usize>| at.and_then(|at| tokens.get(at)).map_or("", |it| it.text());
        // Inside a macro `::` is two tokens.
        let is_separator = |near, far| text(near) == "::" || [text(near), text(far)] == [":"; 2];
        let mut mentions = Self::default();
        for (at, token) in tokens.iter().enumerate() {
            let name = token.text();
            if token.kind() != SyntaxKind::IDENT || defined.contains(name) {
                continue;
            }
            let (before, after) = (text(at.checked_sub(1)), text(Some(at + 1)));
            if before == "." || is_separator(at.checked_sub(1), at.checked_sub(2)) {
                mentions.methods.extend((after == "(").then(|| name.to_owned()));
            } else if name.starts_with(char::is_uppercase)
                || ["(", "!"].contains(&after)
                || is_separator(Some(at + 1), Some(at + 2))
                || (before, after) == ("(", ")")
            {
                mentions.free.insert(name.to_owned());
            }
        }
        mentions
    }

    /// Adds the mentions of other code.
    pub fn extend(&mut self, other: Self) {
        self.free.extend(other.free);
        self.methods.extend(other.methods);
    }
}
