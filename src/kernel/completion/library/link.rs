//! Resolves the declarations, so that modules have their exports and types have their methods.

use super::resolve::{Resolver, Target};
use super::tree::{Access, Gives, Impl, Meaning, Namespace, Tree};
use super::{Id, Item, Name, Role};
use crate::names::Entry;

/// The name of a trait that is imported with `as _`.
pub const UNNAMED: &str = "_";

/// The items of the tree, each with the names inside it.
pub fn link(mut tree: Tree) -> Vec<Item> {
    let impls = std::mem::take(&mut tree.impls);
    let mut resolver = Resolver::new(&tree);
    let mut items = tree.items.clone();
    for id in tree.modules.keys().copied() {
        let mut names = exports(&tree, id, &mut resolver, &mut items);
        names.extend(unnamed(&tree, id, &mut resolver));
        items[id].names = names;
    }
    let ends = impls.iter().map(|Impl { module, of, gives }| {
        let other = match gives {
            Gives::Trait(path) | Gives::Target(path) => resolver.item(*module, path),
            Gives::Member(_) => None,
        };
        (resolver.item(*module, of), other)
    });
    let ends: Vec<_> = ends.collect();
    let impls = impls.into_iter().zip(ends);
    give(&mut items, impls.filter_map(|(it, (of, other))| Some((of?, it.gives, other))).collect());
    items
}

/// The public names of a module. Its private submodules count as hidden names, because the compiler's paths pass
/// through them.
fn exports<'a>(
    tree: &'a Tree,
    module: Id,
    resolver: &mut Resolver<'a>,
    items: &mut Vec<Item>,
) -> Vec<Name> {
    let mut names = vec![];
    for name in resolver.names(module).into_iter().filter(|name| *name != UNNAMED) {
        for space in [Namespace::Types, Namespace::Values] {
            let Some((access, target)) = resolver.name(module, name, space) else { continue };
            let is_inner = |id| tree.modules.get(&id).is_some_and(|it| it.parent == Some(module));
            let item = match target {
                Target::Item(id) if access >= Access::Hidden || is_inner(id) => id,
                Target::Foreign(path, docs) if access >= Access::Hidden => {
                    foreign(items, tree.items.len(), path, docs)
                }
                _ => continue,
            };
            names.push(Name { name: name.to_owned(), item, is_hidden: access != Access::Public });
        }
    }
    names.dedup();
    names
}

/// The traits that a module re-exports with `as _`, also through a glob.
fn unnamed<'a>(tree: &'a Tree, module: Id, resolver: &mut Resolver<'a>) -> Vec<Name> {
    let mut names = vec![];
    for from in resolver.with_globs(module) {
        let declarations = tree.modules[&from].declared.get(UNNAMED).into_iter().flatten();
        let traits = declarations.filter_map(|declaration| match declaration {
            (Access::Public, Meaning::Imported { path, .. }) => resolver.item(from, path),
            _ => None,
        });
        names.extend(traits.map(|item| Name { name: UNNAMED.to_owned(), item, is_hidden: true }));
    }
    names
}

/// The item that stands for a path outside the workspace. Such items have numbers from `first` on.
fn foreign(items: &mut Vec<Item>, first: Id, path: &[String], docs: &str) -> Id {
    let (name, text) = (path.last().cloned().unwrap_or_default(), path.join("::"));
    if let Some(known) = (first..items.len()).find(|id| items[*id].entry.text == text) {
        if !docs.is_empty() {
            items[known].entry.docs = docs.to_owned();
        }
        return known;
    }
    let (signature, docs) = (format!("pub use {text}"), docs.to_owned());
    items.push(Item::new(Entry { name, signature, docs, text, ..Entry::default() }, Role::Foreign));
    items.len() - 1
}

/// Adds members to types. Each block comes with its type, and with the trait or the target that it names.
fn give(items: &mut Vec<Item>, mut blocks: Vec<(Id, Gives, Option<Id>)>) {
    // A type must have its own members before it passes them on.
    blocks.sort_by_key(|(_, gives, _)| match gives {
        Gives::Member(_) => 0,
        Gives::Trait(_) => 1,
        Gives::Target(_) => 2,
    });
    for (of, gives, other) in blocks {
        let given = match gives {
            Gives::Member(member) => {
                member.add_to(items, Some(of));
                continue;
            }
            Gives::Trait(_) | Gives::Target(_) => {
                other.map_or(vec![], |id| items[id].names.clone())
            }
        };
        // A method shadows those of the same name that come later, and so does a field. A hidden one does not hide a
        // listed one, such as a trait's method that forwards to it.
        let is_field = |name: &Name| items[name.item].role == Role::Field;
        let is_new = |new: &Name| {
            let mut old = items[of].names.iter().filter(|old| !old.is_hidden || new.is_hidden);
            !old.any(|old| old.name == new.name && is_field(old) == is_field(new))
        };
        let new: Vec<Name> = given.into_iter().filter(is_new).collect();
        items[of].names.extend(new);
    }
}
