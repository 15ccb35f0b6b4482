//! The units of a session: which of them some code may use, and how they are removed.

use super::Definitions;
use super::definition::Definition;
use super::text::{derived, form_of, parse};
pub use super::unit::{Digest, Unit, digest};
use crate::parse::{Item, Kind, has_word};
use pillars_jupyter::CellNumber;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Words of code that turns a value into text.
const FORMATS: [&str; 4] = ["format", "to_string", "write", "writeln"];

/// What happens to the earlier definitions of a cell that runs again.
#[derive(Clone, Debug, Default)]
pub struct Replacing {
    /// Whether the cell's statics start afresh.
    pub resets_statics: bool,
    /// The units that are removed, unless the cell defines them anew.
    pub leftovers: BTreeSet<Digest>,
}

/// A unit that some code may use.
#[derive(Clone, Copy, Debug)]
pub struct Reached<'a> {
    pub unit: &'a Unit,
    /// The cell that defined it.
    pub cell: CellNumber,
    /// Whether it has a static that can change.
    pub has_state: bool,
    /// If it has been replaced, the cell of the function that still uses it.
    pub kept_for: Option<CellNumber>,
}

impl Reached<'_> {
    /// A digest that differs for each run of the cell that defines the unit.
    pub fn instance(&self) -> Digest {
        digest((self.unit.digest, format!("{:?}", self.cell)))
    }
}

/// The digests of the units in these items.
pub fn digests_of(items: &[Item]) -> BTreeSet<Digest> {
    let each = items.iter().map(|item| Definition::new(item.clone(), CellNumber::default()));
    each.flat_map(|it| it.units().iter().map(|unit| unit.digest).collect::<Vec<_>>()).collect()
}

impl Definition {
    fn is_inherent(&self) -> bool {
        !self.head.is_empty() && !self.is_of_trait()
    }

    fn as_unit(&self, name: String) -> Unit {
        let digest = digest(form_of(&parse(&self.item.piece.text)));
        let names = self.names().into_iter().chain(&self.inner).chain(&self.methods);
        let gives = names.cloned().collect();
        Unit { name, digest, gives, words: self.words.clone(), calls: self.calls.clone() }
    }

    fn units(&self) -> &[Unit] {
        self.units.get_or_init(|| match self.is_inherent() {
            true => {
                let member = |name: String| Some(self.only(&name)?.as_unit(name));
                self.members().into_iter().filter_map(member).collect()
            }
            false => {
                // Each `derive` is a unit, so that adding one changes no other.
                let derived = derived(&self.item.piece.text).filter(|it| *it != "Debug");
                let of_derive = |it| Unit {
                    digest: digest((self.display_name(), it)),
                    ..self.as_unit(self.display_name())
                };
                derived.map(of_derive).chain([self.as_unit(self.display_name())]).collect()
            }
        })
    }
}

/// What some code mentions, directly or through the units that it reaches.
#[derive(Clone, Debug, Default)]
pub struct Mentioned {
    pub words: BTreeSet<String>,
    pub calls: BTreeSet<String>,
}

impl Mentioned {
    /// Adds what a unit mentions.
    pub fn add(&mut self, unit: &Unit) {
        self.words.extend(unit.words.iter().cloned());
        self.calls.extend(unit.calls.iter().cloned());
    }
}

impl Definitions {
    fn current(&self) -> impl Iterator<Item = &Arc<Definition>> {
        self.list.iter().chain(self.pinned.iter().map(|each| &each.function))
    }

    fn reached<'a>(&self, of: &Definition, unit: &'a Unit) -> Reached<'a> {
        Reached { unit, cell: of.cell, has_state: self.state_of(of).is_some(), kept_for: None }
    }

    /// All units, also those that do not compile at the moment.
    pub fn units(&self) -> impl Iterator<Item = Reached<'_>> {
        let all = self.current().chain(&self.waiting);
        all.flat_map(|of| of.units().iter().map(|unit| self.reached(of, unit)))
    }

    /// The units whose text may matter to code that mentions this.
    pub fn reach(&self, mut mentioned: Mentioned) -> Vec<Reached<'_>> {
        let current = self.current().map(|of| (of, None));
        let older =
            self.pinned.iter().flat_map(|it| it.with.iter().map(|of| (of, Some(&it.function))));
        let all = current.chain(older);
        let mut open: Vec<_> = all
            .flat_map(|(of, user)| of.units().iter().map(move |unit| (of, unit, user)))
            .collect();
        let own: BTreeSet<&String> = self
            .current()
            .filter(|it| it.item.kind != Kind::Import)
            .flat_map(|it| it.names())
            .collect();
        let mut found = vec![];
        loop {
            let is_named =
                |of: &Definition| of.names().iter().any(|it| mentioned.words.contains(*it));
            let reached = open.extract_if(.., |(of, unit, user)| {
                let is_hidden = || {
                    of.item.kind == Kind::MacroCall
                        && !self.implemented_by(of).is_disjoint(&mentioned.words)
                };
                user.is_none_or(|user| is_named(user))
                    && (matters(of, unit, &mentioned, &own) || is_hidden())
            });
            let reached: Vec<_> = reached.collect();
            if reached.is_empty() {
                return found;
            }
            for (of, unit, user) in reached {
                mentioned.add(unit);
                mentioned.words.extend(of.names().into_iter().cloned());
                found.push(Reached { kept_for: user.map(|it| it.cell), ..self.reached(of, unit) });
            }
        }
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

/// Whether a unit of the definition `of` may matter. `own` has the names that the user has defined.
fn matters(of: &Definition, unit: &Unit, mentioned: &Mentioned, own: &BTreeSet<&String>) -> bool {
    let Mentioned { words, calls } = mentioned;
    let Kind::Implementation([_, header]) = &of.item.kind else {
        // A variant or a function of a module may have been imported by a glob.
        let mut names = of.names().into_iter().chain(&of.inner);
        return names.any(|name| words.contains(name)) || !of.methods.is_disjoint(calls);
    };
    // The user's types in the header, and the trait if it is the user's.
    let is_met = header.iter().filter(|it| own.contains(it)).all(|it| words.contains(it));
    if of.is_inherent() {
        return is_met && calls.contains(&unit.name);
    }
    let only_formats = ["Debug", "Display"].iter().any(|it| has_word(&of.head, it));
    is_met && (!only_formats || FORMATS.iter().any(|it| words.contains(*it) || calls.contains(*it)))
}
