//! Makes the paths in `include!` macros, `mod name;` declarations and `#[link]` attributes absolute. Relative paths then start
//! at the current folder of cells, as they do for `std::fs`, and not at the temporary folder in which the cell is compiled.

use super::source::parse;
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, AstToken, HasAttrs, HasName};
use ra_ap_syntax::{SyntaxNode, SyntaxToken, TextRange};
use std::iter::successors;
use std::path::Path;

/// Macros that read a file.
const READERS: [&str; 3] = ["include", "include_str", "include_bytes"];

/// The start of the attribute that names a C library.
pub const LINK: &str = "#[link(";

/// Makes the paths in a cell's text absolute. `folder` is the current folder of cells.
pub fn with_whole_paths(code: &str, folder: &Path) -> String {
    let may_read = READERS.iter().chain(&["mod ", LINK]).any(|sign| code.contains(sign));
    if !may_read {
        return code.to_owned();
    }
    let (text, parse) = parse(code);
    let nodes = parse.tree().syntax().descendants().collect::<Vec<_>>();
    let mut edits: Vec<(TextRange, String)> = nodes
        .iter()
        .filter_map(|node| [included, module, library].iter().find_map(|edit| edit(node, folder)))
        .collect();
    edits.sort_by_key(|(range, _)| std::cmp::Reverse(range.start()));
    let begin = text.find(code).unwrap_or_default();
    let mut code = code.to_owned();
    for (range, whole) in edits {
        let at = |offset: ra_ap_syntax::TextSize| usize::from(offset) - begin;
        code.replace_range(at(range.start())..at(range.end()), &whole);
    }
    code
}

/// A call such as `include_str!("data.txt")`, which may stand among the arguments of another macro. A call whose path
/// another macro builds, as in `concat!(env!("HOME"), "/a")`, does not count.
pub(crate) struct Reading {
    pub name: SyntaxToken,
    pub path: ast::String,
}

impl Reading {
    /// The call whose arguments, with their brackets, are this node.
    pub fn of(node: &SyntaxNode) -> Option<Self> {
        let opening = ast::TokenTree::cast(node.clone())?.left_delimiter_token()?;
        let before = successors(opening.prev_token(), SyntaxToken::prev_token);
        let mut before = before.filter(|token| !token.kind().is_blank());
        before.next().filter(|token| token.text() == "!")?;
        let name = before.next().filter(|token| READERS.contains(&token.text()))?;
        let mut parts = node.children_with_tokens();
        let path = parts.find_map(|part| ast::String::cast(part.into_token()?))?;
        Some(Self { name, path })
    }
}

/// The paths of the files that the code includes.
pub fn included_files(code: &str) -> Vec<String> {
    let path = |node: SyntaxNode| Some(Reading::of(&node)?.path.value().ok()?.into_owned());
    parse(code).1.syntax_node().descendants().filter_map(path).collect()
}

/// The environment variables that the code reads by their names, as in `env::var("SEED")` or `env!("SEED")`.
pub fn named_variables(code: &str) -> Vec<String> {
    let all =
        parse(code).1.syntax_node().descendants_with_tokens().filter_map(|it| it.into_token());
    let tokens =
        Vec::from_iter(all.filter(|token| !token.kind().is_blank() && token.text() != "!"));
    let name = |call: &[SyntaxToken]| {
        let reads = ["var", "var_os", "env", "option_env"].contains(&call[0].text())
            && call[1].text() == "(";
        Some(ast::String::cast(call[2].clone()).filter(|_| reads)?.value().ok()?.into_owned())
    };
    tokens.windows(3).filter_map(name).collect()
}

/// The edit for a [`Reading`], if its path is relative.
pub(crate) fn included(node: &SyntaxNode, folder: &Path) -> Option<(TextRange, String)> {
    let path = Reading::of(node)?.path;
    let file = path.value().ok()?.into_owned();
    let is_relative = Path::new(&file).is_relative();
    is_relative.then(|| (path.syntax().text_range(), format!("{:?}", folder.join(file))))
}

/// The edit for a declaration such as `mod shapes;`, with or without a `#[path]`.
fn module(node: &SyntaxNode, folder: &Path) -> Option<(TextRange, String)> {
    let module = ast::Module::cast(node.clone()).filter(|module| module.item_list().is_none())?;
    // As in a crate, the file of `b` in `mod a { mod b; }` is in the folder `a`.
    let outer = node.ancestors().skip(1).filter_map(|it| ast::Module::cast(it)?.name());
    let outer: Vec<String> = outer.map(|name| name.text().to_string()).collect();
    let folder = outer.iter().rev().fold(folder.to_owned(), |folder, name| folder.join(name));
    let own = module
        .attrs()
        .find(|attribute| attribute.syntax().text().to_string().starts_with("#[path"));
    if let Some(own) = own {
        let tokens = own.syntax().descendants_with_tokens();
        let path = tokens.filter_map(|part| ast::String::cast(part.into_token()?)).next()?;
        let whole = format!("{:?}", folder.join(path.value().ok()?.as_ref()));
        return Some((path.syntax().text_range(), whole));
    }
    let name = module.name()?.text().to_string();
    let places = [format!("{name}.rs"), format!("{name}/mod.rs")].map(|file| folder.join(file));
    let file = places.iter().find(|file| file.is_file()).unwrap_or(&places[0]);
    let start = node.text_range().start();
    Some((TextRange::empty(start), format!("#[path = {file:?}] ")))
}

/// The name of the library in a `#[link]` attribute, and its `kind`, which is empty if the attribute has none.
fn linked(node: &SyntaxNode) -> Option<(ast::String, String)> {
    let is_link = ast::Attr::can_cast(node.kind()) && node.to_string().starts_with(LINK);
    let tokens =
        is_link.then(|| node.descendants_with_tokens().filter_map(|it| it.into_token()))?;
    let tokens: Vec<_> = tokens.filter(|token| !token.kind().is_blank()).collect();
    let value = |key: &str| {
        let pair = tokens.windows(3).find(|pair| pair[0].text() == key)?;
        ast::String::cast(pair[2].clone())
    };
    let kind = value("kind").and_then(|kind| Some(kind.value().ok()?.into_owned()));
    Some((value("name")?, kind.unwrap_or_default()))
}

/// The edit for a `#[link]` attribute whose library is in the folder.
fn library(node: &SyntaxNode, folder: &Path) -> Option<(TextRange, String)> {
    let (name, kind) = linked(node)?;
    let files = library_files(&name.value().ok()?, &kind);
    let file = files.iter().map(|file| folder.join(file)).find(|file| file.is_file())?;
    Some((name.syntax().text_range(), format!("{file:?}")))
}

/// The names that the file of a library may have, the preferred one first.
fn library_files(name: &str, kind: &str) -> Vec<String> {
    let archive = format!("lib{name}.a");
    match kind {
        _ if name.starts_with('/') => vec![name.to_owned()],
        "static" => vec![archive],
        "" | "dylib" => vec![format!("lib{name}{}", std::env::consts::DLL_SUFFIX), archive],
        _ => vec![],
    }
}

/// For each `#[link]` attribute of a source, the names that the library's file may have.
pub fn libraries(source: &str) -> Vec<Vec<String>> {
    if !source.contains(LINK) {
        return vec![];
    }
    let found = parse(source).1.syntax_node().descendants().filter_map(|node| linked(&node));
    let files = found.filter_map(|(name, kind)| Some(library_files(&name.value().ok()?, &kind)));
    files.filter(|files| !files.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_start_at_the_notebooks_folder() {
        for (code, expected) in [
            ("include_str!(\"a.txt\")", "include_str!(\"/notes/a.txt\")"),
            (
                "let a = (include_bytes!( \"../a\" ), 1);",
                "let a = (include_bytes!( \"/notes/../a\" ), 1);",
            ),
            ("dbg!(include_str!(\"a\"))", "dbg!(include_str!(\"/notes/a\"))"),
            ("include_str!(\"/a.txt\")", "include_str!(\"/a.txt\")"),
            ("println!(\"include_str!(a)\")", "println!(\"include_str!(a)\")"),
            ("mod shapes;\nmod own { }", "#[path = \"/notes/shapes.rs\"] mod shapes;\nmod own { }"),
            ("mod a { pub mod b; }", "mod a { #[path = \"/notes/a/b.rs\"] pub mod b; }"),
            ("include!(concat!(env!(\"A\"), \"/b\"))", "include!(concat!(env!(\"A\"), \"/b\"))"),
            ("#[path = \"b.rs\"]\nmod shapes;", "#[path = \"/notes/b.rs\"]\nmod shapes;"),
        ] {
            assert_eq!(with_whole_paths(code, Path::new("/notes")), expected);
        }
    }
}
