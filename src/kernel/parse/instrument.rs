//! Instruments the user's code before it is compiled, without changing line numbers. It inserts ticks, which are calls
//! that check for an interrupt. It also inserts `pub`, because other cells are compiled as other crates and must be
//! able to use the definitions.

use super::items::written_items;
use super::statics::{Declared, declared_by};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasName, HasVisibility};
use ra_ap_syntax::{SyntaxElement, SyntaxKind, SyntaxNode, TextRange, TextSize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

const TICK: &str = "::pillars::cell::tick_inline();";

/// The tick of a function that calls itself, and so cannot be inlined. With an inline tick it would look up the thread's
/// counter in every call, even outside handlers.
const RECURSIVE_TICK: &str = "::pillars::cell::tick();";

/// The edits for a cell: ticks in its loops, functions and closures, and `pub` before its definitions.
pub fn edits(body: &ast::StmtList) -> Edits {
    let mut edits = Edits::default();
    let items = body.syntax().children().filter_map(ast::Item::cast);
    let containers: BTreeSet<String> = items
        .filter_map(|item| match item {
            ast::Item::Enum(item) => item.name(),
            ast::Item::Module(item) => item.name(),
            _ => None,
        })
        .map(|name| name.text().to_string())
        .collect();
    for node in body.syntax().descendants() {
        tick(&node, &mut edits);
        say_own(&node, &containers, &mut edits);
        exhaust(&node, &mut edits);
        super::provenance::announce(&node, &mut edits);
    }
    for statement in body.syntax().children() {
        if let Some(item) = ast::Item::cast(statement.clone()) {
            publish(&item, &mut edits);
            super::macros::publish(&item, &mut edits);
        }
        for Declared { visibility, .. } in declared_by(&statement).into_iter().flatten() {
            edits.replace(visibility, "pub ");
        }
    }
    edits
}

/// Changes to a text, by offset.
#[derive(Default)]
pub struct Edits(BTreeMap<usize, Edit>);

#[derive(Default)]
struct Edit {
    /// Text to insert after the code that ends at this offset.
    behind: String,
    /// Text to insert before the code that starts at this offset.
    before: String,
    /// The number of bytes to delete.
    gone: usize,
}

impl Edits {
    pub fn behind(&mut self, at: TextSize, text: &str) {
        self.0.entry(at.into()).or_default().behind.push_str(text);
    }

    pub fn before(&mut self, at: TextSize, text: &str) {
        self.0.entry(at.into()).or_default().before.push_str(text);
    }

    fn replace(&mut self, range: TextRange, by: &str) {
        let edit = self.0.entry(range.start().into()).or_default();
        (edit.before, edit.gone) = (by.to_owned(), range.len().into());
    }

    /// Replaces a range of this node with its line feeds and a space.
    pub fn remove(&mut self, range: TextRange, node: &SyntaxNode) {
        let text = node.text().slice(range - node.text_range().start()).to_string();
        self.before(range.start(), &("\n".repeat(text.matches('\n').count()) + " "));
        self.0.entry(range.start().into()).or_default().gone = range.len().into();
    }

    /// Returns the range `part` of `text` with the edits applied, except for edits inside the ranges `out`.
    pub fn apply(&self, text: &str, part: Range<usize>, out: &[TextRange]) -> String {
        let mut changed = String::with_capacity(part.len() + 64);
        let mut done = part.start;
        for (at, Edit { behind, before, gone }) in self.0.range(part.start..=part.end) {
            let at = *at;
            let begins =
                |range: &TextRange| (range.start().into()..range.end().into()).contains(&at);
            let ends =
                |range: &TextRange| usize::from(range.start()) < at && at <= range.end().into();
            changed.push_str(&text[done..at]);
            done = at;
            if at > part.start && !out.iter().any(ends) {
                changed.push_str(behind);
            }
            if at < part.end && !out.iter().any(begins) {
                changed.push_str(before);
                done += gone;
            }
        }
        changed.push_str(&text[done..part.end]);
        changed
    }
}

/// Prefixes `self::` to an import from one of the cell's own enums or modules, such as `use Level::*`. Without the
/// prefix, the compiler reports an ambiguity if the library also has a `Level` and the cell's `Level` has attributes.
fn say_own(node: &SyntaxNode, containers: &BTreeSet<String>, edits: &mut Edits) {
    let path = ast::Use::cast(node.clone()).and_then(|item| item.use_tree()?.path());
    let first = path.and_then(|path| path.segments().next());
    let is_inside = || !node.ancestors().any(|above| ast::Module::can_cast(above.kind()));
    if let Some(first) = first
        && containers.contains(&first.syntax().text().to_string())
        && is_inside()
    {
        edits.before(first.syntax().text_range().start(), "self::");
    }
}

/// Removes `#[non_exhaustive]`, also in a macro. It restricts only other crates, and to the user all cells are one crate.
fn exhaust(node: &SyntaxNode, edits: &mut Edits) {
    let range = node.text_range();
    let is = |text: &str| range.len() == TextSize::of(text) && node.text() == text;
    if node.kind() == SyntaxKind::ATTR && is("#[non_exhaustive]") {
        edits.replace(range, "");
    } else if node.kind() == SyntaxKind::TOKEN_TREE
        && is("[non_exhaustive]")
        && node.prev_sibling_or_token().is_some_and(|it| it.kind() == SyntaxKind::POUND)
    {
        edits.replace(range, "[allow()]");
    }
}

/// Whether this node is an allocator, out of which an interrupt must not unwind.
fn is_allocator(node: SyntaxNode) -> bool {
    let implemented = ast::Impl::cast(node).and_then(|item| item.trait_());
    implemented.is_some_and(|name| name.to_string().ends_with("GlobalAlloc"))
}

fn tick(node: &SyntaxNode, edits: &mut Edits) {
    if let Some(body) = looping_body(node).or_else(|| function_body(node)) {
        if let Some(brace) = body.stmt_list().and_then(|list| list.l_curly_token())
            && !is_evaluated_by_compiler(node)
            && !node.ancestors().any(is_allocator)
            && body.attrs().next().is_none()
        {
            let tick = if calls_itself(node) { RECURSIVE_TICK } else { TICK };
            edits.behind(brace.text_range().end(), tick);
        }
    } else if let Some(closure) = ast::ClosureExpr::cast(node.clone())
        && let Some(body) = closure.body()
        && !is_evaluated_by_compiler(node)
    {
        match &body {
            ast::Expr::BlockExpr(block) if is_plain(block) => {
                if let Some(brace) = block.stmt_list().and_then(|list| list.l_curly_token()) {
                    edits.behind(brace.text_range().end(), TICK);
                }
            }
            _ => {
                // The body needs parentheses, or an `if` or `match` at its start would be parsed as a statement.
                edits.before(body.syntax().text_range().start(), &format!("{{{TICK}("));
                edits.behind(body.syntax().text_range().end(), ")}");
            }
        }
    }
}

/// Whether this node is a function that calls a function of its own name, or such a method of `self`.
fn calls_itself(node: &SyntaxNode) -> bool {
    let Some(name) = ast::Fn::cast(node.clone()).and_then(|it| it.name()) else { return false };
    let callees = [name.to_string(), format!("Self::{name}"), format!("self.{name}")];
    let lists = node.descendants().filter(|it| it.kind() == SyntaxKind::ARG_LIST);
    lists.filter_map(|list| Some((list.parent()?.text(), list.text().len()))).any(|(call, list)| {
        let callee = call.slice(..call.len() - list);
        callees.iter().any(|it| callee == it.as_str())
    })
}

fn is_plain(block: &ast::BlockExpr) -> bool {
    let words = [block.async_token(), block.const_token(), block.unsafe_token()];
    words.iter().all(Option::is_none) && block.label().is_none() && block.attrs().next().is_none()
}

fn looping_body(node: &SyntaxNode) -> Option<ast::BlockExpr> {
    match ast::Expr::cast(node.clone())? {
        ast::Expr::LoopExpr(expr) => ast::HasLoopBody::loop_body(&expr),
        ast::Expr::WhileExpr(expr) => ast::HasLoopBody::loop_body(&expr),
        ast::Expr::ForExpr(expr) => ast::HasLoopBody::loop_body(&expr),
        _ => None,
    }
}

/// The body of a function that may unwind. Functions with an explicit ABI, such as `extern "C"`, are excluded.
fn function_body(node: &SyntaxNode) -> Option<ast::BlockExpr> {
    ast::Fn::cast(node.clone()).filter(|function| function.abi().is_none())?.body()
}

/// Whether this node may be evaluated at compile time, where a tick cannot be called.
pub fn is_evaluated_by_compiler(node: &SyntaxNode) -> bool {
    node.ancestors().any(|node| match node.kind() {
        SyntaxKind::CONST
        | SyntaxKind::STATIC
        | SyntaxKind::CONST_ARG
        | SyntaxKind::VARIANT
        | SyntaxKind::ARRAY_TYPE => true,
        SyntaxKind::FN => ast::Fn::cast(node).is_some_and(|item| item.const_token().is_some()),
        SyntaxKind::BLOCK_EXPR => {
            ast::BlockExpr::cast(node).is_some_and(|block| block.const_token().is_some())
        }
        // In `[x; N]` only `N` is a constant, but for simplicity the whole expression is treated as one.
        SyntaxKind::ARRAY_EXPR => {
            ast::ArrayExpr::cast(node).is_some_and(|array| array.semicolon_token().is_some())
        }
        _ => false,
    })
}

/// Makes a definition and its parts public.
fn publish(item: &ast::Item, edits: &mut Edits) {
    match item {
        ast::Item::Struct(item) => {
            visible(item, edits);
            fields(item.field_list(), edits);
        }
        ast::Item::Union(item) => {
            visible(item, edits);
            fields(item.record_field_list().map(ast::FieldList::from), edits);
        }
        ast::Item::Enum(item) => visible(item, edits),
        ast::Item::Fn(item) => visible(item, edits),
        ast::Item::Const(item) => visible(item, edits),
        ast::Item::Static(item) => visible(item, edits),
        ast::Item::TypeAlias(item) => visible(item, edits),
        ast::Item::Trait(item) => visible(item, edits),
        ast::Item::Module(item) => {
            visible(item, edits);
            for visibility in item.syntax().descendants().filter_map(ast::Visibility::cast) {
                whole(&visibility, edits);
            }
        }
        ast::Item::Impl(item) if item.trait_().is_none() => {
            for member in item.assoc_item_list().into_iter().flat_map(|list| list.assoc_items()) {
                match member {
                    ast::AssocItem::Fn(member) => visible(&member, edits),
                    ast::AssocItem::Const(member) => visible(&member, edits),
                    ast::AssocItem::TypeAlias(member) => visible(&member, edits),
                    ast::AssocItem::MacroCall(_) => {}
                }
            }
        }
        ast::Item::ExternBlock(item) => {
            for member in item.extern_item_list().into_iter().flat_map(|list| list.extern_items()) {
                match member {
                    ast::ExternItem::Fn(member) => visible(&member, edits),
                    ast::ExternItem::Static(member) => visible(&member, edits),
                    ast::ExternItem::TypeAlias(member) => visible(&member, edits),
                    ast::ExternItem::MacroCall(_) => {}
                }
            }
        }
        ast::Item::MacroRules(item) => {
            written_items(item).iter().for_each(|tree| publish_written(tree, edits));
        }
        _ => {}
    }
}

fn fields(list: Option<ast::FieldList>, edits: &mut Edits) {
    match list {
        Some(ast::FieldList::RecordFieldList(list)) => {
            list.fields().for_each(|field| visible(&field, edits));
        }
        Some(ast::FieldList::TupleFieldList(list)) => {
            list.fields().for_each(|field| visible(&field, edits));
        }
        None => {}
    }
}

/// Makes an item or a field `pub`, replacing any visibility that it has.
fn visible(node: &(impl HasVisibility + HasAttrs), edits: &mut Edits) {
    if let Some(visibility) = node.visibility() {
        return whole(&visibility, edits);
    }
    let before = |kind: SyntaxKind| kind.is_blank() || kind == SyntaxKind::ATTR;
    if let Some(first) = node.syntax().children_with_tokens().find(|part| !before(part.kind())) {
        edits.before(first.text_range().start(), "pub ");
    }
}

/// `pub(crate)` -> `pub`
fn whole(visibility: &ast::Visibility, edits: &mut Edits) {
    edits.replace(visibility.syntax().text_range(), "pub");
}

/// Inserts `pub` into the definitions that a macro expands to: before each item's keyword, and before each field.
fn publish_written(tree: &SyntaxNode, edits: &mut Edits) {
    const KEYWORDS: [SyntaxKind; 7] = [
        SyntaxKind::STRUCT_KW,
        SyntaxKind::ENUM_KW,
        SyntaxKind::FN_KW,
        SyntaxKind::TRAIT_KW,
        SyntaxKind::CONST_KW,
        SyntaxKind::STATIC_KW,
        SyntaxKind::TYPE_KW,
    ];
    let parts = tree.children_with_tokens().filter(|part| !part.kind().is_blank());
    let parts: Vec<SyntaxElement> = parts.collect();
    let (mut is_structure, mut has_own_methods) = (false, false);
    for (at, part) in parts.iter().enumerate() {
        // An item starts after the opening bracket, after an attribute, or after the previous item.
        let ends = [SyntaxKind::TOKEN_TREE, SyntaxKind::SEMICOLON, SyntaxKind::STAR];
        let is_first = at == 1 || at > 1 && ends.contains(&parts[at - 1].kind());
        if let Some(repeated) = part.as_node()
            && at > 0
            && parts[at - 1].kind() == SyntaxKind::DOLLAR
        {
            publish_written(repeated, edits);
        }
        if is_first && KEYWORDS.contains(&part.kind()) {
            edits.before(part.text_range().start(), "pub ");
        }
        match part.kind() {
            SyntaxKind::STRUCT_KW => is_structure = true,
            SyntaxKind::SEMICOLON => is_structure = false,
            SyntaxKind::IMPL_KW if is_first => has_own_methods = true,
            // The methods of a trait are as public as the trait.
            SyntaxKind::FOR_KW => has_own_methods = false,
            _ => {}
        }
        if let (true, Some(members)) = (has_own_methods, part.as_node())
            && members.text().to_string().starts_with('{')
        {
            publish_written(members, edits);
            has_own_methods = false;
        }
        if let (true, Some(fields)) = (is_structure, part.as_node())
            && fields.text().to_string().starts_with('{')
        {
            publish_fields(fields, edits);
            is_structure = false;
        }
        if let (true, Some(fields)) = (is_structure, part.as_node())
            && fields.text().char_at(TextSize::new(0)) == Some('(')
            && parts[at - 1].kind() != SyntaxKind::DOLLAR
            && !parts[..at].iter().any(|it| it.kind() == SyntaxKind::WHERE_KW)
            && parts.get(at + 1).is_some_and(|it| it.kind() == SyntaxKind::SEMICOLON)
        {
            publish_positions(fields, edits);
        }
    }
}

/// Inserts `pub` before each field of a tuple struct in a macro's token tree, such as `(u32, Map<u8, $type>)`.
fn publish_positions(tree: &SyntaxNode, edits: &mut Edits) {
    let (mut depth, mut begins) = (0, true);
    for part in tree.children_with_tokens().skip(1).filter(|part| !part.kind().is_blank()) {
        let start = part.text_range().start();
        let rest = tree.text().slice(start - tree.text_range().start()..).to_string();
        // `$vis $type` has a visibility already.
        let is_pair = rest.split([',', '<', '(']).next().is_some_and(|it| it.trim().contains(' '));
        let is_other = rest.starts_with(['#', ')'])
            || rest.starts_with("$(")
            || rest.starts_with('$') && is_pair;
        if begins && !is_other && part.kind() != SyntaxKind::PUB_KW {
            edits.before(start, "pub ");
        }
        depth += i32::from(part.kind() == SyntaxKind::L_ANGLE)
            - i32::from(part.kind() == SyntaxKind::R_ANGLE);
        begins = depth == 0 && part.kind() == SyntaxKind::COMMA;
    }
}

/// Inserts `pub` before each field in a macro's token tree, such as `{ id: u32, $( $name: $type ),* }`.
fn publish_fields(tree: &SyntaxNode, edits: &mut Edits) {
    let parts = tree.children_with_tokens().filter(|part| !part.kind().is_blank());
    let parts: Vec<SyntaxElement> = parts.collect();
    let kind = |at: usize| parts.get(at).map(SyntaxElement::kind);
    let begins = |at: usize| {
        at == 1
            || at > 1
                && [Some(SyntaxKind::COMMA), Some(SyntaxKind::TOKEN_TREE)].contains(&kind(at - 1))
    };
    for (at, part) in parts.iter().enumerate().skip(1) {
        let name = if part.kind() == SyntaxKind::DOLLAR { at + 1 } else { at };
        let is_field =
            kind(name) == Some(SyntaxKind::IDENT) && kind(name + 1) == Some(SyntaxKind::COLON);
        if begins(at) && is_field {
            edits.before(part.text_range().start(), "pub ");
        }
        let is_repeated = kind(at - 1) == Some(SyntaxKind::DOLLAR);
        if let Some(repeated) = part.as_node().filter(|_| is_repeated) {
            publish_fields(repeated, edits);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{RECURSIVE_TICK, TICK};
    use crate::{BEFORE, parse};
    use ra_ap_syntax::ast::{self, HasModuleItem};

    fn instrument(code: &str) -> String {
        let (text, parse) = parse(code);
        let Some(ast::Item::Fn(cell)) = parse.tree().items().next() else { panic!("{code}") };
        let body = cell.body().and_then(|body| body.stmt_list());
        match (parse.errors().is_empty(), body) {
            (true, Some(body)) => {
                super::edits(&body).apply(&text, BEFORE.len()..BEFORE.len() + code.len(), &[])
            }
            _ => code.to_owned(),
        }
    }

    /// `@` stands for a tick.
    #[test]
    fn ticks_stand_where_code_can_run_long_and_nowhere_else() {
        for (code, expected) in [
            ("loop { a(); }", "loop {@ a(); }"),
            ("for x in v {\n}", "for x in v {@\n}"),
            ("while a { while b {} }", "while a {@ while b {@} }"),
            ("v.map(|x| x + 1);", "v.map(|x| {@(x + 1)});"),
            ("v.map(|x| { x });", "v.map(|x| {@ x });"),
            ("spawn(async move { loop {} });", "spawn(async move { loop {@} });"),
            ("const fn f() { loop {} }", "pub const fn f() { loop {} }"),
            ("const A: [u8; { loop {} }] = [];", "pub const A: [u8; { loop {} }] = [];"),
            ("let a = [0; { loop {} }];", "let a = [0; { loop {} }];"),
            ("unsafe extern \"C\" fn f() { }", "pub unsafe extern \"C\" fn f() { }"),
            ("fn broken( {", "fn broken( {"),
            ("fn f() { g(); a.f() }", "pub fn f() {@ g(); a.f() }"),
            ("fn f() { loop { f() } }", "pub fn f() {% loop {@ f() } }"),
        ] {
            let expected = expected.replace('@', TICK).replace('%', RECURSIVE_TICK);
            assert_eq!(instrument(code), expected, "{code}");
        }
    }

    #[test]
    fn definitions_are_public_to_their_fields_and_methods() {
        for (code, expected) in [
            (
                "struct P { x: i32, /// y\n  y: i32 }",
                "pub struct P { pub x: i32, /// y\n  pub y: i32 }",
            ),
            (
                "#[derive(Debug)]\nstruct P(i32, pub(crate) i32);",
                "#[derive(Debug)]\npub struct P(pub i32, pub i32);",
            ),
            ("enum E { A(i32) }", "pub enum E { A(i32) }"),
            ("impl P { const A: i32 = 1; }", "impl P { pub const A: i32 = 1; }"),
            ("impl T for P { const A: i32 = 1; }", "impl T for P { const A: i32 = 1; }"),
            ("trait T { fn f(&self); }", "pub trait T { fn f(&self); }"),
            ("pub static A: u8 = 1;", "pub static A: u8 = 1;"),
            ("macro_rules! m { () => {} }", "#[macro_export] macro_rules! m { () => {} }"),
            ("mod m { pub(super) const A: u8 = 1; }", "pub mod m { pub const A: u8 = 1; }"),
            ("{ struct Hidden { x: i32 } }", "{ struct Hidden { x: i32 } }"),
            ("struct P;\nlet x = 5", "pub struct P;\nlet x = 5"),
            (
                "macro_rules! r { ($n:ident) => { #[derive(Debug)] struct $n { id: u32, $($f: u8),* } } }",
                "#[macro_export] macro_rules! r { ($n:ident) => { #[derive(Debug)] pub struct $n { pub id: u32, $(pub $f: u8),* } } }",
            ),
            (
                "macro_rules! r { ($n:ident) => { impl $n { fn a() {} const B: u8 = 1; } impl T for $n { fn c() {} } } }",
                "#[macro_export] macro_rules! r { ($n:ident) => { impl $n { pub fn a() {} pub const B: u8 = 1; } impl T for $n { fn c() {} } } }",
            ),
            (
                "enum E { A }\nfn f() { use E::A; }",
                "pub enum E { A }\npub fn f() {@ use self::E::A; }",
            ),
            ("thread_local! { static A: u8 = 1; }", "thread_local! { pub static A: u8 = 1; }"),
        ] {
            assert_eq!(instrument(code), expected.replace('@', TICK), "{code}");
        }
    }

    #[test]
    fn no_line_moves() {
        let code = "fn f() {\n    for x in 0..3 {\n        g(|y| y + x);\n    }\n}\n\nstruct S {\n    a: u8,\n}";
        assert_eq!(instrument(code).lines().count(), code.lines().count());
    }
}
