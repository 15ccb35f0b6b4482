//! Decides which items help lists, and under which paths.

use super::link::UNNAMED;
use super::{CRATE, CRATES, Id, Item, Name, PRELUDE, Role, WITH_POLARS};
use std::collections::{BTreeMap, VecDeque};

/// The modules that only the engine's generated code uses.
const RUNTIME: [&str; 6] = ["allocator", "cell", "runner", "scope", "style", "warm"];

/// Gives each public item its path, its title and its import.
pub fn publish(items: &mut [Item]) {
    let inner = |items: &[Item], of: Id, name: &str| {
        items[of].names.iter().find(|it| it.name == name).map(|it| it.item)
    };
    let roots = [CRATE, WITH_POLARS].iter().filter_map(|name| inner(items, CRATES, name));
    let roots: Vec<Id> = roots.collect();
    let preludes: Vec<Id> = roots.iter().filter_map(|root| inner(items, *root, PRELUDE)).collect();
    for root in &roots {
        let names = items[*root].names.iter_mut();
        names.for_each(|name| name.is_hidden |= RUNTIME.contains(&name.name.as_str()));
        items[*root].path = CRATE.to_owned();
    }
    // Paths through a prelude come last, because they do not tell where an item belongs.
    give_paths(items, &roots, &preludes);
    give_paths(items, &preludes, &[]);
    // A trait that is exported only with `as _` has no path, but cells can call its methods.
    let names = preludes.iter().flat_map(|id| &items[*id].names).filter(|it| it.name == UNNAMED);
    let unnamed: Vec<Id> =
        names.map(|it| it.item).filter(|id| items[*id].path.is_empty()).collect();
    unnamed.iter().for_each(|id| items[*id].path = items[*id].entry.name.clone());
    give_paths(items, &unnamed, &[]);
    give_titles(items, &preludes);
    // The crate for polars and its prelude have the same paths as those that they replace.
    for id in roots.iter().skip(1).chain(preludes.iter().skip(1)) {
        items[*id].is_listed = false;
    }
    hide_unlisted_traits(items);
}

/// Searches breadth first, so that each item gets its shortest path. The modules `closed` are not entered.
fn give_paths(items: &mut [Item], from: &[Id], closed: &[Id]) {
    let mut waiting: VecDeque<Id> = from.iter().copied().collect();
    while let Some(id) = waiting.pop_front() {
        for Name { name, item, is_hidden } in items[id].names.clone() {
            let is_own = items[id].role == Role::Module || items[item].owner == Some(id);
            if is_own && !is_hidden && items[item].path.is_empty() {
                items[item].path = format!("{}::{name}", items[id].path);
                waiting.extend((!closed.contains(&item)).then_some(item));
            }
        }
    }
}

/// An owner has a lower number than its members, so it has its title before they do.
fn give_titles(items: &mut [Item], preludes: &[Id]) {
    let names = preludes.iter().flat_map(|id| &items[*id].names);
    let names = names.filter(|name| !name.is_hidden || name.name == UNNAMED);
    let in_scope: BTreeMap<Id, String> = names.map(|it| (it.item, it.name.clone())).collect();
    for id in 0..items.len() {
        let Item { entry, owner, path, .. } = &items[id];
        let (title, import) = match (owner, in_scope.get(&id)) {
            _ if path.is_empty() => continue,
            (Some(owner), _) => {
                let is_usable = in_scope.contains_key(owner);
                let Item { title, import, .. } = &items[*owner];
                let import = if is_usable { String::new() } else { import.clone() };
                (format!("{title}::{}", entry.name), import)
            }
            (None, Some(name)) if name != UNNAMED => (name.clone(), String::new()),
            (None, _) if !path.contains("::") => (path.clone(), String::new()),
            (None, _) => (path.clone(), path.clone()),
        };
        let item = &mut items[id];
        (item.title, item.import, item.is_listed) = (title, import, true);
    }
}

/// A cell cannot call the methods of a trait that it cannot import.
fn hide_unlisted_traits(items: &mut [Item]) {
    let is_unlisted = |id: Id| items[id].role == Role::Trait && !items[id].is_listed;
    let hidden: Vec<bool> = items.iter().map(|it| it.owner.is_some_and(is_unlisted)).collect();
    for item in items.iter_mut().filter(|item| item.role != Role::Trait) {
        item.names.iter_mut().for_each(|name| name.is_hidden |= hidden[name.item]);
    }
}
