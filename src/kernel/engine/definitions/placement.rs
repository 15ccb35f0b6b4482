//! Places functions in another crate than that of their cell, to keep the identity of types or to save runs of the compiler.

use super::definition::Definition;
use super::scopes::Key;
use super::{Crate, Definitions};
use crate::parse::Kind;
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The length from which a chain of crates that need each other is joined. The compiler loads all of them for each cell.
const CHAIN: usize = 12;

impl Definitions {
    /// Lets a new version of a function stay beside the types of the old version's cell, whose crate then keeps its name.
    pub(super) fn stay_beside_types(&mut self, new: &[Arc<Definition>]) {
        let stays = |old: &&Arc<Definition>| new.iter().all(|it| !old.gives_way_to(it));
        for each in new.iter().filter(|each| each.item.kind == Kind::Function) {
            let old = self.list.iter().find(|old| old.outline.parts == each.outline.parts);
            let key = old.map(|old| self.key_of(old)).filter(|key| {
                let mut others =
                    self.list.iter().filter(|it| it.outline.has_identity).filter(stays);
                others.any(|other| other.head.is_empty() && self.key_of(other) == *key)
            });
            self.placed.insert(each.label(), key.unwrap_or(Key::Cell(each.cell)));
        }
    }

    /// The group in which a definition starts.
    pub(super) fn key_of(&self, definition: &Definition) -> Key {
        let is_function = definition.item.kind == Kind::Function;
        let placed = is_function.then(|| self.placed.get(&definition.label()).copied());
        placed.flatten().unwrap_or(Key::Cell(definition.cell))
    }

    /// The crates that are worth joining: the `fresh` ones, and all that are not joined yet if they form a long chain.
    pub(super) fn to_join<'a>(&self, all: &'a [Crate], fresh: &[&Crate]) -> BTreeSet<&'a String> {
        let mut lengths = BTreeMap::new();
        for found in all {
            let mut own = found.parts.iter().filter(|(_, it)| it.item.kind != Kind::Import);
            if own.all(|(_, it)| it.is_plain_function() && self.key_of(it) == Key::Cell(it.cell)) {
                let below = found.needs.iter().filter_map(|name| lengths.get(name)).max();
                lengths.insert(&found.name, below.unwrap_or(&0) + 1);
            }
        }
        let is_long = lengths.values().any(|length| *length == CHAIN);
        let is_fresh = |name: &String| fresh.iter().any(|it| it.name == *name);
        let names = all.iter().map(|found| &found.name);
        names.filter(|name| is_fresh(name) || is_long && lengths.contains_key(name)).collect()
    }

    /// Joins those of the `chosen` crates that have only plain functions of earlier cells, so that one run of the compiler
    /// compiles them. Returns whether any were joined.
    pub(super) fn join_functions(
        &mut self,
        all: &[Crate],
        chosen: &BTreeSet<&String>,
        cell: CellNumber,
    ) -> bool {
        // A crate's imports apply to all its functions, so only crates with the same imports are joined. Its level of
        // optimisation does too: one function that must be optimised would delay the quick build of all others.
        let kind = |found: &Crate| {
            let all = found.parts.iter().map(|(_, each)| each);
            let (imports, others): (Vec<_>, Vec<_>) =
                all.partition(|it| it.item.kind == Kind::Import);
            let imports = imports.into_iter().filter(|it| it.may_be_trait()).map(Arc::as_ptr);
            let is_plain = others.iter().all(|it| it.is_plain_function() && it.cell != cell);
            (is_plain && chosen.contains(&found.name))
                .then(|| (found.with_polars, found.may_start_quick(), imports.collect::<Vec<_>>()))
        };
        // Crates with another kind of crate between them get different levels, because joining them would make a cycle.
        let mut levels: BTreeMap<_, (usize, Option<_>)> = BTreeMap::new();
        let mut batches: BTreeMap<_, Vec<&Crate>> = BTreeMap::new();
        for found in all {
            let own = kind(found);
            let below = found.needs.iter().filter_map(|name| levels.get(name));
            let level = below
                .map(|(level, kind)| level + usize::from(kind.is_some() && *kind != own))
                .max()
                .unwrap_or(0);
            levels.insert(&found.name, (level, own.clone()));
            if own.is_some() {
                batches.entry((level, own)).or_default().push(found);
            }
        }
        batches.retain(|_, batch| batch.len() > 1);
        for (nth, batch) in batches.values().enumerate() {
            let all = batch.iter().flat_map(|found| &found.parts);
            self.placed.extend(all.map(|(_, each)| (each.label(), Key::Joined(cell, nth))));
        }
        !batches.is_empty()
    }
}
