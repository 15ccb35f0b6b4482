//! Splits the definitions into crates and writes their text. The definitions of a cell share a crate, an `impl` stands
//! beside its type or its trait, and definitions that need each other share a crate.
//!
//! A crate is named after a hash of its text, which also names the crates that it imports. A change of a text therefore gives
//! new names to the crate and to all crates that use it, unless they can keep the identity of their types (`identity`).

use super::Definitions;
use super::apart::take_apart;
use super::definition::Definition;
use super::identity::{captures, promises, written_impls};
use super::scopes::{Key, Layout, Scopes, Uses, reach};
use super::text::{parse, plain};
use crate::compiler::{CRATE_PREFIX, HEADER, uses_files_or_env};
use crate::lines::Lines;
use crate::parse::Kind;
use crate::parse::protocol::can_run_unoptimised;
use crate::parse::symbols::with_symbols;
use pillars_jupyter::CellNumber;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, OnceLock};

/// A crate of definitions.
#[derive(Clone, Debug, Default)]
pub struct Crate {
    /// The crate's name.
    pub name: String,
    /// The source code, as it is compiled.
    pub text: String,
    /// The lines of each definition and import in the text.
    pub parts: Parts,
    /// Crates that it imports.
    pub needs: BTreeSet<String>,
    /// The layout of each type that other crates can name.
    pub layouts: BTreeMap<String, Layout>,
    /// Whether it uses polars.
    pub with_polars: bool,
    /// A hash of the text and of what its closures may call, which tells versions with the same name apart.
    pub version: String,
    /// What a later version must keep in order to get the same name.
    promises: BTreeSet<String>,
    /// The lines of the other versions with this name, whose code may still run. No two versions share a line.
    earlier: BTreeMap<String, Parts>,
    /// Whether it defines or uses a part of a protocol.
    is_protocol: bool,
    can_run_unoptimised: OnceLock<bool>,
}

/// The lines of each definition in a text, counted from 1.
type Parts = Vec<(Range<usize>, Arc<Definition>)>;

/// The crates of a program in dependency order, and the crate of each definition. `before` has the crates that exist so far.
pub fn crates(
    scopes: &Scopes,
    before: &Definitions,
    uses_polars: &dyn Fn(&Definition) -> bool,
) -> (Vec<Crate>, BTreeMap<usize, String>) {
    let mut crates: Vec<Crate> = vec![];
    let mut homes = BTreeMap::new();
    let needs: Vec<Uses> = (0..scopes.places.len()).map(|at| scopes.needs(at)).collect();
    for group in groups(scopes, &needs) {
        let of = |at: &usize| &scopes.places[*at].definition;
        let needed = group.iter().flat_map(|at| &needs[*at].definitions);
        let needed: BTreeSet<usize> = needed.copied().filter(|at| !group.contains(at)).collect();
        // A crate gets its own copy of a literal, so that it need not be compiled again with the literal's neighbours.
        let (copied, needed): (BTreeSet<usize>, BTreeSet<usize>) =
            needed.iter().partition(|at| of(at).is_literal && needs[**at].definitions.is_empty());
        let imports: BTreeSet<usize> =
            group.iter().flat_map(|at| &needs[*at].imports).copied().collect();
        let from: BTreeSet<String> = needed.iter().map(|at| String::clone(&homes[at])).collect();
        let with_polars = group.iter().chain(&imports).any(|at| uses_polars(of(at)))
            || crates.iter().any(|other| other.with_polars && from.contains(&other.name));
        let mut text = Text::default();
        if let Some(latest) = group.iter().map(of).max_by_key(|each| each.cell) {
            text.text.insert_str(0, &latest.item.piece.attributes);
        }
        text.imports(scopes, &imports);
        text.scope(scopes, &needed, &homes);
        text.text.extend(
            copied.iter().map(|at| format!("{}\n", plain(&parse(&of(at).item.piece.text)))),
        );
        for at in &group {
            text.add(&with_symbols(&of(at).item.piece.ready, &|it| scopes.symbol(*at, it)), of(at));
        }
        let Text { mut text, parts } = text;
        let (written, room) = written_impls(scopes, &group);
        if room > written {
            text += &format!("struct __Room; {}\n", "impl __Room {} ".repeat(room - written));
        }
        let seen = group.iter().filter(|at| !scopes.places[**at].is_older);
        let layouts = seen.flat_map(|at| {
            let parts = of(at).layout.iter().filter(|part| !part.is_member);
            parts.map(|part| {
                let layout = scopes.layout(*at, &part.text);
                (
                    part.name.clone(),
                    Layout { associated: scopes.associated(*at, &layout), ..layout },
                )
            })
        });
        let layouts: BTreeMap<String, Layout> = layouts.collect();
        let is_plain = group.iter().all(|at| of(at).is_plain_function());
        let mut below = from.clone();
        for other in crates.iter().rev() {
            if below.contains(&other.name) {
                below.extend(other.needs.iter().cloned());
            }
        }
        let visible = homes.iter().filter(|(_, home)| below.contains(*home)).map(|(at, _)| at);
        let captures =
            captures(scopes, &group, &visible.chain(&group).copied().collect::<Vec<_>>());
        let mut promises = match is_plain {
            true => BTreeSet::new(),
            false => &promises(scopes, &group, &needs, &homes) | &captures,
        };
        promises.extend(layouts.iter().map(|(name, layout)| format!("{name} {}", layout.hash)));
        // An included file may have changed when the cell runs again, so the cell's number is part of the version.
        let reading = group.iter().map(of).filter(|each| uses_files_or_env(&each.item.piece.text));
        promises.extend(reading.map(|each| format!("by cell {:?}", each.cell)));
        let version = hashed(&format!("{text} {with_polars} {captures:?}"));
        let names: Vec<&String> = group.iter().flat_map(|at| of(at).names()).collect();
        let mut found = Crate {
            is_protocol: group.iter().any(|at| of(at).is_protocol)
                || crates.iter().any(|other| other.is_protocol && from.contains(&other.name)),
            text,
            parts,
            needs: from,
            layouts,
            with_polars,
            version,
            promises,
            ..Crate::default()
        };
        found.find_name(&names, before, &crates);
        homes.extend(group.iter().map(|at| (*at, found.name.clone())));
        crates.push(found);
    }
    (crates, homes)
}

/// A name for a crate, made from a hash of this text.
pub fn hashed(text: &str) -> String {
    format!("{CRATE_PREFIX}{}", hex::encode(&Sha256::digest(text)[..6]))
}

/// The definitions of each crate, in dependency order.
fn groups(scopes: &Scopes, needs: &[Uses]) -> Vec<Vec<usize>> {
    let key = |at: usize| {
        let place = &scopes.places[at];
        match (place.set, &place.definition.item.kind) {
            (Some(set), _) => Key::Set(set),
            (_, Kind::Static) => Key::Static(at),
            _ => place.key,
        }
    };
    let mut members: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
    let mut keys = BTreeMap::new();
    for (at, place) in scopes.places.iter().enumerate() {
        if place.definition.item.kind != Kind::Import {
            let key = key(scopes.owner(at).unwrap_or(at));
            members.entry(key).or_default().push(at);
            keys.insert(at, key);
        }
    }
    for apart in
        Vec::from_iter(members.values_mut().flat_map(|group| take_apart(group, scopes, needs)))
    {
        let Some(key) = apart.first().copied().map(Key::Apart) else { continue };
        keys.extend(apart.iter().map(|at| (*at, key)));
        members.insert(key, apart);
    }
    let mut edges: BTreeMap<Key, BTreeSet<Key>> = BTreeMap::new();
    for (at, key) in &keys {
        let mut needed: BTreeSet<Key> = needs[*at].definitions.iter().map(|at| keys[at]).collect();
        // A macro may write an `impl`, which must stand beside the types that the macro is called with.
        if scopes.definition(*at).item.kind == Kind::MacroCall {
            for other in &needed {
                edges.entry(*other).or_default().insert(*key);
            }
        }
        edges.entry(*key).or_default().append(&mut needed);
    }
    let next = |key| Vec::from_iter(edges.get(&key).into_iter().flatten().copied());
    let reached: BTreeMap<Key, BTreeSet<Key>> =
        members.keys().map(|key| (*key, reach(*key, &next))).collect();
    let mut groups: BTreeMap<(usize, Key), Vec<usize>> = BTreeMap::new();
    for (key, members) in members {
        // Groups that need each other reach the same groups. A group that only needs another one reaches more than that one,
        // so sorting by the number of reached groups gives the dependency order.
        let first = reached[&key].iter().find(|other| reached[other].contains(&key));
        let place = (reached[&key].len(), *first.unwrap_or(&key));
        groups.entry(place).or_default().extend(members);
    }
    let sorted = |mut group: Vec<usize>| {
        // A macro must be defined above the code that calls it.
        group.sort_by_key(|at| (scopes.definition(*at).item.kind != Kind::Macro, *at));
        group
    };
    groups.into_values().map(sorted).collect()
}

/// A builder for the text of a crate or a program.
pub struct Text {
    pub text: String,
    /// The lines of each definition, counted from 1.
    pub parts: Parts,
}

impl Default for Text {
    fn default() -> Self {
        Self { text: HEADER.to_owned(), parts: vec![] }
    }
}

impl Text {
    fn add(&mut self, text: &str, of: &Arc<Definition>) {
        let text = text.trim_end_matches('\n');
        let first = self.text.matches('\n').count() + 1;
        self.text.push_str(text);
        self.text.push('\n');
        self.parts.push((first..first + text.matches('\n').count() + 1, of.clone()));
    }

    /// Writes the user's imports.
    pub fn imports(&mut self, scopes: &Scopes, imports: &BTreeSet<usize>) {
        for at in imports {
            let place = &scopes.places[*at];
            let text = &place.definition.item.piece.text;
            // `self::` makes the path refer to the user's enum or module, even if the library has one of the same name.
            let text = match scopes.container(place.set, &place.definition) {
                Some(_) if !text.contains("use self::") && !text.contains("use crate::") => {
                    text.replacen("use ", "use self::", 1)
                }
                _ => text.clone(),
            };
            self.add(&text, &place.definition);
        }
    }

    /// Brings definitions of other crates into scope.
    pub fn scope(
        &mut self,
        scopes: &Scopes,
        needed: &BTreeSet<usize>,
        homes: &BTreeMap<usize, String>,
    ) {
        let mut lines = BTreeSet::new();
        for at in needed {
            let (definition, from) = (scopes.definition(*at), &homes[at]);
            // A glob import is needed because only the compiler knows which names a macro call or a `#[cfg]` item defines.
            if definition.item.kind == Kind::MacroCall || definition.is_conditional() {
                lines.insert(format!("use ::{from}::*;\n"));
            } else {
                let names = definition.names().into_iter();
                lines.extend(names.map(|name| format!("use ::{from}::{name};\n")));
                if definition.derives_types {
                    lines.insert(format!("use ::{from}::*;\n"));
                }
            }
        }
        self.text.extend(lines);
    }
}

impl Crate {
    /// Names a new crate that defines `names`, like a crate of the session `before` if it can. The crates in `taken` have
    /// their names already.
    fn find_name(&mut self, names: &[&String], before: &Definitions, taken: &[Self]) {
        let homes = names.iter().filter_map(|name| before.homes.get(*name)).flatten();
        let mut homes = homes.filter(|name| taken.iter().all(|other| other.name != **name));
        let is_kept =
            |old: &Self| !old.promises.is_empty() && old.promises.is_subset(&self.promises);
        let kept = homes.find(|name| is_kept(&before.crates[*name]));
        let mut name = kept
            .cloned()
            .unwrap_or_else(|| hashed(&format!("{} {:?}", self.version, self.promises)));
        // The name may belong to a crate that was like this one once, and has changed since.
        let is_other =
            |old: &Arc<Self>| old.version != self.version || old.promises != self.promises;
        while kept.is_none() && before.crates.get(&name).is_some_and(is_other) {
            name = hashed(&name);
        }
        if let Some(old) = before.crates.get(&name) {
            self.earlier.clone_from(&old.earlier);
            self.earlier.insert(old.version.clone(), old.parts.clone());
            if old.version == self.version {
                self.can_run_unoptimised.clone_from(&old.can_run_unoptimised);
            }
        }
        // A version that returns gets its old lines, and so its old build.
        let first_line = |parts: &Parts| parts.first().map_or(0, |(range, _)| range.start);
        let blank = match self.earlier.remove(&self.version) {
            Some(old) => first_line(&old) - first_line(&self.parts),
            None => self.earlier.values().flatten().map(|(range, _)| range.end).max().unwrap_or(0),
        };
        self.text.insert_str(
            self.text.find(HEADER).unwrap_or_default() + HEADER.len(),
            &"\n".repeat(blank),
        );
        self.parts
            .iter_mut()
            .for_each(|(range, _)| *range = range.start + blank..range.end + blank);
        self.name = name;
    }

    /// Whether its text allows a quick build. Only on Linux can an optimised build replace that.
    pub fn may_start_quick(&self) -> bool {
        cfg!(target_os = "linux")
            && self.is_protocol
            // A file may change between the two builds.
            && !uses_files_or_env(&self.text)
            && *self.can_run_unoptimised.get_or_init(|| can_run_unoptimised(&self.text))
    }

    /// Maps lines of the crate's text to lines of cells.
    pub fn lines(&self) -> Lines {
        let mut lines = Lines::shifted(&format!("{}.rs", self.name), 0, 0, CellNumber::default());
        for (range, definition) in self.earlier.values().flatten().chain(&self.parts) {
            lines.add_piece(range.clone(), definition.cell, &definition.item.piece);
        }
        lines
    }

    /// The text with definitions as the user wrote them, for error messages.
    pub fn as_written(&self) -> String {
        let mut parts = self.parts.iter().peekable();
        let mut text = String::with_capacity(self.text.len());
        for (at, line) in self.text.lines().enumerate() {
            let line = match parts.peek() {
                Some((range, definition)) if range.contains(&(at + 1)) => {
                    let own = definition.item.piece.text.lines().nth(at + 1 - range.start);
                    if at + 2 == range.end {
                        parts.next();
                    }
                    own.unwrap_or_default()
                }
                _ => line,
            };
            text.push_str(line);
            text.push('\n');
        }
        text
    }
}
