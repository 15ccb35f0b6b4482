//! A cell's text, taken apart by rust-analyzer's parser: commands, items,
//! statements, the last expression, and the names its `let`s bind.

pub mod allocator;
mod attributes;
pub mod bindings;
pub mod brackets;
pub mod captures;
pub mod code;
pub mod directives;
pub mod failures;
pub mod files;
mod flow;
pub mod frames;
mod free;
pub mod habits;
mod imports;
pub mod include;
mod instrument;
pub mod items;
mod last;
pub mod loops;
pub mod macros;
mod mentions;
mod methods;
mod modules;
pub mod nesting;
pub mod old;
mod origin;
pub mod outline;
pub mod places;
pub mod protocol;
pub mod provenance;
pub mod reach;
pub mod returns;
pub mod seed;
mod settings;
mod source;
mod statement;
mod statics;
pub mod symbols;
pub mod temporaries;
pub mod testing;
pub mod tokens;
pub mod utf8;

pub use attributes::Attributes;
pub use bindings::Binding;
pub use flow::Flow;
pub use items::{Item, Kind, Space};
pub use mentions::Mentions;
pub use methods::MethodCall;
pub use modules::{Joined, Unloadable};
pub use origin::{LoadedText, Origin};
pub use provenance::Provenance;
pub use settings::Settings;
pub use source::{BEFORE, Piece, has_word, parse, words};
pub use statement::{Form, Statement};

use bindings::{Bound, bound};
use directives::take_commands;
use imports::{Leaf, leaves};
use instrument::{Edits, edits};
use items::{Given, describe, each_given, given, macros};
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasModuleItem};
use ra_ap_syntax::{NodeOrToken, SyntaxKind, SyntaxNode, TextRange, TextSize};
use statics::{Declared, declared_by};
use std::borrow::Cow;
use std::collections::BTreeSet;
use tokens::Blank as _;

/// A cell, taken apart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Split {
    /// The commands that lead the cell: `:dep ...`, `!ls`.
    pub commands: Vec<String>,
    /// The files that its `:load` commands have read, or have looked for.
    pub loaded: BTreeSet<std::path::PathBuf>,
    /// Attributes of the whole program: `#![allow(..)]`.
    pub attributes: Vec<String>,
    /// Definitions, in order.
    pub items: Vec<Item>,
    /// Definitions that are marked with `#[test]` or `#[cfg(test)]`. The former are among `items` too, as plain functions.
    pub tests: Vec<Item>,
    /// All statements but the last expression.
    pub statements: Option<Piece>,
    /// The expression whose value the cell shows.
    pub tail: Option<Piece>,
    /// The statements one by one, and then the last expression.
    pub each: Vec<Statement>,
    /// The name and the text of each macro call at the top level that may expand to definitions which it does not show.
    pub calls: Vec<(String, String)>,
    /// The crates that `extern crate` names.
    pub extern_crates: Vec<String>,
    /// The names that the definitions use.
    pub in_items: Mentions,
    /// The names that the statements and the last expression use.
    pub in_statements: Mentions,
    /// Whether the last expression is a generated call of `main`, in a cell that only has definitions.
    pub runs_main: bool,
    /// Names bound at top level, the last binding of each.
    pub bindings: Vec<Binding>,
    /// Names that are bound to a clone.
    pub clones: BTreeSet<String>,
    /// Names bound to a closure without a type.
    pub closures: Vec<String>,
    /// Whether the cell contains a `static`.
    pub has_statics: bool,
    /// Whether the cell has an `.await` outside of any `async` block.
    pub awaits: bool,
    /// Whether the loops have so many iterations that optimisation pays.
    pub takes_many_steps: bool,
    /// Whether the parser found errors; the messages then come from rustc.
    pub has_errors: bool,
}

impl Split {
    fn bind(&mut self, Bound { binding, is_closure, is_clone }: Bound) {
        let name = &binding.name;
        self.bindings.retain(|other| other.name != *name);
        self.closures.retain(|closure| closure != name);
        self.closures.extend(is_closure.then(|| name.clone()));
        self.clones.extend(is_clone.then(|| name.clone()));
        self.bindings.push(binding);
    }
}

/// A cell's text with blanks in the place of its commands.
pub fn without_commands(code: &str) -> String {
    take_commands(code).1
}

/// Takes a cell apart.
pub fn split(code: &str) -> Split {
    split_with(code, &|_| None::<bool>)
}

/// Takes a cell apart. `writes_items` tells whether a macro of an earlier cell writes definitions.
pub fn split_with<W: Into<Option<bool>>>(code: &str, writes_items: &dyn Fn(&str) -> W) -> Split {
    let (commands, code) = take_commands(code);
    let (text, parse) = parse(&code);
    let file = parse.tree();
    // An extra `}` and a later extra `{` would parse as two functions.
    let has_errors = !parse.errors().is_empty() || file.syntax().children().count() > 1;
    let mut split = Split { commands, has_errors, ..Split::default() };
    let body = file.items().next().and_then(|item| match item {
        ast::Item::Fn(function) => function.body()?.stmt_list(),
        _ => None,
    });
    let Some(body) = body else { return split };
    let edits = if has_errors { Edits::default() } else { edits(&body) };
    let text = Text { text: &text, edits };
    let own = macros(file.syntax());
    let writes_items = |name: &str| own.get(name).copied().or_else(|| writes_items(name).into());

    // The ranges that are not statements.
    let mut others: Vec<TextRange> = vec![];
    for attribute in body.syntax().children().filter_map(ast::Attr::cast) {
        if attribute.excl_token().is_some() {
            others.push(attribute.syntax().text_range());
            split.attributes.push(attribute.syntax().text().to_string());
        }
    }
    let mut parts = body.syntax().descendants_with_tokens();
    split.has_statics = parts.any(|part| part.kind() == SyntaxKind::STATIC_KW);
    split.awaits = body.syntax().descendants().any(|node| awaits_outside_async(&node));
    split.takes_many_steps = loops::take_many_steps(&body);
    for statement in body.statements() {
        match statement {
            ast::Stmt::Item(item) => {
                others.push(item.syntax().text_range());
                if has_attribute(&item, TEST) || has_attribute(&item, FOR_TESTS) {
                    split.tests.extend(text.for_tests(&item));
                }
                if !has_attribute(&item, FOR_TESTS) && !declares_own_plotters(&item, body.syntax())
                {
                    text.describe(&item, &mut split.items);
                    if let ast::Item::ExternCrate(item) = &item {
                        split.extern_crates.extend(item.name_ref().map(|name| name.to_string()));
                    }
                }
            }
            ast::Stmt::LetStmt(ref statement) => {
                bound(statement).into_iter().for_each(|bound| split.bind(bound));
            }
            ast::Stmt::ExprStmt(_) => {}
        }
    }
    for statement in body.syntax().children() {
        let range = statement.text_range();
        if let Some((name, call)) = macro_called(&statement)
            && declared_by(&statement).is_none()
        {
            // An unknown macro whose arguments are definitions is taken to write them.
            let known = writes_items(&name);
            let given = if known.is_none() { given(&name, &call) } else { vec![] };
            if known != Some(false) && given.is_empty() && !outline::is_standard_macro(&name) {
                split.calls.push((name.clone(), statement.to_string()));
            }
            if known.unwrap_or(!given.is_empty()) {
                let parts = each_given(&name, &call);
                match !parts.is_empty() && parts.len() == given.len() {
                    true => split.items.extend(text.types(range, &call, given, &parts)),
                    false => split.items.push(text.macro_call(range, &call, given, &[])),
                }
                others.push(range);
                continue;
            }
        }
        let Some(declared) = declared_by(&statement) else { continue };
        others.push(range);
        for Declared { name, .. } in &declared {
            let other = declared.iter().filter(|other| other.name != *name);
            let other: Vec<TextRange> = other.map(|other| other.range).collect();
            let names = [(Space::Values, name.clone())].into();
            let piece = text.piece(range, &other);
            split.items.push(Item { piece, names, kind: Kind::Static });
        }
    }
    let nodes = body.syntax().children().filter(|node| !node.kind().is_blank());
    let (items, statements): (Vec<_>, Vec<_>) =
        nodes.partition(|node| others.contains(&node.text_range()));
    items.into_iter().for_each(|item| split.in_items.extend(Mentions::of(&[item])));
    split.in_statements = Mentions::of(&statements);
    let tail = body.tail_expr().filter(|tail| !has_errors && !is_braced_macro(tail));
    let tail = tail.map(|tail| without_leading_comments(tail.syntax()));
    let tail = tail.filter(|range| !others.contains(range));
    let tail = tail.map(|range| last::with_alternatives(&body, range, &others));
    if let Some(range) = tail {
        split.tail = Some(last::as_expression(text.piece(range, &[])));
        others.push(range);
    }
    for node in statements.iter().filter(|node| !ast::Attr::can_cast(node.kind())) {
        let piece = text.piece(without_leading_comments(node), &[]);
        split.each.push(Statement::of(node, piece));
    }
    if let Some((range, piece)) = tail.zip(split.tail.clone()) {
        let parts = statements.iter().filter(|it| it.text_range().end() > range.start());
        last::join(&mut split.each, parts.count(), piece);
    }
    let end = body.r_curly_token().map_or(TextSize::of(text.text), |it| it.text_range().start());
    let rest = TextRange::new(TextSize::of(BEFORE), end);
    if has_code(file.syntax(), rest, &others) {
        split.statements = Some(text.piece(rest, &others));
    }
    if has_errors {
        // The compiler may accept what the parser does not, so it gets the text in one piece.
        let whole = |piece: Piece| Statement {
            uses: words(&piece.text).into_iter().collect(),
            binds: split.bindings.clone(),
            flow: Flow::of_words(&piece.text),
            piece,
            ..Statement::default()
        };
        split.each = split.statements.clone().map(whole).into_iter().collect();
    }
    if split.statements.is_none() && split.tail.is_none() {
        split.tail = split.items.iter().find_map(call_of_main);
        split.runs_main = split.tail.is_some();
        let call =
            |piece: Piece| Statement { flow: Flow::of_words("main"), piece, ..Default::default() };
        split.each.extend(split.tail.clone().map(call));
        split.awaits |= split.tail.as_ref().is_some_and(|tail| tail.text.contains(".await"));
    }
    split
}

/// A cell's text, and the edits that prepare it for the compiler.
struct Text<'a> {
    text: &'a str,
    edits: Edits,
}

impl Text<'_> {
    /// A part of the text, with blanks in the ranges `out`.
    fn piece(&self, range: TextRange, out: &[TextRange]) -> Piece {
        let part = usize::from(range.start())..usize::from(range.end());
        let line_start = self.text[..part.start].rfind('\n').map_or(0, |at| at + 1);
        let padding = " ".repeat(self.text[line_start..part.start].chars().count());
        let text = match out {
            [] => Cow::Borrowed(self.text),
            out => {
                let mut text = self.text.as_bytes().to_vec();
                out.iter().for_each(|range| blank(&mut text, *range));
                String::from_utf8_lossy_owned(text).into()
            }
        };
        let ready = self.edits.apply(&text, part.clone(), out);
        Piece {
            line: self.text[..part.start].matches('\n').count() - 1,
            text: format!("{padding}{}", text[part].trim_end()),
            ready: format!("{padding}{}", ready.trim_end()),
            ..Piece::default()
        }
    }

    /// Adds the definitions of an item. An import has one for each name.
    fn describe(&self, item: &ast::Item, items: &mut Vec<Item>) {
        if let ast::Item::Use(import) = item {
            let attributes = import.attrs().map(|it| it.syntax().text().to_string() + " ");
            let attributes: String = attributes.filter(|it| !it.starts_with("#[allow")).collect();
            for Leaf { name, path, range } in import.use_tree().iter().flat_map(leaves) {
                let text = format!("{attributes}use {path};");
                let piece = Piece { ready: text.clone(), text, ..self.piece(range, &[]) };
                let spaces = [Space::Types, Space::Values, Space::Macros].into_iter();
                let names = name.map(|name| spaces.map(|it| (it, name.clone())).collect());
                items.push(Item { piece, kind: Kind::Import, names: names.unwrap_or_default() });
            }
            return;
        }
        let mut piece = self.piece(item.syntax().text_range(), &[]);
        if has_attribute(item, TEST) {
            // rustc would leave out a test, but a cell may call it. The other attribute has the same length and does no harm.
            piece.text = piece.text.replacen(TEST, "#[cold]", 1);
            piece.ready = piece.ready.replacen(TEST, "#[cold]", 1);
        }
        items.push(describe(item, piece));
        for rules in macros::escaping(item) {
            items.extend(macros::apart(self.piece(rules.syntax().text_range(), &[])));
        }
    }

    /// One definition for each type in the call of a macro that handles each type separately.
    fn types(
        &self,
        range: TextRange,
        call: &ast::MacroCall,
        given: Vec<Given>,
        parts: &[TextRange],
    ) -> Vec<Item> {
        let one = |(given, part): (Given, &TextRange)| {
            let names = [(Space::Types, given.name.clone())].into();
            let others: Vec<TextRange> = parts.iter().filter(|it| *it != part).copied().collect();
            let item = self.macro_call(range, call, vec![given], &others);
            Item { kind: Kind::Type, names, ..item }
        };
        given.into_iter().zip(parts).map(one).collect()
    }

    /// The call of a macro that writes definitions. It defines the names in `given`; if there are none, it may define any name
    /// in the call. The ranges `out` become blanks.
    fn macro_call(
        &self,
        range: TextRange,
        call: &ast::MacroCall,
        given: Vec<Given>,
        out: &[TextRange],
    ) -> Item {
        let mut piece = self.piece(range, out);
        let padding = piece.ready.len() - piece.ready.trim_start().len();
        for at in given.iter().rev().filter_map(|each| each.private) {
            piece.ready.insert_str(padding + usize::from(at - range.start()), "pub ");
        }
        if !piece.text.ends_with([';', '}']) {
            piece.text.push(';');
            piece.ready.push(';');
        }
        let mut names: Vec<String> = given.into_iter().map(|each| each.name).collect();
        if names.is_empty() {
            let parts =
                call.token_tree().into_iter().flat_map(|it| it.syntax().descendants_with_tokens());
            let words = parts.filter(|part| part.kind() == SyntaxKind::IDENT);
            names.extend(words.map(|word| word.to_string()));
        }
        let spaces = [Space::Types, Space::Values];
        let names = names.into_iter().flat_map(|name| spaces.map(|space| (space, name.clone())));
        Item { piece, names: names.collect(), kind: Kind::MacroCall }
    }
}

/// The name and the call, if the statement is the call of a macro.
fn macro_called(statement: &SyntaxNode) -> Option<(String, ast::MacroCall)> {
    let call = match ast::ExprStmt::cast(statement.clone()) {
        Some(statement) => statement.expr()?.syntax().clone(),
        None => statement.clone(),
    };
    let call = ast::MacroExpr::cast(call)?.macro_call()?;
    let name = call.path()?.segment()?.name_ref()?.text().to_string();
    Some((name, call))
}

/// The call of `main`, if the item defines it. With this call a complete program, as in a book, runs in a cell.
fn call_of_main(item: &Item) -> Option<Piece> {
    let is_code =
        |line: &&str| !line.is_empty() && !line.starts_with("//") && !line.starts_with("#[");
    let lines = || item.piece.text.lines().map(str::trim);
    let text = lines().filter(is_code).collect::<Vec<_>>().join(" ");
    let head = text.trim_start_matches("pub ").split('{').next()?;
    let (awaited, head) = match head.strip_prefix("async ") {
        // `#[tokio::main]` makes a plain function of it.
        Some(head) if lines().any(|it| it.starts_with("#[") && it.contains("::main")) => ("", head),
        Some(head) => (".await", head),
        None => ("", head),
    };
    // An alias, too, may be a `Result`.
    let returned = head.strip_prefix("fn main()")?.trim().trim_start_matches("->").trim();
    let is_other = ["", "()", "!"].contains(&returned)
        || returned.starts_with("impl ")
        || returned.ends_with("ExitCode");
    let end = if is_other { "" } else { TOLD };
    let text = format!("main(){awaited}{end}");
    Some(Piece { line: item.piece.line, ready: text.clone(), text, ..Piece::default() })
}

/// The error of `main` as text: `?` in a cell needs `Display`, but Rust demands only `Debug` of that error. The
/// methods' name contains `show_as_result`, so that an error with neither trait gets the advice for values that cannot be shown.
const TOLD: &str = ".map_err(|error| { \
    use ::std::fmt::{Debug, Display}; \
    trait Said { fn not_show_as_result(&self) -> String; } \
    trait Written { fn not_show_as_result(&self) -> String; } \
    impl<T: Display> Said for T { \
        fn not_show_as_result(&self) -> String { self.to_string() } } \
    impl<T: Debug> Written for &T { \
        fn not_show_as_result(&self) -> String { format!(\"{self:?}\") } } \
    (&error).not_show_as_result() })?";

const TEST: &str = "#[test]";
const FOR_TESTS: &str = "#[cfg(test)]";

fn has_attribute(item: &ast::Item, text: &str) -> bool {
    item.syntax().children().filter_map(ast::Attr::cast).any(|it| it.syntax().text() == text)
}

/// Overwrites a range by blanks; line ends stay, so that lines keep their numbers.
fn blank(text: &mut [u8], range: TextRange) {
    for byte in &mut text[usize::from(range.start())..usize::from(range.end())] {
        if *byte != b'\n' {
            *byte = b' ';
        }
    }
}

/// `thread_local! { .. }` and the like: these define, and have no value.
fn is_braced_macro(tail: &ast::Expr) -> bool {
    let ast::Expr::MacroExpr(tail) = tail else { return false };
    let tokens = tail.macro_call().and_then(|call| call.token_tree());
    tokens.is_some_and(|tokens| tokens.l_curly_token().is_some())
}

fn awaits_outside_async(node: &SyntaxNode) -> bool {
    let is_async = |node: SyntaxNode| match ast::Expr::cast(node) {
        Some(ast::Expr::BlockExpr(block)) => block.async_token().is_some(),
        Some(ast::Expr::ClosureExpr(closure)) => closure.async_token().is_some(),
        _ => false,
    };
    // The outermost function is the one around the cell.
    let functions = |node: &SyntaxNode| node.ancestors().filter_map(ast::Fn::cast).count();
    ast::AwaitExpr::can_cast(node.kind()) && functions(node) == 1 && !node.ancestors().any(is_async)
}

/// Comments before an expression belong to its node; they are left out, so that
/// the piece begins at code.
fn without_leading_comments(node: &SyntaxNode) -> TextRange {
    let first = node.children_with_tokens().find(|part| !part.kind().is_blank());
    let start = first.map_or(node.text_range().start(), |part| part.text_range().start());
    TextRange::new(start, node.text_range().end())
}

/// Whether the range contains more than comments and white space, apart from the ranges `out`.
fn has_code(file: &SyntaxNode, range: TextRange, out: &[TextRange]) -> bool {
    let tokens = file.descendants_with_tokens().filter_map(NodeOrToken::into_token);
    let mut code = tokens.filter(|token| !token.kind().is_blank()).map(|token| token.text_range());
    code.any(|at| range.contains_range(at) && !out.iter().any(|out| out.contains_range(at)))
}

/// Whether an item is the `extern crate plotters;` of a cell that uses `evcxr_figure`, as plotters' examples do. It is
/// left out, because it would fetch a copy without that function. The library and `:dep` give cells the name anyway.
fn declares_own_plotters(item: &ast::Item, cell: &SyntaxNode) -> bool {
    let ast::Item::ExternCrate(item) = item else { return false };
    let mut names = cell.descendants().filter_map(ast::NameRef::cast);
    item.rename().is_none()
        && item.name_ref().is_some_and(|name| name.text() == "plotters")
        && names.any(|name| name.text() == "evcxr_figure")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(piece: &Option<Piece>) -> &str {
        piece.as_ref().map_or("", |piece| piece.text.trim())
    }

    #[test]
    fn each_part_of_a_cell_is_found() {
        let cases: [(&str, usize, &str, &str, &[&str]); 12] = [
            ("", 0, "", "", &[]),
            ("// only a comment", 0, "", "", &[]),
            ("1 + 1", 0, "", "1 + 1", &[]),
            ("let a = 1;", 0, "let a = 1;", "", &["a"]),
            ("let (a, mut b) = (1, 2); a", 0, "let (a, mut b) = (1, 2);", "a", &["a", "b"]),
            (
                "let Some(x) = y else { panic!() };",
                0,
                "let Some(x) = y else { panic!() };",
                "",
                &["x"],
            ),
            ("let P { x, y: z } = p;", 0, "let P { x, y: z } = p;", "", &["x", "z"]),
            ("fn f() -> i32 { 1 }\nf()", 1, "", "f()", &[]),
            ("use std::fmt;\nstruct P;\nimpl P {}", 3, "", "", &[]),
            ("{ let hidden = 1; }", 0, "", "{ let hidden = 1; }", &[]),
            ("println!(\"é {}\", 1);", 0, "println!(\"é {}\", 1);", "", &[]),
            ("let x = 1; let x = \"s\"; x", 0, "let x = 1; let x = \"s\";", "x", &["x"]),
        ];
        for (code, items, statements, tail, bindings) in cases {
            let split = split(code);
            assert_eq!(split.items.len(), items, "items of {code:?}");
            assert_eq!(text(&split.statements), statements, "statements of {code:?}");
            assert_eq!(text(&split.tail), tail, "tail of {code:?}");
            let names: Vec<_> = split.bindings.iter().map(|b| b.name.as_str()).collect();
            assert_eq!(names, bindings, "bindings of {code:?}");
            assert!(!split.has_errors, "{code:?}");
        }
    }

    #[test]
    fn pieces_keep_their_lines_and_columns() {
        let split = split("// é\nlet a = 1; fn f() {}\n\n  a + 1 // last\n");
        let statements = split.statements.unwrap();
        assert_eq!(statements.text.lines().nth(1).map(str::trim_end), Some("let a = 1;"));
        let tail = split.tail.unwrap();
        assert_eq!((tail.line, tail.text.as_str()), (3, "  a + 1"));
        let item = &split.items[0];
        assert_eq!((item.piece.line, item.piece.text.as_str()), (1, "           fn f() {}"));
        assert_eq!(item.name().map(String::as_str), Some("f"));
    }

    #[test]
    fn statics_of_macros_are_definitions() {
        let cell =
            split("thread_local! {\n  /// a\n  static A: u8 = 1;\n  pub static B: u8 = 2\n}\n3");
        let found = cell.items.iter().map(|item| (item.name().map(String::as_str), &item.piece));
        let found: Vec<_> = found
            .map(|(name, piece)| (name, piece.text.split_whitespace().collect::<String>()))
            .collect();
        let expected = [
            (Some("A"), "thread_local!{///astaticA:u8=1;}".to_owned()),
            (Some("B"), "thread_local!{pubstaticB:u8=2}".to_owned()),
        ];
        assert_eq!(found, expected);
        assert!(cell.statements.is_none() && text(&cell.tail) == "3");
    }

    #[test]
    fn what_belongs_around_or_outside_of_the_code_is_told_apart() {
        assert_eq!(split("#![allow(dead_code)]\n1").attributes, ["#![allow(dead_code)]"]);
        assert!(split("thread_local! { static X: u8 = 1; }").tail.is_none());
        assert!(split("vec![1]").tail.is_some());
        assert!(split("#[cfg(test)]\nmod tests { use super::*; }").items.is_empty());
        for (code, awaits) in [
            ("f().await", true),
            ("async fn f() { g().await }", false),
            ("run(async { g().await })", false),
        ] {
            assert_eq!(split(code).awaits, awaits, "{code}");
        }
    }

    #[test]
    fn broken_text_is_known_as_such() {
        for code in
            ["let = 3;", "fn f( {", "1 +", "let x = 5 let y = 6;", "}", "f();\n}\nfn g() {\nh();"]
        {
            assert!(split(code).has_errors, "{code:?}");
        }
    }

    #[test]
    fn the_last_semicolon_may_be_left_out() {
        let split = split("let x = 5 // five");
        assert!(!split.has_errors && split.tail.is_none());
        assert_eq!(split.bindings.len(), 1);
        assert!(super::split("let x = 5\nlet y = 6;").has_errors);
    }

    #[test]
    fn a_whole_program_is_run() {
        for (code, tail) in [
            ("fn main() { f(); }\nfn f() {}", "main()"),
            ("fn main() -> Result<(), String> { Ok(()) }", &format!("main(){TOLD}")),
            ("fn main() -> Outcome { Ok(()) }", &format!("main(){TOLD}")),
            ("fn main() -> ExitCode { ExitCode::SUCCESS }", "main()"),
            ("fn main() {}\nmain();", ""),
            ("async fn main() { f().await }", "main().await"),
            ("async fn main() { app::main_loop().await }", "main().await"),
            (
                "#[tokio::main]\nasync fn main() -> Result<(), Failure> { f().await }",
                &format!("main(){TOLD}"),
            ),
            ("fn f() {}", ""),
        ] {
            assert_eq!(text(&split(code).tail), tail, "{code}");
        }
    }

    #[test]
    fn closures_are_noticed_unless_boxed_or_typed() {
        assert_eq!(split("let f = |x: i32| x + 1;").closures, ["f"]);
        assert!(split("let f: fn(i32) -> i32 = |x| x + 1;").closures.is_empty());
        assert!(split("let f = Box::new(|x: i32| x + 1);").closures.is_empty());
    }

    #[test]
    fn extern_crates_are_found_behind_attributes_and_comments() {
        let code =
            "// day 1\nextern crate kth;\n#[macro_use] extern crate log;\npub extern crate a as b;";
        assert_eq!(split(code).extern_crates, ["kth", "log", "a"]);
    }
}
