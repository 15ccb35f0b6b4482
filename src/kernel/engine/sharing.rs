//! Finds the definitions through which a statement can reach shared state, for the facts that the warnings' provenance
//! needs (`src/library/core/doubt/provenance.rs`). The kernel and `pillars export` both use it.
//!
//! A definition reaches what its own text reaches, and what each definition does that it names. Names are not resolved, so
//! a definition may seem to reach more than it does, but never less.

use crate::assistant::RustAssistant;
use crate::kinds::is_data;
use crate::parse::provenance::READING;
use crate::parse::reach::{EVERYTHING, Reach, SHARES, reach};
use crate::parse::{Item, Kind, code};
use std::collections::{BTreeMap, BTreeSet};

type Names = BTreeSet<String>;

/// The keywords that a new name follows.
const DECLARING: [&str; 7] = ["const", "enum", "fn", "static", "struct", "trait", "type"];

/// Names of the standard prelude that are neither types of plain data nor in the library's prelude.
const STANDARD: &str = "Clone Copy Debug Default Eq Err Fn FnMut FnOnce From Hash Into IntoIterator Iterator None Ok Ord \
    PartialEq PartialOrd Self Send Some Sync assert assert_eq derive drop eprintln format matches panic print println vec";

/// What the text of one definition tells.
#[derive(Debug)]
pub struct Sharer {
    kind: Kind,
    /// The names through which other code gets to it.
    gives: Names,
    uses: Names,
    /// The names that it uses like those of types, functions and macros.
    mentions: Names,
    /// The functions in it.
    functions: Names,
    reach: Reach,
    has_static: bool,
    is_glob: bool,
    /// Whether it is a function that takes and returns only plain data, so that the state which it makes stays inside.
    is_sealed: bool,
}

impl Sharer {
    pub fn of(item: &Item) -> Self {
        let text = &item.piece.text;
        let tokens = code::plain(text);
        let after = |keywords: &[&str]| -> Names {
            let pairs = tokens.windows(2).filter(|it| keywords.contains(&it[0]));
            pairs.map(|it| it[1].to_owned()).collect()
        };

        let mut gives: Names = item.names.iter().map(|(_, name)| name.clone()).collect();
        // Methods go with their type. A word such as `new` would bring in every other type.
        let (functions, declared) = (after(&["fn"]), after(&DECLARING));
        if matches!(item.kind, Kind::MacroCall | Kind::Other) {
            let has_impl = tokens.contains(&"impl");
            gives.extend(declared.into_iter().filter(|it| !has_impl || !functions.contains(it)));
        }

        let signature = || tokens.iter().skip_while(|it| **it != "fn").take_while(|it| **it != "{");
        let is_plain = |token: &&str| match token.starts_with(char::is_uppercase) {
            true => is_data(token, &[]),
            false => !["dyn", "impl", "mut", "*", "!"].contains(token),
        };
        Self {
            kind: item.kind.clone(),
            gives,
            uses: code::names(text),
            mentions: code::mentions(text).free,
            functions,
            reach: reach(&tokens),
            has_static: tokens.contains(&"static"),
            is_glob: item.kind == Kind::Import && tokens.contains(&"*"),
            is_sealed: item.kind == Kind::Function
                && signature().all(is_plain)
                && signature().filter(|it| **it == "fn").count() == 1,
        }
    }

    /// What code reaches by naming it, given what the other names reach.
    fn reach(&self, known: &BTreeMap<String, Reach>) -> Reach {
        let mut reach = self.reach.clone();
        reach.extend(self.uses.iter().filter_map(|name| known.get(name)).flatten());
        if self.has_static && reach.contains(SHARES) {
            reach.insert("#statics");
        }
        if self.is_sealed && !reach.contains("#later") {
            reach.remove(SHARES);
        }
        reach
    }
}

/// What each name reaches, if anything. `code` has the statements, and `crates` the crates that the user has added.
pub fn reaches(all: &[&Sharer], crates: &[&str], code: &str) -> BTreeMap<String, Reach> {
    // Nobody can tell what another crate keeps in its own statics.
    let everything = |name: &&str| (name.replace('-', "_"), Reach::from(EVERYTHING));
    let mut known: BTreeMap<String, Reach> =
        crates.iter().filter(|it| **it != "polars").map(everything).collect();
    if known.is_empty() && all.iter().all(|it| it.reach.is_empty()) {
        return known;
    }

    let own: Names = all.iter().flat_map(|it| it.gives.iter().cloned()).collect();
    let own_types = all.iter().filter(|it| ![Kind::Trait, Kind::Import].contains(&it.kind));
    let own_types: Names = own_types.flat_map(|it| it.gives.iter().cloned()).collect();
    let unexplained = std::cell::LazyCell::new(|| {
        let prelude = RustAssistant::prelude();
        let mut names = code::mentions(code).free;
        names.extend(all.iter().flat_map(|it| it.mentions.iter().cloned()));
        names.retain(|it| !own.contains(it) && !prelude.contains_key(it) && !is_data(it, &[]));
        names.retain(|it| !STANDARD.split_whitespace().any(|name| name == it) && it != "std");
        names
    });

    loop {
        let before = known.clone();
        for sharer in all {
            let reach = sharer.reach(&known);
            let names = match &sharer.kind {
                _ if reach.is_empty() => continue,
                _ if sharer.is_glob => unexplained.clone(),
                // Code can call the methods of a foreign type without naming anything of the user's.
                Kind::Implementation([_, header]) => {
                    let own = header.iter().filter(|it| own_types.contains(*it)).cloned();
                    Some(Names::from_iter(own))
                        .filter(|it| !it.is_empty())
                        .unwrap_or(["*".into()].into())
                }
                _ => sharer.gives.clone(),
            };
            names.into_iter().for_each(|name| known.entry(name).or_default().extend(&reach));
        }
        if known == before {
            return known;
        }
    }
}

/// The lines of the facts that the definitions give. A macro may name these `variables` in its own text.
pub fn facts(all: &[&Sharer], reaches: &BTreeMap<String, Reach>, variables: &Names) -> String {
    let line = |(name, reach): (&String, &Reach)| {
        format!("{name} {}\n", Vec::from_iter(reach.iter().copied()).join(" "))
    };
    let mut facts: String = reaches.iter().map(line).collect();

    let is_own = |method: &&str| all.iter().any(|it| it.functions.contains(*method));
    facts.extend(READING.into_iter().filter(is_own).map(|method| format!("{method} #method\n")));

    let macros = || all.iter().filter(|it| it.kind == Kind::Macro);
    let named: Names = macros().flat_map(|it| &it.uses & variables).collect();
    for name in macros().flat_map(|it| &it.gives) {
        facts.extend(named.iter().map(|variable| format!("{name} {variable} &{variable}\n")));
    }
    facts
}
