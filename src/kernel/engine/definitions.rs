//! The definitions of a session. Together they are one program, as if they stood in one file, where a later definition of a
//! name replaces the earlier one. Five rules apply to a change:
//!
//! - Code that names the changed definition, or calls a method of a changed trait, is compiled again (`scopes`, `crates`).
//! - If that fails, a function keeps the definitions that it used before, and anything else is set aside until it compiles
//!   again (`fit`).
//! - A variable gets the newest version of its type that has the memory layout with which its value was made (`versions`).
//! - Statics keep their values and types their identity (`identity`); if they cannot, the cell says so (`resets`). But
//!   the statics of a cell that runs again start afresh.
//! - An import that is used without being named, such as a trait, counts for definitions that are made after it (`scopes`).
//!
//! The program is split into crates, because compiling all of it for each change would be slow. No
//! code marks a crate as outdated, since a change gives it a new name (`crates`). To recompile more,
//! add a dependency in `Scopes::needs_of`. Plain functions of several cells are joined into one crate
//! when they must be compiled again, or form a long chain (`placement`). Some functions beside a
//! protocol get crates of their own (`apart`).
//!
//! Inside a generic type such as `Peekable`, a type's layout includes the associated types and
//! constants of its `impl`s.

mod apart;
mod content;
mod crates;
mod definition;
mod expansion;
mod fit;
mod identity;
mod imports;
mod interfaces;
mod needs;
mod placement;
mod projection;
mod reach;
mod resets;
mod scopes;
#[cfg(test)]
mod tests;
mod text;
mod unit;
pub mod units;
mod versions;

use crate::compiler::{Failure, Needed};
use crate::lines::Lines;
use crate::parse::{Item, Kind, Piece};
use crate::polars::{self, Attached};
use crate::sharing::Sharer;
use crates::{Crate, Text, crates};
use definition::Definition;
pub use needs::Needs;
use pillars_deps::Deps;
use pillars_jupyter::CellNumber;
use scopes::{Key, Place, Scopes};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What remains of an `impl` after a later `impl` with the same header.
pub fn remainder(old: Item, new: &Item) -> Option<Item> {
    let cell = CellNumber::default();
    let remaining =
        Arc::new(Definition::new(old, cell)).beside(&Definition::new(new.clone(), cell))?;
    Some(remaining.item.clone())
}

/// The definitions of a session.
#[derive(Clone, Debug, Default)]
pub struct Definitions {
    /// The current definitions and imports, in the order that they would have in one file.
    list: Vec<Arc<Definition>>,
    /// Functions that keep using older definitions.
    pinned: Vec<Pinned>,
    /// Definitions that do not compile with the others at the moment.
    waiting: Vec<Arc<Definition>>,
    /// All crates that the session has compiled, by name. Older variables need older crates.
    crates: BTreeMap<String, Arc<Crate>>,
    /// For each current name, the crates that define it.
    homes: BTreeMap<String, BTreeSet<String>>,
    /// The current crates, as they were last compiled.
    current: BTreeMap<String, needs::Built>,
    /// The groups of functions, by their cells and names.
    placed: BTreeMap<(CellNumber, Option<String>), Key>,
    /// The statics and types that existed when resets were last reported.
    instances: resets::Instances,
    /// The paths of all statics so far that can change, each with whether a macro hides it.
    stateful: BTreeMap<String, bool>,
    /// Macros of added crates that have expanded to statements, so that the compiler need not be asked again.
    statement_macros: BTreeSet<String>,
    /// Crates that the user has added with `:dep`.
    pub deps: Deps,
    /// The library with polars, once a cell has used it.
    pub polars: Option<Attached>,
    /// Cells that need polars to compile, although they use only names that might not refer to polars, such as `mean`.
    pub with_polars: BTreeSet<CellNumber>,
}

/// A function that does not compile with a changed definition, and the older definitions that it uses instead.
#[derive(Clone, Debug)]
struct Pinned {
    function: Arc<Definition>,
    with: Vec<Arc<Definition>>,
}

/// The beginning of a program: the header, and the imports of all names that the program uses.
#[derive(Debug)]
pub struct Scope {
    /// The text.
    pub text: String,
    /// The session's crates that the text imports.
    pub crates: BTreeSet<String>,
    /// For each import that the user wrote: its line in the text, its cell, and the import.
    pub places: Vec<(usize, CellNumber, Piece)>,
    /// Whether one of these imports is from polars.
    pub with_polars: bool,
}

/// Why code did not compile.
#[derive(Debug)]
pub struct Refused {
    /// The compiler's errors, or the reason why it could not run.
    pub failure: Failure,
    /// Maps lines of the refused source to lines of cells.
    pub lines: Lines,
}

impl Definitions {
    fn scopes(&self) -> Scopes {
        let place = |definition: &Arc<Definition>, set, is_older| Place {
            definition: definition.clone(),
            set,
            is_older,
            key: self.key_of(definition),
        };
        let list = self.list.iter().map(|each| place(each, None, false));
        let pinned = self.pinned.iter().enumerate().flat_map(|(set, Pinned { function, with })| {
            let older = with.iter().map(move |each| place(each, Some(set), true));
            older.chain([place(function, Some(set), false)])
        });
        Scopes::new(list.chain(pinned).collect())
    }

    /// Maps each defined name to the text of its definition.
    pub fn texts(&self) -> BTreeMap<String, String> {
        let all = self.list.iter().chain(self.pinned.iter().map(|each| &each.function));
        let defined = all.filter(|each| each.item.kind != Kind::Import);
        let texts = defined.flat_map(|each| {
            let text = each.item.piece.text.trim();
            each.names().into_iter().map(move |name| (name.clone(), text.to_owned()))
        });
        texts.collect()
    }

    /// The newest version of each definition with its cell, also of those that do not compile at the moment.
    pub fn items(&self) -> impl Iterator<Item = (CellNumber, &Item)> {
        let all = self.list.iter().chain(self.pinned.iter().map(|each| &each.function));
        all.chain(&self.waiting).map(|each| (each.cell, &each.item))
    }

    /// What the definitions tell about shared state, also the older ones that some function keeps using.
    pub fn sharers(&self) -> Vec<&Sharer> {
        let pinned = self.pinned.iter().flat_map(|it| it.with.iter().chain([&it.function]));
        let all = self.list.iter().chain(pinned);
        all.map(|it| it.sharer.get_or_init(|| Sharer::of(&it.item))).collect()
    }

    /// All current imports and definitions, as the text of one file.
    pub fn source(&self) -> String {
        let all = self.list.iter().chain(self.pinned.iter().map(|each| &each.function));
        let (imports, others): (Vec<_>, Vec<_>) =
            all.partition(|each| each.item.kind == Kind::Import);
        let all = imports.into_iter().chain(others);
        all.map(|each| format!("{}\n", each.item.piece.text.trim())).collect()
    }

    /// The beginning of a program that contains the words `mentioned`. It has every import of the cell `own`, also unused ones,
    /// so that a wrong import is reported by its own cell.
    pub fn scope(&self, mentioned: &BTreeSet<String>, own: CellNumber, has_polars: bool) -> Scope {
        let scopes = self.scopes();
        let mut mentioned = mentioned.clone();
        let mut own_imports = BTreeSet::new();
        for (at, place) in scopes.places.iter().enumerate() {
            let definition = &place.definition;
            if definition.item.kind == Kind::Import && definition.cell == own {
                own_imports.insert(at);
                mentioned.extend(definition.words.iter().cloned());
            }
        }
        let needs = scopes.needs_of(None, &mentioned, &mentioned, own, has_polars);
        let imports = needs.imports.union(&own_imports).copied().collect();
        let mut text = Text::default();
        text.imports(&scopes, &imports);
        let homes: BTreeMap<usize, String> = needs
            .definitions
            .iter()
            .filter_map(|at| Some((*at, self.home(scopes.definition(*at))?)))
            .collect();
        let found = homes.keys().copied().collect();
        text.scope(&scopes, &found, &homes);
        let places = text.parts.iter().map(|(range, definition)| {
            (range.start, definition.cell, definition.item.piece.clone())
        });
        let with_polars = text.parts.iter().any(|(_, import)| self.uses_polars(import));
        Scope {
            places: places.collect(),
            text: text.text,
            crates: homes.into_values().collect(),
            with_polars,
        }
    }

    /// The crate that contains this definition.
    fn home(&self, definition: &Definition) -> Option<String> {
        let homes = definition.names().into_iter().filter_map(|name| self.homes.get(name));
        let mut homes = homes.flatten();
        let has = |name: &&String| {
            let parts = &self.crates[*name].parts;
            parts.iter().any(|(_, each)| std::ptr::eq(&**each, definition))
        };
        homes.find(has).cloned()
    }

    /// Whether the session has statics, whose values live outside of variables.
    pub fn has_statics(&self) -> bool {
        self.list.iter().any(|each| each.has_static())
    }

    /// The texts of those of these crates that hold definitions.
    pub fn texts_of(&self, crates: &[Needed]) -> impl Iterator<Item = &str> {
        crates.iter().filter_map(|needed| Some(&*self.crates.get(&needed.name)?.text))
    }

    /// Maps lines of a crate's file to lines of cells.
    pub fn lines_of_file(&self, file: &str) -> Option<Lines> {
        let name = file.rsplit('/').next()?.strip_suffix(".rs")?;
        self.crates.get(name).map(|found| found.lines())
    }

    pub fn defines(&self, name: &String) -> bool {
        self.list.iter().any(|each| each.names().contains(name))
    }

    /// Of these names from polars, the ones that the user has not defined. Empty if the user has added another polars.
    pub fn left_to_polars(&self, names: BTreeSet<String>) -> BTreeSet<String> {
        match self.has_other_polars() {
            true => BTreeSet::new(),
            false => names.into_iter().filter(|name| !self.defines(name)).collect(),
        }
    }

    /// Whether code with these names certainly uses polars. A name that the user has defined does not count.
    pub fn mean_polars(&self, names: &BTreeSet<String>) -> bool {
        let mut names = names.iter().filter(|name| polars::is_certain(name));
        !self.has_other_polars() && names.any(|name| !self.defines(name))
    }

    /// Whether one of these crates uses polars.
    pub fn use_polars<'a>(&self, crates: impl IntoIterator<Item = &'a String>) -> bool {
        let mut crates = crates.into_iter().filter_map(|name| self.crates.get(name));
        crates.any(|found| found.with_polars)
    }

    fn uses_polars(&self, definition: &Definition) -> bool {
        self.mean_polars(&definition.polars)
            || self.with_polars.contains(&definition.cell) && !definition.polars.is_empty()
    }

    /// Whether the user has added a build of polars with `:dep`, instead of using the prebuilt one.
    fn has_other_polars(&self) -> bool {
        self.deps.imports().iter().any(|import| import.name == "polars")
    }

    /// Splits the current definitions into crates, and updates `homes`. `before` is the session before the cell.
    fn split_into_crates(&mut self, before: &Self) -> Vec<Crate> {
        let scopes = self.scopes();
        let uses_polars = |definition: &Definition| self.uses_polars(definition);
        let (found, homes) = crates(&scopes, before, &uses_polars);
        self.homes.clear();
        for (at, home) in homes {
            if !scopes.places[at].is_older {
                for name in scopes.definition(at).names() {
                    self.homes.entry(name.clone()).or_default().insert(home.clone());
                }
            }
        }
        found
    }
}
