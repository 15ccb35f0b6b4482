//! Facts about a definition, read from its syntax tree.

use crate::parse::captures::captured_by;
use crate::parse::items::{given, macros, own_name};
use crate::parse::words;
use pillars_parse::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasGenericParams, HasModuleItem, HasName};
use ra_ap_syntax::{Edition, NodeOrToken, SourceFile, SyntaxKind, SyntaxToken};
use std::collections::BTreeSet;
use std::ops::Range;

/// Parses the text of a definition.
pub fn parse(text: &str) -> SourceFile {
    SourceFile::parse(text, Edition::Edition2024).tree()
}

fn tokens(file: &SourceFile) -> Vec<SyntaxToken> {
    file.syntax().descendants_with_tokens().filter_map(NodeOrToken::into_token).collect()
}

/// The words that can be names of other definitions. Comments, fields and methods do not count; of string literals only the
/// names that a format string captures do.
pub fn named(file: &SourceFile) -> BTreeSet<String> {
    let mut tokens = tokens(file);
    tokens.retain(|token| !token.kind().is_blank());
    // Inside a macro call, `::` and `..` are two tokens each.
    let is_one = |at: Option<usize>, next: Option<usize>, kind| {
        let is = |at: Option<usize>| {
            at.and_then(|at| tokens.get(at)).is_some_and(|token| token.kind() == kind)
        };
        is(at) && !is(next)
    };
    let of = |(at, token): (usize, &SyntaxToken)| match token.kind() {
        kind if kind.is_literal() => captured_by(token),
        _ if is_one(at.checked_sub(1), at.checked_sub(2), SyntaxKind::DOT) => vec![],
        _ if is_one(Some(at + 1), Some(at + 2), SyntaxKind::COLON)
            && token.text().starts_with(char::is_lowercase) =>
        {
            vec![]
        }
        _ if is_member(token) => vec![],
        _ => words(token.text()),
    };
    tokens.iter().enumerate().flat_map(of).collect()
}

/// The names after a `.` or a `::`, which may be methods of a trait.
pub fn called_methods(file: &SourceFile) -> BTreeSet<String> {
    let tokens = tokens(file).into_iter().filter(|token| !token.kind().is_blank());
    let tokens: Vec<SyntaxToken> = tokens.collect();
    let is_called = |pair: &&[SyntaxToken]| {
        let signs = [SyntaxKind::DOT, SyntaxKind::COLON2, SyntaxKind::COLON];
        signs.contains(&pair[0].kind()) && pair[1].kind() == SyntaxKind::IDENT
    };
    tokens.windows(2).filter(is_called).map(|pair| pair[1].text().to_owned()).collect()
}

/// Common derive macros that generate no new types.
const DERIVED: [&str; 16] = [
    "Clone",
    "Copy",
    "Debug",
    "Default",
    "Deserialize",
    "Display",
    "Eq",
    "Error",
    "From",
    "Hash",
    "Into",
    "Ord",
    "Parser",
    "PartialEq",
    "PartialOrd",
    "Serialize",
];

/// The names of the derive macros in a text.
pub fn derived(text: &str) -> impl Iterator<Item = &str> {
    let lists = text.split("#[derive(").skip(1).filter_map(|rest| rest.split(')').next());
    let paths = lists.flat_map(|list| list.split(','));
    paths.filter_map(|path| Some(path.rsplit("::").next()?.trim())).filter(|it| !it.is_empty())
}

/// Whether a type has a `derive` that may generate more types, as `Builder` does.
pub fn derives_types(text: &str) -> bool {
    derived(text).any(|name| !DERIVED.contains(&name))
}

/// Whether the macro `name` in this text expands to items, if the text tells.
pub fn writes_items(text: &str, name: &str) -> Option<bool> {
    macros(parse(text).syntax()).get(name).copied()
}

/// Whether there is an `impl` of a trait anywhere in the text.
pub fn implements_trait(file: &SourceFile) -> bool {
    file.syntax().descendants().filter_map(ast::Impl::cast).any(|it| it.trait_().is_some())
}

/// The members of a trait.
pub fn members_of_trait(file: &SourceFile) -> BTreeSet<String> {
    let Some(ast::Item::Trait(item)) = file.items().next() else { return BTreeSet::new() };
    let members = item.assoc_item_list().into_iter().flat_map(|list| list.assoc_items());
    members.filter_map(|member| Some(name_of(&member)?.text().to_string())).collect()
}

fn name_of(member: &ast::AssocItem) -> Option<ast::Name> {
    match member {
        ast::AssocItem::Fn(member) => member.name(),
        ast::AssocItem::Const(member) => member.name(),
        ast::AssocItem::TypeAlias(member) => member.name(),
        ast::AssocItem::MacroCall(_) => None,
    }
}

/// Whether the token is the name of a member of an `impl` or a trait.
fn is_member(token: &SyntaxToken) -> bool {
    let mut kinds = token.parent_ancestors().map(|node| node.kind());
    kinds.next() == Some(SyntaxKind::NAME) && kinds.nth(1) == Some(SyntaxKind::ASSOC_ITEM_LIST)
}

/// The type behind an alias: `Rc` for `type Link = Rc<Node>;`.
pub fn alias(file: &SourceFile) -> Option<String> {
    match file.items().next()? {
        ast::Item::TypeAlias(item) => own_name(&item.ty()?),
        _ => None,
    }
}

/// The tokens of a text, joined by single spaces and without comments.
pub fn plain(file: &SourceFile) -> String {
    let tokens = tokens(file);
    let kept = tokens.iter().filter(|token| !token.kind().is_blank());
    kept.map(|token| token.text()).collect::<Vec<_>>().join(" ")
}

/// The text on which the layout of values depends: without comments, and without attributes that do not change it.
pub fn form_of(file: &SourceFile) -> String {
    let is_said = |token: &SyntaxToken| {
        let mut attributes = token.parent_ancestors().filter_map(ast::Attr::cast);
        attributes.any(|it| {
            let text = it.syntax().text().to_string();
            ["#[derive", "#[allow", "#[must_use", "#[doc"].iter().any(|it| text.starts_with(it))
        })
    };
    let tokens = tokens(file);
    let kept = tokens.iter().filter(|token| !token.kind().is_blank() && !is_said(token));
    let text = kept.map(|token| token.text()).collect::<Vec<_>>().join(" ");
    // A trailing comma makes no difference.
    text.replace(", }", "}").replace(", )", ")").replace(" }", "}").replace(" )", ")")
}

/// The variants of an enum, or all names that a module defines or imports.
pub fn names_in(file: &SourceFile) -> BTreeSet<String> {
    let named = file.syntax().descendants().flat_map(|node| {
        if ast::Use::can_cast(node.kind()) {
            return words(&node.text().to_string());
        }
        if let Some(call) = ast::MacroCall::cast(node.clone()) {
            let name = call.path().and_then(|path| path.segment()).map(|name| name.to_string());
            return given(&name.unwrap_or_default(), &call).into_iter().map(|it| it.name).collect();
        }
        let is_named = ast::Item::can_cast(node.kind()) || ast::Variant::can_cast(node.kind());
        let name = node.children().find_map(ast::Name::cast).filter(|_| is_named);
        name.into_iter().map(|name| name.text().to_string()).collect()
    });
    named.collect()
}

/// A definition without the bodies of its functions.
pub fn signature(file: &SourceFile) -> String {
    without_parts(file, |function| Some(function.body()?.syntax().text_range().into()))
}

/// A module without its functions. Signatures in traits stay.
pub fn types_of(file: &SourceFile) -> String {
    without_parts(file, |function| {
        let mut above = function.syntax().ancestors();
        match above.any(|node| ast::Trait::can_cast(node.kind())) {
            true => Some(function.body()?.syntax().text_range().into()),
            false => Some(function.syntax().text_range().into()),
        }
    })
}

fn without_parts(file: &SourceFile, part: impl Fn(&ast::Fn) -> Option<Range<usize>>) -> String {
    let text = file.syntax().to_string();
    let functions = file.syntax().descendants().filter_map(ast::Fn::cast);
    // A `const fn` stays, because it can determine the length of an array.
    let functions = functions.filter(|function| function.const_token().is_none());
    let (mut left, mut at) = (String::new(), 0);
    for range in functions.filter_map(|function| part(&function)) {
        if range.start >= at {
            left.push_str(&text[at..range.start]);
            at = range.end;
        }
    }
    left.push_str(&text[at..]);
    left.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub fn is_module_of_functions(text: &str) -> bool {
    let Some(ast::Item::Module(module)) = parse(text).items().next() else { return false };
    let mut items = module.item_list().into_iter().flat_map(|list| list.items());
    items.all(|item| matches!(item, ast::Item::Fn(_) | ast::Item::Use(_)))
}

/// A member of an `impl`, and its place in the text.
#[derive(Debug)]
pub struct Member {
    pub name: String,
    pub range: Range<usize>,
    pub is_function: bool,
}

pub fn members(file: &SourceFile) -> Vec<Member> {
    let Some(ast::Item::Impl(item)) = file.items().next() else { return vec![] };
    let members = item.assoc_item_list().into_iter().flat_map(|list| list.assoc_items());
    let named = members.filter_map(|member| {
        Some(Member {
            name: name_of(&member)?.text().to_string(),
            range: member.syntax().text_range().into(),
            // A `const fn` does not count, because it can determine the length of an array and so affect a layout.
            is_function: matches!(&member, ast::AssocItem::Fn(it) if it.const_token().is_none()),
        })
    });
    named.collect()
}

/// The text of an `impl` with these members replaced by spaces, or `None` if no member remains.
pub fn without(text: &str, names: &[String]) -> Option<String> {
    let (gone, stay): (Vec<_>, Vec<_>) =
        members(&parse(text)).into_iter().partition(|member| names.contains(&member.name));
    let mut text = text.to_owned();
    for Member { range, .. } in gone {
        // Line feeds stay, so that line numbers do not change.
        let blank: String = text[range.clone()].chars().filter(|c| *c == '\n').collect();
        text.replace_range(range.clone(), &format!("{blank:>width$}", width = range.len()));
    }
    (!stay.is_empty()).then_some(text)
}

/// `impl Trait for Type`, without bounds and with uniform names for parameters; empty for other definitions.
pub fn head(file: &SourceFile) -> String {
    let Some(ast::Item::Impl(item)) = file.items().next() else { return String::new() };
    let parameters = item.generic_param_list().into_iter().flat_map(|list| list.generic_params());
    let names: Vec<String> =
        parameters.map(|it| words(&it.syntax().to_string()).swap_remove(0)).collect();
    let written = |part: ast::Type| {
        let text = part.syntax().to_string();
        let mut parts: Vec<String> = vec![];
        for word in text.split_inclusive(|c: char| !c.is_alphanumeric() && c != '_') {
            let end = word.trim_end_matches(|c: char| !c.is_alphanumeric() && c != '_').len();
            let (name, sign) = word.split_at(end);
            let place = names.iter().position(|other| other == name);
            let name =
                place.map_or(name.to_owned(), |at| format!("{}", (b'T' + at as u8 % 6) as char));
            parts.push(name + sign.trim());
        }
        parts.concat()
    };
    let own = item.self_ty().map(written).unwrap_or_default();
    match item.trait_().map(written) {
        // The trait's path does not matter.
        Some(of) => {
            let end = of.find('<').unwrap_or(of.len());
            let start = of[..end].rfind(':').map_or(0, |at| at + 1);
            format!("impl {} for {own}", &of[start..])
        }
        None => format!("impl {own}"),
    }
}

const PRIMITIVES: [&str; 15] = [
    "bool", "char", "f32", "f64", "i8", "i16", "i32", "i64", "isize", "u8", "u16", "u32", "u64",
    "usize", "&str",
];

/// Whether this is a constant without attributes whose value is a literal, such as `const LOAD: f64 = 35.0;`.
pub fn is_literal(file: &SourceFile) -> bool {
    let Some(constant) = file.syntax().children().find_map(ast::Const::cast) else { return false };
    let is_plain = constant.syntax().children().all(|it| it.kind() != SyntaxKind::ATTR);
    let is_primitive =
        constant.ty().is_some_and(|it| PRIMITIVES.contains(&it.to_string().as_str()));
    is_plain && is_primitive && matches!(constant.body(), Some(ast::Expr::Literal(_)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_implementation_is_known_whatever_it_asks_of_its_parameters() {
        for (code, expected) in [
            ("impl Stack { }", "impl Stack"),
            ("/// implements it\nimpl<T: Clone> Stack<T> { fn f() {} }", "impl Stack<T>"),
            ("impl<F: Fn(i32) -> i32> Merge for Own<F> where F: Send {}", "impl Merge for Own<T>"),
            ("#[allow(dead_code)] impl std::fmt::Display for W {}", "impl Display for W"),
            ("struct W;", ""),
        ] {
            assert_eq!(head(&parse(code)), expected);
        }
    }

    #[test]
    fn bodies_are_not_seen() {
        assert_eq!(
            signature(&parse("pub fn f(x: i32) -> i32 { g(|| { x }) }")),
            "pub fn f(x: i32) -> i32"
        );
        assert_eq!(
            signature(&parse("impl P { fn a() { fn b() {} } const C: u8 = 1; }")),
            "impl P { fn a() const C: u8 = 1; }"
        );
    }

    #[test]
    fn remarks_and_implementations_change_no_form() {
        let form = form_of(&parse("struct P { x: i32 }"));
        for text in [
            "/// A point.\n#[derive(Debug, Clone)]\nstruct P {\n    x: i32, // across\n}",
            "#[allow(dead_code)] struct P { /* here */ x: i32 }",
        ] {
            assert_eq!(form_of(&parse(text)), form);
        }
        assert_ne!(form_of(&parse("#[repr(C)] struct P { x: i32 }")), form);
    }

    #[test]
    fn what_is_only_mentioned_names_nothing() {
        let text = "impl Iterator for Node { // part of a Graph\n type Item = u32; \
                    fn next(&mut self) -> Option<u32> { print!(\"Tree {MOST} }}\"); self.price.total(); \
                    Cart { price: 1 }; vec![geo::area(0..most())] } }";
        let named = named(&parse(text));
        for word in ["Graph", "Tree", "Item", "next", "price", "total"] {
            assert!(!named.contains(word), "{word}");
        }
        for word in ["MOST", "Node", "Option", "Cart", "geo", "area", "most"] {
            assert!(named.contains(word), "{word}");
        }
    }
}
