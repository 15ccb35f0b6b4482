//! Tells from the source whether definitions can run before they are optimised.
//!
//! A protocol can: the library calls its handlers millions of times, and each call is short, so an optimised build takes
//! over as soon as it exists. A call that has begun stays in the build in which it began.
//!
//! The loops around a protocol count nodes or runs, and the time goes to the library and the handlers. So only a loop that is
//! known to be long rules out a quick build.

use crate::loops::is_known_to_loop_long;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasName};
use ra_ap_syntax::{Edition, SourceFile, SyntaxKind, SyntaxNode, SyntaxToken};
use std::collections::{BTreeMap, BTreeSet};

/// Words with which two builds may behave differently. A static would exist in each, and the optimiser rounds some powers
/// in its own way.
const SENSITIVE: [&str; 4] = ["static", "unsafe", "powf", "powi"];

/// The traits whose methods the simulator calls.
const HANDLERS: [&str; 1] = ["Actor"];

/// The types through which a function takes one step of a protocol, or checks an invariant after it.
const CONTEXTS: [&str; 3] = ["Context<", "NextSteps<", "&States"];

/// For each function or type, those that it uses.
type Graph = BTreeMap<String, BTreeSet<String>>;

/// Whether these parsed definitions are a part of a protocol: they call `data!`, implement an actor, or take a step of a
/// replica or of rules.
pub fn is_protocol(definitions: &SyntaxNode) -> bool {
    let is_one_of = |name: Option<ast::NameRef>, names: &[&str]| {
        name.is_some_and(|name| names.contains(&name.text()))
    };
    definitions.descendants().any(|node| {
        let called =
            ast::MacroCall::cast(node.clone()).and_then(|it| it.path()?.segment()?.name_ref());
        let associated = ast::TypeAlias::cast(node.clone())
            .filter(|it| it.syntax().parent() != Some(definitions.clone()));
        let named = ast::PathType::cast(node).and_then(|it| it.path()?.segment()?.name_ref());
        is_one_of(called, &["data"])
            || associated.and_then(|it| it.name()).is_some_and(|name| name.text() == "Object")
            || is_one_of(named, &["NextSteps"])
    })
}

/// Whether the definitions in this text give the same results without optimisation, and stay in no call for long.
pub fn can_run_unoptimised(text: &str) -> bool {
    let file = SourceFile::parse(text, Edition::Edition2024).syntax_node();
    let functions: Vec<_> =
        file.descendants().filter_map(ast::Fn::cast).map(Function::of).collect();
    let tokens = tokens(&file);

    let mut calls = Graph::new();
    for function in &functions {
        calls.entry(function.path()).or_default().extend(function.calls());
    }
    // The depth at which a recursion overflows the stack depends on the build.
    !has_cycle(&calls)
        && !has_cycle(&types(&tokens))
        && !tokens.iter().any(|token| SENSITIVE.contains(&token.text()))
        && !loops_outside_of_handlers(&functions)
}

struct Function {
    node: ast::Fn,
    name: String,
    /// The type of its `impl`, or nothing.
    owner: String,
    is_handler: bool,
    body: Vec<SyntaxToken>,
}

impl Function {
    fn of(node: ast::Fn) -> Self {
        let block = node.syntax().ancestors().nth(2).and_then(ast::Impl::cast);
        let name_of = |it: Option<ast::Type>| crate::items::own_name(&it?);
        let implemented = block.as_ref().and_then(|it| name_of(it.trait_()));
        let parameters = node.param_list().map(|list| list.to_string()).unwrap_or_default();
        let takes_step = CONTEXTS.iter().any(|context| parameters.contains(context));
        Self {
            name: node.name().map(|name| name.to_string()).unwrap_or_default(),
            owner: block.and_then(|it| name_of(it.self_ty())).unwrap_or_default(),
            is_handler: takes_step
                || implemented.is_some_and(|name| HANDLERS.contains(&name.as_str())),
            body: node.body().map(|body| tokens(body.syntax())).unwrap_or_default(),
            node,
        }
    }

    fn path(&self) -> String {
        format!("{}::{}", self.owner, self.name)
    }

    /// The paths of the functions that it calls, except for methods of other values than `self`. Those can recur only
    /// along a recursive type.
    fn calls(&self) -> BTreeSet<String> {
        let texts: Vec<&str> = self.body.iter().map(SyntaxToken::text).collect();
        let called = |end: usize| match texts[..end] {
            [.., "self", ".", name] => Some(format!("{}::{name}", self.owner)),
            [.., "." | "fn", _] => None,
            // Inside a macro call, `::` is two tokens.
            [.., owner, "::", name] | [.., owner, ":", ":", name]
                if owner.starts_with(char::is_uppercase) =>
            {
                Some(format!("{}::{name}", if owner == "Self" { &self.owner } else { owner }))
            }
            [.., name] => Some(format!("::{name}")),
            [] => None,
        };
        (0..texts.len()).filter(|at| texts[*at] == "(").filter_map(called).collect()
    }
}

fn tokens(node: &SyntaxNode) -> Vec<SyntaxToken> {
    let all = node.descendants_with_tokens().filter_map(|it| it.into_token());
    all.filter(|token| !token.kind().is_blank()).collect()
}

/// The names in the fields of each struct and enum. Inside `data!` these are only tokens.
fn types(tokens: &[SyntaxToken]) -> Graph {
    let mut graph = Graph::new();
    for at in 0..tokens.len() {
        let [keyword, name, rest @ ..] = &tokens[at..] else { break };
        // The names of an enum's variants stand one level above its fields.
        let fields = match keyword.kind() {
            SyntaxKind::STRUCT_KW => 1,
            SyntaxKind::ENUM_KW => 2,
            _ => continue,
        };
        let (named, mut depth) = (graph.entry(name.to_string()).or_default(), 0);
        for token in rest {
            match token.text() {
                "{" | "(" => depth += 1,
                "}" | ")" if depth > 1 => depth -= 1,
                "}" | ")" => break,
                ";" if depth == 0 => break,
                "Self" => _ = named.insert(name.to_string()),
                word if depth >= fields => _ = named.insert(word.to_owned()),
                _ => {}
            }
        }
    }
    graph
}

fn reached<'a>(graph: &'a Graph, mut open: Vec<&'a String>) -> BTreeSet<&'a String> {
    let mut reached = BTreeSet::new();
    while let Some(name) = open.pop() {
        if let Some(used) = graph.get(name).filter(|_| reached.insert(name)) {
            open.extend(used);
        }
    }
    reached
}

fn has_cycle(graph: &Graph) -> bool {
    graph.iter().any(|(name, used)| reached(graph, used.iter().collect()).contains(name))
}

/// Whether a function that no handler names, directly or not, is known to loop for long.
fn loops_outside_of_handlers(functions: &[Function]) -> bool {
    let mut mentions = Graph::new();
    for function in functions {
        let names = function.body.iter().filter(|token| token.kind() == SyntaxKind::IDENT);
        mentions.entry(function.name.clone()).or_default().extend(names.map(ToString::to_string));
    }
    let handlers = functions.iter().filter(|it| it.is_handler).map(|it| &it.name);
    let short = reached(&mentions, handlers.collect());
    functions.iter().any(|it| !short.contains(&it.name) && is_known_to_loop_long(it.node.syntax()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_and_comments_make_no_protocol() {
        for (code, expected) in [
            ("data! { struct A; }", true),
            ("pillars::data!(struct A;);", true),
            ("impl Actor for A { type Object = Register; }", true),
            ("fn step(next: &mut NextSteps<State>) {}", true),
            ("fn f() { panic!(\"no data!\") }", false),
            ("/// Like `data!`, with a type Object and a NextSteps<M>.\nfn f() {}", false),
            ("fn f() { metadata!(1); }", false),
            ("type Object = u8;", false),
        ] {
            let file = SourceFile::parse(code, Edition::Edition2024).syntax_node();
            assert_eq!(is_protocol(&file), expected, "{code}");
        }
    }

    #[test]
    fn only_short_calls_with_a_bounded_stack_can_wait_for_optimisation() {
        for (code, expected) in [
            (
                "impl Actor for A { fn on_start() { apply() } } fn apply() { for _ in 0..500_000 {} }",
                true,
            ),
            ("impl Actor for A { fn on_start() {} } fn apply() { for _ in 0..500_000 {} }", false),
            ("fn members(running: usize) -> Vec<usize> { (1..=running).collect() }", true),
            ("fn tipping() { while is_stable(load) { load += 1 } }", true),
            ("fn nodes() -> Vec<u8> { (0..3).collect() }", true),
            ("fn rest(all: &[u8], n: usize) -> &[u8] { &all[1..n] }", true),
            ("fn depth(n: u8) -> u8 { 1 + depth(n - 1) }", false),
            ("impl A { fn a(&self) { self.b() } fn b(&self) { dbg!(Self::a(self)) } }", false),
            ("impl A { fn new() -> A { A(Vec::new()) } fn len(&self) { self.0.len() } }", true),
            ("data! { struct A { next: Vec<B> } enum B { More(A) } }", false),
            ("data! { struct A; enum B { C(A), B } struct C(B); }", true),
            ("struct List(Option<Box<Self>>);", false),
            ("fn name() -> &'static str { \"static\" } // not unsafe", true),
            ("fn next() { thread_local!(static N: u8 = 0); }", false),
            ("fn root(x: f64) -> f64 { x.powf(0.5) }", false),
        ] {
            assert_eq!(can_run_unoptimised(code), expected, "{code}");
        }
    }
}
