//! One statement at the top level of a cell, and what its syntax tells about variables.

use super::bindings::{Binding, bound};
use super::captures::captured;
use super::flow::Flow;
use super::provenance::Provenance;
use super::source::{Piece, words};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::BTreeSet;

/// A statement, or a cell's last expression.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Statement {
    /// Its text and its position in the cell.
    pub piece: Piece,
    /// The names that it binds.
    pub binds: Vec<Binding>,
    /// The names that may refer to variables from before it.
    pub uses: BTreeSet<String>,
    /// The names on the left of an assignment.
    pub assigns: BTreeSet<String>,
    /// Its form.
    pub form: Form,
    /// Whether it calls only methods and functions of standard collections, and prints. With the same variables, it can run again.
    pub is_pure: bool,
    /// Whether it defines a `static`, which would exist twice if the statement were compiled twice.
    pub has_static: bool,
    /// What it reads.
    pub flow: Flow,
    /// The variables from which, and to which, it may pass a simulation's warning.
    pub provenance: Provenance,
}

/// The forms of statements that the engine tells apart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Form {
    /// A `let` with a value.
    Let,
    /// A `let` without a value.
    Declaration,
    /// A macro that prints or asserts, and changes nothing.
    Report,
    /// The call of another macro: its name, and the arguments that may be names for it to bind.
    Macro(String, Vec<String>),
    /// Any other statement.
    #[default]
    Other,
}

const REPORTS: [&str; 7] =
    ["assert", "assert_eq", "assert_ne", "eprint", "eprintln", "print", "println"];

/// The standard types whose functions have no effects beyond their arguments.
const OWNERS: [&str; 17] = [
    "Arc",
    "BTreeMap",
    "BTreeSet",
    "BinaryHeap",
    "Box",
    "Cell",
    "HashMap",
    "HashSet",
    "LinkedList",
    "Mutex",
    "Rc",
    "RefCell",
    "RwLock",
    "String",
    "Vec",
    "VecDeque",
    "mem",
];

/// Other words before a `(`, a `!` or a `::` that have no such effects.
const PURE: [&str; 9] =
    ["cell", "collections", "format", "matches", "mem", "rc", "std", "sync", "vec"];

impl Statement {
    /// Describes the statement `node`, whose text is `piece`.
    pub fn of(node: &SyntaxNode, piece: Piece) -> Self {
        let tokens = node.descendants_with_tokens().filter_map(NodeOrToken::into_token);
        let tokens: Vec<SyntaxToken> = tokens.filter(|token| !token.kind().is_blank()).collect();
        let text = |at: usize| tokens.get(at).map_or("", |token| token.text());
        let before = |at: usize, by: usize| at.checked_sub(by).map_or("", text);
        let statement = ast::LetStmt::cast(node.clone());
        let binds: Vec<Binding> =
            statement.iter().flat_map(bound).map(|bound| bound.binding).collect();
        let pattern = statement.as_ref().and_then(ast::LetStmt::pat);
        let pattern = pattern.map(|it| it.syntax().text_range());
        let (mut uses, mut assigns) = (BTreeSet::new(), BTreeSet::new());
        let (mut names, mut calls) = (vec![], vec![]);
        for (at, token) in tokens.iter().enumerate() {
            let word = token.text();
            if token.kind() == SyntaxKind::STRING {
                uses.extend(captured(word));
            }
            // Some names, such as `gen` and `raw`, are keywords only in certain places.
            if !token.kind().is_any_identifier()
                || pattern.is_some_and(|it| it.contains_range(token.text_range()))
            {
                continue;
            }
            // Inside a macro call, `..`, `==` and `::` are two tokens each.
            let is_member = before(at, 1) == "." && before(at, 2) != ".";
            let is_call = ["(", "!", "::"].contains(&text(at + 1)) && text(at + 2) != "=";
            let is_lower = !word.starts_with(char::is_uppercase);
            if is_call && is_lower && token.kind() == SyntaxKind::IDENT {
                let owner = before(at, if before(at, 1) == "::" { 2 } else { 3 });
                calls.push((word, is_member || OWNERS.contains(&owner)));
            }
            if !is_member {
                uses.insert(word.to_owned());
                names.extend((is_lower && !is_call).then_some(token));
            }
        }
        // A `let` that is compiled out leaves the earlier variables of its names.
        if statement
            .as_ref()
            .is_some_and(|it| it.attrs().any(|it| it.to_string().starts_with("#[cfg")))
        {
            uses.extend(binds.iter().map(|binding| binding.name.clone()));
        }
        for assignment in node.descendants().filter_map(ast::BinExpr::cast) {
            if assignment.op_kind() == Some(ast::BinaryOp::Assignment { op: None }) {
                assigns.extend(assignment.lhs().iter().flat_map(|it| words(&it.to_string())));
            }
        }
        let has = |kind| tokens.iter().any(|token| token.kind() == kind);
        let is_known = |(name, is_owned): &(&str, bool)| {
            *is_owned || PURE.contains(name) || REPORTS.contains(name)
        };
        let only_reads = |(name, _): &(&str, bool)| ["len", "is_empty"].contains(name);
        let form = match (statement, super::macro_called(node)) {
            (Some(statement), _) if statement.initializer().is_none() => Form::Declaration,
            (Some(_), _) => Form::Let,
            (_, Some((name, _)))
                if REPORTS.contains(&&*name)
                    && calls.iter().skip(1).all(only_reads)
                    && !has(SyntaxKind::L_CURLY) =>
            {
                Form::Report
            }
            (_, Some((name, _))) => {
                let names = names.iter().filter(|token| token.kind() == SyntaxKind::IDENT);
                Form::Macro(name, names.map(|token| token.text().to_owned()).collect())
            }
            _ => Form::Other,
        };
        let effects = [SyntaxKind::UNSAFE_KW, SyntaxKind::AWAIT_KW, SyntaxKind::QUESTION];
        let is_pure = calls.iter().all(is_known) && !effects.into_iter().any(has);
        let (has_static, flow) = (has(SyntaxKind::STATIC_KW), Flow::of(node));
        Self {
            piece,
            binds,
            uses,
            assigns,
            form,
            is_pure,
            has_static,
            flow,
            provenance: Provenance::of(node),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first(code: &str) -> Statement {
        crate::split(code).each.remove(0)
    }

    #[test]
    fn fields_comments_and_new_names_are_no_uses() {
        for (code, name, is_used) in [
            ("let x = 1;", "x", false),
            ("let x = x + 1;", "x", true),
            ("p.x = 1; // x", "x", false),
            ("println!(\"x {y:>w$}\");", "x", false),
            ("println!(\"x {y:>w$}\");", "w", true),
            ("vec![0..x];", "x", true),
            ("f(raw);", "raw", true),
        ] {
            assert_eq!(first(code).uses.contains(name), is_used, "{code}");
        }
    }

    #[test]
    fn only_known_computations_are_pure() {
        for (code, is_pure) in [
            ("let v = vec![1, 2];", true),
            ("let m = std::collections::HashMap::from([(1, Some(2))]);", true),
            ("for i in 0..3 { v.push(i * 2); }", true),
            ("let x = read();", false),
            ("let f = File::new(1);", false),
            ("let v = vec![read()];", false),
            ("let v: Vec<_> = (0..3).map(|x| { log(x); x }).collect();", false),
        ] {
            assert_eq!(first(code).is_pure, is_pure, "{code}");
        }
    }

    #[test]
    fn a_report_changes_nothing() {
        assert_eq!(first("println!(\"{}\", v.len());").form, Form::Report);
        assert_ne!(first("println!(\"{:?}\", v.pop());").form, Form::Report);
        assert_eq!(
            first("bind!(a = f(b));").form,
            Form::Macro("bind".into(), vec!["a".into(), "b".into()])
        );
    }
}
