//! Finds what a path means in a module, by Rust's rules: definitions and named imports come before globs.

use super::tree::{Access, Meaning, Namespace, Tree};
use super::{CRATES, Id};
use std::collections::BTreeSet;

/// What a name means.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Target<'a> {
    Item(Id),
    /// A definition that is not public.
    Private,
    /// Something outside the workspace, with the path and the documentation of its import.
    Foreign(&'a [String], &'a str),
}

/// The meaning of a name, and who can see the name.
pub type Binding<'a> = (Access, Target<'a>);

pub struct Resolver<'a> {
    tree: &'a Tree,
    /// The look-ups in progress. Imports may form cycles, so a look-up that meets itself finds nothing.
    open: Vec<(Id, &'a str, Namespace)>,
}

impl<'a> Resolver<'a> {
    pub fn new(tree: &'a Tree) -> Self {
        Self { tree, open: vec![] }
    }

    /// The module, type or trait at a path that is written in `module`.
    pub fn item(&mut self, module: Id, path: &'a [String]) -> Option<Id> {
        match self.path(module, path, Namespace::Types)? {
            (_, Target::Item(id)) => Some(id),
            _ => None,
        }
    }

    /// All names that `module` declares or re-exports with a glob.
    pub fn names(&mut self, module: Id) -> BTreeSet<&'a str> {
        let tree = self.tree;
        let declared = self.with_globs(module).into_iter().map(|id| &tree.modules[&id].declared);
        declared.flat_map(|names| names.keys().map(String::as_str)).collect()
    }

    /// A module, and those whose names it re-exports with globs.
    pub fn with_globs(&mut self, module: Id) -> BTreeSet<Id> {
        let (mut seen, mut waiting) = (BTreeSet::new(), vec![module]);
        while let Some(id) = waiting.pop() {
            let Some(module) = self.tree.modules.get(&id).filter(|_| seen.insert(id)) else {
                continue;
            };
            let globs = module.globs.iter().filter(|(access, _)| *access >= Access::Hidden);
            waiting.extend(globs.filter_map(|(_, path)| self.item(id, path)));
        }
        seen
    }

    /// What a name means in a module.
    pub fn name(&mut self, module: Id, name: &'a str, space: Namespace) -> Option<Binding<'a>> {
        if self.open.contains(&(module, name, space)) {
            return None;
        }
        self.open.push((module, name, space));
        let found =
            self.declared(module, name, space).or_else(|| self.by_glob(module, name, space));
        self.open.pop();
        found
    }

    fn declared(&mut self, module: Id, name: &str, space: Namespace) -> Option<Binding<'a>> {
        let declarations = self.tree.modules.get(&module)?.declared.get(name)?;
        declarations.iter().find_map(|(access, meaning)| match meaning {
            Meaning::Defined(own, id) => {
                (*own == space).then_some((*access, id.map_or(Target::Private, Target::Item)))
            }
            Meaning::Imported { path, docs } if self.start(module, path.first()?).is_none() => {
                Some((*access, Target::Foreign(path, docs)))
            }
            Meaning::Imported { path, docs } => {
                let (inner, mut target) = self.path(module, path, space)?;
                if let Target::Foreign(path, "") = target {
                    target = Target::Foreign(path, docs);
                }
                Some((inner.min(*access), target))
            }
        })
    }

    /// If several globs have the name, the most visible one counts.
    fn by_glob(&mut self, module: Id, name: &'a str, space: Namespace) -> Option<Binding<'a>> {
        let tree = self.tree;
        let found = tree.modules.get(&module)?.globs.iter().filter_map(|(access, path)| {
            let from = self.item(module, path)?;
            let (inner, target) = self.name(from, name, space)?;
            let is_visible = inner > Access::Private || tree.ancestors(module).any(|id| id == from);
            is_visible.then_some((inner.min(*access), target))
        });
        found.max_by_key(|(access, _)| *access)
    }

    fn path(&mut self, module: Id, path: &'a [String], space: Namespace) -> Option<Binding<'a>> {
        match path.split_last()? {
            (only, []) if space == Namespace::Types => self.start(module, only),
            (only, []) => self.name(module, only, space),
            (last, before) => {
                let inner = self.item(module, before)?;
                if last == "super" {
                    self.start(inner, last)
                } else {
                    self.name(inner, last, space)
                }
            }
        }
    }

    /// What the first segment of a path means. Returns `None` for a crate outside the workspace.
    fn start(&mut self, module: Id, name: &'a str) -> Option<Binding<'a>> {
        let id = match name {
            "crate" => self.tree.ancestors(module).last()?,
            "self" => module,
            "super" => self.tree.modules.get(&module)?.parent?,
            _ => match self.tree.items[CRATES].names.iter().find(|it| it.name == name) {
                Some(root) => root.item,
                None => return self.name(module, name, Namespace::Types),
            },
        };
        Some((Access::Public, Target::Item(id)))
    }
}
