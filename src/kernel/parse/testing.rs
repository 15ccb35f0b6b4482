//! Finds `#[test]` functions, and rewrites definitions as `cargo test` would see them.
//!
//! A test may be private to its module. So each module with tests gets a public function that lists them, together
//! with those of its own modules. `src/library/base/runtime/harness.rs` runs that list. No edit moves a line or a column.

use super::origin::{LoadedText, Origin};
use super::tokens::tokens;
use super::{Item, Kind, Piece, Text, has_word};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasModuleItem, HasName};
use ra_ap_syntax::{Edition, SourceFile, SyntaxKind, T};
use std::sync::Arc;

/// The function that lists the tests of a module.
const LIST: &str = "pillars_tests";

/// A definition in the configuration for tests.
#[derive(Debug)]
pub struct Tested {
    /// The definition. Its lines know their origin, so that it can be compiled with another cell.
    pub item: Item,
    /// The paths of its tests.
    pub names: Vec<String>,
    /// Statements that add its tests to a vector `all`.
    pub listing: String,
    /// Whether a macro in it has a `#[test]`, which only the compiler could find.
    pub hides_tests: bool,
}

/// The definition as tests see it, or `None` if tests make no difference to it. `cell` is the name of its cell.
pub fn tested(item: &Item, cell: &str) -> Option<Tested> {
    let Piece { line, text, ready, origins, .. } = &item.piece;
    if !has_word(text, "test") {
        return None;
    }
    let of_cell =
        Arc::new(LoadedText { name: cell.to_owned(), path: None, text: "\n".repeat(*line) + text });
    let origin = |at: usize| match origins.get(at) {
        // Without its path, the definition does not count as a new version of the whole file.
        Some(Origin { of, line }) => {
            let of = LoadedText { name: of.name.clone(), path: None, text: of.text.clone() };
            Origin { of: Arc::new(of), line: *line }
        }
        None => Origin { of: of_cell.clone(), line: line + at + 1 },
    };
    let (own, ready) = (Rewriting::of(text), Rewriting::of(ready));
    let hides_tests = tokens(&own.text).windows(4).any(|four| {
        four[0].0 == T![#] && &own.text[four[2].1.clone()] == "test" && four[3].0 == T![']']
    });
    (own.text != *text || hides_tests).then(|| {
        let origins = (0..text.lines().count()).map(origin).collect();
        let piece = Piece { text: own.text, ready: ready.text, origins, ..item.piece.clone() };
        let item = Item { piece, ..item.clone() };
        Tested { item, names: own.names, listing: own.listing, hides_tests }
    })
}

impl Text<'_> {
    /// The definitions of an item that exists for tests, with the attributes that the user wrote.
    pub(crate) fn for_tests(&self, item: &ast::Item) -> Vec<Item> {
        let mut items = vec![];
        self.describe(item, &mut items);
        if let Some(first) = items.first_mut().filter(|first| first.kind != Kind::Import) {
            first.piece = self.piece(item.syntax().text_range(), &[]);
        }
        items
    }
}

/// A text that is being rewritten for tests.
#[derive(Default)]
struct Rewriting {
    text: String,
    names: Vec<String>,
    listing: String,
    /// The listing function of each module, with the offset of the module's closing brace, in the order of the text.
    functions: Vec<(usize, String)>,
}

impl Rewriting {
    fn of(text: &str) -> Self {
        let mut own = Self { text: configured(text), ..Self::default() };
        let file = SourceFile::parse(&own.text, Edition::Edition2021).tree();
        own.listing = own.list(file.items(), "");
        for (at, function) in own.functions.iter().rev() {
            own.text.insert_str(*at, function);
        }
        own
    }

    /// Turns the tests among these items into plain functions, and returns the statements that list them.
    fn list(&mut self, items: ast::AstChildren<ast::Item>, path: &str) -> String {
        let mut listing = String::new();
        for item in items {
            let statement = match &item {
                ast::Item::Fn(function) => self.test(function, path),
                ast::Item::Module(module) => self.module(module, path),
                _ => None,
            };
            if let Some(statement) = statement {
                listing
                    .extend(item.attrs().filter(|it| name_of(it) == "cfg").map(|it| in_line(&it)));
                listing.push_str(&statement);
            }
        }
        listing
    }

    fn module(&mut self, module: &ast::Module, path: &str) -> Option<String> {
        let (name, items) = (module.name()?, module.item_list()?);
        let end = items.r_curly_token()?.text_range().start().into();
        let listing = self.list(items.items(), &format!("{path}{name}::"));
        (!listing.is_empty()).then(|| {
            let all = "all: &mut ::std::vec::Vec<::pillars::harness::Test>";
            self.functions.push((end, format!("pub fn {LIST}({all}) {{ {listing} }}")));
            format!("{name}::{LIST}(all);")
        })
    }

    fn test(&mut self, function: &ast::Fn, path: &str) -> Option<String> {
        let find = |name: &str| function.attrs().find(|it| name_of(it) == name);
        // The other attribute has the same length. `tokio::main` makes a plain function of an `async` one.
        let (mark, other) =
            find("test").zip(Some("cold")).or(find("tokio::test").zip(Some("main")))?;
        let at = usize::from(mark.syntax().text_range().start()) + mark.to_string().find("test")?;
        self.text.replace_range(at..at + other.len(), other);
        let name = function.name()?;
        // `None` without the attribute, and otherwise its text, which may be empty.
        let option = |name: &str| {
            let Some(attribute) = find(name) else { return "::std::option::Option::None".into() };
            let parts = attribute.syntax().descendants_with_tokens();
            let mut strings = parts.filter_map(|it| ast::AstToken::cast(it.into_token()?));
            let text =
                strings.next().and_then(|it: ast::String| Some(it.value().ok()?.into_owned()));
            format!("::std::option::Option::Some({:?})", text.unwrap_or_default())
        };
        self.names.push(format!("{path}{name}"));
        Some(format!(
            "all.push(::pillars::harness::Test {{ name: \"{path}{name}\", ignore: {}, should_panic: {}, \
             run: || ::pillars::harness::Returned::failure({name}()) }});",
            option("ignore"),
            option("should_panic"),
        ))
    }
}

/// The path with which an attribute begins: `should_panic` for `#[should_panic(expected = "..")]`.
fn name_of(attribute: &ast::Attr) -> String {
    let text = attribute.to_string().replace(char::is_whitespace, "");
    text.trim_start_matches("#[").split(['(', '=', ']']).next().unwrap_or_default().to_owned()
}

/// An attribute on one line, without comments.
fn in_line(attribute: &ast::Attr) -> String {
    let parts = attribute.syntax().descendants_with_tokens().filter_map(|it| it.into_token());
    parts.filter(|it| !it.kind().is_blank()).map(|it| it.to_string()).collect()
}

/// The text with `true` for the option `test` in each `cfg(..)`, `cfg!(..)` and `cfg_attr(..)`.
fn configured(text: &str) -> String {
    let mut changed = text.to_owned();
    // The number of open parentheses of a condition; `None` outside of conditions.
    let mut depth = None;
    for (kind, range) in tokens(text) {
        depth = match (depth, kind, &text[range.clone()]) {
            (None, T![ident], "cfg" | "cfg_attr") => Some(0),
            (Some(open), T!['('], _) => Some(open + 1),
            (Some(0), T![!] | SyntaxKind::COMMENT, _) => depth,
            (Some(0), ..) | (Some(1), T![')'] | T![,], _) => None,
            (Some(open), T![')'], _) => Some(open - 1),
            (Some(_), T![ident], "test") => {
                changed.replace_range(range, "true");
                depth
            }
            _ => depth,
        };
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_conditions_change() {
        for (text, expected) in [
            (
                "#[cfg(all(unix, not(test)))] fn test() {}",
                "#[cfg(all(unix, not(true)))] fn test() {}",
            ),
            ("#[cfg_attr(test, a(test))]", "#[cfg_attr(true, a(test))]"),
            ("f(cfg!(test), test, cfg, (test))", "f(cfg!(true), test, cfg, (test))"),
            ("#[cfg(feature = \"test\")] // cfg(test)", "#[cfg(feature = \"test\")] // cfg(test)"),
        ] {
            assert_eq!(configured(text), expected);
        }
    }
}
