//! Writes the source of each store as a cell, so that a reader can paste it and change it.
//!
//! The store keeps its module. Inner doc comments, `super::` and `pub(super)` then mean what they mean in the library,
//! and private names such as `Node` do not shadow the prelude's.

use super::definitions::Attributes;
use super::resolve::Resolver;
use super::tree::{Gives, Impl, Meaning, Tree};
use super::{Id, Item};
use crate::examples::with_paths_of_cells;
use ra_ap_syntax::ast::{self, AstNode, HasName};
use ra_ap_syntax::{Edition, NodeOrToken, SourceFile, SyntaxKind, SyntaxNode, SyntaxToken};

/// A store is a public type of this crate that implements this trait.
const STORES: &str = "pillars_stores";
const ACTOR: &str = "Actor";

const INDENT: &str = "    ";

/// A store, with the source of its module.
pub struct Store {
    item: Id,
    /// The module that has the store in it, directly below the root of the crate.
    module: Id,
    /// The path of the module or submodule that implements the trait.
    place: String,
    source: String,
}

/// Finds the stores, and reads their modules.
pub fn read(tree: &Tree) -> Vec<Store> {
    let mut resolver = Resolver::new(tree);
    let name = |id: &Id| tree.items[*id].entry.name.as_str();
    let is_actor = |it: &&Impl| match &it.gives {
        Gives::Trait(path) => path.last().is_some_and(|name| name == ACTOR),
        _ => false,
    };
    let stores = tree.impls.iter().filter(is_actor).filter_map(|block| {
        let mut modules: Vec<Id> = tree.ancestors(block.module).collect();
        modules.pop().filter(|root| name(root) == STORES)?;
        let (item, module) = (resolver.item(block.module, &block.of)?, *modules.last()?);
        let place = modules.iter().rev().map(name).collect::<Vec<_>>().join("::");

        let text = format!("mod {}", name(&module));
        let mut writer = Writer { tree, text, depth: 0, is_in_example: false };
        writer.file(module);
        let source = with_paths_of_cells(&writer.text.replace("crate::", &format!("{STORES}::")));
        Some(Store { item, module, place, source })
    });
    stores.collect()
}

/// Gives each store its cell. The cell imports all that the prelude has from the store's module, because the copy
/// of `Paxos`, for example, accepts only the copy of `PaxosFlaw`.
pub fn give_cells(items: &mut [Item], stores: Vec<Store>) {
    for Store { item, module, place, source } in stores {
        let is_in_prelude = |id: Id| items[id].is_listed && items[id].import.is_empty();
        let names =
            items[module].names.iter().filter(|it| it.item == item || is_in_prelude(it.item));
        let names = match &names.map(|it| it.name.as_str()).collect::<Vec<_>>()[..] {
            [only] => (*only).to_owned(),
            several => format!("{{{}}}", several.join(", ")),
        };
        let (name, module) = (&items[item].entry.name, &items[module].entry.name);
        items[item].cell = format!(
            "// Paste all of this into a cell, and your copy replaces the library's `{name}`. The actor is in `{place}`.\n\
             // If you add a field or a variant to a type, add it to the type's `encoded!` too.\n\
             use {module}::{names};\n\n{source}"
        );
    }
}

/// Copies a module with its submodules, but without its tests and the lines that rustdoc hides.
struct Writer<'a> {
    tree: &'a Tree,
    text: String,
    /// The number of files that are open. Each adds a level of indentation.
    depth: usize,
    /// Whether a doc comment has opened a block of code.
    is_in_example: bool,
}

impl Writer<'_> {
    /// Writes the file of a module between braces.
    fn file(&mut self, module: Id) {
        let text = std::fs::read_to_string(&self.tree.modules[&module].file).unwrap_or_default();
        self.depth += 1;
        self.text += " {\n";
        self.indent();
        self.node(SourceFile::parse(&text, Edition::Edition2024).tree().syntax(), module);
        self.depth -= 1;
        self.trim();
        self.text.push('\n');
        self.indent();
        self.text.push('}');
    }

    fn node(&mut self, node: &SyntaxNode, module: Id) {
        let inner = self.submodule(node, module);
        for child in node.children_with_tokens() {
            match (child, inner) {
                (NodeOrToken::Node(it), _) if Attributes::of(&it).is_for_tests() => self.trim(),
                (NodeOrToken::Node(it), _) => self.node(&it, inner.unwrap_or(module)),
                (NodeOrToken::Token(it), Some(inner)) if it.kind() == SyntaxKind::SEMICOLON => {
                    self.file(inner);
                    // Declarations stand line by line, but whole modules need a blank line between them.
                    if it.next_token().is_some_and(|space| space.text() == "\n") {
                        self.text.push('\n');
                    }
                }
                (NodeOrToken::Token(it), _) => self.token(&it),
            }
        }
    }

    /// The submodule that a node declares, if it declares one.
    fn submodule(&self, node: &SyntaxNode, parent: Id) -> Option<Id> {
        let name = ast::Module::cast(node.clone())?.name()?.text().to_string();
        self.tree.modules[&parent].declared.get(&name)?.iter().find_map(|(_, it)| match it {
            Meaning::Defined(_, id) => id.filter(|id| self.tree.modules.contains_key(id)),
            Meaning::Imported { .. } => None,
        })
    }

    fn token(&mut self, token: &SyntaxToken) {
        let text = token.text();
        if let Some(line) = text.strip_prefix("///").or(text.strip_prefix("//!")).map(str::trim) {
            self.is_in_example ^= line.starts_with("```");
            if self.is_in_example && (line == "#" || line.starts_with("# ")) {
                return self.trim();
            }
        }
        let last_break = text.rfind('\n');
        for (at, character) in text.char_indices() {
            self.text.push(character);
            let starts_line = match token.kind() {
                SyntaxKind::WHITESPACE => Some(at) == last_break,
                // Indentation would change a string, except after a backslash that continues the line.
                SyntaxKind::STRING if character == '\n' && text.starts_with('"') => {
                    text[..at].chars().rev().take_while(|it| *it == '\\').count() % 2 == 1
                }
                _ => false,
            };
            if starts_line {
                self.indent();
            }
        }
    }

    fn indent(&mut self) {
        self.text += &INDENT.repeat(self.depth);
    }

    /// Removes the space before something that is left out.
    fn trim(&mut self) {
        self.text.truncate(self.text.trim_end().len());
    }
}
