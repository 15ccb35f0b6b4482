//! Reads the modules of the crates, and records what each declares. No path is resolved yet.

use super::definitions::{self, Attributes, Member, path_of};
use super::workspace::Crate;
use super::{Id, Item, Name, Role, macros};
use crate::imports::{self, GLOB};
use crate::names::{Entry, described, documentation};
use ra_ap_syntax::ast::{self, AstNode, HasModuleItem, HasName, HasVisibility};
use ra_ap_syntax::{Edition, SourceFile};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Who can see a name, from the fewest to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Access {
    Private,
    /// `pub(crate)`, `pub(super)` and the like.
    Restricted,
    /// `pub` with `#[doc(hidden)]`.
    Hidden,
    Public,
}

/// One name can mean a type or a module, and at the same time a function, a constant or a macro.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Namespace {
    Types,
    Values,
}

/// What a declaration says about a name.
pub enum Meaning {
    /// A definition. Only public definitions and modules have an item.
    Defined(Namespace, Option<Id>),
    /// An import, with the documentation of its `use`.
    Imported { path: Vec<String>, docs: String },
}

#[derive(Default)]
pub struct Module {
    pub parent: Option<Id>,
    /// The path is empty for an inline module.
    pub file: PathBuf,
    /// Whether it or a module around it is `#[doc(hidden)]`.
    pub is_hidden: bool,
    pub declared: BTreeMap<String, Vec<(Access, Meaning)>>,
    /// The paths of the modules that it imports with `*`.
    pub globs: Vec<(Access, Vec<String>)>,
}

/// An `impl` block, with its paths as they are written in `module`.
pub struct Impl {
    pub module: Id,
    pub of: Vec<String>,
    pub gives: Gives,
}

/// What a type gets from an `impl` block.
pub enum Gives {
    Member(Box<Member>),
    /// The members of a trait.
    Trait(Vec<String>),
    /// The members of another type: the target of `Deref` or of a type alias.
    Target(Vec<String>),
}

/// All that the crates declare.
pub struct Tree {
    pub items: Vec<Item>,
    pub modules: BTreeMap<Id, Module>,
    pub impls: Vec<Impl>,
}

/// Where the submodules of a module are.
struct Place {
    /// The folder for `mod name;`.
    folder: PathBuf,
    /// The folder to which `#[path]` is relative.
    base: PathBuf,
}

/// Reads the crates. The first item has the crates as its names.
pub fn read(crates: &[Crate]) -> Tree {
    let mut tree = Tree { items: vec![Item::default()], modules: BTreeMap::new(), impls: vec![] };
    for Crate { name, folder } in crates {
        let item = tree.add_module(name, String::new(), Module::default());
        tree.items[super::CRATES].names.push(Name { name: name.clone(), item, is_hidden: false });
        tree.read_file(item, &folder.join("lib.rs"), folder.clone());
    }
    tree
}

impl Tree {
    /// The module itself and the modules around it. The last is its crate.
    pub fn ancestors(&self, module: Id) -> impl Iterator<Item = Id> {
        std::iter::successors(Some(module), |id| self.modules.get(id)?.parent)
    }

    fn add_module(&mut self, name: &str, docs: String, module: Module) -> Id {
        let (name, signature) = (name.to_owned(), format!("pub mod {name}"));
        let entry = Entry { name, text: signature.clone(), signature, docs, ..Entry::default() };
        self.modules.insert(self.items.len(), module);
        self.items.push(Item::new(entry, Role::Module));
        self.items.len() - 1
    }

    fn declare(&mut self, module: Id, name: String, access: Access, meaning: Meaning) {
        let declared = &mut self.modules.entry(module).or_default().declared;
        declared.entry(name).or_default().push((access, meaning));
    }

    fn read_file(&mut self, module: Id, file: &Path, folder: PathBuf) {
        let text = std::fs::read_to_string(file).unwrap_or_default();
        let source = SourceFile::parse(&text, Edition::Edition2024).tree();
        self.modules.entry(module).or_default().file = file.to_owned();
        let docs = &mut self.items[module].entry.docs;
        *docs = format!("{docs}\n{}", documentation(source.syntax())).trim().to_owned();
        let base = file.parent().unwrap_or(file).to_owned();
        self.read_items(module, &source.items().collect::<Vec<_>>(), &Place { folder, base });
    }

    fn read_items(&mut self, module: Id, items: &[ast::Item], place: &Place) {
        for item in items {
            let attributes = Attributes::of(item.syntax());
            match item {
                _ if attributes.is_for_tests() => {}
                ast::Item::Module(inner) => self.read_module(module, inner, &attributes, place),
                ast::Item::Use(declaration) => self.read_use(module, declaration, &attributes),
                ast::Item::Impl(block) => self.impls.extend(definitions::of_impl(module, block)),
                ast::Item::MacroCall(call) => self.impls.extend(macros::impls(module, call, items)),
                ast::Item::MacroRules(rules) => self.read_macro(module, rules, &attributes),
                _ => self.read_definition(module, item, &attributes),
            }
        }
    }

    /// The imports and submodules of a hidden module are hidden too. Its definitions are not, because rustdoc shows
    /// them where another module exports them.
    fn access(&self, module: Id, item: &impl HasVisibility, attributes: &Attributes) -> Access {
        let most = if self.modules[&module].is_hidden { Access::Hidden } else { Access::Public };
        attributes.access(item).min(most)
    }

    fn read_module(&mut self, parent: Id, item: &ast::Module, attributes: &Attributes, at: &Place) {
        let Some(name) = item.name().map(|name| name.text().to_string()) else { return };
        let is_hidden = attributes.is_hidden() || self.modules[&parent].is_hidden;
        let module = Module { parent: Some(parent), is_hidden, ..Module::default() };
        let inner = item.item_list().map(|list| documentation(list.syntax())).unwrap_or_default();
        let docs = format!("{}\n{inner}", documentation(item.syntax())).trim().to_owned();
        let id = self.add_module(&name, docs, module);
        let (folder, access) = (at.folder.join(&name), self.access(parent, item, attributes));
        self.declare(parent, name, access, Meaning::Defined(Namespace::Types, Some(id)));
        match (item.item_list(), attributes.path().map(|path| at.base.join(path))) {
            (Some(list), path) => {
                let folder = path.unwrap_or(folder);
                let place = Place { base: folder.clone(), folder };
                self.read_items(id, &list.items().collect::<Vec<_>>(), &place);
            }
            (None, Some(file)) => self.read_file(id, &file, file.with_file_name("")),
            (None, None) => {
                let beside = Some(folder.with_extension("rs")).filter(|file| file.exists());
                self.read_file(id, &beside.unwrap_or_else(|| folder.join("mod.rs")), folder);
            }
        }
    }

    fn read_use(&mut self, module: Id, item: &ast::Use, attributes: &Attributes) {
        let (access, docs) = (self.access(module, item, attributes), documentation(item.syntax()));
        for imports::Import { name, path } in imports::of_use(item) {
            if name == GLOB {
                self.modules.entry(module).or_default().globs.push((attributes.access(item), path));
            } else {
                self.declare(module, name, access, Meaning::Imported { path, docs: docs.clone() });
            }
        }
    }

    /// An exported macro belongs to the root of its crate.
    fn read_macro(&mut self, module: Id, item: &ast::MacroRules, attributes: &Attributes) {
        let exported = attributes.has("macro_export").then(|| described(item, "macro", None));
        let Some(entry) = exported.flatten() else { return };
        let access = if attributes.is_hidden() { Access::Hidden } else { Access::Public };
        let meaning = Meaning::Defined(Namespace::Values, Some(self.items.len()));
        let root = self.ancestors(module).last().unwrap_or(module);
        self.declare(root, entry.name.clone(), access, meaning);
        self.items.push(Item::new(entry, Role::Macro));
    }

    fn read_definition(&mut self, module: Id, item: &ast::Item, attributes: &Attributes) {
        let (role, namespace) = match item {
            ast::Item::Struct(_) | ast::Item::Union(_) => (Role::Struct, Namespace::Types),
            ast::Item::Enum(_) => (Role::Enum, Namespace::Types),
            ast::Item::Trait(_) => (Role::Trait, Namespace::Types),
            ast::Item::TypeAlias(_) => (Role::Alias, Namespace::Types),
            ast::Item::Fn(_) => (Role::Function, Namespace::Values),
            ast::Item::Const(_) | ast::Item::Static(_) => (Role::Constant, Namespace::Values),
            _ => return,
        };
        let node = item.syntax();
        let name = ast::AnyHasName::cast(node.clone()).and_then(|it| it.name());
        let Some((name, seen)) = name.zip(ast::AnyHasVisibility::cast(node.clone())) else {
            return;
        };
        let (name, access) = (name.text().to_string(), attributes.access(&seen));
        let public = (access >= Access::Hidden).then(|| definitions::member(node, role)).flatten();
        let id = public.map(|definition| definition.add_to(&mut self.items, None));
        if let ast::Item::TypeAlias(alias) = item
            && let Some(target) = path_of(alias.ty())
        {
            self.impls.push(Impl { module, of: vec![name.clone()], gives: Gives::Target(target) });
        }
        self.declare(module, name, access, Meaning::Defined(namespace, id));
    }
}
