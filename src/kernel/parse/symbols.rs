//! Gives each static of a definition a linker symbol of its own choice, wherever the static stands: at the top, in a module,
//! in a function or in `thread_local!`. Lines keep their numbers.

use super::instrument::Edits;
use super::outline::tokens;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasModuleItem, HasName};
use ra_ap_syntax::{Edition, SourceFile, SyntaxKind, SyntaxNode, TextRange, TextSize};

/// The name of the thread-local value behind a key that has a symbol.
pub const BEHIND_KEY: &str = "__BEHIND_KEY";

const KEY: &str = "::std::thread::LocalKey";

/// A static, with the texts that determine its value.
#[derive(Debug)]
pub struct Static {
    /// Its path within the definition, such as `ids::NEXT`.
    pub path: String,
    /// Its own tokens, those of the function around it, and what tells it from an equal static.
    pub text: String,
    /// The tokens whose names can determine its type or its first value.
    pub uses: String,
}

/// The text of a definition in which each static has the symbol that `symbol` returns for it.
pub fn with_symbols(text: &str, symbol: &dyn Fn(&Static) -> String) -> String {
    // The attribute for a symbol counts as unsafe code.
    if !text.contains("static") || text.contains("unsafe_code") {
        return text.to_owned();
    }
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let (mut edits, mut seen) = (Edits::default(), vec![]);
    let mut attribute = |item: &ast::Static, node: &SyntaxNode| {
        let mut found = describe(item, node);
        seen.push(found.text.clone());
        found.text += &seen.iter().filter(|it| **it == found.text).count().to_string();
        format!("#[unsafe(export_name = \"{}\")] ", symbol(&found))
    };
    for node in file.syntax().descendants() {
        if let Some(item) = ast::Static::cast(node.clone()) {
            let has_symbol = ["no_mangle", "export_name"].map(|it| item.to_string().contains(it));
            if item.body().is_some() && !has_symbol.contains(&true) {
                let first = node.children_with_tokens().find(|part| !part.kind().is_blank());
                let start = first.map_or(node.text_range(), |it| it.text_range()).start();
                edits.before(start, &attribute(&item, &node));
            }
        } else if let Some(call) = ast::MacroCall::cast(node.clone()) {
            thread_locals(&call, &mut edits, &mut |item| attribute(item, &node));
        }
    }
    edits.apply(text, 0..text.len(), &[])
}

/// Describes a static that stands at `node`.
fn describe(item: &ast::Static, node: &SyntaxNode) -> Static {
    let plain = |node: &SyntaxNode| tokens(node, &|_| false);
    let mut above: Vec<SyntaxNode> = node.ancestors().skip(1).collect();
    above.reverse();
    let name = |node: &SyntaxNode| match ast::Impl::cast(node.clone()) {
        Some(item) => super::items::own_name(&item.self_ty()?),
        None => Some(node.children().find_map(ast::Name::cast)?.to_string()),
    };
    let path: Vec<String> =
        above.iter().filter_map(name).chain(item.name().map(|it| it.to_string())).collect();
    let is_code = |node: &&SyntaxNode| {
        matches!(node.kind(), SyntaxKind::FN | SyntaxKind::CONST | SyntaxKind::STATIC)
    };
    let around = above.iter().find(is_code);
    let heads = above.iter().filter(|node| node.kind() == SyntaxKind::IMPL);
    let heads = heads.map(|node| tokens(node, &|it| it.kind() == SyntaxKind::ASSOC_ITEM_LIST));
    let text = heads.chain(around.map(plain)).chain([plain(item.syntax()), path.join("::")]);
    // The type may be one of the definition's own, or come from a macro that is called beside the static.
    let is_near = |node: &SyntaxNode| {
        let function = node.ancestors().skip(1).filter(|it| is_code(&it)).last();
        function.is_none() || function.as_ref() == around
    };
    let all = above.first().into_iter().flat_map(SyntaxNode::descendants).filter(is_near);
    let near = all.filter_map(|node| match ast::Item::cast(node.clone())? {
        ast::Item::Fn(function) => function.const_token().map(|_| plain(&node)),
        ast::Item::Impl(_) | ast::Item::Module(_) | ast::Item::Static(_) => None,
        ast::Item::MacroCall(call) if node.parent()?.kind() != SyntaxKind::ITEM_LIST => {
            Some(plain(call.path()?.syntax()))
        }
        _ => Some(plain(&node)),
    });
    let own = item.ty().map(|it| plain(it.syntax())).into_iter();
    let uses = own.chain(item.body().map(|it| plain(it.syntax()))).chain(near);
    let joined = |texts: Vec<String>| texts.join(" ; ");
    Static { path: path.join("::"), text: joined(text.collect()), uses: joined(uses.collect()) }
}

/// Rewrites a call of `thread_local!`, whose own statics cannot get a symbol. Each name becomes a reference to a key that
/// has one. The key is a `static mut`, so that the compiler reads it when the program runs.
fn thread_locals(
    call: &ast::MacroCall,
    edits: &mut Edits,
    attribute: &mut dyn FnMut(&ast::Static) -> String,
) -> Option<()> {
    call.path()?.segment().filter(|name| name.to_string() == "thread_local")?;
    let tree = call.token_tree()?;
    let (open, close) = (tree.left_delimiter_token()?, tree.right_delimiter_token()?);
    let (start, text) = (open.text_range().end(), tree.to_string());
    let inner = &text[1..text.len() - 1];
    // The last `;` may be missing.
    let parsed = [inner.to_owned(), format!("{inner}\n;")]
        .map(|text| crate::nesting::parse_file(&text, Edition::Edition2024));
    let file = parsed.iter().find(|it| it.errors().is_empty())?.tree();
    let items = file.items().map(|item| {
        let item = ast::Static::cast(item.syntax().clone())?;
        Some((item.ty()?, item.body()?, item))
    });
    let items: Vec<_> = items.collect::<Option<_>>()?;
    // An attribute of the call, such as `#[cfg]`, would apply only to the first static.
    call.syntax().children().all(|part| part.kind() != SyntaxKind::ATTR).then_some(())?;
    edits.remove(TextRange::new(call.path()?.syntax().text_range().start(), start), call.syntax());
    let end = call.syntax().text_range().end();
    edits.remove(TextRange::new(close.text_range().start(), end), call.syntax());
    for (of, value, item) in items {
        let (range, written) = (of.syntax().text_range() + start, tokens(of.syntax(), &|_| false));
        edits.before(range.start(), &format!("&{KEY}<"));
        edits.behind(range.end(), ">");
        let range = value.syntax().text_range() + start;
        let key = format!("{}static mut __KEY: {KEY}<{written}>", attribute(&item));
        let inner = format!("::std::thread_local! {{ static {BEHIND_KEY}: {written}");
        edits.before(range.start(), &format!("{{ {key} = {{ {inner} = "));
        let is_ended = item.syntax().text_range().end() <= TextSize::of(&text[2..]);
        let end = if is_ended { "" } else { ";" };
        let rest = format!("; }} {BEHIND_KEY} }}; unsafe {{ &*&raw const __KEY }} }}{end}");
        edits.behind(range.end(), &rest);
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_static_gets_a_symbol_and_no_line_moves() {
        for (code, expected) in [
            ("/// Counts.\npub static N: u8 = 1;", &["N"][..]),
            ("mod m {\n impl P { fn f() {\n static N: u8 = 1; } } }", &["m::P::f::N"]),
            (
                "thread_local!(\nstatic A: u8 = 1;\nstatic B: Box<dyn I<T = u8>> = b()\n);",
                &["A", "B"],
            ),
            ("fn f() { std::thread_local! { static A: u8 = const { 1 }; } g() }", &["f::A"]),
            ("#[unsafe(no_mangle)] static N: u8 = 1;", &[]),
            ("unsafe extern \"C\" { static N: u8; }", &[]),
        ] {
            let text = with_symbols(code, &|found| found.path.clone());
            let symbols: Vec<&str> = text.split("export_name = \"").skip(1).collect();
            let symbols: Vec<&str> = symbols.iter().filter_map(|it| it.split('"').next()).collect();
            assert_eq!(symbols, expected, "{text}");
            assert_eq!(text.lines().count(), code.lines().count(), "{text}");
            assert!(SourceFile::parse(&text, Edition::Edition2024).errors().is_empty(), "{text}");
        }
    }
}
