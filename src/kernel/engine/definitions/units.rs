//! The units of a session: how definitions are divided into them, and how they are removed.

use super::definition::{Definition, last_of_each};
pub use super::reach::{Mentioned, Reach};
use super::text::{derived, form_of, parse};
pub use super::unit::{Digest, Unit, digest};
use super::{Definitions, Pinned};
use crate::parse::{Item, Kind, code};
use pillars_jupyter::CellNumber;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What happens to the earlier definitions of a cell that runs again.
#[derive(Clone, Debug, Default)]
pub struct Replacing {
    /// Whether the cell's statics start afresh.
    pub resets_statics: bool,
    /// The units that are removed, unless the cell defines them anew.
    pub leftovers: BTreeSet<Digest>,
    /// The definitions of other cells that these units had displaced.
    pub restored: Written,
}

/// Definitions as a cell has them, whether they are in the session or not.
#[derive(Clone, Debug, Default)]
pub struct Written(pub(super) Vec<Arc<Definition>>);

impl Written {
    pub fn new(items: &[Item], cell: CellNumber) -> Self {
        let mut all = items.iter().map(|item| Definition::new(item.clone(), cell)).collect();
        last_of_each(&mut all);
        Self(all.into_iter().map(Arc::new).collect())
    }

    pub fn units(&self) -> impl Iterator<Item = &Unit> {
        self.0.iter().flat_map(|definition| definition.units()).map(Arc::as_ref)
    }

    /// Adds the unit of `other` that has this key.
    pub fn take_from(&mut self, other: &Self, key: &str) {
        for of in &other.0 {
            let Some(unit) = of.units().iter().find(|unit| unit.key == key) else { continue };
            self.0.extend(if of.is_inherent() { of.only(&unit.name) } else { Some(of.clone()) });
        }
    }

    /// The units with statics that can change, as far as the session has compiled such statics.
    pub fn stateful<'a>(&'a self, session: &'a Definitions) -> impl Iterator<Item = &'a Unit> {
        self.0
            .iter()
            .filter(|of| session.state_of(of).is_some())
            .flat_map(|of| of.units())
            .map(Arc::as_ref)
    }
}

impl Definition {
    pub(super) fn is_inherent(&self) -> bool {
        !self.head.is_empty() && !self.is_of_trait()
    }

    fn as_unit(&self, name: String) -> Unit {
        let signature = digest(code::shape(&self.outline.signature));
        let digest = digest(form_of(&parse(&self.item.piece.text)));
        let names = self.names().into_iter().chain(&self.inner).chain(&self.methods);
        let gives = names.cloned().collect();
        let key = if self.is_inherent() { format!("{} {name}", self.head) } else { name.clone() };
        Unit {
            name,
            key,
            digest,
            signature,
            is_import: self.item.kind == Kind::Import,
            gives,
            words: self.words.clone(),
            calls: self.calls.clone(),
        }
    }

    pub(super) fn units(&self) -> &[Arc<Unit>] {
        self.units.get_or_init(|| match self.is_inherent() {
            true => {
                let member = |name: String| Some(self.only(&name)?.as_unit(name));
                self.members().into_iter().filter_map(member).map(Arc::new).collect()
            }
            false => {
                // Each `derive` is a unit, so that adding one changes no other.
                let derived = derived(&self.item.piece.text).filter(|it| *it != "Debug");
                let of_derive = |it| Unit {
                    digest: digest((self.display_name(), it)),
                    ..self.as_unit(self.display_name())
                };
                derived
                    .map(of_derive)
                    .chain([self.as_unit(self.display_name())])
                    .map(Arc::new)
                    .collect()
            }
        })
    }
}

impl Definitions {
    fn current(&self) -> impl Iterator<Item = &Arc<Definition>> {
        self.list.iter().chain(self.pinned.iter().map(|each| &each.function))
    }

    /// All definitions, also those that do not compile at the moment.
    pub(super) fn all(&self) -> impl Iterator<Item = &Arc<Definition>> {
        self.current().chain(&self.waiting)
    }

    /// All units.
    pub fn units(&self) -> impl Iterator<Item = &Unit> {
        self.all().flat_map(|of| of.units()).map(Arc::as_ref)
    }

    /// Adds definitions without compiling them.
    pub fn assume(&mut self, written: &Written) {
        self.add(&written.0);
    }

    /// The replaced units that one of these functions still uses, each with the function's cell.
    pub fn kept_for(&self, functions: &BTreeSet<Digest>) -> Vec<(&Unit, CellNumber)> {
        let is_used =
            |it: &&Pinned| it.function.units().iter().any(|it| functions.contains(&it.digest));
        let older = self.pinned.iter().filter(is_used).flat_map(|Pinned { function, with }| {
            with.iter().flat_map(|of| of.units()).map(|unit| (&**unit, function.cell))
        });
        older.collect()
    }

    /// The user's types and traits for which a definition may hide `impl`s.
    pub(super) fn implemented_by(&self, of: &Definition) -> BTreeSet<String> {
        if !of.may_hide_impls() {
            return BTreeSet::new();
        }
        let mut named = of.words.clone();
        let mut macros: Vec<_> = self.current().filter(|it| it.item.kind == Kind::Macro).collect();
        while let Some(at) =
            macros.iter().position(|it| it.names().iter().any(|name| named.contains(*name)))
        {
            named.extend(macros.swap_remove(at).words.iter().cloned());
        }
        named.retain(|name| name.starts_with(char::is_uppercase) && self.defines(name));
        named
    }

    /// Removes the units with these digests, and returns their names.
    pub(super) fn remove_units(&mut self, digests: &BTreeSet<Digest>) -> BTreeSet<String> {
        let mut gone = BTreeSet::new();
        let mut rest = |of: &Arc<Definition>| {
            let units = of.units().iter().filter(|unit| digests.contains(&unit.digest));
            let names: Vec<String> = units.map(|unit| unit.name.clone()).collect();
            gone.extend(names.iter().cloned());
            match (names.is_empty(), of.is_inherent()) {
                (true, _) => Some(of.clone()),
                (false, true) => of.without(&names),
                (false, false) => None,
            }
        };
        if !digests.is_empty() {
            self.list = self.list.iter().filter_map(&mut rest).collect();
            self.waiting = self.waiting.iter().filter_map(&mut rest).collect();
            self.pinned.retain(|each| rest(&each.function).is_some());
        }
        gone
    }
}
