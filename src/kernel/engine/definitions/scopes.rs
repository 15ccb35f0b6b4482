//! Name resolution for the definitions of a session: which definition a word refers to, and which definitions need which.

mod associated;

use super::definition::{Definition, is_of_type};
use super::projection::may_project;
use crate::compiler::uses_files_or_env;
use crate::parse::symbols::Static;
use crate::parse::{Kind, has_word, words};
use crate::process::statics::PREFIX;
use pillars_jupyter::CellNumber;
use sha2::{Digest, Sha256};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Identifies an initial group of definitions. Groups that need each other are merged into one crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// The definitions of a cell.
    Cell(CellNumber),
    /// A static has its own group, so that it is not compiled again with the other definitions of its cell.
    Static(usize),
    /// Functions that are kept apart from the protocol of their cell, by the first of them.
    Apart(usize),
    /// A function with the older definitions that it keeps using.
    Set(usize),
    /// Functions of earlier cells that this cell has caused to be compiled again.
    Joined(CellNumber, usize),
}

/// A definition and its scope.
#[derive(Clone, Debug)]
pub struct Place {
    /// The definition.
    pub definition: Arc<Definition>,
    /// A number shared by a function and the older definitions that it keeps using.
    pub set: Option<usize>,
    /// Whether this is such an older definition. Only its function can see it.
    pub is_older: bool,
    /// The group in which it starts, unless it is in a set.
    pub key: Key,
}

/// The definitions and imports that a text uses.
#[derive(Debug, Default)]
pub struct Uses {
    /// Indices of definitions.
    pub definitions: BTreeSet<usize>,
    /// Indices of imports.
    pub imports: BTreeSet<usize>,
}

/// All that this group or definition needs, directly or not, and itself.
pub fn reach<T: Copy + Ord>(from: T, needs: &dyn Fn(T) -> Vec<T>) -> BTreeSet<T> {
    let (mut open, mut seen) = (vec![from], BTreeSet::from([from]));
    while let Some(key) = open.pop() {
        open.extend(needs(key).into_iter().filter(|next| seen.insert(*next)));
    }
    seen
}

/// The definitions, with lookup tables.
pub struct Scopes {
    /// All definitions, in the order that they would have in one file.
    pub places: Vec<Place>,
    by_name: BTreeMap<String, Vec<usize>>,
    /// Traits, by the names of their methods.
    by_method: BTreeMap<String, Vec<usize>>,
    /// `impl`s, by the names of their associated constants and types.
    by_member: BTreeMap<String, Vec<usize>>,
    /// Types whose `derive` may generate more types.
    by_derive: Vec<usize>,
    /// For each definition, its associated items.
    implemented: Vec<OnceCell<Option<associated::Implemented>>>,
}

impl Scopes {
    pub fn new(places: Vec<Place>) -> Self {
        let mut scopes = Self {
            implemented: places.iter().map(|_| OnceCell::new()).collect(),
            places,
            by_name: BTreeMap::new(),
            by_method: BTreeMap::new(),
            by_member: BTreeMap::new(),
            by_derive: vec![],
        };
        for (at, place) in scopes.places.iter().enumerate() {
            let definition = &place.definition;
            for name in definition.names() {
                scopes.by_name.entry(name.clone()).or_default().push(at);
            }
            for name in &definition.methods {
                scopes.by_method.entry(name.clone()).or_default().push(at);
            }
            for part in definition.layout.iter().filter(|part| part.is_member) {
                scopes.by_member.entry(part.name.clone()).or_default().push(at);
            }
            if definition.derives_types {
                scopes.by_derive.push(at);
            }
        }
        scopes
    }

    pub fn definition(&self, at: usize) -> &Definition {
        &self.places[at].definition
    }

    /// Of these definitions, the ones that are visible to code in `set`. The set's own definitions shadow all others.
    fn seen(&self, set: Option<usize>, places: Option<&Vec<usize>>) -> Vec<usize> {
        let all = || places.into_iter().flatten().copied();
        let is_own = |at: &usize| set.is_some() && self.places[*at].set == set;
        let own: Vec<usize> = all().filter(is_own).collect();
        if own.is_empty() { all().filter(|at| !self.places[*at].is_older).collect() } else { own }
    }

    /// The definitions that a word can refer to. Two guesses apply only if no definition has that name: a macro call that
    /// contains the word, and a type whose `derive` may generate it, as `Point` may generate `PointBuilder`.
    pub fn meant(&self, set: Option<usize>, word: &str) -> Vec<usize> {
        let mut found = self.seen(set, self.by_name.get(word));
        if found.is_empty() && word.starts_with(char::is_uppercase) {
            found = self.seen(set, Some(&self.by_derive));
            found.retain(|at| {
                self.definition(*at).names().iter().any(|name| word.starts_with(name.as_str()))
            });
        }
        if found.iter().any(|at| self.definition(*at).item.kind != Kind::MacroCall) {
            found.retain(|at| self.definition(*at).item.kind != Kind::MacroCall);
        }
        found
    }

    /// The dependencies of the definition with this index.
    pub fn needs(&self, at: usize) -> Uses {
        let Place { definition, set, .. } = &self.places[at];
        // The names in a macro are resolved where the macro is called.
        if definition.item.kind == Kind::Macro {
            return Uses::default();
        }
        let has_polars = !definition.polars.is_empty();
        let mut needs =
            self.needs_of(*set, &definition.words, &definition.calls, definition.since, has_polars);
        needs.definitions.remove(&at);
        // An enum does not need the imports of its own variants.
        needs.imports.retain(|import| self.container(*set, self.definition(*import)) != Some(at));
        needs
    }

    /// The dependencies of code that contains these words, calls these methods, and was written in the cell `since`.
    pub fn needs_of(
        &self,
        set: Option<usize>,
        words: &BTreeSet<String>,
        calls: &BTreeSet<String>,
        since: CellNumber,
        has_polars: bool,
    ) -> Uses {
        let mut needs = Uses::default();
        let mut open: Vec<&String> = words.iter().collect();
        let mut mentioned: BTreeSet<&String> = words.iter().collect();
        let mut calls: BTreeSet<&String> = calls.iter().collect();
        loop {
            while let Some(word) = open.pop() {
                for at in self.meant(set, word) {
                    let meant = self.definition(at);
                    let is_new = match meant.item.kind {
                        Kind::Import => needs.imports.insert(at),
                        _ => needs.definitions.insert(at),
                    };
                    // The words in a macro or an import count as words of the code that uses it.
                    if is_new && matches!(meant.item.kind, Kind::Import | Kind::Macro) {
                        open.extend(meant.words.iter().filter(|word| mentioned.insert(word)));
                    }
                    // A macro calls the methods in its body, and may call any word that is passed to it.
                    if meant.item.kind == Kind::Macro {
                        calls.extend(&meant.calls);
                        calls.extend(&mentioned);
                    }
                }
            }
            // Glob imports and traits are used without being named.
            for (at, place) in self.places.iter().enumerate() {
                let import = &place.definition;
                if import.item.kind != Kind::Import || needs.imports.contains(&at) {
                    continue;
                }
                let is_needed = match self.container(set, import) {
                    Some(from) => {
                        let inner = &self.definition(from).inner;
                        let is_mentioned = || inner.iter().any(|name| mentioned.contains(name));
                        let is_called = inner.iter().any(|name| calls.contains(name));
                        is_called || import.item.names.is_empty() && is_mentioned()
                    }
                    None => {
                        import.may_be_trait()
                            && import.since <= since
                            && (has_polars || !import.words.contains("polars"))
                    }
                };
                if is_needed {
                    needs.imports.insert(at);
                    open.extend(import.words.iter().filter(|word| mentioned.insert(word)));
                }
            }
            if open.is_empty() {
                break;
            }
        }
        for name in calls {
            needs.definitions.extend(self.seen(set, self.by_method.get(name)));
        }
        needs
    }

    /// The session's enum or module from which an import takes its names.
    pub fn container(&self, set: Option<usize>, import: &Definition) -> Option<usize> {
        let text = import.item.piece.text.rsplit_once("use ")?.1;
        let path = text.trim_start_matches("self::").trim_start_matches("crate::");
        let first = words(path.split([':', ';', ' ']).next()?).pop()?;
        let mut found = self.meant(set, &first).into_iter();
        found.find(|at| {
            let from = self.definition(*at);
            from.is_container() && is_of_type(&from.item, &first)
        })
    }

    /// The type or trait whose crate must contain this `impl` because of the orphan rule. `None` if it is in the same cell.
    pub fn owner(&self, at: usize) -> Option<usize> {
        let Place { definition, set, .. } = &self.places[at];
        let Kind::Implementation(head) = &definition.item.kind else { return None };
        for words in head {
            let owners: Vec<usize> =
                words.iter().filter_map(|word| self.named(*set, word)).collect();
            if owners.iter().any(|owner| self.definition(*owner).cell == definition.cell) {
                return None;
            }
            // The later definition is chosen, because it can depend on the earlier one without a cycle.
            if let Some(latest) =
                owners.into_iter().max_by_key(|owner| self.definition(*owner).cell)
            {
                return Some(latest);
            }
        }
        None
    }

    /// Whether the definition `other` is an `impl` for the type `at`.
    pub fn owns(&self, at: usize, other: usize) -> bool {
        let Place { definition, set, .. } = &self.places[other];
        let Kind::Implementation([names, _]) = &definition.item.kind else { return false };
        names.first().is_some_and(|name| self.named(*set, name) == Some(at))
    }

    /// The type, trait or module of the session that a word refers to, through aliases and imports.
    fn named(&self, set: Option<usize>, word: &str) -> Option<usize> {
        let found = self.meant(set, word);
        let found = found.into_iter().find(|at| is_of_type(&self.definition(*at).item, word))?;
        let definition = self.definition(found);
        match (&definition.item.kind, &definition.alias) {
            (Kind::Import, _) => self.container(set, definition),
            (_, Some(alias)) if alias != word => self.named(set, alias),
            _ => Some(found),
        }
    }

    /// The linker symbol of a static in the definition `at`. It changes with the static's text and with the layout of its
    /// type, but not with the static's crate.
    pub fn symbol(&self, at: usize, found: &Static) -> String {
        let Definition { item, cell, fresh, .. } = self.definition(at);
        // An included file may have changed when the cell runs again.
        let cell = (fresh.is_some() || uses_files_or_env(&item.piece.text)).then_some(cell);
        let layout = self.layout(at, &found.uses);
        let layout = match layout.may_project {
            true => format!("{} {:?}", layout.hash, self.associated(at, &layout)),
            false => layout.hash,
        };
        let hash = Sha256::digest(format!("{layout} {} {cell:?}", found.text));
        format!("{PREFIX}{}.{}", hex::encode(&hash[..8]), found.path)
    }

    /// The layout of the types that `text` names in the definition `at`. It covers the text of every definition that is
    /// named there, recursively.
    pub fn layout(&self, at: usize, text: &str) -> Layout {
        let (set, since) = (self.places[at].set, self.definition(at).since);
        let mut texts: BTreeSet<&str> = BTreeSet::new();
        let mut mentioned: BTreeSet<String> = BTreeSet::new();
        let mut open = vec![(text, self.definition(at))];
        while let Some((text, of)) = open.pop() {
            if !texts.insert(text) {
                continue;
            }
            for word in words(text) {
                let is_free = of.outline.free.contains(&word);
                let meant = self.meant(set, &word).into_iter().filter(|_| is_free);
                let mut members = self.seen(set, self.by_member.get(&word));
                members.retain(|it| self.may_name_member(set, text, &word, self.definition(*it)));
                for place in meant.chain(members) {
                    let other = self.definition(place);
                    let parts = other.layout.iter().filter(|part| part.name == word);
                    open.extend(parts.map(|part| (part.text.as_str(), other)));
                    // An earlier macro call may define the type.
                    let is_call = other.item.kind == Kind::MacroCall && place < at;
                    if is_call && word.starts_with(char::is_uppercase) {
                        open.push((&other.outline.signature, other));
                    }
                }
                mentioned.insert(word);
            }
        }
        // A glob import can shadow a standard name that the session does not define.
        let is_open = |name: &str| mentioned.contains(name) && self.meant(set, name).is_empty();
        for place in self.places.iter().filter(|place| place.definition.item.names.is_empty()) {
            let import = &place.definition;
            if import.item.kind == Kind::Import
                && import.since <= since
                && import.gives.iter().any(|name| is_open(name))
            {
                texts.insert(&import.item.piece.text);
            }
        }
        let may_project = texts.iter().any(|text| may_project(text));
        let mut hash = Sha256::new();
        for text in texts {
            hash.update((text.len() as u64).to_le_bytes());
            hash.update(text);
        }
        Layout {
            hash: hex::encode(&hash.finalize()[..12]),
            words: mentioned,
            may_project,
            associated: BTreeSet::new(),
        }
    }

    /// Whether a path in `text` that ends in `member` may lead to this `impl`. `Mutex::new` is not the `new` of `Job`.
    fn may_name_member(
        &self,
        set: Option<usize>,
        text: &str,
        member: &str,
        of: &Definition,
    ) -> bool {
        text.match_indices(&format!(":: {member}")).any(|(at, _)| {
            let before = text[..at].split_whitespace().next_back().unwrap_or_default();
            let is_alias = |it: &Definition| it.alias.is_some() || it.words.contains("as");
            let is_other = before.starts_with(char::is_uppercase)
                && before != "Self"
                && !has_word(&of.head, before)
                && !self.meant(set, before).into_iter().any(|at| is_alias(self.definition(at)));
            member != "new" || of.is_of_trait() || !is_other
        })
    }
}

/// The texts on which the memory layout of a type depends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    /// A hash of these texts. Two versions of a type with the same hash have the same layout.
    pub hash: String,
    /// The words in these texts.
    pub words: BTreeSet<String>,
    /// Whether these texts have a generic type whose layout may depend on an associated item of its argument.
    pub may_project: bool,
    /// For the type of a crate, the result of [`Scopes::associated`].
    pub associated: BTreeSet<String>,
}
